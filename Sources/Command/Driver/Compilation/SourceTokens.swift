/// The tokens of a source file. Hints use them to examine the code around an error.
struct SourceTokens {
  struct Token {
    let text: String
    /// The offset of the token's first byte.
    let offset: Int
    /// The first line is 1.
    var line: Int = 1
  }

  private(set) var tokens: [Token] = []
  /// Maps the index of each parenthesis or brace to the index of the matching one.
  private(set) var partners: [Int: Int] = [:]
  private let lineStarts: [Int]

  init(_ source: String) { self.init(source, readsInterpolations: false) }

  init(_ source: String, readsInterpolations: Bool) {
    var starts: [Int] = [0]
    var offset = 0
    for byte in source.utf8 {
      offset += 1
      if byte == UInt8(ascii: "\n") { starts.append(offset) }
    }
    lineStarts = starts

    var scanner = SourceScanner(source, readsInterpolations: readsInterpolations)
    var openers: [Int] = []
    while let scanned = scanner.next() {
      var token =
        switch scanned {
        case .word(let range): Token(text: scanner.text(range), offset: range.lowerBound)
        case .sign(let sign): Token(text: String(UnicodeScalar(sign)), offset: scanner.offset - 1)
        }
      token.line = tokens.last?.line ?? 1
      while token.line < starts.count && starts[token.line] <= token.offset { token.line += 1 }
      if token.text == "(" || token.text == "{" { openers.append(tokens.count) }
      if token.text == ")" || token.text == "}", let opener = openers.popLast() {
        partners[opener] = tokens.count
        partners[tokens.count] = opener
      }
      tokens.append(token)
    }
  }

  /// The text of a token, which is empty beyond either end of the file.
  subscript(index: Int) -> String { tokens.indices.contains(index) ? tokens[index].text : "" }

  /// Whether a token is a name, a keyword or a number.
  func isWord(_ index: Int) -> Bool {
    self[index].first.map { $0.isLetter || $0.isNumber || $0 == "_" || !$0.isASCII } ?? false
  }

  func line(of index: Int) -> Int { tokens[index].line }

  func lines(of indices: ClosedRange<Int>) -> ClosedRange<Int> {
    line(of: indices.lowerBound)...line(of: indices.upperBound)
  }

  /// The line and the column of a token, as a diagnostic writes them.
  func position(of index: Int) -> String {
    "\(line(of: index)):\(tokens[index].offset - lineStarts[line(of: index) - 1] + 1)"
  }

  /// Whether a token is the first in its line, or lies beyond the end of the file.
  func startsLine(_ index: Int) -> Bool {
    guard tokens.indices.contains(index), index > 0 else { return true }
    return tokens[index].line > tokens[index - 1].line
  }

  func index(line: Int, column: Int) -> Int? {
    guard lineStarts.indices.contains(line - 1) else { return nil }
    return tokens.lastIndex { $0.offset < lineStarts[line - 1] + column }
  }

  /// The indices before `end`, without those that follow an opening parenthesis or brace up to its partner.
  func outerIndices(from start: Int, to end: Int) -> [Int] {
    var indices: [Int] = []
    var index = start
    while index < end {
      indices.append(index)
      let partner: Int = partners[index] ?? index
      index = max(index, partner) + 1
    }
    return indices
  }

  /// The indices at which a sequence of tokens begins.
  func occurrences(of texts: String...) -> [Int] {
    tokens.indices.filter { start in
      self[start] == texts[0] && texts.indices.allSatisfy { self[start + $0] == texts[$0] }
    }
  }

  /// The opening braces around a token, innermost first.
  func braces(around index: Int) -> [Int] {
    (0..<index).reversed().filter { self[$0] == "{" && (partners[$0] ?? 0) > index }
  }

  /// The name of the call that a trailing closure belongs to, such as `Action`.
  func callee(ofClosure brace: Int) -> String? {
    var first = brace
    while self[first - 1] == ":", self[first - 3] == "}", let earlier = partners[first - 3] { first = earlier }
    guard self[first - 1] == ")", let opener = partners[first - 1] else { return nil }
    return self[opener - 1]
  }

  /// The tokens between the brace of a closure and its `in`. Nil if the closure does not name its parameters.
  func parameters(ofClosure brace: Int) -> Range<Int>? {
    var last = brace + 1
    if self[last] == "(" { last = partners[last] ?? last }
    while self[last + 1] == "," { last += 2 }
    return self[last + 1] == "in" ? brace + 1..<last + 1 : nil
  }

  /// The byte offsets of the code in the effect of each `Action` and `On`.
  var effects: [Range<Int>] {
    occurrences(of: "{").compactMap { brace in
      guard ["Action", "On"].contains(callee(ofClosure: brace)), let end = partners[brace],
        self[end + 1] != "then", self[end + 2] != ":", let parameters = parameters(ofClosure: brace),
        parameters.upperBound + 1 < end
      else { return nil }
      return tokens[parameters.upperBound].offset + "in".utf8.count..<tokens[end].offset
    }
  }

  func isGuard(_ brace: Int) -> Bool {
    guard let end = partners[brace], self[end + 1] == "then" else { return false }
    return ["Action", "On", "Line", "Receive"].contains(callee(ofClosure: brace))
  }
}
