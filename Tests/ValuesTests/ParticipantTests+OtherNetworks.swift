import DistCheckKernel
import DistCheck
import TestSupport
import Testing

// Messages that are not in a `Network`.
extension ParticipantTests {
  struct Ring: Specification {
    struct Node { var largest = 0, inbox: [Int] = [] }
    struct State: Variables { var nodes = [Node(), Node(), Node()] }
    var actions: Actions<State> {
      Action("Start", for: 0..<3) { s, n in
        s.nodes[n].largest == 0
      } then: { s, n in
        s.nodes[n].largest = n + 10
        s.nodes[(n + 1) % 3].inbox.append(n + 10)
      }
      Action("Pass", for: 0..<3) { s, n in
        !s.nodes[n].inbox.isEmpty
      } then: { s, n in
        let id = s.nodes[n].inbox.removeFirst()
        guard id > s.nodes[n].largest else { return }
        s.nodes[n].largest = id
        s.nodes[(n + 1) % 3].inbox.append(id)
      }
    }
  }

  @Test func anInboxBelongsToItsNode() throws {
    #expect(try story(Ring(), "Start(2)", "Pass(0)") == ["node 2 > node 0", "node 0 > node 1 < node 2"])
  }

  struct Mesh: Specification {
    enum Message: Hashable { case request(Int), reply }
    struct Proc { var clock = 0; var wants = false; var oks = 0 }
    struct State: Variables {
      var procs = [Proc(), Proc(), Proc()]
      var channels: [[[Message]]] = Array(repeating: Array(repeating: [], count: 3), count: 3)
    }
    var actions: Actions<State> {
      Action("Request", for: 0..<3) { s, i in
        !s.procs[i].wants
      } then: { s, i in
        s.procs[i].wants = true; for j in 0..<3 where j != i { s.channels[i][j].append(.request(1)) }
      }
      Action("Deliver", for: 0..<3, 0..<3) { s, i, j in
        !s.channels[i][j].isEmpty
      } then: { s, i, j in
        switch s.channels[i][j].removeFirst() {
        case .request: s.channels[j][i].append(.reply);
        case .reply: s.procs[j].oks += 1
        }
      }
    }
  }

  @Test func aChannelForEachPairOfNodes() throws {
    #expect(
      try story(Mesh(), "Request(1)", "Deliver(1, 2)", "Deliver(2, 1)") == [
        "proc 1 > proc 0 > proc 2", "proc 2 > proc 1 < proc 1", "proc 1 < proc 2",
      ])
  }

  struct Blackboard: Specification {
    enum Message: Hashable { case prepared(rm: Int), commit }
    struct State: Variables {
      var rmState = [0, 0]
      var tmState = 0
      var msgs: Set<Message> = []
    }
    var actions: Actions<State> {
      Action("RMPrepare", for: 0..<2) { s, rm in
        s.rmState[rm] == 0
      } then: { s, rm in
        s.rmState[rm] = 1
        s.msgs.insert(.prepared(rm: rm))
      }
      Action("TMCommit") { s in
        s.tmState == 0 && (0..<2).allSatisfy { s.msgs.contains(.prepared(rm: $0)) }
      } then: { s in
        s.tmState = 1
        s.msgs.insert(.commit)
      }
      Action("RMCommit", for: 0..<2) { s, _ in
        s.msgs.contains(.commit)
      } then: { s, rm in
        s.rmState[rm] = 2
      }
    }
  }

  @Test func aGuardCanReceiveAMessage() throws {
    #expect(
      try story(Blackboard(), "RMPrepare(0)", "RMPrepare(1)", "TMCommit", "RMCommit(1)", "RMCommit(0)") == [
        "rm 0 > tm", "rm 1 > tm", "tm > rm 1 < rm 0 < rm 1", "rm 1 < tm", "rm 0 < tm",
      ])
  }

  struct Ledger: Specification {
    struct Transfer: Hashable { var from: Int, to: Int }
    struct Account { var balance = 1 }
    struct State: Variables {
      var accounts = [Account(), Account()]
      var history: [Transfer] = []
    }
    var actions: Actions<State> {
      Action("Pay", for: 0..<2) { s, a in
        s.accounts[a].balance > 0 && s.history.count < 4
      } then: { s, a in
        s.accounts[a].balance -= 1
        s.history.append(Transfer(from: a, to: 1 - a))
      }
    }
  }

  @Test func dataAreNeitherMessagesNorParticipants() throws {
    #expect(try story(Ledger(), "Pay(0)", "Pay(1)") == ["nobody", "nobody"])
  }
}
