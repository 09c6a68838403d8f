/// Finds the unexplained values that cannot mean that an operation had no effect, such as host names.
///
/// In most histories, the reads that have returned a value show which values are harmless. Transactions, locks and
/// user-defined types have no such reads: even a transaction that has read something may have aborted afterwards.
struct RoutineValues {
  private typealias Tally = (all: Int, confirmed: Int)

  /// Fewer operations that have left a trace may be the bug that the user is looking for.
  private static let fewestConfirmed: Int = 3

  private let values: UnexplainedValues
  private var tallies: [Int32: [UnexplainedValues.Text: Tally]] = [:]
  /// The columns in which some operation has a value that was not known when it began.
  private var lateColumns: Set<Int32> = []
  /// For a user-defined type, the values that go with one function only. They may be arguments that it does not get.
  private var arguments: Set<KeyedValue> = []

  /// Takes O(unexplained values + accesses) time.
  init(_ builder: borrowing HistoryBuilder) {
    let traits = builder.traits
    values = traits.values
    guard !values.columns.isEmpty, let confirmations = Self.confirmations(builder) else { return }

    var functions: [KeyedValue: Set<Int32>] = [:]
    for (operation, isConfirmed) in zip(traits.operations, confirmations) {
      let early = operation.call == operation.completion ? [] : traits.values.entries(of: operation.call)
      traits.forEachEntry(of: operation) { entry in
        if !early.contains(where: { $0.column == entry.column && $0.digest == entry.digest }) {
          lateColumns.insert(entry.column)
        }
        tallies[entry.column, default: [:]][entry.text, default: (0, 0)].all += isConfirmed == nil ? 0 : 1
        if isConfirmed == true { tallies[entry.column]![entry.text]!.confirmed += 1 }
        if builder.workload == .object {
          functions[KeyedValue(entry.column, entry.text), default: []].insert(operation.function)
        }
      }
    }
    arguments = Set(functions.filter { $1.count == 1 }.keys)
  }

  /// The names and numbers that are known before the reply, or whose operations leave a trace about as often as others.
  func texts(in column: Int32, _ options: ReadingOptions) -> [String?] {
    let own = (tallies[column] ?? [:]).filter { !arguments.contains(KeyedValue(column, $0.key)) }
    let total = own.values.reduce((all: 0, confirmed: 0)) { ($0.all + $1.all, $0.confirmed + $1.confirmed) }
    let routine = own.filter { _, tally in
      !lateColumns.contains(column)
        || tally.confirmed >= Self.fewestConfirmed && 2 * tally.confirmed * total.all >= total.confirmed * tally.all
    }
    return routine.keys.map { values.text($0, in: column) }.filter {
      [.text, .number, .zero].contains(ValueKind($0, options))
    }
  }

  // MARK: Traces of operations

  /// For each operation, whether something else in the history shows its effect, or nil if nothing could.
  private static func confirmations(_ builder: borrowing HistoryBuilder) -> [Bool?]? {
    if !builder.transactions.isEmpty { return transactionsThatWereRead(builder) }
    if builder.workload == .object {
      return builder.calls.map { $0.result.map { !["null", "\"\""].contains($0) && !OutcomeWords.isPlaceholder($0) } }
    }
    return builder.seen.contains(.acquire) ? locksThatWereReleased(builder) : nil
  }

  private static func transactionsThatWereRead(_ builder: borrowing HistoryBuilder) -> [Bool?] {
    let accesses = builder.accesses
    func steps(_ transaction: RecordedHistory.Transaction) -> ArraySlice<RecordedHistory.Access> {
      accesses[Int(transaction.accesses.lowerBound)..<Int(transaction.accesses.upperBound)]
    }
    var confirmations = [Bool?](repeating: nil, count: builder.transactions.count)
    var writers: [KeyedValue: Int] = [:]
    for (index, transaction) in builder.transactions.enumerated() where transaction.span.outcome == .ok {
      for step in steps(transaction) where step.kind != .read {
        writers[KeyedValue(step.key, step.value)] = index
        confirmations[index] = false
      }
    }

    let hasLists = !builder.lists.isEmpty
    for (index, transaction) in builder.transactions.enumerated() {
      for step in steps(transaction) where step.kind == .read && step.value >= 0 {
        for value in hasLists ? builder.lists[Int(step.value)] : [step.value] {
          if let writer = writers[KeyedValue(step.key, value)], writer != index { confirmations[writer] = true }
        }
      }
    }
    return confirmations
  }

  /// A client that releases a lock has taken its `acquire` for a success.
  private static func locksThatWereReleased(_ builder: borrowing HistoryBuilder) -> [Bool?] {
    let refused = builder.answers.refusedOperations
    var confirmations = [Bool?](repeating: nil, count: builder.operations.count)
    var acquires: [KeyedValue: Int] = [:]
    for (index, operation) in builder.operations.enumerated()
    where operation.span.outcome == .ok && !refused.contains(index) {
      let client = KeyedValue(operation.key, operation.span.process)
      confirmations[index] = false
      if operation.call == .acquire {
        acquires[client] = index
      } else if let acquire = acquires.removeValue(forKey: client) {
        confirmations[acquire] = true
        confirmations[index] = true
      }
    }
    return confirmations
  }
}
