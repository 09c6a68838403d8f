/// Links each operation to its unexplained values, and applies the user's `--outcome` rules to them.
struct OperationTraits {
  typealias Text = UnexplainedValues.Text

  struct Operation {
    /// An index into `functions`.
    let function: Int32
    var isConditional: Bool = false
    let call: UnexplainedValues.Item
    var completion: UnexplainedValues.Item = UnexplainedValues.none
    var reply: Text = OperationTraits.noReply
    /// Whether the operation is a query that has returned something, which shows that it has succeeded.
    var isAnswered: Bool = false
  }

  /// The reply of an operation whose reply has a role, or repeats its argument.
  static let noReply: Text = -2
  /// The functions whose replies are taken as acknowledgements, unless `Answers` finds a result in them.
  static let acknowledged: Set<Function> = [
    .write, .put, .append, .enqueue, .push, .transfer, .add, .remove, .delete, .cas,
  ]

  let values: UnexplainedValues
  private let options: ReadingOptions
  private(set) var operations: [Operation] = []
  /// The name of each function, and what it stands for if it is built in.
  private(set) var functions: [(name: String, builtIn: Function?)] = Function.allCases.map { ("\($0.name)", $0) }
  private var ownFunctions: [String: Int32] = [:]
  private(set) var replyColumn: Int32?
  /// The number of replies to updates, and of those that are other values of the store, such as the previous one.
  private var replyCount: Int = 0
  private var valueReplyCount: Int = 0
  /// The number of operations that each rule has applied to.
  private var uses: [OutcomeRule: Int] = [:]

  init(_ options: ReadingOptions) {
    self.options = options
    values = UnexplainedValues(options)
  }

  /// Whether updates return the value that they have replaced, so that null is a normal reply.
  var repliesAreValues: Bool { 2 * valueReplyCount > replyCount }

  /// - Parameter name: The name of the function, if the data type is the user's own.
  mutating func begin(_ function: Function, name: String?, item: UnexplainedValues.Item) {
    var number = Int32(function.rawValue)
    if let name {
      number = ownFunctions[name] ?? Int32(functions.count)
      if ownFunctions.updateValue(number, forKey: name) == nil { functions.append((name, nil)) }
    }
    operations.append(Operation(function: number, call: item))
  }

  mutating func noteCondition(of index: Int) { operations[index].isConditional = true }

  /// Notes the completion of an operation, and returns what the user's rules say about it.
  ///
  /// - Parameters:
  ///   - reply: The reply, without its key.
  ///   - argument: The id of the operation's argument in `names`.
  ///   - isRecord: Whether the file has records. In an event, a missing reply is an acknowledgement.
  mutating func end(
    _ index: Int, _ event: EventText, reply: EventText.Value?, argument: Int32, _ names: Names, isRecord: Bool
  ) -> OutcomeRule.Meaning? {
    operations[index].completion = event.item
    let reply = reply.flatMap { event.kind($0) == .null ? nil : $0 }
    let function = functions[Int(operations[index].function)].builtIn

    if let function, function.returnsValue {
      operations[index].isAnswered = reply.map { !Self.isPlaceholder($0, event) } ?? false
    } else if let function, Self.acknowledged.contains(function), !options.acknowledged.contains("\(function.name)") {
      note(reply, in: event, to: function, at: index, argument: argument, names, isRecord: isRecord)
    }
    guard !options.outcomes.isEmpty else { return nil }

    let name = functions[Int(operations[index].function)].name
    let replyField = function?.returnsValue == true ? options.layout.returnedField : options.layout.replyField
    let rules = Set(options.outcomes.map(\.field)).compactMap { field in
      let text = field == replyField ? reply.map(event.shown) : text(in: field, of: operations[index])
      return options.outcomes.rule(for: text, in: field, function: name)
    }
    for rule in rules where rule.meaning != .ifAbsent || function?.returnsValue != true { uses[rule, default: 0] += 1 }
    // If rules for different fields disagree, the one that claims least wins.
    return OutcomeRule.Meaning.allCases.first { meaning in meaning != .ok && rules.contains { $0.meaning == meaning } }
  }

  private static func isPlaceholder(_ value: EventText.Value, _ event: EventText) -> Bool {
    event.isComposite(value)
      ? event.next(value) == value + 1 : event.text(value).count <= 5 && OutcomeWords.isPlaceholder(event.shown(value))
  }

  private mutating func note(
    _ reply: EventText.Value?, in event: EventText, to function: Function, at index: Int, argument: Int32,
    _ names: Names, isRecord: Bool
  ) {
    guard let reply else {
      if isRecord { operations[index].reply = UnexplainedValues.none }
      return
    }
    let isPlain = event.isOwnCanonicalText(reply)
    let value = isPlain ? names.existingNumber(of: event.text(reply)) : names.existingNumber(of: event.shown(reply))
    if let value, value == argument || argument >= 0 && names.text(of: argument) == names.text(of: value) { return }
    if function == .transfer && event.isComposite(reply) { return }
    let isWord = event.isText(reply) && event.truth(reply) == nil && event.wholeNumber(reply) == nil
    if function == .cas || operations[index].isConditional || Answers.functions.contains(function) && !isWord { return }

    replyCount += 1
    if value != nil { valueReplyCount += 1 }
    let column = replyColumn ?? values.column(named: options.layout.replyField)
    replyColumn = column
    operations[index].reply = values.intern(reply, in: event, column)
  }

  /// Calls `body` for each field of an operation that is not null. A completion overrides its invocation.
  func forEachEntry(of operation: Operation, _ body: (UnexplainedValues.Entry) -> Void) {
    let later = values.entries(of: operation.completion)
    for entry in later { body(entry) }
    guard operation.call != operation.completion else { return }
    for entry in values.entries(of: operation.call) where !later.contains(where: { $0.column == entry.column }) {
      body(entry)
    }
  }

  private func text(in field: String, of operation: Operation) -> String? {
    var text: String?
    forEachEntry(of: operation) { entry in
      if values.columns[Int(entry.column)].name == field { text = values.text(entry.text, in: entry.column) }
    }
    return text
  }

  /// Whether a rule says that a write requires its key to have no value.
  func requiresAbsence(_ item: UnexplainedValues.Item, _ function: Function) -> Bool {
    options.outcomes.contains { rule in
      guard rule.meaning == .ifAbsent else { return false }
      let text = text(in: rule.field, of: Operation(function: 0, call: item))
      return options.outcomes.rule(for: text, in: rule.field, function: "\(function.name)") == rule
    }
  }

  /// Says how often each rule has applied, so that a misspelt one does not go unnoticed.
  var remarks: [String] {
    options.outcomes.filter { $0.meaning != .ok }.map {
      "\($0.option) applies to \(counted(uses[$0] ?? 0, "operation"))."
    }
  }
}
