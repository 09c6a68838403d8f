import DistCheck

/// Two-phase commit as in ordinary.swift, with bounded types. Five managers have 8,832 states, and seven have 296,448.
struct Commit<let managers: Int>: Specification {
  typealias Manager = ID<Nodes, managers>
  enum Phase { case working, prepared, committed, aborted }
  enum Decision { case none, commit, abort }
  enum Message { case prepared(Manager), commit, abort }

  struct State: Variables {
    var phase = Manager.Map<Phase>(.working)
    var decision = Decision.none
    var prepared = Manager.Set()
    var messages = ValueSet<8, Message>()
  }

  var actions: Actions<State> {
    Action("hear", for: Manager.self) { s, m in s.decision == .none && s.messages.contains(.prepared(m)) } then: { s, m in
      s.prepared.insert(m)
    }
    Action("commit") { s in s.decision == .none && s.prepared.count == managers } then: { s in
      s.decision = .commit
      s.messages.insert(.commit)
    }
    Action("abort") { s in s.decision == .none } then: { s in
      s.decision = .abort
      s.messages.insert(.abort)
    }
    Action("prepare", for: Manager.self) { s, m in s.phase[m] == .working } then: { s, m in
      s.phase[m] = .prepared
      s.messages.insert(.prepared(m))
    }
    Action("give up", for: Manager.self) { s, m in s.phase[m] == .working } then: { s, m in s.phase[m] = .aborted }
    Action("learn commit", for: Manager.self) { s, m in s.messages.contains(.commit) } then: { s, m in s.phase[m] = .committed }
    Action("learn abort", for: Manager.self) { s, m in s.messages.contains(.abort) } then: { s, m in s.phase[m] = .aborted }
  }

  var properties: Properties<State> {
    Always("consistent") { s in !(s.phase.contains(.committed) && s.phase.contains(.aborted)) }
  }

  static var models: Models {
    Model("five", Commit<5>()).expects(.holds, distinctStates: 8832)
    Model("seven", Commit<7>()).expects(.holds, distinctStates: 296_448)
  }
}
