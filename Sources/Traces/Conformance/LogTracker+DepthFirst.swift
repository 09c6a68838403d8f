import DistCheckKernel

// The operations that `DepthFirstVerification` needs of a tracker.
extension LogTracker {
  /// Follows a line from one state, and adds to `target` up to `limit` resulting states that violate no property.
  ///
  /// - Parameter body: Called with the steps that lead to each new state.
  /// - Returns: `isBroken` is true if a matching step violates a property or fails. `isCut` is true if there may be
  ///   more states than were added.
  func follow(
    _ observation: Observation, from state: [UInt64], into target: StateSet, limit: Int,
    _ body: @escaping (_ steps: [Path.Choice], _ hidden: Int) -> Void
  ) -> (isBroken: Bool, isCut: Bool) {
    var room = limit
    var isBroken = false
    if history.isFull { history.collect([previous, current]) }
    let sources = emptySet()
    _ = insert(state, into: sources, broken: StateSet.nothingBroken)
    if options.hidden.limit > 0 {
      let (isDone, fault) = addHidden(to: sources)
      if !isDone || fault != nil { isBroken = true }
    }

    for index in 0..<sources.count {
      guard !sources.note(index).isBroken else {
        isBroken = true
        continue
      }
      let hidden = history.steps(to: sources.note(index).node).map(\.choice)
      matcher.wantsMore = true
      do {
        try catchingEvaluationErrors { [self] in
          matcher.forEachMatch(from: sources[index], observation) { [self] after in
            system.packing.clearPadding(UnsafeMutablePointer(mutating: after))
            if brokenOnTheWay(sources[index], after) >= 0 { return isBroken = true }
            guard insert(after, into: target, broken: StateSet.nothingBroken).isNew else { return }
            body(hidden + matcher.trail, hidden.count)
            room -= 1
            if room == 0 { matcher.wantsMore = false }
          }
        }
      } catch { isBroken = true }
      matcher.wantsMore = true
      if room == 0 { break }
    }
    return (isBroken, room == 0)
  }

  /// Moves the tracker to the states that a depth-first search reached at a position, for
  /// ``explain(_:)`` and ``hints(_:before:following:)``.
  package func adopt(_ search: DepthFirstVerification, at position: Int, lineCount: Int) {
    let firstLine = lineCount - search.followedCount + 1
    for (number, event) in search.events(to: position).enumerated() {
      noteActor(search.observations[event], line: firstLine + number)
    }

    let beginnings = (0..<current.count).map { steps(to: $0) }
    let states = search.states(at: position)
    let set = emptySet()
    for index in 0..<states.count {
      let (added, isNew) = insert(states[index], into: set, broken: StateSet.nothingBroken)
      // Only the first few behaviours are shown, so only these need a history.
      guard isNew, added < 3, let (start, lines) = search.behaviour(to: position, index),
        let first = beginnings[start].first, first.action < 0
      else { continue }
      var node = history.addInitial(Int(first.ordinal))
      for step in beginnings[start].dropFirst() {
        node = history.add(parent: node, step.choice, line: Int(step.line), isHidden: step.isHidden)
      }
      for (number, line) in lines.enumerated() {
        for (offset, choice) in line.choices.enumerated() {
          node = history.add(parent: node, choice, line: firstLine + number, isHidden: offset < line.hidden)
        }
      }
      set.setNode(node, of: added)
    }
    replaceCurrent(by: set, lineCount: lineCount)
  }
}
