import DistCheckKernel

// Finds the logged events that a report shows alongside the longest matching behaviour.
extension CutSearch {
  private var keptEvents: [Int: LoggedEvent] {
    Dictionary(uniqueKeysWithValues: events.processes.lazy.flatMap(\.events).map { ($0.number, $0) })
  }

  /// The last events of the tracker's behaviour, keyed by level.
  func lastEvents() -> [Int: LoggedEvent] {
    guard tracker.current.count > 0 else { return [:] }
    let kept = keptEvents
    var found: [Int: LoggedEvent] = [:]
    for step in tracker.history.steps(to: tracker.current.note(0).node, last: LogTracker.shownSteps)
    where step.action >= 0 {
      if let event = kept[Int(step.event)] { found[Int(step.line)] = event }
    }
    return found
  }

  /// Tells the tracker who has taken the last steps of its behaviour.
  package func noteActors() {
    for (level, event) in lastEvents().sorted(by: { $0.key < $1.key }) {
      tracker.noteActor(event.observation, line: level)
    }
  }

  /// Draws the behaviours that match the last events, in the format of `LogTracker.drawing(_:)`.
  package func drawing() -> [String] {
    let kept = keptEvents
    return tracker.drawing { (step: BehaviourHistory.Node) in
      kept[Int(step.event)].map { "\($0.file):\($0.line)" } ?? ""
    }
  }

  /// Whether the longest matching behaviour includes an event.
  private func isPassed(_ event: LoggedEvent) -> Bool { event.index < bestCut[event.process] }

  /// For each process that has one, the first event after the longest matching behaviour.
  package var nextEvents: [LoggedEvent] { zip(events.processes, bestCut).compactMap { $0[Int($1)] } }

  package var eventsLeft: [LoggedEvent] { events.processes.flatMap(\.events).filter { !isPassed($0) } }

  /// For each process, its last few events in the longest matching behaviour, followed by its first unmatched event.
  ///
  /// - Returns: Each event with its level, and the indices of the events whose messages or clocks it has received.
  package func timeline(eventsPerProcess count: Int) -> [(
    event: LoggedEvent, level: Int?, isPassed: Bool, causes: [Int]
  )] {
    let levels = Dictionary(lastEvents().map { ($1.number, $0) }) { $1 }
    var cut = bestCut.indices.map { number in
      number < events.processes.count ? UInt32(max(events.processes[number].first, Int(bestCut[number]) - count)) : 0
    }

    var shown: [LoggedEvent] = []
    while let next = events.next(at: cut).filter(isPassed).min(by: { levels[$0.number] ?? 0 < levels[$1.number] ?? 0 })
    {
      shown.append(next)
      cut[next.process] += 1
    }

    var rest = events.processes.indices.compactMap { events.processes[$0][Int(bestCut[$0])] }.sorted {
      $0.rank < $1.rank
    }
    // Put causes before their effects, so that no arrow in the diagram points up.
    while !rest.isEmpty {
      let first = rest.firstIndex { event in !rest.contains { $0 !== event && events.isAfter(event, $0) } }
      shown.append(rest.remove(at: first ?? 0))
    }

    return shown.map { event in
      let causes = event.received.compactMap { $0.sender.map { ($0.process, $0.index) } } + causesByClock(of: event)
      let indices = shown.indices.filter { other in causes.contains { $0 == (shown[other].process, shown[other].index) }
      }
      return (event, levels[event.number], isPassed(event), indices)
    }
  }

  private func knows(_ event: LoggedEvent, of other: LoggedEvent) -> Bool {
    event.clock.contains { events.names[$0.name].process == other.process && $0.tick >= other.tick }
  }

  /// The events of other processes that directly precede an event, with no third event in between. Events that the
  /// timeline does not show also count.
  private func causesByClock(of event: LoggedEvent) -> [(process: Int, index: Int)] {
    let latest = events.processes.compactMap { process in
      process.events.last {
        !$0.isSkipped && ($0.process == event.process ? $0.index < event.index : knows(event, of: $0))
      }
    }
    return latest.filter { cause in cause.process != event.process && !latest.contains { knows($0, of: cause) } }
      .map { ($0.process, $0.index) }
  }
}
