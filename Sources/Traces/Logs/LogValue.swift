/// A value in a line of a log, such as `line["msg"]["term"]`.
///
/// A missing field is an error only when its value is read. The error names the file, the line and the field. A value
/// belongs to its line, and must not be kept for the next line.
public struct LogValue {
  let record: LogRecord
  /// The index of the value's token; nil if the field is missing.
  let token: Int?
  let generation: Int
  /// If the value is missing, the token of its parent and the field name or `[index]` that was looked up.
  private var missing: Missing?

  /// The location of a missing value. It is a struct rather than a tuple, which other modules would copy with slow
  /// runtime calls.
  private struct Missing {
    var owner: Int
    var step: String
  }

  init(record: LogRecord, token: Int) {
    self.record = record
    self.token = token
    generation = record.generation
  }

  private init(_ other: LogValue, missing step: String) {
    record = other.record
    token = nil
    generation = other.generation
    missing = Missing(owner: other.token ?? 0, step: step)
  }

  /// The value's path in its line, such as `msg.entries[2]`.
  var path: String {
    guard let missing else { return token.map { record.path(of: $0) } ?? "" }
    let path = record.path(of: missing.owner)
    return path.isEmpty || missing.step.hasPrefix("[") ? path + missing.step : "\(path).\(missing.step)"
  }

  private func validate() {
    precondition(
      generation == record.generation,
      "a LogValue was used after the next log line was read; convert it before storing it")
    if record.marksUnreadableValues, let token { record.noteUse(of: token) }
  }

  /// The object that the code which interprets the log has attached to this value's line.
  public var context: AnyObject? { record.context }

  // MARK: Fields and elements

  /// Looks up a field of an object by name. O(fields).
  public subscript(name: String) -> LogValue {
    validate()
    guard let token else { return self }
    if let key = record.key(name, of: token) {
      if record.isWatched {
        record.use?.noteRead(name)
        record.extras?.wasFound = true
        if token == 0, record.extras?.origin?.fieldOfEvents == name { record.extras?.origin?.fieldOfEvents = nil }
        if record.mayRepeatNames { noteRepetition(of: name, at: key, before: Int(record.tokens[token].next)) }
      }
      return LogValue(record: record, token: key + 1)
    }
    if token == 0, let envelope = record.extras?.envelope {
      envelope.context = record.context
      envelope.log = record.log
      let outer = envelope.root[name]
      if outer.token != nil { return outer }
    }
    record.use?.noteMissed(name)
    return LogValue(self, missing: name)
  }

  private func noteRepetition(of name: String, at first: Int, before end: Int) {
    var child = Int(record.tokens[first + 1].next)
    while child < end {
      if record.isEqual(record.tokens[child], name),
        record.source(record.tokens[child + 1]) != record.source(record.tokens[first + 1])
      {
        record.madeExtras.ambiguousName = name
      }
      child = Int(record.tokens[child + 1].next)
    }
  }

  /// Looks up an element of an array by its zero-based index. O(elements).
  public subscript(index: Int) -> LogValue {
    validate()
    guard let token else { return self }
    if record.tokens[token].kind == .array, index >= 0 {
      var child = token + 1
      let end = Int(record.tokens[token].next)
      var rest = index
      while child < end {
        if rest == 0 { return LogValue(record: record, token: child) }
        rest -= 1
        child = Int(record.tokens[child].next)
      }
    }
    return LogValue(self, missing: index == 0 ? "[0]" : "[\(index)]")
  }

  /// Whether the value exists and is not `null`.
  public var isPresent: Bool {
    validate()
    guard let token else { return false }
    return record.tokens[token].kind != .null
  }

  /// The elements of an array.
  ///
  /// - Throws: `LogError` if the value is not an array.
  public var elements: [LogValue] {
    get throws(LogError) {
      let token = try existing()
      guard record.tokens[token].kind == .array else { throw error("\(shown) is not an array") }
      var found: [LogValue] = []
      var child = token + 1
      while child < Int(record.tokens[token].next) {
        found.append(LogValue(record: record, token: child))
        child = Int(record.tokens[child].next)
      }
      return found
    }
  }

  /// The fields of an object, in their order.
  ///
  /// - Throws: `LogError` if the value is not an object.
  public var fields: [(name: String, value: LogValue)] {
    get throws(LogError) {
      let token = try existing()
      guard record.tokens[token].kind == .object else { throw error("\(shown) is not an object") }
      var found: [(name: String, value: LogValue)] = []
      found.reserveCapacity(4)
      record.extras?.wasListed = true
      var child = token + 1
      while child < Int(record.tokens[token].next) {
        let name = record.string(record.tokens[child])
        record.use?.noteRead(name)
        if record.mayRepeatNames { noteRepetition(of: name, at: child, before: Int(record.tokens[token].next)) }
        found.append((name, LogValue(record: record, token: child + 1)))
        child = Int(record.tokens[child + 1].next)
      }
      return found
    }
  }

  /// The distinct names in an array, in order. Use this to read a set, such as the list of nodes, from a configuration
  /// file.
  ///
  /// - Throws: `LogError` if the value is not an array of strings and integers.
  public var names: [String] {
    get throws(LogError) {
      var names: [String] = []
      var seen: Set<String> = []
      for element in try elements where seen.insert(try element.name).inserted { names.append(try element.name) }
      return names
    }
  }

  // MARK: Values

  /// The value as a string.
  ///
  /// - Throws: `LogError` if the value is missing or is not a string.
  public var string: String {
    get throws(LogError) {
      let token = record.tokens[try existing()]
      guard token.kind == .string || token.kind == .escapedString else { throw error("\(shown) is not a string") }
      return record.string(token)
    }
  }

  /// The value as an integer. Forms such as `"3"`, `3.0` and `0x1f` are accepted too. A hexadecimal number with its
  /// 64th bit set is negative, as in Java.
  ///
  /// - Throws: `LogError` if the value is missing or is not a 64-bit integer.
  public var integer: Int {
    get throws(LogError) {
      let token = record.tokens[try existing()]
      if token.kind == .integer || token.kind == .string, let value = record.integer(token) { return value }
      if token.kind == .number || token.kind == .string {
        let text = record.string(token)
        if text.hasPrefix("0x") || text.hasPrefix("0X"), text.dropFirst(2).allSatisfy(\.isHexDigit), text.count > 2 {
          guard let bits = UInt64(text.dropFirst(2), radix: 16) else { throw error("\(shown) does not fit in 64 bits") }
          return Int(truncatingIfNeeded: bits)
        }
        let parts = text.split(separator: ".")
        // Accept `1.0` but not `1.000`, in which the dot could be a thousands separator.
        if parts.count == 2, parts[1].count != 3, parts[1].allSatisfy({ $0 == "0" }), let value = Int(parts[0]) {
          return value
        }
      }
      throw error(token.kind == .integer ? "\(shown) does not fit in 64 bits" : "\(shown) is not an integer")
    }
  }

  /// The value as a number. It may be written in a string.
  ///
  /// - Throws: `LogError` if the value is missing or is not a number.
  public var number: Double {
    get throws(LogError) {
      let token = record.tokens[try existing()]
      if token.kind == .integer, let value = record.integer(token) { return Double(value) }
      if token.kind == .number, let value = record.shortDecimal(token) { return value }
      let isNumber = token.kind == .integer || token.kind == .number || token.kind == .string
      guard isNumber, let value = Double(record.string(token)), !value.isNaN else {
        throw error("\(shown) is not a number")
      }
      guard value.isFinite else { throw error("\(shown) is too large") }
      return value
    }
  }

  /// The value as a Boolean. It may be written in a string.
  ///
  /// - Throws: `LogError` if the value is missing, or is neither `true` nor `false`.
  public var boolean: Bool {
    get throws(LogError) {
      let token = record.tokens[try existing()]
      let isBoolean = token.kind == .boolean || token.kind == .string
      switch isBoolean ? record.string(token) : "" {
      case "true", "True", "TRUE": return true
      case "false", "False", "FALSE": return false
      default: throw error("\(shown) is neither true nor false")
      }
    }
  }

  /// The value as a name: a string, or an integer as text.
  ///
  /// - Throws: `LogError` if the value is missing, or is neither a string nor an integer.
  public var name: String {
    get throws(LogError) {
      let token = record.tokens[try existing()]
      switch token.kind {
      case .string, .escapedString, .integer: return record.string(token)
      default: throw error("\(shown) is neither a string nor an integer")
      }
    }
  }

  /// Whether the value is a string with this text. The comparison allocates nothing.
  public func isString(_ text: String) -> Bool {
    validate()
    guard let token else { return false }
    switch record.tokens[token].kind {
    case .string, .escapedString: return record.isEqual(record.tokens[token], text)
    default: return false
    }
  }

  public enum Kind { case missing, null, boolean, integer, number, string, array, object }

  /// The JSON type of the value, or `missing`.
  public var kind: Kind {
    validate()
    guard let token else { return .missing }
    return switch record.tokens[token].kind {
    case .null: .null
    case .boolean: .boolean
    case .integer: .integer
    case .number: .number
    case .string, .escapedString: .string
    case .array: .array
    case .object: .object
    }
  }

  // MARK: Errors

  private func existing() throws(LogError) -> Int {
    validate()
    if record.marksUnreadableValues, let error = record.unreadableValue { throw error }
    if let token { return token }
    var missing = error("the field is missing")
    missing.isMissingField = true
    throw missing
  }

  /// Creates an error that includes this value's file, line and field path.
  public func error(_ reason: String) -> LogError {
    record.error(reason, path: path)
  }

  /// The text of the value, shortened if it is long.
  public var shown: String {
    guard let token else { return "nothing" }
    let kind = record.tokens[token].kind
    let text = record.string(record.tokens[token])
    if kind == .null { return "null" }
    let whole = kind == .string || kind == .escapedString ? "\"\(text)\"" : text
    return whole.count <= 40 ? whole : whole.prefix(39) + "…"
  }

  var fingerprint: Fingerprint? {
    validate()
    return token.flatMap { record.fingerprint(record.tokens[$0]) }
  }

  /// The value in JSON, or nil if it is missing.
  package var json: String? {
    validate()
    guard let token = token.map({ record.tokens[$0] }) else { return nil }
    let isText = token.kind == .string || token.kind == .escapedString
    return isText ? JSON.string(record.string(token)).description : record.source(token)
  }

  var source: String { token.map { record.source(record.tokens[$0]) } ?? "null" }
}
