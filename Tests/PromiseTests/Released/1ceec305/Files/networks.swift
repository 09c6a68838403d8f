import DistCheckSwift

/// Three nodes pass numbered letters around a ring. The links come from the fields `from` and `to`.
struct Letters: Specification {
  struct Letter: NetworkMessage { var from: Int, to: Int, number: Int }
  struct State: Variables {
    var sent = 0
    var received: [Int] = []
    var network = Network<6, Letter>(.fifo)
  }

  var isPreloaded = false
  var forbidden: [Int] = []

  var initial: Initial<State> { start }
  var start: State {
    var s = State()
    for node in isPreloaded ? [2, 0] : [] { send(from: node, &s) }
    return s
  }

  func send(from node: Int, _ s: inout State) {
    s.sent += 1
    s.network.send(Letter(from: node, to: (node + 1) % 3, number: s.sent))
  }

  var actions: Actions<State> {
    Action("Send", for: 0..<3) { s, _ in s.sent < 4 } then: { s, node in send(from: node, &s) }
    Action("Receive", receiving: \.network) { s, letter in s.received.append(letter.number) }
  }

  func mayStop(_ s: State) -> Bool { s.received.count == 4 }

  var properties: Properties<State> {
    Always("no forbidden order") { s in forbidden.isEmpty || s.received != forbidden }
  }

  static var models: Models {
    Model("letters", Letters())
    Model("preloaded", Letters(isPreloaded: true))
    Model("overtaken", Letters(forbidden: [3, 1, 2]))
    Model("preloaded overtaken", Letters(isPreloaded: true, forbidden: [2, 3, 1]))
  }
}

/// Clients write to a server over a network without a capacity. The addresses are strings in the cases of an enum.
struct Writes: Specification {
  enum Message: NetworkMessage {
    case write(from: String, to: String, keys: [Int])
    case done(from: String, to: String)
    case stop
  }
  struct State: Variables {
    var sent = Dictionary(keys: ["west", "east"]) { _ in 0 }
    var log: [String] = []
    var acknowledged = 0
    var isStopped = false
    var network = UnboundedNetwork<Message>(.fifo.losing)
  }

  var mostAcknowledged = 9

  var actions: Actions<State> {
    Action("Write", for: ["west", "east"], each: { _, _ in [1, 2].subsets(ofSize: 1) }) { s, client, _ in
      s.sent[client]! < 2 && s.sent.values.reduce(0, +) < 3
    } then: { s, client, keys in
      s.sent[client]! += 1
      s.network.send(.write(from: client, to: "server", keys: keys.sorted()))
    }
    Action("Stop") { s in !s.isStopped } then: { s in
      s.isStopped = true
      s.network.send(.stop)
    }
    On("Store", \.network, Message.write) { s, client, server, _ in
      s.log.append(client)
      s.network.send(.done(from: server, to: client))
    }
    On("Finish", \.network, Message.done) { s, _, _ in s.acknowledged += 1 }
    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> { Always("few acknowledgements") { s in s.acknowledged <= mostAcknowledged } }

  static var models: Models {
    Model("writes", Writes()).mayStopAnywhere()
    Model("acknowledged", Writes(mostAcknowledged: 1)).mayStopAnywhere()
  }
}

/// Each of two regions has its own network, and the networks are in an array.
struct Regions: Specification {
  struct Note: NetworkMessage { var from: Int8, to: Int8 }
  struct State: Variables {
    var sent = 0
    var senders: [Int8] = []
    var regions = [Network<4, Note>(.fifo), Network<4, Note>(.fifo)]
  }

  var forbidden: [Int8] = []

  var actions: Actions<State> {
    Action("Send", for: 0..<2) { s, _ in s.sent < 2 } then: { s, region in
      s.sent += 1
      for node: Int8 in [1, 0] { s.regions[region].send(Note(from: node, to: 2)) }
    }
    Action("Take", for: 0..<2, each: { s, region in s.regions[region] }) { s, region, note in
      s.regions[region].remove(note)
      s.senders.append(note.from)
    }
  }

  var properties: Properties<State> {
    Always("no forbidden order") { s in forbidden.isEmpty || s.senders != forbidden }
  }

  static var models: Models {
    Model("regions", Regions()).mayStopAnywhere()
    Model("region overtaken", Regions(forbidden: [0, 0, 1])).mayStopAnywhere()
  }
}

/// A primary sends its keys to a backup, over a network that has no order and no capacity.
struct Gossip: Specification {
  struct Update: NetworkMessage { var keys: Set<String> }
  struct State: Variables {
    var primary: Set<String> = []
    var backup: Set<String> = []
    var network = UnboundedNetwork<Update>(.unordered.losing)
  }

  var merges = true

  var actions: Actions<State> {
    Action("Write", for: ["a", "b", "c"]) { s, key in !s.primary.contains(key) } then: { s, key in
      s.primary.insert(key)
      s.network.send(Update(keys: s.primary))
    }
    Action("Store", receiving: \.network) { s, update in s.backup = merges ? s.backup.union(update.keys) : update.keys }
    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> { Step("keys stay") { before, after in before.backup.isSubset(of: after.backup) } }

  static var models: Models {
    Model("gossip", Gossip()).mayStopAnywhere()
    Model("lost keys", Gossip(merges: false)).mayStopAnywhere()
  }
}

/// A burst of messages that does not fit into the first capacity of an `UnboundedNetwork`.
struct Burst: Specification {
  struct Part: NetworkMessage { var from: Int8, to: Int8, number: Int8 }
  struct State: Variables {
    var isSent = false
    var received = 0
    var network = UnboundedNetwork<Part>(.fifo)
  }

  var actions: Actions<State> {
    Action("Send") { s in !s.isSent } then: { s in
      s.isSent = true
      for number: Int8 in 0..<40 { s.network.send(Part(from: 1 - number % 2, to: 2, number: number)) }
    }
    Action("Receive", receiving: \.network) { s, _ in s.received += 1 }
  }

  var properties: Properties<State> { Always("few parts") { s in s.received < 2 } }

  static var models: Models { Model("burst", Burst()).mayStopAnywhere() }
}

/// A client retries after a random delay, and waits in a continuation. No result depends on which number is drawn.
struct Retries: Specification {
  struct State: Variables {
    var delays: [Int] = []
    var waiter: CheckedContinuation<Void, Never>?
    var standIns = StandIns()
  }

  var mostRetries = 9

  var actions: Actions<State> {
    Action("Wait") { s in s.waiter == nil && s.delays.count < 3 } then: { s in
      s.delays.append(Int.random(in: 1...1000))
      s.standIns.record { s.waiter = .standIn("retry \(s.delays.count)") }
    }
    Action("Wake") { s in s.waiter != nil } then: { s in
      s.standIns.record { s.waiter?.resume() }
      s.waiter = nil
    }
  }

  var properties: Properties<State> {
    Always("few retries") { s in s.delays.count <= mostRetries }
    Always("woken") { s in s.waiter != nil || s.standIns.isEachResumedOnce }
  }

  static var models: Models {
    Model("retries", Retries()).mayStopAnywhere().accepting(.fixedRandomNumbers, .fixedOrderInImportedCode)
    Model("many retries", Retries(mostRetries: 1)).mayStopAnywhere().accepting(.fixedRandomNumbers)
  }
}
