/// What an error in a reply says of its operation.
package enum ErrorMeaning: String, CaseIterable, Sendable {
  /// The operation may take effect, or not.
  case info
  /// The operation did not happen, and says nothing of the store.
  case fail
  /// The store has answered that the key or the element is not there.
  case absent
  /// The store has answered that the condition of a `cas` is false, or that a lock is taken.
  case mismatch

  /// Parts of usual errors, in letters alone. "Not found" within a longer text may speak of a host or a table.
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

  /// Nil if neither the user nor the usual words tell.
  init?(of text: String, _ options: ReadingOptions) {
    let letters = text.lowercased().filter(\.isLetter).replacing("keyspace", with: "space")
    // As in `key "leader" not found`.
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
