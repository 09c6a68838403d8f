/// Reads the lines of `jepsen.log`, which has operations among other messages, and of `history.txt`, which has only
/// operations:
///
///     INFO  jepsen.util - 4	:invoke	:write	3
///     4	:invoke	:write	3
enum JepsenLog {
  enum Line {
    /// An operation, as a map in EDN.
    case event([UInt8], function: String)
    /// An operation without a value. Jepsen always writes a value, so the line may be truncated.
    case short([UInt8], isInvocation: Bool, function: String)
    case damaged
    case foreign
  }

  static func isLine(_ line: UnsafeRawBufferPointer) -> Bool {
    let start = String(decoding: line.prefix(200), as: UTF8.self)
    return start.contains("jepsen.") && ["INFO", "WARN", "ERROR", "DEBUG"].contains { start.contains($0) }
  }

  /// If `isTable` is true, the process id is the first column of the line. Otherwise the id follows a logger name.
  static func parse(_ line: UnsafeRawBufferPointer, isTable: Bool) -> Line {
    var rest = line[...]
    var process = word(&rest)
    var followsLogger = false
    while true {
      let type = word(&rest)
      let isNumber = !process.isEmpty && process.allSatisfy { $0 &- 48 < 10 }
      let hasFunction = rest.first { $0 > 0x20 } == UInt8(ascii: ":")
      if isType(type), isTable || isNumber || followsLogger && hasFunction { return operation(process, type, rest) }

      // A process can also have a name. Its line is then recognised by the keywords in the next two columns.
      let isName = process.first.map { Unicode.Scalar($0).properties.isAlphabetic } == true
      if isName, isTable || followsLogger && rest.first == 9, type.first == UInt8(ascii: ":"), hasFunction {
        return .damaged
      }

      if isNumber, isTable ? process.startIndex == 0 : followsLogger {
        let hasTab = line[process.endIndex...].first == 9
        if hasTab || type.first == UInt8(ascii: ":") || isTable && type.isEmpty { return .damaged }
      }
      guard !type.isEmpty, !isTable, !isType(type) else { return .foreign }
      followsLogger = process.elementsEqual("-".utf8) || isOperationLogger(process)
      process = type
    }
  }

  /// The words in the positions where an operation has its process, its type and its function.
  static func leadingColumns(of line: UnsafeRawBufferPointer, isTable: Bool) -> [String] {
    var rest = line[...]
    while !isTable, !isOperationLogger(word(&rest)) {
      if rest.isEmpty { return [] }
    }

    let words = (0..<4).map { _ in String(decoding: word(&rest), as: UTF8.self) }
    return Array(words.drop { $0 == "-" }.prefix(3))
  }

  private typealias Text = Slice<UnsafeRawBufferPointer>

  /// Whether a word names the logger that prints operations: `jepsen.print`, or `jepsen.util` in older versions.
  private static func isOperationLogger(_ word: Text) -> Bool {
    word.starts(with: "jepsen.print".utf8) || word.starts(with: "jepsen.util".utf8)
  }

  private static func operation(_ process: Text, _ type: Text, _ text: Text) -> Line {
    var rest = text
    let function = word(&rest)
    guard function.count > 1, !containsOperation(text) else { return .damaged }

    let name = String(decoding: function.drop { $0 == UInt8(ascii: ":") }, as: UTF8.self)
    let head = [("{:process ", process), (" :type ", type), (" :f ", function)].flatMap { $0.utf8 + Array($1) }
    // Skip the value of a nemesis (fault injection) event. It is not needed, and may not be valid EDN.
    if process.suffix(7).elementsEqual("nemesis".utf8) { return .event(head + "}".utf8, function: name) }

    let event = head + " :value ".utf8 + value(in: rest) + "}".utf8
    let value = rest.drop { $0 <= 0x20 }
    if value.count < 3, "nil".utf8.starts(with: value) {
      return value.isEmpty ? .short(event, isInvocation: type.count == ":invoke".count, function: name) : .damaged
    }
    return .event(event, function: name)
  }

  /// Whether the rest of a line has a second operation, which was appended to a truncated line.
  private static func containsOperation(_ text: Text) -> Bool {
    var rest = text
    var previous = word(&rest)
    while case let next = word(&rest), !next.isEmpty {
      // Columns are separated by a tab or several spaces, whereas the words inside a value are separated by single
      // spaces.
      let isColumn = rest.first == 9 || rest.starts(with: "  ".utf8) || next.startIndex > previous.endIndex + 1
      if isType(next), isColumn, previous.last.map({ $0 &- 48 < 10 }) == true { return true }
      previous = next
    }
    return false
  }

  private static func isType(_ word: Slice<UnsafeRawBufferPointer>) -> Bool {
    let text = UnsafeRawBufferPointer(rebasing: word)
    return isEqual(text, ":invoke") || isEqual(text, ":ok") || isEqual(text, ":fail") || isEqual(text, ":info")
  }

  /// The word is empty at the end of the line.
  private static func word(_ rest: inout Slice<UnsafeRawBufferPointer>) -> Slice<UnsafeRawBufferPointer> {
    let word = rest.drop { $0 <= 0x20 }.prefix { $0 > 0x20 }
    rest = rest[word.endIndex...]
    return word
  }

  /// Extracts the first EDN value from the text. Any remaining text is appended as an `:error` field.
  private static func value(in text: Slice<UnsafeRawBufferPointer>) -> [UInt8] {
    guard text.contains(where: { $0 > 0x20 }) else { return Array("nil".utf8) }
    let length = EDNText.lengthOfFirstValue(in: UnsafeRawBufferPointer(rebasing: text)) ?? text.count
    let error = text.dropFirst(length).drop { $0 <= 0x20 }.filter { 0x20..<0x7F ~= $0 && !#"\""#.utf8.contains($0) }
    return text.prefix(length) + (error.isEmpty ? [] : Array(#" :error ""#.utf8) + error + [UInt8(ascii: "\"")])
  }
}
