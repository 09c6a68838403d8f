import DistCheck

/// Lamport's `TwoPhase`, safety only, written with names that say which module they come from.
struct Qualified<let resourceManagers: Int>: DistCheck.Specification {
  enum ResourceManager {}
  typealias RM = DistCheck.ID<ResourceManager, resourceManagers>
  enum Phase: DistCheck.Enumeration { case working, prepared, committed, aborted }
  enum Manager: Enumeration { case undecided, committed, aborted }

  var waitsForAll = true

  struct State: BitwiseCopyable {
    var phase = RM.Map<Phase>(.working)
    var manager = Manager.undecided
    var tmPrepared = RM.Set()
    var sentPrepared = RM.Set()
    var sentCommit = false
    var sentAbort = false
  }

  var initial: DistCheck.Initial<State> { State() }

  var actions: DistCheck.Actions<State> {
    DistCheck.Action("TMRcvPrepared", for: RM.self) { s, rm in
      s.manager == .undecided && s.sentPrepared.contains(rm)
    } then: { s, rm in
      s.tmPrepared.insert(rm)
    }
    DistCheck.Action("TMCommit") { s in
      s.manager == .undecided && (s.tmPrepared == .all || !waitsForAll)
    } then: { s in
      s.manager = .committed
      s.sentCommit = true
    }
    Action("TMAbort") { s in
      s.manager == .undecided
    } then: { s in
      s.manager = .aborted
      s.sentAbort = true
    }
    Action("RMPrepare", for: RM.self) { s, rm in
      s.phase[rm] == .working
    } then: { s, rm in
      s.phase[rm] = .prepared
      s.sentPrepared.insert(rm)
    }
    Action("RMChooseToAbort", for: RM.self) { s, rm in
      s.phase[rm] == .working
    } then: { s, rm in
      s.phase[rm] = .aborted
    }
    Action("RMRcvCommitMsg", for: RM.self) { s, _ in
      s.sentCommit
    } then: { s, rm in
      s.phase[rm] = .committed
    }
    Action("RMRcvAbortMsg", for: RM.self) { s, _ in
      s.sentAbort
    } then: { s, rm in
      s.phase[rm] = .aborted
    }
  }

  var properties: DistCheck.Properties<State> {
    DistCheck.Always("consistent") { s in !(s.phase.contains(.committed) && s.phase.contains(.aborted)) }
    // Only the second level has such a state: a search that goes on from a later one has to remember it.
    Sometimes("aborts at once") { s in s.manager == .aborted && s.phase.allSatisfy { $0 == .working } }
    Sometimes("can commit") { s in s.phase.allSatisfy { $0 == .committed } }
  }

  static var models: DistCheck.Models {
    DistCheck.Model("three", Qualified<3>()).expects(.holds, distinctStates: 288, generatedStates: 1_146, depth: 11)
    Model("five", Qualified<5>()).expects(.holds, distinctStates: 8_832, generatedStates: 58_146, depth: 17)
  }
}
