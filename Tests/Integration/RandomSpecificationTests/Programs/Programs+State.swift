extension Programs {
  /// Something that a thread still has to do.
  enum Frame: Hashable {
    case run(Instruction)
    /// The end of a loop iteration or of a procedure.
    case end(Instruction)
  }

  struct Thread: Hashable {
    /// The thread's remaining work, with the next frame at the end. Between steps, the stack is empty, or its next
    /// frame is a step or an `Either`.
    var stack: [Frame] = []
    /// How many requests the current call has sent.
    var attempt = 0
    /// The number of the request whose reply the thread waits for, or 0.
    var awaited = 0
    /// The targets of a `CallAll`, and how often each has replied.
    var asked: [Int: Int] = [:]
    /// The request that a handler has taken, until it replies or ends.
    var held: Message?
  }

  struct Process: Hashable {
    var locals: [Int]
    var threads: [Thread]
    var hasCrashed = false
    var cursor: [Int] = []
    var current: Int?
    var votes: [Int: Int] = [:]
    /// The value of the `@PerRequest` local for each thread, unless it is the default.
    var perRequest: [Int: Int] = [:]
    var cache = Cache()
  }

  /// The store's entry for a key. A value of 0 means that the key is absent.
  struct Entry: Hashable {
    var value = 0
    var version = 0
    var isLeased = false

    var withoutLease: Entry { Entry(value: value, version: version) }
  }

  struct Change: Hashable {
    var key: Int
    var value: Int
    var revision: Int
    var old: Entry
  }

  struct Snapshot: Hashable {
    var entries = [Entry(), Entry()]
    var revision = 0

    var count: Int { entries.count { $0.value != 0 } }

    fileprivate mutating func mapCounters(_ change: (Int) -> Int) {
      entries.change { $0.version = change($0.version) }
      revision = change(revision)
    }
  }

  struct Cache: Hashable {
    var content = Snapshot()
    /// The reply to a list request, while it is in flight.
    var list: Snapshot?
    var isSynced = false
    var isWatching = false
  }

  struct Message: Hashable {
    /// Requests of a call that accepts any reply have this number.
    static let unnumbered = -1

    /// The message's route. It is empty for a plain message, holds the sender and receiver for a packet, and holds the
    /// role, identity, thread, service and target for a call.
    var link: [Int] = []
    /// The payload. Its third value, if any, is a counter.
    var values: [Int]
    /// The request number, which the reply also carries. It becomes 0 once no caller can be waiting for the reply.
    var number = 0
    /// The age of the connection: 0 if it is open, 1 for the most recently closed connection, and so on.
    var age = 0
    /// Whether this is a leased put whose sender has since crashed. It is set only if the store tracks lease holders.
    var isOrphan = false

    var service: Int { link[3] }
    var target: Int { link[4] }
    var connection: [Int] { link + [age] }
  }

  struct State: Hashable {
    var shared: [Int]
    var owner: Int?
    var processes: [[Process]] = []
    var network: [Message] = []
    var packets: [Message] = []
    /// The requests and replies in flight, indexed by service.
    var requests: [[Message]] = []
    var replies: [[Message]] = []
    var jobs: [Int] = []
    /// The entries for the store's two keys. In a store without a history, the two previous entries follow them.
    var entries: [Entry] = []
    var changes: [Change] = []
    /// The revision of the last change that the store no longer keeps.
    var compacted = 0
    /// The role, identity and thread that hold the lease of a key.
    var holders: [Int: [Int]] = [:]
    /// The clients' clocks, followed by the servers' clocks.
    var clocks: [Int] = []
    /// The faults that count against the budget.
    var faults: [Fault?: Int] = [:]

    var threads: [Thread] { processes.joined().flatMap(\.threads) }

    mutating func changeThreads(_ change: (inout Thread) -> Void) {
      processes.change { $0.change { $0.threads.change(change) } }
    }

    /// Applies a change to every request and reply, including the requests that handlers are processing.
    mutating func changeCalls(_ change: (inout Message) -> Void) {
      requests.change { $0.change(change) }
      replies.change { $0.change(change) }
      changeThreads { if $0.held != nil { change(&$0.held!) } }
    }

    mutating func reply(_ values: [Int], to request: Message) {
      guard request.number != 0 else { return }
      replies[request.service].append(Message(link: request.link, values: values, number: request.number))
    }

    /// Marks the matching requests as no longer awaited.
    mutating func abandon(where test: (Message) -> Bool) { changeCalls { if test($0) { $0.number = 0 } } }

    mutating func closeConnections(where test: (Message) -> Bool) {
      requests.change { $0.change { if test($0) { $0.age += 1 } } }
    }
  }
}

extension Array {
  fileprivate mutating func change(_ change: (inout Element) -> Void) {
    for index in indices { change(&self[index]) }
  }
}

extension PlainTransport {
  /// Sorts the messages into a canonical order.
  func arranged(_ messages: [Programs.Message]) -> [Programs.Message] {
    guard messages.count > 1 else { return messages }
    func key(_ message: Programs.Message) -> [Int] {
      message.connection + (isFIFO ? [] : [message.number, message.isOrphan ? 1 : 0] + message.values)
    }
    return (isGrowing ? Array(Set(messages)) : messages).sorted { key($0).lexicographicallyPrecedes(key($1)) }
  }

  /// The indices of the messages that can be received or lost.
  func deliverable(_ messages: [Programs.Message]) -> [Int] {
    messages.indices.filter { index in
      !messages[..<index].contains { isFIFO ? $0.connection == messages[index].connection : $0 == messages[index] }
    }
  }
}

/// Converts states to their canonical form.
extension Programs.Design {
  typealias State = Programs.State

  /// Applies a function to each counter of a state.
  func mapCounters(in state: inout State, _ change: (Int) -> Int) {
    guard features.contains(.counters) else { return }
    for index in Programs.Shared.counters where state.shared[index] >= 0 {
      state.shared[index] = change(state.shared[index])
    }
    for (role, processes) in state.processes.enumerated() {
      for (identity, process) in processes.enumerated() {
        state.processes[role][identity].locals[process.locals.count - 1] = change(process.locals.last!)
        guard roles[role].watches else { continue }
        state.processes[role][identity].cache.content.mapCounters(change)
        state.processes[role][identity].cache.list?.mapCounters(change)
      }
    }
    func map(_ message: inout Programs.Message) {
      if message.values.count > 2 { message.values[2] = change(message.values[2]) }
    }
    state.network.change(map)
    if hasStore { state.changeCalls(map) }
    state.entries.change { $0.version = change($0.version) }
    state.changes.change {
      $0.revision = change($0.revision)
      $0.old.version = change($0.old.version)
    }
    state.compacted = change(state.compacted)
  }

  /// The distinct counter values in a state, in ascending order. They always include 0, the value of `Counter()`.
  func counters(in state: State) -> [Int] {
    var copy = state
    var found = Set([0])
    mapCounters(in: &copy) { found.insert($0).memberAfterInsert }
    return found.sorted()
  }

  /// Replaces each counter with its rank, and applies the view.
  func canonical(_ state: State) -> State {
    var result = state
    let ranks = counters(in: state)
    mapCounters(in: &result) { ranks.firstIndex(of: $0)! }
    result.shared[Programs.Shared.time] %= 2
    if let network { result.network = network.transport.arranged(result.network) }
    if let packets { result.packets = packets.transport.arranged(result.packets) }
    return result
  }

  /// Renumbers requests and closed connections, and drops the messages that no process can receive.
  func tidied(_ state: State) -> State {
    guard !services.isEmpty else { return state }
    var result = state
    result.changeCalls {
      let thread = state.processes[$0.link[0]][$0.link[1]].threads[$0.link[2]]
      let isAnswered = thread.asked[$0.target, default: 0] > 0 && thread.stack.next!.call!.deduplicates
      if $0.number > 0 { $0.number = thread.awaited == $0.number && !isAnswered ? 1 : 0 }
    }
    result.changeThreads { $0.awaited = min($0.awaited, 1) }
    for (index, service) in services.enumerated() {
      let transport = service.channel.transport
      if let role = service.role { result.requests[index].removeAll { state.processes[role][$0.target].hasCrashed } }
      result.requests[index].change { request in
        guard request.age > 0 else { return }
        let newer = state.requests[index].filter { $0.link == request.link && 1...request.age ~= $0.age }
        request.age = transport.isFIFO ? Set(newer.map(\.age)).count : 0
      }
      result.requests[index] = transport.arranged(result.requests[index])
      result.replies[index] = transport.arranged(result.replies[index].filter { $0.number != 0 })
    }
    return result
  }

  /// All states that result from permuting the clients, including the state itself.
  func orbit(of state: State) -> [State] {
    var orders: [[Int]] = [[]]
    for _ in 0..<clients {
      orders = orders.flatMap { order in (0..<clients).filter { !order.contains($0) }.map { order + [$0] } }
    }

    return orders.map { order in
      var image = state
      image.owner = state.owner.map { order[$0] }
      for (old, new) in order.enumerated() {
        for role in roles.indices where roles[role].family == .client {
          image.processes[role][new] = state.processes[role][old]
        }
        if !state.clocks.isEmpty { image.clocks[new] = state.clocks[old] }
      }

      for index in state.packets.indices { image.packets[index].link = state.packets[index].link.map { order[$0] } }
      for (key, holder) in state.holders where roles[holder[0]].family == .client {
        image.holders[key]![1] = order[holder[1]]
      }
      image.changeCalls {
        if roles[$0.link[0]].family == .client { $0.link[1] = order[$0.link[1]] }
        if services[$0.service].target == .client { $0.link[4] = order[$0.target] }
      }

      func renamed<Value>(_ map: [Int: Value], of service: Int) -> [Int: Value] {
        guard !map.isEmpty, services[service].target == .client else { return map }
        return Dictionary(uniqueKeysWithValues: map.map { (order[$0], $1) })
      }

      image.changeThreads {
        guard let call = $0.stack.next?.call else { return }
        $0.asked = renamed($0.asked, of: call.service)
      }
      image.processes.change {
        $0.change { process in
          process.votes = renamed(process.votes, of: 0)
          guard loopsOverClients else { return }
          process.cursor = process.cursor.map { order[$0] }.sorted()
          process.current = process.current.map { order[$0] }
        }
      }

      return canonical(tidied(image))
    }
  }
}
