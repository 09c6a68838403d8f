import DistCheck

/// Atomic commitment: participants vote, and a coordinator broadcasts the decision. With a reliable broadcast, nobody
/// waits forever if the coordinator dies.
///
/// The protocols of Babaoglu and Toueg (1993), as specified in the TLA+ modules `ACP_SB` (simple broadcast) and
/// `ACP_NB` (non-blocking) of https://github.com/tlaplus/Examples. We use the same actions and names.
///
/// With a simple broadcast, the protocol is two-phase commit. The coordinator sends its decision to the participants
/// one at a time, and may crash partway through. A participant that has voted yes but receives no decision is then
/// blocked, because another participant may have acted on the decision before crashing.
///
/// With a reliable broadcast, each participant forwards the decision to all the others before acting on it. If no live
/// participant has received a decision, then no participant can have acted on one, and it is safe to abort.
///
/// Two-phase commit also terminates if crashed nodes restart and recover from their logs, which the TLA+ modules do not
/// model. A participant logs a yes vote before sending it, and the coordinator does the same for a commit decision. A
/// node that finds no log record presumes abort.
///
/// Assumptions: every crash is detected, and no live node is mistaken for a crashed one. Messages are lost only on a
/// restart. A participant's decision is durable, and no record is ever deleted. Only the number of restarts has to be
/// bounded.
struct AtomicCommitment<let participants: Int>: Specification {
  /// Whether participants forward the decision that they receive: the reliable broadcast.
  var forwards = true
  var forwardsFirst = true
  /// Whether crashed nodes restart. Recovery is defined only for the simple broadcast.
  var restarts = false

  typealias Participant = ID<Participants, participants>
  enum Vote: Enumeration { case yes, no }
  enum Decision: Enumeration { case commit, abort }

  struct Coordinator: Equatable {
    var alive = true
    /// The participants that the coordinator has asked to vote.
    var request = Participant.Set()
    /// The votes that the coordinator has received.
    var vote = Participant.Map<Vote?>(nil)
    var decision: Decision?
    /// The decision that has been sent to each participant, if any.
    var broadcast = Participant.Map<Decision?>(nil)
  }

  struct State: BitwiseCopyable {
    var coordinator = Coordinator()
    var alive = Participant.Set.all
    var vote: Participant.Map<Vote>
    var voteSent = Participant.Set()
    /// The decision that participant i has forwarded to j is `forward[i][j]`. `forward[i][i]` is what i has received.
    var forward = Participant.Map<Participant.Map<Decision?>>(Participant.Map(nil))
    var decision = Participant.Map<Decision?>(nil)
    var loggedYes = Participant.Set()
    var loggedCommit = false

    func isUndecided(_ i: Participant) -> Bool { alive.contains(i) && decision[i] == nil }

    /// Whether neither the coordinator nor a dead participant has sent a decision to any live participant.
    var nobodyHasHeard: Bool {
      alive.allSatisfy { i in
        coordinator.broadcast[i] == nil && alive.complement.allSatisfy { j in forward[j][i] == nil }
      }
    }
  }

  var initial: Initial<State> {
    for vote in Participant.Map<Vote>.allValues { State(vote: vote) }
  }

  // A live node that can take a step eventually does.
  var coordinatorMoves: Fairness { .weak.together("coordinator") }
  var participantMoves: Fairness { .weak.each(0).together("participant") }

  var actions: Actions<State> {
    Action("request", for: Participant.self, fairness: coordinatorMoves) { s, i in
      s.coordinator.alive && !s.coordinator.request.contains(i)
    } then: { s, i in
      s.coordinator.request.insert(i)
    }
    Action("getVote", for: Participant.self, fairness: coordinatorMoves) { s, i in
      s.coordinator.alive && s.coordinator.decision == nil && s.coordinator.request == .all
        && s.coordinator.vote[i] == nil && s.voteSent.contains(i)
    } then: { s, i in
      s.coordinator.vote[i] = s.vote[i]
    }
    // A participant has crashed before voting.
    Action("detectFault", for: Participant.self, fairness: coordinatorMoves) { s, i in
      s.coordinator.alive && s.coordinator.decision == nil && s.coordinator.request == .all
        && !s.alive.contains(i) && !s.voteSent.contains(i)
    } then: { s, _ in
      s.coordinator.decision = .abort
    }
    Action("makeDecision", fairness: coordinatorMoves) { s in
      s.coordinator.alive && s.coordinator.decision == nil && !s.coordinator.vote.contains(nil)
    } then: { s in
      s.coordinator.decision = s.coordinator.vote.contains(.no) ? .abort : .commit
      s.loggedCommit = s.coordinator.decision == .commit
    }
    Action("coordBroadcast", for: Participant.self, fairness: coordinatorMoves) { s, i in
      s.coordinator.alive && s.coordinator.decision != nil && s.coordinator.broadcast[i] == nil
    } then: { s, i in
      s.coordinator.broadcast[i] = s.coordinator.decision
    }
    Action("coordDie", fault: .crash) { s in
      s.coordinator.alive
    } then: { s in
      s.coordinator.alive = false
    }

    Action("sendVote", for: Participant.self, fairness: participantMoves) { s, i in
      s.alive.contains(i) && s.coordinator.request.contains(i) && !s.voteSent.contains(i)
    } then: { s, i in
      if s.vote[i] == .yes { s.loggedYes.insert(i) }
      s.voteSent.insert(i)
    }
    // A participant that has voted no need not wait for the decision.
    Action("abortOnVote", for: Participant.self, fairness: participantMoves) { s, i in
      s.isUndecided(i) && s.voteSent.contains(i) && s.vote[i] == .no
    } then: { s, i in
      s.decision[i] = .abort
    }
    // A participant that was never asked to vote need not wait either.
    Action("abortOnTimeoutRequest", for: Participant.self, fairness: participantMoves) { s, i in
      s.isUndecided(i) && !s.coordinator.alive && !s.coordinator.request.contains(i)
    } then: { s, i in
      s.decision[i] = .abort
    }
    Action("parDie", for: Participant.self, fault: .crash) { s, i in
      s.alive.contains(i)
    } then: { s, i in
      s.alive.remove(i)
    }

    if forwards {
      Action("preDecide", for: Participant.self, fairness: participantMoves) { s, i in
        s.alive.contains(i) && s.forward[i][i] == nil && s.coordinator.broadcast[i] != nil
      } then: { s, i in
        s.forward[i][i] = s.coordinator.broadcast[i]
      }
      Action("preDecideOnForward", for: Participant.self, Participant.self, fairness: participantMoves) { s, i, j in
        s.alive.contains(i) && s.forward[i][i] == nil && s.forward[j][i] != nil
      } then: { s, i, j in
        s.forward[i][i] = s.forward[j][i]
      }
      Action("forward", for: Participant.self, Participant.self, fairness: participantMoves) { s, i, j in
        s.alive.contains(i) && s.forward[i][i] != nil && s.forward[i][j] == nil
      } then: { s, i, j in
        s.forward[i][j] = s.forward[i][i]
      }
      Action("decide", for: Participant.self, fairness: participantMoves) { s, i in
        s.isUndecided(i) && s.forward[i][i] != nil && (!s.forward[i].contains(nil) || !forwardsFirst)
      } then: { s, i in
        s.decision[i] = s.forward[i][i]
      }
      Action("abortOnTimeout", for: Participant.self, fairness: participantMoves) { s, i in
        s.isUndecided(i) && !s.coordinator.alive && s.nobodyHasHeard
      } then: { s, i in
        s.decision[i] = .abort
      }
    } else {
      Action("decide", for: Participant.self, fairness: participantMoves) { s, i in
        s.isUndecided(i) && s.coordinator.broadcast[i] != nil
      } then: { s, i in
        s.decision[i] = s.coordinator.broadcast[i]
      }
      if restarts {
        // The coordinator has forgotten the votes and whom it has told, so it broadcasts again.
        Action("coordRecover", fairness: coordinatorMoves) { s in
          !s.coordinator.alive
        } then: { s in
          s.coordinator = Coordinator(request: s.coordinator.request, decision: s.loggedCommit ? .commit : .abort)
        }
        // A participant that has not logged a yes vote has lost its work. Otherwise it must wait for the decision.
        Action("parRecover", for: Participant.self, fairness: participantMoves) { s, i in
          !s.alive.contains(i)
        } then: { s, i in
          s.alive.insert(i)
          if s.loggedYes.contains(i) { return }
          s.vote[i] = .no
          s.decision[i] = .abort
        }
      }
    }
  }

  var properties: Properties<State> {
    // The paper's five conditions.
    Always("all decisions are the same") { s in !(s.decision.contains(.commit) && s.decision.contains(.abort)) }
    Always("a commit needs all votes") { s in !(s.decision.contains(.commit) && s.vote.contains(.no)) }
    Eventually("all commit, unless there is a no or a crash") { s in
      s.decision.allSatisfy { $0 == .commit } || s.vote.contains(.no) || s.alive != .all || !s.coordinator.alive
    }
    Step("decisions are final") { before, after in
      Participant.all.allSatisfy { i in before.decision[i] == nil || after.decision[i] == before.decision[i] }
    }
    Eventually("whoever lives decides") { s in s.alive.allSatisfy { i in s.decision[i] != nil } }

    if restarts { Eventually("everybody decides") { s in !s.decision.contains(nil) } }
    EventuallyAlways("only a yes blocks") { s in s.alive.subtracting(s.loggedYes).allSatisfy { s.decision[$0] != nil } }
    Lemmas {
      if forwards && forwardsFirst {
        Always("whoever commits has told all others") { s in
          Participant.all.allSatisfy { i in s.decision[i] != .commit || s.forward[i].allSatisfy { $0 == .commit } }
        }
      }
      Always("a vote is asked for, then sent, then received") { s in
        s.voteSent.isSubset(of: s.coordinator.request) && s.coordinator.vote.keys { $0 != nil }.isSubset(of: s.voteSent)
      }
      Step("whoever is dead does nothing") { before, after in
        (before.coordinator.alive || after.coordinator.alive || after.coordinator == before.coordinator)
          && after.alive.complement.allSatisfy { i in
            after.decision[i] == before.decision[i] && after.forward[i] == before.forward[i]
              && after.voteSent.contains(i) == before.voteSent.contains(i)
          }
      }
    }
  }

  /// Waiting forever is reported as a violation of "whoever lives decides", not as a deadlock.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("reliable broadcast", AtomicCommitment<2>())
      .expects(.holds, distinctStates: 4_284, generatedStates: 10_512, depth: 19)
    Model("reliable broadcast, three participants", AtomicCommitment<3>()).nightly()
    Model("simple broadcast", AtomicCommitment<2>(forwards: false)).expects(.violates("whoever lives decides"))
    Model("simple broadcast, nobody crashes", AtomicCommitment<2>(forwards: false)).faults(.none)
      .checking("a commit needs all votes", "all commit, unless there is a no or a crash", "whoever lives decides")
    Model("simple broadcast, who is blocked", AtomicCommitment<2>(forwards: false)).checking("only a yes blocks")
    Model("recovery from the logs", AtomicCommitment<2>(forwards: false, restarts: true)).faults([.crash: 3])
    // One participant commits and dies, and another aborts.
    Model("decided before it is forwarded", AtomicCommitment<2>(forwardsFirst: false))
      .expects(.violates("all decisions are the same"))
    Model("simple broadcast, without the claim that it ends", AtomicCommitment<3>(forwards: false))
      .checking(
        "all decisions are the same", "a commit needs all votes", "decisions are final", "whoever is dead does nothing"
      )
      .expects(.holds, distinctStates: 54_944, generatedStates: 172_264, depth: 21)

    Scenario("the decision outlives the coordinator and its first receiver", AtomicCommitment<2>()) {
      "request"
      "request"
      "sendVote"
      "sendVote"
      "getVote"
      "getVote"
      "makeDecision"
      "coordBroadcast"
      "coordDie"
      "preDecide"
      "forward"
      "parDie"
      "preDecideOnForward"
      "forward"
      "decide"
      Check("the last one commits") { s in
        !s.coordinator.alive && s.alive.count == 1 && s.alive.allSatisfy { i in s.decision[i] == .commit }
      }
    }
  }
}
