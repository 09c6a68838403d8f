import DistCheck

/// Clients send requests to a server. Each response that a client receives answers one of its own requests.
///
/// The benchmark `client_server_ae` of mypyvy, as used by IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik
/// and Tripakis 2022). The nodes are the clients. Every relation between requests and responses is an initial state.
/// A message that was sent can be received any number of times.
struct ClientServer<let nodes: Int, let requests: Int, let responses: Int>: Specification {
  enum Nodes {}
  enum Requests: NamedKind { static var name: String { "request " } }
  enum Responses: NamedKind { static var name: String { "response " } }
  typealias Node = ID<Nodes, nodes>
  typealias Request = ID<Requests, requests>
  typealias Response = ID<Responses, responses>

  /// Whether the server sends a response only to a client that has sent the request.
  var repliesToSender = true

  struct State: BitwiseCopyable {
    /// The responses that answer each request. No action changes them.
    var answers: Request.Map<Response.Set>
    var requestsSent = Node.Map<Request.Set>([])
    var responsesSent = Node.Map<Response.Set>([])
    var responsesReceived = Node.Map<Response.Set>([])
  }

  var initial: Initial<State> {
    for answers in Request.Map<Response.Set>.allValues { State(answers: answers) }
  }

  var actions: Actions<State> {
    Action("Request", for: Node.self, Request.self) { _, _, _ in
      true
    } then: { s, n, request in
      s.requestsSent[n].insert(request)
    }
    Action("Respond", for: Node.self, Request.self, Response.self) { s, n, request, response in
      s.answers[request].contains(response)
        && (repliesToSender ? s.requestsSent[n].contains(request) : s.requestsSent.contains { $0.contains(request) })
    } then: { s, n, _, response in
      s.responsesSent[n].insert(response)
    }
    Action("Receive", for: Node.self, Response.self) { s, n, response in
      s.responsesSent[n].contains(response)
    } then: { s, n, response in
      s.responsesReceived[n].insert(response)
    }
  }

  var properties: Properties<State> {
    Always("responses answer requests") { s in
      Node.all.allSatisfy { n in
        Response.all.allSatisfy { response in
          !s.responsesReceived[n].contains(response)
            || Request.all.contains { r in s.requestsSent[n].contains(r) && s.answers[r].contains(response) }
        }
      }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Request.self
    Response.self
  }

  static var models: Models {
    Model("three", ClientServer<3, 2, 2>()).expects(.holds)
    Model("broken", ClientServer<3, 2, 2>(repliesToSender: false)).expects(.violates("responses answer requests"))
  }
}
