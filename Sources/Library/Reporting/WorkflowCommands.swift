extension String {
  /// The text with anything escaped that the GitHub Actions runner would treat as a workflow command: `::` at the
  /// beginning of a line, and `##[` anywhere. Only the last character of each is escaped.
  ///
  /// The runner trims spaces and uses culture-sensitive comparison, which ignores some characters. So only visible
  /// ASCII characters count when looking for a command.
  ///
  /// - Parameter isJSON: Whether to use JSON escapes, so that JSON text keeps its value.
  package func withoutWorkflowCommands(isJSON: Bool = false) -> String {
    var result = String.UnicodeScalarView()
    // The last two visible ASCII characters. Both are line feeds at the beginning of a line.
    var last: (Unicode.Scalar, Unicode.Scalar) = ("\n", "\n")
    for scalar in unicodeScalars {
      if scalar == ":" && last == ("\n", ":") || scalar == "[" && last == ("#", "#") && result.last != " " {
        let digits = String(scalar.value, radix: 16, uppercase: true)
        result += (isJSON ? "\\u00\(digits)" : "\\u{\(digits)}").unicodeScalars
      } else {
        result.append(scalar)
      }
      if scalar == "\n" || scalar == "\r" { last = ("\n", "\n") }
      if ("!"..."~").contains(scalar) { last = (last.1, scalar) }
    }
    return String(result)
  }
}
