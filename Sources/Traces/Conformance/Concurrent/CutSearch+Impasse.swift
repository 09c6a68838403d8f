import DistCheckKernel

/// Describes the furthest point that any order of the events reached, and the event that most likely caused the
/// rejection.
package struct Impasse {
  package enum Cause {
    case doesNotFit
    case fails(EvaluationError, part: String)
    /// A property is violated at the given event, or in an initial state if the event is nil.
    case breaks(property: Int, at: LoggedEvent?)
  }

  package enum Standing {
    case finished
    /// The process's next event is ready to happen, but matches no step of the specification.
    case stuck(LoggedEvent)
    /// The process's next event has to wait for another event.
    case waits(LoggedEvent, for: LoggedEvent?)
  }

  package var cause: Cause
  package var blamed: LoggedEvent
  package var hints: [Hint]
  /// Whether the specification would accept the events if their timestamps were ignored.
  package var fitsWithoutTimes = false
  package var processes: [(name: String, standing: Standing)]
  /// The number of events in the longest order that matches the specification.
  package var followed: Int
  /// Whether the search has ruled out every event order, apart from reorderings of events that appeared to commute.
  package var isConclusive: Bool
  /// Whether `LoneProcess` has shown that the blamed event fits no order.
  package var isRuledOut: Bool = false
}

extension CutSearch {
  /// Explains why the search is stuck. The tracker is left in the states before the blamed event, or after the event
  /// that violates a property.
  package func impasse() throws -> Impasse? {
    let last = level(deepest).nodes
    guard let node = level(deepest).firstSound else { return nil }
    let cut = adopt(node, at: deepest)

    func fits(_ event: LoggedEvent, evenIfBroken: Bool) -> Bool {
      (0..<tracker.current.count).contains { trials.fits(event, in: tracker.current[$0], evenIfBroken: evenIfBroken) }
    }
    let stuck = events.next(at: cut).filter { !fits($0, evenIfBroken: false) }
    // If the search gave up early, some events may still match here, and then no event can be blamed.
    guard let first = stuck.first, ruledOut != nil || stuck.count == events.next(at: cut).count else { return nil }

    let others = (max(lowest, deepest - 500)...deepest).map { Array(level($0).nodes.state(0).prefix(stateWords)) }
    let hopeless = stuck.filter { trials.fitsNowhere($0, in: last[node], others: others) }
    var impasse = Impasse(
      cause: .doesNotFit, blamed: first, hints: [], processes: standings(at: cut, stuck), followed: deepest,
      isConclusive: !isTruncated && !(isReduced && trials.wasCutShort && hopeless.count < stuck.count))

    var goal = cut
    for event in stuck { goal[event.process] += 1 }
    if let ruledOut {
      impasse.isConclusive = true
      impasse.isRuledOut = true
      blame(among: [ruledOut], preferring: [], at: cut, goal: goal, &impasse)
      return impasse
    }
    if try halt == nil && followBroken(to: goal), let found, let (event, number) = level(found.level).breaks[found.node]
    {
      let note = level(found.level).nodes.note(found.node)
      adopt(found.node, at: found.level)
      rewind(to: number)
      impasse.cause = .breaks(property: Int(note.broken), at: event)
      return impasse
    }

    // Prefer to blame an event that matches no step, rather than an event whose step violates a property.
    let misfits = stuck.filter { !fits($0, evenIfBroken: true) }
    blame(among: misfits.isEmpty ? stuck : misfits, preferring: hopeless, at: cut, goal: goal, &impasse)
    return impasse
  }

  private func blame(
    among suspects: [LoggedEvent], preferring hopeless: [LoggedEvent], at cut: [UInt32], goal: [UInt32],
    _ impasse: inout Impasse
  ) {
    // Other processes are often stuck only because they depend on the faulty line, so rank the stuck lines by how much
    // a repair helps.
    let sorted =
      suspects.filter { event in hopeless.contains { $0 === event } }
      + suspects.filter { event in !hopeless.contains { $0 === event } }
    let stuck = goal
    let goal = further(than: cut, atLeast: goal)

    var best = (hasHints: -1, freed: 0, passed: 0)
    impasse.blamed = sorted[0]
    for event in sorted.prefix(8) where !tracker.isStopped {
      let hints = hints(for: event, at: cut, goal: goal)
      var after = cut
      after[event.process] += 1
      // Try two repairs, and see how far each gets: replace the line with an arbitrary step, or remove the line.
      for lines in [[Observation.guess], []] {
        let reached = advance(toward: goal, from: tracker.current, following: lines, at: after) ?? cut
        let score = (
          hints.isEmpty ? 0 : 1, stuck.indices.count { reached[$0] >= stuck[$0] },
          goal.indices.reduce(0) { $0 + Int(min(reached[$1], goal[$1])) }
        )
        if score > best {
          best = score
          impasse.blamed = event
          impasse.hints = hints
        }
      }
    }

    let source = tracker.current
    let reached = tracker.emptySet()
    _ = tracker.step(impasse.blamed, number: deepest + 1, from: source, into: reached)
    if reached.count > 0 {
      impasse.cause = .breaks(property: Int(reached.note(0).broken), at: impasse.blamed)
      tracker.replaceCurrent(by: reached, lineCount: deepest + 1)
      bestCut[impasse.blamed.process] += 1
    } else if let (fault, part) = tracker.lastError {
      impasse.cause = .fails(fault, part: part)
    } else if events.skew != nil {
      events.ignoresTimes = true
      impasse.fitsWithoutTimes = reaches(goal, from: tracker.current, following: [], at: cut)
      events.ignoresTimes = false
    }
  }

  /// Moves the tracker to the state in which the log was accepted or, failing that, to the furthest states that the
  /// search reached.
  package func adoptBest() {
    guard let node = found?.node ?? level(deepest).firstSound else { return }
    adopt(node, at: deepest)
  }

  /// Moves the tracker to a search node's state. The tracker also receives all other states at the same position in the
  /// log, except those that violate a property.
  @discardableResult
  private func adopt(_ node: Int, at number: Int) -> [UInt32] {
    let nodes = level(number).nodes
    let states = StateSet(words: stateWords)
    func cut(of node: Int) -> [UInt32] {
      Array(UnsafeBufferPointer(start: self.cut(of: nodes[node]), count: events.capacity))
    }
    let own = cut(of: node)
    for other in [node] + (0..<nodes.count).filter({ $0 != node && !nodes.note($0).isBroken && cut(of: $0) == own }) {
      states.setNode(nodes.note(other).node, of: states.insert(nodes[other], broken: nodes.note(other).broken).index)
    }
    tracker.replaceCurrent(by: states, lineCount: number)
    bestCut = own
    return own
  }

  private func rewind(to number: Int) {
    for (level, event) in lastEvents() where level > number {
      bestCut[event.process] = min(bestCut[event.process], UInt32(event.index))
    }
    tracker.forgetSteps(behind: number)
  }

  private func standings(at cut: [UInt32], _ stuck: [LoggedEvent]) -> [(name: String, standing: Impasse.Standing)] {
    events.processes.enumerated().map { number, process in
      guard let next = process[Int(cut[number])] else { return (process.name, .finished) }
      let isStuck = stuck.contains { $0 === next }
      return (process.name, isStuck ? .stuck(next) : .waits(next, for: events.obstacle(to: next, at: cut)))
    }
  }

  // MARK: Hints

  /// Returns a cut about twenty events after `start`. A correction to the log is suggested only if it lets the search
  /// reach this cut.
  private func further(than start: [UInt32], atLeast goal: [UInt32]) -> [UInt32] {
    var cut = start
    for _ in 0...20 { if let event = events.next(at: cut).first { cut[event.process] += 1 } }
    return zip(cut, goal).map { max($0, $1) }
  }

  private func hints(for event: LoggedEvent, at cut: [UInt32], goal: [UInt32]) -> [Hint] {
    var after = cut
    after[event.process] += 1
    var hints = tracker.changes(of: event.observation, lines: 0) { [self] states, changed in
      reaches(goal, from: states, following: [changed], at: after)
    }
    if after != goal, reaches(goal, from: tracker.current, following: [], at: after) {
      hints.insert(Hint(kind: .withoutLine, lines: 0), at: hints.prefix { $0.isAboutHiddenStep }.count)
    }
    if let next = events.processes[event.process][event.index + 1], !next.isSkipped {
      after[event.process] += 1
      if reaches(goal, from: tracker.current, following: [next.observation, event.observation], at: after) {
        hints.append(Hint(kind: .swappedWithNext, lines: 0))
      }
    }
    return hints
  }

  private func reaches(_ goal: [UInt32], from states: StateSet, following lines: [Observation], at start: [UInt32])
    -> Bool
  {
    advance(toward: goal, from: states, following: lines, at: start).map { zip($0, goal).allSatisfy { $0 >= $1 } }
      ?? false
  }

  /// Matches `lines`, and then advances towards `goal` by repeatedly taking the first event that matches. Returns the
  /// cut that this reaches, or nil if `lines` do not match.
  private func advance(
    toward goal: [UInt32], from states: StateSet, following lines: [Observation], at start: [UInt32]
  ) -> [UInt32]? {
    var states = states
    var cut = start
    func follow(_ observation: Observation) -> Bool {
      guard states.count <= 1000, !tracker.isStopped else { return false }
      let next = tracker.tryOut(observation, from: states, into: StateSet(words: stateWords), isLazy: isFrugal)
      if next.count > 0 { states = next }
      return next.count > 0
    }
    guard lines.allSatisfy(follow) else { return nil }
    for _ in 0..<200 where zip(cut, goal).contains(where: { $0 < $1 }) {
      // Prefer events that come before the goal. Otherwise, one process that never blocks could use up the step limit.
      let next = events.next(at: cut)
      let sorted = next.filter { $0.index < goal[$0.process] } + next.filter { $0.index >= goal[$0.process] }
      guard let event = sorted.first(where: { $0.isSkipped || follow($0.observation) }) else { break }
      cut[event.process] += 1
    }
    return cut
  }
}
