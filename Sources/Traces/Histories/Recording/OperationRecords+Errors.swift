/// Decides whether the error in a record is a result from the store, or a sign that the call failed.
extension OperationRecords {
  enum ErrorRole {
    /// The error is a real result from the store, such as "key not found".
    case answer
    /// The error implies this outcome, unless the record states another.
    case outcome(Outcome)
    /// The error is not recognised, so it could be either a real result or a failure to reach the store.
    case unknown
  }

  /// If the record has a status, that `statedOutcome` wins over the error's text.
  func role(of error: String, _ function: Function?, statedOutcome: Outcome?, _ builder: HistoryBuilder) -> ErrorRole {
    let options = builder.options
    // Only the user's `--error` option overrides a status that says that the outcome is unknown.
    if statedOutcome == .unknown, ErrorMeaning(declaredFor: error, options) == nil { return .outcome(.unknown) }

    let meaning = ErrorMeaning(of: error, options)
    // An answer from the store that the function has no result for, such as a failed condition of a write, is a refusal.
    let isRefused = meaning == .fail || meaning?.isAnswer == true && builder.service != .etcd
    let noAnswer = ErrorRole.outcome(isRefused ? .failed : .unknown)
    if builder.service == .etcd { return EtcdStore.isAnswer(error: error) ? .answer : noAnswer }

    let isObject = builder.workload == .object
    if let meaning {
      let isAnswer = isObject ? meaning.isAnswer : Self.isAnswer(meaning, to: function)
      return isAnswer ? .answer : noAnswer
    }

    // The error is not recognised. The remaining question is whether it could be a result.
    let couldBeAnswer: Bool
    if !isObject {
      couldBeAnswer = function.flatMap { ErrorMeaning(possibleAnswerTo: $0) } != nil
    } else if statedOutcome == .failed {
      couldBeAnswer = ErrorCodes.suggestsAnswer(error)
    } else {
      // A user-defined type has errors of its own, so an error is a result unless it looks like a connection failure.
      guard ErrorCodes.suggestsNoAnswer(error) else { return .answer }
      couldBeAnswer = true
    }

    let ignoresDoubt = options.allowedGaps.contains(.unknownErrors) || statedOutcome == .ok
    return couldBeAnswer && !ignoresDoubt ? .unknown : noAnswer
  }

  /// Whether a recognised error is a result of a function of a built-in type.
  private static func isAnswer(_ meaning: ErrorMeaning, to function: Function?) -> Bool {
    guard let function else { return false }
    // `HistoryBuilder.answer` needs to see this error, so that it can report that the missing key is not named.
    let isMissingKeyInTransaction = function == .txn && meaning == .absent
    return meaning.answers(function) || isMissingKeyInTransaction
  }
}
