/// A key path with a subscript, where a construct needs a stored property of the state.
///
/// Swift 6.3 crashes on a key path through the subscript of a bounded type, so the compiler must never see one.
enum UnusableKeyPath {
  static let message: String = "this key path has a subscript, but must name a stored property of the state"

  /// The first token of each such key path, for each source.
  static func all(in sources: [String]) -> [[Int]] {
    let maps = Set(sources.flatMap(fieldsWithBoundedTypes))
    return CallSyntax.all(named: ["Action", "On", "Line", "Receive"], in: sources).map { calls in
      calls.flatMap(\.arguments).filter { argument in
        guard argument.form == .keyPath, let bracket = argument.words.firstIndex(where: { $0.text == "[" }) else {
          return false
        }
        // `each:` also takes a part of a Swift collection.
        return argument.label != "each" || maps.contains(argument.words[bracket - 1].text)
      }.map(\.token)
    }
  }

  /// The names in declarations such as `var inbox = Node.Map(…)` and `var inbox: Node.Map<Inbox>`.
  private static func fieldsWithBoundedTypes(in source: String) -> [String] {
    let code = SourceTokens(source)
    guard !code.declares("Map") else { return [] }
    return code.occurrences(of: "var").compactMap { start in
      let path = (start + 3..<code.tokens.count).prefix { code.isWord($0) && !code.startsLine($0) || code[$0] == "." }
      return [":", "="].contains(code[start + 2]) && path.last.map { code[$0] } == "Map" ? code[start + 1] : nil
    }
  }
}
