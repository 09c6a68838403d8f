import DistCheckKernel
import DistCheck
import TestSupport
import Testing

/// Tests the participants and the arrows that a diagram shows for specifications without annotations.
@Suite(.timed) struct ParticipantTests {
  /// Describes each step by its participant, followed by the messages that it sends (>), receives (<) and drops (x).
  func story(_ specification: some Specification, _ steps: String...) throws -> [String] {
    try trace(specification, steps).interactions.dropFirst().map { step in
      let arrows =
        step.sent.map { "> \($0.receiver ?? "?")" } + step.received.map { "< \($0.sender ?? "?")" }
        + step.dropped.map { "x \($0.sender ?? "?") to \($0.receiver ?? "?")" }
      return ([step.process ?? "nobody"] + arrows).joined(separator: " ")
    }
  }

  func trace(_ specification: some Specification, _ steps: [String]) throws -> Trace {
    try #require(try check(Scenario("", specification) { for step in steps { step } }).scenarioTrace)
  }

  struct Ping: Specification {
    enum Message: NetworkMessage { case ping(from: Int, to: Int), pong(from: Int, to: Int) }
    struct State: Variables {
      var hasSent = [false, false]
      var isAnswered = [false, false]
      var network = Network<4, Message>(.unordered.losing.duplicating)
    }
    var actions: Actions<State> {
      Action("Send", for: 0..<2) { s, n in
        !s.hasSent[n]
      } then: { s, n in
        s.hasSent[n] = true
        s.network.send(.ping(from: n, to: 1 - n))
      }
      On("Answer", \.network, Message.ping) { s, from, to in s.network.send(.pong(from: to, to: from)) }
      On("Finish", \.network, Message.pong) { s, _, to in s.isAnswered[to] = true }
      Action("Lose", losing: \.network)
    }
  }

  @Test func numbersAreAddresses() throws {
    #expect(
      try story(Ping(), "Send(0)", "Answer(ping(from: 0, to: 1), and it stays)", "Lose(ping(from: 0, to: 1))") == [
        "0 > 1", "1 > 0 < 0", "nobody < 0",
      ])
    #expect(try trace(Ping(), ["Send(1)"]).diagram().presentation.labels == [["ping(from: 1, to: 0)", "ping"]])
  }

  struct Paxos: Specification {
    var proposers = 2
    var acceptors = 3
    enum Message: Hashable { case prepare(from: Int, to: Int), promise(from: Int, to: Int) }
    struct State: Variables {
      var hasBegun = [false, false]
      var promises = [0, 0]
      var promised = [-1, -1, -1]
      var pool: Set<Message> = []
    }
    var actions: Actions<State> {
      Action("Begin", for: 0..<proposers) { s, p in
        !s.hasBegun[p]
      } then: { s, p in
        s.hasBegun[p] = true
        for a in 0..<acceptors { s.pool.insert(.prepare(from: p, to: a)) }
      }
      Action("Deliver", each: \.pool) { s, m in
        s.pool.remove(m)
        switch m {
        case .prepare(let p, let a):
          s.promised[a] = p
          s.pool.insert(.promise(from: a, to: p))
        case .promise(_, let p): s.promises[p] += 1
        }
      }
      Action("Drop", each: \.pool) { s, m in s.pool.remove(m) }
    }
  }

  @Test func twoFamiliesCanUseTheSameNumbers() throws {
    #expect(
      try story(
        Paxos(), "Begin(0)", "Deliver(prepare(from: 0, to: 0))", "Deliver(promise(from: 0, to: 0))",
        "Drop(prepare(from: 0, to: 2))") == [
          "proposer 0 > acceptor 0 > acceptor 1 > acceptor 2", "acceptor 0 > proposer 0 < proposer 0",
          "proposer 0 < acceptor 0",
          "nobody x proposer 0 to acceptor 2",
        ])
  }

  struct Envelopes: Specification {
    enum Address: Hashable { case client, replica(Int) }
    enum Body: Hashable { case put, ok }
    struct Envelope: Hashable { var from: Address, to: Address, body: Body }
    struct State: Variables {
      var tries = 0
      var acks = 0
      var hasValue = [false, false]
      var inFlight: [Envelope] = []
    }
    var actions: Actions<State> {
      Action("Put", for: 0..<2) { s, _ in
        s.tries < 3
      } then: { s, r in
        s.tries += 1
        s.inFlight.append(Envelope(from: .client, to: .replica(r), body: .put))
      }
      Action("Deliver") { s in
        !s.inFlight.isEmpty
      } then: { s in
        let m = s.inFlight.removeFirst()
        guard case .replica(let r) = m.to else { return s.acks += 1 }
        s.hasValue[r] = true
        s.inFlight.append(Envelope(from: m.to, to: m.from, body: .ok))
      }
      Action("Duplicate") { s in
        s.inFlight.count == 1
      } then: { s in
        s.inFlight.append(s.inFlight[0])
      }
      Action("Wipe", for: 0..<2) { s, r in s.hasValue[r] = false }
      Action("Give up") { s in s.tries = 3 }
    }
  }

  @Test func anArrayOfEnvelopesIsANetwork() throws {
    #expect(
      try story(Envelopes(), "Put(1)", "Duplicate", "Deliver", "Deliver", "Deliver", "Wipe(1)", "Give up") == [
        "client > replica 1", "nobody < client", "replica 1 > client < client", "replica 1 > client < client",
        "client < replica 1", "replica 1", "client",
      ])
    let presentation = try trace(Envelopes(), ["Put(1)", "Duplicate", "Deliver", "Deliver"]).diagram().presentation
    #expect(presentation.duplications == [2] && presentation.origins == [[], [], [1], [1], [1]])
    #expect(presentation.networks == ["inFlight"] && presentation.labels.map { $0[1] } == ["put", "ok"])
  }

  struct Gossip: Specification {
    struct Rumour: NetworkMessage { var from: String, to: String }
    struct State: Variables {
      var knows = ["ann": true, "bob": false, "cy": false]
      var network = UnboundedNetwork<Rumour>(.unordered)
    }
    var actions: Actions<State> {
      Action("Tell", for: ["ann", "bob", "cy"], ["ann", "bob", "cy"]) { s, a, b in
        a != b && s.knows[a]! && s.network.count < 2
      } then: { s, a, b in
        s.network.send(Rumour(from: a, to: b))
      }
      Action("Hear", receiving: \.network) { s, m in s.knows[m.to] = true }
      Action("Forget", for: ["ann", "bob", "cy"]) { s, a in s.knows[a] = a == "ann" }
    }
  }

  @Test func stringsAreAddresses() throws {
    #expect(try story(Gossip(), #"Tell("ann", "cy")"#, "Hear", #"Forget("cy")"#) == ["ann > cy", "cy < ann", "cy"])
  }

  struct Quorum: Specification {
    var clientID = 2
    struct Replica { var term = 0, value = 0 }
    struct Packet: NetworkMessage { var from: Int, to: Int }
    struct State: Variables {
      var replicas = [Replica(), Replica()]
      var writes = 0
      var acks = 0
      var isStale = false
      var network = Network<8, Packet>(.unordered)
    }
    var actions: Actions<State> {
      Action("Write", for: 0..<2) { s, _ in
        s.writes < 3
      } then: { s, r in
        s.writes += 1
        s.network.send(Packet(from: clientID, to: r))
      }
      Action("Deliver", receiving: \.network) { s, m in
        if m.to == clientID { return s.acks += 1 }
        s.replicas[m.to].value = 1
        s.network.send(Packet(from: m.to, to: m.from == clientID ? 1 - m.to : clientID))
      }
      Action("Elect", for: 0..<2) { s, _ in
        s.replicas[0].term < 2
      } then: { s, _ in
        for r in 0..<2 { s.replicas[r].term += 1 }
      }
    }
  }

  @Test func aNumberBeyondTheNodesIsAnotherParticipant() throws {
    #expect(
      try story(Quorum(), "Write(0)", "Deliver", "Deliver", "Deliver", "Elect(1)") == [
        "client > replica 0", "replica 0 > replica 1 < client", "replica 1 > client < replica 0", "client < replica 1",
        "replica 1",
      ])
  }

  struct Snapshot: Specification {
    enum Message: NetworkMessage { case transfer(from: Int, to: Int), marker(from: Int, to: Int) }
    struct State: Variables {
      var balance = [1, 1]
      var recorded: [Int?] = [nil, nil]
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Send", for: 0..<2) { s, n in
        s.balance[n] > 0
      } then: { s, n in
        s.balance[n] -= 1
        s.network.send(.transfer(from: n, to: 1 - n))
      }
      On("Credit", \.network, Message.transfer) { s, _, n in s.balance[n] += 1 }
      Action("Begin") { s in
        s.recorded[0] == nil
      } then: { s in
        s.recorded[0] = s.balance[0]
        s.network.send(.marker(from: 0, to: 1))
      }
      On("Record", \.network, Message.marker) { s, from, n in
        guard s.recorded[n] == nil else { return }
        s.recorded[n] = s.balance[n]
        s.network.send(.marker(from: n, to: from))
      }
    }
  }

  @Test func theSameNodesCanRunTwoProtocols() throws {
    #expect(try story(Snapshot(), "Begin", "Send(0)", "Credit", "Record") == ["0 > 1", "0 > 1", "1 < 0", "1 > 0 < 0"])
  }
}
