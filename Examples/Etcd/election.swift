import DistCheck

/// Raft's leader election, as it appears in etcd's logs.
///
/// Time is divided into terms. A node that does not hear from a leader starts a new term, votes for itself, and asks
/// the others for their votes. Each node votes for at most one candidate in a term. A candidate that has the votes of a
/// majority becomes the leader. A node that sees a later term adopts that term, and becomes a follower.
///
/// Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014.
///
/// Assumptions: messages can be lost, delayed, duplicated and reordered. A node can crash at any time, and restarts
/// with its term and vote intact. Cluster membership is fixed.
///
/// The replicated log is not modelled, so a node may refuse any vote, or vote for a candidate whose log is behind.
struct Election<let nodes: Int, let terms: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>
  /// A new cluster begins in term 1, which has no election.
  typealias Term = Bounded<1, terms>
  enum Role { case follower, candidate, leader }

  /// How many votes a candidate needs, its own included.
  var quorum = nodes / 2 + 1
  /// Whether a node still knows its vote after a crash.
  var savesVote = true

  struct State: BitwiseCopyable {
    var term = Node.Map<Term>(1)
    var role = Node.Map<Role>(.follower)
    /// The candidate for which each node has voted in its current term.
    var votedFor = Node.Map<Node?>(nil)
    /// The votes that each candidate has received in its current term.
    var votes = Node.Map<Node.Set>([])
    /// The messages of each term. A message can arrive at any later time, so none is ever removed.
    var sent = Map<Term, terms, Messages>(Messages())
  }

  struct Messages {
    /// The nodes that have asked for votes.
    var candidates = Node.Set()
    /// For each candidate, the nodes that have voted for it.
    var voters = Node.Map<Node.Set>([])
    /// The nodes that have announced themselves as leader.
    var leaders = Node.Set()
  }

  var initial: Initial<State> { State() }

  var interchangeable: Interchangeable { Node.self }

  var actions: Actions<State> {
    Action("BecomeCandidate", for: Node.self) { s, n in
      s.role[n] != .leader && s.term[n] < .max
    } then: { s, n in
      s.term[n] += 1
      s.role[n] = .candidate
      s.votedFor[n] = n
      s.votes[n] = []
      s.sent[s.term[n]].candidates.insert(n)
      s.sent[s.term[n]].voters[n].insert(n)
    }

    /// A node answers a repeated request with the same vote.
    Action("Vote", for: Node.self, Node.self) { s, n, candidate in
      s.sent[s.term[n]].candidates.contains(candidate) && (s.votedFor[n] == nil || s.votedFor[n] == candidate)
    } then: { s, n, candidate in
      s.votedFor[n] = candidate
      s.sent[s.term[n]].voters[candidate].insert(n)
    }

    /// A candidate also receives its own vote in this way.
    Action("ReceiveVote", for: Node.self, Node.self) { s, n, voter in
      s.role[n] == .candidate && s.sent[s.term[n]].voters[n].contains(voter)
    } then: { s, n, voter in
      s.votes[n].insert(voter)
    }

    Action("BecomeLeader", for: Node.self) { s, n in
      s.role[n] == .candidate && s.votes[n].count >= quorum
    } then: { s, n in
      s.role[n] = .leader
      s.sent[s.term[n]].leaders.insert(n)
    }

    /// This changes nothing, but a node can only hear from a leader that was elected.
    Action("HearLeader", for: Node.self, Node.self) { s, n, leader in
      s.sent[s.term[n]].leaders.contains(leader)
    } then: { _, _, _ in
    }

    /// A node hears of a later term, which some candidate must have begun. Or it steps down in its own term: a
    /// candidate has lost the election, or a leader no longer reaches a majority.
    Action("BecomeFollower", for: Node.self, Term.self) { s, n, term in
      term == s.term[n] || (term > s.term[n] && !s.sent[term].candidates.isEmpty)
    } then: { s, n, term in
      if term > s.term[n] { s.votedFor[n] = nil }
      s.term[n] = term
      s.role[n] = .follower
      s.votes[n] = []
    }

    /// The crash itself is not a step, and neither is a pause: a node that is down is merely silent.
    Action("Restart", for: Node.self) { _, _ in
      true
    } then: { s, n in
      s.role[n] = .follower
      s.votes[n] = []
      if !savesVote { s.votedFor[n] = nil }
    }
  }

  /// In the last term, no node can start another election.
  func mayStop(_ s: State) -> Bool { true }

  var properties: Properties<State> {
    Always("at most one leader in a term") { s in s.sent.allSatisfy { $0.leaders.count <= 1 } }
    Step("no term goes back") { before, after in Node.all.allSatisfy { before.term[$0] <= after.term[$0] } }
    Sometimes("a leader has not heard of its successor") { s in s.role.count { $0 == .leader } > 1 }
  }

  static var models: Models {
    Model("two elections", Election<3, 3>()).symmetric()

    Model("a crash forgets the vote", Election<3, 2>(savesVote: false))
      .expects(.violates("at most one leader in a term"))
    Model("one vote is enough", Election<3, 2>(quorum: 1))
      .expects(.violates("at most one leader in a term"))
  }
}
