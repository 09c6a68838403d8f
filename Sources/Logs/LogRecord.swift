import DistCheckJSON

/// One line of a log with its tokens: the memory behind ``LogLine`` and ``LogValue``. It is used again for the next line.
public final class LogRecord {
  /// The file, as the user named it.
  public internal(set) var file = ""
  /// From 1.
  public internal(set) var line = 0

  /// State that the reader of the log attaches to it.
  public var context: AnyObject?

  /// If set, records which fields are read.
  public var use: FieldUse?

  /// Every access to a value reads this. It is behind a pointer, so that Swift makes no exclusivity checks.
  private let contents: UnsafeMutablePointer<Contents>

  private struct Contents {
    var generation = 0
    var isText = false
    var bytes: [UInt8] = []
    var json = JSONText()
  }

  /// Counts the lines that were read, to detect a value that was kept from an earlier line.
  var generation: Int { contents.pointee.generation }
  /// Whether the fields are untyped text from a regular expression. Numbers are then parsed from strings.
  var isText: Bool { contents.pointee.isText }
  var tokens: [JSONText.Token] { contents.pointee.json.tokens }
  private var bytes: [UInt8] { contents.pointee.bytes }

  public init() {
    contents = .allocate(capacity: 1)
    contents.initialize(to: Contents())
  }

  deinit {
    contents.deinitialize(count: 1)
    contents.deallocate()
  }

  /// Reads a line of JSON.
  public func read(
    _ text: some Collection<UInt8>, file: String, line: Int
  ) throws(LogError) {
    begin(text, file, line)
    guard bytes.count < Int(Int32.max) else { throw error("the line is longer than 2 GB") }
    contents.pointee.isText = false
    let result: JSONText.Failure? = bytes.withUnsafeBytes { bytes in
      do throws(JSONText.Failure) {
        try contents.pointee.json.parse(bytes)
        return nil
      } catch { return error }
    }
    if let failure = result { throw error("\(failure.reason) (column \(failure.place + 1))") }
  }

  /// Reads fields that were found in a text.
  func read(
    _ text: some Collection<UInt8>, fields: [(name: String, value: Range<Int>?)], file: String, line: Int
  ) {
    begin(text, file, line)
    contents.pointee.isText = true
    var members: [(key: Range<Int>, value: Range<Int>?)] = []
    for (name, value) in fields {
      let start = bytes.count
      contents.pointee.bytes += name.utf8
      members.append((start..<bytes.count, value))
    }
    contents.pointee.json.setMembers(members)
  }

  private func begin(_ text: some Collection<UInt8>, _ file: String, _ line: Int) {
    self.file = file
    self.line = line
    contents.pointee.generation += 1
    contents.pointee.bytes.removeAll(keepingCapacity: true)
    contents.pointee.bytes.append(contentsOf: text)
  }

  public func error(_ reason: String, path: String = "") -> LogError {
    LogError(reason, path: path, file: file, line: line)
  }

  /// The line as a whole.
  public var root: LogValue { LogValue(record: self, token: 0, generation: generation, missing: nil) }

  /// The line as it stands in the log, cut where it is long.
  public func text(limit: Int) -> String {
    let text = String(decoding: bytes.prefix(isText ? textLength : bytes.count), as: UTF8.self)
    return text.count <= limit ? text : text.prefix(limit - 1) + "…"
  }

  /// The length of the line itself. The names of the fields follow it in `bytes`.
  private var textLength: Int {
    tokens.count > 1 ? Int(tokens[1].start) : bytes.count
  }

  /// The names of all fields, wherever they stand.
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

  // MARK: Tokens

  @inline(__always)
  func isEqual(_ token: JSONText.Token, _ text: String) -> Bool {
    if token.kind == .escapedString { return string(token) == text }
    let count = Int(token.end &- token.start)
    var text = text
    return text.withUTF8 { key in
      guard key.count == count else { return false }
      return bytes.withUnsafeBufferPointer { bytes in
        let start = Int(token.start)
        for k in 0..<count where bytes[start &+ k] != key[k] { return false }
        return true
      }
    }
  }

  func string(_ token: JSONText.Token) -> String {
    let range = Int(token.start)..<Int(token.end)
    return bytes.withUnsafeBytes { bytes in
      let text = UnsafeRawBufferPointer(rebasing: bytes[range])
      return token.kind == .escapedString ? unescaped(text) : String(decoding: text, as: UTF8.self)
    }
  }

  func integer(_ token: JSONText.Token) -> Int? {
    bytes.withUnsafeBufferPointer { bytes in
      var offset = Int(token.start)
      let end = Int(token.end)
      let isNegative = offset < end && bytes[offset] == UInt8(ascii: "-")
      if isNegative { offset += 1 }
      guard offset < end else { return nil }
      var value = 0
      while offset < end {
        let digit = bytes[offset] &- UInt8(ascii: "0")
        guard digit < 10 else { return nil }
        let (product, isTooLarge) = value.multipliedReportingOverflow(by: 10)
        let (sum, overflows) =
          isNegative
          ? product.subtractingReportingOverflow(Int(digit)) : product.addingReportingOverflow(Int(digit))
        if isTooLarge || overflows { return nil }
        value = sum
        offset += 1
      }
      return value
    }
  }

  /// The path of a token in the line: `msg.entries[2]`.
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
