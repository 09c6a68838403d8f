/// How the lines of a log are parsed.
package enum LogFormat: Sendable {
  /// JSON objects, logfmt or CSV. The reader detects which from the lines.
  case json
  /// Text, whose fields are the named groups of a regular expression. Lines that do not match are skipped.
  ///
  /// Each line feed (`\n`) in the expression extends the match by one line, so an expression with one `\n` matches two
  /// consecutive lines.
  case pattern(String)
  /// An ITF trace, as Apalache and Quint write it. Each state counts as a line.
  case itf

  /// The format that the name of a file implies.
  package init(path: String, pattern: String?) {
    if let pattern {
      self = .pattern(pattern)
    } else {
      self = RotatedFiles.withoutCompression(path).hasSuffix(".itf.json") ? .itf : .json
    }
  }
}
