/// A type-erased specification, made of machine words, ordinals and functions. This is all that the engine knows about
/// a specification.
///
/// The stored properties describe the system itself. Data that only a reduction needs belongs in `reductions`, data
/// that only a report needs in `presentation`, and data about earlier releases in `compatibility`.
@usableFromInline
package struct TransitionSystem {
  /// Constants of the specification and their values, for reports.
  @usableFromInline package var constants: [(name: String, value: Value)]
  /// A hash of each stored constant that `constants` leaves out, so that a replay token can identify its model. The
  /// hash is nil if the constant cannot be read, as for a closure.
  package var unlistedConstants: [UInt64?] = []
  /// Recomputes, after fairness has changed, which idle handler threads may accept a request. Returns whether some
  /// handler now lets any of its idle threads accept one, rather than only the first.
  package var chooseIdleThreads: ([ActionTable]) -> Bool = { _ in false }
  /// Describes how to interpret the bytes of a state.
  @usableFromInline package var layout: Layout
  @usableFromInline package private(set) var packing: Packing
  /// The initial states, each `layout.words` words.
  @usableFromInline package var initialStates: [[UInt64]]
  @usableFromInline package var actions: [ActionTable]
  @usableFromInline package var properties: [PropertyTable]
  package var quantities: [QuantityTable] = []
  package var lemmas: [String] = []
  /// The names of the properties, and of the quantities with claims, that `Model.checking` has removed.
  package var unselected: [String] = []
  package var results: [ActionResult] = []
  /// The state constraint. States outside it are checked, but are neither counted nor explored further.
  @usableFromInline package var isWithinConstraint: (UnsafeRawPointer) -> Bool
  /// Whether temporal and `possible` properties may hold although a behaviour leaves the state constraint too early.
  package var checksLivenessWithinConstraint: Bool = false
  package var networkAudit: NetworkAudit = NetworkAudit()
  /// Whether the system may stop in a state. If it may not, and no step changes the state, that is a deadlock.
  @usableFromInline package var mayStop: (UnsafeRawPointer) -> Bool
  /// The kinds of identities that are interchangeable, in the order of their declaration.
  @usableFromInline package var interchangeable: [Layout.IdentityKind]
  /// Returns the reason why the identities are not interchangeable, or nil if no reason is known before the search.
  package var flawOfSymmetry: () -> String? = { nil }
  /// Whether to use symmetry reduction, which explores only one state of each orbit.
  @usableFromInline package var isSymmetric: Bool
  /// Returns the layout of a parameter's type, and its values if the type is finite.
  package var describeParameter: (Any.Type) -> (layout: Layout, domain: Layout.Domain?)? = { _ in nil }
  /// The fault budget and its use so far, or nil if there is no fault budget.
  package internal(set) var faultLimits: FaultLimits?
  /// The layout of the specification's own state, if hidden fields have been appended to it.
  package var ownLayout: Layout?
  /// The specification's own actions, if an abstraction has changed the successors of `actions`.
  package var writtenActions: [ActionTable]?
  /// What the compiled code can depend on. Nil if nobody has asked, as in a search that the engine starts itself.
  package var codeFacts: CodeFacts?
  /// Nil if the system's states have no pooled values.
  package var poolUsage: PoolUsage?
  /// Runs after a search. Nil if the caller of the search looks for hidden inputs itself.
  package var findHiddenInputs: HiddenInputs.Test?
  /// The steps that the current run has sampled. Each search has its own.
  package var sample: StepSample?
  package var fixedInputs: [FixedInput] = []
  /// Whether the model has turned the search for deadlocks off.
  package var mayStopAnywhere: Bool = false
  package var renumber: ((UnsafeMutableRawPointer) -> Void)?
  /// The scenario or replay token whose last state replaces the specification's initial states, if any.
  package var start: String?

  package var reductions: Reductions = Reductions()
  package var presentation: Presentation = Presentation()
  package var compatibility: Compatibility = Compatibility()

  @usableFromInline
  package init(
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

  package mutating func setLayout(_ layout: Layout, initialStates: [[UInt64]]) {
    self.layout = layout
    packing = Packing(layout)
    self.initialStates = initialStates.map { packing.canonical($0) }
  }

  /// Appends a field to each state. The field starts as zeros, and the specification cannot see it.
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

extension TransitionSystem {
  package var actionNames: [String] { actions.filter { !$0.isImplicit }.map(\.name) }

  /// Whether no action other than the crash of a role is enabled.
  package func isStuck(_ isEnabled: (_ action: Int) -> Bool) -> Bool {
    actions.indices.allSatisfy { actions[$0].isCrash || !isEnabled($0) }
  }

  /// Returns a state in the form that is stored and compared, with its padding and unused payload bytes cleared.
  package func canonical(_ state: [UInt64]) -> [UInt64] { packing.canonical(state) }

  /// Clears the unused payload bytes of a state.
  package func clearBlanks(_ state: UnsafeMutablePointer<UInt64>) { packing.clearUnusedPayloads(state) }
}
