extension SourceTokens {
  struct TypeDeclaration {
    let keyword: String
    let name: String
    /// The tokens from the keyword up to the opening brace.
    let header: Range<Int>
    /// The tokens of the body that are outside any nested braces and parentheses.
    let body: [Int]
  }

  /// The only struct or enum with a name. The name can be qualified as in a compiler message: `Lock<n>.State`.
  func type(named qualified: Substring) -> TypeDeclaration? {
    guard let name = qualified.wholeMatch(of: /(?:\w+(?:<[^<>]*>)?\.)*(\w+)(?:<[^<>]*>)?/)?.1 else { return nil }
    let starts = occurrences(of: "struct", String(name)) + occurrences(of: "enum", String(name))
    return starts.count == 1 ? type(at: starts[0]) : nil
  }

  func type(at start: Int) -> TypeDeclaration? {
    guard ["struct", "enum"].contains(self[start]), let brace = tokens[start...].firstIndex(where: { $0.text == "{" }),
      let end = partners[brace]
    else { return nil }

    return TypeDeclaration(
      keyword: self[start], name: self[start + 1], header: start..<brace, body: body(of: start..<end))
  }

  func type(around index: Int) -> TypeDeclaration? {
    let braces = braces(around: index)
    return (0..<index).reversed().lazy.compactMap(type(at:)).first { braces.contains($0.header.upperBound) }
  }

  func members(of type: TypeDeclaration) -> [String] {
    type.body.filter { ["var", "let", "func", "case", ","].contains(self[$0 - 1]) }.map { self[$0] }
  }

  /// The tokens of each declaration that begins with a keyword, up to its closing brace.
  func declarations(with keyword: String) -> [Range<Int>] {
    occurrences(of: keyword).compactMap { start in
      guard self[start - 1] != ".", let brace = tokens[start...].firstIndex(where: { $0.text == "{" }) else {
        return nil
      }
      return partners[brace].map { start..<$0 }
    }
  }

  var extensions: [Range<Int>] { declarations(with: "extension") }

  private func body(of declaration: Range<Int>) -> [Int] {
    guard let brace = partners[declaration.upperBound] else { return [] }
    return outerIndices(from: brace + 1, to: declaration.upperBound)
  }

  func memberNames(in declaration: Range<Int>) -> [String] {
    body(of: declaration).filter { ["var", "let", "func", "associatedtype", "typealias"].contains(self[$0 - 1]) }
      .map { self[$0] }
  }

  func hasUnnamedMember(in declaration: Range<Int>) -> Bool {
    body(of: declaration).contains {
      ["init", "subscript"].contains(self[$0]) || self[$0] == "func" && !isWord($0 + 1)
    }
  }

  func isDeclaredType(at index: Int) -> Bool {
    ["struct", "enum", "class", "actor", "typealias"].contains(self[index - 1])
  }

  /// The stored properties that keep Swift from synthesising `init()`.
  func fieldsWithoutDefaults(in type: TypeDeclaration) -> [(index: Int, type: String)] {
    type.body.compactMap { start in
      guard ["var", "let"].contains(self[start]), self[start - 1] != "static", self[start + 2] == ":" else {
        return nil
      }

      let row = line(of: start)
      let rest = ((start + 3)..<tokens.count).prefix {
        line(of: $0) == row && ![";", "}", "{", "="].contains(self[$0])
      }
      let annotation = rest.map { [":", ","].contains(self[$0]) ? self[$0] + " " : self[$0] }.joined()
      if ["=", "{"].contains(self[rest.upperBound]) || self[start] == "var" && annotation.hasSuffix("?") { return nil }
      return (start + 1, annotation)
    }
  }
}
