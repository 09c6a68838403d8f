import DistCheckJSON

/// A field of a line that is not JSON.
typealias TextField = (name: String, value: TextValue)

enum TextValue {
  case null
  case text(ArraySlice<UInt8>)

  /// Interprets an unquoted logfmt or CSV value. An empty value, or a word such as `null`, counts as missing.
  init(unquoted word: ArraySlice<UInt8>) {
    self =
      word.isEmpty || word.count <= 5 && ["null", "NULL", "<nil>"].contains(word.text) ? .null : .text(word)
  }

  var bytes: ArraySlice<UInt8> { if case .text(let bytes) = self { bytes } else { [] } }
}

/// One line of a log and its tokens, which together form the backing storage of ``LogValue``. The same record is reused
/// for the next line.
///
/// The record's properties are read on every access to a value, so Swift's run-time exclusivity checks are turned off
/// for them.
package final class LogRecord {
  /// The file, as the user named it.
  @exclusivity(unchecked) package internal(set) var file = ""
  /// The line number, counted from 1.
  @exclusivity(unchecked) package internal(set) var line = 0

  /// An object that the code which interprets the log can attach to this record.
  @exclusivity(unchecked) package var context: AnyObject?

  @exclusivity(unchecked) package var log: LogFileContext?

  /// If set, records which fields are read.
  @exclusivity(unchecked) package var use: FieldUse?

  /// Counts the lines that were read, to detect a value that was kept from an earlier line.
  @exclusivity(unchecked) private(set) var generation = 0
  /// The first `count` bytes of this memory are in use.
  @exclusivity(unchecked) private var memory = UnsafeMutableRawBufferPointer.allocate(byteCount: 128, alignment: 1)
  @exclusivity(unchecked) private var count = 0
  @exclusivity(unchecked) private var json = JSONText()
  /// The length of the line itself. In a line that is not JSON, the names and values of the fields follow it in
  /// `bytes`.
  @exclusivity(unchecked) private var textLength = 0
  @exclusivity(unchecked) private(set) var mayRepeatNames = false
  /// Whether the line is a state of an ITF trace, in which markers stand for the values that cannot be read.
  @exclusivity(unchecked) var marksUnreadableValues: Bool = false
  /// Rarely needed details about the line. Nil for a plain JSON line.
  @exclusivity(unchecked) var extras: Extras?
  var patterns: [String: LinePattern] = [:]

  final class Extras {
    /// The fields that a container runtime or journald has added.
    var envelope: LogRecord?
    var prefix: [UInt8] = []
    var origin: RecordOrigin?
    var doubt: Doubt?
    var isText: Bool = false
    /// Whether the mapping found a field by its name. `wasListed` says whether it asked for all fields.
    var wasFound = false
    var wasListed = false
    /// The name of a field that the mapping read, but that occurs twice in the line with different values.
    var ambiguousName: String?
    /// The error for the first unreadable value that the mapping used.
    var unreadable: LogError?
    /// If the record was parsed from a field of a line, the path of that field.
    var path = ""
  }

  package enum Doubt {
    /// The line's form differs from that of the events before it, as with a banner that contains `key=value`.
    case foreign
    /// The line may be truncated: it is in a text format, and ends the file without a newline.
    case unfinished
  }

  @inline(__always) var tokens: [JSONText.Token] { json.tokens }

  @inline(__always) private var bytes: UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(start: memory.baseAddress, count: count)
  }

  package internal(set) var origin: RecordOrigin? {
    get { extras?.origin }
    set { madeExtras.origin = newValue }
  }

  /// Whether the line is a span with events, which no code has asked for.
  package var hasUnreadSpanEvents: Bool { extras?.origin?.fieldOfEvents != nil }

  package var doubt: Doubt? { extras?.doubt }

  /// Whether the line is in a format in which a truncated line can be mistaken for a complete one.
  package var isText: Bool { extras?.isText == true }

  package var ambiguity: LogError? {
    extras?.ambiguousName.map { error("the field occurs twice, with different values", path: $0) }
  }

  package var unreadableValue: LogError? { extras?.unreadable }

  func noteUse(of token: Int) {
    guard let key = key(ITFTrace.unreadable, of: token), extras?.unreadable == nil else { return }
    let reason =
      tokens[key + 1].kind == .object
      ? "\(source(tokens[key + 1]).prefix(40)) is not a valid ITF value"
      : "the trace marks this value as unserializable, so it cannot be read"
    madeExtras.unreadable = error(reason, path: path(of: token))
  }

  @inline(__always) var isWatched: Bool { use != nil || extras != nil || mayRepeatNames }

  var madeExtras: Extras {
    if extras == nil { extras = Extras() }
    return extras!
  }

  package init() {}

  deinit { memory.deallocate() }

  /// Reads a line of JSON.
  package func read(_ text: some Collection<UInt8>, file: String, line: Int) throws(LogError) {
    guard text.count < Int(Int32.max) else { throw LogError("the line is longer than 2 GB", file: file, line: line) }
    if let failure = Array(text).withUnsafeBytes({ parse($0, file: file, line: line, isTolerant: false) }) {
      throw error(failure)
    }
  }

  /// Parses a line of JSON, and returns the failure if there is one. A tolerant parse accepts `NaN` and repeated
  /// fields, because loggers write both. They matter only if the mapping reads them.
  func parse(
    _ text: UnsafeRawBufferPointer, file: String, line: Int, isTolerant: Bool = true
  ) -> JSONText.Failure? {
    begin(text, file, line)
    do throws(JSONText.Failure) {
      do throws(JSONText.Failure) { try json.parse(text) } catch {
        guard isTolerant else { throw error }
        mayRepeatNames = true
        try json.parseTolerantly(text)
      }
      return nil
    } catch { return error }
  }

  func read(_ text: UnsafeRawBufferPointer, fields: [TextField], file: String, line: Int) {
    begin(text, file, line)
    mayRepeatNames = true
    func append(_ more: UnsafeBufferPointer<UInt8>) -> Range<Int> {
      self.append(UnsafeRawBufferPointer(more))
      return count - more.count..<count
    }
    let members = fields.map { name, value -> (key: Range<Int>, value: Range<Int>?) in
      var name = name
      let key = name.withUTF8(append)
      guard case .text(let text) = value else { return (key, nil) }
      return (key, text.withUnsafeBufferPointer(append))
    }
    json.setMembers(members, text: 0..<textLength)
  }

  private func begin(_ text: UnsafeRawBufferPointer, _ file: String, _ line: Int) {
    self.file = file
    self.line = line
    textLength = text.count
    generation += 1
    mayRepeatNames = false
    marksUnreadableValues = false
    if extras != nil { extras = nil }
    count = 0
    append(text)
  }

  private func append(_ text: UnsafeRawBufferPointer) {
    if count + text.count > memory.count {
      let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: 2 * (count + text.count), alignment: 1)
      larger.copyMemory(from: bytes)
      memory.deallocate()
      memory = larger
    }
    UnsafeMutableRawBufferPointer(rebasing: memory[count...]).copyMemory(from: text)
    count += text.count
  }

  package func error(_ reason: String, path: String = "") -> LogError {
    let parts = [extras?.path ?? "", path].filter { !$0.isEmpty }
    return LogError(reason, path: parts.joined(separator: "."), file: file, line: line)
  }

  /// For an object that spans several lines, the error names the line of the mistake.
  func error(_ failure: JSONText.Failure) -> LogError {
    let before = bytes.prefix(failure.place)
    var error = error("\(failure.reason) (column \(before.count - (before.lastIndex(of: 10) ?? -1)))")
    error.line = line + before.count { $0 == 10 }
    return error
  }

  /// The offset and the line at which a value begins. Counting resumes from an earlier known position.
  func position(of value: LogValue, from known: (offset: Int, line: Int)) -> (offset: Int, line: Int) {
    guard let offset = value.token.map({ Int(tokens[$0].start) }) else { return known }
    let start = offset < known.offset ? (offset: 0, line: line) : known
    return (offset, start.line + bytes[start.offset..<offset].count { $0 == 10 })
  }

  /// The text before the line's JSON object or logfmt pairs.
  package var prefix: [UInt8] { extras?.prefix ?? [] }

  /// Lends out the tokens of the line, and the bytes that they refer to.
  package func withContents<Result>(
    _ body: (UnsafeRawBufferPointer, UnsafeBufferPointer<JSONText.Token>) -> Result
  ) -> Result {
    json.tokens.withUnsafeBufferPointer { body(bytes, $0) }
  }

  /// The top-level value of the line.
  package var root: LogValue { LogValue(record: self, token: 0) }

  /// The line as it appears in the log, truncated to `limit` characters. An object that spans several lines becomes one
  /// line.
  package func text(limit: Int) -> String {
    var text = String(decoding: UnsafeRawBufferPointer(rebasing: bytes[..<textLength]), as: UTF8.self)
    if bytes[..<textLength].contains(10) {
      text = text.utf8.split(separator: 10).map(\.trimmed.text).joined(separator: " ")
    }
    return textLength <= limit || text.count <= limit ? text : text.prefix(limit - 1) + "…"
  }

  /// The names of all fields, including nested ones.
  var names: [String] {
    var names: [String] = []
    for (index, token) in tokens.enumerated() where token.kind == .object {
      var child = index + 1
      while child < Int(token.next) {
        names.append(string(tokens[child]))
        child = Int(tokens[child + 1].next)
      }
    }
    return names
  }

  /// A copy of a JSON record in which some fields have other names, or nil if no name changes.
  func renamingFields(_ rename: (String) -> String?) throws(LogError) -> LogRecord? {
    var keys: [(token: JSONText.Token, name: String)] = []
    for (index, token) in tokens.enumerated() where token.kind == .object {
      var child = index + 1
      while child < Int(token.next) {
        if let name = rename(string(tokens[child])) { keys.append((tokens[child], name)) }
        child = Int(tokens[child + 1].next)
      }
    }
    guard !keys.isEmpty else { return nil }

    var text: [UInt8] = []
    var copied = 0
    for (token, name) in keys.sorted(by: { $0.token.start < $1.token.start }) {
      text += bytes[copied..<Int(token.start)]
      text += name.utf8
      copied = Int(token.end)
    }
    text += bytes[copied..<textLength]

    let copy = LogRecord()
    if let failure = text.withUnsafeBytes({ copy.parse($0, file: file, line: line) }) { throw copy.error(failure) }
    return copy
  }

  // MARK: Tokens

  @inline(__always)
  func isEqual(_ token: JSONText.Token, _ text: String) -> Bool {
    var text = text
    return text.withUTF8 { isEqual(token, $0) }
  }

  @inline(__always)
  func isEqual(_ token: JSONText.Token, _ text: UnsafeBufferPointer<UInt8>) -> Bool {
    if token.kind == .escapedString { return string(token).utf8.elementsEqual(text) }
    guard text.count == Int(token.end &- token.start) else { return false }
    assert(Int(token.end) <= count)
    let start = memory.baseAddress.unsafelyUnwrapped + Int(token.start)
    for offset in 0..<text.count where start.load(fromByteOffset: offset, as: UInt8.self) != text[offset] {
      return false
    }
    return true
  }

  func key(_ name: String, of object: Int) -> Int? {
    var name = name
    return name.withUTF8 { name in
      tokens.withUnsafeBufferPointer { tokens in
        guard tokens[object].kind == .object else { return nil }
        var child = object &+ 1
        while child < Int(tokens[object].next) {
          if isEqual(tokens[child], name) { return child }
          child = Int(tokens[child &+ 1].next)
        }
        return nil
      }
    }
  }

  func string(_ token: JSONText.Token) -> String {
    let text = UnsafeRawBufferPointer(rebasing: bytes[Int(token.start)..<Int(token.end)])
    if token.kind == .escapedString { return unescaped(text) }
    // Invalid UTF-8 is read as Latin-1, because replacement characters would make different names equal.
    return String(validating: text, as: UTF8.self) ?? String(decoding: text.map(UInt16.init), as: UTF16.self)
  }

  /// The fingerprint of an integer or of a string without escapes. Other tokens have none.
  func fingerprint(_ token: JSONText.Token) -> Fingerprint? {
    guard token.kind == .string || token.kind == .integer else { return nil }
    var last: UInt64 = 0
    for offset in Int(max(token.start, token.end &- 8))..<Int(token.end) { last = last << 8 | UInt64(memory[offset]) }
    return Fingerprint(count: Int(token.end &- token.start), last: last)
  }

  func source(_ token: JSONText.Token) -> String {
    let text = bytes[Int(token.start)..<Int(token.end)].text
    switch token.kind {
    case .null: return "null"
    case .string, .escapedString: return "\"\(text)\""
    default: return text
    }
  }

  func integer(_ token: JSONText.Token) -> Int? {
    decimalInteger(UnsafeRawBufferPointer(rebasing: bytes[Int(token.start)..<Int(token.end)]))
  }

  /// Parses a number of up to 15 digits without an exponent. Its digits and the power of ten are both exact in a
  /// `Double`, so their quotient is correctly rounded.
  func shortDecimal(_ token: JSONText.Token) -> Double? {
    guard token.end - token.start <= 16 else { return nil }
    var digits = 0
    var scale = 1.0
    var hasPoint = false
    for byte in bytes[Int(token.start)..<Int(token.end)] {
      if byte.isDigit {
        digits = digits * 10 + Int(byte - UInt8(ascii: "0"))
        scale = hasPoint ? scale * 10 : scale
      } else {
        guard byte == UInt8(ascii: ".") else { return nil }
        hasPoint = true
      }
    }
    return Double(digits) / scale
  }

  func path(of token: Int) -> String { path(of: token, from: 0, "") ?? "" }

  private func path(of token: Int, from root: Int, _ prefix: String) -> String? {
    if token == root { return prefix }
    guard token < Int(tokens[root].next) else { return nil }
    var child = root + 1
    var index = 0
    while child < Int(tokens[root].next) {
      if tokens[root].kind == .object {
        let name = string(tokens[child])
        if token == child { return prefix }
        child += 1
        if let found = path(of: token, from: child, prefix.isEmpty ? name : "\(prefix).\(name)") { return found }
      } else if let found = path(of: token, from: child, "\(prefix)[\(index)]") {
        return found
      }
      child = Int(tokens[child].next)
      index += 1
    }
    return nil
  }
}
