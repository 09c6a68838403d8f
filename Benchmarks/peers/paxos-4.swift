// The steps of Specs/paxos.swift without crashes, with a network that has room for four ballots. Ballot 0 stands for none.
import DistCheck

struct Paxos: Specification {
  typealias Acceptor = ID<Acceptors, 3>
  typealias Value = ID<Values, 2>
  typealias Ballot = Bounded<0, 4>

  enum Message: NetworkMessage {
    case phase1a(Ballot)
    case phase1b(Ballot, mbal: Ballot, mval: Value?, Acceptor)
    case phase2a(Ballot, Value)
    case phase2b(Ballot, Value, Acceptor)
  }

  struct State: Variables {
    var maxBal = Acceptor.Map<Ballot>(0)
    var maxVBal = Acceptor.Map<Ballot>(0)
    var maxVal = Acceptor.Map<Value?>(nil)
    var msgs = Network<32, Message>(.growing)

    func proposed(_ b: Ballot) -> Value.Set { Value.Set { v in msgs.contains(.phase2a(b, v)) } }

    func isSafe(_ b: Ballot, _ v: Value) -> Bool {
      Ballot.all.contains { c in
        let quorum = Acceptor.Set { a in msgs.contains { if case .phase1b(b, let mbal, _, a) = $0 { mbal <= c } else { false } } }
        return quorum.count >= 2 && (c == 0 || quorum.contains { a in msgs.contains(.phase1b(b, mbal: c, mval: v, a)) })
      }
    }

    func isChosen(_ v: Value) -> Bool {
      Ballot.all.contains { b in Acceptor.Set { a in msgs.contains(.phase2b(b, v, a)) }.count >= 2 }
    }
  }

  var actions: Actions<State> {
    Action("Phase1a", for: Ballot.self) { s, b in b > 0 } then: { s, b in s.msgs.send(.phase1a(b)) }
    Action("Phase1b", for: Acceptor.self, Ballot.self) { s, a, b in
      b > s.maxBal[a] && s.msgs.contains(.phase1a(b))
    } then: { s, a, b in
      s.maxBal[a] = b
      s.msgs.send(.phase1b(b, mbal: s.maxVBal[a], mval: s.maxVal[a], a))
    }
    Action("Phase2a", for: Ballot.self, Value.self) { s, b, v in
      s.proposed(b).isEmpty && s.isSafe(b, v)
    } then: { s, b, v in
      s.msgs.send(.phase2a(b, v))
    }
    Action("Phase2b", for: Acceptor.self, Ballot.self, Value.self) { s, a, b, v in
      b >= s.maxBal[a] && s.msgs.contains(.phase2a(b, v))
    } then: { s, a, b, v in
      s.maxBal[a] = b
      s.maxVBal[a] = b
      s.maxVal[a] = v
      s.msgs.send(.phase2b(b, v, a))
    }
  }

  var properties: Properties<State> {
    Always("agreement") { s in Value.Set { v in s.isChosen(v) }.count <= 1 }
    Always("one proposal a ballot") { s in Ballot.all.allSatisfy { b in s.proposed(b).count <= 1 } }
    Always("votes are for proposals") { s in
      Acceptor.all.allSatisfy { a in
        guard let v = s.maxVal[a] else { return s.maxVBal[a] == 0 }
        return s.msgs.contains(.phase2a(s.maxVBal[a], v)) && s.maxBal[a] >= s.maxVBal[a]
      }
    }
  }

  static var models: Models { Model("four ballots", Paxos()) }
}
