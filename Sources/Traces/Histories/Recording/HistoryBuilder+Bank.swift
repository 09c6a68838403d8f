import DistCheckLogs

/// Reads Jepsen's bank workload: `{:f :transfer, :value {:from 0, :to 1, :amount 5}}`, and reads that return
/// `{0 95, 1 105}`.
///
/// While the file is being read, each operation refers to a list of its accounts and amounts. The operations are
/// converted to transactions at the end.
extension HistoryBuilder {
  static let noBalances = "in a bank history, a read must return a map of balances"

  /// Stores the result of a bank read as a list of alternating accounts and balances, and returns the list's index. If
  /// the result is an array, accounts are numbered from 0. Nil balances are skipped.
  mutating func balances(_ event: Event, _ value: Value) throws(LogError) -> Int32 {
    guard event.isComposite(value) else { throw error(Self.noBalances, event.line) }
    let accounts =
      event.members(value).map { (number(ofKey: $0, event), $1) }
      + event.elements(value).enumerated().map { (keys.number(of: String($0)), $1) }
    guard Set(accounts.map(\.0)).count == accounts.count else { throw error("an account has two balances", event.line) }
    var list: [Int32] = []
    for (account, balance) in accounts where event.kind(balance) != .null {
      guard let amount = Int(event.shown(balance)) else {
        throw error("the balance \(event.shown(balance)) is not an integer", event.line)
      }
      list += [account, names.number(of: String(amount))]
    }
    lists.append(list)
    return Int32(lists.count - 1)
  }

  /// Stores a transfer as a list of ids for `[source, -amount, target, amount]`, and returns the list's index.
  mutating func transfer(_ event: Event, _ value: Value?) throws(LogError) -> Int32 {
    guard let value, let from = event.member("from", of: value), let to = event.member("to", of: value),
      let given = event.member("amount", of: value)
    else {
      throw error("the value of a transfer must have the fields from, to and amount", event.line)
    }
    guard let amount = Int64(event.shown(given)), amount != .min else {
      throw error(
        "the amount \(event.shown(given).prefix(40)) is not a 64-bit integer; record money in its smallest unit",
        event.line)
    }
    lists.append([
      number(ofKey: from, event), names.number(of: String(-amount)), number(ofKey: to, event),
      names.number(of: String(amount)),
    ])
    return Int32(lists.count - 1)
  }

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
    operations = []
    lists = []
  }
}
