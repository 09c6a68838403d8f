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

  /// A time, in seconds since 1970: a date, or a number of seconds, milliseconds, microseconds or nanoseconds since
  /// 1970.
  ///
  /// A date can be in RFC 3339, or in the default format of Redis, syslog, glog, log4j, Python or Go. If the format has
  /// no year or no day, the result is good only for comparing the lines with each other.
  ///
  /// The unit of a number is inferred, by assuming that the time is between the years 1973 and 2286. A date without a
  /// zone counts as UTC. The result is exact to a microsecond.
  ///
  /// - Throws: `LogError` if the value is missing, or is neither a date nor such a number.
  public var time: Double {
    get throws(LogError) {
      if let seconds = try date { return seconds }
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
    if let seconds = try date { return seconds }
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
    get throws(LogError) {
      guard kind == .string, let stamp = Timestamp(try string) else { return nil }
      guard let log = record.log else { return stamp.extent == .full ? stamp.seconds : nil }
      guard let seconds = log.seconds(of: stamp) else {
        throw error(
          "\(shown) cannot be compared with the first timestamp that was read, because only one of them has a year or "
            + "a date; use the same time format in all logs")
      }
      return seconds
    }
  }
}
