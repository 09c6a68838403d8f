import DistCheck

/// Raft's elections, with a proof for any number of servers and terms: no term ever has two leaders.
///
/// ```sh
/// distcheck prove Specs/raft-election-proof.swift --any-size
/// ```
///
/// Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014, section 5.2. Logs are omitted,
/// because checking a candidate's log can only make a server withhold its vote, which it is always free to do here.
///
/// Assumptions: messages can be lost, delayed, reordered and duplicated. The term and the vote survive a restart.
struct RaftElectionProof<let servers: Int, let maxTerm: Int>: Specification {
  typealias Server = ID<Servers, servers>
  typealias Term = Bounded<0, maxTerm>

  enum Message: NetworkMessage {
    case requestVote(term: Term, candidate: Server)
    case vote(term: Term, voter: Server, candidate: Server)
  }

  var persistsVote = true

  struct State: Variables {
    var currentTerm = Server.Map<Term>(0)
    var votedFor = Server.Map<Server?>(nil)
    var candidates = Server.Set()
    var votesGranted = Server.Map<Server.Set>([])
    /// The terms that each server has ever led.
    var led = Server.Map<Subset<Term>>([])
    var network = Network<24, Message>(.growing)
  }

  func follow(_ s: inout State, _ i: Server, in term: Term) {
    if term > s.currentTerm[i] { s.votedFor[i] = nil }
    s.currentTerm[i] = term
    s.candidates.remove(i)
    s.votesGranted[i] = []
  }

  func vote(_ s: inout State, _ i: Server, for candidate: Server) {
    s.votedFor[i] = candidate
    s.network.send(.vote(term: s.currentTerm[i], voter: i, candidate: candidate))
  }

  var actions: Actions<State> {
    Action("Timeout", for: Server.self) { s, i in
      s.currentTerm[i] < .max
    } then: { s, i in
      follow(&s, i, in: s.currentTerm[i] + 1)
      s.candidates.insert(i)
      vote(&s, i, for: i)
      s.votesGranted[i].insert(i)
      s.network.send(.requestVote(term: s.currentTerm[i], candidate: i))
    }
    // A server can learn a newer term from any message, so it may adopt any term that some server has reached.
    Action("UpdateTerm", for: Server.self, Term.self) { s, i, term in
      term > s.currentTerm[i] && s.currentTerm.contains { $0 >= term }
    } then: { s, i, term in
      follow(&s, i, in: term)
    }
    Action("GrantVote", for: Server.self, Server.self) { s, i, candidate in
      s.network.contains(.requestVote(term: s.currentTerm[i], candidate: candidate)) && s.votedFor[i] == nil
    } then: { s, i, candidate in
      vote(&s, i, for: candidate)
    }
    On("CountVote", \.network, Message.vote) { s, term, _, i in
      s.candidates.contains(i) && term == s.currentTerm[i]
    } then: { s, _, voter, i in
      s.votesGranted[i].insert(voter)
    }
    Action("BecomeLeader", for: Server.self) { s, i in
      s.votesGranted[i].isMajority
    } then: { s, i in
      s.led[i].insert(s.currentTerm[i])
    }
    Action("Restart", for: Server.self) { s, i in
      follow(&s, i, in: s.currentTerm[i])
      if !persistsVote { s.votedFor[i] = nil }
    }
  }

  func voters(_ s: State, for i: Server, in term: Term) -> Server.Set {
    Server.Set { voter in s.network.contains(.vote(term: term, voter: voter, candidate: i)) }
  }

  var properties: Properties<State> {
    Always("election safety") { s in Term.all.allSatisfy { term in s.led.count { $0.contains(term) } <= 1 } }
    Always("votes were requested") { s in
      Server.all.allSatisfy { i in
        s.votedFor[i].map { s.network.contains(.requestVote(term: s.currentTerm[i], candidate: $0)) } ?? true
      }
    }
    Step("terms never fall") { old, new in Server.all.allSatisfy { i in old.currentTerm[i] <= new.currentTerm[i] } }

    Inductive("a server votes once in a term, and remembers it") { s in
      s.network.allSatisfy { message in
        guard case .vote(let term, let voter, let i) = message else { return true }
        return (term < s.currentTerm[voter] || term == s.currentTerm[voter] && s.votedFor[voter] == i)
          && Server.all.allSatisfy { j in j == i || !voters(s, for: j, in: term).contains(voter) }
      }
    }
    Inductive("counted votes were sent") { s in
      Server.all.allSatisfy { i in s.votesGranted[i].isSubset(of: voters(s, for: i, in: s.currentTerm[i])) }
    }
    Inductive("a majority has voted for each leader") { s in
      Server.all.allSatisfy { i in s.led[i].allSatisfy { term in voters(s, for: i, in: term).isMajority } }
    }

    Sometimes("two servers lead") { s in s.led.count { !$0.isEmpty } > 1 }
  }

  /// The last term may end without a leader.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("two terms", RaftElectionProof<3, 2>()).expects(.holds)
    Model("forgotten vote", RaftElectionProof<3, 1>(persistsVote: false)).expects(.violates("election safety"))
  }
}
