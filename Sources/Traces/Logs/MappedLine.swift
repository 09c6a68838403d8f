/// What a history's mapping has made of a line. The mapping runs in a library, which passes these to the command.
package struct MappedLine {
  package enum Kind: Int {
    /// The text is an operation record in JSON.
    case operation
    /// The line has fields, but the mapping has found no operation in it.
    case unrelated
    /// The text has no fields.
    case skipped
    /// The text is what is left of a line.
    case damaged
    /// The text says why the file cannot be read.
    case error
    /// The text names a field that the mapping has looked for in vain, or one that it has never read.
    case missedField, unreadField
    /// The user's code starts to work on the line. `progress` says that it is not running.
    case entersMapping, progress
  }

  package let kind: Kind
  package let number: Int
  package let text: [UInt8]

  package init(_ kind: Kind, number: Int, text: [UInt8]) {
    self.kind = kind
    self.number = number
    self.text = text
  }
}
