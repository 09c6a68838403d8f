// distcheck: with consensus.swift
import DistCheck

/// Single-decree Paxos, with a proof of agreement: however long a run is, no two ballots choose different
/// values.
///
/// ```sh
/// distcheck prove Specs/paxos-proof.swift -D ballots=6
/// distcheck prove Specs/paxos-proof.swift --any-size
/// ```
///
/// This is the Synod protocol from Lamport, "The Part-Time Parliament", 1998. The phases have the same names as in
/// ``Paxos``, which also models explicit messages, crashes and liveness. Here, sent messages are recorded in grow-only
/// sets so that a solver can reason about them, as in IvyBench's Ivy model `oopsla17_paxos`.
///
/// The proof needs two invariants. The first states that acceptors vote only for proposed values. The second is the key
/// idea of Paxos: once a ballot proposes a value, no lower ballot can choose a different one, because a quorum has
/// moved past that ballot without voting in it.
///
/// Assumptions: messages can be lost, delayed, reordered and duplicated, but never forged. Acceptors never lose their
/// state. Only ballots are bounded.
struct Synod<let acceptors: Int, let values: Int, let ballots: Int>: Specification {
  typealias Acceptor = ID<Acceptors, acceptors>
  typealias Value = Consensus<values>.Value
  typealias Ballot = Bounded<1, ballots>

  /// The smallest quorums: majorities, unless a model says otherwise.
  var quorums = Subset<Acceptor.Set> { q in q.count == acceptors / 2 + 1 }
  /// Whether an acceptor remembers its promises. It always remembers its votes.
  var remembersPromise = true

  struct State: Variables {
    /// Phase 1b: the acceptors that have joined a ballot. They promise to ignore all lower ones.
    var promises = Map<Ballot, ballots, Acceptor.Set>([])
    /// Phase 2a: the value that the leader of a ballot has proposed.
    var proposal = Map<Ballot, ballots, Value?>(nil)
    /// Phase 2b: the acceptors that have voted for it.
    var votes = Map<Ballot, ballots, Acceptor.Set>([])
  }

  func hasQuorum(_ acceptors: Acceptor.Set) -> Bool { quorums.contains { q in q.isSubset(of: acceptors) } }

  /// The acceptors that have taken part in a higher ballot than b, and so ignore b.
  func left(_ s: State, _ b: Ballot) -> Acceptor.Set {
    var left = Acceptor.Set()
    for c in Ballot.all where c > b {
      left.formUnion(s.votes[c])
      if remembersPromise { left.formUnion(s.promises[c]) }
    }
    return left
  }

  /// Whether the replies to the leader of ballot b show that v is safe: a quorum either has not voted before b, or cast
  /// its latest vote for v in ballot `last`. This remains true because these acceptors ignore lower ballots.
  func showsSafe(_ s: State, _ b: Ballot, _ v: Value, last: Ballot?) -> Bool {
    var silent = s.promises[b]
    for c in Ballot.all where c < b && (last == nil || c > last!) { silent.subtract(s.votes[c]) }
    guard hasQuorum(silent) else { return false }
    guard let last else { return true }
    return last < b && s.proposal[last] == v && !silent.isDisjoint(with: s.votes[last])
  }

  var actions: Actions<State> {
    // An acceptor joins a ballot that is higher than any it has taken part in.
    Action("Phase1b", for: Acceptor.self, Ballot.self) { s, a, b in
      !left(s, b).contains(a) && !s.promises[b].contains(a) && !s.votes[b].contains(a)
    } then: { s, a, b in
      s.promises[b].insert(a)
    }
    // The leader of a ballot proposes a value that is safe.
    Action("Phase2a", for: Ballot.self, Value.self, Ballot?.self) { s, b, v, last in
      s.proposal[b] == nil && showsSafe(s, b, v, last: last)
    } then: { s, b, v, _ in
      s.proposal[b] = v
    }
    // An acceptor votes for the proposed value.
    Action("Phase2b", for: Acceptor.self, Ballot.self) { s, a, b in
      !left(s, b).contains(a) && s.proposal[b] != nil && !s.votes[b].contains(a)
    } then: { s, a, b in
      s.votes[b].insert(a)
    }
  }

  func isChosen(_ s: State, _ b: Ballot) -> Bool { hasQuorum(s.votes[b]) }

  func chosen(_ s: State) -> Value.Set {
    Value.Set { v in Ballot.all.contains { b in s.proposal[b] == v && isChosen(s, b) } }
  }

  var properties: Properties<State> {
    Always("agreement") { s in
      Ballot.all.allSatisfy { b in
        Ballot.all.allSatisfy { c in
          c >= b || !isChosen(s, b) || !isChosen(s, c) || s.proposal[b] == s.proposal[c]
        }
      }
    }
    Refines("consensus", Consensus<values>()) { s in Consensus<values>.State(chosen: chosen(s)) }
    Inductive("votes are for proposals") { s in
      Ballot.all.allSatisfy { b in s.votes[b].isEmpty || s.proposal[b] != nil }
    }
    Inductive("no lower ballot can choose another value than the one proposed") { s in
      Ballot.all.allSatisfy { b in
        Ballot.all.allSatisfy { c in
          c >= b || s.proposal[b] == nil || s.proposal[b] == s.proposal[c]
            || hasQuorum(left(s, c).subtracting(s.votes[c]))
        }
      }
    }

    Sometimes("ballots propose different values") { s in
      Value.all.allSatisfy { v in s.proposal.contains { $0 == v } }
    }
    Sometimes("two ballots choose") { s in Ballot.all.count { b in isChosen(s, b) } > 1 }
  }

  /// No step can be repeated, so every run ends. It must not end before the last ballot has chosen a value.
  func mayStop(_ s: State) -> Bool { isChosen(s, .max) }

  static var models: Models {
    Model("two ballots", Synod<3, 2, 2>()).expects(.holds)
    Model("three ballots", Synod<3, 2, 3>()).expects(.holds)
    Model("forgotten promise", Synod<3, 2, 2>(remembersPromise: false)).expects(.violates("agreement"))
    Model("disjoint quorums", Synod<3, 2, 2>(quorums: [[0, 1], [2]])).expects(.violates("agreement"))
  }
}
