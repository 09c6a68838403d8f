import DistCheck

/// Tendermint: processes agree on a value in two voting steps, even if some of them are faulty and behave arbitrarily.
/// At the end of each round, they wait long enough for every process to learn of any value that may have been locked.
///
/// Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus", 2018, algorithm 1; we use its names and line
/// numbers. The TLA+ module TendermintAcc by Milosevic and Konnov follows the same lines.
///
/// When a quorum prevotes for a value, a process locks that value and precommits it. The value is decided once a quorum
/// has precommitted it. By then, enough processes are locked that no other value can gather a quorum of prevotes. A
/// process releases its lock only on seeing a proof-of-lock change: a proposal whose validRound is at least the
/// process's lockedRound, backed by the prevotes from that round.
///
/// A proposer must know about the latest lock, or the locked process will reject its proposal. This is the purpose of
/// validValue: until the round ends, a process records any value that gets a quorum of prevotes, even if it has already
/// precommitted nil. ``HotStuff`` avoids the wait by adding a third phase.
///
/// Assumptions: at most f of 3f + 1 processes are faulty, and signatures cannot be forged. Faulty processes are
/// stateless, and their votes are modelled by an action. They can vote for any value, and a faulty proposer can propose
/// any value.
///
/// The model covers one height and two values, both valid. Rounds are bounded, and all processes leave a round
/// simultaneously. As in ``HotStuff``, this loses no generality. Unlike in lines 34 and 47, a timeout does not have to
/// wait for votes. Voting for nil is modelled as moving to the next step without voting. A process keeps voting after
/// it has decided.
///
/// Liveness: timeouts grow with each round until they exceed the message delay. No timeout expires in the last round.
struct Tendermint<let correct: Int>: Specification {
  /// The number of faulty processes, in addition to the correct ones.
  var f = 1
  /// The number of the last round. Rounds are numbered from 0, and this can be at most 2.
  var lastRound = 1
  /// Whether a round lasts until every prevote that has reached one process has reached them all.
  var timeoutsSuffice = true
  var keepsLock = true
  /// Whether a proposal with a validRound must be backed by the prevotes from that round.
  var checksProof = true
  /// Whether a proposer proposes its validValue. Otherwise it proposes its lockedValue.
  var proposesValidValue = true
  /// How many more processes are down forever, besides the f that are tolerated.
  var down = 0

  /// The correct processes.
  typealias Process = ID<Participants, correct>
  typealias Value = ID<Values, 2>
  /// A round number, or -1 for no round.
  typealias Round = Bounded<-1, 2>
  enum Step: Enumeration { case propose, prevote, precommit }

  struct State: BitwiseCopyable {
    var lockedValue = Process.Map<Value?>(nil)
    var lockedRound = Process.Map<Round>(-1)
    var validValue = Process.Map<Value?>(nil)
    var validRound = Process.Map<Round>(-1)
    var decision = Process.Map<Value?>(nil)
    /// The rounds in which a value got a quorum of prevotes. -1 stands for a new value, which needs none.
    var proofs = Value.Map<Subset<Round>>([-1])

    // The remaining variables describe the current round.
    var round: Round = 0
    /// The round's proposer, or nil if it is faulty.
    var proposer: Process?
    /// The values that are proposed, each with the validRound of its proposal.
    var proposals = Value.Map<Round?>(nil)
    var step = Process.Map<Step>(.propose)
    var prevotes = Value.Map<Process.Set>([])
    var precommits = Value.Map<Process.Set>([])
    /// The values for which the faulty processes have voted, in both steps.
    var faultyVotes = Value.Set()
  }

  var initial: Initial<State> {
    for proposer in Process?.allValues { State(proposer: proposer) }
  }

  var interchangeable: Interchangeable {
    Process.self
    Value.self
  }

  /// A quorum is 2f + 1 of 3f + 1 processes, since nobody can wait for more.
  var quorum: Int { correct + down }

  func hasQuorum(_ s: State, _ v: Value, _ votes: Value.Map<Process.Set>) -> Bool {
    votes[v].count + (s.faultyVotes.contains(v) ? f : 0) >= quorum
  }

  var actions: Actions<State> {
    // Lines 14 to 19: the proposer proposes its validValue, if it has one.
    Action("Propose", for: Process.self, Value.self, fairness: .weak) { s, p, v in
      p == s.proposer && s.proposals.allSatisfy { $0 == nil }
        && ((proposesValidValue ? s.validValue[p] : s.lockedValue[p]) ?? v) == v
    } then: { s, p, v in
      s.proposals[v] = proposesValidValue ? s.validRound[p] : s.lockedRound[p]
    }
    // Lines 22 to 33: a process prevotes for the proposal, or for nil if its lock forbids that.
    Action("Prevote", for: Process.self, Value.self, finding: Round.self, fairness: .weak) { s, p, v in
      s.step[p] == .propose ? s.proposals[v] : nil
    } then: { s, p, v, validRound in
      s.step[p] = .prevote
      if s.lockedRound[p] <= validRound || s.lockedValue[p] == v { s.prevotes[v].insert(p) }
    }
    // Lines 36 to 43: a process has received a quorum of prevotes. After its timeout it is too late to lock the value.
    Action("Precommit", for: Process.self, Value.self, fairness: .weak) { s, p, v in
      s.step[p] != .propose && s.validRound[p] < s.round && hasQuorum(s, v, s.prevotes)
    } then: { s, p, v in
      if s.step[p] == .prevote {
        s.lockedValue[p] = v
        s.lockedRound[p] = s.round
        s.precommits[v].insert(p)
        s.step[p] = .precommit
      }
      s.validValue[p] = v
      s.validRound[p] = s.round
    }
    // Lines 49 to 54: a process has received a quorum of precommits.
    Action("Decide", for: Process.self, Value.self, fairness: .weak) { s, p, v in
      s.decision[p] == nil && hasQuorum(s, v, s.precommits)
    } then: { s, p, v in
      s.decision[p] = v
    }

    // Lines 57 to 67. The first two timeouts make a process vote for nil, the third one begins a new round.
    Action("OnTimeoutPropose", for: Process.self, fairness: .weak) { s, p in
      s.step[p] == .propose && s.round < lastRound
    } then: { s, p in
      s.step[p] = .prevote
    }
    Action("OnTimeoutPrevote", for: Process.self, fairness: .weak) { s, p in
      s.step[p] == .prevote && s.round < lastRound
    } then: { s, p in
      s.step[p] = .precommit
    }
    Action("OnTimeoutPrecommit", for: Process?.self, fairness: .weak) { s, _ in
      let informed = s.validRound.count { $0 == s.round }
      return s.round < lastRound && (informed == 0 || informed == correct || !timeoutsSuffice)
    } then: { s, nextProposer in
      for v in Value.all where hasQuorum(s, v, s.prevotes) { s.proofs[v].insert(s.round) }
      s.round += 1
      s.proposer = nextProposer
      s.proposals = Value.Map(nil)
      s.step = Process.Map(.propose)
      s.prevotes = Value.Map([])
      s.precommits = Value.Map([])
      s.faultyVotes = []
      if !keepsLock {
        s.lockedValue = Process.Map(nil)
        s.lockedRound = Process.Map(-1)
      }
    }

    // The faulty processes vote for a value. If one of them is the proposer, it also proposes the value, with the
    // latest validRound that the others accept.
    Action("FaultyVote", for: Value.self, fault: .byzantine) { s, v in
      !s.faultyVotes.contains(v)
    } then: { s, v in
      s.faultyVotes.insert(v)
      if s.proposer == nil { s.proposals[v] = checksProof ? s.proofs[v].max() : s.round.previous }
    }
  }

  /// Stopping is not a deadlock, because the model runs out of rounds.
  func mayStop(_ s: State) -> Bool { true }

  var lastProposerIsCorrect: Formula<State> { always { s in s.round < lastRound || s.proposer != nil } }

  var properties: Properties<State> {
    Always("agreement") { s in !(s.decision.contains(0) && s.decision.contains(1)) }
    Temporal("all decide", lastProposerIsCorrect ==> eventually { s in !s.decision.contains(nil) })
    DistCheck.Step("a decision is final") { s, t in
      Process.all.allSatisfy { p in s.decision[p] == nil || s.decision[p] == t.decision[p] }
    }
    Lemmas {
      // A process that has left a step has voted in it, if only for nil.
      DistCheck.Step("a process votes once in each step, and in their order") { s, t in
        s.round != t.round
          || Process.all.allSatisfy { p in
            let prevotes = Value.all.contains { v in t.prevotes[v].contains(p) && !s.prevotes[v].contains(p) }
            let precommits = Value.all.contains { v in t.precommits[v].contains(p) && !s.precommits[v].contains(p) }
            return switch (s.step[p], t.step[p]) {
            case (.propose, .prevote): !precommits
            case (.prevote, .precommit): !prevotes
            default: s.step[p] == t.step[p] && !prevotes && !precommits
            }
          }
      }
      Always("only the proposer proposes, and a correct one proposes one value") { s in
        let proposed = Value.Set { v in s.proposals[v] != nil }
        return s.proposer == nil ? proposed.isSubset(of: s.faultyVotes) : proposed.count <= 1
      }
      Always("a precommit comes with a lock of this round") { s in
        Value.all.allSatisfy { v in
          s.precommits[v].allSatisfy { p in s.lockedValue[p] == v && s.lockedRound[p] == s.round }
        }
      }
      // Line 36 fires only once per round. If it fired before the prevote, the process would never precommit the value.
      Always("a process with a validValue of this round has precommitted") { s in
        Process.all.allSatisfy { p in s.validRound[p] < s.round || s.step[p] == .precommit }
      }
      DistCheck.Step("round, lockedRound and validRound never fall") { s, t in
        s.round <= t.round
          && Process.all.allSatisfy { p in s.lockedRound[p] <= t.lockedRound[p] && s.validRound[p] <= t.validRound[p] }
      }
      Always("locked and valid values have the prevotes of their rounds") { s in
        func hasProof(_ v: Value?, _ round: Round) -> Bool {
          guard let v else { return round == -1 }
          return round == s.round ? s.prevotes[v].count >= correct - f : round >= 0 && s.proofs[v].contains(round)
        }
        return Process.all.allSatisfy { p in
          hasProof(s.lockedValue[p], s.lockedRound[p]) && hasProof(s.validValue[p], s.validRound[p])
            && s.lockedRound[p] <= s.validRound[p]
        }
      }
      // Every quorum of prevotes contains one of these locked processes.
      Always("n - 2f correct processes are locked on a decided value") { s in
        s.decision.allSatisfy { v in v == nil || s.lockedValue.count { $0 == v } >= correct - f }
      }
    }
    if lastRound > 1 {
      Sometimes("a process gives up its lock") { s in
        Process.all.contains { p in
          0 <= s.lockedRound[p] && s.lockedRound[p] < s.round
            && Value.all.contains { v in s.prevotes[v].contains(p) && s.lockedValue[p] != v }
        }
      }
    }
  }

  static var models: Models {
    // The expected numbers of orbits come from tendermint.py, an independent search.
    Model("four processes", Tendermint<3>()).symmetric()
      .expects(.holds, distinctStates: 3_982, generatedStates: 15_029, depth: 22)
    // Agreement does not depend on timing.
    Model("three rounds, short timeouts", Tendermint<3>(lastRound: 2, timeoutsSuffice: false)).symmetric()
      .checking(
        "agreement", "a process gives up its lock", "round, lockedRound and validRound never fall",
        "locked and valid values have the prevotes of their rounds",
        "n - 2f correct processes are locked on a decided value"
      )
      .expects(.holds, distinctStates: 115_604, generatedStates: 611_808, depth: 29)
    Model("three rounds", Tendermint<3>(lastRound: 2)).symmetric()

    // n = 3f: the faulty process votes for both values, and each correct one hears of one quorum.
    Model("three processes", Tendermint<2>(lastRound: 0)).symmetric().refutes("agreement")
    Model("forgotten lock", Tendermint<3>(keepsLock: false)).symmetric().refutes("agreement")
    // A faulty proposer invents a validRound, and locked processes believe it.
    Model("no proof of lock", Tendermint<3>(checksProof: false)).symmetric().refutes("agreement")
    Model("no timeouts", Tendermint<3>()).symmetric()
      .fairness(.none, of: "OnTimeoutPropose", "OnTimeoutPrevote", "OnTimeoutPrecommit")
      .expects(.violates("all decide"))
    // One process has locked a value, but the next proposer is unaware of the lock.
    Model("short timeouts", Tendermint<3>(timeoutsSuffice: false)).symmetric().expects(.violates("all decide"))
    // A proposer that has precommitted nil proposes a value that conflicts with another process's lock.
    Model("no validValue", Tendermint<3>(proposesValidValue: false)).symmetric().expects(.violates("all decide"))

    Scenario("a faulty proposer is replaced", Tendermint<3>()) {
      // The proposer proposes both values. One process locks the first; the others receive the prevotes too late.
      "FaultyVote(v0)"
      "FaultyVote(v1)"
      "Prevote(p0, v0*)"
      "Prevote(p1, v0*)"
      "OnTimeoutPropose(p2)"
      "Precommit(p0, v0)"
      "OnTimeoutPrevote(p1)"
      "OnTimeoutPrevote(p2)"
      "Precommit(p1, v0)"
      "Precommit(p2, v0)"
      "OnTimeoutPrecommit(p2)"
      // The next proposer has no lock, but knows the value.
      "Propose(p2, v0)"
      Check("its validRound is 0") { s in s.lockedValue[2] == nil && s.proposals[0] == 0 }
      "Prevote(p0, v0*)"
      "Prevote(p2, v0*)"
      "FaultyVote(v0)"
      "Precommit(p0, v0)"
      "Precommit(p2, v0)"
      "Decide(p1, v0)"
    }
    Scenario("a lock that nobody else knows", Tendermint<3>(lastRound: 2, timeoutsSuffice: false)) {
      "FaultyVote(v0)"
      "Prevote(p0, v0*)"
      "Prevote(p1, v0*)"
      "Precommit(p0, v0)"
      "OnTimeoutPrecommit(p2)"
      // The value is proposed as if it were new. The locked process accepts it, because it matches the locked value.
      "Propose(p2, v0)"
      "Prevote(p0, v0*)"
      Check("it prevotes without a proof") { s in s.proposals[0] == -1 && s.prevotes[0].contains(0) }
      "OnTimeoutPrecommit(nil)"
      "FaultyVote(v0)"
      Check("a faulty proposer shows the prevotes of round 0") { s in s.proposals[0] == 0 }
    }

    Model("one of four is silent", Tendermint<3>()).symmetric().faults(.none)
    Model("two of four are silent", Tendermint<2>(down: 1)).symmetric().faults(.none).refutes("all decide")
  }
}
