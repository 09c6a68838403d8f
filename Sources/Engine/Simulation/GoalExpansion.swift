import DistCheckKernel

/// Expands one state at a time, and detects whether the state or one of its steps reaches the goal. The goal is the
/// violation or error that an execution ends in (`ExecutionGoal`).
final class GoalExpansion {
  enum Outcome {
    /// The goal is reached by this step, or by the state itself if the step is nil.
    case goal(Path.Choice?)
    /// An evaluation error other than the goal occurred.
    case failed
    case successors
  }

  private let goal: ExecutionGoal
  private let system: TransitionSystem
  private let words: Int
  private let scan: SuccessorScan
  /// The site is stored behind a pointer, because it has to survive the non-local jump of an evaluation error.
  private let site: UnsafeMutablePointer<WalkSite> = .allocate(capacity: 1)
  /// The successors within the constraint.
  @exclusivity(unchecked) private var choices: [Path.Choice] = []
  @exclusivity(unchecked) private var states: [UInt64] = []

  init(_ system: TransitionSystem, _ goal: ExecutionGoal) {
    self.system = system
    self.goal = goal
    words = system.layout.words
    scan = SuccessorScan(system)
  }

  deinit {
    scan.deallocate()
    site.deallocate()
  }

  func expand(_ state: [UInt64]) -> Outcome {
    choices.removeAll(keepingCapacity: true)
    states.removeAll(keepingCapacity: true)
    site.initialize(to: WalkSite())

    var outcome = Outcome.failed
    do {
      try catchingEvaluationErrors { [self] in outcome = generate(from: state) }
    } catch {
      if case .fault(let part?, let sought) = goal, error.message == sought.message, site.pointee.part == part {
        return .goal(site.pointee.last)
      }
    }
    return outcome
  }

  private func generate(from source: UnsafePointer<UInt64>) -> Outcome {
    var last: Path.Choice?
    for action in 0..<system.actions.count {
      site.pointee = WalkSite(part: .action(action))
      let isDone = scan.forEachSuccessor(of: source, action: action) { choice, successor in
        last = choice
        if reaches(successor, from: source, by: choice) { return false }
        site.pointee = WalkSite(part: .constraint, last: choice)
        if system.isWithinConstraint(successor) {
          choices.append(choice)
          states.append(contentsOf: UnsafeBufferPointer(start: successor, count: words))
        }
        site.pointee = WalkSite(part: .action(action))
        return true
      }
      if !isDone { return .goal(last) }
    }

    guard last == nil else {
      guard case .deadlock = goal else { return .successors }
      return scan.isDeadlock(Array(UnsafeBufferPointer(start: source, count: words))) ? .goal(nil) : .successors
    }
    site.pointee = WalkSite(part: .mayStop)
    if !system.mayStop(source), case .deadlock = goal { return .goal(nil) }
    return .successors
  }

  /// Whether a step violates the goal's property. The property is also evaluated if the goal is an evaluation error in
  /// it.
  private func reaches(_ successor: UnsafePointer<UInt64>, from source: UnsafePointer<UInt64>, by choice: Path.Choice)
    -> Bool
  {
    let property: Int
    switch goal {
    case .violation(let index), .fault(.property(let index), _): property = index
    default: return false
    }

    site.pointee = WalkSite(part: .property(property), last: choice)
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
    for index in choices.indices { body(choices[index], state(index)) }
  }

  func successor(_ choice: Path.Choice) -> [UInt64]? {
    choices.firstIndex(of: choice).map { state($0) }
  }

  /// Returns nil if the last expansion found no such step.
  func successor(of state: [UInt64], action: Int, arguments: [Value]) -> (choice: Path.Choice, state: [UInt64])? {
    for (index, choice) in choices.enumerated() where choice.action == action {
      if system.actions[action].arguments(state, choice.ordinal) == arguments { return (choice, self.state(index)) }
    }
    return nil
  }

  private func state(_ index: Int) -> [UInt64] {
    Array(states[index * words..<(index + 1) * words])
  }
}
