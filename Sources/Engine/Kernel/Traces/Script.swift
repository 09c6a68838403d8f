/// The steps and checks of a scenario, with their types erased.
package struct Script {
  package enum Item {
    /// A step as a trace names it. `*` stands for any text, and the name of an action alone for any of its instances.
    case step(String)
    case check(String, (UnsafeRawPointer) -> Bool)
  }

  package var items: [(item: Item, location: SourceLocation)]

  /// Whether checks were removed from the script because they were compiled for other sizes.
  package private(set) var lacksChecks = false

  package init(_ items: [(item: Item, location: SourceLocation)]) { self.items = items }

  /// Checks cannot run on a different state type.
  package var withoutChecks: Script {
    var script = Script(items.filter { if case .step = $0.item { true } else { false } })
    script.lacksChecks = lacksChecks || script.items.count < items.count
    return script
  }
}

extension CheckResult.Property {
  /// Creates a violated invariant that represents the step or check at which a script failed.
  package static func violatedClaim(_ name: String, at location: SourceLocation, _ trace: Trace?) -> Self {
    Self(name: name, location: location, kind: .always, verdict: .violated, trace: trace)
  }
}

/// The text of a scenario's step, as a pattern for the titles of steps.
struct TitlePattern {
  private let pieces: [Substring]
  private let text: String
  /// The text between the wildcards, if spaces and asterisks inside quotes are taken literally.
  private let literalPieces: [Substring]

  init(_ text: String) {
    self.text = text.filter { !$0.isWhitespace }
    pieces = self.text.split(separator: "*", omittingEmptySubsequences: false)

    var literals = StringLiterals()
    literalPieces = Self.compacted(text).split(omittingEmptySubsequences: false) {
      !literals.includes(next: $0) && $0 == "*"
    }
  }

  private static func compacted(_ text: String) -> String {
    var literals = StringLiterals()
    return text.filter { literals.includes(next: $0) || !$0.isWhitespace }
  }

  func concerns(_ action: String) -> Bool {
    let name = action.filter { !$0.isWhitespace }
    return text == name || text.hasPrefix(name + "(") || pieces.count > 1 && name.hasPrefix(pieces[0])
  }

  func matches(_ action: String, title: String) -> Bool {
    // Quotes in the name of an action do not enclose a string.
    let hasStrings = text.contains("\"") && !action.contains("\"")
    let pieces = hasStrings ? literalPieces : pieces
    var rest = (hasStrings ? Self.compacted(title) : title.filter { !$0.isWhitespace })[...]

    if pieces == [rest] || text == action.filter({ !$0.isWhitespace }) { return true }
    guard pieces.count > 1, rest.hasPrefix(pieces[0]) else { return false }
    rest.removeFirst(pieces[0].count)
    for piece in pieces.dropFirst().dropLast() {
      while !rest.hasPrefix(piece) { guard rest.popFirst() != nil else { return false } }
      rest.removeFirst(piece.count)
    }
    return rest.hasSuffix(pieces[pieces.count - 1])
  }
}
