/// Finds calls such as `Action` and `Line` whose only closure was meant to be a guard.
///
/// Since guards are optional, Swift treats that closure as the effect, and only warns that its result is unused. The
/// action would then always be enabled, and do nothing.
enum ForgottenEffects {
  static let message = "this guard is not followed by an effect"

  /// The compiler's output, in which each unused-result warning for such a guard is turned into an error.
  ///
  /// - Parameter sources: The texts of the files, keyed by the paths that the compiler was given.
  static func promote(in output: String, sources: [String: String]) -> String {
    guard output[...].has(" unused") else { return output }
    let unused =
      /^(\S.*?):(\d+):(\d+): warning: (?:result of operator '[^']*'|expression of type 'Bool'|boolean literal|result of call to '(?:contains|allSatisfy|is[A-Z]|has[A-Z])[^']*') is unused.*/
    return output.split(separator: "\n", omittingEmptySubsequences: false).map { line in
      guard let (_, path, row, column) = line.wholeMatch(of: unused)?.output, let source = sources[String(path)],
        isOnlyClosure(in: Array(source.utf8), row: Int(row) ?? 1, column: Int(column) ?? 1)
      else { return line }
      return "\(path):\(row):\(column): error: \(message)"
    }.joined(separator: "\n")
  }

  /// Whether a position is directly inside the first trailing closure of a call that creates an action, with no `then:`
  /// after it.
  private static func isOnlyClosure(in text: [UInt8], row: Int, column: Int) -> Bool {
    let starts = [0] + text.indices.filter { text[$0] == UInt8(ascii: "\n") }.map { $0 + 1 }
    guard starts.indices.contains(row - 1) else { return false }

    /// The innermost opening bracket that is still unclosed at a position.
    func opening(_ open: Unicode.Scalar, _ close: Unicode.Scalar, before position: Int) -> Int? {
      var depth = 0
      return text[..<min(position, text.count)].lastIndex { byte in
        if byte == UInt8(ascii: close) {
          depth += 1
        } else if byte == UInt8(ascii: open) {
          depth -= 1
        }
        return depth < 0
      }
    }

    guard let brace = opening("{", "}", before: starts[row - 1] + column - 1),
      let end = text[..<brace].lastIndex(where: { $0 > UInt8(ascii: " ") }), text[end] == UInt8(ascii: ")"),
      let start = opening("(", ")", before: end)
    else { return false }
    let name = String(decoding: text[..<start].suffix(8), as: UTF8.self)
    return name.contains(/\b(Action|Line|On|Receive)$/)
  }
}
