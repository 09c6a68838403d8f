/// Stores whose registers do not begin with nil.
extension HistoryBuilder {
  /// Some files do not state that all registers begin with 0. If 0 is the only value that is read before it is written,
  /// this adds a first transaction that writes it.
  ///
  /// - Returns: A remark for the report; nil if nothing was added.
  mutating func addInitialValues() -> String? {
    let zero = names.number(of: "0")
    /// When the first write of a value to a key began.
    var written: [UInt64: Int32] = [:]
    func code(_ access: Access) -> UInt64 { UInt64(access.key) << 32 | UInt64(UInt32(bitPattern: access.value)) }
    for transaction in transactions {
      for access in accesses[Int(transaction.accesses.lowerBound)..<Int(transaction.accesses.upperBound)]
      where access.kind == .write {
        written[code(access)] = min(written[code(access)] ?? .max, transaction.span.begin)
      }
    }
    var isNeeded = false
    for transaction in transactions where transaction.span.outcome == .ok {
      for access in accesses[Int(transaction.accesses.lowerBound)..<Int(transaction.accesses.upperBound)]
      where access.kind == .read {
        if access.value == Names.none { return nil }
        guard written[code(access)] ?? .max > transaction.span.end else { continue }
        guard access.value == zero else { return nil }
        isNeeded = true
      }
    }
    guard isNeeded else { return nil }
    let first = Int32(accesses.count)
    for key in 0..<keys.count { accesses.append(Access(kind: .write, key: Int32(key), value: zero)) }
    for index in transactions.indices {
      transactions[index].span.begin += 2
      if transactions[index].span.end != .max { transactions[index].span.end += 2 }
    }
    let span = RecordedHistory.Span(process: number(process: "initial"), begin: 0, end: 1, outcome: .ok, line: 1)
    transactions.insert(
      RecordedHistory.Transaction(span: span, accesses: first..<Int32(accesses.count)), at: 0)
    return "0 was read before anybody wrote it, so it is taken for the initial value: transaction T1 stands for it."
  }
}
