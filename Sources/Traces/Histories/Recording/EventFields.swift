struct EventFields {
  typealias Value = EventText.Value

  var process: Value?
  var type: Value?
  var f: Value?
  var key: Value?
  var value: Value?
  var time: Value?
  var isFinal = false
  /// The number that Jepsen gives the event.
  var index: Value?
  var error: Value?
  /// The condition of an update. `ifVersion` is kept even if it is null, since that can stand for a missing key.
  var ifVersion: Value?
  var ifAbsent: Value?
  var ifValue: Value?
  /// The version that the store returned.
  var version: Value?
  /// A timestamp in a field that is not called `time`.
  private(set) var otherTime: Value?
  private(set) var hasOthers: Bool = false

  private static let timeNames: [StaticString] = ["timestamp", "ts", "t", "at", "date", "datetime"]

  /// `renamed` has the fields that the file calls by other names.
  init(_ event: EventText, renamed: [(field: ReadingOptions.Field, name: String)]) {
    for (token, value) in event.members(0) {
      let name = event.text(token)
      // Field names are matched ignoring case, but an exact match wins: `Type` is ignored if the event also has `type`.
      func hasExact(_ wanted: String) -> Bool {
        event.members(0).contains { $0.name != token && event.string($0.name) == wanted }
      }
      if let field = Self.standardField(name), !renamed.contains(where: { $0.field == field }) {
        if name[0] & 0x20 != 0 || !hasExact(field.rawValue) { set(field, value, event) }
      } else if isEqualIgnoringCase(name, "index") {
        index = value
      } else if isEqualIgnoringCase(name, "error") || isEqualIgnoringCase(name, "err"), event.kind(value) != .null {
        error = value
      } else if isEqualIgnoringCase(name, "if-version") {
        ifVersion = value
      } else if isEqualIgnoringCase(name, "if-absent") {
        if event.kind(value) != .null { ifAbsent = value }
      } else if isEqualIgnoringCase(name, "if-value") {
        if event.kind(value) != .null { ifValue = value }
      } else if isEqualIgnoringCase(name, "version") {
        if event.kind(value) != .null { version = value }
      } else if event.kind(value) != .null {
        hasOthers = true
        if otherTime == nil, Self.isTimeName(name) { otherTime = value }
      }
      for (field, own) in renamed
      where own.utf8.elementsEqual(name) || own.lowercased() == event.string(token).lowercased() && !hasExact(own) {
        set(field, value, event)
      }
    }

    // `--field value=NAME` may name only the field for results, so an invocation falls back on `value` for its
    // argument.
    if value.map(event.kind) ?? .null == .null, renamed.contains(where: { $0.field == .value && $0.name != "\0" }),
      let type, isEqualIgnoringCase(event.text(type), "invoke")
    {
      value = event.member("value", of: 0) ?? value
    }
  }

  func hasCondition(in event: EventText) -> Bool {
    ifVersion != nil || ifValue != nil || ifAbsent.map { event.truth($0) != false } == true
  }

  func others(in event: EventText) -> [(name: String, value: Value)] {
    guard hasOthers else { return [] }
    let used = [process, type, f, key, value, time, index, error, otherTime, ifVersion, ifAbsent, ifValue, version]
    return event.members(0)
      .filter { !used.contains($1) && event.kind($1) != .null && Self.standardField(event.text($0)) == nil }
      .map { (event.shown($0), $1) }
  }

  /// Recognises names such as `ts`, `@timestamp`, `time_ns` and `wall-time`.
  private static func isTimeName(_ name: UnsafeRawBufferPointer) -> Bool {
    // Fast path: every name for a timestamp contains a "t", so other names are rejected without allocating.
    guard name.contains(where: { $0 | 0x20 == UInt8(ascii: "t") }) else { return false }
    return name.split { $0 == UInt8(ascii: "_") || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "@") }.contains {
      part in
      let word = UnsafeRawBufferPointer(rebasing: part)
      return isEqualIgnoringCase(word, "time") || timeNames.contains { isEqualIgnoringCase(word, $0) }
    }
  }

  static func standardField(_ name: UnsafeRawBufferPointer) -> ReadingOptions.Field? {
    switch (name.first ?? 0) | 0x20 {
    case UInt8(ascii: "p") where isEqualIgnoringCase(name, "process"): .process
    case UInt8(ascii: "t") where isEqualIgnoringCase(name, "type"): .type
    case UInt8(ascii: "t") where isEqualIgnoringCase(name, "time"): .time
    case UInt8(ascii: "f") where name.count == 1: .f
    case UInt8(ascii: "f") where isEqualIgnoringCase(name, "final") || isEqualIgnoringCase(name, "final?"): .final
    case UInt8(ascii: "k") where isEqualIgnoringCase(name, "key"): .key
    case UInt8(ascii: "v") where isEqualIgnoringCase(name, "value"): .value
    default: nil
    }
  }

  private mutating func set(_ field: ReadingOptions.Field, _ value: Value, _ event: EventText) {
    let present = event.kind(value) == .null ? nil : value
    switch field {
    case .process: process = present
    case .type: type = present
    case .f: f = present
    case .key: key = present
    case .value: self.value = value
    case .time: time = present
    case .final: isFinal = event.truth(value) == true
    }
  }
}

/// Collects the fields that no check uses, so that the report can list them. One of them may be a misnamed key, result
/// or timestamp.
struct UnusedFields {
  /// Only the first events are sampled, since all events have roughly the same fields.
  private static let sampledEvents = 100

  private(set) var names: [String] = []
  private var eventCount = 0
  private var lastIndex = Int64.min
  private var stepBack: Int?

  mutating func note(_ event: EventText, _ fields: EventFields, _ options: ReadingOptions) {
    if let index = fields.index.flatMap(event.integer) {
      if index < lastIndex, stepBack == nil { stepBack = event.line }
      lastIndex = index
    }
    eventCount += 1
    guard eventCount <= Self.sampledEvents else { return }
    for (name, _) in event.members(0) where EventFields.standardField(event.text(name)) == nil && names.count < 10 {
      let name = event.shown(name)
      if !(names + ["index", "error", "seek-to-beginning?", "rebalance-log"] + options.fields.values).contains(where: {
        $0.lowercased() == name.lowercased()
      }) {
        names.append(name)
      }
    }
  }

  /// Leaves out the fields that a check of conditional updates uses.
  mutating func forgetConditions(withVersions: Bool) {
    let used = ["if-version", "if-absent", "if-value"] + (withVersions ? ["version"] : [])
    names.removeAll { used.contains($0.lowercased()) }
  }

  var remarks: [String] {
    (names.isEmpty ? [] : ["Unused fields: \(names.joined(separator: ", ")). See --field."])
      + (stepBack.map { ["The index field decreases in line \($0). Events are processed in file order."] } ?? [])
  }
}
