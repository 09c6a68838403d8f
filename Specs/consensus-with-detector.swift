import DistCheck

/// Consensus with an unreliable failure detector. No two processes decide differently, however many mistakes the
/// detector makes. All correct processes decide once the detector stops suspecting some correct process.
///
/// Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems", 1996. The detector is of class
/// ◇S, as explained in ``FailureDetector``. Without a failure detector, consensus is impossible if a process may crash:
/// see ``FLP``.
///
/// Processes take turns as coordinator. Each round has four phases:
/// 1. Every process sends the coordinator its estimate, along with the round in which it adopted that estimate.
/// 2. The coordinator waits for a majority of estimates and proposes the most recently adopted one.
/// 3. Every other process either adopts the proposal and sends an ack, or suspects the coordinator and sends a nack.
/// 4. The coordinator waits for a majority of replies. If they are all acks, it broadcasts the decision.
///
/// A value is decided only after a majority has adopted it, so every later coordinator sees and proposes that value.
///
/// Assumptions: messages are never lost, but can be delayed arbitrarily. All correct processes receive a decision that
/// has been broadcast. Phase 1 is not a separate step.
///
/// The model needs no bounds. Each round ends before the next begins. This restriction does not rule out any outcome,
/// because a message only matters in its own round, so steps of different rounds commute. Only the order of timestamps
/// matters, so they are renumbered after each round.
struct ChandraTouegConsensus<let n: Int>: Specification {
  /// How many processes a coordinator waits for, itself included.
  var quorumSize = n / 2 + 1
  /// Whether a coordinator proposes the estimate that was adopted last. Otherwise it proposes any that it has received.
  var heedsTimestamps = true
  /// Whether some correct process is eventually never suspected again.
  var isAccurate = true

  typealias Process = ID<Participants, n>
  typealias Value = Bounded<0, 1>
  typealias Timestamp = Bounded<0, n>

  struct State: BitwiseCopyable {
    /// A process that has decided keeps its decision here.
    var estimate: Process.Map<Value>
    /// When each process adopted its estimate.
    var ts = Process.Map<Timestamp>(0)
    var decided = Process.Set()
    var crashed = Process.Set()
    var broadcast = Subset<Value>()

    // The state of the current round.
    var coordinator: Process = 0
    var proposal: Value? = nil
    var acks = Process.Set()
    var nacks = Process.Set()

    var active: Process.Set { decided.union(crashed).complement }

    var waiting: Process.Set { active.subtracting(acks).subtracting(nacks).subtracting([coordinator]) }

    func isDecided(_ v: Value) -> Bool { decided.contains { p in estimate[p] == v } }

    mutating func beginNextRound() {
      coordinator = coordinator.next
      proposal = nil
      acks = []
      nacks = []
      let old = ts
      ts = Process.Map { p in Timestamp(Timestamp.all.count { t in t < old[p] && old.contains(t) }) }
    }
  }

  var initial: Initial<State> {
    for inputs in Process.Map<Value>.allValues { State(estimate: inputs) }
  }

  var actions: Actions<State> {
    /// The coordinator has received the estimates of quorum q, and proposes v.
    Action("Phase2", for: Process.Set.self, Value.self, fairness: .weak) { s, q, v in
      s.active.contains(s.coordinator) && s.proposal == nil && q.count == quorumSize && q.isSubset(of: s.active)
        && q.contains { p in
          s.estimate[p] == v && (!heedsTimestamps || q.allSatisfy { other in s.ts[other] <= s.ts[p] })
        }
    } then: { s, _, v in
      s.proposal = v
      s.estimate[s.coordinator] = v
      s.ts[s.coordinator] = s.ts.max + 1
      s.acks = [s.coordinator]
    }

    Action("Phase3", for: Process.self, fairness: .weak.each) { s, p in
      s.waiting.contains(p) && s.proposal != nil
    } then: { s, p in
      s.estimate[p] = s.proposal!
      s.ts[p] = s.ts[s.coordinator]
      s.acks.insert(p)
    }
    /// The detector tells p that coordinator c has crashed.
    Action("Suspect", for: Process.self, Process.self, fairness: .weak.each) { s, c, p in
      s.waiting.contains(p) && c == s.coordinator && s.crashed.contains(c)
    } then: { s, _, p in
      s.nacks.insert(p)
    }
    /// The detector tells p that c has crashed, although c is only slow.
    Action("SuspectWrongly", for: Process.self, Process.self, fault: .delay) { s, c, p in
      s.waiting.contains(p) && c == s.coordinator && !s.crashed.contains(c)
    } then: { s, _, p in
      s.nacks.insert(p)
    }

    /// The coordinator has received the answers of quorum q.
    Action("Phase4", for: Process.Set.self, fairness: .weak) { s, q in
      s.active.contains(s.coordinator) && s.proposal != nil && s.waiting.isEmpty
        && q.count == quorumSize && q.isSubset(of: s.acks.union(s.nacks))
    } then: { s, q in
      if q.isSubset(of: s.acks) { s.broadcast.insert(s.proposal!) }
      s.beginNextRound()
    }
    // Ends the round of a coordinator that has crashed, or has decided and left.
    Action("SkipPhase4", fairness: .weak) { s in
      !s.active.isEmpty && !s.active.contains(s.coordinator) && s.waiting.isEmpty
    } then: { s in
      s.beginNextRound()
    }

    Action("Decide", for: Process.self, Value.self, fairness: .weak.each) { s, p, v in
      s.active.contains(p) && s.broadcast.contains(v)
    } then: { s, p, v in
      s.estimate[p] = v
      s.decided.insert(p)
    }

    Action("Crash", for: Process.self, fault: .crash) { s, p in
      s.active.contains(p)
    } then: { s, p in
      s.crashed.insert(p)
    }
  }

  /// Process c never crashes, and eventually no process suspects it again.
  func isTrusted(_ c: Process) -> Formula<State> {
    always { s in !s.crashed.contains(c) } && eventually(always(!taken("SuspectWrongly", c)))
  }

  var properties: Properties<State> {
    Always("agreement") { s in Value.all.count { v in s.isDecided(v) } <= 1 }
    // The lemmas that imply agreement. Models that break their premises skip them, so that the search continues until
    // two values are decided.
    if heedsTimestamps && 2 * quorumSize > n {
      Always("a decision is locked") { s in s.broadcast.allSatisfy { v in (s.proposal ?? v) == v } }
      Always("an ack stands for an adopted proposal") { s in
        s.proposal == nil || s.acks.allSatisfy { p in s.estimate[p] == s.proposal && s.ts[p] == s.ts.max }
      }
    }
    Temporal(
      "validity",
      forAll(Value.self) { v in
        now { s in !s.estimate.contains(v) } ==> always { s in !s.isDecided(v) }
      })
    if isAccurate {
      Temporal("termination", forAll(Process.self) { c in isTrusted(c) ==> eventually { s in s.active.isEmpty } })
    } else {
      Eventually("termination") { s in s.active.isEmpty }
    }
    Step("only a process that waits answers") { before, after in
      after.nacks.subtracting(before.nacks).isSubset(of: before.waiting)
        && after.acks.subtracting(before.acks).subtracting([after.coordinator]).isSubset(of: before.waiting)
    }
    Sometimes("a later coordinator proposes the decision again") { s in s.proposal != nil && !s.broadcast.isEmpty }
    Step("rounds end with the last process") { s, t in !s.active.isEmpty || s.coordinator == t.coordinator }
  }

  func mayStop(_ s: State) -> Bool { s.active.isEmpty }

  static var models: Models {
    Model("a minority crashes", ChandraTouegConsensus<3>()).faults([.crash: 1, .delay: .max])
      .expects(.holds, distinctStates: 12_088, generatedStates: 34_050, depth: 24)
    Model("a majority crashes", ChandraTouegConsensus<3>()).faults([.crash: 2]).expects(.deadlocks)

    // In every round somebody suspects the coordinator before its proposal arrives.
    Model("detector without accuracy", ChandraTouegConsensus<3>(isAccurate: false)).faults([.delay: .max])
      .expects(.violates("termination"))
    // The first coordinator has crashed, and the others wait for it.
    Model("detector without completeness", ChandraTouegConsensus<3>()).faults([.crash: 1])
      .fairness(.none, of: "Suspect").expects(.violates("termination"))

    // Without a majority, a coordinator can decide on its own. Without timestamps, it can miss an earlier decision.
    Model("no majority", ChandraTouegConsensus<3>(quorumSize: 1)).faults([.delay: .max])
      .expects(.violates("agreement"))
    Model("no timestamps", ChandraTouegConsensus<3>(heedsTimestamps: false)).faults([.delay: .max])
      .expects(.violates("agreement"))

    Scenario("a wrong suspicion, a crash, and a decision", ChandraTouegConsensus<3>()) {
      "SuspectWrongly(p0, p1)"
      "Crash(p0)"
      "Suspect(p0, p2)"
      "SkipPhase4"
      "Phase2({p1, p2}, 1)"
      "Phase3(p2)"
      "Phase4({p1, p2})"
      "Decide(p1, 1)"
      "Decide(p2, 1)"
      Check("all have decided or crashed") { s in s.active.isEmpty }
    }

    Model("no decision without a majority", ChandraTouegConsensus<3>()).faults([.crash: 2]).mayStopAnywhere()
      .expects(.violates("termination"))
  }
}
