import DistCheck

/// The asynchronous election of Itai and Rodeh. An active process tosses a bit, and becomes passive if it has 0 and the
/// process before it has 1. It then sends a counter round the ring, to find out whether it is the last one.
struct AsynchronousElection<let processes: Int>: Specification {
  typealias Process = ID<Participants, processes>
  enum Phase: Enumeration { case tossing, comparing, active, passive, leader }

  struct Node {
    var phase = Phase.tossing
    var bit = false
    var hops: Bounded<0, 7> = 0
    /// How many of a round's two messages it has received, and sent.
    var received: Bounded<0, 2> = 0, sent: Bounded<0, 2> = 0
  }

  struct State: Variables {
    var chance = Chance()
    var node = Process.Map(Node())
  }

  var actions: Actions<State> {
    Action("Toss", for: Process.self) { s, p in
      s.node[p].phase == .tossing
    } then: { s, p in
      s.node[p].bit = s.chance.flip()
      s.node[p].phase = .comparing
    }
    Action("SendBit", for: Process.self) { s, p in
      let me = s.node[p]
      let next = s.node[p.next]
      return me.sent == 0 && (me.phase == .comparing || me.phase == .active || me.phase == .passive && me.received > 0)
        && next.received == 0 && (next.phase == .comparing || next.phase == .passive)
    } then: { s, p in
      let bit = s.node[p].bit
      if s.node[p.next].phase == .passive {
        s.node[p.next].bit = bit
      } else {
        s.node[p.next].phase = bit && !s.node[p.next].bit ? .passive : .active
      }
      s.node[p.next].received = 1
      s.node[p].sent = 1
      if s.node[p].phase != .comparing { s.node[p].bit = false }
    }
    Action("SendCounter", for: Process.self) { s, p in
      let me = s.node[p]
      let next = s.node[p.next]
      return me.sent == 1 && (me.phase == .active && me.received > 0 || me.phase == .passive && me.received == 2)
        && next.received == 1 && (next.phase == .active || next.phase == .passive && me.hops < processes - 1)
    } then: { s, p in
      let me = s.node[p]
      if s.node[p.next].phase == .active && s.node[p.next].sent == 2 {
        s.node[p.next] = Node(phase: me.hops == processes - 1 ? .leader : .tossing)
      } else {
        if s.node[p.next].phase == .passive { s.node[p.next].hops = me.hops.next }
        s.node[p.next].received = 2
      }
      if me.received == 1 {
        s.node[p].sent = 2
      } else {
        s.node[p] = Node(phase: me.phase == .active ? .tossing : .passive)
      }
    }
  }

  func mayStop(_ s: State) -> Bool { s.node.contains { $0.phase == .leader } }

  var properties: Properties<State> {
    Expected("tosses", of: .steps("Toss")) { s in mayStop(s) }
  }

  static var models: Models {
    Model("election5", AsynchronousElection<5>())
    Model("election6", AsynchronousElection<6>())
  }
}
