import DistCheckJSON
import DistCheckLogs
import DistCheckMessages
import DistCheckRuntime
import DistCheckSystem

package typealias Finding = DriveReport.Finding

/// Why a run ends before its last step.
package enum Halt: Error {
  case found(Finding)
  /// The run has left what the specification can follow.
  case outOfBounds(String)
  case stopped
  /// All work has to end.
  case failed(Event.Failure)

  static func malformed(_ reason: String) -> Halt { .found(Finding(malformed: reason)) }
}

/// The last line that a driver has written, as tokens. A value is the index of its token.
final class Reply {
  @exclusivity(unchecked) private var bytes: UnsafeRawBufferPointer = .init(start: nil, count: 0)
  @exclusivity(unchecked) private var text: JSONText = JSONText()
  @exclusivity(unchecked) private(set) var fields: Fields = Fields()

  /// The tokens of the reply's members; nil if absent, `null` or `false`. `other` is the key of an unknown member.
  struct Fields { var state, steps, refused, error, action, args, refuses, lines, other: Int? }

  /// - Parameter line: Bytes that have to stay valid until the next call.
  func read(_ line: UnsafeRawBufferPointer) throws(Halt) {
    (bytes, fields) = (line, Fields())
    guard (try? text.parse(line)) != nil, kind(0) == .object else {
      throw .malformed(
        "\(JSON.string(String(decoding: line.prefix(120), as: UTF8.self))) is no JSON object; print other text to standard error"
      )
    }
    for key in children(0) {
      let value: Int? = kind(key + 1) == .null || kind(key + 1) == .boolean && isText(key + 1, "false") ? nil : key + 1
      switch true {
      case isText(key, "state"): fields.state = value
      case isText(key, "steps"): fields.steps = value
      case isText(key, "refused"): fields.refused = value
      case isText(key, "error"): fields.error = value
      case isText(key, "action"): fields.action = value
      case isText(key, "args"): fields.args = value
      case isText(key, "refuses"): fields.refuses = value
      case isText(key, "lines"): fields.lines = value
      default: fields.other = key
      }
    }
  }

  var hash: UInt64 { fnv1a(bytes) }

  func kind(_ value: Int) -> JSONText.Kind { text.tokens[value].kind }
  /// The token behind a value and its contents.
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

  func json(_ value: Int) -> JSON {
    kind(value) == .string || kind(value) == .escapedString
      ? .string(string(value)) : JSON(parsing: string(value)) ?? .null
  }

  /// Whether a value contains anything besides empty objects.
  func saysSomething(_ value: Int) -> Bool {
    switch kind(value) {
    case .object: children(value).contains { saysSomething($0 + 1) }
    case .array: next(value) == value + 1 || children(value).contains(where: saysSomething)
    default: true
    }
  }

  /// Some languages write 1 as 1.0.
  func integer(_ value: Int) -> Int? {
    kind(value) == .integer
      ? decimalInteger(source(value))
      : kind(value) == .number ? Double(string(value)).flatMap { Int(exactly: $0) } : nil
  }

  /// The elements of an array, or the keys of an object. The value of a key is the next token.
  func children(_ value: Int) -> Children {
    Children(reply: self, current: value + 1, end: next(value), gap: kind(value) == .object ? 1 : 0)
  }

  struct Children: Sequence, IteratorProtocol {
    let reply: Reply
    var current: Int
    let (end, gap): (Int, Int)

    mutating func next() -> Int? {
      guard current < end else { return nil }
      defer { current = reply.next(current + gap) }
      return current
    }
  }
}
