extension LogValue {
  public enum TimeUnit: Sendable, CaseIterable {
    case seconds, milliseconds, microseconds, nanoseconds

    fileprivate var perSecond: Double {
      switch self {
      case .seconds: 1
      case .milliseconds: 1e3
      case .microseconds: 1e6
      case .nanoseconds: 1e9
      }
    }
  }

  /// A time, in seconds since 1970: RFC 3339, or a number of seconds, milliseconds, microseconds or nanoseconds since 1970.
  ///
  /// At most one of these units puts a number between the years 1973 and 2286, and that unit is chosen. A date without
  /// a zone counts as UTC. The result is exact to a microsecond.
  ///
  /// - Throws: `LogError` if the value is missing, or is neither a date nor such a number.
  public var time: Double {
    get throws(LogError) {
      if let seconds = date { return seconds }
      let number = try timeNumber
      guard let unit = TimeUnit.allCases.first(where: { (1e8..<1e10).contains(number / $0.perSecond) }) else {
        throw error(
          "\(shown) does not look like a Unix timestamp in any unit; specify the unit, as in time(in: .milliseconds)")
      }
      return number / unit.perSecond
    }
  }

  /// A time in seconds, read from a date or from a number in the given unit.
  ///
  /// - Throws: `LogError` if the value is missing, or is neither a date nor a number.
  public func time(in unit: TimeUnit) throws(LogError) -> Double {
    if let seconds = date { return seconds }
    return try timeNumber / unit.perSecond
  }

  private var timeNumber: Double {
    get throws(LogError) {
      do { return try number } catch {
        throw isPresent ? self.error("\(shown) is neither a number nor a time such as 2026-01-31T12:00:00.5Z") : error
      }
    }
  }

  private var date: Double? {
    guard kind == .string, let text = try? string else { return nil }
    var scanner = DateScanner(rest: text.utf8[...])
    return scanner.seconds()
  }
}

/// Parses RFC 3339 dates and the variants that loggers write: slashes in the date, a space before the time, a comma
/// before the fraction, and a zone without a colon.
private struct DateScanner {
  var rest: Substring.UTF8View

  mutating func seconds() -> Double? {
    guard let year = digits(4), skip("-/"), let month = digits(2), skip("-/"), let day = digits(2), skip("Tt "),
      let hour = digits(2), skip(":"), let minute = digits(2), skip(":"), let second = digits(2),
      (1...12).contains(month), hour < 24, minute < 60, second <= 60
    else { return nil }
    let first = Self.days(year, month)
    guard day >= 1, first + day <= Self.days(year + month / 12, month % 12 + 1) else { return nil }

    var fraction = 0.0
    var weight = 1.0
    if skip(".,") {
      while let digit = digits(1) {
        fraction = fraction * 10 + Double(digit)
        weight *= 10
      }
    }
    guard let offset = zone() else { return nil }
    return Double((((first + day - 1) * 24 + hour) * 60 + minute - offset) * 60 + second) + fraction / weight
  }

  /// Parses the time zone, and returns its offset in minutes.
  private mutating func zone() -> Int? {
    _ = skip(" ")
    if ["", "Z", "z", "UTC"].contains(rest.text) { return 0 }
    let sign = rest.first == UInt8(ascii: "-") ? -1 : 1
    guard skip("+-"), let hours = digits(2), hours < 24 else { return nil }
    _ = skip(":")
    guard let minutes = rest.isEmpty ? 0 : digits(2), minutes < 60 else { return nil }
    // Go adds the name of the zone.
    return rest.isEmpty || skip(" ") && rest.allSatisfy(\.isLetter) ? sign * (hours * 60 + minutes) : nil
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
