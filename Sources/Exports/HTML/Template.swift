/// A text with placeholders of the form `{{name}}`.
struct Template {
  let text: String

  /// Replaces each placeholder by its value. This takes one pass, so braces in a value stay as they are.
  func filled(with values: [String: String]) -> String {
    text.replacing(/\{\{(\w+)\}\}/) { match -> String in
      guard let value = values[String(match.output.1)] else { preconditionFailure("no value for \(match.output.0)") }
      return value
    }
  }
}
