/// The replies to operations that change something. Some only acknowledge, and some say what the operation has found.
///
/// Only the whole file tells which: `true` is an answer if the function also says `false`, and `1` may repeat an argument.
struct Answers {
  typealias Operation = RecordedHistory.Operation

  enum Reply: Equatable {
    case truth(Bool)
    case number(Int64, repeatsArgument: Bool)
  }

  private var replies: [Function: [(index: Int, reply: Reply)]] = [:]

  mutating func add(_ reply: Reply, to function: Function, at index: Int) {
    replies[function, default: []].append((index, reply))
  }

  /// Gives the operations their answers. Replies that may be either go into a rival.
  func apply(to history: inout RecordedHistory, _ options: ReadingOptions) {
    guard case .operations(var sure) = history.content, !replies.isEmpty else { return }
    var doubtful: [(index: Int, answer: Int32)] = []
    var doubted: [String] = []
    for function in Function.allCases where !options.acknowledged.contains("\(function.name)") {
      guard let all = replies[function] else { continue }
      let found = answers(all, to: function, in: &history)
      let isSure =
        history.type != .counter
        && (function == .remove || all.contains { $0.reply == .truth(false) }
          || function == .add && found.contains { $0.answer == 0 })
      if isSure {
        for (index, answer) in found { sure[index].take(answer, of: history.type) }
      } else if !found.isEmpty {
        doubtful += found
        doubted.append("\(function.name)")
      }
    }
    var strict = sure
    for (index, answer) in doubtful { strict[index].take(answer, of: history.type) }
    Self.dropTrivial(&sure)
    Self.dropTrivial(&strict)
    history.content = .operations(sure)
    guard doubtful.contains(where: { strict[$0.index].answer != Names.none }) else { return }
    var rival = history
    rival.content = .operations(strict)
    let question =
      "it holds only if the replies to \(enumerated(doubted)) do not say "
      + (history.type == .counter ? "the new total" : "whether something was changed")
      + "; if they only acknowledge, say --ignore-reply \(doubted[0])"
    history.rivals.append(.init(history: rival, question: question, isEssential: false, role: .moreAnswers))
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
    // Go writes a zero for a field that a function never sets.
    if areRepetitions || numbers.allSatisfy({ $0.number == 0 }) { numbers = [] }
    if history.type == .counter { return numbers.map { ($0, history.names.number(of: String($1))) } }
    return truths + (numbers.allSatisfy { 0...1 ~= $0.number } ? numbers.map { ($0, Int32($1)) } : [])
  }

  /// The only add of an element cannot have found it, and the checks are faster without such answers.
  /// A lock may refuse a release from anybody but its holder.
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

extension RecordedHistory.Operation {
  /// An add or a remove that has changed nothing has only looked.
  fileprivate mutating func take(_ answer: Int32, of type: RecordedHistory.ObjectType) {
    self.answer = answer
    guard answer == 0, type == .set else { return }
    let element = Effect(self).value
    result = call == .add(element) ? 1 : 0
    call = .contains(element)
  }
}
