import DistCheck

/// Paxos for a single decision. Messages are sets that only grow, so each can be lost, delayed or received again.
///
/// The model of Padon et al., "Paxos Made EPR", 2017, in the form of the benchmark `oopsla17_paxos` of IC3PO's authors.
/// As there, a proposer reads the earlier votes of its quorum directly; no action reads the votes that promises report.
/// The nodes are acceptors and learners. Quorums are majorities here. Ballots end at `ballots`.
struct Paxos<let nodes: Int, let values: Int, let ballots: Int>: Specification {
  enum Nodes {}
  enum Values {}
  typealias Node = ID<Nodes, nodes>
  typealias Value = ID<Values, values>
  typealias Ballot = Bounded<1, ballots>
  typealias ValuesByBallot = Map<Ballot, ballots, Value.Set>

  /// Whether a node refuses to vote in a ballot that it has left.
  var keepsPromises = true

  struct State: BitwiseCopyable {
    /// Phase 1a: the ballots that have begun.
    var started = Subset<Ballot>()
    /// Phase 1b: the ballots that each node has joined.
    var joined = Node.Map<Subset<Ballot>>([])
    /// Phase 1b: the ballots that each node has joined without an earlier vote.
    var reportedNoVote = Node.Map<Subset<Ballot>>([])
    /// Phase 1b: the last vote that each node has reported when it joined each ballot.
    var reportedVote = Node.Map(Map<Ballot, ballots, ValuesByBallot>(ValuesByBallot([])))
    /// The ballots that each node has promised to ignore.
    var left = Node.Map<Subset<Ballot>>([])
    /// Phase 2a.
    var proposals = ValuesByBallot([])
    /// Phase 2b.
    var votes = Node.Map(ValuesByBallot([]))
    var decisions = Node.Map(ValuesByBallot([]))
  }

  /// The last ballot before b in which one of some nodes has voted.
  func lastBallot(_ s: State, of voters: Node.Set, before b: Ballot) -> Ballot? {
    var last: Ballot? = nil
    for c in Ballot.all where c < b && voters.contains(where: { n in !s.votes[n][c].isEmpty }) { last = c }
    return last
  }

  /// Whether a quorum has joined ballot b, and either has not voted before b or has last voted for v.
  func showsSafe(_ s: State, _ quorum: Node.Set, _ b: Ballot, _ v: Value) -> Bool {
    guard quorum.isMajority && quorum.allSatisfy({ n in s.joined[n].contains(b) }) else { return false }
    guard let last = lastBallot(s, of: quorum, before: b) else { return true }
    return quorum.contains { n in s.votes[n][last].contains(v) }
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Start", for: Ballot.self) { _, _ in
      true
    } then: { s, b in
      s.started.insert(b)
    }
    Action("Join", for: Node.self, Ballot.self, Value.self) { s, n, b, v in
      guard s.started.contains(b) && !s.left[n].contains(b) else { return false }
      guard let last = lastBallot(s, of: Node.Set(n), before: b) else { return true }
      return s.votes[n][last].contains(v)
    } then: { s, n, b, v in
      if let last = lastBallot(s, of: Node.Set(n), before: b) {
        s.reportedVote[n][b][last].insert(v)
      } else {
        s.reportedNoVote[n].insert(b)
      }
      s.joined[n].insert(b)
      for c in Ballot.all where c < b { s.left[n].insert(c) }
    }
    Action("Propose", for: Ballot.self, Value.self, Node.Set.self) { s, b, v, quorum in
      s.proposals[b].isEmpty && showsSafe(s, quorum, b, v)
    } then: { s, b, v, _ in
      s.proposals[b].insert(v)
    }
    Action("Vote", for: Node.self, Ballot.self, Value.self) { s, n, b, v in
      s.proposals[b].contains(v) && (!s.left[n].contains(b) || !keepsPromises)
    } then: { s, n, b, v in
      s.votes[n][b].insert(v)
    }
    Action("Decide", for: Node.self, Ballot.self, Value.self) { s, _, b, v in
      s.votes.keys { $0[b].contains(v) }.isMajority
    } then: { s, n, b, v in
      s.decisions[n][b].insert(v)
    }
  }

  var properties: Properties<State> {
    Always("agreement") { s in
      var decided = Value.Set()
      for n in Node.all {
        for b in Ballot.all { decided.formUnion(s.decisions[n][b]) }
      }
      return decided.count <= 1
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Value.self
  }

  static var models: Models {
    Model("three", Paxos<3, 2, 2>()).expects(.holds)
    Model("broken", Paxos<2, 2, 2>(keepsPromises: false)).expects(.violates("agreement"))
  }
}
