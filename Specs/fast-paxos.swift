import DistCheck

/// Fast Paxos: proposers send their values directly to the acceptors, saving one message delay by bypassing the leader.
/// Acceptors may then vote for different values, and such a collision must be resolved in another round.
///
/// Lamport, "Fast Paxos", 2006. We use the same names. Rounds are what ``Paxos`` calls ballots, and coordinators are
/// its leaders. Not modelled: the optimisations that skip phase 1 after a collision.
///
/// The first round is fast, and all later rounds are classic. All votes in a classic round are for the same value.
/// After a fast round, however, acceptors may report votes for several values, one of which may have been chosen. The
/// coordinator can identify that value provided that any two fast quorums and any classic quorum have an acceptor in
/// common.
///
/// Assumptions: as in ``Paxos``, messages can be lost, delayed, reordered and duplicated, and acceptors have stable
/// storage. The state therefore records the messages sent in each round, which may be received at any later time or not
/// at all. Every value has already been proposed in the initial state. Round 1 skips phase 1, since there can be no
/// earlier votes. Only the number of rounds is bounded.
struct FastPaxos<let acceptors: Int, let values: Int, let rounds: Int>: Specification {
  /// The quorum size of a classic round: a majority.
  var classicQuorum = acceptors / 2 + 1
  /// The quorum size of the fast round: three quarters of the acceptors, rounded up.
  var fastQuorum = (3 * acceptors + 3) / 4
  /// Whether the coordinator counts votes after a collision.
  var countsVotes = true
  /// The number of acceptors that may stop for good at any moment. They are the lowest-numbered ones.
  var maxDown = 0

  typealias Acceptor = ID<Acceptors, acceptors>
  typealias Value = ID<Values, values>
  typealias Round = Bounded<1, rounds>

  struct State: Variables, Equatable {
    /// The highest round in which an acceptor has taken part. It promises to ignore all lower ones.
    var rnd = Acceptor.Map<Round>(1)
    /// Phase 1b: the acceptors that have answered the coordinator of a round.
    var promises = Round.Map<Acceptor.Set>([])
    /// Phase 2a: the value that the coordinator has proposed. In the fast round it proposes none.
    var proposal = Round.Map<Value?>(nil)
    /// Phase 2b: the acceptors that have voted for a value.
    var votes = Round.Map<Value.Map<Acceptor.Set>>(Value.Map([]))

    func hasVoted(_ a: Acceptor, _ i: Round) -> Bool { votes[i].contains { voters in voters.contains(a) } }
  }

  var interchangeable: Interchangeable {
    Acceptor.self
    Value.self
  }

  /// The values that the coordinator of round i may propose when quorum q has answered.
  func pickable(_ s: State, _ i: Round, _ q: Acceptor.Set) -> Value.Set {
    // The latest round in which a member of q has voted.
    let latest = Round.allValues.last { k in k < i && q.contains { a in s.hasVoted(a, k) } }
    guard let k = latest else { return .all }
    let reported = s.votes[k].keys { voters in !voters.isDisjoint(with: q) }
    if reported.count == 1 || !countsVotes { return reported }

    // There was a collision. Find the values that would have a fast quorum if all acceptors outside q had voted for
    // them.
    let mayBeChosen = Value.Set { v in
      reported.contains(v) && s.votes[k][v].union(q.complement).count >= fastQuorum
    }
    return mayBeChosen.isEmpty ? .all : mayBeChosen
  }

  var actions: Actions<State> {
    // In the fast round, an acceptor votes for the first value that it receives from a proposer.
    Action("Phase2bFast", for: Acceptor.self, Value.self) { s, a, v in
      s.rnd[a] == 1 && !s.hasVoted(a, 1)
    } then: { s, a, v in
      s.votes[1][v].insert(a)
    }
    // An acceptor answers the coordinator of a classic round, and promises to ignore all lower rounds.
    Action("Phase1b", for: Acceptor.self, Round.self) { s, a, i in
      i > s.rnd[a]
    } then: { s, a, i in
      s.rnd[a] = i
      s.promises[i].insert(a)
    }
    // When a quorum has answered, the coordinator proposes a value.
    Action("Phase2a", for: Round.self, Value.self, Acceptor.Set.self) { s, i, v, q in
      s.proposal[i] == nil && q.count == classicQuorum && q.isSubset(of: s.promises[i])
        && pickable(s, i, q).contains(v)
    } then: { s, i, v, _ in
      s.proposal[i] = v
    }
    // An acceptor votes for the proposed value.
    Action("Phase2b", for: Acceptor.self, Round.self, Value.self) { s, a, i, v in
      i >= s.rnd[a] && s.proposal[i] == v && !s.hasVoted(a, i)
    } then: { s, a, i, v in
      s.rnd[a] = i
      s.votes[i][v].insert(a)
    }
  }

  func isChosen(_ s: State, _ i: Round, _ v: Value) -> Bool {
    s.votes[i][v].count >= (i == 1 ? fastQuorum : classicQuorum)
  }

  /// The values that have been chosen in any round.
  func chosen(_ s: State) -> Value.Set {
    Value.Set { v in Round.all.contains { i in isChosen(s, i, v) } }
  }

  func hasCollided(_ s: State) -> Bool {
    Acceptor.all.allSatisfy { a in s.hasVoted(a, 1) } && !Value.all.contains { v in isChosen(s, 1, v) }
  }

  /// The last coordinator and the surviving acceptors keep taking enabled steps. No step can be repeated, so this is
  /// weak fairness of their steps alone.
  var othersKeepUp: Formula<State> {
    let waiting = forSome(Acceptor.self) { a -> Formula<State> in
      now { _ in a.index >= maxDown } && (enabled("Phase2bFast", a) || enabled("Phase1b", a) || enabled("Phase2b", a))
    }
    return always(eventually(!(waiting || enabled("Phase2a", Round.max))))
  }

  /// Whether v has been, or may yet be, chosen in round i.
  func isChoosable(_ s: State, _ i: Round, _ v: Value) -> Bool {
    let voters = Acceptor.Set { a in s.votes[i][v].contains(a) || s.rnd[a] <= i }
    return voters.count >= (i == 1 ? fastQuorum : classicQuorum)
  }

  var properties: Properties<State> {
    Always("agreement") { s in chosen(s).count <= 1 }
    // Models that break the paper's quorum rules skip this lemma, so the search continues until two values are chosen.
    if countsVotes && 2 * fastQuorum + classicQuorum > 2 * acceptors {
      Always("proposals are safe") { s in
        Round.all.allSatisfy { i in
          guard let v = s.proposal[i] else { return true }
          return !Round.all.contains { k in k < i && Value.all.contains { w in w != v && isChoosable(s, k, w) } }
        }
      }
    }
    Always("an acceptor remembers the rounds that it has joined") { s in
      Round.all.allSatisfy { i in
        s.votes[i].allSatisfy { voters in voters.union(s.promises[i]).allSatisfy { a in s.rnd[a] >= i } }
      }
    }
    Step("one proposal a round") { before, after in
      Round.all.allSatisfy { i in before.proposal[i] == nil || after.proposal[i] == before.proposal[i] }
    }
    if maxDown > 0 { Temporal("a value is chosen", othersKeepUp ==> eventually { s in !chosen(s).isEmpty }) }
    Sometimes("the fast round chooses") { s in Value.all.contains { v in isChosen(s, 1, v) } }
    Sometimes("recovery from a collision") { s in hasCollided(s) && !chosen(s).isEmpty }
    Temporal("every run ends", eventually(always(step { before, after in before == after })))
  }

  /// No step can be repeated, so every run ends. It must not end before a value is chosen.
  func mayStop(_ s: State) -> Bool { !chosen(s).isEmpty }

  static var models: Models {
    Model("four acceptors", FastPaxos<4, 2, 2>())
      .expects(.holds, distinctStates: 9_936, generatedStates: 27_857, depth: 14)
    Model("five acceptors", FastPaxos<5, 2, 2>())
      .expects(.holds, distinctStates: 183_264, generatedStates: 699_361, depth: 17)
    Model("three rounds", FastPaxos<3, 2, 3>())
      .expects(.holds, distinctStates: 66_784, generatedStates: 168_361, depth: 18)
    Model("two acceptors", FastPaxos<2, 2, 2>())

    // Any two majorities have an acceptor in common, but three majorities need not.
    Model("a majority as a fast quorum", FastPaxos<3, 2, 2>(fastQuorum: 2)).expects(.violates("agreement"))
    // Classic Paxos's rule, which proposes the value of the latest vote, is not enough.
    Model("any reported value", FastPaxos<4, 2, 2>(countsVotes: false)).expects(.violates("agreement"))
    Model("no round after a collision", FastPaxos<4, 2, 1>()).expects(.deadlocks)

    Model("an acceptor stops", FastPaxos<4, 2, 2>(maxDown: 1))
    Model("two acceptors stop", FastPaxos<4, 2, 2>(maxDown: 2)).expects(.violates("a value is chosen"))
    // With one value there is no collision. The fast round alone then needs four of five acceptors.
    Model("the fast round, an acceptor stops", FastPaxos<5, 1, 1>(maxDown: 1)).checking("a value is chosen")
    Model("the fast round, two acceptors stop", FastPaxos<5, 1, 1>(maxDown: 2)).refutes("a value is chosen")
  }
}
