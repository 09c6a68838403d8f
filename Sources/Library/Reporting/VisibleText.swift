extension String {
  /// The text as a single line that is safe to print. Characters that would end the line, control the terminal or
  /// change the writing direction are escaped as in Swift: `\u{1B}`. Names in a specification can contain such
  /// characters.
  ///
  /// - Parameter keepsColors: Whether the colours and weights that a `Style` sets are kept.
  package func visible(keepsColors: Bool = false) -> String {
    guard unicodeScalars.contains(where: \.isControl) else { return self }
    var result = ""
    var rest = self[...]
    while let scalar = rest.unicodeScalars.first {
      if keepsColors, let color = rest.prefixMatch(of: /\u{1B}\[[0-9;]*m/) {
        result += color.output
        rest = rest[color.range.upperBound...]
        continue
      }
      result += scalar.isControl ? "\\u{\(String(scalar.value, radix: 16, uppercase: true))}" : String(scalar)
      rest = Substring(rest.unicodeScalars.dropFirst())
    }
    return result
  }

  /// Replaces single Unicode scalars. `replacing` compares whole characters, and so misses a `<` with a combining mark.
  package func replacingScalars(_ replacements: [Unicode.Scalar: String]) -> String {
    var result = ""
    for scalar in unicodeScalars {
      if let replacement = replacements[scalar] { result += replacement } else { result.unicodeScalars.append(scalar) }
    }
    return result
  }
}

extension Unicode.Scalar {
  fileprivate var isControl: Bool {
    switch properties.generalCategory {
    case .control, .lineSeparator, .paragraphSeparator: true
    // Escape a format character only if it changes the writing direction.
    case .format: properties.isBidiControl
    default: false
    }
  }
}
