import DistCheckJSON
import DistCheckLogs

/// Reads the errors in completions. Some errors are answers from the store, such as "no such key".
extension HistoryBuilder {
  /// Interprets an error that is really a result, such as "key not found". Returns nil if the completion has no such
  /// error.
  ///
  /// An error that cannot be interpreted is recorded in `unknownErrors`, `untestedErrors` or `gaps`, because the verdict
  /// may depend on it.
  mutating func answer(
    in event: Event, _ fields: EventFields, _ outcome: RecordedHistory.Outcome, to function: Function, _ index: Int
  ) -> ErrorMeaning? {
    guard let error = fields.error.map(event.shown), !OperationRecords.isZero(error) else { return nil }
    let valueKind = fields.value.map(event.kind) ?? .null
    let succeededWithValue = outcome == .ok && valueKind != .null
    if succeededWithValue, function.returnsValue { return nil }

    // An explicit outcome takes precedence over the error text, which may come from a retry. Only the user's `--error`
    // option overrides it.
    let hasExplicitOutcome = outcome == .unknown || succeededWithValue
    let meaning = hasExplicitOutcome ? ErrorMeaning(declaredFor: error, options) : meaning(ofError: error)

    guard let meaning else {
      if outcome == .failed, !options.allowedGaps.contains(.unknownErrors) { noteUnknownError(error, function, index) }
      return nil
    }
    if workload != nil { return isUserDefinedObject && meaning.isAnswer ? meaning : nil }

    if function == .txn, meaning == .absent {
      gaps.note(
        "the transaction in line \(line(of: index)) reports a missing key, but not which one; "
          + "record that read, or pass --error TEXT=fail", acceptedBy: .init("--error", "\(error)=fail"))
    }
    guard meaning.answers(function) else { return nil }
    guard isKeyKnown(ofOperation: index) else {
      gaps.note("the operation in line \(line(of: index)) returned an error, but its invocation does not name a key")
      return nil
    }
    return meaning
  }

  /// Records the unrecognised error of a failed operation, if the error could be a result from the store.
  private mutating func noteUnknownError(_ error: String, _ function: Function, _ index: Int) {
    if workload != nil {
      if isUserDefinedObject, ErrorCodes.suggestsAnswer(error) { untestedErrors.append(error) }
      return
    }

    guard let possibleAnswer = ErrorMeaning(possibleAnswerTo: function), possibleAnswer.answers(function) else {
      return
    }
    if isKeyKnown(ofOperation: index) {
      unknownErrors.append((error, possibleAnswer, function, index))
    } else {
      // A result can only be tested against the history of its key.
      untestedErrors.append(error)
    }
  }

  /// Whether the history is of a user-defined type. That is the only workload whose errors `answer` treats as results.
  private var isUserDefinedObject: Bool { workload == .object && service == nil }

  /// Whether it is clear which key an operation applies to. In a history without keys, that is always clear.
  private func isKeyKnown(ofOperation index: Int) -> Bool {
    let namesKey = operations[index].key != Self.openKey
    let historyHasKeys = arePairs == true || hasKeyField
    return namesKey || !historyHasKeys
  }

  /// Meanings are cached, because a history repeats a few errors many times.
  private mutating func meaning(ofError text: String) -> ErrorMeaning? {
    if let known = errorMeanings[text] { return known }
    let meaning = ErrorMeaning(of: text, options)
    if errorMeanings.count < 10_000 { errorMeanings.updateValue(meaning, forKey: text) }
    return meaning
  }

  /// Records an error as the result of its operation. For example, "key not found" becomes a read of no value.
  mutating func takeError(_ json: String, _ meaning: ErrorMeaning, _ function: Function, _ index: Int) {
    if workload != nil {
      calls[index].result = JSONWriter.object(["error": json])
    } else if function.returnsValue {
      operations[index].result = Names.none
    } else if function == .cas, meaning == .absent {
      // A compare-and-set that finds no key changes nothing, and observes the same as a read of that key.
      operations[index].call = .read
      operations[index].result = Names.none
      operations[index].condition = nil
    } else if meaning == .mismatch, !function.isConditional {
      return takeRefusalWithoutCondition(index)
    } else if function == .contains {
      operations[index].result = 0
    } else {
      answers.add(.truth(false), to: function, at: index)
    }

    // A meaning that `--outcome` has given is no error in the file.
    if !hasRemarkedOnErrors, json != "\"\(meaning.rawValue)\"" {
      hasRemarkedOnErrors = true
      let shown = json.count > 60 ? json.prefix(58) + "…" + json.suffix(1) : json[...]
      remarks.append(
        "Errors such as \(shown) are treated as results from the store, and are checked. See --error.")
    }
  }

  /// Builds an alternative history in which every unrecognised error is a real result, such as "key not found". Returns
  /// nil if there are no such errors.
  ///
  /// Results only add constraints. If a model holds for this history, it holds whatever the errors mean, so the user
  /// need not be asked.
  func rivalWithUnknownErrorsAsAnswers() throws(LogError) -> RecordedHistory.Rival? {
    guard !unknownErrors.isEmpty else { return nil }
    var strict = self
    strict.types = [try inferredType()]
    strict.unknownErrors = []
    for (text, meaning, function, index) in unknownErrors where !operations[index].call.lacksArgument {
      strict.operations[index].span.outcome = .ok
      strict.takeError(text, meaning, function, index)
    }

    var history = try strict.finish()
    // Other ambiguities are checked only for the main interpretation, so this one needs no alternatives of its own.
    history.rivals = []
    return RecordedHistory.Rival(history, unknownErrors: unknownErrors.map(\.text))
  }
}
