import DistCheck

/// Five small systems, each with its own fields and actions. A log uses only one of them.
struct Systems: Specification {
  struct State: Variables {
    var queue: [Int] = []
    var holder: Int? = nil
    var map = [0, 0, 0, 0]
    var balance = [0, 0, 0, 0]
    /// The entries that some replica has not applied yet, and how many of them each replica has applied.
    var entries: [Int] = []
    var applied = [0, 0]
  }

  var actions: Actions<State> {
    Action("Push", for: 1...2) { s, value in s.queue.append(value) }
    Action("Pop", for: 1...2) { s, value in s.queue.first == value } then: { s, _ in s.queue.removeFirst() }

    Action("Lock", for: 0..<4) { s, _ in s.holder == nil } then: { s, worker in s.holder = worker }
    Action("Unlock", for: 0..<4) { s, worker in s.holder == worker } then: { s, _ in s.holder = nil }

    Action("Write", for: 0..<4, 1...2) { s, key, value in s.map[key] = value }
    Action("Read", for: 0..<4, 0...2) { s, key, value in s.map[key] == value } then: { _, _, _ in }

    Action("Deposit", for: 0..<4, 1...2) { s, account, amount in s.balance[account] += amount }
    Action("Withdraw", for: 0..<4, 1...2) { s, account, amount in
      s.balance[account] >= amount
    } then: { s, account, amount in
      s.balance[account] -= amount
    }

    Action("Append", for: 1...2) { s, value in s.entries.append(value) }
    Action("Apply", for: 0..<2, 1...2) { s, replica, value in
      s.entries.dropFirst(s.applied[replica]).first == value
    } then: { s, replica, _ in
      s.applied[replica] += 1
      if s.applied.min()! > 0 {
        s.entries.removeFirst()
        s.applied = s.applied.map { $0 - 1 }
      }
    }
  }

  static var models: Models { Model("all", Systems()).mayStopAnywhere().nightly() }
}
