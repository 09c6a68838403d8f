import DistCheck

/// Two-phase commit: the resource managers (RMs) either all commit a transaction or all abort it. A transaction manager
/// (TM) makes the decision, and commits only after every RM has prepared.
///
/// Gray's protocol (1978), as specified in Lamport's module `TwoPhase`, from Gray and Lamport, "Consensus on
/// Transaction Commit", 2006. We use the same actions and names.
///
/// Assumptions: messages can be lost, delayed, reordered and duplicated, but never forged. They are modelled as a set
/// that only grows. RM failures are not modelled, because a failed RM looks the same as a slow one. The state space is
/// finite without any extra bounds.
///
/// Safety needs no other assumptions. For liveness, the TM and the RMs must keep working: every message is eventually
/// received, the TM eventually decides, and a working RM eventually prepares or aborts. Then every RM decides. If the
/// TM dies first (`managerCanFail`), an RM that has prepared waits forever.
struct TwoPhaseCommit<let resourceManagers: Int>: Specification {
  enum ResourceManager {}
  typealias RM = ID<ResourceManager, resourceManagers>
  enum Phase: Enumeration { case working, prepared, committed, aborted }
  enum Manager: Enumeration { case undecided, committed, aborted, dead }

  /// Whether the TM waits for all RMs before it commits.
  var waitsForAll = true
  /// Whether an RM that has prepared leaves the decision to the TM.
  var keepsPromise = true
  /// Whether the TM can die before it has decided.
  var managerCanFail = false

  struct State: BitwiseCopyable {
    /// The phase of each RM.
    var phase = RM.Map<Phase>(.working)
    /// The TM's decision, or `dead` if it will never decide.
    var manager = Manager.undecided
    /// The RMs that the TM knows to have prepared.
    var tmPrepared = RM.Set()

    // The messages that have been sent. The only messages are Prepared (from an RM), Commit and Abort.
    var sentPrepared = RM.Set()
    var sentCommit = false
    var sentAbort = false
  }

  var initial: Initial<State> { State() }

  var interchangeable: Interchangeable { RM.self }

  // The TM's steps are weakly fair as a group, and so are the RMs' steps. An RM takes at most two steps that change
  // anything, so no RM is starved.
  var actions: Actions<State> {
    Action("TMRcvPrepared", for: RM.self, fairness: .weak.together("TM")) { s, rm in
      s.manager == .undecided && s.sentPrepared.contains(rm)
    } then: { s, rm in
      s.tmPrepared.insert(rm)
    }
    Action("TMCommit", fairness: .weak.together("TM")) { s in
      s.manager == .undecided && (s.tmPrepared == .all || !waitsForAll)
    } then: { s in
      s.manager = .committed
      s.sentCommit = true
    }
    Action("TMAbort", fairness: .weak.together("TM")) { s in
      s.manager == .undecided
    } then: { s in
      s.manager = .aborted
      s.sentAbort = true
    }
    if managerCanFail {
      Action("TMFail") { s in
        s.manager == .undecided
      } then: { s in
        s.manager = .dead
      }
    }

    Action("RMPrepare", for: RM.self, fairness: .weak.together("RM")) { s, rm in
      s.phase[rm] == .working
    } then: { s, rm in
      s.phase[rm] = .prepared
      s.sentPrepared.insert(rm)
    }
    Action("RMChooseToAbort", for: RM.self, fairness: .weak.together("RM")) { s, rm in
      s.phase[rm] == .working || s.phase[rm] == .prepared && !keepsPromise
    } then: { s, rm in
      s.phase[rm] = .aborted
    }
    Action("RMRcvCommitMsg", for: RM.self, fairness: .weak.together("RM")) { s, _ in
      s.sentCommit
    } then: { s, rm in
      s.phase[rm] = .committed
    }
    Action("RMRcvAbortMsg", for: RM.self, fairness: .weak.together("RM")) { s, _ in
      s.sentAbort
    } then: { s, rm in
      s.phase[rm] = .aborted
    }
  }

  var properties: Properties<State> {
    Always("consistent") { s in !(s.phase.contains(.committed) && s.phase.contains(.aborted)) }
    // These lemmas let you prove consistency: distcheck prove Specs/two-phase-commit.swift
    Inductive("whoever has prepared aborts only if told to") { s in
      RM.all.allSatisfy { rm in
        !s.sentPrepared.contains(rm) || s.phase[rm] != .working && (s.phase[rm] != .aborted || s.sentAbort)
      }
    }
    Inductive("whoever commits was told to") { s in !s.phase.contains(.committed) || s.sentCommit }
    Inductive("the TM commits once all have prepared") { s in
      s.tmPrepared.isSubset(of: s.sentPrepared) && (!s.sentCommit || s.tmPrepared == .all)
    }
    Inductive("the TM sends what it has decided") { s in
      s.sentCommit == (s.manager == .committed) && s.sentAbort == (s.manager == .aborted)
    }

    Sometimes("can commit") { s in s.phase.allSatisfy { $0 == .committed } }
    Sometimes("can abort") { s in s.phase.allSatisfy { $0 == .aborted } }
    Eventually("every RM decides") { s in s.phase.allSatisfy { $0 == .committed || $0 == .aborted } }
  }

  /// Two-phase commit is over when every RM has decided. An RM that has prepared and hears nothing more is blocked.
  func mayStop(_ s: State) -> Bool {
    s.phase.allSatisfy { $0 == .committed || $0 == .aborted }
  }

  static var models: Models {
    Model("three", TwoPhaseCommit<3>()).expects(.holds, distinctStates: 288, generatedStates: 1_146, depth: 11)
    Model("hasty manager", TwoPhaseCommit<3>(waitsForAll: false)).expects(.violates("consistent"))
    Model("broken promise", TwoPhaseCommit<3>(keepsPromise: false)).expects(.violates("consistent"))
    Model("dead manager", TwoPhaseCommit<3>(managerCanFail: true)).expects(.deadlocks)
    Model("five", TwoPhaseCommit<5>()).expects(.holds, distinctStates: 8_832, generatedStates: 58_146, depth: 17)
    Model("seven", TwoPhaseCommit<7>()).expects(.holds, distinctStates: 296_448, generatedStates: 2_744_706, depth: 23)
    Model("eight", TwoPhaseCommit<8>())
      .expects(.holds, distinctStates: 1_745_408, generatedStates: 18_507_778, depth: 26)
    Model("nine", TwoPhaseCommit<9>()).nightly()
      .expects(.holds, distinctStates: 10_340_352, generatedStates: 123_558_402, depth: 29)

    // The dead manager again, but this time we look for an RM that waits forever instead of a deadlock.
    Model("blocked", TwoPhaseCommit<3>(managerCanFail: true)).mayStopAnywhere()
      .expects(.violates("every RM decides"))
    Model("no fairness", TwoPhaseCommit<3>()).fairness(.none).expects(.violates("every RM decides"))
    Model("a manager that puts off", TwoPhaseCommit<3>()).fairness(.none, of: "TMRcvPrepared", "TMCommit", "TMAbort")
      .expects(.violates("every RM decides"))
    Model("deaf to the decision", TwoPhaseCommit<3>()).fairness(.none, of: "RMRcvCommitMsg", "RMRcvAbortMsg")
      .expects(.violates("every RM decides"))

    // With symmetry, the search keeps one state per orbit. The expected counts were computed by brute force.
    Model("five alike", TwoPhaseCommit<5>()).symmetric().expects(.holds, distinctStates: 314)
    Model("seven alike", TwoPhaseCommit<7>()).symmetric().expects(.holds, distinctStates: 920)
    Model("nine alike", TwoPhaseCommit<9>()).symmetric().expects(.holds, distinctStates: 2_232)
  }
}
