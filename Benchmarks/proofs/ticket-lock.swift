import DistCheck

/// A ticket lock: a thread draws the next ticket, and enters when that ticket is served.
///
/// The benchmark `ticket` of mypyvy, as used by IC3PO (Goel and Sakallah 2021). The nodes are the threads. As in the
/// benchmark, the program counter is three relations and the tickets are a fourth, so a proof has to find out that each
/// thread has one of each. The counters stop at `tickets`.
struct TicketLock<let nodes: Int, let tickets: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>
  typealias Ticket = Bounded<0, tickets>

  /// Whether a thread waits until its ticket is served. If not, it enters one ticket early.
  var waitsForTurn = true

  struct State: BitwiseCopyable {
    var idle = Node.Set.all
    var waiting = Node.Set()
    var inside = Node.Set()
    /// The tickets that each thread holds.
    var held = Node.Map<Subset<Ticket>>([.min])
    var next: Ticket = 0
    var served: Ticket = 0
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Draw", for: Node.self) { s, n in
      s.idle.contains(n) && s.next < .max
    } then: { s, n in
      s.held[n] = Subset(s.next)
      s.next += 1
      s.idle.remove(n)
      s.waiting.insert(n)
    }
    Action("Enter", for: Node.self, Ticket.self) { s, n, ticket in
      s.waiting.contains(n) && s.held[n].contains(ticket) && ticket <= s.served + (waitsForTurn ? 0 : 1)
    } then: { s, n, _ in
      s.waiting.remove(n)
      s.inside.insert(n)
    }
    Action("Leave", for: Node.self) { s, n in
      s.inside.contains(n) && s.served < .max
    } then: { s, n in
      s.served += 1
      s.inside.remove(n)
      s.idle.insert(n)
    }
  }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.inside.count <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable { Node.self }

  static var models: Models {
    Model("three", TicketLock<3, 5>()).expects(.holds)
    Model("broken", TicketLock<3, 5>(waitsForTurn: false)).expects(.violates("mutual exclusion"))
  }
}
