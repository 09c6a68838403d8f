import DistCheckLogs

/// A time exactly as the file gives it, in units of 10⁻¹⁸ of the file's unit. For a date, that unit is the second.
struct EventTime {
  static let unit: Int128 = 1_000_000_000_000_000_000

  let ticks: Int128
  let isDate: Bool

  /// Reads a date or a number. A number means the same with or without a fraction or quotes.
  init?(_ value: EventText.Value, _ event: EventText) {
    guard !event.isComposite(value) else { return nil }
    let text = event.text(value)
    if let ticks = decimalInteger(text).map({ Int128($0) &* Self.unit }) ?? Numeral(text)?.scaled(byPowerOfTen: 18) {
      self.ticks = ticks
      isDate = false
      return
    }

    guard let date = Timestamp(event.string(value)), date.isAbsolute else { return nil }
    ticks = Int128(date.wholeSeconds) * Self.unit + Int128(date.attoseconds)
    isDate = true
  }

  init?(_ text: String) {
    var buffer = EventBuffer()
    buffer.append(string: text)
    guard let time = buffer.withText({ EventTime(0, $0) }) else { return nil }
    self = time
  }

  /// The unit of a date, or of a Unix timestamp of this century, which shows it by its size.
  var impliedUnit: ReadingOptions.TimeUnit? {
    isDate
      ? .seconds
      : ReadingOptions.TimeUnit.allCases.first {
        (1_000_000_000..<4_000_000_000).contains(ticks / (Self.unit * (1_000_000_000 / $0.nanoseconds)))
      }
  }
}

/// Collects the timestamps of a history's events. The checks use the order of the events in the file. Timestamps serve
/// only to measure staleness, and to detect that the file may be out of order.
struct EventClock {
  typealias Unit = ReadingOptions.TimeUnit

  private var all: [Int128] = []
  /// The line at which the clock ran backwards, if it did. All times are then ignored.
  private var stepBack: Int?
  private var hasDates: Bool = false

  /// The time of each event in nanoseconds, and a remark if their unit is a guess. There are no times if the file has no
  /// useful ones.
  func times(in stated: Unit?) -> (times: [Int64], assumption: String?) {
    guard stepBack == nil, let first = all.first, let last = all.last, first < last else { return ([], nil) }

    // A Unix timestamp of this century shows its unit, if the history is not absurdly long in that unit.
    let unixUnit = Unit.allCases.first { unit in
      let second = EventTime.unit * (1_000_000_000 / unit.nanoseconds)
      return (1_000_000_000..<4_000_000_000).contains(first / second) && last / second - first / second < 86_400
    }
    let unit = hasDates ? .seconds : stated ?? unixUnit ?? .nanoseconds
    let nanosecond = EventTime.unit / unit.nanoseconds
    // The checks subtract times in 64 bits, and no real test runs for more than a century.
    guard last / nanosecond - first / nanosecond < 1 << 62 else { return ([], nil) }
    let times = all.map { Int64(clamping: $0 / nanosecond) }

    let isUsual = unit == .nanoseconds && all.prefix(1_000).allSatisfy { $0 % nanosecond == 0 }
    return (
      times, hasDates || stated != nil || isUsual ? nil : "The times are assumed to be in \(unit). See --time-unit."
    )
  }

  /// Returns the timestamps if they contradict the order of the events in the file. Returns nil if they agree, or if
  /// some event has none.
  func unusedTimes(eventCount: Int, source: UnusedTimes.Source) -> UnusedTimes? {
    all.count == eventCount ? stepBack.map { UnusedTimes(times: all, line: $0, source: source) } : nil
  }

  var remark: String? {
    stepBack.map {
      "The clock runs backwards in line \($0), so timestamps are ignored and events are processed in file order."
    }
  }

  /// Returns a description of what is wrong with the event's time, or nil if nothing is.
  mutating func take(_ value: EventText.Value?, _ event: EventText, index: Int, isStrict: Bool) -> String? {
    let complaint = append(value, event, index: index, isStrict: isStrict)
    return stepBack == nil ? complaint : nil
  }

  private mutating func append(_ value: EventText.Value?, _ event: EventText, index: Int, isStrict: Bool) -> String? {
    guard let value else { return all.isEmpty ? nil : "this event has no timestamp, but earlier events do" }
    guard let time = EventTime(value, event) else {
      return "the time is neither a number nor a date; pass --field time=none to ignore it"
    }
    guard all.count == index else { return "this event has a timestamp, but earlier events do not" }

    if let last = all.last, time.ticks < last {
      if isStrict { return "the clock runs backwards: \(Self.text(time.ticks)) comes after \(Self.text(last))" }
      stepBack = stepBack ?? event.line
    }
    hasDates = hasDates || time.isDate
    all.append(time.ticks)
    return nil
  }

  private static func text(_ ticks: Int128) -> String {
    Array("\(ticks)e-18".utf8).withUnsafeBytes { Numeral($0)!.description }
  }
}
