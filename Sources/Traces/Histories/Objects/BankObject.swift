/// Accounts between which money is moved, as one object.
///
/// Unless the user says how much they had in the beginning, the first read of an account does. So an account without a
/// read has no balance yet, and what is moved there does not matter.
struct BankObject: SequentialSpecification {
  let initial = 0
  private let transactions: [[(kind: RecordedHistory.Access.Kind, account: Int, amount: Int128)]]
  private var states: NumberedStates<[Int128]>
  private static let unread = Int128.min
  static let learnsFromReads = true

  init(_ transactions: [ArraySlice<RecordedHistory.Access>], _ history: RecordedHistory) {
    self.transactions = transactions.map { transaction in
      transaction.map { ($0.kind, Int($0.key), Int128(history.names[$0.value]) ?? 0) }
    }
    states = NumberedStates(
      initial: history.initialBalances?.map { Int128($0) } ?? Array(repeating: Self.unread, count: history.keys.count))
  }

  /// O(accounts).
  mutating func state(after operation: Int, in state: Int) -> Int {
    var balances = states[state]
    for (kind, account, amount) in transactions[operation] {
      if kind == .increase {
        if balances[account] != Self.unread { balances[account] += amount }
      } else if balances[account] == Self.unread {
        balances[account] = amount
      } else if balances[account] != amount {
        return impossible
      }
    }
    return states.number(of: balances)
  }
}
