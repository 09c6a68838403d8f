import DistCheckCore

// What a search that follows one behaviour at a time needs of a tracker.
extension LogTracker {
  /// Adds the states after a line, from one state, to a set: those that break nothing, and at most so many.
  ///
  /// - Parameter body: Called with the steps to each that is new.
  /// - Returns: Whether something that fits breaks a property, or fails; and whether there may be more.
  func follow(
    _ observation: Observation, from state: [UInt64], into target: StateSet, limit: Int,
    _ body: @escaping (_ steps: [Path.Choice], _ hidden: Int) -> Void
  ) -> (isBroken: Bool, isCut: Bool) {
    let limits = Limits(room: limit)
    if history.isFull { history.collect([previous, current]) }
    let sources = emptySet()
    _ = insert(state, into: sources, broken: -1)
    if options.hidden.limit > 0 {
      let (isDone, fault) = addHidden(to: sources)
      if !isDone || fault != nil { limits.isBroken = true }
    }
    for index in 0..<sources.count {
      let hidden = sources.note(index).node
      let prefix =
        hidden < 0
        ? [] : history.steps(to: hidden).map { Path.Choice(action: Int($0.action), ordinal: Int($0.ordinal)) }
      workerState.pointee = WorkerState(broken: sources.note(index).broken)
      if workerState.pointee.broken >= 0 { limits.isBroken = true; continue }
      matcher.wantsMore = true
      do {
        try catchingEvaluationErrors { [self] in
          matcher.forEachMatch(from: sources[index], observation) { [self] after in
            keep(after, from: sources[index], target, prefix, limits, body)
          }
        }
      } catch { limits.isBroken = true }
      matcher.wantsMore = true
      if limits.room == 0 { break }
    }
    return (limits.isBroken, limits.room == 0)
  }

  private final class Limits {
    var room: Int
    var isBroken = false
    init(room: Int) { self.room = room }
  }

  private func keep(
    _ state: UnsafePointer<UInt64>, from origin: UnsafePointer<UInt64>, _ target: StateSet, _ prefix: [Path.Choice],
    _ limits: Limits, _ body: ([Path.Choice], Int) -> Void
  ) {
    system.packing.clearPadding(UnsafeMutablePointer(mutating: state))
    if brokenOnTheWay(origin, state) >= 0 { return limits.isBroken = true }
    workerState.pointee.broken = -1
    guard insert(state, into: target).isNew else { return }
    body(prefix + matcher.trail, prefix.count)
    limits.room -= 1
    if limits.room == 0 { matcher.wantsMore = false }
  }

  /// Goes on in the states that a depth-first search reached at a position, for ``explain(_:)`` and ``hints(_:before:following:)``.
  public func adopt(_ search: DepthFirstVerification, at position: Int, lineCount: Int) {
    for (number, event) in search.events(to: position).enumerated() {
      noteActor(search.observations[event], line: lineCount - search.followedCount + number + 1)
    }
    let beginnings = (0..<current.count).map { steps(to: $0) }
    let states = search.states(at: position)
    let set = emptySet()
    for index in 0..<states.count {
      let (added, isNew) = insert(states[index], into: set, broken: -1)
      // Only the first few are shown.
      guard isNew, added < 3, let (start, choices) = search.steps(to: position, index),
        let first = beginnings[start].first, first.action < 0
      else { continue }
      var node = history.addInitial(Int(first.ordinal))
      for step in beginnings[start].dropFirst() {
        node = history.add(
          parent: node, Path.Choice(action: Int(step.action), ordinal: Int(step.ordinal)), line: Int(step.line),
          isHidden: step.isHidden)
      }
      for (choice, number) in zip(choices, search.numbers(to: position, index)) {
        node = history.add(
          parent: node, choice, line: lineCount - search.followedCount + number.event, isHidden: number.isHidden)
      }
      set.setNode(node, of: added)
    }
    replaceCurrent(by: set, lineCount: lineCount)
  }
}
