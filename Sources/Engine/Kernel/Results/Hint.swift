/// The smallest change to a log that would make trace validation accept a rejected line.
package struct Hint: Equatable {
  package enum Kind: Equatable {
    /// Leave out the line.
    case withoutLine
    /// Swap the line with the next one.
    case swappedWithNext
    /// Swap the line with the previous one.
    case swappedWithPrevious
    /// Insert a step that was not logged.
    case hiddenStep(String)
    /// Change one field to the value that the specification has.
    case otherField(name: String, logged: String, specified: String)
    /// Take the same action with different arguments.
    case otherArguments(step: String)
  }
  package var kind: Kind
  /// The number of lines that would then be accepted, starting with the rejected one.
  package var lines: Int
  /// Whether the field of `otherField` is an open parameter, for which the specification has no particular value.
  package var isAboutParameter: Bool = false

  package init(kind: Kind, lines: Int) {
    self.kind = kind
    self.lines = lines
  }
}
