import DistCheckJSON
import DistCheckLogs
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckSystem

package typealias Finding = DriveReport.Finding

/// Why a run ends before its last step.
package enum Halt: Error {
  case found(Finding)
  /// The implementation has exceeded the bounds of the model, such as its state constraint.
  case outOfBounds(String)
  /// The specification cannot follow the run any further, and the last reply could not be compared.
  case unchecked(String)
  case stopped
  /// An error that ends the whole campaign.
  case failed(Event.Failure)

  static func malformed(_ reason: String) -> Halt { .found(Finding(malformed: reason)) }
}

/// The driver's last line, parsed into tokens. A JSON value is represented by the index of its token.
final class Reply {
  @exclusivity(unchecked) private var bytes: UnsafeRawBufferPointer = .init(start: nil, count: 0)
  @exclusivity(unchecked) private var text: JSONText = JSONText()
  @exclusivity(unchecked) private(set) var fields: Fields = Fields()

  /// The reply's `note` and `result` fields, formatted for display in a trace.
  @exclusivity(unchecked) var notes: [String] = []
  /// Whether the first reply had the keys `error` and `refused`. If so, the driver's serializer is assumed to write
  /// these keys in every reply, even when their values are empty.
  @exclusivity(unchecked) private var usualKeys: (error: Bool, refused: Bool)?

  /// The token of each member of the reply, or nil if the member is absent or has a serializer's zero value. `other` is
  /// the key of an unknown member.
  struct Fields {
    var state, steps, refused, error, action, args, refuses, lines, result, note, partial, other: Int?
    /// Whether the reply has the key `steps`, even if the list is empty.
    var hasSteps: Bool = false
  }

  /// The bytes of `line` have to stay valid until the next call.
  func read(_ line: UnsafeRawBufferPointer) throws(Halt) {
    bytes = line
    fields = Fields()
    guard (try? text.parse(line)) != nil, kind(0) == .object else {
      throw .malformed(
        "\(JSON.string(String(decoding: line.prefix(120), as: UTF8.self))) is not a JSON object; "
          + "print other text to standard error"
      )
    }

    let usual = usualKeys ?? (member("error", of: 0) != nil, member("refused", of: 0) != nil)
    usualKeys = usual
    for key in children(0) {
      let value: Int? = kind(key + 1) == .null || kind(key + 1) == .boolean && isText(key + 1, "false") ? nil : key + 1
      let filled = value.flatMap { isEmpty($0) ? nil : $0 }
      // Keep empty strings, because an exception without a message is reported as `"error": ""`.
      let text = kind(key + 1) == .string ? value : filled
      switch true {
      case isText(key, "state"): fields.state = filled
      case isText(key, "steps"):
        fields.steps = filled
        fields.hasSteps = true
      case isText(key, "refused"): fields.refused = usual.refused || member("error", of: 0) != nil ? filled : text
      case isText(key, "error"): fields.error = usual.error || next(0) > 3 ? filled : text
      case isText(key, "action"): fields.action = filled
      case isText(key, "args"): fields.args = filled
      case isText(key, "refuses"): fields.refuses = filled
      case isText(key, "lines"): fields.lines = value
      case isText(key, "result"): fields.result = kind(key + 1) == .null ? nil : key + 1
      case isText(key, "note"): fields.note = filled
      case isText(key, "partial"): fields.partial = isText(key + 1, "false") ? nil : filled
      default: fields.other = key
      }
    }

    if let note = fields.note { notes.append(String(string(note).prefix(300)).visible()) }
    if let result = fields.result { notes.append("returns \(json(result).brief)") }
  }

  private func isEmpty(_ value: Int) -> Bool {
    kind(value) == .array
      ? next(value) == value + 1 : source(value).isEmpty || kind(value) == .integer && isText(value, "0")
  }

  func member(_ name: StaticString, of value: Int) -> Int? {
    kind(value) == .object ? children(value).first { isText($0, name) }.map { $0 + 1 } : nil
  }

  func isLarge(_ value: Int) -> Bool {
    (kind(value) == .integer || kind(value) == .number) && decimalInteger(source(value)) == nil
      && source(value).dropFirst().allSatisfy { 48...57 ~= $0 }
  }

  var hash: UInt64 { fnv1a(bytes) }

  func kind(_ value: Int) -> JSONText.Kind { text.tokens[value].kind }
  /// The index of the first token after a value and its contents.
  func next(_ value: Int) -> Int { Int(text.tokens[value].next) }

  /// The bytes of a value, without the quotes of a string.
  func source(_ value: Int) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(rebasing: bytes[Int(text.tokens[value].start)..<Int(text.tokens[value].end)])
  }

  func isText(_ value: Int, _ expected: StaticString) -> Bool {
    source(value).count == expected.utf8CodeUnitCount
      && memcmp(source(value).baseAddress!, expected.utf8Start, expected.utf8CodeUnitCount) == 0
  }

  func string(_ value: Int) -> String {
    kind(value) == .escapedString ? unescaped(source(value)) : String(decoding: source(value), as: UTF8.self)
  }

  /// An integer that is too large for `Int` becomes a string, which keeps its digits.
  func json(_ value: Int) -> JSON {
    switch kind(value) {
    case .array: .array(children(value).map(json))
    case .object: .object(children(value).map { JSON.Member(key: string($0), value: json($0 + 1)) })
    case .string, .escapedString: .string(string(value))
    default: isLarge(value) ? .string(string(value)) : JSON(parsing: string(value)) ?? .null
    }
  }

  /// Whether a value contains anything besides empty objects.
  func saysSomething(_ value: Int) -> Bool {
    switch kind(value) {
    case .object: children(value).contains { saysSomething($0 + 1) }
    case .array: next(value) == value + 1 || children(value).contains(where: saysSomething)
    default: true
    }
  }

  /// Accepts 1.0, because some languages write 1 that way.
  func integer(_ value: Int) -> Int? {
    switch kind(value) {
    case .integer: return decimalInteger(source(value))
    case .number where !isLarge(value): return Double(string(value)).flatMap { Int(exactly: $0) }
    default: return nil
    }
  }

  /// The elements of an array, or the keys of an object. The value of a key is the next token.
  func children(_ value: Int) -> Children {
    Children(reply: self, current: value + 1, end: next(value), gap: kind(value) == .object ? 1 : 0)
  }

  struct Children: Sequence, IteratorProtocol {
    let reply: Reply
    var current: Int
    let end: Int
    let gap: Int

    mutating func next() -> Int? {
      guard current < end else { return nil }
      defer { current = reply.next(current + gap) }
      return current
    }
  }
}
