import DistCheck

/// Three nodes, each with a number and a pointer. All 40³ states are reachable.
struct Pointers: Specification {
  enum Kind {}
  typealias Node = ID<Kind, 3>

  struct State: BitwiseCopyable {
    var number = Node.Map<Bounded<0, 9>>(0)
    var pointer = Node.Map<Node?>(nil)
  }

  var initial: Initial<State> { State() }
  var interchangeable: Interchangeable { Node.self }

  var actions: Actions<State> {
    Action("Count", for: Node.self) { s, i in
      true
    } then: { s, i in
      s.number[i] = Bounded((s.number[i].value + 1) % 10)
    }
    Action("Point", for: Node.self, Node.self) { s, i, j in
      true
    } then: { s, i, j in
      s.pointer[i] = j
    }
  }

  var properties: Properties<State> { Sometimes("all point") { s in !s.pointer.contains(nil) } }

  static var models: Models { Model("three", Pointers()).symmetric() }
}
