/// One `--outcome` option, which says what a value in a field means for its operation, as in `info:acked=false`.
package struct OutcomeRule: Hashable, Sendable {
  package enum Meaning: String, CaseIterable, Sendable {
    /// The value says nothing, so the operation keeps its recorded outcome.
    case ok
    case info, fail, absent, mismatch
    /// The operation is a write that requires its key to have no value.
    case ifAbsent = "if-absent"
  }

  /// The pattern for a field that is missing or null.
  static let null: String = "null"

  var meaning: Meaning
  /// The function that the rule is limited to.
  var function: String?
  var field: String
  /// The text of the value, in which `*` stands for one or more characters.
  var pattern: String

  init(_ meaning: Meaning, function: String? = nil, field: String, pattern: String) {
    self.meaning = meaning
    self.function = function
    self.field = field
    self.pattern = pattern
  }

  /// Parses `MEANING:FIELD=VALUE` or `MEANING:FUNCTION:FIELD=VALUE`.
  package init?(_ text: String) {
    guard let sign = text.firstIndex(of: "="), case let parts = text[..<sign].split(separator: ":", maxSplits: 2),
      parts.count > 1, let meaning = Meaning(rawValue: String(parts[0]))
    else { return nil }
    self.init(
      meaning, function: parts.count > 2 ? String(parts[1]) : nil, field: String(parts[parts.count - 1]),
      pattern: String(text[sign...].dropFirst()))
  }

  var option: HistoryGap.Option {
    HistoryGap.Option("--outcome", "\(meaning.rawValue):\(function.map { "\($0):" } ?? "")\(field)=\(pattern)")
  }

  /// - Parameter text: The value, or nil if the field is missing or null.
  static func matches(_ pattern: String, _ text: String?) -> Bool {
    guard let text else { return pattern == null }
    let parts = pattern.utf8.split(separator: UInt8(ascii: "*"), omittingEmptySubsequences: false)
    guard parts.count > 1 else { return pattern == text }

    var rest = Array(text.utf8)[...]
    guard rest.starts(with: parts[0]) else { return false }
    rest = rest.dropFirst(parts[0].count)
    for part in parts.dropFirst().dropLast() {
      guard let start = rest.indices.dropFirst().first(where: { rest[$0...].starts(with: part) }) else { return false }
      rest = rest[(start + part.count)...]
    }
    let last = parts[parts.count - 1]
    return rest.count > last.count && rest.suffix(last.count).elementsEqual(last)
  }
}

extension [OutcomeRule] {
  /// The rule for a value. If several match, the one with the longest pattern wins, and then the last one.
  func rule(for text: String?, in field: String, function: String) -> OutcomeRule? {
    reversed().filter { $0.field == field && $0.function ?? function == function }
      .filter { OutcomeRule.matches($0.pattern, text) }
      .max { $0.pattern.utf8.count { $0 != UInt8(ascii: "*") } < $1.pattern.utf8.count { $0 != UInt8(ascii: "*") } }
  }
}
