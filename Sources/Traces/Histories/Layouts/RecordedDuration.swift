/// The length of an operation, as a number with or without a unit: `12` or `1.5ms`.
struct RecordedDuration {
  typealias Scale = (duration: Int128, time: Int128)

  typealias Unit = ReadingOptions.TimeUnit

  static let suffixes: [(text: String, unit: Unit)] = [
    ("ns", .nanoseconds), ("us", .microseconds), ("µs", .microseconds), ("ms", .milliseconds), ("s", .seconds),
  ]

  /// The number, in the ticks of `EventTime`.
  let amount: Int128
  let unit: Unit?

  init?(_ text: String) {
    let suffix = Self.suffixes.first { text.hasSuffix($0.text) }
    let number = text.dropLast(suffix?.text.count ?? 0).filter { $0 != " " }
    guard let time = EventTime(number), !time.isDate else { return nil }
    amount = time.ticks
    unit = suffix?.unit
  }

  /// The duration in the ticks of the history's times, or nil if that overflows.
  ///
  /// - Parameter scale: The units of a duration that has none of its own, and of a time, in nanoseconds.
  func ticks(scale: RecordedDuration.Scale) -> Int128? {
    let own = unit?.nanoseconds ?? scale.duration
    guard own > scale.time else { return amount / (scale.time / own) }
    let (ticks, overflows) = amount.multipliedReportingOverflow(by: own / scale.time)
    return overflows ? nil : ticks
  }
}
