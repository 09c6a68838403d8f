/// Collects the replies to updates, and separates plain acknowledgements from *answers*, which reveal something about
/// the object's state.
///
/// This can be decided only at the end of the file. For example, `true` is an answer if the same function sometimes
/// returns `false`, and `1` may just echo an argument.
struct Answers {
  typealias Operation = RecordedHistory.Operation

  enum Reply: Equatable {
    case truth(Bool)
    case number(Int64, repeatsArgument: Bool)
  }

  private var replies: [Function: [(index: Int, reply: Reply)]] = [:]

  /// For each function, the first reply that may carry a result, but whose format is not recognised.
  private var unrecognisedReplies: [Function: String] = [:]
  private var unrecognisedOperations: [(index: Int, function: Function)] = []
  /// Whether replies contain unused fields with zero values, as serialised Go structs do.
  var hasZeroValues: Bool = false
  /// Whether lock operations have numbers as arguments, which their replies may just repeat.
  var locksHaveNumbers: Bool = false
  /// The arguments of the lock operations that have one, such as an owner's name, by the index of the operation.
  var lockArguments: [Int: String] = [:]
  private var conditionNumbers: [Function: [(index: Int, number: Int64)]] = [:]

  static let functions: Set<Function> = [.add, .remove, .delete, .cas, .acquire, .release]
  /// The words with which a `cas`, an `acquire` or a `release` can say that it succeeded. Go writes "" for no value.
  private static let successes: Set<String> = ["", "ok", "success", "swapped", "acquired", "released"]

  mutating func read(
    _ whole: EventText.Value, in event: EventText, to function: Function, _ operation: Operation, at index: Int,
    _ names: Names
  ) {
    let effect = Effect(operation)
    if function.isConditional { return readCondition(whole, in: event, to: function, effect, at: index, names) }

    let hasElement = function == .add || function == .remove
    let repeats = hasElement && Self.isValue(whole, in: event, effect.value, names)
    let reply = hasElement && !repeats ? event.membership(whole)?.answer ?? whole : whole

    if let number = event.wholeNumber(reply) {
      add(.number(number, repeatsArgument: repeats), to: function, at: index)
    } else if let truth = Self.truth(reply, in: event, names), !repeats {
      add(.truth(truth), to: function, at: index)
    } else if !repeats,
      (reply..<event.next(reply)).contains(where: { isEqualIgnoringCase(event.text($0), "false") })
    {
      noteUnrecognisedReply(reply, in: event, to: function, at: index)
    }
  }

  /// Reads the reply to an operation that the store may refuse. Success is never assumed for an unfamiliar reply.
  private mutating func readCondition(
    _ reply: EventText.Value, in event: EventText, to function: Function, _ effect: Effect, at index: Int,
    _ names: Names
  ) {
    guard event.kind(reply) != .null else { return }
    func isValue(_ value: EventText.Value, _ number: Int32) -> Bool { Self.isValue(value, in: event, number, names) }
    var repeats: Bool {
      guard function == .cas else { return lockArguments[index] == event.shown(reply) }
      if let (old, new) = event.pair(reply), isValue(old, effect.value), isValue(new, effect.other) { return true }
      return event.truth(reply) == nil && (isValue(reply, effect.value) || isValue(reply, effect.other))
    }

    if let number = event.wholeNumber(reply) {
      conditionNumbers[function, default: []].append((index, number))
      if 0...1 ~= number || hasZeroValues || repeats { return }
    } else if event.isText(reply), repeats {
      return
    } else if let truth = Self.truth(reply, in: event, names) {
      if !truth { add(.truth(false), to: function, at: index) }
      return
    } else if repeats || Self.successes.contains(event.shown(reply).lowercased()) {
      return
    }
    noteUnrecognisedReply(reply, in: event, to: function, at: index)
  }

  private static func isValue(_ value: EventText.Value, in event: EventText, _ number: Int32, _ names: Names) -> Bool {
    number < 0 ? event.kind(value) == .null : names.text(of: number) == event.shown(value)
  }

  /// The Boolean in a reply. If the store holds the value `t` or `f`, the reply may be that value instead.
  private static func truth(_ reply: EventText.Value, in event: EventText, _ names: Names) -> Bool? {
    let text = event.text(reply)
    return text.count == 1 && names.existingNumber(of: text) != nil ? nil : event.truth(reply)
  }

  /// - Parameter index: The operation, if the reply leaves its outcome unknown.
  mutating func noteUnrecognisedReply(
    _ reply: EventText.Value, in event: EventText, to function: Function, at index: Int? = nil
  ) {
    if let index { unrecognisedOperations.append((index, function)) }
    unrecognisedReplies[function] =
      unrecognisedReplies[function] ?? "\(event.shown(reply).prefix(60)) in line \(event.line)"
  }

  /// The operations whose reply says that they have changed nothing.
  var refusedOperations: Set<Int> { Set(replies.values.joined().filter { $0.reply == .truth(false) }.map(\.index)) }

  mutating func add(_ reply: Reply, to function: Function, at index: Int) {
    replies[function, default: []].append((index, reply))
  }

  /// Interprets 1 as success and 0 as failure, for each conditional function that returns both numbers and no others.
  ///
  /// - Returns: The operations that returned 0 but could not be interpreted in this way. Their 0 could mean failure,
  ///   but could also be a status code or the previous value.
  private mutating func readNumbersAsBooleans(of functions: [Function]) -> [(index: Int, function: Function)] {
    var unclear: [(index: Int, function: Function)] = []
    for function in functions where function == .cas || !locksHaveNumbers {
      let all = conditionNumbers[function] ?? []
      let zeros = all.filter { $0.number == 0 }.map(\.index)
      if Set(all.map(\.number)) == [0, 1] {
        for index in zeros { add(.truth(false), to: function, at: index) }
      } else if !hasZeroValues {
        unclear += zeros.map { ($0, function) }
      }
    }
    return unclear
  }

  /// Stores each update's result in its operation. Replies that might be plain acknowledgements are checked only in an
  /// alternative interpretation of the history.
  mutating func apply(to history: inout RecordedHistory, _ options: ReadingOptions) {
    let heeded = Function.allCases.filter { !options.acknowledged.contains("\($0.name)") }
    for function in heeded {
      if let reply = unrecognisedReplies[function] { history.leaveUnchecked(reply, to: function) }
    }

    let unclear = readNumbersAsBooleans(of: heeded)
    guard case .operations(var sure) = history.content,
      !replies.isEmpty || !unrecognisedReplies.isEmpty || !unclear.isEmpty
    else { return }
    for (index, function) in unrecognisedOperations where heeded.contains(function) {
      sure[index].span.forgetOutcome()
    }

    var doubtful: [(index: Int, answer: Int32)] = unclear.map { ($0.index, 0) }
    var doubted: [String] = Set(unclear.map { "\($0.function.name)" }).sorted()
    for function in Function.allCases {
      guard let all = replies[function] else { continue }
      guard heeded.contains(function) else {
        // A refused operation counts as failed, even if the replies of its function are not checked.
        for (index, _) in all where function.isConditional { sure[index].span.outcome = .failed }
        continue
      }
      let found = answers(all, to: function, in: &history)
      let isSure =
        history.type != .counter
        && (function == .remove || all.contains { $0.reply == .truth(false) }
          || function == .add && found.contains { $0.answer == 0 })
      if isSure {
        if !found.isEmpty, !function.isConditional {
          history.remarks.append(
            "The replies to \(function.name) are taken to indicate whether the operation changed anything. "
              + "See --ignore-reply."
          )
        }
        for (index, answer) in found { sure[index].take(answer, of: history.type) }
      } else if !found.isEmpty {
        doubtful += found
        doubted.append("\(function.name)")
      }
    }

    var strict = sure
    for (index, _) in unclear { sure[index].span.forgetOutcome() }
    for (index, answer) in doubtful { strict[index].take(answer, of: history.type) }
    Self.dropTrivial(&sure)
    Self.dropTrivial(&strict)
    history.content = .operations(sure)

    guard doubtful.contains(where: { strict[$0.index].answer != Names.none }) else { return }
    var rival = history
    rival.content = .operations(strict)
    let question =
      "the model holds only if the replies to \(enumerated(doubted)) do not report "
      + (history.type == .counter ? "the new total" : "whether anything changed")
      + "; if they are just acknowledgements, pass --ignore-reply \(doubted[0])"
    history.rivals.append(
      .init(
        history: rival, question: question, isEssential: false, role: .moreAnswers,
        options: doubted.map { .init("--ignore-reply", $0) }))
  }

  private func answers(_ all: [(index: Int, reply: Reply)], to function: Function, in history: inout RecordedHistory)
    -> [(index: Int, answer: Int32)]
  {
    var truths: [(index: Int, answer: Int32)] = []
    var numbers: [(index: Int, number: Int64)] = []
    var areRepetitions = true
    for (index, reply) in all {
      switch reply {
      case .truth(let truth): truths.append((index, truth ? 1 : 0))
      case .number(let number, let repeats):
        numbers.append((index, number))
        areRepetitions = areRepetitions && repeats
      }
    }

    if areRepetitions || hasZeroValues && numbers.allSatisfy({ $0.number == 0 }) { numbers = [] }
    if history.type == .counter {
      if truths.contains(where: { $0.answer == 0 }) { history.leaveUnchecked("false", to: function) }
      return numbers.map { ($0, history.names.number(of: String($1))) }
    }
    guard let other = numbers.first(where: { !(0...1 ~= $0.number) }) else {
      return truths + numbers.map { ($0, Int32($1)) }
    }
    history.leaveUnchecked("\(other.number)", to: function)
    return truths
  }

  /// Discards results that add no constraint, because the checks are faster without them. For example, the only add of
  /// an element always changes the set, and a lock may refuse a release by anyone but its holder.
  private static func dropTrivial(_ operations: inout [Operation]) {
    var adds: [KeyedValue: Int] = [:]
    var holders: Set<KeyedValue> = []
    for (index, operation) in operations.enumerated() where operation.span.outcome != .failed {
      let client = KeyedValue(operation.key, operation.span.process)
      switch operation.call {
      case .add(let value): adds[KeyedValue(operation.key, value), default: 0] += 1
      case .acquire where operation.span.outcome == .ok && operation.answer != 0: holders.insert(client)
      case .release where holders.remove(client) == nil && operation.answer == 0:
        operations[index].span.outcome = .failed
      default: break
      }
    }

    for (index, operation) in operations.enumerated() {
      if case .add(let value) = operation.call, adds[KeyedValue(operation.key, value)] == 1 {
        operations[index].answer = Names.none
      }
    }
  }
}

extension RecordedHistory {
  fileprivate mutating func leaveUnchecked(_ reply: String, to function: Function) {
    gaps.note(
      "the reply \(reply) to \(function.name) is not recognised; "
        + (function.isConditional ? "record true or false, or " : "")
        + "if it is just an acknowledgement, pass --ignore-reply \(function.name)",
      acceptedBy: .init("--ignore-reply", "\(function.name)"))
  }
}

extension RecordedHistory.Operation {
  /// Stores the result of an update. An add or a remove that changed nothing is converted to a `contains`.
  fileprivate mutating func take(_ answer: Int32, of type: RecordedHistory.ObjectType) {
    self.answer = answer
    guard answer == 0, type == .set else { return }
    let element = Effect(self).value
    result = call == .add(element) ? 1 : 0
    call = .contains(element)
  }
}
