/// An execution that the user builds step by step. It knows its current state, the possible next steps, and how to
/// reach a given state.
///
/// The execution is identified by its token, so nothing has to be stored between two requests.
package struct GuidedExecution {
  package let system: TransitionSystem
  package let path: Path
  package let state: [UInt64]

  /// A step that can be taken.
  package struct Step {
    package var action: String
    package var arguments: [Value]
    package var fault: FaultKind?
    package var changes: [Change]
    /// The message of the evaluation error in this step, if there is one.
    package var failure: String?
    /// Whether the step's target is within the state constraint, so that a search would continue from there.
    package var isWithinConstraint: Bool
    /// The execution with this step at its end.
    package var token: ReplayToken

    /// The step as a trace names it, such as `RMPrepare(2)`.
    package var title: String { TransitionSystem.title(action, arguments) }
  }

  /// Creates an execution that is still in an initial state.
  package init(of system: TransitionSystem, initial: Int = 0) throws(ReplayFailure) {
    guard system.initialStates.indices.contains(initial) else { throw .noSuchInitialState(initial) }
    self.system = system
    path = Path(initial: initial, choices: [])
    state = system.initialStates[initial]
  }

  /// Continues from a trace of this system. If its last step has an evaluation error, that step is omitted.
  package init(of system: TransitionSystem, _ trace: Trace) {
    self.system = system
    path = trace.path
    state = trace.lastState
  }

  package var token: ReplayToken { token(of: path) }

  /// The tokens of all prefixes of this execution, ending with the execution itself.
  package var beginnings: [ReplayToken] {
    (0...path.choices.count).map { token(of: Path(initial: path.initial, choices: Array(path.choices.prefix($0)))) }
  }

  package func token(of path: Path) -> ReplayToken { ReplayToken(path, failing: nil, fingerprint: system.fingerprint) }

  /// Whether the current state is within the state constraint, so that a search would continue from here.
  package var isWithinConstraint: Bool { isWithinConstraint(state) }

  private func isWithinConstraint(_ state: [UInt64]) -> Bool {
    unlessFailing { system.isWithinConstraint(state) } ?? true
  }

  // MARK: Next steps

  /// The steps that are possible, in the order in which the search takes them.
  ///
  /// - Parameter limit: The maximum number of steps.
  package func steps(atMost limit: Int) -> [Step] {
    let shown = shownState
    let value = system.shownValue(of: shown)
    return successors(atMost: limit).map { choice, next, failure in
      let action = system.actions[choice.action]
      let after = next.map { system.shownValue(of: GuidedExecution(self, choice, $0).shownState) }
      return Step(
        action: action.name, arguments: action.arguments(shown, choice.ordinal),
        fault: action.fault(of: choice.ordinal, in: state),
        changes: after.map { Value.changes(from: value, to: $0) } ?? [], failure: failure,
        isWithinConstraint: next.map { isWithinConstraint($0) } ?? true,
        token: token(of: path.appending(choice)))
    }
  }

  /// For the named actions, which must be disabled, describes what would enable them. Actions without a simple
  /// explanation are omitted.
  package func conditions(of names: [String]) -> [String: String] {
    guard let states = try? path.states(in: system) else { return [:] }
    let trial = Counterfactuals(system, of: state, among: states)
    defer { trial.end() }
    var conditions: [String: String] = [:]
    for (number, action) in system.actions.enumerated() where names.contains(action.name) {
      conditions[action.name] = trial.condition(for: number)
    }
    return conditions
  }

  /// The current state, with the counter values that a trace shows instead of the renumbered values that are stored.
  private var shownState: [UInt64] { system.growingStates(path)?.last ?? state }

  package typealias Successor = (choice: Path.Choice, state: [UInt64]?, failure: String?)

  /// - Parameter usesAliases: Whether the text can also match an action by its `alias`.
  package func successors(matching text: String, usesAliases: Bool = true) -> [Successor] {
    let pattern = TitlePattern(text)
    let shown = shownState
    let actions = system.actions.map { (usesAliases ? $0.names : [$0.name]).contains(where: pattern.concerns) }
    return successors(atMost: 1_000_000).filter { choice, _, _ in
      actions[choice.action] && matches(pattern, choice, in: shown)
    }
  }

  /// Whether a scenario's step matches a choice. The step may omit random draws, or use an earlier release's spelling.
  private func matches(_ pattern: TitlePattern, _ choice: Path.Choice, in state: UnsafePointer<UInt64>) -> Bool {
    let action = system.actions[choice.action]
    let lists = [action.arguments(state, choice.ordinal), action.outcomes?.arguments(of: choice.ordinal, in: state)]
    return lists.compactMap { $0 }.contains { arguments in
      action.names.contains { name in
        let released = TransitionSystem.verbatimTitle(name, arguments.map(system.presentation.prefixes.shortening))
        return [TransitionSystem.title(name, arguments), released].contains { pattern.matches(name, title: $0) }
      }
    }
  }

  private func successors(atMost limit: Int) -> [Successor] {
    var found: [Successor] = []
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    do {
      try catchingEvaluationErrors { [system, state] in
        scan.forEachSuccessor(of: state) { choice, next in
          found.append((choice, Array(UnsafeBufferPointer(start: next, count: system.layout.words)), nil))
          return found.count < limit
        }
      }
    } catch {
      found = []
      scan.forEachInstance(of: state) { choice, outcome in
        switch outcome {
        case .success(let next?): found.append((choice, next, nil))
        case .success(nil): break
        case .failure(let fault): found.append((choice, nil, fault.message))
        }
        return found.count < limit
      }
    }
    return found
  }

  package func reasons(against text: String) -> [String] {
    let pattern = TitlePattern(text)
    let actions = system.actions.indices.filter { system.actions[$0].names.contains(where: pattern.concerns) }
    guard !actions.isEmpty else {
      return ["there is no such action; the actions are \(system.actionNames.joined(separator: ", "))"]
    }

    var reasons: [String] = []
    if let states = try? path.states(in: system) {
      let trial = Counterfactuals(system, of: state, among: states)
      defer { trial.end() }
      for action in actions {
        let condition = trial.condition(for: action) { matches(pattern, $0, in: $1) }
        guard let condition else { continue }
        reasons.append("\(text) could happen if \(condition)")
        break
      }
    }

    if let budget = system.faultLimits?.budget, actions.contains(where: { system.actions[$0].fault != nil }) {
      reasons.append("this step can be a fault, and the model is checked \(budget.phrase)")
    }
    let steps = steps(atMost: 1_000)
    let alike = steps.filter { pattern.concerns($0.action) }
    let titles = (alike.isEmpty ? steps : alike).map(\.title)
    let more = titles.count > 8 ? " and \(titles.count - 8) more" : ""
    return reasons + [
      titles.isEmpty ? "no step is enabled" : "enabled instead: \(titles.prefix(8).joined(separator: "; "))\(more)"
    ]
  }

  // MARK: Extending the execution

  /// The execution after `count` more steps, each chosen uniformly at random, or after fewer if no step is possible. It
  /// stays within the state constraint for as long as it can.
  package func walked(_ count: Int, using generator: inout some RandomNumberGenerator) -> GuidedExecution {
    var execution = self
    for _ in 0..<count {
      let possible = execution.successors(atMost: 10_000).filter { $0.state != nil }
      let within = possible.filter { isWithinConstraint($0.state!) }
      guard let next = (within.isEmpty ? possible : within).randomElement(using: &generator) else { break }
      execution = GuidedExecution(execution, next.choice, next.state!)
    }
    return execution
  }

  /// Takes the steps with these titles, as far as they are possible. This lets an execution survive a change to the
  /// specification.
  package func following(_ titles: some Sequence<String>) -> GuidedExecution {
    var execution = self
    for title in titles {
      guard let next = execution.successors(matching: title).first(where: { $0.state != nil }) else { break }
      execution = GuidedExecution(execution, next.choice, next.state!)
    }
    return execution
  }

  package init(_ execution: GuidedExecution, _ choice: Path.Choice, _ state: [UInt64]) {
    system = execution.system
    path = execution.path.appending(choice)
    self.state = state
  }

  package enum Search {
    /// The shortest extension of the execution that reaches the goal.
    case found(ReplayToken)
    case impossible
    /// A bound was reached first, or the specification has an evaluation error on the way.
    case undecided
  }
}
