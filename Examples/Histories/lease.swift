import DistCheck

/// A lease that one client holds until it is released or expires. Clients cannot see when it expires.
///
///     distcheck history lease.ndjson --object lease.swift
///
/// Its state is finite, so the specification below can use the same type.
struct Lease: RecordedObject, SequentialObject {
  enum Clients {}
  typealias Client = ID<Clients, 3>
  enum Operation: BitwiseCopyable { case acquire(Client), renew(Client), release(Client) }

  var holder: Client?

  /// The response is whether the request was granted.
  mutating func apply(_ operation: Operation) -> Bool {
    switch operation {
    case .acquire(let client) where holder == nil: holder = client
    case .renew(let client) where holder == client: break
    case .release(let client) where holder == client: holder = nil
    default: return false
    }
    return true
  }

  /// The lease may have expired just before the request.
  func otherOutcomes(of operation: Operation) -> [(object: Lease, response: Bool)] {
    var expired = Lease()
    let response = expired.apply(operation)
    return [(expired, response)]
  }

  static func operation(of call: RecordedCall) throws -> Operation {
    switch call.name {
    case "acquire": .acquire(try call.value.as(Client.self))
    case "renew": .renew(try call.value.as(Client.self))
    case "release": .release(try call.value.as(Client.self))
    default: throw call.unknown
    }
  }

  static func response(_ result: LogValue, to operation: Operation) throws -> Bool { try result.boolean }
}

/// A server that grants the lease.
///
///     distcheck lease.swift
struct LeaseServer: Specification {
  typealias Client = Lease.Client

  /// Whether a renewal checks who holds the lease, and not only that somebody does.
  var checksHolder = true

  struct State: BitwiseCopyable {
    var holder: Client?
    var history = Client.History(Lease())

    mutating func answer(_ operation: Lease.Operation, of client: Client, with isGranted: Bool) {
      history.invoke(operation, by: client)
      history.respond(isGranted, to: client)
    }
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Acquire", for: Client.self) { _, _ in
      true
    } then: { s, c in
      s.answer(.acquire(c), of: c, with: s.holder == nil)
      if s.holder == nil { s.holder = c }
    }
    Action("Renew", for: Client.self) { _, _ in
      true
    } then: { s, c in
      s.answer(.renew(c), of: c, with: checksHolder ? s.holder == c : s.holder != nil)
    }
    Action("Expire") { s in
      s.holder != nil
    } then: { s in
      s.holder = nil
    }
  }

  var properties: Properties<State> { Linearizable(\.history) }

  static var models: Models {
    Model("checks the holder", LeaseServer())
    Model("renews for anybody", LeaseServer(checksHolder: false)).expects(.violates("linearizable"))
  }
}
