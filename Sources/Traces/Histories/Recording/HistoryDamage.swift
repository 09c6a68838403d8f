/// The reasons why a violation may be an artefact of the file, rather than a bug in the store.
struct HistoryDamage: Sendable {
  enum Loss: Equatable {
    /// The file is in real-time order, and only its end is missing.
    case end
    /// The file is in real-time order, and is complete before this event.
    case from(event: Int32)
    /// The file is not in real-time order, so the missing operations may have run at any time.
    case anywhere
  }

  var loss: Loss?
  /// Whether the file lists invocations and completions in the order in which they happened.
  var isInTimeOrder: Bool = true
  /// Whether the user has said that the file may be truncated.
  var isDeclared: Bool = false
  /// The values that operations in damaged lines may have written.
  var lostValues: Set<Int32> = []
  /// The first damaged line, or 0 if the file shows no damage.
  var line: Int = 0
  /// The operations whose results may have been misread, identified by the lines in which they begin.
  var doubtfulLines: Set<Int32> = []
  /// The reason why the results in `doubtfulLines` may have been misread.
  var doubt: HistoryGap?
  /// Whether a write in `doubtfulLines` may have a truncated value, and earlier lines may have read the full value.
  var doubtsWrites: Bool = false
  /// Whether a damaged update was skipped that may have deleted a value or written it a second time.
  var mayRepeatValue: Bool = false

  /// Whether a violation has to be confirmed in a part of the history that the damage cannot affect.
  var needsConfirmation: Bool { doubt != nil || loss != nil && loss != .end }

  /// The message to report when damage to the file may explain a violation.
  var question: HistoryGap {
    if let doubt { return doubt }
    guard line > 0 else {
      return HistoryGap(
        "the operations in the file violate the model, "
          + "but the cause may be lines that are missing from the end of the file"
      )
    }
    return HistoryGap(
      "the remaining operations violate the model, but the operations that were lost at line \(line) may explain "
        + "that; repair or remove the damaged line")
  }
}

extension RecordedHistory {
  /// Variants of a damaged history that omit everything the damage could affect. A violation in any variant is
  /// therefore real.
  ///
  /// Operations keep their indices. `isWhole` is true if a variant omits only the reads of lost writes.
  var reliableParts: [(history: RecordedHistory, isWhole: Bool)] {
    var base = self
    base.rivals = []
    base.damage = HistoryDamage(loss: damage.loss == nil ? nil : .end, lostValues: damage.lostValues, line: damage.line)
    base.forgetResults { damage.doubtfulLines.contains($0.line) }

    guard let loss = damage.loss, loss != .end else {
      return [((damage.doubtsWrites ? base.withoutReadsOfLostWrites() : nil) ?? base, false)]
    }
    var parts: [(history: RecordedHistory, isWhole: Bool)] = []
    if case .from(let event) = loss { parts.append((base.prefix(before: event), false)) }
    if damage.mayRepeatValue { return parts }
    let isWhole = damage.doubt == nil && damage.lostValues.isEmpty && damage.line > 0
    if let explained = base.withoutReadsOfLostWrites() { parts.append((explained, isWhole)) }
    return parts
  }

  /// Describes the assumption about lost lines on which a violation depends, or returns nil if none is worth reporting.
  func assumption(of violation: Violation) -> String? {
    guard !damage.isDeclared else { return nil }
    let spans = violation.core.map(span)
    switch damage.loss {
    case .end: return nil
    case .from(let event) where spans.allSatisfy({ $0.begin < event }): return nil
    case .from, .anywhere:
      guard !hasTransactions else { return nil }
      return
        "This verdict assumes that the operations lost at line \(damage.line) did not delete a value or write "
        + "the same value again. Otherwise, pass --truncated."
    case nil:
      let lacksFinalRead = ["lost", "torn"].contains(violation.anomaly) && !spans.contains(where: \.isFinal)
      guard lacksFinalRead || !damage.isInTimeOrder && (!hasTransactions || readsUnwrittenValue) else { return nil }
      return "This verdict assumes that the file is complete. If it may have lost its last lines, pass --truncated."
    }
  }

  private var readsUnwrittenValue: Bool { withoutReadsOfLostWrites()?.accesses.count != accesses.count }

  /// The history as it was known just before an event.
  private func prefix(before event: Int32) -> RecordedHistory {
    var history = self
    history.select(Array((0..<count).prefix { span($0).begin < event }))
    history.forgetResults { $0.end >= event }
    return history
  }

  mutating func select(_ indices: [Int]) {
    if !calls.isEmpty { calls = indices.map { calls[$0] } }
    if !kafkaSteps.isEmpty { kafkaSteps = indices.map { kafkaSteps[$0] } }
    switch content {
    case .operations(let all): content = .operations(indices.map { all[$0] })
    case .registerTransactions(let all): content = .registerTransactions(indices.map { all[$0] })
    case .listTransactions(let all): content = .listTransactions(indices.map { all[$0] })
    }
  }

  private mutating func forgetResults(where isForgotten: (Span) -> Bool) {
    switch content {
    case .operations(var operations):
      for index in operations.indices where isForgotten(operations[index].span) {
        operations[index].answer = Names.none
        if workload == nil { operations[index].result = Names.unknown }
      }
      content = .operations(operations)
    case .registerTransactions(let transactions), .listTransactions(let transactions):
      for slot in transactions.filter({ isForgotten($0.span) }).flatMap(\.accesses)
      where accesses[Int(slot)].kind == .read {
        accesses[Int(slot)].value = Names.unknown
      }
    }

    changeSpans { _, span in
      if isForgotten(span) { span.forgetOutcome() }
    }
    divergence = findDivergence()
  }

  /// Leaves out the reads of values that no operation in the file writes.
  ///
  /// If no value is written twice, a lost write cannot explain any other read. The result is nil if the file shows that
  /// values repeat, or if a result can depend on writes other than those whose values it contains, as in a counter or a
  /// queue.
  private func withoutReadsOfLostWrites() -> RecordedHistory? {
    guard workload == nil, [.register, .casRegister, .kv, .rwRegister, .listAppend].contains(type) else { return nil }
    var written = Set((0..<Int32(keys.count)).map { KeyedValue($0, Names.none) })
    var repeats = false
    forEachAccess { access, span in
      guard access.kind != .read, span.outcome != .failed || hasTransactions else { return }
      if !written.insert(KeyedValue(access.key, access.value)).inserted { repeats = true }
    }
    guard !repeats else { return nil }

    var history = self
    func isLost(_ key: Int32, _ value: Int32) -> Bool {
      damage.lostValues.contains(value) || value >= 0 && !written.contains(KeyedValue(key, value))
    }
    switch content {
    case .operations(var operations):
      for (index, operation) in operations.enumerated() {
        switch operation.call {
        case .append: return nil
        // Any lost write could explain why a `cas` was refused, so ignore the operation.
        case .compareAndSet where operation.answer == 0: operations[index].span.outcome = .failed
        case .compareAndSet(let old, let new) where isLost(operation.key, old): operations[index].call = .write(new)
        case .read where isLost(operation.key, operation.result): operations[index].span.outcome = .failed
        default: break
        }
      }
      history.content = .operations(operations)
    case .registerTransactions(var transactions), .listTransactions(var transactions):
      history.accesses = []
      for (index, transaction) in transactions.enumerated() {
        let first = Int32(history.accesses.count)
        history.accesses += accesses(of: transaction).filter { access in
          guard access.kind == .read else { return true }
          return !(type == .listAppend ? elements(access.value) : [access.value]).contains { isLost(access.key, $0) }
        }
        transactions[index].accesses = first..<Int32(history.accesses.count)
      }
      history.content = type == .listAppend ? .listTransactions(transactions) : .registerTransactions(transactions)
    }
    history.divergence = nil
    return history
  }
}

extension RecordedHistory.Span {
  mutating func forgetOutcome() {
    outcome = .unknown
    end = .max
  }
}
