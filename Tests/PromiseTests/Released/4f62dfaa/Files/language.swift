import DistCheck

// These specifications share a file, so that they take one compilation.

/// Locals, a procedure, crashes, ghosts and scenarios.
struct Sales<let clients: Int>: Specification {
  typealias Client = ID<Clients, clients>
  var locks = true

  struct Locals: Variables { var seen = 0 }
  struct State: Variables {
    var sold = 0
    var holder: Client?
    var client = Client.Processes<Locals>()
    @Ghost var buyers = Client.Set()
    @Ghost var reads = 0
  }

  func buy() -> Statement<State, Client, Locals> {
    Procedure("buy") {
      Line("read") { s, me in
        me.seen = s.sold
        s.reads += 1
      }
      Line("write") { s, me in
        s.sold = me.seen + 1
        s.buyers.insert(me.id)
      }
    }
  }

  var actions: Actions<State> {
    Role(\.client, crashes: .anywhere, fairness: .weak) {
      Line("lock") { s, me in
        !locks || s.holder == nil
      } then: { s, me in
        s.holder = me.id
      }
      buy()
      Line("unlock") { s, me in s.holder = nil }
    }
  }

  var properties: Properties<State> { Always("none is lost") { s in s.sold == s.buyers.count } }

  static var models: Models {
    Model("locked", Sales<2>()).faults([.crash: 0])
    Model("racy", Sales<2>(locks: false)).faults([.crash: 0])
    Model("crash", Sales<3>()).faults([.crash: 1])
    Model("five clients", Sales<5>()).mayStopAnywhere()
    Scenario("one has read", Sales<2>(locks: false)) {
      "lock(c0)"
      "buy.read(*)"
      Check("nothing is sold") { s in s.sold == 0 }
    }
    Scenario("too early", Sales<2>()) { "unlock(c0)" }
  }
}

/// A call with retries, in a loop with a choice.
struct Payment: Specification {
  enum Request { case charge }
  struct Locals: Variables { var hasPaid = false }
  struct State: Variables {
    var charges = 0
    var client = Single.Processes<Locals>()
    var bank = Service<Single, 4, Request, Bool>(.fifo)
  }

  var actions: Actions<State> {
    Role(\.client, fairness: .weak) {
      While({ me in !me.hasPaid }) {
        Either {
          Line("browse") { s, me in }
          Await("return") { s, me in s.charges == 0 }
        } or: {
          Call("pay", to: \.bank, attempts: 2) { s, me in
            .charge
          } reply: { s, me, reply in
            me.hasPaid = reply
          } timeout: { s, me in
            me.hasPaid = false
          }
          If({ me in !me.hasPaid }) { Break() }
        }
      }
    }
    Serve("charge", \.bank) { s, caller, request in
      s.charges += 1
      return true
    }
  }

  var properties: Properties<State> {
    Always("charged once") { s in s.charges <= 1 }
    Eventually("ends") { s in s.client.process.isDone }
  }

  static var models: Models {
    Model("retries", Payment()).checking("charged once")
    Model("browses", Payment()).checking("ends")
  }
}

/// Counters, and a message that is received by its case.
struct Fencing: Specification {
  typealias Client = ID<Clients, 2>
  enum Message: NetworkMessage { case write(Client, token: Counter) }
  var checksToken = true

  struct State: Variables {
    var issued = Counter()
    var stored = Counter()
    var writing = Client.Set()
    var network = Network<2, Message>(.unordered)
  }

  var actions: Actions<State> {
    Action("Lock", for: Client.self) { s, c in
      !s.writing.contains(c)
    } then: { s, c in
      s.issued.makeLargest()
      s.writing.insert(c)
      s.network.send(.write(c, token: s.issued))
    }
    On("Write", \.network, Message.write) { s, c, token in
      s.writing.remove(c)
      if !checksToken || token >= s.stored { s.stored = token }
    }
  }

  var properties: Properties<State> { Step("no older write wins") { before, after in before.stored <= after.stored } }

  static var models: Models {
    Model("fenced", Fencing())
    Model("unfenced", Fencing(checksToken: false))
  }
}

/// A view.
struct Lease: Specification {
  struct State: Variables {
    var now = 0
    var expiry = 0
  }

  var actions: Actions<State> {
    Action("Tick") { s in s.now += 1 }
    Action("Renew") { s in s.expiry = s.now + 3 }
  }

  var properties: Properties<State> {
    View("time is relative") { s in (s.now, s.expiry) = (0, max(0, s.expiry - s.now)) }
  }

  static var models: Models { Model("lease", Lease()) }
}

/// Draws, and a choice for the scheduler.
struct Route: Specification {
  var radio: Fraction = 1 / 4

  struct State: Variables {
    var chance = Chance()
    var isDelivered = false
  }

  var actions: Actions<State> {
    Action("Radio") { s in s.isDelivered = s.isDelivered || s.chance.flip(radio) }
    Action("Cable") { s in s.isDelivered = s.isDelivered || s.chance.pick(from: 1...10) > 1 }
  }

  var properties: Properties<State> {
    Expected("steps", of: .time) { s in s.isDelivered }
    Probability("soon", within: 2) { s in s.isDelivered }.atLeast(0.4)
    AlmostSurely("delivered") { s in s.isDelivered }
    Quantile("median", 0.5) { s in s.isDelivered }
    Distribution("delay", upTo: 2) { s in s.isDelivered }
  }

  static var models: Models { Model("route", Route()) }
}

/// Rates.
struct Repair: Specification {
  struct State: Variables { var isUp = true }

  var actions: Actions<State> {
    Action("Fail") { s in s.isUp = false }.rate { s in s.isUp ? 1 : 0 }
    Action("Mend") { s in s.isUp = true }.rate(9)
  }

  var properties: Properties<State> { LongRun("available") { s in s.isUp } }

  static var models: Models { Model("repair", Repair()).expects("available", is: 9 / 10) }
}
