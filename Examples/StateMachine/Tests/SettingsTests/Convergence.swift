import DistCheck

@testable import Settings

/// Replicas of the settings agree once all updates have arrived.
///
/// The network reorders messages, but loses none. Clients write one key, at most `maxWrites` times in all.
struct Convergence: Specification {
  static let cluster: [String] = ["east", "west"]

  var maxWrites: Int = 3
  var deletes: Bool = true

  enum Message: NetworkMessage { case update(String, Update) }

  struct State: Variables {
    var replicas: [String: Replica] = [
      "east": Replica(name: "east", cluster: cluster),
      "west": Replica(name: "west", cluster: cluster),
    ]
    var network: Network<4, Message> = Network(.unordered)
    var writes: Int = 0

    mutating func write(_ value: String?, at name: String) {
      writes += 1
      for (peer, update) in replicas[name]!.write(value, to: "theme") { network.send(.update(peer, update)) }
    }
  }

  var actions: Actions<State> {
    Action("Set", for: Self.cluster, ["dark", "light"]) { s, _, _ in
      s.writes < maxWrites
    } then: { s, name, value in
      s.write(value, at: name)
    }

    Action("Delete", for: Self.cluster) { s, name in
      deletes && s.writes < maxWrites && !s.replicas[name]!.settings.isEmpty
    } then: { s, name in
      s.write(nil, at: name)
    }

    On("Deliver", \.network, Message.update) { s, name, update in
      s.replicas[name]!.apply(update)
    }
  }

  var properties: Properties<State> {
    Always("replicas converge") { s in
      !s.network.isEmpty || s.replicas["east"]!.settings == s.replicas["west"]!.settings
    }
  }

  func mayStop(_ s: State) -> Bool { s.writes == maxWrites }

  static var models: Models {
    Model("without deletes", Convergence(deletes: false))
    Model("with deletes", Convergence())
  }
}
