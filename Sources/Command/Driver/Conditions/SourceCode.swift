/// The bytes of a source, for code that quotes or rewrites a run of its words.
struct SourceCode {
  /// The standard operators that bind at least as tightly as `&&`.
  private static let tightOperators: Set<String> = [
    "&&", "==", "!=", "<", "<=", ">", ">=", "+", "-", "*", "/", "%", "??", "!", ".", "?.", "!.", "...", "..<", "&", "|",
    "^", "<<", ">>", "&+", "&-", "&*", "~=",
  ]

  private let tokens: SourceTokens
  private let bytes: [UInt8]
  /// Whether the standard operators may have another precedence.
  private let hasOwnOperators: Bool

  init(_ source: String, hasOwnOperators: Bool) {
    self.hasOwnOperators = hasOwnOperators
    tokens = SourceTokens(source)
    bytes = Array(source.utf8)
  }

  /// The bounds of a string literal are not known, so the neighbouring token stands in for them.
  func start(of words: ArraySlice<SourceWord>) -> Int {
    let first = words[words.startIndex]
    return first.text == SourceWord.string ? end(ofToken: first.token - 1) : tokens.tokens[first.token].offset
  }

  func end(of words: ArraySlice<SourceWord>) -> Int {
    let last = words[words.endIndex - 1]
    return last.text == SourceWord.string ? tokens.tokens[last.token].offset : end(ofToken: last.token)
  }

  private func end(ofToken index: Int) -> Int { tokens.tokens[index].offset + tokens[index].utf8.count }

  func position(of words: ArraySlice<SourceWord>) -> String { tokens.position(of: words[words.startIndex].token) }

  func verbatim(_ words: ArraySlice<SourceWord>) -> String {
    String(decoding: bytes[start(of: words)..<end(of: words)], as: UTF8.self)
  }

  /// The words on one line, without the comments that end a line.
  func text(of words: ArraySlice<SourceWord>) -> String {
    let lines = verbatim(words).split(whereSeparator: \.isNewline).map { line in
      line.replacing(/(^|\s)\/\/[^"]*$/, with: "").replacing(/^\s+|\s+$/, with: "").replacing("\t", with: " ")
    }
    return lines.filter { !$0.isEmpty }.joined(separator: " ")
  }

  func text(inserting insertions: [Int: String]) -> String {
    String(decoding: bytes.indices.flatMap { (insertions[$0] ?? "").utf8 + [bytes[$0]] }, as: UTF8.self)
  }

  /// Whether a source declares one of the standard operators again.
  static func redeclaresOperator(_ source: String) -> Bool {
    source.matches(of: /\boperator\s+([^\s:]+)/).contains { tightOperators.contains(String($0.1)) }
  }

  /// The operands of `&&`, or the whole expression if another operator might bind less tightly.
  func conjuncts(of expression: ArraySlice<SourceWord>) -> [ArraySlice<SourceWord>] {
    let all = operators(in: expression)
    let isLoose = expression.outsideBrackets.contains { [":", "try"].contains(expression[$0].text) }
    guard !hasOwnOperators, !isLoose, all.allSatisfy({ Self.tightOperators.contains($0.text) }) else {
      return [expression]
    }
    let ands = all.filter { $0.text == "&&" }.map(\.index)
    return zip([expression.startIndex] + ands.map { $0 + 2 }, ands + [expression.endIndex]).map { expression[$0..<$1] }
      .filter { !$0.isEmpty }
  }

  /// The operators outside all brackets, with the index of their first character. An optional chain is left out.
  func operators(in words: ArraySlice<SourceWord>) -> [(index: Int, text: String)] {
    func touchesPrevious(_ index: Int) -> Bool {
      index > words.startIndex && end(ofToken: words[index].token - 1) == tokens.tokens[words[index].token].offset
    }
    var found: [(index: Int, text: String)] = []
    for index in words.outsideBrackets where words[index].isOperator {
      if let last = found.last, last.index + last.text.count == index, touchesPrevious(index) {
        found[found.count - 1].text += words[index].text
      } else {
        found.append((index, words[index].text))
      }
    }
    return found.filter { $0.text != "?" || !touchesPrevious($0.index) }
  }
}

extension SourceWord {
  /// An operator of other characters than these is scanned as a word.
  fileprivate var isOperator: Bool {
    text.contains { "/=-+!*%<>&|^~?.".contains($0) || !$0.isASCII && !$0.isLetter && !$0.isNumber }
  }
}

extension ArraySlice<SourceWord> {
  /// The indices outside all brackets, with only the opening one of a pair. Unlike `outline`, this never guesses whether
  /// `<` is a bracket.
  var outsideBrackets: [Int] {
    var found: [Int] = []
    var index = startIndex
    while index < endIndex {
      found.append(index)
      index += self[index].span + 1
    }
    return found
  }

  func parts(separatedBy separator: String) -> [Self] {
    let places = outsideBrackets.filter { self[$0].text == separator }
    return zip([startIndex] + places.map { $0 + 1 }, places + [endIndex]).map { self[$0..<$1] }.filter { !$0.isEmpty }
  }

  var withoutSemicolon: Self { last?.text == ";" ? dropLast() : self }
}
