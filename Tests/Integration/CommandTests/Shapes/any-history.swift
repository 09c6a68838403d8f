import DistCheck

/// Generates every history of a register: clients send any request, and get any response. `history.py` counts the
/// linearizable histories directly from the definition, and also runs random histories through this specification.
struct AnyRegister<let clients: Int, let values: Int>: Specification {
  /// If positive, each state records its whole history, which is limited to this many events.
  var maxEvents = 0

  enum Person {}
  typealias Client = ID<Person, clients>
  enum Content {}
  typealias Value = ID<Content, values>
  enum Event { case read(Client), write(Client, Value), ok(Client), value(Client, Value) }

  struct State: BitwiseCopyable {
    var waiting = Client.Set()
    var events = Log<6, Event>()
    var history = Client.History(Register<Value>(0))
  }

  var initial: Initial<State> { State() }

  var interchangeable: Interchangeable { Client.self }

  func goesOn(_ s: State) -> Bool { maxEvents == 0 || s.events.count < maxEvents }

  func note(_ s: inout State, _ event: Event) {
    if maxEvents > 0 { s.events.append(event) }
  }

  var actions: Actions<State> {
    Action("Read", for: Client.self) { s, c in
      !s.waiting.contains(c) && goesOn(s)
    } then: { s, c in
      s.waiting.insert(c)
      s.history.invoke(.read, by: c)
      note(&s, .read(c))
    }
    Action("Write", for: Client.self, Value.self) { s, c, _ in
      !s.waiting.contains(c) && goesOn(s)
    } then: { s, c, v in
      s.waiting.insert(c)
      s.history.invoke(.write(v), by: c)
      note(&s, .write(c, v))
    }
    Action("Ok", for: Client.self) { s, c in
      s.waiting.contains(c) && goesOn(s)
    } then: { s, c in
      s.waiting.remove(c)
      s.history.respond(.ok, to: c)
      note(&s, .ok(c))
    }
    Action("Value", for: Client.self, Value.self) { s, c, _ in
      s.waiting.contains(c) && goesOn(s)
    } then: { s, c, v in
      s.waiting.remove(c)
      s.history.respond(.value(v), to: c)
      note(&s, .value(c, v))
    }
  }

  func constraint(_ s: State) -> Bool { s.history.isLinearizable }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    // The expected counts come from `history.py count 2 2 6` and `history.py count 3 2 5`.
    Model("two clients, six events", AnyRegister<2, 2>(maxEvents: 6)).expects(.holds, distinctStates: 5_447)
    Model("three clients, five events", AnyRegister<3, 2>(maxEvents: 5)).expects(.holds, distinctStates: 13_774)
    // The expected counts come from `history.py states`.
    Model("two clients", AnyRegister<2, 2>()).expects(.holds, distinctStates: 128)
    Model("three values", AnyRegister<2, 3>()).expects(.holds, distinctStates: 570)
    Model("three clients", AnyRegister<3, 2>()).expects(.holds, distinctStates: 2_184)
    Model("two clients alike", AnyRegister<2, 2>()).symmetric().expects(.holds, distinctStates: 70)
    Model("three clients alike", AnyRegister<3, 2>()).symmetric().expects(.holds, distinctStates: 448)
  }
}
