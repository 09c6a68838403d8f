/// A date and a time of day, in RFC 3339 or in the default format of a common logger.
struct Timestamp {
  /// Which parts of the date the text has.
  enum Extent {
    case full, withoutYear, withoutDate

    /// The number of seconds after which a timestamp without a year or a date wraps around. Nil for a full date.
    var period: Double? {
      switch self {
      case .full: nil
      case .withoutYear: 366 * 86_400
      case .withoutDate: 86_400
      }
    }
  }

  /// The seconds since 1970. The parts that are missing are taken from 1 January 2000, which is in a leap year.
  var seconds: Double
  var extent: Extent
}

extension Timestamp {
  init?(_ text: String) {
    for style in DateScanner.Style.allCases {
      var scanner = DateScanner(rest: text.utf8[...])
      guard let stamp = scanner.timestamp(style) else { continue }
      self = stamp
      return
    }
    return nil
  }
}

private struct DateScanner {
  /// The ways to write the date before the time of day.
  enum Style: CaseIterable {
    /// `2026-01-31` and `2026/01/31`: RFC 3339, log4j, Python and Go.
    case yearFirst
    /// `31 Jan 2026` and `31/Jan/2026`: Redis, log4j and access logs.
    case dayFirst
    /// `Jan 31`: syslog, and `ctime`, which puts the year after the time.
    case monthFirst
    /// The glog format: `I0131` or `I20260131`, with or without the severity letter.
    case glog
    /// No date, as in the default formats of log4j and Logback.
    case timeOnly
  }

  var rest: Substring.UTF8View

  private static let months: [String] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
  ]
  private static let weekdays: [String] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]

  mutating func timestamp(_ style: Style) -> Timestamp? {
    guard let date = date(style), (1...12).contains(date.month), let time = timeOfDay() else { return nil }
    _ = skip(" ")
    let givenYear = style == .monthFirst ? date.year ?? digits(4) : date.year
    guard let offset = zone() else { return nil }

    let year = givenYear ?? 2000
    let first = Self.days(year, date.month)
    guard date.day >= 1, first + date.day <= Self.days(year + date.month / 12, date.month % 12 + 1) else { return nil }
    let seconds = Double((first + date.day - 1) * 86_400 - offset * 60 + time.seconds) + time.fraction
    if style == .timeOnly { return Timestamp(seconds: seconds, extent: .withoutDate) }
    return Timestamp(seconds: seconds, extent: givenYear == nil ? .withoutYear : .full)
  }

  /// Parses the date and the separator after it.
  private mutating func date(_ style: Style) -> (year: Int?, month: Int, day: Int)? {
    if style == .dayFirst || style == .monthFirst, word(among: Self.weekdays) != nil {
      _ = skip(",")
      _ = skip(" ")
    }

    switch style {
    case .yearFirst:
      guard let year = digits(4), skip("-/"), let month = digits(2), skip("-/"), let day = digits(2), skip("Tt ") else {
        return nil
      }
      return (year, month, day)
    case .dayFirst:
      guard let day = digits(2) ?? digits(1), skip(" /-"), let month = word(among: Self.months), skip(" /-") else {
        return nil
      }
      let year = digits(4)
      return year == nil || skip(" :") ? (year, month, day) : nil
    case .monthFirst:
      guard let month = word(among: Self.months), skip(" ") else { return nil }
      _ = skip(" ")
      guard let day = digits(2) ?? digits(1), skip(" ") else { return nil }
      let year = digits(4)
      return year == nil || skip(" ") ? (year, month, day) : nil
    case .glog:
      _ = skip("IWEF")
      let year = rest.prefix(while: \.isDigit).count == 8 ? digits(4) : nil
      guard let month = digits(2), let day = digits(2), skip(" ") else { return nil }
      return (year, month, day)
    case .timeOnly: return (nil, 1, 1)
    }
  }

  private mutating func timeOfDay() -> (seconds: Int, fraction: Double)? {
    guard let hour = digits(2), skip(":"), let minute = digits(2), skip(":"), let second = digits(2), hour < 24,
      minute < 60, second <= 60
    else { return nil }

    var fraction = 0.0
    var weight = 1.0
    if skip(".,") {
      while let digit = digits(1) {
        guard weight < 1e18 else { continue }
        fraction = fraction * 10 + Double(digit)
        weight *= 10
      }
    }
    return ((hour * 60 + minute) * 60 + second, fraction / weight)
  }

  /// Parses the time zone, and returns its offset in minutes.
  private mutating func zone() -> Int? {
    if ["", "Z", "z", "UTC", "GMT"].contains(rest.text) { return 0 }
    let sign = rest.first == UInt8(ascii: "-") ? -1 : 1
    guard skip("+-"), let hours = digits(2), hours < 24 else { return nil }
    _ = skip(":")
    guard let minutes = rest.isEmpty ? 0 : digits(2), minutes < 60 else { return nil }

    // Skip the extras that Go prints after the offset: the zone name, which can be numeric, and a monotonic clock
    // reading.
    if skip(" ") { rest = skip("+-") ? rest.drop(while: \.isDigit) : rest.drop(while: \.isLetter) }
    return rest.isEmpty || rest.starts(with: " m=".utf8) ? sign * (hours * 60 + minutes) : nil
  }

  /// Parses one of the given words, and returns its 1-based position in the list.
  private mutating func word(among words: [String]) -> Int? {
    guard let index = words.firstIndex(where: { rest.starts(with: $0.utf8) }) else { return nil }
    rest = rest.dropFirst(words[index].utf8.count)
    return index + 1
  }

  /// The number of days from 1970 to the first of a month. Years begin in March here, so that a leap day is their last
  /// day.
  private static func days(_ year: Int, _ month: Int) -> Int {
    let year = month > 2 ? year : year - 1
    let month = month > 2 ? month - 3 : month + 9
    return year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 - 719_468
  }

  private mutating func digits(_ count: Int) -> Int? {
    let digits = rest.prefix(count)
    guard digits.count == count, digits.allSatisfy(\.isDigit) else { return nil }
    rest = rest.dropFirst(count)
    return digits.reduce(0) { $0 * 10 + Int($1 - UInt8(ascii: "0")) }
  }

  private mutating func skip(_ characters: StaticString) -> Bool {
    guard rest.first?.isOne(of: characters) == true else { return false }
    rest = rest.dropFirst()
    return true
  }
}
