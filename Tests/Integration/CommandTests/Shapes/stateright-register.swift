import DistCheck

/// A port of Stateright's `linearizable-register` example, with the same transitions. It is the algorithm of abd.swift,
/// with every message modelled. Each client puts a value, and then gets one.
///
/// Stateright stores the full history in every state: the response to each operation, and which operations had returned
/// when it began. With `records`, this specification does the same, and has as many states. Without `records` it has
/// fewer, because ``History`` forgets operations that no longer matter.
struct StaterightRegister<let clients: Int, let servers: Int>: Specification {
  /// Whether each state records the full history.
  var records = false

  enum Customer {}
  typealias Client = ID<Customer, clients>
  enum Replica {}
  typealias Server = ID<Replica, servers>
  /// Each client writes its own name.
  typealias Value = Client?

  /// The first request of a client is a put, the second one a get.
  struct Request: Equatable {
    var client: Client
    var number: Bounded<1, 2> = 1
    var isPut: Bool { number == 1 }
    /// The server that handles this request.
    var server: Server { Server((client.index + number.value - 1) % servers) }
  }

  struct Copy: Equatable {
    var clock: Bounded<0, 3> = 0
    var server: Server
    var value: Value = nil

    func isNewer(than other: Copy) -> Bool {
      clock > other.clock || clock == other.clock && server.index > other.server.index
    }
  }

  enum Message: NetworkMessage, Equatable {
    case request(Request)
    case query(Request, Server)
    case ackQuery(Request, Server, Copy)
    case record(Request, Server, Copy)
    case ackRecord(Request, Server)
    case response(Request, Value)
  }

  enum Phase: Equatable { case query, record }

  struct Operation {
    var request: Request
    var phase = Phase.query
    var newest: Copy
    var answered: Server.Set
  }

  /// Stateright's record of an operation: how many operations each client had completed when it began, and its result.
  struct Entry {
    var after: Client.Map<Bounded<0, 2>>
    var response: Register<Value>.Response? = nil
  }

  struct State: BitwiseCopyable {
    var copy = Server.Map<Copy> { Copy(server: $0) }
    var operation = Server.Map<Operation?>(nil)
    /// How many responses each client has had.
    var returned = Client.Map<Bounded<0, 2>>(0)
    var network = Network<16, Message>(.unordered)
    var history = Client.History(Register<Value>(nil))
    var entries = Client.Map<Log<2, Entry>>(Log())
  }

  /// A client sends a request.
  func begin(_ s: inout State, _ request: Request) {
    s.network.send(.request(request))
    s.history.invoke(request.isPut ? .write(request.client) : .read, by: request.client)
    if records { s.entries[request.client].append(Entry(after: s.returned)) }
  }

  var initial: Initial<State> {
    var s = State()
    for c in Client.all { begin(&s, Request(client: c)) }
    return [s]
  }

  var actions: Actions<State> {
    Action("Request", receiving: \.network) { s, m -> Request? in
      if case .request(let request) = m, s.operation[request.server] == nil { request } else { nil }
    } then: { s, _, request in
      let i = request.server
      s.operation[i] = Operation(request: request, newest: s.copy[i], answered: [i])
      for j in Server.all where j != i { s.network.send(.query(request, j)) }
    }
    Action("Query", receiving: \.network) { s, m in
      if case .query = m { true } else { false }
    } then: { s, m in
      if case .query(let request, let j) = m { s.network.send(.ackQuery(request, j, s.copy[j])) }
    }
    Action("AckQuery", receiving: \.network) { s, m -> Operation? in
      guard case .ackQuery(let request, let j, let copy) = m else { return nil }
      return answered(s, request, .query, by: j, copy)
    } then: { s, _, operation in
      let i = operation.request.server
      s.operation[i] = operation
      if !operation.answered.isMajority { return }
      var copy = operation.newest
      if operation.request.isPut { copy = Copy(clock: copy.clock + 1, server: i, value: operation.request.client) }
      if copy.isNewer(than: s.copy[i]) { s.copy[i] = copy }
      s.operation[i] = Operation(request: operation.request, phase: .record, newest: copy, answered: [i])
      for j in Server.all where j != i { s.network.send(.record(operation.request, j, copy)) }
    }
    Action("Record", receiving: \.network) { s, m in
      if case .record = m { true } else { false }
    } then: { s, m in
      guard case .record(let request, let j, let copy) = m else { return }
      if copy.isNewer(than: s.copy[j]) { s.copy[j] = copy }
      s.network.send(.ackRecord(request, j))
    }
    Action("AckRecord", receiving: \.network) { s, m -> Operation? in
      guard case .ackRecord(let request, let j) = m else { return nil }
      return answered(s, request, .record, by: j, nil)
    } then: { s, _, operation in
      let i = operation.request.server
      s.operation[i] = operation
      if !operation.answered.isMajority { return }
      s.operation[i] = nil
      s.network.send(.response(operation.request, operation.request.isPut ? nil : operation.newest.value))
    }
    Action("Response", receiving: \.network) { s, m in
      if case .response = m { true } else { false }
    } then: { s, m in
      guard case .response(let request, let value) = m else { return }
      let c = request.client
      let response: Register<Value>.Response = request.isPut ? .ok : .value(value)
      s.history.respond(response, to: c)
      if records { s.entries[c][request.number.value].response = response }
      s.returned[c] += 1
      if request.isPut { begin(&s, Request(client: c, number: 2)) }
    }
  }

  /// Returns the request's operation, updated with the answer from server `j`, or nil if that answer comes too late.
  func answered(_ s: State, _ request: Request, _ phase: Phase, by j: Server, _ copy: Copy?) -> Operation? {
    guard var operation = s.operation[request.server], operation.request == request, operation.phase == phase else {
      return nil
    }
    operation.answered.insert(j)
    if let copy, copy.isNewer(than: operation.newest) { operation.newest = copy }
    return operation
  }

  var properties: Properties<State> {
    Always("linearizable") { s in s.history.isLinearizable }
    Sometimes("value chosen") { s in
      s.network.contains {
        if case .response(let request, let value) = $0 { !request.isPut && value != nil } else { false }
      }
    }
  }

  func mayStop(_ s: State) -> Bool { s.returned.allSatisfy { $0 == 2 } }

  static var models: Models {
    Model("as in Stateright", StaterightRegister<2, 2>(records: true)).expects(.holds, distinctStates: 544)
    Model("two servers", StaterightRegister<2, 2>())
      .expects(.holds, distinctStates: 465, generatedStates: 809, depth: 25)
  }
}
