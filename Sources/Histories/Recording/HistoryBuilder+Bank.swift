import DistCheckLogs

/// Jepsen's bank: `{:f :transfer, :value {:from 0, :to 1, :amount 5}}`, and reads that return `{0 95, 1 105}`.
///
/// Only a later line may reveal that a file is a bank's history. Until the end, each operation therefore refers to a
/// list of its arguments.
extension HistoryBuilder {
  /// The accounts and their balances, one after the other.
  mutating func balances(_ event: Event, _ value: Value) throws(LogError) -> Int32 {
    var (list, child) = ([Int32](), value + 1)
    while child < event.next(value) {
      let balance = event.next(child)
      guard event.integer(balance) != nil else {
        throw error("the balance \(event.shown(balance)) is not an integer", event.line)
      }
      list += [number(ofKey: child, event), names.number(of: event.text(balance))]
      child = event.next(balance)
    }
    lists.append(list)
    return Int32(lists.count - 1)
  }

  /// The source account and its change, then the target account and its change.
  mutating func transfer(_ event: Event, _ value: Value?) throws(LogError) -> Int32 {
    var (from, to, amount): (Value?, Value?, Int64?)
    if let value, event.kind(value) == .object {
      var child = value + 1
      while child < event.next(value) {
        let part = event.next(child)
        if event.isText(child, "from") { from = part }
        if event.isText(child, "to") { to = part }
        if event.isText(child, "amount") { amount = event.integer(part) }
        child = event.next(part)
      }
    }
    guard let from, let to, let amount, amount != .min else {
      throw error("the value of a transfer is to have from, to and amount", event.line)
    }
    lists.append([
      number(ofKey: from, event), names.number(of: String(-amount)), number(ofKey: to, event),
      names.number(of: String(amount)),
    ])
    return Int32(lists.count - 1)
  }

  /// Makes transactions of the operations.
  mutating func settleBank() {
    for operation in operations {
      let first = Int32(accesses.count)
      let (kind, number): (Access.Kind, Int32) =
        if case .write(let number) = operation.call { (.increase, number) } else { (.read, operation.result) }
      let list = number >= 0 ? lists[Int(number)] : []
      for offset in stride(from: 0, to: list.count, by: 2) {
        accesses.append(Access(kind: kind, key: list[offset], value: list[offset + 1]))
      }
      transactions.append(
        RecordedHistory.Transaction(span: operation.span, accesses: first..<Int32(accesses.count)))
    }
    (operations, lists) = ([], [])
  }
}
