/// A regular expression with named groups.
///
/// Normally one line is matched at a time. To match several lines, an expression must contain `\n`, as in ShiViz.
struct LinePattern {
  private let regex: Regex<AnyRegexOutput>
  /// The number of lines that one match covers.
  let lineCount: Int

  /// Compiles a regular expression.
  ///
  /// - Parameter needsNames: Whether to throw an error if the expression has no named group.
  init(_ text: String, needsNames: Bool) throws(LogError) {
    do { regex = try Regex(text) } catch {
      throw LogError("the pattern \"\(text)\" is not a valid regular expression: \(error)")
    }
    guard !needsNames || text.contains(/\(\?P?[<']\w+[>']/) else {
      throw LogError("the pattern \"\(text)\" has no named group, such as (?<event>\\w+)")
    }
    lineCount = Self.lineFeeds(in: text) + 1
  }

  /// Counts the line feeds that every match must contain. `[^\n]`, `\n?` and `\\n` do not count.
  private static func lineFeeds(in text: String) -> Int {
    var rest = Array(text.utf8)[...]
    var count = 0
    var depth = 0
    while var byte = rest.popFirst() {
      if byte == UInt8(ascii: "[") { depth += 1 }
      if byte == UInt8(ascii: "]") { depth = max(0, depth - 1) }
      if byte == UInt8(ascii: "\\") { byte = rest.popFirst() == UInt8(ascii: "n") ? 10 : 0 }
      if byte == 10, depth == 0, rest.first?.isOne(of: "?*") != true { count += 1 }
    }
    return count
  }

  /// Whether the text consists of two consecutive matches, which suggests that the newline between two events was lost.
  func matchesTwice(_ text: String) -> Bool {
    guard let first = try? regex.firstMatch(in: text), first.range.upperBound < text.endIndex else { return false }
    return (try? regex.wholeMatch(in: String(text[first.range.upperBound...]))) != nil
  }

  /// The groups that have matched; nil if the text does not match.
  func fields(in text: String) -> [TextField]? {
    guard let match = try? regex.firstMatch(in: text) else { return nil }
    return match.output.compactMap { group in
      guard let name = group.name, let value = group.substring else { return nil }
      return (name, .text(Array(value.utf8)))
    }
  }
}
