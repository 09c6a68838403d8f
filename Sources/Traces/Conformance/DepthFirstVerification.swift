import DistCheckKernel

/// Follows a log depth-first, one behaviour at a time. It remembers each pair of a log position and a state that it has
/// tried, so that no pair is tried twice.
///
/// If many states match each line, this finds one behaviour that matches the whole log without enumerating the others.
/// To reject a log, it has to try every pair, as a breadth-first search does. It then knows all states at the furthest
/// position.
///
/// Time and memory are proportional to the pairs tried, which are at most the number of lines times the states that
/// match each line.
package final class DepthFirstVerification {
  package enum Outcome: Equatable {
    case accepted
    /// No behaviour matches the whole log. `furthest` has the positions at which the search got stuck.
    case rejected
    /// A matching behaviour violates a property or has an evaluation error, so a breadth-first search has to decide the
    /// verdict.
    case unsettled
    case tooMany
    case stopped
    /// The search has used up its budget of states.
    case gaveUp
  }

  private struct Task {
    var position: Int
    var index: Int
    /// The maximum number of successors to generate. If there are more, the task is repeated with a higher limit.
    var limit: Int
  }

  private struct Origin {
    var position: Int32
    var index: Int32
    var event: Int32
    /// The index of the first step in `steps`. The origin has `count` consecutive steps.
    var first: Int32
    var count: Int32
    /// The number of steps that have no line in the log.
    var hidden: Int32 = 0
  }

  private let tracker: LogTracker
  private let order: any EventOrder
  let observations: [Observation]
  private var reached: [Int: StateSet] = [:]
  private var origins: [Int: [Origin]] = [:]
  private var steps: [Path.Choice] = []
  private var tasks: [Task] = []
  /// The number of distinct (log position, state) pairs that the search has reached.
  package private(set) var pairCount = 0
  private var isUnsettled = false
  /// The furthest positions that the search has reached.
  package private(set) var furthest: [Int] = [0]
  /// The greatest number of events that any behaviour has matched so far.
  package private(set) var followedCount = 0
  private var end: (position: Int, index: Int)?

  /// The maximum number of states to expand.
  private let budget: Int

  /// Creates a depth-first search that starts from the tracker's current states.
  ///
  /// - Parameters:
  ///   - tracker: A tracker that holds the states in which the log begins.
  ///   - budget: The maximum number of states to expand.
  ///   - isReversed: Whether action instances are tried in reverse order.
  package init(
    _ tracker: LogTracker, _ observations: [Observation], order: any EventOrder, budget: Int = .max,
    isReversed: Bool = false
  ) {
    self.budget = budget
    tracker.matcher.sequence = isReversed ? .reversed : .firstParameterFirst
    self.tracker = tracker
    self.order = order
    self.observations = observations

    let set = tracker.emptySet()
    var first: [Origin] = []
    for index in 0..<tracker.current.count {
      // This search skips states that violate a property. Such a state might still match the log, so a rejection would
      // not be certain.
      guard !tracker.current.note(index).isBroken else {
        isUnsettled = true
        continue
      }
      let (_, isNew) = tracker.insert(tracker.current[index], into: set, broken: StateSet.nothingBroken)
      if isNew { first.append(Origin(position: -1, index: Int32(index), event: -1, first: 0, count: 0)) }
    }

    reached[0] = set
    origins[0] = first
    for index in (0..<set.count).reversed() { tasks.append(Task(position: 0, index: index, limit: 16)) }
  }

  package func run() -> Outcome {
    defer { tracker.matcher.sequence = .ordinals }
    var round = 0
    while let task = tasks.popLast() {
      round &+= 1
      if round & 15 == 0 && tracker.isStopped { return .stopped }
      if round > budget { return .gaveUp }
      let next = order.next(at: task.position)
      if next.isEmpty && order.count(before: task.position) == observations.count {
        end = (task.position, task.index)
        return .accepted
      }
      if let outcome = expand(task, next) { return outcome }
    }
    return isUnsettled ? .unsettled : .rejected
  }

  private func expand(_ task: Task, _ next: [(event: Int, place: Int)]) -> Outcome? {
    var found: [Task] = []
    var room = task.limit
    var isCut = false

    for (event, position) in next {
      guard room > 0 else {
        isCut = true
        break
      }
      let set = reached[position] ?? tracker.emptySet()
      reached[position] = set
      let first = set.count
      guard let source = reached[task.position] else { continue }
      let state = source.state(task.index)
      let result = tracker.follow(observations[event], from: state, into: set, limit: room) { [self] trail, hidden in
        origins[position, default: []].append(
          Origin(
            position: Int32(task.position), index: Int32(task.index), event: Int32(event), first: Int32(steps.count),
            count: Int32(trail.count), hidden: Int32(hidden)))
        steps += trail
      }

      if result.isBroken { isUnsettled = true }
      if result.isCut { isCut = true }
      room -= set.count - first
      pairCount += set.count - first
      for index in first..<set.count { found.append(Task(position: position, index: index, limit: 16)) }
      if set.count > first { note(position) }

      // Even a search without backtracking stores one state per line, so only the additional states count against the
      // limit.
      if pairCount - followedCount > tracker.options.maxStates
        || pairCount * (set.words * 8 + 64) > tracker.options.memory
      {
        return .tooMany
      }
    }

    if isCut { tasks.append(Task(position: task.position, index: task.index, limit: min(task.limit * 4, 1 << 30))) }
    tasks += found.reversed()
    return nil
  }

  private func note(_ position: Int) {
    let count = order.count(before: position)
    if count > followedCount {
      followedCount = count
      furthest = [position]
    } else if count == followedCount,
      !furthest.contains(position), furthest.count < 16
    {
      furthest.append(position)
    }
  }

  // MARK: Results

  func states(at position: Int) -> StateSet { reached[position] ?? tracker.emptySet() }

  /// Events that can come next at a position.
  package func next(at position: Int) -> [Int] { order.next(at: position).map(\.event) }

  /// The events that lead to a state at a position, in the order in which they were followed.
  package func events(to position: Int, _ index: Int = 0) -> [Int] {
    origins(to: position, index).map { Int($0.event) }
  }

  private func origins(to position: Int, _ index: Int) -> [Origin] {
    var found: [Origin] = []
    var position = position
    var index = index
    while let origin = origins[position]?[index], origin.position >= 0 {
      found.append(origin)
      position = Int(origin.position)
      index = Int(origin.index)
    }
    return found.reversed()
  }

  typealias Line = (choices: ArraySlice<Path.Choice>, hidden: Int)

  /// Returns the behaviour that leads to a state at a position. `start` is the index of the tracker's state in which
  /// the behaviour begins. `lines` has the steps of each log line, and how many of its leading steps are unlogged.
  func behaviour(to position: Int, _ index: Int) -> (start: Int, lines: [Line])? {
    let all = origins(to: position, index)
    let first = all.first.map { (Int($0.position), Int($0.index)) } ?? (position, index)
    guard let start = origins[first.0]?[first.1] else { return nil }
    let lines: [Line] = all.map { (steps[Int($0.first)...].prefix(Int($0.count)), Int($0.hidden)) }
    return (Int(start.index), lines)
  }

  /// Counts the coverage of the behaviour that matches the whole log.
  package func noteCoverage(from beginning: (Int) -> [UInt64]?) {
    guard let end, let (start, lines) = behaviour(to: end.position, end.index), var state = beginning(start)
    else { return }
    let scan = SuccessorScan(tracker.system)
    defer { scan.deallocate() }
    for (number, line) in lines.enumerated() {
      // Ignore traps, because coverage also evaluates guards that have nothing to do with the log.
      ignoringTraps { [tracker, state] in tracker.coverage.noteEnabled(in: state) }
      let choices = Array(line.choices)
      tracker.coverage.noteTaken(choices, line: tracker.lineCount + number + 1)
      for choice in choices { state = scan.successor(of: state, choice).map { tracker.system.canonical($0) } ?? state }
    }
    ignoringTraps { [tracker, state] in tracker.coverage.noteGoals(in: state) }
  }

  /// Counts the coverage of the behaviour that matches the whole log. It begins in one of the tracker's states.
  package func noteCoverage() {
    guard tracker.options.countsCoverage else { return }
    noteCoverage { $0 < tracker.current.count ? tracker.current.state($0) : nil }
  }
}
