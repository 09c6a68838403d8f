import DistCheckKernel

/// Chooses which event to try first, once the order of the timestamps has led the search astray.
///
/// Some actions, such as a pop, often do not fit, and so say much about the order. They are taken as early as possible.
/// Others, such as a push, fit anywhere, and a wrong order of them shows only much later. Of those, the one comes first
/// after which most lines of the stricter actions can follow. The choice never affects the verdict.
final class DemandOrder {
  private struct Tally {
    var trials: Int = 0
    var misfits: Int = 0
  }

  /// The most lines that are followed to judge one choice. It bounds the length of a queue that can be seen through.
  private static var horizon: Int { 256 }

  private let steps: SingleSteps
  private let events: ConcurrentEvents
  /// By the first action that a line names.
  private var tallies: [Int?: Tally] = [:]
  /// The state in which the look ahead has arrived.
  @exclusivity(unchecked) private var current: [UInt64]

  init(_ tracker: LogTracker, _ events: ConcurrentEvents) {
    steps = SingleSteps(tracker)
    self.events = events
    current = Array(repeating: 0, count: tracker.system.layout.words)
  }

  /// Takes note of the events at which the search has got stuck.
  func learn(from stuck: [LoggedEvent]) { for event in stuck { note(event, fits: false) } }

  /// Moves the most promising candidate to the front.
  func arrange(_ candidates: inout [LoggedEvent], in state: UnsafePointer<UInt64>, at cut: Cut) {
    guard candidates.count > 1, !candidates[0].isSkipped else { return }
    let fitting = candidates.indices.filter { index in
      let fits = start(with: candidates[index], in: state)
      note(candidates[index], fits: fits)
      return fits
    }
    guard let level = fitting.map({ strictness(of: candidates[$0]) }).max() else { return }

    let rivals = fitting.filter { strictness(of: candidates[$0]) == level }
    var best = (index: rivals[0], length: 0)
    for index in rivals where rivals.count > 1 {
      let length = lines(stricterThan: level, after: candidates[index], in: state, at: cut)
      if length > best.length { best = (index, length) }
    }
    candidates.insert(candidates.remove(at: best.index), at: 0)
  }

  private func note(_ event: LoggedEvent, fits: Bool) {
    tallies[event.action, default: Tally()].trials += 1
    if !fits { tallies[event.action]?.misfits += 1 }
  }

  private func strictness(of event: LoggedEvent) -> Double {
    tallies[event.action].map { Double($0.misfits) / Double($0.trials) } ?? 0
  }

  // MARK: Looking ahead

  private func start(with event: LoggedEvent, in state: UnsafePointer<UInt64>) -> Bool {
    for index in current.indices { current[index] = state[index] }
    return follow(event)
  }

  private func follow(_ event: LoggedEvent) -> Bool {
    guard let next = steps.result(of: event, in: current) else { return false }
    current.replaceSubrange(current.indices, with: next)
    return true
  }

  /// How many stricter lines can follow an event. They keep their order among themselves, but may come before the others.
  private func lines(stricterThan level: Double, after event: LoggedEvent, in state: UnsafePointer<UInt64>, at cut: Cut)
    -> Int
  {
    _ = start(with: event, in: state)
    func head(of process: Int, at index: Int) -> LoggedEvent? {
      events.processes[process][index].flatMap { $0.isSkipped || strictness(of: $0) > level ? $0 : nil }
    }
    var heads = events.processes.indices.compactMap { head(of: $0, at: Int(cut[$0]) + ($0 == event.process ? 1 : 0)) }

    var length = 0
    while length < Self.horizon,
      let index = heads.firstIndex(where: { next in
        !heads.contains { $0 !== next && events.isAfter(next, $0) } && follow(next)
      })
    {
      length += 1
      let taken = heads.remove(at: index)
      if let next = head(of: taken.process, at: taken.index + 1) { heads.insert(next, at: index) }
    }
    return length
  }
}
