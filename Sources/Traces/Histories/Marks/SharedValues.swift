/// Unexplained values that every write has, such as `NX`. They set no write apart, but may require an absent key.
///
/// A setting such as `durable: true` looks the same. The two differ in what happens to a key that exists: a harmless
/// setting lets nearly every write replace its value, and a condition makes that the exception.
struct SharedValues: Sendable {
  /// For each field, the rule that takes its value for the condition.
  private let rules: [OutcomeRule]

  var description: String { enumerated(rules.map { "\($0.field)=\($0.pattern)" }) }
  /// Every rule applies to all writes, so one is enough.
  var condition: HistoryGap.Option { rules[0].option }
  var dismissal: [HistoryGap.Option] { rules.map { .init("--ignore", $0.field) } }

  /// Returns nil if there are no such values, or if the history shows that they are harmless. Takes linear time.
  init?(_ builder: borrowing HistoryBuilder) {
    let traits = builder.traits
    let operations = builder.operations
    // With an initial value, no key is ever absent.
    guard !traits.values.columns.isEmpty, builder.options.initial == nil else { return nil }
    let writes = operations.indices.filter { operations[$0].call != .read && !operations[$0].deletes }
    guard let first = writes.first, !writes.contains(where: { traits.operations[$0].isConditional }),
      builder.conditions.hasRefusalWithoutCondition || !Self.isOverwritingNormal(in: operations)
    else { return nil }

    func request(_ index: Int) -> ArraySlice<UnexplainedValues.Entry> {
      traits.values.entries(of: traits.operations[index].call)
    }
    var shared = Array(request(first))
    for index in writes {
      shared.removeAll { own in !request(index).contains { $0.column == own.column && $0.digest == own.digest } }
    }
    // A read has no condition, so it leaves such a field blank.
    for index in operations.indices where operations[index].call == .read && !shared.isEmpty {
      for entry in request(index) {
        let isBlank = traits.values.text(entry.text, in: entry.column).map(OutcomeWords.isPlaceholder) ?? true
        shared.removeAll { $0.column == entry.column && ($0.digest == entry.digest || !isBlank) }
      }
    }

    let reply = "\(builder.options.layout.replyField)."
    rules = shared.compactMap { entry in
      let column = traits.values.columns[Int(entry.column)]
      guard !column.isExplained, !column.isForErrors, !column.hasColumnsInside, column.patterns.isEmpty,
        !column.name.hasPrefix(reply), let text = traits.values.text(entry.text, in: entry.column)
      else { return nil }
      return OutcomeRule(.ifAbsent, field: column.name, pattern: text)
    }
    if rules.isEmpty { return nil }
  }

  /// Whether the writes that replace a value clearly outnumber those that a condition would have allowed or refused.
  private static func isOverwritingNormal(in operations: [RecordedHistory.Operation]) -> Bool {
    // For each key that exists, the end of the write that has created it.
    var created: [Int32: Int32] = [:]
    var overwrites = 0
    var creations = 0
    var failures = 0
    for operation in operations where operation.call != .read {
      if operation.deletes {
        if operation.span.outcome != .failed { created[operation.key] = nil }
      } else if operation.span.outcome != .ok {
        // A definite failure is more likely to be a refusal than a timeout is.
        failures += operation.span.outcome == .failed ? 2 : 1
      } else if let end = created[operation.key] {
        // Clients that race to create a key do not mean to overwrite it.
        if operation.span.begin > end { overwrites += 1 }
      } else {
        created[operation.key] = operation.span.end
        creations += 1
      }
    }
    return overwrites > max(2, creations) + failures
  }
}
