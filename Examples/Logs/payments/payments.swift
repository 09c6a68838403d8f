import DistCheck

/// A gateway takes payments, and a ledger charges them to one account.
struct Payments: Specification {
  var opening = 3

  enum Message: NetworkMessage { case charge(id: String, amount: Int) }

  struct State {
    var ids: Set<String> = []
    var balance: Int
    var network = UnboundedNetwork<Message>(.unordered)
  }

  var initial: Initial<State> { State(balance: opening) }

  var actions: Actions<State> {
    Action("Pay", for: ["p1", "p2"], 1...2) { s, id, _ in
      !s.ids.contains(id)
    } then: { s, id, amount in
      s.ids.insert(id)
      s.network.send(.charge(id: id, amount: amount))
    }
    On("Charge", \.network, Message.charge) { s, _, amount in
      if amount <= s.balance { s.balance -= amount }
    }
  }

  var properties: Properties<State> { Always("no overdraft") { s in s.balance >= 0 } }

  static var models: Models { Model("two payments", Payments()).mayStopAnywhere() }
}
