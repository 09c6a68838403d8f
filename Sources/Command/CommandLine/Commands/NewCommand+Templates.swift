extension NewCommand.Style {
  func template(type: String) -> String { self == .actions ? Self.actions(type) : Self.program(type) }

  private static func actions(_ type: String) -> String {
    """
    import DistCheck

    /// A lock server: at most one client holds the lock.
    ///
    /// Clients send requests, and the server sends grants. The network may reorder messages, but never loses them.
    /// The second model shows what happens when the server forgets whom it has granted the lock to.
    struct \(type)<let clients: Int>: Specification {
      typealias Client = ID<Clients, clients>
      enum Message: NetworkMessage { case request(Client), grant(Client), release(Client) }

      /// Whether the server waits for the lock to be released before it grants it again.
      var waitsForRelease = true

      struct State: Variables {
        var waiting = Client.Set()
        var holding = Client.Set()
        /// The client that holds the lock, as far as the server knows.
        var granted: Client? = nil
        var network = Network<8, Message>(.unordered)
      }

      var actions: Actions<State> {
        Action("Request", for: Client.self) { s, c in
          !s.waiting.contains(c) && !s.holding.contains(c)
        } then: { s, c in
          s.waiting.insert(c)
          s.network.send(.request(c))
        }

        On("Grant", \\.network, Message.request) { s, c in
          s.granted == nil || !waitsForRelease
        } then: { s, c in
          s.granted = c
          s.network.send(.grant(c))
        }

        On("Acquire", \\.network, Message.grant) { s, c in
          s.waiting.remove(c)
          s.holding.insert(c)
        }

        Action("Release", for: Client.self) { s, c in
          s.holding.contains(c)
        } then: { s, c in
          s.holding.remove(c)
          s.network.send(.release(c))
        }

        On("Free", \\.network, Message.release) { s, c in
          if s.granted == c { s.granted = nil }
        }
      }

      var properties: Properties<State> {
        Always("mutual exclusion") { s in s.holding.count <= 1 }
        Sometimes("a client holds the lock") { s in !s.holding.isEmpty }
      }

      static var models: Models {
        Model("three clients", \(type)<3>())
        Model("forgetful server", \(type)<2>(waitsForRelease: false)).expects(.violates("mutual exclusion"))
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
