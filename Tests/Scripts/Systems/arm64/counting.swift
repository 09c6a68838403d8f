import DistCheck

/// Each node counts to a limit, and then announces that it is done. Some models make the counting fail.
struct Counting: Specification {
  typealias Node = ID<Nodes, 3>

  struct Done: NetworkMessage { var node: Node }

  struct State: Variables {
    var count = Node.Map<Bounded<0, 15>>(0)
    var byte: UInt8 = 0
    var sent = Network<3, Done>(.growing)
  }

  var limit: Int = 15
  var highest: Int = 15
  var increment: Int = 0
  var divisor: Int = 1

  var actions: Actions<State> {
    Action("Count", for: Node.self) { s, n in
      s.count[n] < limit
    } then: { s, n in
      s.count[n] += 1
      s.byte += UInt8(increment / divisor)
    }
    Action("Announce", for: Node.self) { s, n in
      s.count[n] == limit
    } then: { s, n in
      s.sent.send(Done(node: n))
    }
  }

  var properties: Properties<State> {
    Always("counts are low") { s in s.count.allSatisfy { $0 <= highest } }
    Always("announcements are true") { s in s.sent.allSatisfy { s.count[$0.node] == limit } }
  }

  static var models: Models {
    // A node has 17 states: 16 counts, and the last count after its announcement.
    Model("holds", Counting()).expects(.holds, distinctStates: 17 * 17 * 17)
    Model("violation", Counting(highest: 3)).expects(.violates("counts are low"))
    Model("overflow", Counting(increment: 100))
    Model("division by zero", Counting(divisor: 0))
    Model("out of bounds", Counting(limit: 16))
  }
}
