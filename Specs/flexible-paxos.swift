import DistCheck

/// Flexible Paxos: every quorum of phase 1 must intersect every quorum of phase 2. Two quorums of the same phase need
/// not intersect.
///
/// Howard, Malkhi and Spiegelman, "Flexible Paxos: Quorum Intersection Revisited", 2016; phases and variables are named
/// as in ``Paxos``, where any two quorums intersect.
///
/// A new leader must learn of every value that may have been chosen, so its phase 1 quorum must intersect every earlier
/// phase 2 quorum. This is all that the proof requires. A replicated log runs phase 2 for each entry, but phase 1 only
/// when the leader changes. Small phase 2 quorums therefore make it faster, at the cost of large phase 1 quorums.
///
/// Assumptions: as in ``Paxos``, messages can be lost, delayed, reordered and duplicated, and acceptors have stable
/// storage. The state therefore records the messages sent in each ballot, which may be received at any later time or
/// not at all. Ballot 1 skips phase 1, since there can be no earlier votes. Only the number of ballots is bounded.
struct FlexiblePaxos<let acceptors: Int, let values: Int, let ballots: Int>: Specification {
  typealias Acceptor = ID<Acceptors, acceptors>
  typealias Value = ID<Values, values>
  typealias Ballot = Bounded<1, ballots>
  /// A quorum system is an arbitrary collection of sets of acceptors.
  typealias Quorums = Subset<Acceptor.Set>

  /// By default phase 1 needs a majority, and phase 2 as many acceptors as it takes to intersect every majority. With
  /// four acceptors, that is two.
  var phase1Quorums = Quorums { q in q.count == acceptors / 2 + 1 }
  var phase2Quorums = Quorums { q in q.count == (acceptors + 1) / 2 }
  /// The number of acceptors that may stop for good at any moment. They are the lowest-numbered ones.
  var maxDown = 0

  struct State: Variables, Equatable {
    /// The highest ballot in which an acceptor has taken part. It promises to ignore all lower ones.
    var maxBal = Acceptor.Map<Ballot>(1)
    /// Phase 1b: the acceptors that have answered the leader of a ballot.
    var promises = Ballot.Map<Acceptor.Set> { b in b == 1 ? .all : [] }
    /// Phase 2a: the value that the leader has proposed.
    var proposal = Ballot.Map<Value?>(nil)
    /// Phase 2b: the acceptors that have voted for the ballot's proposal.
    var votes = Ballot.Map<Acceptor.Set>([])

    /// The value of the latest vote that the acceptors in q report to the leader of ballot b. Since they have promised
    /// to ignore lower ballots, these votes do not change any more.
    func latestVote(of q: Acceptor.Set, before b: Ballot) -> Value? {
      let last = Ballot.allValues.last { c in c < b && !votes[c].isDisjoint(with: q) }
      return last.flatMap { c in proposal[c] }
    }
  }

  var actions: Actions<State> {
    // An acceptor answers the leader of a ballot, and promises to ignore all lower ballots.
    Action("Phase1b", for: Acceptor.self, Ballot.self) { s, a, b in
      b > s.maxBal[a]
    } then: { s, a, b in
      s.maxBal[a] = b
      s.promises[b].insert(a)
    }
    // When a quorum has answered, the leader proposes the latest value voted for, or any value if there is none.
    Action("Phase2a", for: Ballot.self, Value.self, Acceptor.Set.self) { s, b, v, q in
      s.proposal[b] == nil && phase1Quorums.contains(q) && q.isSubset(of: s.promises[b])
        && (s.latestVote(of: q, before: b) ?? v) == v
    } then: { s, b, v, _ in
      s.proposal[b] = v
    }
    // An acceptor votes for the proposed value.
    Action("Phase2b", for: Acceptor.self, Ballot.self) { s, a, b in
      b >= s.maxBal[a] && s.proposal[b] != nil && !s.votes[b].contains(a)
    } then: { s, a, b in
      s.maxBal[a] = b
      s.votes[b].insert(a)
    }
  }

  /// Whether a quorum has voted in ballot b.
  func isChosen(_ s: State, _ b: Ballot) -> Bool {
    phase2Quorums.contains { q in q.isSubset(of: s.votes[b]) }
  }

  /// The last leader and the surviving acceptors keep taking enabled steps. No step can be repeated, so this is weak
  /// fairness of their steps alone.
  var othersKeepUp: Formula<State> {
    let waiting = forSome(Acceptor.self) { a -> Formula<State> in
      now { _ in a.index >= maxDown } && (enabled("Phase1b", a) || enabled("Phase2b", a))
    }
    return always(eventually(!(waiting || enabled("Phase2a", Ballot.max))))
  }

  var properties: Properties<State> {
    Always("agreement") { s in
      Value.all.count { v in Ballot.all.contains { b in s.proposal[b] == v && isChosen(s, b) } } <= 1
    }
    // For each lower ballot with a different value, some phase 1 quorum has not voted in it and never will.
    Always("proposals are safe") { s in
      Ballot.all.allSatisfy { b in
        Ballot.all.allSatisfy { c in
          c >= b || s.proposal[b] == nil || s.proposal[c] == s.proposal[b]
            || phase1Quorums.contains { q in q.allSatisfy { a in s.maxBal[a] > c && !s.votes[c].contains(a) } }
        }
      }
    }
    Always("an acceptor remembers the ballots that it has joined") { s in
      Ballot.all.allSatisfy { b in s.promises[b].union(s.votes[b]).allSatisfy { a in s.maxBal[a] >= b } }
    }
    Step("one proposal a ballot") { before, after in
      Ballot.all.allSatisfy { b in before.proposal[b] == nil || after.proposal[b] == before.proposal[b] }
    }
    if maxDown > 0 { Temporal("the last ballot chooses", othersKeepUp ==> eventually { s in isChosen(s, .max) }) }
    // No acceptor has voted in both ballots, and yet they agree.
    Sometimes("disjoint quorums choose the same value") { s in
      Ballot.all.contains { b in
        Ballot.all.contains { c in isChosen(s, b) && isChosen(s, c) && s.votes[b].isDisjoint(with: s.votes[c]) }
      }
    }
    Temporal("every run ends", eventually(always(step { before, after in before == after })))
  }

  /// No step can be repeated, so every run ends. It must not end before the last ballot has chosen a value.
  func mayStop(_ s: State) -> Bool { isChosen(s, .max) }

  static var models: Models {
    Model("half of the acceptors choose", FlexiblePaxos<4, 2, 2>())
      .expects(.holds, distinctStates: 3_664, generatedStates: 11_345, depth: 15)
    Model(
      "one acceptor chooses",
      FlexiblePaxos<3, 2, 3>(phase1Quorums: [[0, 1, 2]], phase2Quorums: [[0], [1], [2]])
    ).expects(.holds, distinctStates: 4_976, generatedStates: 11_247, depth: 19)

    // The acceptors form a grid: 0 and 1 are its first row, 2 and 3 its second.
    Model(
      "rows and columns",
      FlexiblePaxos<4, 2, 2>(phase1Quorums: [[0, 1], [2, 3]], phase2Quorums: [[0, 2], [1, 3]])
    ).expects(.holds, distinctStates: 5_328, generatedStates: 16_433, depth: 15)
    Model(
      "rows and columns, three ballots",
      FlexiblePaxos<4, 2, 3>(phase1Quorums: [[0, 1], [2, 3]], phase2Quorums: [[0, 2], [1, 3]]))
    // Phase 1 asks the row that has not voted.
    Model(
      "disjoint rows",
      FlexiblePaxos<4, 2, 2>(phase1Quorums: [[0, 1], [2, 3]], phase2Quorums: [[0, 1], [2, 3]])
    ).expects(.violates("agreement"))

    Model("disjoint halves", FlexiblePaxos<4, 2, 2>(phase1Quorums: Subset { q in q.count == 2 }))
      .expects(.violates("agreement"))

    // A new leader needs three of four acceptors. An established leader needs only two.
    Model("an acceptor stops", FlexiblePaxos<4, 2, 2>(maxDown: 1))
    Model("two acceptors stop", FlexiblePaxos<4, 2, 2>(maxDown: 2)).expects(.violates("the last ballot chooses"))
    Model("one leader, two acceptors stop", FlexiblePaxos<4, 2, 1>(maxDown: 2)).checking("the last ballot chooses")
    Model("one leader, three acceptors stop", FlexiblePaxos<4, 2, 1>(maxDown: 3)).refutes("the last ballot chooses")
  }
}
