import DistCheck

/// The guarantees of any Raft implementation. This file has only properties: a driver supplies the steps and states.
struct Raft<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  typealias Number = Bounded<0, 1000>

  enum Role { case follower, candidate, leader }

  struct Entry: Equatable {
    var term: Number
    /// Proposals are numbered from 1. A new leader's empty entry has the value 0.
    var value: Number
  }

  struct Server: Variables {
    var role = Role.follower
    var term: Number = 0
    var vote: Node? = nil
    var log = Log<24, Entry>()
    var commit = 0
    /// The values that the state machine has received since the last restart.
    var applied = Log<24, Number>()
    /// For a leader, the last index that each other node has acknowledged.
    var match = Node.Map<Number>(0)
    var restarts = 0

    func stillLeads(since old: Server) -> Bool { old.role == .leader && role == .leader && term == old.term }
  }

  struct State: Variables {
    var node = Node.Map<Server>(Server())

    func all(_ holds: (Server) -> Bool) -> Bool { Node.all.allSatisfy { holds(node[$0]) } }
    func majority(_ holds: (Server) -> Bool) -> Bool { 2 * Node.all.count { holds(node[$0]) } > nodes }
    func allPairs(_ holds: (Server, Server) -> Bool) -> Bool {
      Node.all.allSatisfy { a in Node.all.allSatisfy { b in a == b || holds(node[a], node[b]) } }
    }
    func allChanges(to next: State, _ holds: (Server, Server) -> Bool) -> Bool {
      Node.all.allSatisfy { holds(node[$0], next.node[$0]) }
    }
  }

  var actions: Actions<State> { DriverSteps() }

  /// A run ends before a log outgrows its type.
  func constraint(_ s: State) -> Bool { s.all { $0.log.count <= 20 } }

  var properties: Properties<State> {
    // The five guarantees of Raft.
    Always("election safety") { s in
      s.allPairs { a, b in a.role != .leader || b.role != .leader || a.term != b.term }
    }
    Step("leaders only append") { s, next in
      s.allChanges(to: next) { old, new in !new.stillLeads(since: old) || old.log.isPrefix(of: new.log) }
    }
    Always("log matching") { s in
      s.allPairs { a, b in
        let shared = a.log.indices.last { b.log.contains(index: $0) && a.log[$0].term == b.log[$0].term }
        return a.log.agrees(with: b.log, upTo: shared ?? 0)
      }
    }
    Always("leader completeness") { s in
      s.allPairs { a, b in a.role != .leader || a.term < b.term || a.log.agrees(with: b.log, upTo: b.commit) }
    }
    Always("state machine safety") { s in
      s.allPairs { a, b in a.applied.isPrefix(of: b.applied) || b.applied.isPrefix(of: a.applied) }
    }

    // The rules on which the guarantees rest. A bug breaks these in fewer steps.
    Step("terms never fall") { s, next in s.allChanges(to: next) { old, new in new.term >= old.term } }
    Step("one vote a term") { s, next in
      s.allChanges(to: next) { old, new in new.term != old.term || old.vote == nil || new.vote == old.vote }
    }
    Step("the commit index never falls") { s, next in
      s.allChanges(to: next) { old, new in new.restarts > old.restarts || new.commit >= old.commit }
    }
    Step("match indices never fall") { s, next in
      s.allChanges(to: next) { old, new in
        !new.stillLeads(since: old) || Node.all.allSatisfy { new.match[$0] >= old.match[$0] }
      }
    }
    Step("leaders commit in their own term") { s, next in
      s.allChanges(to: next) { old, new in
        guard new.role == .leader, new.commit > old.commit else { return true }
        return new.log.contains(index: new.commit) && new.log[new.commit].term == new.term
      }
    }
    Step("committed entries stay") { s, next in
      s.allChanges(to: next) { old, new in new.log.agrees(with: old.log, upTo: old.commit) }
    }
    Always("a majority has what is committed") { s in
      s.all { a in s.majority { $0.log.agrees(with: a.log, upTo: a.commit) } }
    }

    Sometimes("all apply a value") { s in s.all { !$0.applied.isEmpty } }
    Sometimes("two nodes lead") { s in Node.all.count { s.node[$0].role == .leader } > 1 }
    Sometimes("logs conflict") { s in
      !s.allPairs { a, b in a.log.isPrefix(of: b.log) || b.log.isPrefix(of: a.log) }
    }
    Sometimes("entries of two terms are committed") { s in
      !s.all { !$0.log.contains(index: $0.commit) || $0.log[1].term == $0.log[$0.commit].term }
    }
  }

  static var models: Models {
    Model("all", Raft<3>())
    Model("five", Raft<5>())
    // One bug can hide another, so each property also has its own model.
    Model("election", Raft<3>()).checking("election safety")
    Model("append-only", Raft<3>()).checking("leaders only append")
    Model("log-matching", Raft<3>()).checking("log matching")
    Model("completeness", Raft<3>()).checking("leader completeness")
    Model("state-machine", Raft<3>()).checking("state machine safety")
    Model("terms", Raft<3>()).checking("terms never fall")
    Model("votes", Raft<3>()).checking("one vote a term")
    Model("commit-index", Raft<3>()).checking("the commit index never falls")
    Model("match-index", Raft<3>()).checking("match indices never fall")
    Model("own-term", Raft<3>()).checking("leaders commit in their own term")
    Model("durability", Raft<3>()).checking("committed entries stay")
    Model("majority", Raft<3>()).checking("a majority has what is committed")
  }
}
