import DistCheck

/// A self-stabilising token ring: from any initial state, the ring converges to exactly one token and stays that way.
///
/// Dijkstra, "Self-stabilizing Systems in Spite of Distributed Control", 1974 (EWD 426). The actions and names follow
/// the module `TokenRing` by Kuppe and Demirbas.
///
/// Assumptions: a node reads its predecessor's counter atomically. The counters are bounded because the algorithm uses
/// modular arithmetic. For n nodes, n - 1 values are enough.
struct TokenRing<let nodes: Int, let highest: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  typealias Counter = Bounded<0, highest>

  struct State: BitwiseCopyable {
    var c: Node.Map<Counter>

    /// Node 0 has a token when its counter equals its predecessor's. Any other node has one when the two differ.
    func hasToken(_ i: Node) -> Bool { (c[i] == c[i.previous]) == (i == 0) }

    /// Whether the counters up to some node equal node 0's counter, and all the others are one behind.
    var uniqueToken: Bool {
      let behind = (c[0] + highest) % (highest + 1)
      let followers = Node.all.count { i in c[i] == c[0] }
      return Node.all.allSatisfy { i in c[i] == (i.index < followers ? c[0].value : behind) }
    }
  }

  var initial: Initial<State> {
    for c in Node.Map<Counter>.allValues { State(c: c) }
  }

  var actions: Actions<State> {
    Action("CreateToken", fairness: .weak.together("Next")) { s in
      s.hasToken(0)
    } then: { s in
      s.c[0] = s.c[0].next
    }
    Action("PassToken", for: Node.self, fairness: .weak.together("Next")) { s, i in
      i != 0 && s.hasToken(i)
    } then: { s, i in
      s.c[i] = s.c[i.previous]
    }
  }

  var properties: Properties<State> {
    Always("there is a token") { s in Node.all.contains { i in s.hasToken(i) } }
    Always("unique token") { s in !s.uniqueToken || Node.all.count { i in s.hasToken(i) } == 1 }
    Step("unique for ever") { before, after in !before.uniqueToken || after.uniqueToken }
    EventuallyAlways("stabilises") { s in s.uniqueToken }
    for i in Node.all {
      AlwaysEventually("\(i.index) has the token again and again") { s in s.hasToken(i) }
    }
  }

  static var models: Models {
    Model("six nodes", TokenRing<6, 5>()).expects(.holds, distinctStates: 46_656, generatedStates: 248_832, depth: 1)
    Model("six nodes, five values", TokenRing<6, 4>())
    Model("six nodes, four values", TokenRing<6, 3>()).expects(.violates("stabilises"))
    Model("nobody has to move", TokenRing<4, 3>()).fairness(.none).expects(.violates("stabilises"))
    Model("four nodes, three values", TokenRing<4, 2>())
  }
}
