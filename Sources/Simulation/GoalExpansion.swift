import DistCheckCore

/// Expands single states and notices when that reaches what an execution is to end with.
///
/// A fault inside the specification leaves it by a jump, so what changes is behind a pointer.
struct GoalExpansion {
  enum Outcome {
    /// By this step; nil when it is the state itself.
    case goal(Path.Choice?)
    /// Something else is wrong here.
    case failed
    case successors
  }

  let goal: ExecutionGoal
  private let system: TransitionSystem
  private let words: Int
  private let source: UnsafeMutablePointer<UInt64>
  private let scan: SuccessorScan
  private let workerState: UnsafeMutablePointer<WorkerState>

  private struct WorkerState {
    var site = WalkSite()
    var reached: Path.Choice?
    var isReached = false
    /// The successors within the constraint.
    var choices: [Path.Choice] = []
    var states: [UInt64] = []
    var isEnabled = false
  }

  init(_ system: TransitionSystem, _ goal: ExecutionGoal) {
    self.system = system
    self.goal = goal
    words = system.layout.words
    source = .allocate(capacity: words)
    scan = SuccessorScan(system)
    workerState = .allocate(capacity: 1)
    workerState.initialize(to: WorkerState())
  }

  func deallocate() {
    source.deallocate()
    scan.deallocate()
    workerState.deinitialize(count: 1)
    workerState.deallocate()
  }

  func expand(_ state: [UInt64]) -> Outcome {
    state.withUnsafeBufferPointer { source.update(from: $0.baseAddress!, count: words) }
    workerState.pointee.choices.removeAll(keepingCapacity: true)
    workerState.pointee.states.removeAll(keepingCapacity: true)
    workerState.pointee.isReached = false
    workerState.pointee.reached = nil
    workerState.pointee.isEnabled = false
    workerState.pointee.site = WalkSite()
    do {
      try catchingEvaluationErrors { [self] in generate() }
    } catch {
      guard case .fault(let part?, let sought) = goal, error.message == sought.message,
        workerState.pointee.site.part == part
      else { return .failed }
      return .goal(workerState.pointee.site.last)
    }
    return workerState.pointee.isReached ? .goal(workerState.pointee.reached) : .successors
  }

  private func generate() {
    for action in 0..<system.actions.count {
      workerState.pointee.site = WalkSite(part: .action(action))
      let isDone = scan.forEachSuccessor(of: source, action: action) { choice, successor in
        workerState.pointee.isEnabled = true
        if reaches(successor, by: choice) {
          workerState.pointee.reached = choice
          workerState.pointee.isReached = true
          return false
        }
        workerState.pointee.site = WalkSite(part: .constraint, last: choice)
        if system.isWithinConstraint(successor) {
          workerState.pointee.choices.append(choice)
          workerState.pointee.states.append(contentsOf: UnsafeBufferPointer(start: successor, count: words))
        }
        workerState.pointee.site = WalkSite(part: .action(action))
        return true
      }
      if !isDone { return }
    }
    guard !workerState.pointee.isEnabled else { return }
    workerState.pointee.site = WalkSite(part: .mayStop)
    let mayStop = system.mayStop(source)
    if case .deadlock = goal, !mayStop { workerState.pointee.isReached = true }
  }

  /// Evaluates the property that the goal is about, which may be what fails.
  private func reaches(_ successor: UnsafePointer<UInt64>, by choice: Path.Choice) -> Bool {
    let property: Int
    switch goal {
    case .violation(let index), .fault(.property(let index), _): property = index
    default: return false
    }
    workerState.pointee.site = WalkSite(part: .property(property), last: choice)
    let holds =
      switch system.properties[property].predicate {
      case .always(let holds): holds(successor)
      case .step(let holds): holds(source, successor)
      case .sometimes(let holds): holds(successor) || true
      case .possible, .temporal: true
      }
    if case .violation = goal { return !holds }
    return false
  }

  // MARK: The successors of the state expanded last

  func forEachSuccessor(_ body: (Path.Choice, [UInt64]) -> Void) {
    for index in workerState.pointee.choices.indices { body(workerState.pointee.choices[index], state(index)) }
  }

  func successor(_ choice: Path.Choice) -> [UInt64]? {
    workerState.pointee.choices.firstIndex(of: choice).map { state($0) }
  }

  /// The successor under the instance of an action that has these arguments here.
  func successor(of state: [UInt64], action: Int, arguments: [Value]) -> (choice: Path.Choice, state: [UInt64])? {
    for (index, choice) in workerState.pointee.choices.enumerated() where choice.action == action {
      if system.actions[action].arguments(state, choice.ordinal) == arguments { return (choice, self.state(index)) }
    }
    return nil
  }

  private func state(_ index: Int) -> [UInt64] {
    Array(workerState.pointee.states[index * words..<(index + 1) * words])
  }
}
