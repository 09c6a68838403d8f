import DistCheckKernel

/// A claim about a specification. Create one with `Always`, `Step`, `Sometimes` or a similar function.
public struct Property<State> {
  let name: String
  private let location: SourceLocation
  private var claim: Claim
  private var isStrengthening: Bool = false
  fileprivate(set) var isLemma: Bool = false

  private enum Claim {
    case predicate(PropertyTable.Predicate)
    case formula(Formula<State>)
    case refinement(RefinementClaim)
    /// A computed value that traces display. It is not checked.
    case view((UnsafeRawPointer) -> Value, Any.Type)
    case result(ActionResult)
    /// The claim that some states behave alike, which a search relies on.
    case representative((UnsafeMutableRawPointer) -> Void)
    case quantity(QuantityTable)
    /// The result of applying a quantity's modifier to another kind of property. Lowering rejects it.
    case noQuantity
  }

  @usableFromInline
  init(
    _ name: String, _ file: String, _ line: Int, _ predicate: PropertyTable.Predicate, isStrengthening: Bool = false
  ) {
    self.init(name, SourceLocation(file: file, line: line), claim: .predicate(predicate))
    self.isStrengthening = isStrengthening
  }

  @usableFromInline @inline(never)
  init(_ name: String, _ file: String, _ line: Int, _ formula: Formula<State>) {
    self.init(name, SourceLocation(file: file, line: line), claim: .formula(formula))
  }

  @usableFromInline @inline(never)
  init(_ name: String, _ file: String, _ line: Int, _ refinement: RefinementClaim) {
    self.init(name, SourceLocation(file: file, line: line), claim: .refinement(refinement))
  }

  @usableFromInline @inline(never)
  init(
    _ name: String, _ file: String, _ line: Int, showing type: Any.Type, _ value: @escaping (UnsafeRawPointer) -> Value
  ) {
    self.init(name, SourceLocation(file: file, line: line), claim: .view(value, type))
  }

  @usableFromInline @inline(never)
  init(_ name: String, _ file: String, _ line: Int, representing state: @escaping (UnsafeMutableRawPointer) -> Void) {
    self.init(name, SourceLocation(file: file, line: line), claim: .representative(state))
  }

  @usableFromInline @inline(never)
  init(
    _ action: String, _ file: String, _ line: Int, parameters: [Any.Type],
    returning value: @escaping (UnsafeRawPointer, UnsafeRawPointer, [UnsafeRawPointer]) -> Value
  ) {
    let result = ActionResult(action: action, parameters: parameters, value: value)
    self.init(action, SourceLocation(file: file, line: line), claim: .result(result))
  }

  init(_ quantity: QuantityTable) { self.init(quantity.question.name, quantity.location, claim: .quantity(quantity)) }

  private init(_ name: String, _ location: SourceLocation, claim: Claim) {
    self.name = name
    self.location = location
    self.claim = claim
  }

  var quantity: QuantityTable? { if case .quantity(let quantity) = claim { quantity } else { nil } }

  var result: ActionResult? { if case .result(let result) = claim { result } else { nil } }

  var hasTable: Bool { view == nil && abstractView == nil && quantity == nil && result == nil }

  /// Lowering rejects the result if the property is not a numeric quantity.
  func changing(_ change: (inout Question) -> Void) -> Property {
    guard var quantity, quantity.question.kind != .almostSurely else {
      return Property(name, location, claim: .noQuantity)
    }
    change(&quantity.question)
    return Property(quantity)
  }

  var abstractView: AbstractView? {
    if case .representative(let represent) = claim { AbstractView(name: name, represent: represent) } else { nil }
  }

  /// The value that a `Show` adds to traces; nil for other properties.
  var view: StateView? {
    guard case .view(let value, let type) = claim else { return nil }
    var view = StateView(name: name, value: value)
    ignoringTraps { view.layout = try? Layout.of(type) }
    return view
  }

  func adapted(by bridge: StateBridge) -> Property {
    var property = self
    property.claim =
      switch claim {
      case .predicate(let predicate): .predicate(bridge.adapted(predicate))
      case .formula(let formula): .formula(formula.adapted(by: bridge))
      case .refinement(let refinement): .refinement(refinement.adapted(by: bridge))
      case .view(let value, let type): .view(bridge.reading(value), type)
      case .result(let result): .result(bridge.adapted(result))
      case .representative(let represent): .representative(bridge.changing(represent))
      case .quantity(let quantity): .quantity(bridge.adapted(quantity))
      case .noQuantity: .noQuantity
      }
    return property
  }

  func lowered(
    _ actions: [ActionTable], _ layout: Layout, initialStates: [[UInt64]]
  ) throws(SpecificationError) -> PropertyTable {
    let predicate: PropertyTable.Predicate
    var refinement: Refinement?
    switch claim {
    case .predicate(let known): predicate = known
    case .formula(let formula): predicate = .temporal(try formula.lowered(of: name, at: location, actions, layout))
    case .refinement(let claim):
      let lowered = try claim.lowered(of: name, at: location)
      predicate = lowered.predicate(from: initialStates, layout)
      refinement = lowered
    case .noQuantity:
      throw .formula(
        name, location, reason: "it is not a numeric quantity, so atMost, atLeast, least and greatest do not apply")
    case .view, .result, .representative, .quantity: preconditionFailure("\(name) is not a checkable property")
    }
    return PropertyTable(
      name: name, location: location, predicate: predicate, isStrengthening: isStrengthening, refinement: refinement)
  }
}

/// The properties of a specification.
public typealias Properties<State> = [Property<State>]

/// An invariant: true in every reachable state.
///
/// Like `Step` and `Sometimes`, this is a function instead of a type. The builder then has only one kind of expression,
/// so the compiler reports a mistake in a closure at the right place.
@inlinable @inline(__always)
public func Always<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Property(name, file, line, .always { holds($0.assumingMemoryBound(to: State.self).pointee) })
}

/// An invariant that helps to prove others. `distcheck prove` asks whether all invariants together are inductive: no
/// action leads from a state in which all are true to a state in which one of them is false.
///
/// A search ignores this property. Only a proof shows whether it is true.
@inlinable @inline(__always)
public func Inductive<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Property(
    name, file, line, .always { holds($0.assumingMemoryBound(to: State.self).pointee) }, isStrengthening: true)
}

/// A property of every transition: it sees the state before and the state after. It must also be true of steps that
/// change nothing.
@inlinable @inline(__always)
public func Step<State>(
  _ name: String, file: String = #fileID, line: Int = #line,
  holds: @escaping (_ before: borrowing State, _ after: borrowing State) -> Bool
) -> Property<State> {
  Property(
    name, file, line,
    .step {
      holds($0.assumingMemoryBound(to: State.self).pointee, $1.assumingMemoryBound(to: State.self).pointee)
    })
}

/// A condition that must be true in at least one reachable state. If a complete search finds no such state, the
/// property is violated. That means that the model is too small, or that the protocol is too cautious.
@inlinable @inline(__always)
public func Sometimes<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Property(name, file, line, .sometimes { holds($0.assumingMemoryBound(to: State.self).pointee) })
}

/// A condition that always stays reachable: from every reachable state, the system can get to a state in which it is
/// true.
///
/// This property finds traps, from which the protocol can never recover, and needs no fairness. The counterexample is a
/// shortest path into a trap. A reachable condition may still never become true; to check that it does, use
/// `Eventually`. In computation tree logic, this is `AG EF` (Clarke and Emerson 1981). The check keeps all states in
/// memory, uncompressed.
@inlinable @inline(__always)
public func AlwaysPossible<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Property(name, file, line, .possible { holds($0.assumingMemoryBound(to: State.self).pointee) })
}

/// Groups properties that only support the protocol's main guarantees. They are checked as usual, but the summary
/// counts the lemmas that hold instead of listing them.
@inlinable @inline(__always)
public func Lemmas<State>(@PropertiesBuilder<State> _ body: () -> Properties<State>) -> Properties<
  State
> {
  markedAsLemmas(body())
}

@usableFromInline
func markedAsLemmas<State>(_ properties: Properties<State>) -> Properties<State> {
  var lemmas = properties
  for index in lemmas.indices { lemmas[index].isLemma = true }
  return lemmas
}

/// Builds the list of a specification's properties.
@resultBuilder
public enum PropertiesBuilder<State> {
  public static func buildExpression(_ property: Property<State>) -> Properties<State> { [property] }
  public static func buildExpression(_ properties: Properties<State>) -> Properties<State> { properties }
  public static func buildBlock(_ parts: Properties<State>...) -> Properties<State> { parts.flatMap { $0 } }
  public static func buildOptional(_ part: Properties<State>?) -> Properties<State> { part ?? [] }
  public static func buildEither(first: Properties<State>) -> Properties<State> { first }
  public static func buildEither(second: Properties<State>) -> Properties<State> { second }
  public static func buildArray(_ parts: [Properties<State>]) -> Properties<State> { parts.flatMap { $0 } }
}
