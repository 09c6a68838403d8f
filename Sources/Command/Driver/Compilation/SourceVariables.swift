/// The variables that a source declares, and whether a step could change one that is outside the state.
///
/// Testing for such changes takes time, so the test is skipped if the source shows no way to make them.
struct SourceVariables {
  struct Declaration: Equatable {
    /// The name of the enclosing type, or an empty string for a global.
    let type: String
    let name: String
    let index: Int
  }

  /// The code between a pair of braces.
  private struct Scope {
    /// The name of the type, if this is the body of one.
    let type: String?
    /// The index of the first token after the latest brace.
    var start: Int
    /// The number of open parentheses and brackets.
    var depth: Int = 0
    /// Whether a closure in this scope can capture a local variable.
    var seesLocalVariable: Bool = false
  }

  /// In Swift 6, a global can only change with the help of one of these words. They also cover mutable objects.
  private static let wordsOfSharing: Set<String> = ["nonisolated", "unchecked", "class", "Mutex", "Atomic"]
  private static let prefixesOfReferences: [String] = ["UnsafeMutable", "NS", "ManagedBuffer"]
  private static let typeKeywords: Set<String> = ["struct", "enum", "class", "actor", "extension", "protocol"]
  /// The closures of these declarations outlive the scope in which they are written.
  private static let escapingCallees: Set<String> = [
    "Action", "On", "Role", "Line", "Serve", "Always", "Sometimes", "Step", "Model", "Refines",
  ]

  private let code: SourceTokens
  /// The properties of types, and the globals.
  private(set) var declarations: [Declaration] = []
  /// Whether there is a global or a static constant.
  private(set) var hasGlobals: Bool = false
  /// Whether there is a global that can change, a reference, or a local variable that steps could capture.
  private(set) var mayShareState: Bool = false

  init(in source: String) {
    code = SourceTokens(source)
    var scopes = [Scope(type: "", start: 0)]

    for (index, token) in code.tokens.enumerated() {
      let last = scopes.count - 1
      switch token.text {
      case "{":
        let type = typeName(inHeader: scopes[last].start..<index)
        if code[index - 1] == "return" && scopes[last].seesLocalVariable { mayShareState = true }
        scopes.append(
          Scope(type: type, start: index + 1, seesLocalVariable: type == nil && scopes[last].seesLocalVariable))
      case "}" where last > 0:
        scopes.removeLast()
        scopes[last - 1].start = index + 1
      case "(", "[": scopes[last].depth += 1
      case ")", "]": scopes[last].depth -= 1
      case "var" where scopes[last].type == nil: scopes[last].seesLocalVariable = true
      case "var", "let", ",": noteDeclaration(after: index, in: scopes[last])
      default: if sharesState(at: index, in: scopes[last]) { mayShareState = true }
      }
    }
  }

  func line(of declaration: Declaration) -> Int { code.line(of: declaration.index) }

  private func typeName(inHeader header: Range<Int>) -> String? {
    guard let keyword = header.last(where: { Self.typeKeywords.contains(code[$0]) }),
      !(keyword..<header.upperBound).contains(where: { ["func", "var", "init"].contains(code[$0]) })
    else { return nil }

    var name = keyword + 1
    while code[name + 1] == "." { name += 2 }
    return code[name]
  }

  private mutating func noteDeclaration(after index: Int, in scope: Scope) {
    // The integer generic parameters of a type are declared with `let` too.
    guard let type = scope.type, scope.depth == 0, ["=", ":"].contains(code[index + 2]),
      code[index] == "," || !["<", ","].contains(code[index - 1])
    else { return }

    declarations.append(Declaration(type: type, name: code[index + 1], index: index + 1))
    if code[index] == "let" && (type.isEmpty || code[index - 1] == "static") { hasGlobals = true }
  }

  private func sharesState(at index: Int, in scope: Scope) -> Bool {
    let word = code[index]
    if Self.wordsOfSharing.contains(word) || Self.prefixesOfReferences.contains(where: word.hasPrefix) { return true }
    return scope.seesLocalVariable && code[index + 1] == "(" && Self.escapingCallees.contains(word)
  }
}
