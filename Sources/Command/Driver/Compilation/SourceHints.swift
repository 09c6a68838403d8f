/// Hints about code that compiles, but does not do what its author expects.
package enum SourceHints {
  /// A hint for each `var initial: State`. Swift does not match it with the protocol's requirement, so the search would
  /// start from the defaults of the fields.
  static func ignoredInitialStates(in source: String, path: String) -> [String] {
    guard source[...].has("initial: State") else { return [] }

    let code = SourceTokens(source)
    return code.occurrences(of: "var", "initial", ":", "State", "{").compactMap { index in
      guard let type = code.type(around: index), type.body.contains(index),
        type.header.contains(where: { code[$0] == "Specification" })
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

  /// The line that declares a field of an identity type, and the declaration of an optional to take its place.
  package static func optionalDeclaration(of field: String, in file: SpecificationFile) -> (
    path: String, line: Int, text: String
  )? {
    let declaration =
      /\s*((?:@\w+ +)*var +(\w+))(?: *: *([\w.<>, ]+?) *= *[^\n,;{}]+| *= *([\w.]+)\(\w+\)) *(?:\/\/.*)?/
    let found = file.sources.flatMap { source in
      source.source.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated().compactMap {
        index, line -> (path: String, line: Int, text: String)? in
        guard let match = line.wholeMatch(of: declaration), match.2 == field, let type = match.3 ?? match.4 else {
          return nil
        }
        return (source.path, index + 1, "\(match.1): \(type.hasSuffix("?") ? type : type + "?") = nil")
      }
    }
    return found.count == 1 ? found[0] : nil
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
