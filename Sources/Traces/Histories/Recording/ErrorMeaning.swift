/// What an error in a reply says about its operation.
package enum ErrorMeaning: String, CaseIterable, Sendable {
  /// The operation may or may not take effect.
  case info
  /// The operation did not happen, and says nothing about the store.
  case fail
  /// The store answered that the key or the element does not exist.
  case absent
  /// The store answered that the condition of a `cas` is false, or that a lock is taken.
  case mismatch

  /// Phrases in common errors, reduced to their letters. "Not found" is missing, because in a longer text it may refer
  /// to a host or a table.
  private static let phrases: [(ErrorMeaning, [String])] = [
    (.absent, ["nokey", "nosuchkey", "keynotfound", "keydoesnotexist", "keynotexist", "redisnil", "norowsinresult"]),
    (.mismatch, ["preconditionfailed", "comparefailed", "conditionalcheckfailed"]),
    (
      .info,
      [
        "timeout", "timedout", "deadline", "cancel", "unavailable", "connection", "brokenpipe", "unreachable", "leader",
        "maybe", "indeterminate", "unexpectedeof", "network", "noroute",
      ]
    ),
  ]
  private static let words: [String: ErrorMeaning] = [
    "notfound": .absent, "errnotfound": .absent, "eof": .info, "unknown": .info, "true": .info,
  ]

  /// Fails if neither the user's options nor the common phrases give the error a meaning.
  init?(of text: String, _ options: ReadingOptions) {
    let letters = text.lowercased().filter(\.isLetter).replacing("keyspace", with: "space")
    // Recognise errors such as `key "leader" not found`.
    let parts = text.lowercased().split(separator: ": ").last?.split(separator: " ", maxSplits: 2) ?? []
    let namesKey = parts.count == 3 && parts[0] == "key" && ["not found", "does not exist"].contains(parts[2])
    guard
      let meaning = options.errors.first(where: { $0.text.isEmpty || text.contains($0.text) })?.meaning
        ?? (namesKey ? .absent : Self.words[letters])
        ?? Self.phrases.first(where: { $1.contains { letters.contains($0) } })?.0
    else { return nil }
    self = meaning
  }

  var isAnswer: Bool { self == .absent || self == .mismatch }

  /// Whether the error is a result that this function can have.
  func answers(_ function: Function) -> Bool {
    switch self {
    case .absent: function.returnsValue || [.cas, .contains, .remove, .delete].contains(function)
    case .mismatch: function.isConditional
    case .info, .fail: false
    }
  }
}
