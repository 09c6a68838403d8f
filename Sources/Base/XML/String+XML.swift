extension String {
  /// Escapes the string for use as text or as a quoted attribute in XML, SVG or HTML.
  ///
  /// Line breaks, tabs, bidirectional control characters and the characters that XML forbids are replaced with U+FFFD.
  ///
  /// - Parameter apostrophes: Whether `'` is escaped too.
  package func escapedForXML(apostrophes: Bool = false) -> String {
    var result = ""
    result.reserveCapacity(utf8.count)
    for scalar in unicodeScalars {
      switch scalar {
      case "&": result += "&amp;"
      case "<": result += "&lt;"
      case ">": result += "&gt;"
      case "\"": result += "&quot;"
      case "'" where apostrophes: result += "&#39;"
      case "\u{0}"..."\u{1F}", "\u{FFFE}", "\u{FFFF}": result += "\u{FFFD}"
      case _ where !scalar.isASCII && scalar.properties.isBidiControl: result += "\u{FFFD}"
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}
