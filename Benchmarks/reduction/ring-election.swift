import DistCheck

/// Leader election on a ring, by Dolev, Klawe and Rodeh, with a queue for each link; as in `ring-election.pml`.
struct RingElection<let nodes: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>
  typealias Number = Bounded<1, nodes>
  enum Message { case one(Number), two(Number), winner(Number) }
  enum Phase: Enumeration { case begins, active, passive, knows }

  struct State: BitwiseCopyable {
    var phase = Node.Map<Phase>(.begins)
    /// The number that an active node stands for.
    var maximum: Node.Map<Number>
    /// The number of the active node behind it.
    var neighbour = Node.Map<Number?>(nil)
    /// What is in flight to a node.
    var link = Node.Map<Queue<4, Message>>(Queue())
    var leaders: Bounded<0, nodes> = 0
  }

  /// Node 0 has the largest number, the others count down.
  var initial: Initial<State> {
    State(maximum: Node.Map { n in Number(nodes - n.index) })
  }

  var actions: Actions<State> {
    Action("Begin", for: Node.self) { s, n in
      s.phase[n] == .begins
    } then: { s, n in
      s.phase[n] = .active
      s.link[n.next].enqueue(.one(s.maximum[n]))
    }
    Action("Receive", for: Node.self) { s, n in
      s.phase[n] != .begins && !s.link[n].isEmpty
    } then: { s, n in
      switch s.link[n].dequeue() {
      case .one(let number):
        if s.phase[n] == .passive {
          s.link[n.next].enqueue(.one(number))
        } else if s.phase[n] == .active {
          if number != s.maximum[n] {
            s.neighbour[n] = number
            s.link[n.next].enqueue(.two(number))
          } else {
            s.phase[n] = .knows
            s.leaders += 1
            s.link[n.next].enqueue(.winner(number))
          }
        }
      case .two(let number):
        if s.phase[n] == .passive {
          s.link[n.next].enqueue(.two(number))
        } else if s.phase[n] == .active {
          if let neighbour = s.neighbour[n], neighbour > number, neighbour > s.maximum[n] {
            s.maximum[n] = neighbour
            s.neighbour[n] = nil
            s.link[n.next].enqueue(.one(neighbour))
          } else {
            s.phase[n] = .passive
            s.neighbour[n] = nil
          }
        }
      case .winner(let number):
        if s.phase[n] != .knows {
          s.phase[n] = .knows
          s.link[n.next].enqueue(.winner(number))
        }
      }
    }
  }

  var properties: Properties<State> {
    Always("one leader") { s in s.leaders <= 1 }
  }

  func mayStop(_ s: State) -> Bool { s.phase.allSatisfy { $0 == .knows } }

  static var models: Models {
    Model("5", RingElection<5>())
    Model("6", RingElection<6>())
    Model("7", RingElection<7>())
    Model("8", RingElection<8>())
  }
}
