/// The state that is kept from one line of a log to the next, and across the log's rotated files.
package final class LogFileContext {
  /// The state that all logs of one verification share.
  package final class Shared {
    var firstTime: (seconds: Double, extent: Timestamp.Extent)?
    let delivered: OpenTelemetry.Delivered = OpenTelemetry.Delivered()

    package init() {}
  }

  /// The name of the log's current file.
  let name: String
  let shared: Shared
  /// The last time that was read from a timestamp without a year or a date.
  private var lastTime: Double?

  package init(name: String, shared: Shared = Shared()) {
    self.name = name
    self.shared = shared
  }

  /// Converts a timestamp to seconds. A missing year or date is inferred from the log's previous timestamp. If there is
  /// none, it is chosen to put the time close to the first timestamp that was read from any log.
  ///
  /// - Returns: Nil if this timestamp cannot be compared with the first, because only one of them has a year or a date.
  func seconds(of stamp: Timestamp) -> Double? {
    let first = shared.firstTime ?? (stamp.seconds, stamp.extent)
    shared.firstTime = first
    guard first.extent == stamp.extent else { return nil }
    guard let period = stamp.extent.period else { return stamp.seconds }

    // Allow the clock to go back a little, as it does when daylight saving time ends, without assuming that a new day
    // has begun.
    let earliest = lastTime.map { $0 - period / 12 } ?? first.seconds - period / 2
    lastTime = stamp.seconds + ((earliest - stamp.seconds) / period).rounded(.up) * period
    return lastTime
  }
}
