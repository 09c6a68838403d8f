import DistCheckFormulas

/// A condition in the source: one operand of `&&`, or the whole expression if there is no `&&`.
struct Conjunct: Hashable {
  var range: Range<Int>
  var line: Int
  var column: Int
  var text: String
}

/// The text of a specification, used to show conditions as they are written.
struct SpecificationSource {
  let text: [UInt8]
  private let lineStarts: [Int]

  init(_ text: [UInt8]) {
    self.text = text
    lineStarts = [0] + text.indices.filter { text[$0] == 10 }.map { $0 + 1 }
  }

  func condition(at position: SourcePosition) -> Conjunct? { offset(of: position).flatMap { condition(around: $0) } }

  private func condition(around offset: Int) -> Conjunct? {
    guard let open = unmatched("{", "}", from: offset - 1, by: -1) else { return nil }
    var start = bodyStart(after: open)
    var end = start
    var depth = 0
    var isHead = beginsHead(start)
    // Conditions end at `&&` or at the start of a new statement. Find the one that contains the offset.
    while end < text.count {
      let byte = text[end]
      if depth == 0 && byte == UInt8(ascii: "}") { break }
      // In a `guard` or an `if`, a condition also ends at a comma, an opening brace or `else`.
      if depth == 0, isHead, "{,".utf8.contains(byte) || text[end...].starts(with: " else ".utf8) {
        if end > offset { break }
        isHead = byte == UInt8(ascii: ",")
        if isHead { start = end + 1 }
      }
      if "([{".utf8.contains(byte) { depth += 1 }
      if ")]}".utf8.contains(byte) { depth -= 1 }
      let isAnd = byte == UInt8(ascii: "&") && end + 1 < text.count && text[end + 1] == byte
      if depth == 0, isAnd || byte == 10 && beginsStatement(end + 1) {
        if end > offset { break }
        start = isAnd ? end + 2 : end + 1
        if isAnd { end += 1 } else { isHead = beginsHead(start) }
      }
      end += 1
    }

    while start < end, text[start] == 32 || text[start] == 10 { start += 1 }
    // Skip a case label, as in `case .granted: return …`.
    if begins(start, with: ["case ", "default:"]), let colon = text[start..<end].firstIndex(of: UInt8(ascii: ":")) {
      start = min(end, skippingSpace(colon + 1))
    }
    for word in ["return ", "guard ", "if "] where text[start...].starts(with: word.utf8) { start += word.utf8.count }

    let line = line(of: start)
    let words = words(in: start..<max(start, end))
    return Conjunct(
      range: start..<max(start, end), line: line, column: start - lineStarts[line - 1] + 1,
      text: isHead && isRefused(after: end) ? "!(\(words))" : words)
  }

  /// Whether `{ return false }` follows, in which case the guard requires the opposite of the condition.
  private func isRefused(after end: Int) -> Bool {
    let rest = text[min(end, text.count)...].prefix(200)
    return rest.first == UInt8(ascii: "{") && words(in: rest.indices).hasPrefix("{ return false }")
  }

  func offset(of position: SourcePosition) -> Int? {
    guard lineStarts.indices.contains(position.line - 1), !text.isEmpty else { return nil }
    return min(text.count - 1, lineStarts[position.line - 1] + max(0, position.column - 1))
  }

  /// Lines are numbered from 1.
  func line(of position: Int) -> Int { lineStarts.lastIndex { $0 <= position }! + 1 }

  func words(in range: Range<Int>) -> String {
    String(decoding: text[range], as: UTF8.self).split { $0 == " " || $0 == "\n" }.joined(separator: " ")
  }

  /// The first condition in the guard of the action that begins on a line, or nil if the action has no guard of its
  /// own.
  func guardCondition(after line: Int) -> Conjunct? {
    guard lineStarts.indices.contains(line - 1),
      let open = text[lineStarts[line - 1]...].firstIndex(of: UInt8(ascii: "{"))
    else { return nil }
    // If a closing brace or another action comes first, the closure does not belong to this action.
    let head = String(decoding: text[lineStarts[line - 1]..<open], as: UTF8.self)
    if head.contains("}") || head.split(separator: "Action(", omittingEmptySubsequences: false).count > 2 { return nil }
    // The only closure of a line is its effect.
    let after = unmatched("}", "{", from: open + 1, by: 1).map { skippingSpace($0 + 1) } ?? text.count
    if head.contains("Line(") || head.contains("Receive("), !text[after...].starts(with: "then".utf8) { return nil }
    let start = text[bodyStart(after: open)...].firstIndex { $0 != 32 && $0 != 10 } ?? open
    return condition(around: start)
  }

  func unmatched(_ brackets: String, _ partners: String, from start: Int, by direction: Int) -> Int? {
    var depth = 0
    for index in stride(from: start, to: direction < 0 ? -1 : text.count, by: direction) {
      if partners.utf8.contains(text[index]) { depth += 1 }
      if brackets.utf8.contains(text[index]) { depth -= 1 }
      if depth < 0 { return index }
    }
    return nil
  }

  func skippingSpace(_ start: Int) -> Int { text[start...].firstIndex { $0 != 32 && $0 != 10 } ?? text.count }

  /// The offset at which a closure's body starts, after its parameters.
  func bodyStart(after open: Int) -> Int {
    var end = open + 1
    while end < text.count, !"{}".utf8.contains(text[end]) {
      if text[end...].starts(with: " in".utf8), end + 3 < text.count, text[end + 3] == 32 || text[end + 3] == 10 {
        return end + 3
      }
      if text[end] == 10, end > open + 1, text[open + 1..<end].contains(where: { $0 != 32 && $0 != 10 }) { break }
      end += 1
    }
    return open + 1
  }

  func beginsStatement(_ start: Int) -> Bool {
    begins(start, with: ["return ", "guard ", "if ", "let ", "var ", "for ", "switch ", "case ", "default:", "else "])
  }

  private func beginsHead(_ start: Int) -> Bool { begins(start, with: ["guard ", "if ", "switch "]) }

  private func begins(_ start: Int, with words: [String]) -> Bool {
    let start = skippingSpace(start)
    return words.contains { text[start...].starts(with: $0.utf8) }
  }
}
