import DistCheckLogs

/// Tries the options that a refusal or a gap recommends, as a user who pastes them would, and withdraws those that do not help.
enum TriedAdvice {
  typealias Option = HistoryGap.Option

  static let mapping: String = "describe the layout in Swift with --mapping (distcheck help HistoryMapping)"
  private static let placeholders: [String] = ["NAME", "TEXT", "VALUE", "FUNCTION", "ROLE"]

  /// The number of readings that one suggestion may take, with the further options that it leads to.
  private static let maxAttempts: Int = 8

  /// - Parameters:
  ///   - offersMapping: Whether to point to `--mapping`.
  ///   - attempt: Reads the history with further options, and returns the error if that fails.
  static func refusal(_ error: LogError, offersMapping: Bool, attempt: ([Option]) -> LogError?) -> LogError {
    var clauses = error.reason.split(separator: "; ").map(String.init)
    for index in clauses.indices.dropFirst().reversed() {
      let suggestions = suggestions(in: clauses[index])
      let helpful = suggestions.filter { leadsFurther($0, than: error, attempt) }
      guard helpful.count < suggestions.count else { continue }
      clauses[index] = "pass " + helpful.map { $0.map(\.description).joined(separator: " ") }.joined(separator: ", or ")
      if helpful.isEmpty { clauses.remove(at: index) }
    }

    var refusal = error
    if offersMapping { clauses.append(clauses.count > 1 ? "or \(mapping)" : mapping) }
    refusal.reason = clauses.joined(separator: "; ")
    return refusal
  }

  /// - Parameter attempt: Reads the history with further options, and returns an error if that fails or leaves the gap.
  static func gap(_ gap: HistoryGap, file: String, attempt: ([Option]) -> LogError?) -> HistoryGap {
    // The message names most of the options that accept the gap, and each attempt reads the whole file.
    var results: [[Option]: LogError?] = [:]
    func result(_ options: [Option]) -> LogError? {
      if let known = results[options] { return known }
      results[options] = .some(attempt(options))
      return results[options]!
    }
    let error = LogError(gap.reason, file: file)
    let reason = refusal(error, offersMapping: false, attempt: result).reason
    let isAccepted = gap.options.isEmpty || result(gap.options) == nil
    return HistoryGap(
      reason == gap.reason ? reason : "\(reason); or \(mapping)", acceptedBy: isAccepted ? gap.options : [],
      readings: gap.readings)
  }

  /// Follows the advice from one refusal to the next. It leads further unless it comes to a dead end at once.
  private static func leadsFurther(_ first: [Option], than error: LogError, _ attempt: ([Option]) -> LogError?) -> Bool
  {
    var options = first
    var reasons: Set<String> = [error.reason]
    while reasons.count <= maxAttempts {
      guard let next = attempt(options) else { return true }
      guard reasons.insert(next.reason).inserted, !next.reason.hasPrefix("--") else { return false }
      if let line = next.line, let earlier = error.line, line > earlier + 1 { return true }
      // Only the user can fill in a name.
      guard let more = suggestions(in: next.reason).first else { return next.reason.contains("=NAME") }
      options += more
    }
    return true
  }

  /// The runs of options in a text, without those that the user has to complete.
  static func suggestions(in text: String) -> [[Option]] {
    var runs: [[Option]] = [[]]
    var words = Self.words(in: text)[...]
    while let word = words.popFirst() {
      let parts = word.text.split(separator: "=", maxSplits: 1).map(String.init)
      guard let name = parts.first, ReadingOptions.choices.contains(name), parts.count == 2 || !word.endsRun,
        let last = parts.count == 2 ? (text: parts[1], endsRun: word.endsRun) : words.popFirst()
      else {
        runs.append([])
        continue
      }
      runs[runs.count - 1].append(Option(name, last.text))
      if last.endsRun { runs.append([]) }
    }
    return runs.filter { run in
      !run.isEmpty
        && run.allSatisfy { option in
          ReadingOptions.isValid(option)
            && !option.value.split(separator: "=").contains { placeholders.contains(String($0)) }
        }
    }
  }

  /// Splits a text as a shell would. A comma or a semicolon after a word is not part of it.
  private static func words(in text: String) -> [(text: String, endsRun: Bool)] {
    var words: [(text: String, endsRun: Bool)] = [("", false)]
    var isQuoted = false
    var isEscaped = false
    for character in text {
      let last = words.count - 1
      if isEscaped || isQuoted && character != "'" {
        words[last].text.append(character)
        isEscaped = false
      } else if character == "'",
        isQuoted || words[last].text.isEmpty || words[max(0, last - 1)].text.hasPrefix("--")
          || words[last].text.hasPrefix("--")
      {
        isQuoted.toggle()
      } else if character == "\\" {
        isEscaped = true
      } else if character == "," || character == ";" {
        words[last].endsRun = true
      } else if character == " " {
        words.append(("", false))
      } else {
        words[last].text.append(character)
      }
    }
    return words
  }
}
