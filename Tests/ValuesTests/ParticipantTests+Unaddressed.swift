import DistCheckKernel
import DistCheck
import TestSupport
import Testing

// Messages that have one address, or none.
extension ParticipantTests {
  struct Commit: Specification {
    enum Message: NetworkMessage { case begin, prepare(to: Int), vote(from: Int), outcome }
    struct Client { var hasAsked = false, isDone = false }
    struct Coordinator { var votes = [false, false] }
    struct State: Variables {
      var client = Client()
      var coordinator = Coordinator()
      var workers = [0, 0]
      var network = UnboundedNetwork<Message>(.unordered.losing)
    }
    var actions: Actions<State> {
      Action("Ask") { s in
        !s.client.hasAsked
      } then: { s in
        s.client.hasAsked = true
        s.network.send(.begin)
      }
      On("Begin", \.network, .begin) { s in for w in 0..<2 { s.network.send(.prepare(to: w)) } }
      On("Prepare", \.network, Message.prepare) { s, w in
        s.workers[w] = 1
        s.network.send(.vote(from: w))
      }
      On("Count", \.network, Message.vote) { s, w in
        s.coordinator.votes[w] = true
        if !s.coordinator.votes.contains(false) { s.network.send(.outcome) }
      }
      On("Finish", \.network, .outcome) { s in s.client.isDone = true }
      Action("Lose", losing: \.network)
    }
  }

  @Test func namedFieldsAreParticipantsBesideAnArray() throws {
    #expect(
      try story(Commit(), "Ask", "Begin", "Prepare(prepare(to: 1))", "Count", "Prepare", "Count") == [
        "client > coordinator", "coordinator > worker 0 > worker 1 < client", "worker 1 > coordinator < coordinator",
        "coordinator < worker 1", "worker 0 > coordinator < coordinator", "coordinator > client < worker 0",
      ])
  }

  @Test func aLostMessageGoesWhereItWouldHaveBeenReceived() throws {
    #expect(try story(Commit(), "Ask", "Lose") == ["client > coordinator", "nobody < client"])
  }

  struct Session: Specification {
    enum Packet: NetworkMessage { case publish(Int), ack(Int) }
    struct Client { var next = 0, unacked: [Packet] = [] }
    struct Broker { var delivered: [Int] = [] }
    struct State: Variables {
      var client = Client()
      var broker = Broker()
      var up = Network<4, Packet>(.fifo)
      var down = Network<4, Packet>(.fifo)
    }
    var actions: Actions<State> {
      Action("Publish") { s in
        s.client.next < 2
      } then: { s in
        s.client.unacked.append(.publish(s.client.next))
        s.up.send(.publish(s.client.next))
        s.client.next += 1
      }
      On("Deliver", \.up, Packet.publish) { s, id in
        s.broker.delivered.append(id)
        s.down.send(.ack(id))
      }
      On("Hear", \.down, Packet.ack) { s, _ in s.client.unacked.removeFirst() }
      Action("Disconnect") { s in
        s.up.removeAll { _ in true }
        s.down.removeAll { _ in true }
      }
    }
  }

  @Test func aPairOfQueuesConnectsTwoParticipants() throws {
    #expect(
      try story(Session(), "Publish", "Deliver", "Hear", "Publish", "Disconnect") == [
        "client > broker", "broker > client < client", "client < broker", "client > broker",
        "nobody x client to broker",
      ])
  }

  struct Backups: Specification {
    var backups = 2
    var name: String?
    enum Message: NetworkMessage { case write(backup: Int, version: Int), ack(backup: Int, version: Int) }
    struct State: Variables {
      var version = 0
      var stored = [0, 0]
      var acked = [0, 0]
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Write") { s in
        s.version < 2
      } then: { s in
        s.version += 1
      }
      let send = Action<State>("Send", for: 0..<backups) { s, b in
        s.acked[b] < s.version && s.network.count < 3
      } then: { s, b in
        s.network.send(.write(backup: b, version: s.version))
      }
      name.map { send.by($0) } ?? send
      On("Keep", \.network, Message.write) { s, b, version in
        s.stored[b] = version
        s.network.send(.ack(backup: b, version: version))
      }
      On("Note", \.network, Message.ack) { s, b, version in s.acked[b] = version }
    }
  }

  @Test func aParticipantWithoutANameIsCalledAfterItsFields() throws {
    let lane = "version, acked"
    #expect(
      try story(Backups(), "Write", "Send(1)", "Keep", "Note") == [
        lane, "\(lane) > backup 1", "backup 1 > \(lane) < \(lane)", "\(lane) < backup 1",
      ])
    #expect(try trace(Backups(), ["Write", "Send(1)"]).diagram().presentation.unnamed == [[lane, "Send"]])
  }

  @Test func oneAnnotationNamesAllStepsOfAParticipant() throws {
    #expect(
      try story(Backups(name: "primary"), "Write", "Send(1)", "Keep", "Note") == [
        "primary", "primary > backup 1", "backup 1 > primary < primary", "primary < backup 1",
      ])
    #expect(try trace(Backups(name: "primary"), ["Write", "Send(1)"]).diagram().presentation.unnamed.isEmpty)
  }

  struct Lookaside: Specification {
    var clients = 2
    enum Message: NetworkMessage {
      case get(client: Int), miss(client: Int), query(client: Int), row(client: Int, value: Int), set(Int)
    }
    struct State: Variables {
      var phase = [0, 0]
      var cache: Int?
      var database = 0
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Begin", for: 0..<clients) { s, c in
        s.phase[c] == 0
      } then: { s, c in
        s.phase[c] = 1
        s.network.send(.get(client: c))
      }
      On("Look up", \.network, Message.get) { s, c in if s.cache == nil { s.network.send(.miss(client: c)) } }
      On("Miss", \.network, Message.miss) { s, c in s.network.send(.query(client: c)) }
      On("Query", \.network, Message.query) { s, c in s.network.send(.row(client: c, value: s.database)) }
      On("Fill", \.network, Message.row) { s, c, value in
        s.phase[c] = 2
        s.network.send(.set(value))
      }
      On("Set", \.network, Message.set) { s, value in s.cache = value }
      Action("Update") { s in
        s.database < 2
      } then: { s in
        s.database += 1
      }
    }
  }

  @Test func servicesWithSeparateStateGetSeparateLanes() throws {
    #expect(
      try story(Lookaside(), "Begin(1)", "Look up", "Miss", "Query", "Update", "Fill", "Set") == [
        "client 1 > cache", "cache > client 1 < client 1", "client 1 > database < cache",
        "database > client 1 < client 1",
        "database", "client 1 > cache < database", "cache < client 1",
      ])
  }

  struct Outbox: Specification {
    enum Message: NetworkMessage { case event, ack, deliver, commit }
    struct State: Variables {
      var unsent = 2, length = 0, offset = 0, processed = 0
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Order service publishes") { s in
        s.unsent > 0 && s.network.isEmpty
      } then: { s in
        s.network.send(.event)
      }
      On("Queue service appends", \.network, .event) { s in
        s.length += 1
        s.network.send(.ack)
      }
      On("Forget", \.network, .ack) { s in s.unsent -= 1 }
      Action("Queue service pushes") { s in
        s.offset < s.length && s.network.isEmpty
      } then: { s in
        s.network.send(.deliver)
      }
      On("Consume", \.network, .deliver) { s in
        s.processed += 1
        s.network.send(.commit)
      }
      On("Advance", \.network, .commit) { s in s.offset += 1 }
    }
  }

  @Test func aConsumerIsNotTheProducer() throws {
    #expect(
      try story(
        Outbox(), "Order service publishes", "Queue service appends", "Forget", "Queue service pushes", "Consume")
        == [
          "order service > queue service", "queue service > order service < order service",
          "order service < queue service", "queue service > processed", "processed > queue service < queue service",
        ])
  }

  struct Register: Specification {
    var replicas = 2, clients = 2
    enum Message: NetworkMessage { case write(client: Int, replica: Int, ts: Int), ack(client: Int, replica: Int) }
    struct State: Variables {
      var ts = [0, 0]
      var acks: [Set<Int>] = [[], []]
      var begun = [false, false]
      var done = [false, false]
      var down = Set<Int>()
      var net = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Write", for: 0..<clients) { s, c in
        !s.begun[c]
      } then: { s, c in
        s.begun[c] = true; for r in 0..<replicas { s.net.send(.write(client: c, replica: r, ts: c + 1)) }
      }
      On("Apply", \.net, Message.write) { s, _, r, _ in
        !s.down.contains(r)
      } then: { s, c, r, t in
        s.ts[r] = max(s.ts[r], t); s.net.send(.ack(client: c, replica: r))
      }
      On("Ack", \.net, Message.ack) { s, c, r in s.acks[c].insert(r) }
      Action("Return", for: 0..<clients) { s, c in
        !s.acks[c].isEmpty && !s.done[c]
      } then: { s, c in
        s.done[c] = true
      }
      Action("Crash", for: 0..<replicas) { s, r in
        s.down.isEmpty
      } then: { s, r in
        s.down.insert(r)
      }
    }
  }

  @Test func aLocalStepJoinsTheFamilyWhoseStateItUses() throws {
    #expect(
      try story(Register(), "Write(1)", "Apply(write(client: 1, replica: 0, ts: 2))", "Crash(0)", "Ack", "Return(1)")
        == [
          "client 1 > replica 0 > replica 1", "replica 0 > client 1 < client 1", "replica 0", "client 1 < replica 0",
          "client 1",
        ])
  }

  struct Clearing: Specification {
    var name = ""
    var readsThem = false
    enum Message: NetworkMessage { case ack(to: Int) }
    struct State: Variables {
      var acked = [false, false]
      var isCleared = false
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Send", for: 0..<2) { s, n in
        s.network.isEmpty
      } then: { s, n in
        s.network.send(.ack(to: n))
      }
      On("Hear", \.network, Message.ack) { s, n in s.acked[n] = true }
      Action(name) { s in
        if readsThem { for case .ack(let n) in s.network { s.acked[n] = true } }
        s.isCleared = true
        s.network.removeAll()
      }
    }
  }

  @Test(arguments: ["Recovery", "Restart", "Drop"], [false, true])
  func whatAStepDoesDecidesWhetherItDrops(name: String, readsThem: Bool) throws {
    let last = try #require(try trace(Clearing(name: name, readsThem: readsThem), ["Send(1)", name]).interactions.last)
    #expect(last.received.count == (readsThem ? 1 : 0) && last.dropped.count == (readsThem ? 0 : 1))
  }

  struct Fetching: Specification {
    struct Broker { var length = 0 }
    struct Zookeeper { var epoch = 0 }
    enum Message: NetworkMessage { case fetch(from: Int), records(to: Int, length: Int), elect(Int) }
    struct State: Variables {
      var brokers = [Broker(length: 1), Broker(), Broker()]
      var zookeeper = Zookeeper()
      var leader = 0
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Fetch", for: 0..<3) { s, b in
        b != s.leader && s.network.isEmpty
      } then: { s, b in
        s.network.send(.fetch(from: b))
      }
      On("Serve", \.network, Message.fetch) { s, b in
        s.network.send(.records(to: b, length: s.brokers[s.leader].length))
      }
      On("Copy", \.network, Message.records) { s, b, length in s.brokers[b].length = length }
      Action("Choose", for: 1..<3) { s, _ in
        s.zookeeper.epoch == 0
      } then: { s, b in
        s.zookeeper.epoch += 1
        s.network.send(.elect(b))
      }
      On("Take over", \.network, Message.elect) { s, b in
        s.brokers[b].length += 2
        s.leader = b
      }
    }
  }

  @Test func aFieldCanSayWhichNodeLeads() throws {
    #expect(
      try story(Fetching(), "Fetch(1)", "Serve", "Copy", "Choose(2)", "Take over", "Fetch(0)") == [
        "broker 1 > broker 0", "broker 0 > broker 1 < broker 1", "broker 1 < broker 0", "zookeeper > broker 2",
        "broker 2 < zookeeper", "broker 0 > broker 2",
      ])
  }

  struct Repair: Specification {
    enum Message: NetworkMessage { case stream(to: Int, value: Int) }
    struct State: Variables {
      var tables = [0, 1, 2]
      var repairs = 0
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      for r in 0..<3 {
        Action("Repair from \(r)", for: (0..<3).filter { $0 != r }) { s, _ in
          s.repairs < 3
        } then: { s, peer in
          s.repairs += 1
          s.network.send(.stream(to: peer, value: s.tables[r]))
        }
      }
      On("Merge", \.network, Message.stream) { s, r, value in s.tables[r] = value }
    }
  }

  @Test func aNumberInTheNameOfAnActionIsAParameter() throws {
    #expect(try story(Repair(), "Repair from 1(0)", "Merge", "Repair from 2(1)") == ["1 > 0", "0 < 1", "2 > 1"])
  }

  struct Polling: Specification {
    enum Message: NetworkMessage { case poll(to: Int) }
    struct State: Variables {
      var hasPolled = ["a": false, "b": false]
      var polls = [0, 0]
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      for n in 0..<2 {
        Action("Poll \(n)", for: ["a", "b"]) { s, k in
          !s.hasPolled[k]!
        } then: { s, k in
          s.hasPolled[k] = true
          s.network.send(.poll(to: n))
        }
      }
      On("Count", \.network, Message.poll) { s, n in s.polls[n] += 1 }
    }
  }

  @Test func aParameterComesBeforeANumberInTheName() throws {
    #expect(try story(Polling(), #"Poll 1("a")"#, "Count") == ["a > 1", "1 < a"])
  }

  struct Plans: Specification {
    var enactors = ["a", "b"]
    enum Message: NetworkMessage { case plan(enactor: String, generation: Int) }
    struct State: Variables {
      var latest = 0
      var working: [String: Int] = [:]
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Planner sends", for: enactors) { s, _ in
        s.latest < 3
      } then: { s, e in
        s.latest += 1
        s.network.send(.plan(enactor: e, generation: s.latest))
      }
      On("Pick up", \.network, Message.plan) { s, e, generation in s.working[e] = generation }
    }
  }

  @Test func aConstantCanListNodesOfAnUnknownRole() throws {
    #expect(try story(Plans(), #"Planner sends("b")"#, "Pick up") == ["planner > b", "b < planner"])
  }

  struct Records: Specification {
    var enactors = ["a", "b"]
    var name: String?
    enum Message: NetworkMessage {
      case plan(enactor: String, generation: Int), apply(enactor: String, generation: Int)
      case applied(enactor: String), cleanUp(olderThan: Int)
    }
    struct State: Variables {
      var plans: Set<Int> = [0]
      var active = 0
      var working: [String: Int] = [:]
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      let plan = Action<State>("Plan", for: enactors) { s, _ in
        !s.plans.contains(2)
      } then: { s, e in
        let generation = (s.plans.max() ?? 0) + 1
        s.plans.insert(generation)
        s.network.send(.plan(enactor: e, generation: generation))
      }
      name.map { plan.by($0) } ?? plan
      On("Pick up", \.network, Message.plan) { s, e, generation in
        s.working[e] = generation
        s.network.send(.apply(enactor: e, generation: generation))
      }
      On("Apply", \.network, Message.apply) { s, e, generation in
        s.active = generation
        s.network.send(.applied(enactor: e))
      }
      On("Finish", \.network, Message.applied) { s, e in
        s.network.send(.cleanUp(olderThan: s.working.removeValue(forKey: e) ?? 0))
      }
      On("Clean up", \.network, Message.cleanUp) { s, limit in s.plans = s.plans.filter { $0 >= limit } }
    }
  }

  @Test(arguments: [nil, "planner"]) func aServerWithItsOwnStateIsNotTheCoordinator(name: String?) throws {
    let lane = name ?? "plans"
    let steps = [#"Plan("b")"#, "Pick up", "Apply", "Finish", "Clean up"]
    #expect(
      try story(Records(name: name), steps[0], steps[1], steps[2], steps[3], steps[4]) == [
        "\(lane) > b", "b > active < \(lane)", "active > b < b", "b > \(lane) < active", "\(lane) < b",
      ])
    #expect(try trace(Records(name: name), steps).diagram().presentation.unnamed.contains(["active", "Apply"]))
  }

  struct Votes: Specification {
    var shards = 2
    var names: [String] = []
    enum Message: NetworkMessage, Equatable { case prepare(shard: Int), yes(shard: Int) }
    struct State: Variables {
      var started = false
      var votes: Set<Int> = []
      var isPrepared = [false, false]
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      let begin = Action<State>("Begin") { s in
        !s.started
      } then: { s in
        s.started = true
        for n in 0..<shards { s.network.send(.prepare(shard: n)) }
      }
      names.first.map { begin.by($0) } ?? begin
      On("Prepare", \.network, Message.prepare) { s, n in
        s.isPrepared[n] = true
        s.network.send(.yes(shard: n))
      }
      let count = Action<State>("Count", for: 0..<shards) { s, n in
        s.network.contains(.yes(shard: n))
      } then: { s, n in
        s.network.removeAll { $0 == .yes(shard: n) }
        s.votes.insert(n)
      }
      names.dropFirst().first.map { count.by($0) } ?? count
    }
  }

  @Test func aDiagramSaysWhichActionsItJoinsWithoutEvidence() throws {
    let steps = ["Begin", "Prepare(prepare(shard: 0))", "Count(0)"]
    func assumed(_ names: [String], _ steps: [String]) throws -> [Set<String>] {
      try trace(Votes(names: names), steps).diagram().presentation.assumed.map(Set.init)
    }
    #expect(try story(Votes(names: ["tm"]), steps[0], steps[1], steps[2]).last == "tm < shard 0")
    #expect(try assumed([], steps) == [["Begin", "Count"]])
    #expect(try assumed(["tm"], steps) == [["Begin", "Count"]])
    #expect(try assumed(["tm", "tm"], steps).isEmpty)
    #expect(try assumed([], ["Begin"]).isEmpty)
    #expect(try trace(Backups(), ["Write", "Send(1)", "Keep", "Note"]).diagram().presentation.assumed.isEmpty)
  }

  struct Saga: Specification {
    enum Command: NetworkMessage { case reserve, charge }
    struct State: Variables {
      var isPlaced = false, isReserved = false, isDeclined = false
      var inventoryCommands = UnboundedNetwork<Command>(.fifo)
      var paymentCommands = UnboundedNetwork<Command>(.fifo)
    }
    var actions: Actions<State> {
      Action("ShopSends") { s in
        !s.isPlaced
      } then: { s in
        s.isPlaced = true
        s.inventoryCommands.send(.reserve)
        s.paymentCommands.send(.charge)
      }
      Action("InventoryHandles", receiving: \.inventoryCommands) { s, _ in s.isReserved = true }
      Action("PaymentDeclines", receiving: \.paymentCommands) { s, _ in s.isDeclined = true }
    }
  }

  @Test func channelsWithParallelNamesNameTheirReceivers() throws {
    #expect(
      try story(Saga(), "ShopSends", "PaymentDeclines", "InventoryHandles") == [
        "shop > inventory > payment", "payment < shop", "inventory < shop",
      ])
  }

  struct Listing: Specification {
    enum Message: NetworkMessage { case event(to: Int, revision: Int), list(server: Int), listed(Int) }
    struct State: Variables {
      var revision = 0, seen = 0
      var copies = [0, 0]
      var network = UnboundedNetwork<Message>(.unordered)
    }
    var actions: Actions<State> {
      Action("Database writes", for: 0..<2) { s, _ in
        s.revision < 3
      } then: { s, n in
        s.revision += 1
        s.network.send(.event(to: n, revision: s.revision))
      }
      On("Update", \.network, Message.event) { s, n, revision in s.copies[n] = revision }
      Action("Client asks", for: 0..<2) { s, _ in
        s.network.count < 2
      } then: { s, n in
        s.network.send(.list(server: n))
      }
      On("Answer", \.network, Message.list) { s, n in s.network.send(.listed(s.copies[n])) }
      On("Client hears", \.network, Message.listed) { s, revision in s.seen = revision }
    }
  }

  @Test func aNodeIsTheSameWhetherItReadsOrChangesItsEntry() throws {
    #expect(
      try story(Listing(), "Database writes(1)", "Update", "Client asks(1)", "Answer") == [
        "database > server 1", "server 1 < database", "client > server 1", "server 1 > client < client",
      ])
  }

  struct Lease: Specification {
    struct Packet: NetworkMessage { var from: String, to: String, kind: String, token = 0 }
    struct State: Variables {
      var holder: String?
      var tokens: [String: Int] = [:]
      var network = UnboundedNetwork<Packet>(.unordered)
    }
    var actions: Actions<State> {
      Action("Acquire", for: ["a", "b"]) { s, _ in
        s.network.isEmpty
      } then: { s, n in
        s.network.send(Packet(from: n, to: "zk", kind: "acquire"))
      }
      Action("Deliver", receiving: \.network) { s, p in
        guard p.kind == "acquire" else { return s.tokens[p.to] = p.token }
        s.holder = p.from
        s.network.send(Packet(from: "zk", to: p.from, kind: "granted", token: 1))
      }
      Action("Expire") { s in s.holder = nil }
    }
  }

  @Test func aLocalStepBelongsToTheOnlyAddressThatChangesItsField() throws {
    let steps = [#"Acquire("a")"#, "Deliver", "Expire"]
    #expect(try story(Lease(), steps[0], steps[1], steps[2]) == ["a > zk", "zk > a < a", "zk"])
    let labels = try trace(Lease(), steps).diagram().presentation.labels
    #expect(labels.map { $0[1] } == ["acquire(token: 0)", "granted(token: 1)"])
  }
}
