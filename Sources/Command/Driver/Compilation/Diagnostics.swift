import DistCheckReporting

enum Diagnostics {
  static func isTooComplex(_ text: some StringProtocol) -> Bool { text.contains("in reasonable time") }

  static func hasSyntaxError(_ text: String) -> Bool {
    text.contains(/:\d+: error: (?:expected |consecutive statements|unterminated |extraneous '\}')/)
  }

  /// Whether the type checker may have reported a symptom, and not the mistake. See `IsolatedStatements`.
  static func mayHideCause(_ text: String) -> Bool {
    let messages = text.matches(of: /:\d+: error: (.*)/).map(\.1)
    let vague = /'let' constant|^no exact matches|ambiguous|^failed to produce diagnostic/
    return messages.contains { $0.contains(vague) || isConsequence($0) }
  }

  /// The errors that have a source location, each of them once.
  static func errors(in text: String) -> [CompileError] {
    // The package manager asks the compiler for colours.
    let lines = text.replacing(/\e\[[0-9;]*m/, with: "").split(whereSeparator: \.isNewline)
    var seen: Set<CompileError> = []
    return lines.compactMap { line in
      // The source lines that the compiler quotes begin with spaces, or with their number and a bar.
      guard let (_, file, row, message) = line.wholeMatch(of: /(?!\d+ \|)(\S.*?):(\d+):\d+: error: (.*)/)?.output,
        let number = Int(row)
      else { return nil }

      let error = CompileError(file: String(file), line: number, message: String(message))
      return seen.insert(error).inserted ? error : nil
    }
  }

  /// Removes diagnostics about the generated file, and errors that are only consequences of other errors.
  ///
  /// A diagnostic begins with `path:line:column:`, and continues until the next one begins.
  ///
  /// - Parameter sources: For each file, the path that the user gave and the path that was passed to the compiler.
  static func filter(_ text: String, sources: [(path: String, compiled: String)], generated: String) -> String {
    if text.isEmpty { return "" }
    let all = text.split(separator: "\n", omittingEmptySubsequences: false)
    let error = /^(\S.*?:\d+):\d+: error: (.*)/
    let errors = all.compactMap { $0.firstMatch(of: error)?.output }
    let hasCause = errors.contains { !isConsequence($0.2) && !$0.1.hasPrefix(generated) }

    var reported: Set<Substring> = []
    /// Whether a line is the first error of its source line, and not just a consequence of another error.
    func isWorthShowing(_ line: Substring) -> Bool {
      guard let (_, location, message) = line.firstMatch(of: error)?.output else { return true }
      return !(hasCause && isConsequence(message)) && reported.insert(location).inserted
    }

    var keeps = true
    var keepsNotes = true
    var lines: [Substring] = []
    for line in all {
      let source = sources.first { line.hasPrefix("\($0.compiled):") }
      if let head = line.firstMatch(of: /^\S.*?:\d+:\d+: (error|warning|note|remark):/) {
        if head.output.1 != "note" { keepsNotes = !line.hasPrefix(generated) && isWorthShowing(line) }
        // A note about a declaration in the library is no help to someone who does not know its source.
        keeps =
          keepsNotes && !line.hasPrefix(generated)
          && (source != nil || head.output.1 != "note" || !line.hasPrefix("/"))
      }
      guard keeps else { continue }
      lines.append(source.map { $0.path + line.dropFirst($0.compiled.count) } ?? line)
    }

    while lines.last?.isEmpty == true { lines.removeLast() }
    return lines.joined(separator: "\n")
  }

  /// Whether an error only says that a type is unknown, which the compiler reports for everything around a mistake.
  static func isConsequence(_ message: Substring) -> Bool {
    message.hasPrefix("cannot infer ") || message.hasSuffix(" could not be inferred")
      || message.contains(/'KeyPath<[^']*, Value>'/) || message.contains("type '[Action<State>]'")
      || message.hasSuffix(" requires a contextual type")
      || isTooComplex(message)
  }
}
