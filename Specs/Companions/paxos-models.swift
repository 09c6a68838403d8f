import DistCheck

// Models for `paxos.swift`, and definitions that are needed only to check it.
extension Paxos {
  @ModelsBuilder static var models: Models {
    Model("two ballots", Paxos<3, 2, 1>()).expects(.holds, distinctStates: 3_921, generatedStates: 23_563, depth: 17)
    Model("as voting", Paxos<3, 2, 1>(isComparedWithVoting: true)).expects(.holds, distinctStates: 3_921)
    // An acceptor casts an unsafe vote, long before two values are chosen.
    Model("not as voting", Paxos<3, 2, 1>(heedsVotes: false, isComparedWithVoting: true)).refutes("voting")
    Model("an acceptor crashes", Paxos<3, 2, 1>(maxDown: 1))
      .expects(.holds, distinctStates: 15_684, generatedStates: 103_615, depth: 18)
    Model("a majority crashes", Paxos<3, 2, 1>(maxDown: 2)).mayStopAnywhere().expects(
      .violates("in the end a value is chosen"))
    // A restarted acceptor votes in a ballot that it had promised to ignore.
    Model("forgotten promise", Paxos<3, 2, 1>(maxDown: 1, remembersPromise: false)).expects(.violates("agreement"))
    Model("headstrong leader", Paxos<3, 2, 1>(heedsVotes: false)).expects(.violates("agreement"))
    Model("disjoint quorums", Paxos<4, 2, 1>(quorumSize: 2)).expects(.violates("agreement"))
    Model("nobody leads", Paxos<3, 2, 1>()).fairness(.none, of: "Phase1a")
      .expects(.violates("in the end a value is chosen"))
    Model("leaders that stop halfway", Paxos<3, 2, 1>()).fairness(.none, of: "Phase2a")
      .expects(.violates("the highest ballot chooses"))
    Model("acceptors that stop", Paxos<3, 2, 1>()).fairness(.none, of: "Phase1b", "Phase2b")
      .expects(.violates("the highest ballot chooses"))
    Model("four acceptors", Paxos<4, 2, 1>())
    // Benchmarks compare this model with other tools, whose models have no lemmas either.
    Model("three ballots", Paxos<3, 2, 2>(checksLemmas: false))
    Model("lemmas in three ballots", Paxos<3, 2, 2>())
      .checking("an acceptor remembers what it has sent", "proposals are safe")
    // It takes three ballots for a leader to hear of two different votes.
    Model("agreement in three ballots", Paxos<3, 2, 2>()).symmetric().checking("agreement")
    // Crashes can stop Paxos, but cannot make it choose two values.
    Model("agreement when a majority crashes", Paxos<3, 2, 1>(maxDown: 2)).mayStopAnywhere().symmetric().checking(
      "agreement")
    // For `prove --any-size`: any number of acceptors, values and ballots.
    Model("all sizes", Paxos<3, 2, 1>()).checking("agreement", "votes are for proposals").onlyProved()
  }

  /// The lemmas for an inductive proof of agreement at all sizes.
  @PropertiesBuilder<State> var proof: Properties<State> {
    Inductive("a vote is for a proposal, and is remembered") { s in
      s.msgs.allSatisfy { message in
        guard case .phase2b(let b, let v, let a) = message else { return true }
        return b >= 0 && s.msgs.contains(.phase2a(bal: b, val: v)) && s.maxVBal[a] >= b
      }
    }
    Inductive("a promise reports the last vote before its ballot") { s in
      s.msgs.allSatisfy { message in
        guard case .phase1b(let b, let last, let v, let a) = message else { return true }
        return last < b && b <= s.maxBal[a] && (v == nil || s.msgs.contains(.phase2a(bal: last, val: v!)))
          && !s.msgs.contains { if case .phase2b(let c, _, a) = $0 { last < c && c < b } else { false } }
      }
    }
    Inductive("after a proposal, no ballot up to its own can choose another value") { s in
      s.msgs.allSatisfy { message in
        guard case .phase2a(let b, let v) = message else { return true }
        return b >= 0
          && Value.all.subtracting([v]).allSatisfy { w in
            !s.msgs.contains(.phase2a(bal: b, val: w)) && !Ballot.all.contains { c in c < b && canChoose(s, c, w) }
          }
      }
    }
  }

  /// Whether a quorum has voted for v in ballot b, or may still vote there.
  func canChoose(_ s: State, _ b: Ballot, _ v: Value) -> Bool {
    Acceptor.all.count { a in s.maxBal[a] <= b || s.msgs.contains(.phase2b(bal: b, val: v, acc: a)) } >= quorumSize
  }

  /// Running out of steps is not a deadlock once a value is chosen.
  func mayStop(_ s: State) -> Bool { !chosen(s).isEmpty }

  @AssumptionsBuilder var assumptions: Assumptions {
    Assume("a quorum is some of the acceptors") { 1 <= quorumSize && quorumSize <= acceptors }
  }

  @InterchangeableBuilder var interchangeable: Interchangeable {
    Acceptor.self
    Value.self
  }

  var voting: Abstract { Abstract(quorumSize: quorumSize) }

  /// The refinement mapping.
  func asVoting(_ s: State) -> Abstract.State { Abstract.State(votes: votes(s), maxBal: s.maxBal) }

  /// The votes, as ``Voting`` keeps them.
  func votes(_ s: State) -> Acceptor.Map<Value.Map<Subset<Ballot>>> {
    var votes = Acceptor.Map<Value.Map<Subset<Ballot>>>(Value.Map(Subset()))
    for message in s.msgs {
      if case .phase2b(let b, let v, let a) = message { votes[a][v].insert(b) }
    }
    return votes
  }

  /// The highest ballot that has begun; -1 for none.
  func highest(_ s: State) -> Ballot {
    var highest: Ballot = -1
    for b in Ballot.all where s.msgs.contains(.phase1a(bal: b)) { highest = b }
    return highest
  }

  /// Checks that the models reach the interesting cases, and that a crash really stops an acceptor.
  @PropertiesBuilder<State> var sanityChecks: Properties<State> {
    Sometimes("a value is chosen") { s in !chosen(s).isEmpty }
    Sometimes("two ballots choose") { s in
      Ballot.all.count { b in Value.all.contains { v in isChosen(s, b, v) } } > 1
    }
    Sometimes("ballots propose different values") { s in
      Value.all.allSatisfy { v in Ballot.all.contains { b in s.msgs.contains(.phase2a(bal: b, val: v)) } }
    }
    if maxDown > 0 {
      Step("an acceptor that is down takes no part") { before, after in
        before.down.allSatisfy { a in after.maxBal[a] == before.maxBal[a] && after.maxVBal[a] == before.maxVBal[a] }
      }
      Sometimes("a value is chosen without an acceptor that is down") { s in
        !chosen(s).isEmpty && s.down.contains { a in s.maxBal[a] == -1 }
      }
      AlwaysPossible("all acceptors are up") { s in s.down.isEmpty }
    }
  }
}
