/// Finds the string literals in the text of a value, whose content must not be mistaken for punctuation.
package struct StringLiterals {
  private var isInside: Bool = false
  private var isEscaped: Bool = false

  package init() {}

  /// Advances by one character, and returns whether that character is part of a literal or is one of its quotes.
  package mutating func includes(next character: Character) -> Bool {
    let wasInside = isInside
    for scalar in character.unicodeScalars {
      if scalar == "\"", !isEscaped { isInside.toggle() }
      isEscaped = isInside && !isEscaped && scalar == "\\"
    }
    return wasInside || isInside
  }
}
