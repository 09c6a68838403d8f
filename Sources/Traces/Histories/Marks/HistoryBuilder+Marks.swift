import DistCheckLogs

extension HistoryBuilder {
  /// Notes the unexplained values of a completion, and returns what `--outcome` says about its operation.
  mutating func declaredMeaning(of index: Int, _ function: Function, _ event: Event, _ fields: EventFields)
    throws(LogError) -> OutcomeRule.Meaning?
  {
    let isPair = arePairs == true && fields.key == nil && function != .txn
    let reply = isPair ? fields.value.flatMap(event.pair)?.1 ?? fields.value : fields.value
    var argument = Names.none
    if transactions.isEmpty, OperationTraits.acknowledged.contains(function) {
      argument = Effect(operations[index]).value
      // The completion supplies the argument, so it has no reply.
      if argument == Names.unknown, let reply { argument = names.number(ofValue: reply, in: event) }
    }

    if role(of: index, function) != function { traits.noteCondition(of: index) }
    let meaning = traits.end(index, event, reply: reply, argument: argument, names, isRecord: options.layout.hasRecords)
    guard meaning == .ifAbsent else { return meaning }
    // A rule for a missing field also matches the queries.
    guard role(of: index, function) == .cas || function.returnsValue else {
      throw error(
        "--outcome if-absent applies to this \(function.name), but only a put, write, delete or cas can have a condition",
        event.line)
    }
    return nil
  }

  /// The outcome of an operation, and the result that its error or the user's rule stands for.
  mutating func settle(
    _ recorded: RecordedHistory.Outcome, _ declared: OutcomeRule.Meaning?, in event: Event, _ fields: EventFields,
    to function: Function, _ index: Int
  ) -> (outcome: RecordedHistory.Outcome, answer: ErrorMeaning?) {
    guard let meaning = declared.flatMap({ ErrorMeaning(rawValue: $0.rawValue) }) else {
      let answer = answer(in: event, fields, recorded, to: function, index)
      return (answer == nil ? recorded : .ok, answer)
    }
    // An answer can be checked only if the file says when it came.
    let isAnswer = recorded != .unknown && workload == nil && meaning.answers(function)
    return isAnswer ? (.ok, meaning) : (meaning == .info ? .unknown : .failed, nil)
  }

  /// Call this before the operations are settled.
  func marks(for type: ObjectType) -> [Mark] {
    // These formats are fixed, and every field of theirs is known.
    guard workload != .kafka, service != .etcd, !traits.operations.isEmpty else { return [] }
    let returnsWrittenValues = hasRegisters(type) || workload == nil && [.queue, .stack].contains(type)
    let marks = MarkFinder(self, returnsWrittenValues: returnsWrittenValues).marks.filter { mark in
      type != .versioned || FieldName.leaf(mark.field).words != ["version"]
        || options.layout.field(for: .version) != nil
    }
    return marks + marksOfMissingReplies().filter { new in !marks.contains { $0.rules == new.rules } }
  }

  /// Call this before the operations are settled.
  func repeatedTokens(for type: ObjectType) -> [RepeatedToken] {
    guard hasRegisters(type), !traits.operations.isEmpty else { return [] }
    return RepeatedTokenFinder(self).tokens.filter { type != .versioned || $0.field != "version" }
  }

  func hasRegisters(_ type: ObjectType) -> Bool {
    workload == nil && [.register, .casRegister, .versioned, .kv].contains(type) && !seen.contains(.append)
  }
}
