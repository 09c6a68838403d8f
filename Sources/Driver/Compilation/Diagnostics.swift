/// What the compiler says about a specification, as the user is to see it.
enum Diagnostics {
  /// Leaves out what is about the generated file and what only follows from another error.
  ///
  /// A diagnostic begins with `path:line:column:` and goes on until the next one does.
  ///
  /// - Parameter sources: Each file as the user named it, and as the compiler got it.
  static func filter(_ text: String, sources: [(path: String, compiled: String)], generated: String) -> String {
    if text.isEmpty { return "" }
    let all = text.split(separator: "\n", omittingEmptySubsequences: false)
    // Next to a name that does not exist, the type of `.case` is unknown.
    let follows = "cannot infer contextual base"
    func location(_ line: Substring, follows isFollowing: Bool) -> Substring? {
      guard let head = line.firstMatch(of: /^(\S.*?:\d+):\d+: error: (.*)/) else { return nil }
      return head.output.2.hasPrefix(follows) == isFollowing ? head.output.1 : nil
    }
    let wrong = Set(all.compactMap { location($0, follows: false) })
    var keeps = true
    var lines: [Substring] = []
    for line in all {
      let source = sources.first { line.hasPrefix("\($0.compiled):") }
      if let head = line.firstMatch(of: /^\S.*?:\d+:\d+: (error|warning|note|remark):/) {
        // A note on a declaration of this library helps nobody who does not know its source.
        let isExplained = location(line, follows: true).map(wrong.contains) ?? false
        keeps =
          !line.hasPrefix(generated) && !isExplained
          && (source != nil || head.output.1 != "note" || !line.hasPrefix("/"))
      }
      guard keeps else { continue }
      lines.append(source.map { $0.path + line.dropFirst($0.compiled.count) } ?? line)
    }
    while lines.last?.isEmpty == true { lines.removeLast() }
    return lines.joined(separator: "\n")
  }
}
