import DistCheck

/// Paxos Commit: a transaction completes as long as a majority of the acceptors is up, whichever other nodes crash.
///
/// Gray and Lamport, "Consensus on Transaction Commit", 2006. The actions and names follow their module `PaxosCommit`.
///
/// Two-phase commit can block because only the transaction manager knows the decision. Paxos Commit instead runs one
/// Paxos instance per resource manager (RM), in which the acceptors agree on whether that RM prepared or aborted. The
/// transaction commits if every instance chooses `prepared`, and any leader can determine the outcome.
///
/// If an RM does not respond, a leader starts a new ballot in that RM's instance and proposes `aborted`, unless an
/// acceptor has already voted. With a single acceptor, the protocol reduces to two-phase commit.
///
/// Assumptions: messages can be lost, delayed, reordered and duplicated. The model records the messages sent in each
/// ballot, and any node may act on them at any later time. Every ballot after the first has its own leader. Only
/// ballots are bounded.
///
/// Liveness: leaders and live acceptors keep taking steps. RMs are not required to vote.
struct PaxosCommit<let resourceManagers: Int, let acceptors: Int, let ballots: Int>: Specification {
  var quorumSize = acceptors / 2 + 1
  /// Whether a leader proposes what acceptors have voted for in an earlier ballot.
  var heedsVotes = true

  enum RMs {}
  typealias RM = ID<RMs, resourceManagers>
  typealias Acceptor = ID<Acceptors, acceptors>
  /// The RM proposes in the first ballot, and a leader proposes in later ones. The paper numbers ballots from 0.
  typealias Ballot = Bounded<1, ballots>
  enum Phase: Enumeration { case working, prepared, committed, aborted }
  enum Value: Enumeration { case prepared, aborted }

  /// The messages sent in one RM's Paxos instance.
  struct Instance {
    var phase1a = Subset<Ballot>()
    var phase1b = Ballot.Map<Acceptor.Set>([])
    var phase2a = Ballot.Map<Value?>(nil)
    var phase2b = Ballot.Map<Acceptor.Set>([])
    /// The highest ballot in which each acceptor has taken part.
    var mbal = Acceptor.Map<Ballot>(1)

    /// The value of the latest vote that the acceptors in q report to the leader of ballot b.
    func latestVote(of q: Acceptor.Set, before b: Ballot) -> Value? {
      let last = Ballot.allValues.last { c in c < b && !phase2b[c].isDisjoint(with: q) }
      return last.flatMap { c in phase2a[c] }
    }
  }

  struct State: Variables {
    var rmState = RM.Map<Phase>(.working)
    var instance = RM.Map<Instance>(Instance())
    var sentCommit = false
    var sentAbort = false
    var up = Acceptor.Set.all
  }

  var interchangeable: Interchangeable {
    RM.self
    Acceptor.self
  }

  /// Whether a quorum has voted for v in the instance for rm.
  func isChosen(_ s: State, _ rm: RM, _ v: Value) -> Bool {
    Ballot.all.contains { b in
      s.instance[rm].phase2a[b] == v && s.instance[rm].phase2b[b].count >= quorumSize
    }
  }

  var actions: Actions<State> {
    // An RM that prepares or spontaneously aborts acts as the leader of the first ballot.
    Action("RMPrepare", for: RM.self) { s, rm in
      s.rmState[rm] == .working
    } then: { s, rm in
      s.rmState[rm] = .prepared
      s.instance[rm].phase2a[.min] = .prepared
    }
    Action("RMChooseToAbort", for: RM.self) { s, rm in
      s.rmState[rm] == .working
    } then: { s, rm in
      s.rmState[rm] = .aborted
      s.instance[rm].phase2a[.min] = .aborted
    }
    Action("RMRcvCommitMsg", for: RM.self, fairness: .weak) { s, _ in
      s.sentCommit
    } then: { s, rm in
      s.rmState[rm] = .committed
    }
    Action("RMRcvAbortMsg", for: RM.self, fairness: .weak) { s, _ in
      s.sentAbort
    } then: { s, rm in
      s.rmState[rm] = .aborted
    }

    // A leader times out waiting for an RM.
    Action("Phase1a", for: Ballot.self, RM.self, fairness: .weak) { s, b, rm in
      b > 1 && !s.instance[rm].phase1a.contains(b)
    } then: { s, b, rm in
      s.instance[rm].phase1a.insert(b)
    }
    // When a quorum has answered, the leader proposes the latest value voted for, or `aborted` if there is none.
    Action("Phase2a", for: Ballot.self, RM.self, Acceptor.Set.self, fairness: .weak) { s, b, rm, q in
      b > 1 && s.instance[rm].phase2a[b] == nil && q.count == quorumSize && q.isSubset(of: s.instance[rm].phase1b[b])
    } then: { s, b, rm, q in
      let vote = heedsVotes ? s.instance[rm].latestVote(of: q, before: b) : nil
      s.instance[rm].phase2a[b] = vote ?? .aborted
    }
    Action("Decide", for: Value.self, fairness: .weak) { s, v in
      switch v {
      case .prepared: !s.sentCommit && RM.all.allSatisfy { rm in isChosen(s, rm, .prepared) }
      case .aborted: !s.sentAbort && RM.all.contains { rm in isChosen(s, rm, .aborted) }
      }
    } then: { s, v in
      if v == .prepared { s.sentCommit = true } else { s.sentAbort = true }
    }

    // An acceptor joins a ballot, and promises to ignore all lower ones.
    Action("Phase1b", for: Acceptor.self, RM.self, Ballot.self, fairness: .weak) { s, a, rm, b in
      s.up.contains(a) && s.instance[rm].phase1a.contains(b) && b > s.instance[rm].mbal[a]
    } then: { s, a, rm, b in
      s.instance[rm].mbal[a] = b
      s.instance[rm].phase1b[b].insert(a)
    }
    // An acceptor votes for the proposed value.
    Action("Phase2b", for: Acceptor.self, RM.self, Ballot.self, fairness: .weak) { s, a, rm, b in
      s.up.contains(a) && s.instance[rm].phase2a[b] != nil && b >= s.instance[rm].mbal[a]
        && !s.instance[rm].phase2b[b].contains(a)
    } then: { s, a, rm, b in
      s.instance[rm].mbal[a] = b
      s.instance[rm].phase2b[b].insert(a)
    }
    Action("Crash", for: Acceptor.self, fault: .crash) { s, a in
      s.up.contains(a)
    } then: { s, a in
      s.up.remove(a)
    }
  }

  var properties: Properties<State> {
    Always("one decision") { s in !(s.sentCommit && s.sentAbort) }
    if resourceManagers > 1 {
      Always("nobody aborts what another commits") { s in
        !(s.rmState.contains(.committed) && s.rmState.contains(.aborted))
      }
    }
    Step("an RM's decision is final") { before, after in
      RM.all.allSatisfy { rm in
        before.rmState[rm] == .working || before.rmState[rm] == .prepared || after.rmState[rm] == before.rmState[rm]
      }
    }
    Always("a commit needs all to have prepared") { s in
      !s.sentCommit || s.rmState.allSatisfy { $0 == .prepared || $0 == .committed }
    }
    // Without this property, a protocol that aborts every transaction would pass.
    Always("an abort needs a refusal or a time-out") { s in
      !s.sentAbort || s.instance.contains { $0.phase2a[.min] == .aborted || !$0.phase1a.isEmpty }
    }
    Lemmas {
      Always("an instance chooses one value") { s in
        RM.all.allSatisfy { rm in !(isChosen(s, rm, .prepared) && isChosen(s, rm, .aborted)) }
      }
      // For every lower ballot that proposed a different value, some quorum has not voted in it and never will.
      Always("proposals are safe") { s in
        s.instance.allSatisfy { i in
          Ballot.all.allSatisfy { b in
            Ballot.all.allSatisfy { c in
              c >= b || i.phase2a[b] == nil || i.phase2a[c] == i.phase2a[b]
                || i.phase2b[c].complement.count { a in i.mbal[a] > c } >= quorumSize
            }
          }
        }
      }
      Step("one proposal a ballot") { before, after in
        RM.all.allSatisfy { rm in
          let old = before.instance[rm].phase2a
          let new = after.instance[rm].phase2a
          return Ballot.all.allSatisfy { b in old[b] == nil || new[b] == old[b] }
        }
      }
      Always("votes are for proposals") { s in
        s.instance.allSatisfy { i in Ballot.all.allSatisfy { b in i.phase2b[b].isEmpty || i.phase2a[b] != nil } }
      }
      Always("an acceptor remembers the ballots that it has joined") { s in
        s.instance.allSatisfy { i in
          Ballot.all.allSatisfy { b in i.phase1b[b].union(i.phase2b[b]).allSatisfy { a in i.mbal[a] >= b } }
        }
      }
      if acceptors > 1 {
        Step("an acceptor that is down takes no part") { before, after in
          RM.all.allSatisfy { rm in
            let old = before.instance[rm]
            let new = after.instance[rm]
            return Ballot.all.allSatisfy { b in
              new.phase1b[b].subtracting(old.phase1b[b]).isSubset(of: before.up)
                && new.phase2b[b].subtracting(old.phase2b[b]).isSubset(of: before.up)
            }
          }
        }
        Sometimes("a later ballot is needed to commit") { s in
          s.sentCommit && s.instance.contains { $0.phase2b[.min].count < quorumSize }
        }
      }
    }
    AlwaysEventually("no RM stays prepared") { s in !s.rmState.contains(.prepared) }
    Sometimes("all commit") { s in s.rmState.allSatisfy { $0 == .committed } }
    Sometimes("an RM aborts by itself") { s in s.rmState.contains(.aborted) && !s.sentAbort }
    Sometimes("a refusal aborts without a time-out") { s in s.sentAbort && s.instance.allSatisfy { $0.phase1a.isEmpty }
    }
  }

  /// An RM that waits forever is reported as a violation of "no RM stays prepared", not as a deadlock.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    // The published configuration, and its counts.
    Model("two RMs", PaxosCommit<2, 3, 2>()).faults(.none)
      .checking("one decision", "nobody aborts what another commits", "a later ballot is needed to commit")
      .expects(.holds, distinctStates: 1_321_761, depth: 28)

    // The instances do not depend on each other, so a single RM is enough to expose mistakes by acceptors and leaders.
    // The counts for this model and the next come from paxos-commit.py, an independent search.
    Model("one of three acceptors crashes", PaxosCommit<1, 3, 3>()).faults([.crash: 1])
      .expects(.holds, distinctStates: 267_572, generatedStates: 958_520, depth: 24)
    Model("two of three acceptors crash", PaxosCommit<1, 3, 3>()).faults([.crash: 2])
      .expects(.violates("no RM stays prepared"))
    Model("a leader that ignores votes", PaxosCommit<1, 3, 3>(heedsVotes: false)).faults(.none).refutes("one decision")
    Model("no majority needed", PaxosCommit<1, 3, 3>(quorumSize: 1)).faults(.none).refutes("one decision")

    // With one acceptor this is two-phase commit.
    Model("one acceptor", PaxosCommit<2, 1, 2>()).faults(.none)
      .expects(.holds, distinctStates: 1_425, generatedStates: 5_142, depth: 16)
    Model("the only acceptor crashes", PaxosCommit<2, 1, 2>()).faults([.crash: 1])
      .expects(.violates("no RM stays prepared"))
    Model("nobody speaks for a silent RM", PaxosCommit<2, 1, 2>()).faults(.none).fairness(.none, of: "Phase1a")
      .expects(.violates("no RM stays prepared"))

    Model("two ballots, one crash", PaxosCommit<1, 3, 2>()).faults([.crash: 1])
    // It takes three ballots for a leader to hear of two different votes.
    Model("three ballots", PaxosCommit<1, 3, 3>()).faults(.none).symmetric()
      .checking("an instance chooses one value", "one proposal a ballot")
    Scenario("a leader aborts for a silent RM, without a crashed acceptor", PaxosCommit<1, 3, 2>()) {
      "Crash(a0)"
      Check("a0 is down") { s in s.up == [1, 2] }
      "Phase1a(2, *)"
      "Phase1b(a1, *)"
      "Phase1b(a2, *)"
      "Phase2a(2, *)"
      "Phase2b(a1, *)"
      "Phase2b(a2, *)"
      "Decide(aborted)"
      "RMRcvAbortMsg"
      Check("the RM has aborted") { s in s.rmState[0] == .aborted }
    }
  }
}
