/// An error from the compiler, together with the source around it.
///
/// The same message can have several causes, so advice is only given if the source confirms one of them.
struct CompilerMessage {
  let text: Substring
  let code: SourceTokens
  let index: Int

  var quoted: [Substring] { text.matches(of: /'([^']*)'/).map(\.1) }

  /// The tokens on the line of the error, separated by spaces.
  var line: String {
    let row = code.line(of: index)
    let first = (0..<index).last { code.line(of: $0) < row }.map { $0 + 1 } ?? 0
    return (first..<code.tokens.count).prefix { code.line(of: $0) == row }.map { code[$0] }.joined(separator: " ")
  }

  var braces: [Int] { code.braces(around: index) }

  /// The closure that begins at the error, or else the innermost one around it.
  var closure: Int? { code[index] == "{" ? index : braces.first }

  var callee: String? { closure.flatMap(code.callee(ofClosure:)) }

  var isInProgram: Bool { braces.contains { ["Role", "Steps", "Procedure"].contains(code.callee(ofClosure: $0)) } }

  /// The key path that begins at the error, or else the property that is declared there.
  var field: String {
    if code[index] == "\\" {
      let first = code[index + 1] == "." ? index + 1 : index + 2
      let dots = sequence(first: first) { $0 + 2 }.prefix { code[$0] == "." }
      return dots.map { code[$0 + 1] }.joined(separator: ".")
    }

    let sign = (0..<index).last { code[$0] == "=" || code[$0] == ":" }
    return sign.map { code[$0 - 1] } ?? "the field"
  }

  /// The tokens between `func` and the body of the innermost function around the error.
  var signature: Range<Int>? {
    for brace in braces {
      guard let start = (0..<brace).last(where: { ["func", "{", "}"].contains(code[$0]) }) else { continue }
      if code[start] == "func" { return start + 1..<brace }
    }
    return nil
  }

  /// Whether a closure is a guard, a condition or a property, all of which have read-only access to the state.
  func isCondition(_ brace: Int) -> Bool {
    let names = [
      "Always", "AlwaysEventually", "AlwaysPossible", "Assert", "Await", "Check", "Eventually", "EventuallyAlways",
      "Inductive", "LeadsTo", "Sometimes", "Step", "Until",
    ]
    return code.isGuard(brace) || code.callee(ofClosure: brace).map(names.contains) == true
  }
}
