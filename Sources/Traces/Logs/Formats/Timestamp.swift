/// A date and a time of day, in RFC 3339, in the default format of a common logger, or in a format that the user states.
package struct Timestamp {
  /// Which parts of the date the text has. Only timestamps with the same extent can be compared.
  enum Extent: Equatable {
    case full, withoutYear, withoutDate
    /// The date is complete, but the name of its time zone does not tell the offset, as with `CST`.
    case inZone(String)
  }

  struct Parts {
    var year: Int?
    var month: Int?
    var day: Int = 1
    var hour: Int = 0
    var minute: Int = 0
    var second: Int = 0
    var attoseconds: Int = 0
    /// The time zone's offset from UTC, in minutes, if the text tells it.
    var offset: Int?
    /// The name of a time zone whose offset is not known.
    var zone: String?
  }

  let parts: Parts
  /// The whole seconds since 1970. The parts that are missing are taken from 1 January 2000, which is in a leap year.
  package let wholeSeconds: Int
  /// The fraction of a second, in units of 10⁻¹⁸.
  package var attoseconds: Int { parts.attoseconds }

  var seconds: Double { Double(wholeSeconds) + Double(attoseconds) / 1e18 }

  var extent: Extent {
    if parts.month == nil { return .withoutDate }
    if parts.year == nil { return .withoutYear }
    return parts.zone.map(Extent.inZone) ?? .full
  }

  /// Whether the timestamp names one instant, whatever other timestamps there are.
  package var isAbsolute: Bool { extent == .full }

  /// Returns nil if there is no such date or time.
  init?(_ parts: Parts) {
    let year = parts.year ?? 2000
    let month = parts.month ?? 1
    guard (1...12).contains(month), parts.hour < 24, parts.minute < 60, parts.second <= 60 else { return nil }

    let day = Self.days(year, month) + parts.day - 1
    guard parts.day >= 1, day < Self.days(year + month / 12, month % 12 + 1) else { return nil }
    self.parts = parts
    wholeSeconds = ((day * 24 + parts.hour) * 60 + parts.minute - (parts.offset ?? 0)) * 60 + parts.second
  }

  package init?(_ text: String) {
    var text = text
    let found = text.withUTF8 { bytes -> Timestamp? in
      for style in DateScanner.Style.allCases {
        var scanner = DateScanner(bytes)
        if scanner.scan(style), let stamp = Timestamp(scanner.parts) { return stamp }
      }
      return nil
    }
    guard let found else { return nil }
    self = found
  }

  /// The format looks like `%d.%m.%Y %H:%M:%S`. An unknown directive is an error.
  init?(_ text: String, format: String) throws(LogError) {
    let parts = try Array(text.utf8).withUnsafeBufferPointer { bytes throws(LogError) -> Parts? in
      var scanner = DateScanner(bytes)
      return try scanner.scan(format: format) ? scanner.parts : nil
    }
    guard let parts else { return nil }
    self.init(parts)
  }

  /// The number of days from 1970 to the first of a month. Years begin in March here, so that a leap day is their last
  /// day.
  private static func days(_ year: Int, _ month: Int) -> Int {
    let year = month > 2 ? year : year - 1
    let month = month > 2 ? month - 3 : month + 9
    return year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 - 719_468
  }
}
