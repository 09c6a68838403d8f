extension Programs {
  /// Something that a thread still has to do.
  enum Frame: Hashable {
    case run(Instruction)
    /// The end of a round of a loop, or of a procedure.
    case end(Instruction)
  }

  struct Thread: Hashable {
    /// The continuation; the last frame comes first. Between steps it is empty, or it ends with a step or an `Either`.
    var stack: [Frame] = []
    /// How many requests the current call has sent.
    var attempt = 0
    /// The number of the request whose reply the thread waits for, or 0.
    var awaited = 0
  }

  struct Process: Hashable {
    var locals: [Int]
    var threads: [Thread]
    var hasCrashed = false

    var isDone: Bool { !hasCrashed && threads.allSatisfy(\.stack.isEmpty) }
  }

  struct Message: Hashable {
    /// Requests of a call that accepts any reply have this number.
    static let unnumbered = -1

    /// Empty for a plain message; sender and receiver for a packet; role, identity and thread for a service.
    var link: [Int] = []
    var values: [Int]
    /// The number of a request, which its reply repeats. It is 0 once nobody can wait for it.
    var number = 0
  }

  struct State: Hashable {
    var shared: [Int]
    var owner: Int?
    var processes: [[Process]] = []
    var network: [Message] = []
    var packets: [Message] = []
    var requests: [Message] = []
    var replies: [Message] = []
    /// Those of the clients, then those of the servers.
    var clocks: [Int] = []
    /// The faults that count against the budget.
    var faults: [Fault?: Int] = [:]
  }
}

extension PlainTransport {
  /// The messages in one order for all lists that mean the same.
  func arranged(_ messages: [Programs.Message]) -> [Programs.Message] {
    guard messages.count > 1 else { return messages }
    func key(_ message: Programs.Message) -> [Int] { message.link + (isFIFO ? [] : [message.number] + message.values) }
    return (isGrowing ? Array(Set(messages)) : messages).sorted { key($0).lexicographicallyPrecedes(key($1)) }
  }

  /// The indices of the messages that can be received or lost.
  func deliverable(_ messages: [Programs.Message]) -> [Int] {
    messages.indices.filter { index in
      !messages[..<index].contains { isFIFO ? $0.link == messages[index].link : $0 == messages[index] }
    }
  }
}

/// Canonical forms.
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
      }
    }
    for (index, message) in state.network.enumerated() where message.values.count == 3 {
      state.network[index].values[2] = change(message.values[2])
    }
  }

  /// The counters of a state and `Counter()`, in their order.
  func counters(in state: State) -> [Int] {
    var (copy, found) = (state, Set([0]))
    mapCounters(in: &copy) { found.insert($0).memberAfterInsert }
    return found.sorted()
  }

  /// The state with ranks for counters, the view applied, requests renumbered, and replies for nobody dropped.
  func canonical(_ state: State) -> State {
    var result = state
    let ranks = counters(in: state)
    mapCounters(in: &result) { ranks.firstIndex(of: $0)! }
    result.shared[Programs.Shared.time] %= 2
    if let network { result.network = network.transport.arranged(result.network) }
    if let packets { result.packets = packets.transport.arranged(result.packets) }
    guard let service else { return result }
    func renumbered(_ message: Programs.Message) -> Programs.Message {
      guard message.number > 0 else { return message }
      let thread = state.processes[message.link[0]][message.link[1]].threads[message.link[2]]
      return Programs.Message(
        link: message.link, values: message.values, number: thread.awaited == message.number ? 1 : 0)
    }
    result.requests = service.transport.arranged(state.requests.map(renumbered))
    result.replies = service.transport.arranged(state.replies.map(renumbered).filter { $0.number != 0 })
    for (role, processes) in state.processes.enumerated() {
      for (identity, process) in processes.enumerated() {
        for (index, thread) in process.threads.enumerated() where thread.awaited > 1 {
          result.processes[role][identity].threads[index].awaited = 1
        }
      }
    }
    return result
  }

  /// The states that differ from a state by an exchange of clients, and the state itself.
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
      for list in [\State.requests, \State.replies] where roles[0].family == .client {
        for (index, message) in state[keyPath: list].enumerated() {
          image[keyPath: list][index].link[1] = order[message.link[1]]
        }
      }
      return canonical(image)
    }
  }
}
