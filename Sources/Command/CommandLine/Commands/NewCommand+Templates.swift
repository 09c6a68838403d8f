extension NewCommand.Style {
  func template(type: String) -> String { self == .actions ? Self.actions(type) : Self.program(type) }

  private static func actions(_ type: String) -> String {
    """
    import DistCheck

    /// A lock server: at most one client holds the lock.
    ///
    /// The network may reorder messages, but never loses them. A client can give up waiting, and then sends a release.
    /// The second model shows what happens when the server lets anybody release the lock.
    struct \(type): Specification {
      var clients = 3
      /// Whether the server ignores a release by a client that does not hold the lock.
      var checksOwner = true

      enum Phase { case idle, waiting, holding, done }
      enum Message: NetworkMessage { case request(Int), grant(Int), release(Int) }

      struct State {
        var phase: [Phase]
        /// The client that holds the lock, as far as the server knows.
        var owner: Int? = nil
        var network = UnboundedNetwork<Message>(.unordered)
      }

      var initial: Initial<State> { State(phase: Array(repeating: .idle, count: clients)) }

      var actions: Actions<State> {
        Action("Request", for: 0..<clients) { s, c in
          s.phase[c] == .idle
        } then: { s, c in
          s.phase[c] = .waiting
          s.network.send(.request(c))
        }

        On("Grant", \\.network, Message.request) { s, c in
          s.owner == nil
        } then: { s, c in
          s.owner = c
          s.network.send(.grant(c))
        }

        On("Acquire", \\.network, Message.grant) { s, c in
          if s.phase[c] == .waiting { s.phase[c] = .holding } else { s.network.send(.release(c)) }
        }

        Action("Release", for: 0..<clients) { s, c in
          s.phase[c] == .holding || s.phase[c] == .waiting
        } then: { s, c in
          s.phase[c] = .done
          s.network.send(.release(c))
        }

        On("Free", \\.network, Message.release) { s, c in
          if s.owner == c || !checksOwner { s.owner = nil }
        }
      }

      var properties: Properties<State> {
        Always("mutual exclusion") { s in s.phase.count { $0 == .holding } <= 1 }
        Sometimes("a client holds the lock") { s in s.phase.contains(.holding) }
      }

      func mayStop(_ s: State) -> Bool { s.phase.allSatisfy { $0 == .done } }

      static var models: Models {
        Model("three clients", \(type)())
        Model("careless server", \(type)(checksOwner: false)).expects(.violates("mutual exclusion"))
      }
    }

    """
  }

  private static func program(_ type: String) -> String {
    """
    import DistCheck

    /// A lock server: at most one client holds the lock.
    ///
    /// Each client runs a program that calls the server. The network loses nothing, but a call can time out.
    /// The second model shows what happens when the server lets anybody release the lock.
    struct \(type)<let clients: Int>: Specification {
      typealias Client = ID<Clients, clients>
      enum Request { case acquire, release }

      /// Whether the server ignores a release by a client that does not hold the lock.
      var checksOwner = true

      struct Locals: Variables { var isGranted = false }
      struct State: Variables {
        var client = Client.Processes<Locals>()
        var server = Service<Client, 6, Request, Bool>(.unordered)
        var owner: Client? = nil
      }

      var actions: Actions<State> {
        Role(\\.client, crashes: .anywhere) {
          Call("acquire", to: \\.server) { s, me in .acquire } reply: { s, me, ok in me.isGranted = ok }
          If({ me in me.isGranted }) {
            Line("work") { s, me in }
            Call("release", to: \\.server, attempts: 2) { s, me in .release }
          }
        }

        Serve("serve", \\.server) { s, client, request in
          switch request {
          case .acquire: if s.owner == nil { s.owner = client }
          case .release: if s.owner == client || !checksOwner { s.owner = nil }
          }
          return s.owner == client
        }
      }

      var properties: Properties<State> {
        Always("mutual exclusion") { s in s.client.count(at: "work") <= 1 }
        Sometimes("a client holds the lock") { s in s.client.count(at: "work") > 0 }
      }

      static var models: Models {
        Model("three clients", \(type)<3>())
        Model("careless server", \(type)<3>(checksOwner: false)).expects(.violates("mutual exclusion"))
      }
    }

    """
  }
}
