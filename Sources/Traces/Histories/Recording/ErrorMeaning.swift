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

  /// Returns nil if neither the user's options nor the error codes of common clients cover the error.
  init?(of text: String, _ options: ReadingOptions) {
    guard let meaning = Self(declaredFor: text, options) ?? ErrorCodes.meaning(of: text) else { return nil }
    self = meaning
  }

  /// Returns nil if none of the user's `--error` options matches.
  init?(declaredFor text: String, _ options: ReadingOptions) {
    let rules = options.errors.filter { $0.text.isEmpty || text.contains($0.text) }
    guard let rule = rules.max(by: { $0.text.count < $1.text.count }) else { return nil }
    self = rule.meaning
  }

  /// The meaning that an unrecognised error would have if it were a real result, such as "not found" for a read.
  /// Returns nil for an unconditional update.
  init?(possibleAnswerTo function: Function) {
    guard function.returnsValue || [.contains, .cas, .acquire].contains(function) else { return nil }
    self = function.isConditional ? .mismatch : .absent
  }

  var isAnswer: Bool { self == .absent || self == .mismatch }

  /// Whether this error is a valid result of the function, as "not found" is for a read.
  func answers(_ function: Function) -> Bool {
    switch self {
    case .absent: function.returnsValue || [.cas, .contains, .remove, .delete].contains(function)
    case .mismatch: function.isConditional || [.put, .write, .delete].contains(function)
    case .info, .fail: false
    }
  }
}

extension HistoryGap {
  init(unknownErrors texts: [String]) {
    var seen: Set<String> = []
    let distinct = texts.filter { seen.insert($0).inserted }
    var listed = distinct.prefix(10).map { String($0.prefix(100)).debugDescription }
    if distinct.count > 10 { listed.append("\(distinct.count - 10) more") }

    let isShort = distinct.count <= 10 && distinct.allSatisfy { $0.count <= 100 }
    self.init(
      "the verdict depends on the meaning of the \(distinct.count == 1 ? "error" : "errors") \(enumerated(listed)); "
        + "pass --error TEXT=absent for a missing key, TEXT=mismatch for a failed condition, TEXT=fail if the "
        + "request had no effect, or TEXT=info if the store gave no answer",
      acceptedBy: isShort ? distinct.map { Option("--error", "\($0)=info") } : [Kind.unknownErrors.option])
  }
}

extension RecordedHistory.Rival {
  /// Creates an alternative interpretation of the history, in which every unrecognised error is a real result from the
  /// store.
  init(_ history: RecordedHistory, unknownErrors texts: [String]) {
    let gap = HistoryGap(unknownErrors: texts)
    self.init(history: history, question: gap.reason, isEssential: false, role: .moreAnswers, options: gap.options)
  }
}
