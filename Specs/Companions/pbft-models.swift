import DistCheck

// The initial states and models for pbft.swift, and the code that turns its rules into actions.
extension PBFT {
  @InitialBuilder<State>
  var initial: Initial<State> {
    for faulty in Replica.Set.allValues where faulty.count == faultyReplicas {
      for primary in Primaries.allValues where !hasOnlyFaultyPrimaries || primary.allSatisfy(faulty.contains) {
        State(faulty: faulty, primary: primary)
      }
    }
  }

  @InterchangeableBuilder
  var interchangeable: Interchangeable {
    Replica.self
    Request.self
  }

  /// Makes the actions for a rule, which says what correct replica i does for request d in its view v. The step is fair
  /// if messages from correct replicas enable it. If it needs messages from faulty replicas, it counts as a fault and
  /// may never happen.
  @ActionsBuilder<State>
  func rule(
    _ name: String,
    when isEnabled: @escaping (_ s: State, _ i: Replica, _ v: View, _ d: Request, _ helpers: Replica.Set) -> Bool,
    then effect: @escaping (_ s: inout State, _ i: Replica, _ v: View, _ d: Request) -> Void
  ) -> Actions<State> {
    for needsFaulty in [false, true] {
      Action(
        needsFaulty ? name + "WithFaulty" : name, for: Replica.self, Request.self,
        fairness: needsFaulty ? .none : .weak, fault: needsFaulty ? .byzantine : nil
      ) { s, i, d in
        if s.faulty.contains(i) { return false }
        if isEnabled(s, i, s.view[i], d, []) { return !needsFaulty }
        return needsFaulty && isEnabled(s, i, s.view[i], d, s.faulty)
      } then: { s, i, d in
        effect(&s, i, s.view[i], d)
      }
    }
  }

  /// The last view has no successor, so a faulty primary in that view can stall the replicas.
  func mayStop(_ s: State) -> Bool { s.faulty.contains(s.primary[.max]) || s.executed.count { $0 != nil } > f }

  var assumptions: Assumptions {
    return assumesEnoughReplicas ? [Assume("there are at least 3f + 1 replicas") { n >= 3 * f + 1 }] : []
  }

  /// The lemmas for an inductive proof of agreement at all sizes.
  @PropertiesBuilder<State>
  var proof: Properties<State> {
    Inductive("at most f are faulty") { s in s.faulty.count <= f }
    Inductive("a commit message has a certificate") { s in
      allSlots { v, d in s.commits[v][d].isEmpty || s.prepares[v][d].union(s.faulty).count >= prepareQuorum }
    }
    Inductive("an execution has a certificate") { s in
      Request.all.allSatisfy { d in
        !s.executed.contains(d) || s.commits.contains { $0[d].union(s.faulty).count >= commitQuorum }
      }
    }
    Inductive("after a proposal, no earlier view can execute the other request") { s in
      allSlots { v, d in
        !View.allValues.contains { w in w > v && !s.prepares[w][d.next].isEmpty }
          || s.commits[v][d].union(s.faulty).union(s.view.keys { $0 <= v }).count < commitQuorum
      }
    }
  }

  func allSlots(satisfy claim: (View, Request) -> Bool) -> Bool {
    Request.all.allSatisfy { d in View.allValues.allSatisfy { v in claim(v, d) } }
  }

  /// Situations that must be reachable, to show that the models are large enough.
  @PropertiesBuilder<State>
  var coverage: Properties<State> {
    if views > 1 {
      Sometimes("a primary proposes different requests") { s in s.prepares[1].allSatisfy { !$0.isEmpty } }
      Sometimes("the next view keeps a prepared request") { s in
        !s.prepared(in: 1).isDisjoint(with: s.prepared(in: 2))
      }
      Sometimes("the next view drops a prepared request") { s in
        !s.prepared(in: 1).isEmpty && !s.prepared(in: 2).isSubset(of: s.prepared(in: 1))
      }
    }
    if views > 2 {
      Sometimes("a third view chooses between two certificates") { s in
        s.prepared(in: 1).union(s.prepared(in: 2)) == .all && !s.prepared(in: 3).isEmpty
      }
    }
  }

  @ModelsBuilder
  static var models: Models {
    // The expected numbers of orbits come from an independent search.
    Model("four replicas", PBFT<4, 1, 2>()).symmetric()
      .expects(.holds, distinctStates: 9_781, generatedStates: 23_538, depth: 19)
    Model("seven replicas, two faulty", PBFT<7, 2, 2>()).symmetric()
      .expects(.holds, distinctStates: 331_634, generatedStates: 1_305_908, depth: 31)

    // It takes three views for a primary to see two different certificates, and to have to pick the later one.
    Model("three views", PBFT<4, 1, 3>()).symmetric()
    Model("three views, faulty primaries", PBFT<4, 1, 3>(hasOnlyFaultyPrimaries: true)).symmetric()
      .checking(
        "agreement", "a third view chooses between two certificates", "a correct replica signs one request in a view",
        "one request is prepared in a view", "what is executed is committed", "later views keep what is committed",
        "views never fall, and an execution is final")
    // With more than 3f + 1 replicas, a quorum is more than 2f + 1.
    Model("five replicas", PBFT<5, 1, 1>()).symmetric()

    // With n = 3f, two quorums may share only faulty replicas. Larger quorums would have to wait for faulty replicas.
    Model("three replicas", PBFT<3, 1, 1>()).symmetric().refutes("agreement")
    Model("six replicas, two faulty", PBFT<6, 2, 1>()).symmetric().refutes("agreement")
    Model("three replicas that wait for all", PBFT<3, 1, 1>(prepareQuorum: 3, commitQuorum: 3)).symmetric()
      .mayStopAnywhere().expects(.violates("the client gets its answer"))

    // Two requests are prepared in one view, and the next view keeps the one that was not executed.
    Model("too few prepare", PBFT<4, 1, 2>(prepareQuorum: 2)).symmetric().refutes("agreement")
    // In these two models, the quorum of the new view can miss all replicas that have prepared the executed request.
    Model("too few commit", PBFT<4, 1, 2>(commitQuorum: 2)).symmetric().refutes("agreement")
    Model("too few change the view", PBFT<4, 1, 2>(viewChangeQuorum: 2)).symmetric().refutes("agreement")
    // A faulty replica invents a prepared request.
    Model("view changes without proof", PBFT<4, 1, 2>(checksProofs: false)).symmetric().refutes("agreement")
    // A faulty primary stays silent, and is never replaced.
    Model("nobody changes the view", PBFT<4, 1, 2>()).symmetric().fairness(.none, of: "ViewChange")
      .expects(.violates("the client gets its answer"))

    // Any replica may be the silent one, including the first primary.
    Model("one of four is silent", PBFT<4, 1, 2>()).symmetric().faults(.none).checking("the client gets its answer")
    Model("two of four are silent", PBFT<4, 1, 2>(faultyReplicas: 2)).symmetric().faults(.none)
      .mayStopAnywhere().refutes("the client gets its answer")

    // For `prove --any-size`: any f, any n above 3f, and any number of views. Like every model of this file, it has one
    // sequence number and two requests.
    Model("all sizes", PBFT<4, 1, 2>(assumesEnoughReplicas: true))
      .checking("agreement", "a correct replica signs one request in a view").onlyProved().acceptingEvaluationErrors()
  }
}
