import DistCheckKernel

/// Shows that a line is ruled out by the earlier lines of its own process, without trying the orders of the others.
///
/// The other processes may take any step of their `Repertoire`, at any time and any number of times. That includes all
/// that they can really do, so a line that then fits no state fits no order. This only ends if there are few states.
final class LoneProcess {
  private static var maxStates: Int { 2_000 }
  private static var maxSteps: Int { 300_000 }
  /// How many of the process's earlier lines are used.
  private static var memory: Int { 8 }

  private let tracker: LogTracker
  private let events: ConcurrentEvents
  let initialStates: StateSet
  private var stepsLeft: Int = maxSteps

  /// `tracker` must hold the states in which the log begins.
  init(_ tracker: LogTracker, _ events: ConcurrentEvents) {
    self.tracker = tracker
    self.events = events
    initialStates = StateSet(words: tracker.system.layout.words)
    for index in 0..<tracker.current.count { _ = initialStates.insert(tracker.current[index]) }
  }

  /// The result relies on the lines that have been read; see `ConcurrentEvents.confirmRejection(ruledOut:)`.
  func firstRuledOut(among suspects: [LoggedEvent]) -> LoggedEvent? {
    // The instances of an open parameter depend on the lines that have been matched.
    guard !tracker.system.actions.contains(where: { $0.logged?.openParameters.isEmpty == false }),
      let entries = events.repertoire.entries, let possible = closure(of: initialStates, under: entries)
    else { return nil }

    return suspects.first { suspect in
      let process = events.processes[suspect.process]
      let others = entries.filter { $0.process != suspect.process }
      var states = possible
      for index in max(process.first, suspect.index - Self.memory)..<suspect.index {
        guard let line = process[index], !line.isSkipped else { continue }
        guard let next = results(of: line.observation, from: states).flatMap({ closure(of: $0, under: others) }) else {
          return false
        }
        states = next
      }
      return !suspect.isSkipped && results(of: suspect.observation, from: states)?.count == 0
    }
  }

  /// Nil if they are not all known.
  private func results(of observation: Observation, from states: StateSet) -> StateSet? {
    stepsLeft -= states.count
    return stepsLeft < 0 ? nil : tracker.allResults(of: observation, from: states)
  }

  private func closure(of start: StateSet, under entries: [Repertoire.Entry]) -> StateSet? {
    let all = start.closure(under: entries, atMost: Self.maxStates) { results(of: $0.observation, from: $1) }
    if all == nil { stepsLeft = 0 }
    return all
  }
}
