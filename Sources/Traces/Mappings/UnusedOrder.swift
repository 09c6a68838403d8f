import DistCheckConformance
import DistCheckLogs

/// Detects times, clocks and messages that have no effect, because the lines are taken in file order.
struct UnusedOrder {
  private var kinds: Set<String> = []
  /// For each message that was received before it was sent, the receiving line. `sent` has the hashes of the message
  /// ids sent so far.
  private var early: [String: Int] = [:]
  private var sent: Set<Int> = []
  private var firstContradiction: (text: String, isAboutTime: Bool)?
  private(set) var clocks: ClockAudit = ClockAudit()
  private var lastTime: (time: Double, line: Int)?
  private var latestTime: Double = -.infinity
  private var largestStepBack: Double = 0

  var contradiction: String? {
    firstContradiction.map { $0.isAboutTime ? "\($0.text); \(adviceOnSkew(admitting: largestStepBack))" : $0.text }
  }

  mutating func note(_ event: RawEvent, _ record: LogRecord) {
    if event.time != nil { kinds.insert("times") }
    if event.clock != nil { kinds.insert("clocks") }
    if !event.sent.isEmpty || !event.received.isEmpty { kinds.insert("messages") }
    if let clock = event.clock { note(clock, of: event, line: record.line) }
    if let time = event.time, !event.isSkipped { note(time, line: record.line) }

    // Stop after the first contradiction, or after a million message ids, to limit memory use.
    guard firstContradiction == nil, sent.count + early.count < 1_000_000 else { return }
    for id in event.sent {
      sent.insert(id.hashValue)
      guard let line = early[id] else { continue }
      firstContradiction = (
        "message \(id) is received in line \(line), before it is sent in line \(record.line)", false
      )
    }
    for id in event.received where !sent.contains(id.hashValue) && early[id] == nil { early[id] = record.line }
  }

  private mutating func note(_ time: Double, line: Int) {
    if firstContradiction == nil, let lastTime, time < lastTime.time {
      firstContradiction = (
        "line \(line) has an earlier timestamp than line \(lastTime.line), but was checked after it", true
      )
    }
    latestTime = max(latestTime, time)
    largestStepBack = max(largestStepBack, latestTime - time)
    lastTime = (time, line)
  }

  private mutating func note(_ clock: [String: Int], of event: RawEvent, line: Int) {
    if firstContradiction == nil, !event.isSkipped, clocks.hasMentioned(clock) {
      firstContradiction = ("the vector clocks of earlier lines already include the event in line \(line)", false)
    }
    if let process = event.process { clocks.noteLine(of: process, clock: clock) }
    for (name, tick) in clock { clocks.noteMention(of: name, tick: tick) }
  }

  var notes: [String] {
    guard !kinds.isEmpty else { return [] }
    let note =
      "the mapping's \(kinds.sorted().joined(separator: " and ")) are ignored, because the lines are "
      + "checked in file order; if the log has several processes, set `order` to .partial(skew:)"
    return [note]
  }
}

extension RawEvent {
  var hasOrderingInformation: Bool { time != nil || clock != nil || !sent.isEmpty || !received.isEmpty }
}
