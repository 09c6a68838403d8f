import DistCheck

/// The transactional outbox: a service updates its database and notifies other services, without a transaction that
/// spans the database and the message broker.
///
/// Leach describes the pattern, under a different name, in "Transactionally Staged Job Drains in Postgres", 2017.
///
/// A shop saves an order in its database and sends a message to the warehouse, which ships the order. If these are two
/// separate writes, the shop can crash between them. Either a saved order is never shipped, or the warehouse ships an
/// order that was never saved.
///
/// An outbox reduces this to a single write: the message is stored as a row in the same database, and is committed
/// together with the order. A relay publishes the rows later. If the relay crashes before deleting a row, it sends that
/// row again, so the warehouse must remember which orders it has already shipped.
///
/// Assumptions: the database and the broker never lose data that they have accepted. The shop does not retry an order
/// after a crash. Bounds: the number of crashes.
struct TransactionalOutbox<let orders: Int>: Specification {
  enum Method: Enumeration { case outbox, databaseFirst, brokerFirst }

  var method = Method.outbox
  /// Whether the warehouse remembers what it has shipped.
  var isIdempotent = true
  /// Whether the relay deletes rows after sending them. Otherwise it remembers the last row number and resumes
  /// from there.
  var deletesRows = true

  enum Orders {}
  typealias Order = ID<Orders, orders>
  typealias Row = Bounded<0, orders>
  struct Message: NetworkMessage { var order: Order }

  struct State: Variables {
    /// The orders that the shop has dealt with, including those that it forgot in a crash.
    var handled = Order.Set()

    // The shop's database.
    var database = Order.Set()
    /// A row is numbered when its transaction begins, here with its order's number. It becomes visible on commit, which
    /// may be after a row with a higher number.
    var outbox = Order.Set()
    /// The row at which the relay resumes, if it does not delete rows.
    var nextRow: Row = 0

    var broker = Network<4, Message>(.unordered)
    /// The orders that have been shipped, and those that have been shipped twice.
    var shipped = Order.Set()
    var shippedTwice = Order.Set()
  }

  var actions: Actions<State> {
    Action("PlaceOrder", for: Order.self, CrashPoint<1>.self) { s, o, _ in
      !s.handled.contains(o)
    } then: { s, o, crash in
      s.handled.insert(o)
      switch method {
      case .outbox:
        if crash.comes(1) { return }
        s.database.insert(o)
        s.outbox.insert(o)
      case .databaseFirst:
        s.database.insert(o)
        if crash.comes(1) { return }
        s.broker.send(Message(order: o))
      case .brokerFirst:
        s.broker.send(Message(order: o))
        if crash.comes(1) { return }
        s.database.insert(o)
      }
    }
    /// The relay sends the first row that it has not sent.
    Action("Relay", for: CrashPoint<1>.self, finding: Order.self) { s, _ in
      s.outbox.first { o in o.index >= s.nextRow }
    } then: { s, crash, o in
      s.broker.send(Message(order: o))
      if crash.comes(1) { return }
      if deletesRows { s.outbox.remove(o) } else { s.nextRow = Row(o.index + 1) }
    }
    Action("Ship", receiving: \.broker) { s, message in
      if !s.shipped.contains(message.order) {
        s.shipped.insert(message.order)
      } else if !isIdempotent {
        s.shippedTwice.insert(message.order)
      }
    }
  }

  var properties: Properties<State> {
    Always("only what is ordered is shipped") { s in s.shipped.isSubset(of: s.database) }
    Always("nothing is shipped twice") { s in s.shippedTwice.isEmpty }
    AlwaysPossible("what is ordered can still be shipped") { s in s.database.isSubset(of: s.shipped) }
    Sometimes("all is shipped") { s in s.shipped == .all }
    Temporal("the relay comes to an end", eventually(always(!taken("Relay"))))
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("an outbox", TransactionalOutbox<2>()).faults([.crash: 2])
      .expects(.holds, distinctStates: 149, generatedStates: 299, depth: 11)
    Model("two writes, the database first", TransactionalOutbox<2>(method: .databaseFirst)).faults([.crash: 1])
      .expects(.violates("what is ordered can still be shipped"))
    Model("two writes, the broker first", TransactionalOutbox<2>(method: .brokerFirst)).faults([.crash: 1])
      .expects(.violates("only what is ordered is shipped"))
    Model("a warehouse that ships what it reads", TransactionalOutbox<2>(isIdempotent: false)).faults([.crash: 1])
      .expects(.violates("nothing is shipped twice"))
    // A row commits late, after the relay has already moved past its number.
    Model("a relay that remembers a number", TransactionalOutbox<2>(deletesRows: false)).faults(.none)
      .expects(.violates("what is ordered can still be shipped"))

    Scenario("the relay sends a row twice", TransactionalOutbox<2>()) {
      "PlaceOrder"
      "Relay"
      "Relay"
      Check("the broker has it twice") { s in s.broker.count == 2 }
      "Ship"
      "Ship"
      Check("it is shipped once") { s in s.shipped.count == 1 && s.shippedTwice.isEmpty }
    }
  }
}
