/// A line of a process's log: what it means, and what it says about when it happened.
package final class LoggedEvent {
  package let observation: Observation
  /// Whether the mapping has skipped the line, which then only passes on the order of its messages.
  package let isSkipped: Bool
  package let processName: String
  package let file: String
  package let line: Int
  package let text: String
  let time: Double?
  let sent: [String]
  /// As the mapping gave them. They are dropped once `ConcurrentEvents` has resolved them.
  var given: (clock: [String: Int]?, received: [String])

  /// The number of its process, its index among that one's events, and its number among all events that were read.
  @exclusivity(unchecked) package internal(set) var process = 0
  @exclusivity(unchecked) var index = 0
  @exclusivity(unchecked) var number = 0
  /// Its index among the events of its files.
  @exclusivity(unchecked) var position = 0
  /// The earliest time of this event and the later ones of its process, since times can step back.
  @exclusivity(unchecked) var earliest = Double.infinity
  /// Its process's own entry in its clock, or in that of the next event with a clock.
  @exclusivity(unchecked) var tick = Int.max
  /// That of the event before it.
  @exclusivity(unchecked) var previousTick = Int.max
  /// The entries of other processes, by the numbers of their names.
  @exclusivity(unchecked) var clock: [(name: Int, tick: Int)] = []
  @exclusivity(unchecked) var received: [Message] = []
  /// Events of one kind have the same process, steps, arguments and names of fields.
  @exclusivity(unchecked) var kind: Int?

  package init(
    _ observation: Observation, isSkipped: Bool, process: String, time: Double?, clock: [String: Int]?, sent: [String],
    received: [String], file: String, line: Int, text: String
  ) {
    (self.observation, self.isSkipped, processName) = (observation, isSkipped, process)
    (self.time, given, self.sent) = (time, (clock, received), sent)
    (self.file, self.line, self.text) = (file, line, text)
  }

  /// Events of a lower rank are tried first.
  var rank: Double { isSkipped ? -.infinity : time ?? Double(position) }

  var followsGap: Bool { tick > previousTick && tick - 1 > previousTick }

  func error(_ reason: String) -> ImpossibleOrder { ImpossibleOrder(reason: reason, file: file, line: line) }
}

/// Clocks, times or messages that contradict each other.
package struct ImpossibleOrder: Error {
  package var reason: String
  package var file: String
  package var line: Int
}

/// The log cannot be verified while it is read: a late line belongs before events that were followed already. It has to be
/// read whole first.
package struct NeedsWholeLog: Error {}
