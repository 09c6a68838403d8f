import DistCheck

/// Termination detection on a ring: node 0 circulates a token to find out whether all nodes have become passive.
///
/// The algorithm of Dijkstra, Feijen and van Gasteren (1983, EWD 840), as specified in Merz's module `EWD840`. We use
/// the same actions and names.
///
/// Assumptions: a message activates its receiver immediately, and the token is not lost. Only the steps that pass the
/// token are fair. The state space is finite without any extra bounds.
struct RingTermination<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  /// Why the token may be passed.
  enum Reason: Enumeration { case tokenIsBlack, nodeIsBlack, nodeIsPassive }

  /// Whether a node turns black when it activates a node that the token has already passed.
  var blackens = true
  /// Whether to also check the false claim that termination is detected if each node is passive infinitely often.
  var claimsFalseLiveness = false
  /// Whether to also check that all nodes become passive if no more messages are sent.
  var claimsPassivity = false

  struct State: BitwiseCopyable {
    var active: Node.Set
    /// The nodes that may have activated a node that the token has already passed.
    var black: Node.Set
    /// Where the token is.
    var tpos: Node
    var tokenIsBlack = true

    var terminationDetected: Bool {
      tpos == 0 && !tokenIsBlack && !black.contains(0) && !active.contains(0)
    }

    func mayPass(_ reason: Reason) -> Bool {
      switch reason {
      case .tokenIsBlack: tokenIsBlack
      case .nodeIsBlack: black.contains(tpos)
      case .nodeIsPassive: !active.contains(tpos)
      }
    }
  }

  var initial: Initial<State> {
    for active in Node.Set.allValues {
      for black in Node.Set.allValues {
        for position in Node.all { State(active: active, black: black, tpos: position) }
      }
    }
  }

  var actions: Actions<State> {
    // As in TLC, there is one successor for each reason to pass the token.
    Action("InitiateProbe", for: Reason.self, fairness: .weak.together("System")) { s, reason in
      s.tpos == 0 && reason != .nodeIsPassive && s.mayPass(reason)
    } then: { s, _ in
      s.tpos = s.tpos.previous
      s.tokenIsBlack = false
      s.black.remove(0)
    }
    Action("PassToken", for: Node.self, Reason.self, fairness: .weak.together("System")) { s, i, reason in
      i != 0 && s.tpos == i && s.mayPass(reason)
    } then: { s, i, _ in
      s.tpos = i.previous
      if s.black.contains(i) { s.tokenIsBlack = true }
      s.black.remove(i)
    }

    Action("SendMsg", for: Node.self, Node.self) { s, i, j in
      s.active.contains(i) && i != j
    } then: { s, i, j in
      s.active.insert(j)
      if j.index > i.index && blackens { s.black.insert(i) }
    }
    Action("Deactivate", for: Node.self) { s, i in
      s.active.contains(i)
    } then: { s, i in
      s.active.remove(i)
    }
  }

  var allArePassive: Formula<State> { now { s in s.active.isEmpty } }
  var detected: Formula<State> { now { s in s.terminationDetected } }
  /// The next step does not send a message that changes the state.
  var noMessage: Formula<State> {
    step { before, after in after.active.isSubset(of: before.active) && after.black.isSubset(of: before.black) }
  }

  var properties: Properties<State> {
    Always("what is detected has terminated") { s in !s.terminationDetected || s.active.isEmpty }
    if blackens {
      Always("Dijkstra's invariant") { s in
        s.active.allSatisfy { i in i.index <= s.tpos.index } || s.black.contains { i in i.index <= s.tpos.index }
          || s.tokenIsBlack
      }
    }
    Step("terminated for ever") { before, after in !before.active.isEmpty || after.active.isEmpty }
    Step("detected for ever") { before, after in !before.terminationDetected || after.terminationDetected }
    Sometimes("a node is woken behind a white token") { s in
      !s.tokenIsBlack && s.active.contains { i in i.index > s.tpos.index }
    }
    Temporal("termination is detected", always(allArePassive ~> detected))
    if claimsFalseLiveness {
      Temporal(
        "whoever sleeps again and again is seen asleep",
        always(forAll(Node.self) { i in always(eventually(now { s in !s.active.contains(i) })) } ~> detected))
    }
    if claimsPassivity {
      Temporal("without messages all become passive", eventually(always(noMessage)) ==> eventually(allArePassive))
    }
  }

  func mayStop(_ s: State) -> Bool { s.terminationDetected }

  static var models: Models {
    // The module's manifest reports 10 levels, from a run with several workers. A strict breadth-first search has 9.
    Model("three nodes", RingTermination<3>())
      .expects(.holds, distinctStates: 302, generatedStates: 2_001, depth: 9)
    Model("four nodes", RingTermination<4>())
      .expects(.holds, distinctStates: 1_566, generatedStates: 15_986, depth: 12)
    Model("token that may stay", RingTermination<3>()).fairness(.none).expects(.violates("termination is detected"))
    Model("never black", RingTermination<3>(blackens: false)).expects(.violates("what is detected has terminated"))
    // The nodes keep waking each other.
    Model("asleep by turns", RingTermination<3>(claimsFalseLiveness: true))
      .expects(.violates("whoever sleeps again and again is seen asleep"))
    // No node has to become passive, unless steps as a whole are fair, as in the next model.
    Model("nodes that work for ever", RingTermination<3>(claimsPassivity: true))
      .expects(.violates("without messages all become passive"))
    Model("nodes that become passive", RingTermination<3>(claimsPassivity: true)).fairness(.weak.together("Next"))
  }
}
