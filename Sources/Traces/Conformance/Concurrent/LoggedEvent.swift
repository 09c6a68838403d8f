/// A line of a process's log, with its meaning and the information that orders it relative to other lines.
package final class LoggedEvent {
  package let observation: Observation
  /// Whether the mapping skipped the line. A skipped line is not a step, but its messages still constrain the event
  /// order.
  package let isSkipped: Bool
  package let processName: String
  package let file: String
  package let line: Int
  package let text: String
  let time: Double?
  let sent: [String]
  /// The clock and the received messages as the mapping gave them. They are dropped once `ConcurrentEvents` has
  /// resolved them.
  var given: (clock: [String: Int]?, received: [String])

  @exclusivity(unchecked) package internal(set) var process = 0
  /// The event's index among the events of its process.
  @exclusivity(unchecked) var index = 0
  /// The event's index among all events that were read.
  @exclusivity(unchecked) var number = 0
  /// The event's index among the events of its log.
  @exclusivity(unchecked) var position = 0
  /// The earliest timestamp among this event and all later events of its process. It can differ from `time` if the
  /// clock ran backwards.
  @exclusivity(unchecked) var earliest = Double.infinity
  /// The process's own entry in this event's clock, or in the clock of the next event that has one.
  @exclusivity(unchecked) var tick = Int.max
  @exclusivity(unchecked) var previousTick = Int.max
  /// The clock entries of other processes, with the index of each process name.
  @exclusivity(unchecked) var clock: [(name: Int, tick: Int)] = []
  @exclusivity(unchecked) var received: [Message] = []
  /// The event's kind in `CommutationTrials`. Events of one kind have the same process, steps, arguments and field
  /// names.
  @exclusivity(unchecked) var kind: Int?
  @exclusivity(unchecked) var shape: PairRecord.Shape?

  package init(
    _ observation: Observation, isSkipped: Bool, process: String, time: Double?, clock: [String: Int]?, sent: [String],
    received: [String], file: String, line: Int, text: String
  ) {
    self.observation = observation
    self.isSkipped = isSkipped
    processName = process
    self.time = time
    given = (clock, received)
    self.sent = sent
    self.file = file
    self.line = line
    self.text = text
  }

  /// Events with lower values are tried first.
  var rank: Double { isSkipped ? -.infinity : time ?? Double(position) }

  /// The first action that the line names.
  package var action: Int? { observation.alternatives.first?.first?.action }

  var followsGap: Bool { tick > previousTick && tick - 1 > previousTick }

  func error(_ reason: String) -> ImpossibleOrder { ImpossibleOrder(reason: reason, file: file, line: line) }
}

/// An error for a log whose vector clocks, timestamps or messages contradict each other.
package struct ImpossibleOrder: Error {
  package var reason: String
  package var file: String
  package var line: Int
}

/// The log cannot be verified while it is being read, because a late line belongs before events that have already been
/// followed. The whole log has to be read first.
package struct NeedsWholeLog: Error {
  package init() {}
}

/// Names a skew with two significant digits that lets timestamps go back by a step, despite rounding errors.
package func adviceOnSkew(admitting step: Double) -> String {
  var microseconds = min(step * 1e6, 1e30).rounded() + 1
  var unit: Double = 1
  while microseconds > 100 * unit { unit *= 10 }
  microseconds = (microseconds / unit).rounded(.up) * unit
  return "set the mapping's `order` to .partial(skew: \(microseconds / 1e6)) to admit all steps back in time"
}
