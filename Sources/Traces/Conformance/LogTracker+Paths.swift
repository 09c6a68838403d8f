import DistCheckKernel

// The behaviours that have led to the tracker's states.
extension LogTracker {
  /// The number of steps at the end of a behaviour that a report considers.
  static let shownSteps = 2_000
  /// Building a longer trace would cost more time and memory than verifying the log.
  var maxTracedSteps: Int { min(100_000, (32 << 20) / (8 * system.layout.words)) }

  func steps(to index: Int) -> [BehaviourHistory.Node] {
    guard index < current.count else { return [] }
    return history.steps(to: current.note(index).node)
  }

  /// Replays steps from their initial state, and calls the body with the index of each step and the state before it.
  ///
  /// - Returns: The last state, or nil if the beginning has been forgotten.
  @discardableResult
  func replay(_ steps: [BehaviourHistory.Node], _ body: (_ index: Int, _ before: [UInt64]) -> Void) -> [UInt64]? {
    guard let first = steps.first, first.action < 0 else { return nil }
    var state = system.initialStates[Int(first.ordinal)]
    for index in steps.indices.dropFirst() {
      body(index, state)
      guard let next = matcher.successor(of: state, steps[index].choice) else { return nil }
      state = next
    }
    return state
  }

  typealias TakenStep = (step: BehaviourHistory.Node, before: [UInt64])

  /// The last steps that led to one of the current states, each with the state before that step.
  func lastSteps(to state: Int = 0, count: Int = shownSteps) -> [TakenStep] {
    let steps = steps(to: state)
    var found: [TakenStep] = []
    replay(steps) { index, before in if index >= steps.count - count { found.append((steps[index], before)) } }
    return found
  }

  /// The titles and actors of the last steps that led to the first state, grouped by line.
  package func lastTitles(_ count: Int) -> [(line: Int, title: String, actor: String?)] {
    refreshShown()
    var found: [(line: Int, title: String, actor: String?)] = []
    for (step, before) in lastSteps().suffix(count) where !step.isHidden {
      let line = Int(step.line)
      let title = shown.title(of: step.choice, in: before)
      if found.last?.line == line {
        found[found.count - 1].title += ", " + title
      } else {
        found.append((line, title, actor(ofLine: line)?.description))
      }
    }
    return found
  }

  /// Whether the behaviour that leads to the first state can be replayed in another process, without the log.
  package var isReplayable: Bool { !steps(to: 0).contains { $0.action >= 0 && system.isLogged($0.choice) } }

  /// The log line of each step that led to the state at `index`. The entry is nil for the initial state and for
  /// unlogged steps.
  package func lines(to index: Int) -> [Int?] {
    steps(to: index).map { $0.isHidden || $0.action < 0 ? nil : Int($0.line) }
  }

  /// Truncates the behaviour that leads to the first state, so that it ends with the steps of `line`.
  func forgetSteps(behind line: Int) {
    var node = current.note(0).node
    while node >= 0, history.nodes[Int(node)].line > line { node = history.nodes[Int(node)].parent }
    current.setNode(node, of: 0)
    replaceCurrent(by: current, lineCount: line)
  }

  package func noteCoverageOfBehaviour() {
    let steps = steps(to: 0)
    let last = replay(steps) { index, before in
      if steps[index].line != steps[index - 1].line {
        ignoringTraps { [coverage] in coverage.noteEnabled(in: before) }
      }
      coverage.noteTaken([steps[index].choice], line: Int(steps[index].line))
    }
    if let last { ignoringTraps { [coverage] in coverage.noteGoals(in: last) } }
  }

  /// Returns a behaviour that leads to a current state, or nil if its beginning has been forgotten.
  ///
  /// - Parameter isWhole: Whether to include all steps, which takes time and memory for each state. Otherwise, or above
  ///   100,000 steps or 32 MB of states, the trace has only the last step and the replay token.
  package func trace(of index: Int, isWhole: Bool = true) -> Trace? {
    refreshShown()
    let steps = steps(to: index)
    guard let first = steps.first, first.action < 0 else { return nil }
    let path = Path(initial: Int(first.ordinal), choices: steps.dropFirst().map(\.choice))
    if isWhole, steps.count <= maxTracedSteps { return try? Trace(path, of: shown) }

    var before: [UInt64] = []
    guard let last = replay(steps, { before = $1 }) else { return nil }
    let after = shown.layout.value(at: last)
    var step = Trace.Step(action: nil, arguments: [], state: after, changes: [])
    if let choice = path.choices.last {
      step.action = shown.actions[choice.action].name
      step.arguments = shown.actions[choice.action].arguments(before, choice.ordinal)
      step.changes = Value.changes(from: shown.layout.value(at: before), to: after)
    }
    return Trace(
      steps: [step], loop: nil, token: ReplayToken(path, failing: nil, fingerprint: system.fingerprint),
      lastState: last, path: path)
  }
}
