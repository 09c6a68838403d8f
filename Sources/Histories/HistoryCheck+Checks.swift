extension HistoryCheck {
  /// Checks a history with ``ObjectChecks`` or ``TransactionChecks``, whichever it is for.
  public init(_ history: RecordedHistory) {
    self.init(Lattice.models(for: history.type), hasRealTime: history.hasRealTime) { model, isStopped in
      guard history.hasTransactions else {
        return ObjectChecks().verdict(of: history, for: model, isStopped: isStopped)
      }
      if history.type == .bank { return history.strictSerializability(isStopped: isStopped) }
      let verdict = TransactionChecks().verdict(of: history, for: model, isStopped: isStopped)
      // Where values were written twice, the strongest model can still be decided.
      if case .unknown = verdict, model.name == "strict-serializable", history.type == .rwRegister, !isStopped() {
        return history.strictSerializability(isStopped: isStopped)
      }
      return verdict
    }
  }
}

extension HistoryReport {
  /// Checks a history, and says what came of it.
  ///
  /// - Parameters:
  ///   - file: How the report calls the history.
  ///   - models: Those that are asked for; all, if there are none.
  ///   - limit: How long it may take.
  ///   - isStopped: Asked now and then whether to give up.
  public init(
    checking history: RecordedHistory, file: String, models: [ConsistencyModel] = [], limit: Duration? = nil,
    isStopped: () -> Bool = { false }
  ) {
    let clock = ContinuousClock()
    let start = clock.now
    var check = HistoryCheck(history)
    if !models.isEmpty { check = check.only(models) }
    let findings = check.findings(limit: limit, isStopped: isStopped)
    self.init(
      file: file, history: history, lattice: check.lattice, findings: findings, isSelective: !models.isEmpty,
      seconds: (clock.now - start) / .seconds(1))
    if models.isEmpty, !history.hasTransactions, history.type == .register, history.count > 0 {
      let isLate = { isStopped() || limit.map { clock.now - start >= $0 } ?? false }
      notes = Self.notes(on: history, findings, isStopped: isLate)
    }
  }

  /// How old the values were that reads returned, and which session guarantees exclude each other.
  private static func notes(
    on history: RecordedHistory, _ findings: [HistoryCheck.Finding], isStopped: () -> Bool
  ) -> [String] {
    let checks = ObjectChecks()
    if case .holds? = findings.first(where: { $0.model.name == "linearizable" })?.verdict { return [] }
    var notes: [String] = []
    if let (first, second) = history.repeatedWrites() {
      notes.append(
        "\(history.label(first)) and \(history.label(second)) write the same value, so a read may be from either. "
          + "Checks that rely on unique values were replaced by a search.")
    }
    if case .atMost(let versions) = checks.versionsStale(of: history, isStopped: isStopped), versions > 1 {
      notes.append("Each read returned one of the last \(versions) values.")
    }
    if case .atMost(let time) = checks.timeStale(of: history, isStopped: isStopped), time > 0, !history.times.isEmpty {
      notes.append(
        "No read returned a value that had been overwritten more than \(formatted(nanoseconds: time)) before.")
    }
    if let sets = checks.sessionGuaranteesTogether(of: history, isStopped: isStopped), sets.count > 1 {
      let all = Set(sets.flatMap { $0 })
      let missing = sets.map { set in
        enumerated(Lattice.objects.entries.filter { all.contains($0.model) && !set.contains($0.model) }.map(\.title))
      }
      notes.append(
        "A session guarantee was broken: \(missing.joined(separator: ", or ")). The history does not tell which.")
    }
    return notes
  }
}

extension RecordedHistory {
  /// Two writes of the same value to a key, if there are any. O(operations).
  fileprivate func repeatedWrites() -> (Int, Int)? {
    guard case .operations(let operations) = content else { return nil }
    var firstWrites: [UInt64: Int] = [:]
    for (historyIndex, operation) in operations.enumerated() where operation.span.outcome != .failed {
      guard case .write(let value) = operation.call else { continue }
      let name = UInt64(UInt32(bitPattern: operation.key)) << 32 | UInt64(UInt32(bitPattern: value))
      if let first = firstWrites.updateValue(historyIndex, forKey: name) { return (first, historyIndex) }
    }
    return nil
  }
}

/// `500 ns`, `1.5 ms`.
private func formatted(nanoseconds: Int) -> String {
  var (unit, name) = (1, "ns")
  for (next, text) in [(1000, "µs"), (1_000_000, "ms"), (1_000_000_000, "s")] where nanoseconds >= next {
    (unit, name) = (next, text)
  }
  let tenths = unit == 1 ? 0 : nanoseconds / (unit / 10) % 10
  return "\(nanoseconds / unit)\(tenths == 0 ? "" : ".\(tenths)") \(name)"
}
