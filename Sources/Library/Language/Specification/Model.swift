import DistCheckKernel
import DistCheckRuntime

/// An instance of a specification to check, together with its expected result.
///
/// ```swift
/// Model("three resource managers", TwoPhaseCommit<3>()).expects(.holds, distinctStates: 288)
/// Model("hasty coordinator", TwoPhaseCommit<3>(waitsForAll: false)).expects(.violates("consistent"))
/// ```
/// Without an expectation a model is expected to hold.
public struct Model {
  /// The name that reports show, and that `--model` selects.
  public let name: String
  /// The place where the model is declared.
  public let location: SourceLocation
  /// The result that checking this model should have.
  public private(set) var expectation = Expectation(outcome: .holds)
  /// Whether states that differ only by an exchange of interchangeable identities are explored once.
  public private(set) var isSymmetric = false
  package private(set) var hasAnyMessages: Bool = false
  /// Whether the model is too slow for everyday runs, and is checked only on request.
  public private(set) var isNightly = false
  package private(set) var isOnlyProved: Bool = false
  /// Whether the model runs generic code, which is not specialised for its sizes.
  package private(set) var isSmall: Bool = false
  /// Overrides of the fairness that the actions declare. If several name the same action, the last one wins.
  package private(set) var fairness: [(actions: [String], fairness: Fairness)] = []
  package private(set) var faultBudget = FaultBudget.unlimited
  /// If the list is empty, all properties are checked.
  package private(set) var checked: [String] = []
  package var claims: [(quantity: String, claim: Question.Claim)] = []
  /// Whether the `Inductive` properties are kept.
  private var hasStrengthenings = false
  /// Whether the system may stop in any state, which turns off the deadlock check.
  package private(set) var mayStop = false
  package private(set) var checksLivenessWithinConstraint: Bool = false
  /// The inputs of which the model checks only one value.
  package internal(set) var fixedInputs: [FixedInput] = []
  /// Whether a proof may leave out the steps that end in an evaluation error.
  package internal(set) var acceptsEvaluationErrors: Bool = false
  /// For a scenario, the steps and checks that run instead of a search.
  package internal(set) var script: Script?
  /// For a resized model, the original model that supplied the values of the constants. Empty for all other models.
  var origin: [Model] = []
  /// The type of the specification. Its stored properties are the constants.
  package let type: Any.Type
  /// Calls `body` with the address of the specification, with the constants that the model sets.
  package let given: (_ body: (UnsafeRawPointer) -> Void) -> Void
  /// Calls `body` with the address of a specification whose constants have their default values.
  package let defaults: (_ body: (UnsafeRawPointer) -> Void) -> Void
  /// Applies a change to the constants, and lowers the specification to an untyped transition system.
  @usableFromInline var lower: (ConstantChange) throws(SpecificationError) -> TransitionSystem

  /// Creates a model from a specification with particular sizes and constants.
  @inlinable @inline(never)
  public init<S: Specification>(_ name: String, _ specification: S, file: String = #fileID, line: Int = #line) {
    self.init(name, specializing: specification, file: file, line: line)
  }

  /// Creates a model whose code is optimised for its type. Generated code chooses between this and `generic:`.
  @_documentation(visibility: internal) @inlinable @inline(__always)
  public init<S: Specification>(_ name: String, specializing specification: S, file: String, line: Int) {
    self.init(name: name, at: SourceLocation(file: file, line: line), specification) {
      change throws(SpecificationError) in
      var copy = specification
      try withUnsafeMutablePointer(to: &copy) { constants throws(SpecificationError) in try change.apply(constants) }
      return try copy.loweredForProofs()
    }
  }

  /// Creates a model that runs the generic code of its specification.
  @_documentation(visibility: internal) @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  public init<S: Specification>(_ name: String, generic specification: S, file: String, line: Int) {
    self.init(name, specializing: specification, file: file, line: line)
  }

  /// Creates a model that has at most a few thousand states, and sizes that no other model has.
  ///
  /// ```swift
  /// Model("four servers elect a leader", small: Raft<4>(maxTerm: 1, maxEntries: 0))
  /// ```
  /// You rarely need this, because `distcheck` finds small models by itself unless you pass `--optimize always`.
  ///
  /// The compiler optimises the whole specification again for each combination of sizes. A small model skips that step,
  /// so its file compiles faster, and its own search is much slower. If you change its constants, or run
  /// anything but an ordinary check, `distcheck` optimises it after all.
  @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  public init<S: Specification>(_ name: String, small specification: S, file: String = #fileID, line: Int = #line) {
    self.init(name, generic: specification, file: file, line: line)
    isSmall = true
  }

  @usableFromInline @inline(never)
  init<S: Specification>(
    name: String, at location: SourceLocation, _ specification: S,
    lower: @escaping (ConstantChange) throws(SpecificationError) -> TransitionSystem
  ) {
    self.init(
      name: name, at: location, type: S.self, given: { body in withMemory(of: specification) { body($0) } },
      defaults: { body in withMemory(of: S()) { body($0) } }, lower: lower)
  }

  init(
    name: String, at location: SourceLocation, type: Any.Type, given: @escaping ((UnsafeRawPointer) -> Void) -> Void,
    defaults: @escaping ((UnsafeRawPointer) -> Void) -> Void,
    lower: @escaping (ConstantChange) throws(SpecificationError) -> TransitionSystem
  ) {
    self.name = name
    self.location = location
    self.type = type
    self.given = given
    self.defaults = defaults
    self.lower = lower
  }

  func with(_ change: (inout Model) -> Void) -> Model {
    var model = self
    change(&model)
    return model
  }

  /// Sets the expected result. If you give counts and the search is complete, the counts must match exactly.
  public func expects(
    _ outcome: Expectation.Outcome, distinctStates: Int? = nil, generatedStates: Int? = nil, depth: Int? = nil
  ) -> Model {
    var model = self
    model.expectation = Expectation(
      outcome: outcome, distinctStates: distinctStates, generatedStates: generatedStates, depth: depth)
    return model
  }

  /// Explores only one of several states that differ by an exchange of identities that the specification declares
  /// ``Interchangeable``. Such a group of states is an orbit, and the expected counts are then numbers of orbits.
  public func symmetric() -> Model { with { $0.isSymmetric = true } }

  /// Checks the model with any number of messages in flight, as `--any-messages` does.
  ///
  /// The search checks invariants, goals and step properties that do not read a ``Network``. It does not look for
  /// deadlocks, and checks no temporal properties.
  @_disfavoredOverload
  public func anyMessages() -> Model { with { $0.hasAnyMessages = true } }

  /// Marks a model that is too slow for everyday runs. It is checked only with `--nightly`, or if you select it by
  /// name.
  public func nightly() -> Model { with { $0.isNightly = true } }

  /// Marks a model that is only for `prove`, and lacks the bounds that a search needs. Not even `--nightly` searches
  /// it.
  public func onlyProved() -> Model { nightly().with { $0.isOnlyProved = true } }

  /// Overrides the fairness that the actions declare.
  ///
  /// ```swift
  /// Model("unfair", Mutex<2>()).fairness(.none).expects(.violates("everyone enters"))
  /// Model("fair channel", Bit()).fairness(.strong.each, of: "Receive")
  /// ```
  /// Pass the names of the actions after `of:`. If you name none, the fairness applies to all actions except faults,
  /// which are never forced to happen. In a handler with `concurrency:`, a name without `#` means that step of each
  /// thread.
  public func fairness(_ fairness: Fairness, of actions: String...) -> Model {
    with { $0.fairness.append((actions, fairness)) }
  }

  /// Sets the fault budget, which limits how often each kind of fault may happen.
  ///
  /// ```swift
  /// Model("one crash", Raft<3>()).faults([.crash: 1])
  /// Model("a perfect world", Raft<3>()).faults(.none)
  /// ```
  /// Kinds of faults that the budget does not name never happen. Without a budget, faults happen as often as the
  /// actions allow. `--faults crash=1` on the command line replaces the budget.
  public func faults(_ budget: FaultBudget) -> Model { with { $0.faultBudget = budget } }

  /// Checks only these properties. This helps if the model violates another property on a shorter path, where the
  /// search would end before it reaches the violation that you want to see. A proof still uses the `Inductive`
  /// properties.
  ///
  /// ```swift
  /// Model("any number of crashes", Bully<3>()).checking("one coordinator")
  /// ```
  public func checking(_ properties: String...) -> Model { with { $0.checked = properties } }

  /// Checks only this property, and expects that it is violated. The other properties may be violated as well.
  ///
  /// ```swift
  /// Model("forged signatures", SignedMessages<3>(signs: false)).refutes("IC2")
  /// ```
  public func refutes(_ property: String) -> Model { checking(property).expects(.violates(property)) }

  /// Allows the system to stop in every state, so that no deadlock is reported.
  public func mayStopAnywhere() -> Model { with { $0.mayStop = true } }

  /// Checks temporal properties and `AlwaysPossible` only for the behaviours that stay within the state constraint.
  ///
  /// Without this, such a property is inconclusive if a behaviour can leave the constraint before it has satisfied the
  /// property. With it, the search misses every livelock in which a bounded value keeps growing. The verdict says so.
  public func livenessWithinConstraint() -> Model { with { $0.checksLivenessWithinConstraint = true } }

  /// A copy of the model that keeps the `Inductive` properties, which support proofs and which a search ignores.
  package func withStrengthenings() -> Model { with { $0.hasStrengthenings = true } }

  func withSettings(of other: Model) -> Model {
    var model = self
    model.expectation = other.expectation.withoutCounts
    model.isSymmetric = other.isSymmetric
    model.hasAnyMessages = other.hasAnyMessages
    model.isOnlyProved = other.isOnlyProved
    model.fairness = other.fairness
    model.mayStop = other.mayStop
    model.checksLivenessWithinConstraint = other.checksLivenessWithinConstraint
    model.fixedInputs = other.fixedInputs
    model.acceptsEvaluationErrors = other.acceptsEvaluationErrors
    model.faultBudget = other.faultBudget
    model.checked = other.checked
    // A scenario's checks are compiled for the state type of the original sizes, so they do not work with other sizes.
    model.script = type == other.type ? other.script : other.script?.withoutChecks
    return model
  }

  /// A copy of the model with another model's expectations, including its state counts and the values of its
  /// quantities.
  func withExpectations(of other: Model) -> Model {
    var model = self
    model.expectation = other.expectation
    model.claims = other.claims
    return model
  }

  /// Converts the model to the untyped transition system that the engine searches.
  @usableFromInline
  package func lowered() throws(SpecificationError) -> TransitionSystem {
    var system = try loweredWithFixedInputs()
    // Only its name can distinguish a model from one that has, say, another closure as a constant.
    system.unlistedConstants = system.unlistedConstants.map { $0 ?? mix(0, name) }
    if isSymmetric {
      if system.interchangeable.isEmpty { throw .nothingInterchangeable }
      system = try system.symmetric()
    }

    for (names, fairness) in fairness {
      for name in names where !system.actions.contains(where: { $0.names.contains(name) }) {
        throw .noSuchAction(name)
      }
      for index in system.actions.indices
      where names.isEmpty
        ? fairness == .none || !system.actions[index].isAlwaysFault
        : system.actions[index].names.contains(where: names.contains)
      {
        let action = system.actions[index]
        let isByAlias = !names.isEmpty && !names.contains(action.name)
        system.actions[index].compatibility.fairnessWithoutAlias =
          isByAlias ? action.compatibility.fairnessWithoutAlias ?? action.fairness : nil
        if names.isEmpty && system.actions[index].compatibility.requestedExpiryFairness != nil {
          system.actions[index].setFairnessOfExpiry(fairness)
          continue
        }
        system.actions[index].compatibility.requestedExpiryFairness = nil
        system.actions[index].fairness = fairness
        system.actions[index].isFair = nil
        if !names.isEmpty && !action.hasWrittenFaultCondition { system.actions[index].isFairOnlyWithoutFault = false }
      }
    }
    if !fairness.isEmpty { try system.validateFairness() }
    if system.chooseIdleThreads(system.actions) { system.compatibility.hasCorrectedHandlers = true }

    if !hasStrengthenings { system = system.withoutStrengthenings() }
    let names = system.properties.map(\.name) + system.quantities.map(\.question.name)
    for name in checked where !names.contains(name) { throw .noSuchProperty(name) }
    let claimed = system.quantities.map(\.question).filter { !$0.claims.isEmpty }.map(\.name)
    try addClaims(to: &system)
    if !checked.isEmpty {
      let declared = system.properties.filter { !$0.isStrengthening }.map(\.name) + claimed
      system.unselected = declared.filter { !(checked + claims.map(\.quantity)).contains($0) }
      system.properties.removeAll { !checked.contains($0.name) && !$0.isStrengthening }
    }

    system.checksLivenessWithinConstraint = checksLivenessWithinConstraint
    if mayStop { system.mayStop = { _ in true } }
    system.mayStopAnywhere = mayStop
    for kind in faultBudget.limits.keys.sorted(by: { $0.name < $1.name }) where !system.faultKinds.contains(kind) {
      throw .noSuchFault(kind.name, others: system.faultKinds.map(\.name))
    }
    if faultBudget != .unlimited { system = system.withFaults(faultBudget) }

    system.codeFacts = facts(about: system)
    system.findHiddenInputs = libraryTest(of: system)
    return system
  }
}

/// The expected result of checking a model.
public struct Expectation: Equatable {
  public enum Outcome: Equatable {
    /// Every property holds, and the search is complete.
    case holds
    /// The property with this name is violated.
    case violates(String)
    /// A deadlock is found.
    case deadlocks
    /// The specification has an evaluation error, such as an exceeded capacity or a value that is out of range.
    case fails
  }
  public var outcome: Outcome
  /// The expected counts. Each is compared only if it is given and the search was complete.
  public var distinctStates: Int?
  public var generatedStates: Int?
  public var depth: Int?

  /// The expectation without its counts, for use with constants other than those that it was written for.
  package var withoutCounts: Expectation { Expectation(outcome: outcome) }

  /// Describes how a result differs from the expected one. The list is empty if they agree, or if the property that is
  /// expected to be violated was not checked.
  public func mismatches(_ result: CheckResult) -> [String] {
    if case .violates(let name) = outcome, result.holds,
      result.properties.contains(where: { $0.name == name && $0.verdict == .leftOut })
    {
      return []
    }

    // A search with any number of messages in flight cannot detect deadlocks or network overflows.
    if outcome == .deadlocks || outcome == .fails, result.holds, result.facts.coreCount != nil { return [] }

    // The command evaluates quantities after the search, so only the counts can be compared here.
    if case .violates(let name) = outcome, result.holds, result.questions.contains(where: { $0.name == name }) {
      var counts = self
      counts.outcome = .holds
      return counts.mismatches(result)
    }

    let found = Self.outcomes(of: result)
    guard found.contains(outcome) else {
      let verb: String =
        switch outcome {
        case .holds: "hold"
        case .violates(let property): "violate \"\(property)\""
        case .deadlocks: "deadlock"
        case .fails: "fail"
        }
      let actual =
        found.first.map { $0 == .fails ? "it has an evaluation error" : "it \($0)" } ?? "the search is inconclusive"
      return ["expected the model to \(verb), but \(actual)"]
    }

    // The search ends early at any violation except that of a temporal property, and its counts are then incomplete.
    guard outcome == .holds || result.isComplete else { return [] }
    func mismatch(_ name: String, _ expected: Int?, _ found: Int) -> String? {
      guard let expected, expected != found else { return nil }
      return "expected \(expected) \(name), found \(found)"
    }
    return [
      mismatch("distinct states", distinctStates, result.distinctStates),
      mismatch("generated states", generatedStates, result.generatedStates), mismatch("depth", depth, result.depth),
    ].compactMap { $0 }
  }

  /// Several properties can be violated at the same depth.
  private static func outcomes(of result: CheckResult) -> [Outcome] {
    switch result.verdict {
    case .holds: [.holds]
    case .inconclusive: []
    case .specificationError: [.fails]
    case .violated: result.violated.map { $0.kind == .deadlock ? .deadlocks : .violates($0.name) }
    }
  }
}

extension Expectation.Outcome: CustomStringConvertible {
  public var description: String {
    switch self {
    case .holds: "holds"
    case .violates(let property): "violates \"\(property)\""
    case .deadlocks: "deadlocks"
    case .fails: "fails"
    }
  }
}

/// The models and scenarios of a specification.
public typealias Models = [Model]

/// Builds the list of a specification's models.
@resultBuilder
public enum ModelsBuilder {
  public static func buildExpression(_ model: Model) -> Models { [model] }
  public static func buildExpression(_ models: Models) -> Models { models }
  public static func buildBlock(_ parts: Models...) -> Models { parts.flatMap { $0 } }
  public static func buildOptional(_ part: Models?) -> Models { part ?? [] }
  public static func buildEither(first: Models) -> Models { first }
  public static func buildEither(second: Models) -> Models { second }
  public static func buildArray(_ parts: [Models]) -> Models { parts.flatMap { $0 } }
}
