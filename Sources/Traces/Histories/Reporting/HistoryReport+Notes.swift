extension HistoryReport {
  /// Remarks that qualify the verdicts, one sentence each.
  static func notes(
    on history: RecordedHistory, _ findings: [HistoryCheck.Finding], isSelective: Bool, isStopped: () -> Bool
  ) -> [String] {
    let isStrongest = findings.contains {
      ["linearizable", "strict-serializable"].contains($0.model.name) && $0.verdict.isHolding
    }
    if history.type == .bank, !isStrongest, !findings.holding.isEmpty {
      return [
        "Transfers do not record what they read, so for levels below strict serializability only the balances are "
          + "checked. Correct balances alone do not prove that an isolation level holds."
      ]
    }
    guard !isSelective, !isStrongest, history.type == .register, history.workload == nil else { return [] }
    return registerNotes(on: history, isStopped: isStopped)
  }

  /// Notes for the report on how stale the reads were, and on which session guarantees cannot all have held.
  private static func registerNotes(on history: RecordedHistory, isStopped: () -> Bool) -> [String] {
    let checks = ObjectChecks()
    var notes: [String] = []

    // Whether two cells of a table have the same value may be an open question.
    let readings = history.rivals.filter { $0.role == .otherReading }.map(\.history)
    if let (first, second) = history.repeatedWrites(),
      readings.allSatisfy({ $0.repeatedWrites().map { $0 == (first, second) } == true })
    {
      notes.append(
        "\(history.label(first)) and \(history.label(second)) write the same value, so a read may have seen either. "
          + "Checks that rely on unique values were replaced by a search.")
    }
    let objects = history.hasBeginnings ? ObjectHistory(history) : nil
    let staleness = objects.map { StalenessCheck(objects: $0).estimates(isStopped: isStopped) }
    if case .atMost(let versions) = staleness?.versions, versions > 1 {
      notes.append("Each read returned one of the last \(versions) values.")
    }
    if case .atMost(let time) = staleness?.time {
      let age = formatted(nanoseconds: time)
      if time > 0 { notes.append("No read returned a value that had been overwritten more than \(age) earlier.") }
      if time > 0, let assumption = history.assumedTimeUnit { notes.append(assumption) }
    }
    if let sets = checks.sessionGuaranteesTogether(of: history, isStopped: isStopped), sets.count > 1 {
      let all = Set(sets.flatMap { $0 })
      let missing = sets.map { set in
        enumerated(Lattice.objects.entries.filter { all.contains($0.model) && !set.contains($0.model) }.map(\.title))
      }
      notes.append(
        "A session guarantee was broken: \(missing.joined(separator: ", or ")). The history does not show which one.")
    }
    return notes
  }
}

extension RecordedHistory {
  /// Two writes or enqueues of the same value to a key, if there are any. O(operations).
  fileprivate func repeatedWrites() -> (Int, Int)? {
    guard case .operations(let operations) = content else { return nil }
    var firstWrites: [KeyedValue: Int] = [:]
    for (index, operation) in operations.enumerated() where operation.span.outcome != .failed {
      let effect = Effect(operation)
      guard effect.kind == .write || effect.kind == .put else { continue }
      if let first = firstWrites.updateValue(index, forKey: KeyedValue(operation.key, effect.value)) {
        return (first, index)
      }
    }
    return nil
  }

  /// Whether the order of the values in a drain was not checked. That order can be checked only if all enqueued values
  /// are distinct.
  var hasUncheckedDrain: Bool {
    guard type == .queue, case .operations(let operations) = content else { return false }
    return zip(operations, operations.dropFirst()).contains {
      $0.span.begin == $1.span.begin && Names.isValue($1.result) && $0.result != $1.result
    }
      && repeatedWrites() != nil
  }
}
