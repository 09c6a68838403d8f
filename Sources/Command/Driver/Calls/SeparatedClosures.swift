/// A version of a source in which Swift type-checks the guards and effects of some actions by themselves.
///
/// A closure with a single expression is solved together with the call around it. If the action's parameters come from
/// a collection, Swift tries the operators of the closure before it knows their types, which can take minutes. A closure
/// with two statements waits for those types, so each gets an empty statement.
///
/// The library's declarations cannot do this. A result builder would, but it cannot accept every effect. Besides, the
/// meaning of a file can depend on the joint inference, so it is changed only in a file that needs it.
///
/// Every line keeps its number. A guard also keeps its columns, by which `--why-not` finds its conditions: the text
/// before it gives up as many spaces as it gains characters.
struct SeparatedClosures {
  private static let beforeGuard: String = "();return"
  private static let afterEffect: String = ";()"

  let text: String
  /// The changed lines, each with its original.
  private let changes: [(line: Substring, original: Substring)]

  /// - Parameter lines: Any line of each slow action. Later actions that choose from a range are changed too.
  init(_ source: String, actionsAt lines: Set<Int>) {
    guard !lines.isEmpty else {
      text = source
      changes = []
      return
    }

    let code = SourceTokens(source)
    let original: [UInt8] = Array(source.utf8)
    var insertions: [Int: String] = [:]
    var removals: Set<Int> = []
    func isChanged(_ call: CallSyntax) -> Bool {
      let own = code.lines(of: call.tokens)
      // The compiler stops at the first slow action, so finding the others one by one would take a run for each.
      let mayBeSlow = call.arguments.contains { $0.form == .range } && lines.contains { $0 < own.lowerBound }
      return mayBeSlow || lines.contains(where: own.contains)
    }

    for call in CallSyntax.all(named: ["Action", "On"], in: [source])[0] where isChanged(call) {
      for closure in call.arguments where closure.isClosure && closure.label != "each" {
        guard let start = Self.endOfParameters(closure.words), let brace = closure.words.last?.token,
          Self.isOneExpression(closure.words[start...].dropFirst().dropLast())
        else { continue }

        if closure.token == call.arguments.last?.token {
          insertions[code.tokens[brace].offset] = Self.afterEffect
        } else {
          let last = code.tokens[closure.words[start].token]
          let end = last.offset + last.text.utf8.count
          let insertion = Self.beforeGuard + (original[end] <= UInt8(ascii: " ") ? "" : " ")
          let spaces = Self.spareSpaces(before: closure.words[start].token, code, original).filter { $0 < end }
          insertions[end] = insertion
          removals.formUnion(spaces.prefix(insertion.count))
        }
      }
    }

    let bytes = original.indices.flatMap { offset -> [UInt8] in
      Array((insertions[offset] ?? "").utf8) + (removals.contains(offset) ? [] : [original[offset]])
    }
    text = String(decoding: bytes, as: UTF8.self)
    changes = zip(Self.lines(of: text), Self.lines(of: source)).filter { $0 != $1 }.map { (line: $0, original: $1) }
  }

  /// The compiler's output, with the lines that it quotes as the user has written them.
  func restored(_ output: String) -> String { changes.reduce(output) { $0.replacing($1.line, with: $1.original) } }

  private static func lines(of text: String) -> [Substring] {
    text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
  }

  /// The index of the word `in`, or of the brace if the closure does not name its parameters.
  private static func endOfParameters(_ closure: ArraySlice<SourceWord>) -> Int? {
    let head = closure.dropFirst().dropLast().statement.outline
    guard head.first?.text != "for" else { return nil }
    return head.first { $0.text == "in" }?.index ?? closure.startIndex
  }

  /// A guard with several statements has a `return`, and Swift separates `if` and `switch` by itself.
  private static func isOneExpression(_ body: ArraySlice<SourceWord>) -> Bool {
    let keywords: Set<String> = ["return", "if", "switch", "guard", "for", "while", "let", "var", "do"]
    return !body.isEmpty && !body.outline.contains { keywords.contains($0.text) }
  }

  /// The offsets of the spaces in a token's line, up to that token, that the code can do without.
  private static func spareSpaces(before index: Int, _ code: SourceTokens, _ bytes: [UInt8]) -> [Int] {
    let space = UInt8(ascii: " ")
    let tokens = code.tokens[...index].reversed().prefix { $0.line == code.line(of: index) }
    let inner = tokens.flatMap { token -> [Int] in
      switch token.text {
      case ",", ":": [token.offset + 1]
      case "{": [token.offset + 1, token.offset - 1]
      default: []
      }
    }
    let lineStart = bytes[..<code.tokens[index].offset].lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    let indentation = bytes[lineStart...].prefix { $0 == space || $0 == UInt8(ascii: "\t") }.indices
    return (inner.filter { $0 >= lineStart && bytes[$0] == space } + indentation).withoutRepetitions
  }
}
