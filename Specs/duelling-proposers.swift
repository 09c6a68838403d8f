import DistCheck

/// Duelling proposers: when Paxos terminates, and how it can livelock. Two proposers take turns preparing higher
/// ballots, each pre-empting the other before its proposal is accepted.
///
/// Lamport, "Paxos Made Simple", 2001, section 2.4, describes this scenario. The remedy is to elect a single proposer.
///
/// Ballots are not bounded. Paxos only compares ballot numbers, so the state keeps just the order of the proposers'
/// latest ballots, and which of them each acceptor has promised to ignore. The state space is then finite, and a cycle
/// represents a run in which ballots rise forever.
///
/// Values are not modelled, because ``Paxos`` already shows agreement. A proposer abandons its ballot when it prepares
/// the next one, and its old messages are no longer delivered. An acceptor's answer arrives immediately, because a slow
/// answer looks the same as a slow request.
///
/// Assumptions: the proposers and a majority of the acceptors keep running, lost requests are resent, and every message
/// is eventually received. Weak fairness of each process expresses this. There are no timing assumptions.
struct DuellingProposers<let proposers: Int, let acceptors: Int>: Specification {
  /// How many acceptors can crash.
  var maxCrashes = (acceptors - 1) / 2
  /// Whether an oracle tells proposers which of them lead. Without an oracle, they all act as leaders forever.
  var hasOracle = true
  /// Whether to also check that decisions follow the rules of Paxos, and that pre-emption and crashes really happen.
  var checksRules = false

  typealias Proposer = ID<Proposers, proposers>
  typealias Acceptor = ID<Acceptors, acceptors>
  enum Phase: Enumeration { case idle, preparing, proposing, decided }

  struct State: Variables {
    /// The proposers that the oracle has told to act as leader.
    var leaders = Proposer.Set.all
    /// The phase of each proposer's latest ballot.
    var phase = Proposer.Map<Phase>(.idle)
    /// For each proposer, the others that have since prepared a higher ballot.
    var overtakenBy = Proposer.Map<Proposer.Set>(Proposer.Set())
    /// The acceptors that have answered in this phase of the ballot: promised, or accepted.
    var answers = Proposer.Map<Acceptor.Set>(Acceptor.Set())
    /// The proposers whose latest ballots an acceptor ignores, because it has promised a higher one.
    var ignored = Acceptor.Map<Proposer.Set>(Proposer.Set())
    var crashed = Acceptor.Set()

    /// Whether acceptor a is up, has yet to answer proposer p, and will not ignore it.
    func canAnswer(_ a: Acceptor, _ p: Proposer) -> Bool {
      !crashed.contains(a) && !answers[p].contains(a) && !ignored[a].contains(p)
    }

    /// Acceptor a joins p's latest ballot, and ignores all lower ballots from now on.
    mutating func answer(_ a: Acceptor, _ p: Proposer) {
      answers[p].insert(a)
      ignored[a] = Proposer.Set { q in overtakenBy[q].contains(p) }
    }
  }

  var actions: Actions<State> {
    /// A leader prepares a ballot that is higher than all others, either to get started or because its last ballot is
    /// being ignored.
    Action("Prepare", for: Proposer.self, fairness: .weak.each.together("proposer")) { s, p in
      s.leaders.contains(p)
        && (s.phase[p] == .idle || s.phase[p] != .decided && s.ignored.contains { $0.contains(p) })
    } then: { s, p in
      s.phase[p] = .preparing
      s.answers[p].removeAll()
      s.overtakenBy[p].removeAll()
      for q in Proposer.all where q != p { s.overtakenBy[q].insert(p) }
      for a in Acceptor.all { s.ignored[a].remove(p) }
    }
    Action("Propose", for: Proposer.self, fairness: .weak.each.together("proposer")) { s, p in
      s.phase[p] == .preparing && s.answers[p].isMajority
    } then: { s, p in
      s.phase[p] = .proposing
      s.answers[p].removeAll()
    }
    Action("Decide", for: Proposer.self, fairness: .weak.each.together("proposer")) { s, p in
      s.phase[p] == .proposing && s.answers[p].isMajority
    } then: { s, p in
      s.phase[p] = .decided
    }

    Action("Promise", for: Acceptor.self, Proposer.self, fairness: .weak.each(0).together("acceptor")) { s, a, p in
      s.phase[p] == .preparing && s.canAnswer(a, p)
    } then: { s, a, p in
      s.answer(a, p)
    }
    Action("Accept", for: Acceptor.self, Proposer.self, fairness: .weak.each(0).together("acceptor")) { s, a, p in
      s.phase[p] == .proposing && s.canAnswer(a, p)
    } then: { s, a, p in
      s.answer(a, p)
    }

    if maxCrashes > 0 {
      Action("Crash", for: Acceptor.self) { s, a in
        s.crashed.count < maxCrashes && !s.crashed.contains(a)
      } then: { s, a in
        s.crashed.insert(a)
      }
    }
    // The oracle changes what it tells p. It may be wrong for an arbitrarily long time.
    if hasOracle {
      Action("ChangeMind", for: Proposer.self) { s, p in
        if s.leaders.contains(p) { s.leaders.remove(p) } else { s.leaders.insert(p) }
      }
    }
  }

  var decision: Formula<State> { now { s in s.phase.contains(.decided) } }

  func isOnlyLeader(_ p: Proposer) -> Formula<State> { now { s in s.leaders == Proposer.Set(p) } }

  var properties: Properties<State> {
    if hasOracle {
      for p in Proposer.all {
        // The leader itself has to decide. It cannot count on a former leader to finish its ballot.
        Temporal(
          "a decision if \(p.index) is left to lead",
          eventually(always(isOnlyLeader(p))) ==> eventually(now { s in s.phase[p] == .decided }))
      }
    } else {
      Temporal("a decision", eventually(decision))
    }
    if checksRules {
      Step("each phase needs its own majority") { before, after in
        Proposer.all.allSatisfy { p in
          switch (before.phase[p], after.phase[p]) {
          case (.preparing, .proposing): before.answers[p].isMajority && after.answers[p].isEmpty
          case (.proposing, .decided): before.answers[p].isMajority
          case (.idle, .preparing), (.proposing, .preparing): after.answers[p].isEmpty
          default: before.phase[p] == after.phase[p]
          }
        }
      }
      Step("an answer is to a request, from an acceptor that is up and keeps its promise") { before, after in
        Proposer.all.allSatisfy { p in
          after.answers[p].subtracting(before.answers[p]).allSatisfy { a in
            (before.phase[p] == .preparing || before.phase[p] == .proposing) && !before.crashed.contains(a)
              && !before.ignored[a].contains(p)
          }
        }
      }
      Always("ballots are ordered") { s in
        Proposer.all.allSatisfy { p in s.overtakenBy[p].allSatisfy { q in !s.overtakenBy[q].contains(p) } }
      }
      Sometimes("a proposal is pre-empted") { s in
        s.ignored.contains { ignored in ignored.contains { p in s.phase[p] == .proposing } }
      }
      Sometimes("a decision after a crash") { s in !s.crashed.isEmpty && s.phase.contains(.decided) }
    }
    Sometimes("two decide") { s in s.phase.count { $0 == .decided } > 1 }
  }

  func mayStop(_ s: State) -> Bool { s.phase.allSatisfy { $0 == .decided } }

  static var models: Models {
    Model("two proposers", DuellingProposers<2, 3>())
    Model("three proposers", DuellingProposers<3, 3>()).nightly()
    Model("a majority crashes", DuellingProposers<2, 3>(maxCrashes: 2))
      .expects(.violates("a decision if 0 is left to lead"))

    // Each proposer prepares before the other's proposal is accepted.
    Model("a duel", DuellingProposers<2, 3>(maxCrashes: 0, hasOracle: false)).expects(.violates("a decision"))
    // Fairness does not help, because the step that would end the duel is never enabled.
    Model("a duel, with all the fairness there is", DuellingProposers<2, 3>(maxCrashes: 0, hasOracle: false))
      .fairness(.strong.each).expects(.violates("a decision"))

    Model("the rules are kept", DuellingProposers<2, 3>(checksRules: true))
  }
}
