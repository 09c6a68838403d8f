import DistCheck

// Models for the learner in `paxos.swift`, together with the leaders and acceptors that drive it.
extension PaxosLearner {
  @ModelsBuilder static var models: Models {
    Model("a learner", PaxosLearner<3, 2, 1>())
    Model("a learner, and an acceptor crashes", PaxosLearner<3, 2, 1>(maxDown: 1))
    Model("a learner, and a majority crashes", PaxosLearner<3, 2, 1>(maxDown: 2)).mayStopAnywhere()
      .refutes("in the end a value is learned")
  }

  typealias Acceptor = Synod.Acceptor
  typealias Ballot = Synod.Ballot
  typealias Value = Synod.Value

  var synod: Synod { Synod(maxDown: maxDown) }
  func mayStop(_ s: State) -> Bool { s.learned != nil }
  @InterchangeableBuilder var interchangeable: Interchangeable { Value.self }

  /// The ``Paxos`` actions, applied to part of the state. The "Paxos" property checks each step against the original.
  @ActionsBuilder<State> var leadersAndAcceptors: Actions<State> {
    Action("Phase1a", for: Ballot.self, fairness: .weak) { _, b in
      b >= 0
    } then: { s, b in
      s.synod.msgs.send(.phase1a(bal: b))
    }
    .fair(for: Ballot.self) { _, b in b == .max }
    Action("Phase1b", for: Acceptor.self, Ballot.self, fairness: .weak) { s, a, b in
      !s.synod.down.contains(a) && b > s.synod.maxBal[a] && s.synod.msgs.contains(.phase1a(bal: b))
    } then: { s, a, b in
      s.synod.maxBal[a] = b
      s.synod.msgs.send(.phase1b(bal: b, mbal: s.synod.maxVBal[a], mval: s.synod.maxVal[a], acc: a))
    }
    Action("Phase2a", for: Ballot.self, Value.self, Acceptor.Set.self, Acceptor?.self, fairness: .weak) {
      s, b, v, q, last in
      q.count == synod.quorumSize && !s.synod.msgs.contains { $0.isProposal(in: b) }
        && s.synod.showsSafe(q, b, v, last: last)
    } then: { s, b, v, _, _ in
      s.synod.msgs.send(.phase2a(bal: b, val: v))
    }
    .fair(for: Ballot.self) { _, b in b == .max }
    Action("Phase2b", for: Acceptor.self, Ballot.self, Value.self, fairness: .weak) { s, a, b, v in
      !s.synod.down.contains(a) && b >= s.synod.maxBal[a] && s.synod.msgs.contains(.phase2a(bal: b, val: v))
    } then: { s, a, b, v in
      s.synod.maxBal[a] = b
      s.synod.maxVBal[a] = b
      s.synod.maxVal[a] = v
      s.synod.msgs.send(.phase2b(bal: b, val: v, acc: a))
    }
    if maxDown > 0 {
      // Acceptors are symmetric, so it is enough to let them crash in numerical order.
      Action("Crash", for: Acceptor.self, fault: .crash) { s, a in
        a.index < maxDown && a.index == s.synod.down.count
      } then: { s, a in
        s.synod.down.insert(a)
      }
    }
  }

  @PropertiesBuilder<State> var sanityChecks: Properties<State> {
    Refines("Paxos", synod) { s in s.synod }
    Sometimes("the first ballot is enough to learn") { s in s.learned != nil && synod.highest(s.synod) == 0 }
  }
}
