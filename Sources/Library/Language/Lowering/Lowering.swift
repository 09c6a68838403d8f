import DistCheckKernel
import DistCheckParticipants
import DistCheckRuntime
import DistCheckSymmetry

/// The reason why a specification cannot be checked as written.
public enum SpecificationError: Error, Equatable {
  /// The state has a part that is not finite, or too large: `State.log: …`.
  case layout(type: String, LayoutError)
  case noInitialState
  case noActions
  /// Two actions or two properties have the same name; the location is that of the later one.
  case duplicateName(String, SourceLocation)
  /// An action is invalid, for example because of its parameters.
  case action(String, SourceLocation, reason: String)
  /// An evaluation error happened while the initial states, the actions or the properties were being set up.
  case fault(EvaluationError)
  /// A model asks for symmetry reduction, but no identities are declared interchangeable.
  case nothingInterchangeable
  /// A model sets the fairness of an action that does not exist.
  case noSuchAction(String)
  case noSuchProperty(String)
  /// A budget names a kind of fault that no action has.
  case noSuchFault(String, others: [String])
  /// An action's fairness refers to a parameter that the action does not have.
  case noSuchParameter(String, Int)
  /// A temporal property is too large to be checked.
  case temporal(String, reason: String)
  /// A formula names an action that does not exist, or gives it arguments that it does not have.
  case formula(String, SourceLocation, reason: String)
  /// A constant does not satisfy an assumption.
  case assumption(String, SourceLocation)
  /// The code of a type in the state, such as its `count` property, has an evaluation error.
  case typeFault(type: String, EvaluationError)
  /// The value that a model gave a constant cannot be carried over to the specification with other sizes.
  case constant(String, reason: String)
  /// The actions of a fairness group do not match. The location is that of the later action.
  case group(String, actions: String, reason: String, SourceLocation)
  /// An action is fair for each instance, but has more instances than the limit on fairness assumptions.
  case tooManyInstances(String, SourceLocation)
  /// Identities that are declared interchangeable cannot be exchanged.
  case symmetry(String)
}

extension SpecificationError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .layout(let type, let error): "\(type)\(error.path.isEmpty ? "" : ".\(error.path)"): \(error.reason)"
    case .noInitialState: "the specification has no initial state"
    case .noActions: "the specification has no actions"
    case .duplicateName(let name, _):
      "two actions or two properties are called \"\(name)\"; give each its own name, such as \"\(name) \\(i)\" in a loop"
    case .symmetry(let reason): reason
    case .action(let name, _, let reason): "action \(name): \(reason)"
    case .fault(let fault): "the specification fails before its first step: \(fault.message)"
    case .nothingInterchangeable:
      "the model asks for symmetry, but the specification declares no interchangeable types"
    case .noSuchAction(let name): "the model sets the fairness of \"\(name)\", but there is no such action"
    case .noSuchProperty(let name): "the model refers to \"\(name)\", but there is no such property"
    case .noSuchFault(let name, let others):
      "there is no action with the fault \"\(name)\"; "
        + (others.isEmpty ? "no action is marked as a fault" : "declared faults: \(others.joined(separator: ", "))")
    case .noSuchParameter(let name, Fairness.caller):
      "action \(name) has .eachCaller fairness, but it does not answer any calls"
    case .noSuchParameter(let name, let parameter):
      "the fairness of action \(name) refers to parameter \(parameter), which does not exist; "
        + "parameters are numbered from 0"
    case .temporal(let name, let reason), .formula(let name, _, let reason): "property \"\(name)\": \(reason)"
    case .assumption(let name, _): "the assumption \"\(name)\" is false"
    case .typeFault(let type, let fault): "\(type) fails: \(fault.message)"
    case .constant(let name, let reason):
      "the constant \"\(name)\" cannot be resized: \(reason); "
        + "declare a model with the new sizes, or set the constant with -D"
    case .group(let name, let actions, let reason, _):
      "actions \(actions) cannot share the fairness group \"\(name)\": \(reason)"
    case .tooManyInstances(let name, _):
      "action \(name) has more than \(groupedDigits(Fairness.maxInstances)) instances, too many for .each fairness"
    }
  }
}

extension Specification {
  /// Converts the specification to the untyped transition system that the engine searches.
  ///
  /// This method is inlined into the compiled specification, so that guards and effects are specialised for its
  /// constants.
  @inlinable @inline(__always)
  package func lowered() throws(SpecificationError) -> TransitionSystem {
    try Model("", self).lowered()
  }

  /// The specification with its types erased, including the properties that only support proofs.
  @inlinable @inline(__always)
  func loweredForProofs() throws(SpecificationError) -> TransitionSystem {
    try lowered(properties: { $0.properties })
  }

  @inlinable @inline(__always)
  func lowered(
    properties: @escaping (Self) -> Properties<State>
  ) throws(SpecificationError) -> TransitionSystem {
    let specification = self
    return try TransitionSystem(
      assumptions: { specification.assumptions },
      constants: { Self.constants(of: specification, includingOrdinary: $0) },
      unlistedConstants: { Self.hashes(of: specification, apartFrom: $0) }, state: State.self,
      initial: { specification.initial }, actions: { specification.actions },
      properties: { properties(specification) },
      isWithinConstraint: { specification.constraint($0.assumingMemoryBound(to: State.self).pointee) },
      mayStop: { specification.mayStop($0.assumingMemoryBound(to: State.self).pointee) },
      interchangeable: { specification.interchangeable }, normalizing: Normalizer.wrap)
  }
}

extension TransitionSystem {
  @usableFromInline @inline(never)
  func withoutStrengthenings() -> TransitionSystem {
    var system = self
    system.properties.removeAll(where: \.isStrengthening)
    return system
  }

  @usableFromInline
  init<State>(
    assumptions: @escaping () -> Assumptions, constants: @escaping (_ includingOrdinary: Bool) -> [ConstantValue],
    unlistedConstants: (_ listed: [ConstantValue]) -> [UInt64?], state: State.Type,
    initial: @escaping () -> [State], actions: @escaping () -> Actions<State>,
    properties: @escaping () -> Properties<State>,
    isWithinConstraint: @escaping (UnsafeRawPointer) -> Bool, mayStop: @escaping (UnsafeRawPointer) -> Bool,
    interchangeable: @escaping () -> Interchangeable, normalizing wrap: Normalizer.Wrapping
  ) throws(SpecificationError) {
    let declaredLayout = try Reflection(type: State.self).layoutOfState()
    let bridge = try StateBridge(State.self, declaredLayout)

    var known: [ConstantValue] = []
    var states: [[UInt64]] = []
    var entries: Actions<State> = []
    var declared: Properties<State> = []
    var kinds: [Layout.IdentityKind] = []
    var assumed: Assumptions = []
    var broken: Assume?
    do {
      ValueCache.current.acceptsConstants = true
      defer {
        ValueCache.current.acceptsConstants = false
        RepetitionTest.end(in: .current)
      }
      try catchingTraps {
        // Tokens and checkpoints depend on the list of constants. To keep existing ones valid, constants of ordinary
        // Swift types are left out if the state has only bounded types.
        known = constants(bridge != nil)
        assumed = assumptions()
        broken = assumed.first { !$0.holds() }
        guard broken == nil else { return }
        FixedRandomNumbers.restart()
        states = initial().map { declaredLayout.words(of: $0) }
        bridge?.test(initialStates: states, declaredLayout) { initial().map { declaredLayout.words(of: $0) } }
        FixedRandomNumbers.restart()
        entries = actions()
        declared = properties()
        kinds = interchangeable().kinds.withoutRepetitions
      }
    } catch { throw .fault(error) }
    if let broken { throw .assumption(broken.name, broken.location) }

    for entry in entries { try entry.table.validateParameters() }
    if states.isEmpty { throw .noInitialState }
    if entries.isEmpty { throw .noActions }

    let named = entries.flatMap { $0.table.parameterTypes + [$0.table.actorType].compactMap { $0 } }
    let identities = named.filter { $0 is any AnyID.Type }.compactMap { try? Layout.of($0).identity }
    let prefixes = UniquePrefixes(declaredLayout.identityKinds + identities)
    let programs = try ProgramLowering(
      entries.map { ($0.table, $0.declaration) }, declaredLayout, prefixes, states, bridge, mayStop: mayStop)
    let normalization = try Normalization(programs)
    let layout = normalization.layout
    let actionTables = normalization.actions(wrappedBy: wrap)
    states = normalization.initialStates

    if let bridge { declared = declared.map { $0.adapted(by: bridge) } }
    var propertyTables: [PropertyTable] = []
    let views = declared.compactMap(\.view)
    for property in declared where property.hasTable {
      propertyTables.append(
        try normalization.adapted(try property.lowered(actionTables, layout, initialStates: states), to: actionTables))
    }
    propertyTables += programs.assertions

    let quantities = declared.compactMap(\.quantity)
    let claims = propertyTables.map { ($0.name, $0.location) } + quantities.map { ($0.question.name, $0.location) }
    for named in [actionTables.map { ($0.name, $0.location) }, claims] {
      var seen: Set<String> = []
      for (name, location) in named where !seen.insert(name).inserted { throw .duplicateName(name, location) }
    }

    self.init(
      constants: known.map { ($0.name, $0.value) }, layout: layout, initialStates: states, actions: actionTables,
      properties: propertyTables,
      isWithinConstraint: isWithinConstraint, mayStop: programs.mayStop, interchangeable: kinds)
    self.assumptions = assumed.map(\.name)
    self.views = views.map(prefixes.applied)
    results = declared.compactMap(\.result)
    presentation.prefixes = prefixes
    presentation.participants = ParticipantHeuristics()
    lemmas = declared.filter(\.isLemma).map(\.name)
    presentation.remarks = programs.remarks
    if let bridge {
      self.isWithinConstraint = bridge.judging(isWithinConstraint)
      poolUsage = bridge.usage
      presentation.remarks += StateBridge.assumptions(about: layout).map {
        (ProgramTraits.location(ofField: $0.field, in: layout) ?? entries[0].table.location, $0.text)
      }
    }
    self.unlistedConstants = unlistedConstants(known)
    presentation.omissions = Omissions(of: programs).all
    prepareNetworkAudit(
      written: programs.actions.indices.filter { !programs.losses.contains($0) }.map { programs.actions[$0] })
    try examineLinks()
    recordSendingOrders {
      FixedRandomNumbers.restart()
      return initial().map { value in
        var state = programs.roles.reduce(into: declaredLayout.words(of: value)) { $1.start(&$0, bridge) }
        state.withUnsafeMutableBytes { normalization.renumber?($0.baseAddress!) }
        return state
      }
    }
    reductions.lateRequests = LateRequests(programs)
    if programs.services.contains(where: { !$0.calls.isEmpty }) {
      reductions.makeCallReduction = { [normalizer = normalization.normalizer] in
        CallReduction(programs, normalizer, $0)
      }
    }

    compatibility.formWithoutCallSteps = programs.released.map {
      .init(layout: Normalization.numbering($0.layout), actionCount: $0.actionCount)
    }
    let pools = ThreadPool.all(in: programs)
    chooseIdleThreads = { actions in pools.map { $0.chooseIdleThreads(given: actions) }.contains(true) }
    compatibility.hasCorrectedHandlers =
      chooseIdleThreads(actionTables) || normalization.separatesCrashes || programs.roles.contains { $0.races != nil }
      || !pools.isEmpty && propertyTables.contains(where: \.isTemporal)
      || SourceTraits.asksForLines && programs.roles.flatMap(\.threads).contains { $0.isHandler && $0.end == nil }

    describeParameter = { type in
      (try? Layout.of(type)).map { ($0, try? (type as? any Finite.Type)?.domain()) }
    }
    presentation.growth = normalization.growingStates
    renumber = normalization.renumber
    self.quantities = quantities
    for quantity in quantities { try quantity.validate(in: self) }
    reductions.erasure = StateErasure(of: self, programs, normalization.normalizer)
    try setView(declared.compactMap(\.abstractView))
    if FixedRandomNumbers.areOn { FixedRandomNumbers.adapt(&self) }

    flawOfSymmetry = { [kinds, known] in
      Self.flawOfSymmetry(kinds, layout, unlessFailing { constants(true) } ?? known)
    }

    try validateFairness()
    for property in propertyTables {
      guard case .temporal(let temporal) = property.predicate else { continue }
      do { try temporal.validate() } catch { throw .temporal(property.name, reason: "\(error)") }
    }
  }

  private mutating func setView(_ views: [AbstractView]) throws(SpecificationError) {
    guard !views.isEmpty else { return }
    for property in properties {
      guard case .temporal(let temporal) = property.predicate, temporal.hasSteps else { continue }
      throw .formula(property.name, property.location, reason: "a formula about steps cannot be checked with a View")
    }
    reductions.abstractView = AbstractView(name: views.map(\.name).joined(separator: "\" and \"")) { state in
      for view in views { view.represent(state) }
    }
  }

  /// The reason why symmetry reduction is unsound for these kinds of identities, or nil if no reason is known.
  private static func flawOfSymmetry(
    _ kinds: [Layout.IdentityKind], _ layout: Layout, _ constants: [ConstantValue]
  ) -> String? {
    for constant in constants {
      guard let kind = constant.kindThatMatters(among: kinds) else { continue }
      return
        "the constant \(constant.name) = \(constant.value) breaks symmetry by singling out some \(kind.name); "
        + "remove \(kind.name) from `interchangeable`, or check without symmetry"
    }

    if let flaw = StateBridge.flawOfSymmetry(kinds, layout) { return flaw }

    let search = TypeSearch()
    do {
      try catchingTraps {
        search.found = layout.typeThatCannotBePermuted(among: kinds) { search.asked = $0 }
      }
    } catch {
      search.found = (search.asked, "its `ordinal` property fails after two identities are swapped")
    }

    return search.found.map { type, reason in
      "\(type) cannot be permuted: \(reason); make it accept its identities in any order, or check without symmetry"
    }
  }

  private final class TypeSearch {
    var asked = ""
    var found: (type: String, reason: String)?
  }

  package func symmetric() throws(SpecificationError) -> TransitionSystem {
    if let flaw = flawOfSymmetry() { throw .symmetry(flaw) }
    var system = self
    system.isSymmetric = true
    return system
  }
}

private protocol AnyID {}

extension ID: AnyID {}

extension Layout {
  package func value<T>(of value: T) -> Value {
    withMemory(of: value) { self.value(at: $0, as: T.self) }
  }

  /// The unused bytes of the last word are zero.
  package func words<T>(of value: T) -> [UInt64] {
    var words = [UInt64](repeating: 0, count: words)
    words.withUnsafeMutableBytes { target in
      withMemory(of: value) { value in
        if hasPooledValues {
          ImageCodec.of(T.self).writeImage(of: value, to: target.baseAddress!, .current)
        } else {
          target.copyMemory(from: UnsafeRawBufferPointer(start: value, count: MemoryLayout<T>.size))
        }
      }
    }
    return words
  }
}
