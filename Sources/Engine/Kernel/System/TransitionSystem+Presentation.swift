/// A value that is computed from a state and shown in traces.
package struct StateView {
  package var name: String
  package var value: (UnsafeRawPointer) -> Value
  /// The layout of the value, or nil if its type is not finite.
  package var layout: Layout?

  package init(name: String, value: @escaping (UnsafeRawPointer) -> Value) {
    self.name = name
    self.value = value
  }
}

extension TransitionSystem {
  /// What only reports and traces need. Nothing here changes which states a search explores.
  package struct Presentation {
    package var assumptions: [String] = []
    /// Remarks for the report about parts of the specification that have no effect, or an unexpected one.
    package var remarks: [(location: SourceLocation, text: String)] = []
    package var omissions: [Omission] = []
    package var links: [InferredLinks] = []
    package var prefixes: UniquePrefixes = UniquePrefixes([])
    package var views: [StateView] = []
    package var participants: (any ParticipantInference)?
    /// Recomputes the states of an execution with counters that keep growing instead of being renumbered. Returns nil
    /// if they grow too large. Set only if counters are renumbered.
    package var growth: ((_ initial: [UInt64], [Path.Choice]) -> [[UInt64]]?)?
    /// The titles of the steps that lead from an initial state to the state that `TransitionSystem.start` names.
    package var earlierSteps: [String] = []
    /// The specification with its constants, and the model's modifiers, as Swift source code.
    package var declaration: String?
    package var modifiers: [String] = []
  }

  /// The specification's assumptions about the constants.
  @usableFromInline package var assumptions: [String] {
    get { presentation.assumptions }
    set { presentation.assumptions = newValue }
  }

  /// Computed values that traces show alongside the state.
  package var views: [StateView] {
    get { presentation.views }
    set { presentation.views = newValue }
  }

  /// The states of a path, with the growing counter values that traces show. Nil if traces show the stored values.
  func growingStates(_ path: Path) -> [[UInt64]]? { presentation.growth?(initialStates[path.initial], path.choices) }

  /// A state as traces show it: the stored fields, followed by the views.
  package func shownValue(of state: [UInt64]) -> Value {
    let value = layout.value(at: state)
    guard !views.isEmpty, case .record(let fields) = value else { return value }
    return .record(fields + zip(shownNames, views).map { Value.Field(name: $0, value: evaluate($1, state)) })
  }

  /// The names of the views in traces. A name that is already taken gets the suffix " (shown)".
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
}
