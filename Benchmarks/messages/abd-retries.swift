// The ABD register, from Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995).
//
// Client 0 is the only writer, and writes the versions 1, 2 and so on to a majority of replicas. The other clients read: they query a
// majority, and write the newest version back before returning it. A client resends its request to every replica that has not answered.
// Stateright's examples/linearizable-register.rs models the variant with several writers.
import DistCheck

struct ABDRetries<let replicas: Int, let clients: Int>: Specification {
  typealias Replica = ID<Servers, replicas>
  typealias Client = ID<Clients, clients>
  /// A version stands for both a timestamp and the value that was written with it.
  typealias Version = Bounded<0, 3>
  typealias RequestID = Bounded<0, 3>

  enum Message: NetworkMessage {
    case query(from: Client, to: Replica, id: RequestID)
    case answer(from: Replica, to: Client, id: RequestID, version: Version)
    case store(from: Client, to: Replica, id: RequestID, version: Version)
    case stored(from: Replica, to: Client, id: RequestID)
  }

  enum Phase { case idle, querying, storing }
  struct Operation: Variables {
    var id: RequestID = 0
    var phase = Phase.idle
    var version: Version = 0
    /// The replicas that have answered in the current phase.
    var answered: Replica.Set = []
    /// The value of `completed` when this read began. Only the property uses it.
    var oldestAllowed: Version = 0
  }
  struct State: Variables {
    var client = Client.Map<Operation>(Operation())
    var replica = Replica.Map<Version>(0)
    var network = Network<4, Message>(.unordered.losing)
    /// The newest version that a completed operation has written or returned.
    var completed: Version = 0
  }

  var maxMessages = 3
  var maxWrites = 1
  var maxReads = 2
  /// If false, a read returns after its query, and a later read can return an older version.
  var writesBack = true
  /// If false, a client counts late replies to its earlier operations.
  var checksRequestID = true

  func isWriter(_ c: Client) -> Bool { c.index == 0 }
  func canBegin(_ c: Client, _ s: State) -> Bool { s.client[c].phase == .idle && s.client[c].id < (isWriter(c) ? maxWrites : maxReads) }
  func awaits(_ operation: Operation, _ phase: Phase, _ id: RequestID) -> Bool {
    operation.phase == phase && (operation.id == id || !checksRequestID)
  }
  func finish(_ c: Client, _ s: inout State) {
    s.client[c].phase = .idle
    s.client[c].answered = []
    s.completed = max(s.completed, s.client[c].version)
  }

  var actions: Actions<State> {
    Action("Write", for: Client.self) { s, c in isWriter(c) && canBegin(c, s) } then: { s, c in
      s.client[c] = Operation(id: s.client[c].id + 1, phase: .storing, version: s.client[c].version + 1)
    }
    Action("Read", for: Client.self) { s, c in !isWriter(c) && canBegin(c, s) } then: { s, c in
      s.client[c] = Operation(id: s.client[c].id + 1, phase: .querying, oldestAllowed: s.completed)
    }
    Action("Send", for: Client.self, Replica.self) { s, c, r in
      s.client[c].phase != .idle && !s.client[c].answered.contains(r)
    } then: { s, c, r in
      let operation = s.client[c]
      if operation.phase == .querying {
        s.network.send(.query(from: c, to: r, id: operation.id))
      } else {
        s.network.send(.store(from: c, to: r, id: operation.id, version: operation.version))
      }
    }
    On("Answer", \.network, Message.query) { s, c, r, id in
      s.network.send(.answer(from: r, to: c, id: id, version: s.replica[r]))
    }
    On("CountAnswer", \.network, Message.answer) { s, r, c, id, version in
      guard awaits(s.client[c], .querying, id) else { return }
      s.client[c].answered.insert(r)
      s.client[c].version = max(s.client[c].version, version)
      guard s.client[c].answered.isMajority else { return }
      guard writesBack else { return finish(c, &s) }
      s.client[c].phase = .storing
      s.client[c].answered = []
    }
    On("Store", \.network, Message.store) { s, c, r, id, version in
      s.replica[r] = max(s.replica[r], version)
      s.network.send(.stored(from: r, to: c, id: id))
    }
    On("CountStored", \.network, Message.stored) { s, r, c, id in
      guard awaits(s.client[c], .storing, id) else { return }
      s.client[c].answered.insert(r)
      if s.client[c].answered.isMajority { finish(c, &s) }
    }
    Action("Lose", losing: \.network)
  }

  func constraint(_ s: State) -> Bool { s.network.count <= maxMessages }
  func mayStop(_ s: State) -> Bool { Client.all.allSatisfy { s.client[$0].phase == .idle && !canBegin($0, s) } }
  var interchangeable: Interchangeable { Replica.self }

  var properties: Properties<State> {
    Always("no stale read") { s in s.client.allSatisfy { $0.phase != .idle || $0.version >= $0.oldestAllowed } }
    Sometimes("all operations finish") { s in mayStop(s) }
  }

  static var models: Models {
    Model("one write, two reads", ABDRetries<3, 2>())
    Model("no write-back", ABDRetries<3, 2>(writesBack: false)).expects(.violates("no stale read"))
    Model("no request IDs", ABDRetries<3, 2>(checksRequestID: false)).expects(.violates("no stale read"))
  }
}
