/// Accounts between which money is moved, as one object.
///
/// How much they had in the beginning the history does not say: the first read of an account does. So an account without a
/// read has no balance yet, and what is moved there does not matter.
struct BankObject: SequentialSpecification {
  let initial = 0
  private let transactions: [[(kind: RecordedHistory.Access.Kind, account: Int, amount: Int)]]
  private var states: [[Int]]
  private var numbers: [[Int]: Int]
  private static let unread = Int.min

  init(_ transactions: [ArraySlice<RecordedHistory.Access>], _ history: RecordedHistory) {
    self.transactions = transactions.map { transaction in
      transaction.map { ($0.kind, Int($0.key), Int(history.names[$0.value]) ?? 0) }
    }
    states = [[Int](repeating: Self.unread, count: history.keys.count)]
    numbers = [states[0]: 0]
  }

  /// O(accounts).
  mutating func state(after operation: Int, in state: Int) -> Int {
    var balances = states[state]
    for (kind, account, amount) in transactions[operation] {
      if kind == .increase {
        if balances[account] != Self.unread { balances[account] &+= amount }
      } else if balances[account] == Self.unread {
        balances[account] = amount
      } else if balances[account] != amount {
        return impossible
      }
    }
    if let known = numbers[balances] { return known }
    numbers[balances] = states.count
    states.append(balances)
    return states.count - 1
  }
}

extension RecordedHistory {
  /// Two reads between which money was made or lost: transfers keep the sum of all accounts.
  func differentTotals() -> Violation? {
    guard type == .bank, case .registerTransactions(let transactions) = content else { return nil }
    var first: (historyIndex: Int, accounts: Int, total: Int)?
    for (historyIndex, transaction) in transactions.enumerated() where transaction.span.outcome == .ok {
      let reads = accesses[Int(transaction.accesses.lowerBound)..<Int(transaction.accesses.upperBound)]
      guard let one = reads.first, one.kind == .read else { continue }
      let total = reads.reduce(0) { $0 &+ (Int(names[$1.value]) ?? 0) }
      guard let known = first else {
        first = (historyIndex, reads.count, total)
        continue
      }
      if known.accounts == reads.count, known.total != total {
        return Violation(
          core: [known.historyIndex, historyIndex],
          summary: "all accounts together have \(known.total) in one read, and \(total) in another")
      }
    }
    return nil
  }
}
