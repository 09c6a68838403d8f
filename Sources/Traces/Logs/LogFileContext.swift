/// The state that is kept from one line of a log to the next, and across the log's rotated files.
package final class LogFileContext {
  /// The state that all logs of one verification share.
  package final class Shared {
    var firstTime: (seconds: Double, extent: Timestamp.Extent)?
    let delivered: OpenTelemetry.Delivered = OpenTelemetry.Delivered()
    /// Whether February has 29 days in timestamps without a year. It has 28 until a timestamp shows otherwise.
    package fileprivate(set) var hasLeapDay: Bool
    /// Whether a timestamp without a year was read on the assumption that February has 28 days.
    fileprivate var hasAssumedShortFebruary: Bool = false
    /// Whether a timestamp has no offset from UTC, so that the clock may go back when summer time ends.
    package fileprivate(set) var hasLocalTimes: Bool = false

    package init(hasLeapDay: Bool = false) { self.hasLeapDay = hasLeapDay }

    /// Whether times that were read earlier are a day too early, so that the logs have to be read again.
    package var hasMissedLeapDay: Bool { hasLeapDay && hasAssumedShortFebruary }

    package var lacksDates: Bool { firstTime?.extent == .withoutDate }
  }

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
  /// - Returns: Nil if this timestamp cannot be compared with the first, because they have different extents.
  func seconds(of stamp: Timestamp) -> Double? {
    let (seconds, period) = placeInPeriod(stamp)
    let first = shared.firstTime ?? (seconds, stamp.extent)
    shared.firstTime = first
    if stamp.parts.offset == nil { shared.hasLocalTimes = true }
    guard first.extent == stamp.extent else { return nil }
    guard let period else { return seconds }

    // Allow the clock to go back a little, as it does when daylight saving time ends, without assuming that a new day
    // has begun.
    let earliest = lastTime.map { $0 - period / 12 } ?? first.seconds - period / 2
    lastTime = seconds + ((earliest - seconds) / period).rounded(.up) * period
    return lastTime
  }

  /// The seconds of a timestamp, and the number of seconds after which it wraps around, unless it has a full date.
  private func placeInPeriod(_ stamp: Timestamp) -> (seconds: Double, period: Double?) {
    let day: Double = 86_400
    guard let month = stamp.parts.month else { return (stamp.seconds, day) }
    guard stamp.parts.year == nil else { return (stamp.seconds, nil) }

    if month == 2, stamp.parts.day == 29 { shared.hasLeapDay = true }
    if shared.hasLeapDay { return (stamp.seconds, 366 * day) }
    if month > 2 { shared.hasAssumedShortFebruary = true }
    return (stamp.seconds - (month > 2 ? day : 0), 365 * day)
  }
}
