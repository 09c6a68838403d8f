import DistCheck

/// A server that keeps what clients write. It must not lose what it has acknowledged.
struct Store<let clients: Int>: Specification {
  /// Whether the server waits for its disk before it answers.
  var syncs = false
  var transport = Transport.unordered

  enum Clients {}
  typealias Client = ID<Clients, clients>
  enum Servers {}
  typealias Server = ID<Servers, 1>

  enum Message: NetworkMessage, Equatable {
    case write(Client)
    case ok(Client)
  }

  struct State: BitwiseCopyable {
    var disk = Server.Map(Disk(Client.Set()))
    var waiting = Client.Set()
    var acknowledged = Client.Set()
    var network: Network<4, Message>
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  var actions: Actions<State> {
    Action("Ask", for: Client.self) { s, c in
      !s.waiting.contains(c) && !s.acknowledged.contains(c)
    } then: { s, c in
      s.waiting.insert(c)
      s.network.send(.write(c))
    }
    Action("Write", receiving: \.network) { s, m -> Client? in
      if case .write(let c) = m { c } else { nil }
    } then: { s, _, c in
      s.disk[0].content.insert(c)
      if syncs { s.disk[0].sync() }
      s.network.send(.ok(c))
    }
    Action("Hear", receiving: \.network) { s, m -> Client? in
      if case .ok(let c) = m { c } else { nil }
    } then: { s, _, c in
      s.waiting.remove(c)
      s.acknowledged.insert(c)
    }
    Action("Lose", losing: \.network)
    Action("PowerCut", losingWrites: \.disk)
  }

  func mayStop(_ s: State) -> Bool { true }

  var properties: Properties<State> {
    Always("what was acknowledged is there") { s in s.acknowledged.isSubset(of: s.disk[0].content) }
    AlwaysPossible("everybody gets an answer") { s in s.acknowledged == .all }
    Sometimes("all is written") { s in s.acknowledged == .all }
  }

  static var models: Models {
    Model("answers when it is on disk", Store<2>(syncs: true))
    Model("answers at once", Store<2>()).expects(.violates("what was acknowledged is there"))
    Model("answers at once, on a machine that never fails", Store<2>()).faults(.none)
  }
}
