/// The words with which home-made histories say how an operation ended.
enum OutcomeWords {
  enum EventType { case invoke, outcome(RecordedHistory.Outcome), unstated }

  enum Status: Equatable {
    case outcome(RecordedHistory.Outcome)
    /// The status is an error with this text, which `ErrorMeaning` may know.
    case error(String)
    /// `ok: false`, which may be a failure or an answer.
    case refusal
  }

  private static func plain(_ word: String) -> String { word.lowercased().filter { $0.isLetter || $0.isNumber } }

  private static let invocations: Set<String> = ["invoke", "invocation", "call", "start", "begin", "request", "req"]
  private static let completions: Set<String> = [
    "return", "ret", "end", "finish", "done", "complete", "completion", "response", "resp", "reply",
  ]
  private static let successes: Set<String> = [
    "ok", "success", "succeeded", "successful", "done", "completed", "complete", "committed", "found", "hit", "noerror",
    "true",
  ]
  static let doubtfulFailures: Set<String> = ["failed", "failure"]

  /// A completion's type is `unstated` if the word does not say whether the operation succeeded.
  static func eventType(_ word: String, _ options: ReadingOptions) -> EventType? {
    let plain = plain(word)
    if invocations.contains(plain) || word == options.layout.eventWords?.call { return .invoke }
    if word == options.layout.eventWords?.reply { return .unstated }
    if completions.contains(plain) || plain == "error" { return .unstated }
    return switch status(word, options) {
    case .outcome(let outcome) where Int(plain) == nil && plain != "true": .outcome(outcome)
    case .error where Int(plain) == nil && plain != "true": .unstated
    default: nil
    }
  }

  /// Returns nil for a word that could mean either success or failure.
  static func status(_ word: String, _ options: ReadingOptions) -> Status? {
    if options.successes.contains(word) { return .outcome(.ok) }
    if options.refusals.contains(word) { return .refusal }
    if let outcome = options.outcome(declaredFor: word) { return .outcome(outcome) }
    let plain = plain(word)
    // A recorded outcome takes precedence over a rule for the text of errors.
    let isOutcome =
      successes.contains(plain) || ["fail", "info"].contains(plain)
    if !isOutcome || options.errors.contains(where: { $0.text == word }), !word.hasPrefix("20"),
      ErrorMeaning(declaredFor: word, options) != nil
    {
      return .error(word)
    }

    if successes.contains(plain) { return .outcome(.ok) }
    if plain == "fail" || doubtfulFailures.contains(plain) { return .outcome(.failed) }
    if ["info", "unknown", "timeout"].contains(plain) { return .outcome(.unknown) }
    if plain == "false" { return .refusal }
    if ["miss", "missing", "absent", "404", "404notfound"].contains(plain) { return .error("not found") }
    if let code = Int(word.prefix(3)), word.dropFirst(3).first ?? " " == " " {
      return 200..<300 ~= code ? .outcome(.ok) : 400..<600 ~= code ? .error(word) : nil
    }
    let first = Self.plain(String(word.prefix { $0 != " " }))
    return ["error", "err"].contains(first) || ErrorCodes.meaning(of: word) != nil ? .error(word) : nil
  }

  /// Whether the text in a field for errors says that there was none. Tables need a text for an empty cell.
  static func isNoError(_ text: String, _ options: ReadingOptions) -> Bool {
    OperationRecords.isZero(text) || options.successes.contains(text)
      || ["", "na", "nan", "no", "00", "noerror", "noerr", "success"].contains(plain(text))
  }

  /// Returns nil unless the text is one of the usual spellings of a Boolean.
  static func flag(_ text: String) -> Bool? {
    let word = text.lowercased()
    if ["true", "t", "yes", "y", "1", "1.0"].contains(word) { return true }
    return ["false", "f", "no", "n", "0", "0.0", ""].contains(word) ? false : nil
  }

  /// Whether a text that nobody has written may be a client library's way to print that there is no value.
  static func maySayNothing(_ text: String) -> Bool {
    ["-", "-1"].contains(text)
      || ["nil", "null", "none", "na", "undefined", "empty", "missing", "absent", "notfound"].contains(plain(text))
  }

  /// Whether a program may have written this value in the place of one that it did not find.
  static func isPlaceholder(_ text: String) -> Bool { ["", "0", "-1", "false", "nil", "[]", "{}"].contains(text) }
}
