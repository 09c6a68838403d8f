import DistCheckLogs

/// Collects the timestamps of a history's events. The checks use the order of the events in the file. Timestamps serve
/// only to measure staleness, and to detect that the file may be out of order.
struct EventClock {
  private var all: [Int64] = []
  /// The line at which the clock ran backwards, if it did. All times are then ignored.
  private var stepBack: Int?
  /// Whether any timestamp had a fractional part. If so, integer timestamps are read as seconds too, because many
  /// programs print 2.0 as 2.
  private var countsSeconds: Bool = false

  /// The time of each event in nanoseconds. It is empty if the file has no useful times.
  var times: [Int64] { stepBack != nil || all.last == all.first ? [] : all }

  /// Returns the timestamps if they contradict the order of the events in the file. Returns nil if they agree, or if
  /// some event has none.
  func unusedTimes(eventCount: Int) -> UnusedTimes? {
    all.count == eventCount ? stepBack.map { UnusedTimes(times: all, line: $0) } : nil
  }

  var remark: String? {
    stepBack.map {
      "The clock runs backwards in line \($0), so timestamps are ignored and events are processed in file order."
    }
  }

  /// Records the timestamp of an event.
  ///
  /// - Returns: A description of what is wrong with the time, or nil if nothing is.
  mutating func take(_ value: EventText.Value?, _ event: EventText, index: Int, isStrict: Bool) -> String? {
    let complaint = append(value, event, index: index, isStrict: isStrict)
    return stepBack == nil ? complaint : nil
  }

  private mutating func append(_ value: EventText.Value?, _ event: EventText, index: Int, isStrict: Bool) -> String? {
    guard let value else { return all.isEmpty ? nil : "this event has no timestamp, but earlier events do" }
    if event.kind(value) == .number, !countsSeconds {
      countsSeconds = true
      all = all.map(scaled)
    }
    guard let time = event.integer(value).map(scaled) ?? Self.nanoseconds(value, event).flatMap({ Int64(exactly: $0) })
    else {
      return "the time is neither a number nor a date; pass --field time=none to ignore it"
    }
    guard all.count == index else { return "this event has a timestamp, but earlier events do not" }
    if let last = all.last, time < last {
      if isStrict { return "the clock runs backwards: \(time) comes after \(last)" }
      stepBack = stepBack ?? event.line
    }
    all.append(time)
    return nil
  }

  /// Converts an integer timestamp to nanoseconds. A value that is too large to be seconds is assumed to be in
  /// nanoseconds already.
  private func scaled(_ time: Int64) -> Int64 {
    let (product, overflows) = time.multipliedReportingOverflow(by: countsSeconds ? 1_000_000_000 : 1)
    return overflows ? time : product
  }

  /// Converts a date, or a fractional number of seconds, to nanoseconds.
  static func nanoseconds(_ value: EventText.Value, _ event: EventText) -> Int128? {
    let record = LogRecord()
    try? record.read(Array(event.json(value).utf8), file: "", line: 0)
    guard let seconds = try? record.root.time(in: .seconds) else { return nil }
    // Parse the fraction separately, because a `Double` cannot represent a date with nanosecond precision.
    let rest = event.shown(value).drop { $0 != "." && $0 != "," }.dropFirst()
    let digits = rest.prefix(while: \.isNumber)
    guard seconds >= 0, rest.dropFirst(digits.count).first?.lowercased() != "e",
      let fraction = Int((digits + "000000000").prefix(9)),
      let whole = Int64(exactly: (seconds - Double(fraction) / 1e9).rounded())
    else { return Int128(exactly: (seconds * 1e9).rounded()) }
    return Int128(whole) * 1_000_000_000 + Int128(fraction)
  }
}
