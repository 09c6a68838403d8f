/// Hints about code that compiles, but does not do what its author expects.
package enum SourceHints {
  /// A hint for each nondeterministic call, whose result depends on something other than the state.
  ///
  /// A search only notices such a call if two evaluations happen to differ, and it cannot tell the call's line.
  static func nondeterminism(in source: String, path: String) -> [String] {
    let words: [StaticString] = [".random", ".shuffle", "Date", "UUID"]
    guard words.contains(where: source[...].has) else { return [] }

    let code = SourceTokens(source)
    return code.tokens.indices.compactMap { index in
      guard let advice = advice(at: index, in: code) else { return nil }

      let keywords = ["func", "case", "struct", "enum", "class", "typealias"]
      let isOwn = keywords.contains { !code.occurrences(of: $0, code[index]).isEmpty }
      return isOwn ? nil : "\(path):\(code.line(of: index)): \(advice)"
    }
  }

  private static func advice(at index: Int, in code: SourceTokens) -> String? {
    let name = code[index]
    let isMember = code[index - 1] == "."
    let isPlainCall = code[index + 1] == "(" && code[index + 2] == ")"

    func choice(_ call: String, _ parameter: String, _ value: String) -> String {
      "\(call) gives the checker only one of the possible results; to check them all, make the choice a parameter of "
        + "the step: Action(\"name\", \(parameter)) { s, \(value) in … }"
    }

    switch name {
    case "randomElement", "shuffled", "shuffle":
      guard isMember && isPlainCall else { return nil }
      let field = code[index - 4] == "s" && code[index - 3] == "." ? code[index - 2] : "collection"
      return choice("\(name)()", "each: \\.\(field)", name == "randomElement" ? "element" : "next")
    case "random" where isMember && isPlainCall && code[index - 2] == "Bool":
      return choice("Bool.random()", "for: Bool.self", "choice")
    case "random" where isMember && code[index + 2] == "in":
      guard code[index + 1] == "(", let end = code.partners[index + 1] else { return nil }
      // A generator that is stored in the state is deterministic.
      let range = (index..<end).dropFirst(4).map { code[$0] }
      if range.contains("using") { return nil }

      let isLiteral = range.joined().wholeMatch(of: /-?\d+\.\.[.<]\d+/) != nil
      return choice("random(in:)", "for: \(isLiteral ? range.joined() : "0..<n")", "number")
    case "Date" where isPlainCall || code[index + 1] == "." && code[index + 2] == "now":
      return "a step must not depend on the real clock; if it needs the time, add var now = 0 to the "
        + "state, and advance it with Action(\"tick\") { s in s.now < 3 } then: { s in s.now += 1 }"
    case "UUID" where isPlainCall:
      return "UUID() makes a specification nondeterministic; add var nextID = 0 to the state, and write "
        + "let id = s.nextID; s.nextID += 1"
    default: return nil
    }
  }

  /// A hint for each `var initial: State`. Swift does not match it with the protocol's requirement, so the search would
  /// start from the defaults of the fields.
  static func ignoredInitialStates(in source: String, path: String) -> [String] {
    guard source[...].has("initial: State") else { return [] }

    let code = SourceTokens(source)
    return code.occurrences(of: "var", "initial", ":", "State", "{").compactMap { index in
      guard let type = code.type(around: index), type.body.contains(index),
        type.header.contains(where: { ["Specification", "ValueSpecification"].contains(code[$0]) })
      else { return nil }
      return "\(path):\(code.line(of: index)): this initial state is ignored, because it has the wrong type; write "
        + "var initial: Initial<State> { State(…) }"
    }
  }

  /// The hint for a file that declares interchangeable identities, but has no model that makes use of them.
  package static func unusedSymmetry(in file: SpecificationFile) -> String? {
    guard let part = file.parts.first(where: { $0.source[...].has("var interchangeable") }),
      !file.sources.contains(where: { $0.source[...].has(".symmetric(") })
    else { return nil }

    let code = SourceTokens(part.source)
    return code.occurrences(of: "var", "interchangeable").first.map {
      "\(part.path):\(code.line(of: $0)): interchangeable alone does not turn on symmetry reduction; "
        + "add .symmetric() to a model, or pass --symmetry"
    }
  }

  /// Whether some type has its own `==`, but leaves `hash(into:)` to the compiler. Such a type can be found in a set or
  /// not, depending on the set's seed.
  static func definesEqualityWithoutHash(_ sources: [String]) -> Bool {
    var withEquality: Set<String> = []
    var withHash: Set<String> = []
    for code in sources.map({ SourceTokens($0) }) {
      withEquality.formUnion(code.occurrences(of: "func", "=", "=").map(code.type(declaring:)))
      withHash.formUnion(code.occurrences(of: "func", "hash", "(", "into").map(code.type(declaring:)))
    }
    return !withEquality.isSubset(of: withHash)
  }
}

extension SourceTokens {
  /// The name of the type that declares the method at an index. For a global operator, this is the type of its first
  /// parameter.
  fileprivate func type(declaring index: Int) -> String {
    let keywords: Set<String> = ["struct", "enum", "class", "extension"]
    let before: Int? =
      if let brace = braces(around: index).first {
        (0..<brace).last { keywords.contains(self[$0]) }
      } else {
        tokens.indices[index...].first { self[$0] == ":" }
      }
    guard var name = before.map({ $0 + 1 }) else { return "" }
    while self[name + 1] == "." { name += 2 }
    return self[name]
  }
}
