/// A specification with its types erased: words, ordinals and functions. All that the engine knows of it.
public struct TransitionSystem {
  /// Constants of the specification and their values, for reports.
  public var constants: [(name: String, value: Value)]
  /// The specification's assumptions about the constants.
  public var assumptions: [String] = []
  /// Parts of the specification that have no effect, or another than a reader may expect, for the report.
  package var remarks: [(location: SourceLocation, text: String)] = []
  package var omissions: [Omission] = []
  /// Set if 4f62dfaa left steps of this system out.
  package var released: ReleasedForm?
  /// Whether aa9174d5 gave the handlers or threads of this system another meaning, although with the same actions.
  package var hasCorrectedHandlers: Bool = false
  /// Decides again which idle threads may take a request, after fairness has changed. Returns whether any may now.
  package var chooseIdleThreads: ([ActionTable]) -> Bool = { _ in false }
  /// How a state's bytes are to be read.
  public var layout: Layout
  /// How states are stored.
  @usableFromInline package private(set) var packing: Packing
  /// The initial states, each `layout.words` words.
  public var initialStates: [[UInt64]]
  public var actions: [ActionTable]
  public var properties: [PropertyTable]
  package var quantities: [QuantityTable] = []
  /// The names of the properties that are declared as lemmas.
  package var lemmas: [String] = []
  /// The properties and the quantities with claims that `Model.checking` has removed.
  package var unselected: [String] = []
  package var prefixes: UniquePrefixes = UniquePrefixes([])
  /// Computed values that traces show beside the state.
  public var views: [StateView] = []
  package var results: [ActionResult] = []
  /// The state constraint: states outside are checked but neither counted nor explored further.
  public var isWithinConstraint: (UnsafeRawPointer) -> Bool
  /// Whether it is legitimate for the system to stop in this state. Elsewhere, no enabled action is a deadlock.
  public var mayStop: (UnsafeRawPointer) -> Bool
  /// The kinds whose identities may be exchanged for each other, in the order of their declaration.
  public var interchangeable: [Layout.IdentityKind]
  /// Why that cannot be; nil when it can, as far as is known before the search.
  public var flawOfSymmetry: () -> String? = { nil }
  /// Whether one state of each orbit is to be explored, instead of all.
  public var isSymmetric: Bool
  /// Whether orbits have the representatives that colour refinement alone gives them, as in checkpoints of 8f98dbf.
  package var isRefinedOnly = false
  /// The layout of a parameter's type, with its values if that is finite.
  package var describeParameter: (Any.Type) -> (layout: Layout, domain: Layout.Domain?)? = { _ in nil }
  /// The dependencies between steps. If it is set, the search applies partial-order reduction.
  ///
  /// Needs a breadth-first search that keeps its states in memory.
  public var relation: StepRelation?
  /// The fields and messages that a reduced search takes out of the states that it stores.
  package var deadValues = DeadValues()
  /// Of a system to which these were applied: its actions as they were before.
  package var actionsWithDeadValues: [ActionTable]?
  /// Nil without a budget for faults.
  public internal(set) var faultLimits: FaultLimits?
  /// How the specification's own state is to be read, where something else lies behind it.
  package var ownLayout: Layout?
  /// Leaves unread values out of a search's states; nil if the specification has neither ghost fields nor roles.
  package var erasure: (any Erasure)?
  /// Nil if no request can become late.
  package var lateRequests: (any RequestDropping)?
  /// The view that a search is to apply.
  package var abstractView: AbstractView?
  /// Of a system to which a view was applied: tests the view near a state.
  package var flawOfView: (([UInt64]) -> Flaw?)?
  /// Where counters are renumbered: the states of an execution with numbers that grow. Nil where they grow too large.
  package var growth: ((_ initial: [UInt64], [Path.Choice]) -> [[UInt64]]?)?
  /// Renumbers the counters of a state.
  package var renumber: ((UnsafeMutableRawPointer) -> Void)?
  /// The scenario or the token at whose end the system begins, instead of in the specification's initial states.
  package var start: String?
  /// The titles of the steps that lead there.
  package var earlierSteps: [String] = []
  /// The specification with its constants, and what the model says beside that, as Swift source.
  package var declaration: String?
  package var modifiers: [String] = []
  /// The names by which tokens and checkpoints know the first constants: those of the specification that lists the model.
  package var storedSizeNames: [String] = []

  public init(
    constants: [(name: String, value: Value)], layout: Layout, initialStates: [[UInt64]], actions: [ActionTable],
    properties: [PropertyTable], isWithinConstraint: @escaping (UnsafeRawPointer) -> Bool,
    mayStop: @escaping (UnsafeRawPointer) -> Bool, interchangeable: [Layout.IdentityKind] = [],
    isSymmetric: Bool = false
  ) {
    self.constants = constants
    self.layout = layout
    let packing = Packing(layout)
    self.packing = packing
    self.initialStates = initialStates.map { packing.canonical($0) }
    self.actions = actions
    self.properties = properties
    self.isWithinConstraint = isWithinConstraint
    self.mayStop = mayStop
    self.interchangeable = interchangeable
    self.isSymmetric = isSymmetric
  }

  /// Reads and stores states in another way.
  package mutating func setLayout(_ layout: Layout, initialStates: [[UInt64]]) {
    self.layout = layout
    packing = Packing(layout)
    self.initialStates = initialStates.map { packing.canonical($0) }
  }

  /// Adds a field behind the words of each state. It begins as zeros, and the specification does not see it.
  mutating func addHiddenField(_ field: Layout) {
    let size = layout.words * 8 + field.size
    let whole = Layout(
      typeName: layout.typeName, size: size, stride: (size + 7) / 8 * 8,
      kind: .hidden(
        Layout.Field(name: field.typeName, offset: layout.words * 8, layout: field),
        behind: Layout.Field(name: "state", offset: 0, layout: layout)))
    let zeros = [UInt64](repeating: 0, count: whole.words - layout.words)
    ownLayout = ownLayout ?? layout
    setLayout(whole, initialStates: initialStates.map { $0 + zeros })
  }
}

/// A value that is calculated from a state, for people.
public struct StateView {
  public var name: String
  public var value: (UnsafeRawPointer) -> Value
  /// Nil if its type is not finite.
  package var layout: Layout?

  public init(name: String, value: @escaping (UnsafeRawPointer) -> Value) {
    self.name = name
    self.value = value
  }
}

extension TransitionSystem {
  /// The names of the actions that the user knows of.
  package var actionNames: [String] { actions.filter { !$0.isImplicit }.map(\.name) }

  /// Whether nothing but the crash of a role can happen, given which actions are enabled.
  package func isStuck(_ isEnabled: (_ action: Int) -> Bool) -> Bool {
    actions.indices.allSatisfy { actions[$0].isCrash || !isEnabled($0) }
  }

  /// The states of a path with the numbers that traces show for counters; nil where those are the numbers that are stored.
  func growingStates(_ path: Path) -> [[UInt64]]? { growth?(initialStates[path.initial], path.choices) }

  /// A state as traces show it: what is stored, and then the views.
  package func shownValue(of state: [UInt64]) -> Value {
    let value = layout.value(at: state)
    guard !views.isEmpty, case .record(let fields) = value else { return value }
    return .record(fields + zip(shownNames, views).map { Value.Field(name: $0, value: evaluate($1, state)) })
  }

  /// The names of the views in traces. One that is taken already gets a mark.
  var shownNames: [String] {
    var own = layout
    while case .hidden(_, let shown) = own.kind { own = shown.layout }
    var names: [String] = if case .record(let fields) = own.kind { fields.map(\.name) } else { [] }
    for view in views { names.append(sequence(first: view.name) { "\($0) (shown)" }.first { !names.contains($0) }!) }
    return names.suffix(views.count)
  }

  private func evaluate(_ view: StateView, _ state: [UInt64]) -> Value {
    do throws(EvaluationError) {
      return try resultCatchingTraps { () throws(Never) in view.value(state) }.get()
    } catch { return .name("fails: \(error.message)") }
  }

  /// A state as it is stored and compared: with its padding and unused payload bytes cleared.
  public func canonical(_ state: [UInt64]) -> [UInt64] { packing.canonical(state) }

  /// Clears the unused payload bytes of a state.
  public func clearBlanks(_ state: UnsafeMutablePointer<UInt64>) { packing.clearUnusedPayloads(state) }
}

/// One action of a specification. Its instances in a state (one for each combination of its parameters' values) are
/// numbered from 0: their ordinals.
public struct ActionTable {
  /// Writes the successors of `state` under the instances `first..<limit` into the buffer.
  ///
  /// Returns -1 when it has tried them all, or the ordinal to go on with when the buffer was full.
  public typealias Expand = (
    _ state: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int, _ limit: Int
  ) -> Int

  public var name: String
  /// Where the specification declares it.
  public var location: SourceLocation
  public var expand: Expand { didSet { bare = nil } }
  /// The function that `expand` wraps, if it adds only a budget for faults and the renumbering of counters.
  package var bare: Expand?
  /// How many instances there are to try in a state, enabled or not.
  public var instanceCount: (UnsafeRawPointer) -> Int
  /// The arguments of one instance.
  public var arguments: (_ state: UnsafeRawPointer, _ ordinal: Int) -> [Value]
  /// An action that may well never be enabled because a model switches it off; coverage does not complain about it.
  public var isOptional: Bool
  /// Which of its instances may not be passed over for ever.
  public var fairness: Fairness
  /// Of which of these that is said, by state and ordinal; nil for all. Asked of enabled instances only.
  public var isFair: ((UnsafeRawPointer, Int) -> Bool)?
  /// Whether it is the time-out of a call, and no model has asked for its fairness by name.
  package var isFairOnlyWithoutFault = false
  /// The kind of fault that the action injects; nil for a step of the protocol.
  public var fault: FaultKind?
  /// Of which instances that is so, by state and ordinal; nil for all.
  public var isFaulty: ((UnsafeRawPointer, Int) -> Bool)?
  /// Whether `isFaulty` ignores the state.
  package var isFaultyByOrdinal: Bool = false
  /// Whether an instance takes a message off its network; nil for an action that receives none.
  public var takesMessage: ((UnsafeRawPointer, Int) -> Bool)?
  /// Where the `Network` lies in the state from which it receives.
  @usableFromInline package var networkOffset: Int?
  /// Identifies its instances across states.
  public var identity: InstanceIdentity
  /// Why it cannot be explored; nil when it can.
  public var flaw: () -> String?
  /// The types of its parameters: those of one type are known by the same bytes, whichever action they belong to.
  public var parameterTypes: [Any.Type]
  /// Who takes an instance, where the specification says so.
  package var actor: ((_ state: UnsafeRawPointer, _ ordinal: Int, _ arguments: [Value]) -> String)?
  /// The actor, if the specification names one for all instances.
  package var actorName: String?
  /// The type of the actor, if the specification computes it.
  package var actorType: Any.Type?
  /// Of a step of a program or a service: the offset in the state of the message that an instance takes, if it takes one.
  /// It drops all other messages that it removes.
  package var messageOffset: ((_ state: UnsafeRawPointer, _ ordinal: Int) -> Int?)?
  /// Of a server: a record of the caller and the target, as they lie in a request. They are its parameter `Fairness.caller`.
  package var connection: Layout?
  /// Whether c4f61c70 lacked it. Such actions come last.
  package var isCrashBeforeReply: Bool = false
  /// Whether aa9174d5 lacked it, too. Such actions come after the other crashes before a reply.
  package var isAddedCrash: Bool = false
  /// A fault that each instance injects in addition to `fault`. Both count against the fault budget.
  package var secondFault: FaultKind?
  /// A second name, in a handler with several threads. `put#2.save` is also `put.save`, which thus means any thread.
  /// The first thread's `put.save` is also `put#1.save`.
  package var alias: String?
  /// The fairness that aa9174d5 gave it, if a model has changed its fairness through `alias`.
  package var fairnessWithoutAlias: Fairness?
  /// Of the expiry of leases: the fairness that c4f61c70 gave all its instances.
  package var releasedFairness: Fairness?
  /// Whether it only lets time pass.
  package var isTick = false
  /// Whether it is the crash of a role. Nobody has to crash, so a state in which nothing else can happen is a deadlock.
  package var isCrash = false
  /// Whether the library has added it, so that its name means nothing to the user.
  package var isImplicit = false
  /// Where counters are renumbered after each step: `expand` without that.
  package var unnumbered: Expand?
  /// The rate of an instance, in continuous time.
  package var rate: ((_ state: UnsafeRawPointer, _ instance: Int) -> Fraction)?
  /// In a specification with chance, what the ordinals stand for.
  package var outcomes: OutcomeTable?

  public init(
    name: String, location: SourceLocation, isOptional: Bool = false, expand: @escaping Expand,
    instanceCount: @escaping (UnsafeRawPointer) -> Int,
    arguments: @escaping (UnsafeRawPointer, Int) -> [Value], fairness: Fairness = .none, fault: FaultKind? = nil,
    isFaulty: ((UnsafeRawPointer, Int) -> Bool)? = nil,
    takesMessage: ((UnsafeRawPointer, Int) -> Bool)? = nil,
    identity: InstanceIdentity = .ordinals(parameters: 0, counts: { [] }), parameterTypes: [Any.Type] = [],
    flaw: @escaping () -> String? = { nil }
  ) {
    self.name = name
    self.location = location
    self.isOptional = isOptional
    self.expand = expand
    self.instanceCount = instanceCount
    self.arguments = arguments
    self.fairness = fairness
    self.fault = fault
    self.isFaulty = isFaulty
    self.takesMessage = takesMessage
    self.identity = identity
    self.flaw = flaw
    self.parameterTypes = parameterTypes
  }
}

extension ActionTable {
  /// The names by which a model, a formula or a scenario can refer to it.
  package var names: [String] { alias.map { [name, $0] } ?? [name] }

  /// Whether each of its instances is a fault.
  public var isAlwaysFault: Bool { fault != nil && isFaulty == nil }

  /// The instances that its fairness is about; nil for all.
  package var fairPart: ((UnsafeRawPointer, Int) -> Bool)? {
    guard isFairOnlyWithoutFault, let isFaulty else { return isFair }
    return { [isFair] in !isFaulty($0, $1) && isFair?($0, $1) ?? true }
  }

  /// The first enabled instance among some, or -1. Evaluates no effect.
  package func firstEnabled(in state: UnsafeRawPointer, from first: Int, _ limit: Int) -> Int {
    // With a full buffer, `expand` returns the first enabled ordinal and does not run its effect.
    withUnsafeTemporaryAllocation(of: UInt32.self, capacity: 1) { ordinals in
      var buffer = SuccessorBuffer(
        next: UnsafeMutableRawPointer(mutating: state), room: 0, stride: 0, ordinals: ordinals.baseAddress!)
      return expand(state, &buffer, first, limit)
    }
  }

  /// The kind of fault that an instance injects; nil for a step of the protocol.
  package func fault(of ordinal: Int, in state: UnsafeRawPointer) -> FaultKind? {
    fault.flatMap { isFaulty?(state, ordinal) ?? true ? $0 : nil }
  }
}

/// Identifies an instance of an action across states.
public enum InstanceIdentity {
  /// Its ordinal, made of those of its parameters, which have so many values each; the first changes fastest.
  case ordinals(parameters: Int, counts: () -> [Int])
  /// Parameters range over what is in the state, and are known by the bytes of their values; those of finite types by
  /// their ordinals in eight bytes.
  ///
  /// `write` copies those of one parameter, `limit` at most, and returns how many there are; -1 where there is no such
  /// instance.
  case bytes(
    parameters: Int, limit: Int,
    write: (_ state: UnsafeRawPointer, _ ordinal: Int, _ parameter: Int, UnsafeMutableRawPointer) -> Int)

  public var parameterCount: Int {
    switch self {
    case .ordinals(let parameters, _), .bytes(let parameters, _, _): parameters
    }
  }
}

/// One property of a specification.
public struct PropertyTable {
  public enum Predicate {
    /// Holds in every reachable state.
    case always((UnsafeRawPointer) -> Bool)
    /// Holds for every transition, from the state before to the state after.
    case step((_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> Bool)
    /// Holds in some reachable state.
    case sometimes((UnsafeRawPointer) -> Bool)
    /// Can be reached from every reachable state.
    case possible((UnsafeRawPointer) -> Bool)
    /// Holds for every fair behaviour.
    case temporal(TemporalProperty)
  }

  public var name: String
  public var location: SourceLocation
  public var predicate: Predicate
  /// Whether it is claimed only to support the proof of others.
  public var isStrengthening: Bool
  /// Whether it speaks of whole behaviours.
  public var isTemporal: Bool { if case .temporal = predicate { true } else { false } }
  /// The abstract specification and the mapping, if the predicate checks a refinement.
  public var refinement: Refinement?
  /// Of a step property that has to take steps again: what the specification has written.
  package var writtenPredicate: Predicate?

  public init(
    name: String, location: SourceLocation, predicate: Predicate, isStrengthening: Bool = false,
    refinement: Refinement? = nil
  ) {
    self.name = name
    self.location = location
    self.predicate = predicate
    self.isStrengthening = isStrengthening
    self.refinement = refinement
  }
}
