import DistCheck
import TestSupport
import Testing

/// Tests networks with every transport, in isolation and in small specifications whose states can be counted by hand.
@Suite(.timed) struct NetworkTests {
  enum Body: Hashable {
    case ping(UInt8)
    case stop
  }
  typealias Message = Packet<Three, Body>
  typealias Net = Network<6, Message>

  static let transports: [Transport] = [
    .growing, .growing.losing, .unordered, .unordered.losing, .unordered.duplicating, .unordered.losing.duplicating,
    .fifo, .fifo.losing, .fifo.duplicating, .fifo.losing.duplicating,
  ]

  // MARK: In isolation

  /// A reference network: a list of messages in the order in which they were sent.
  private struct Reference {
    var messages: [(from: Int, to: Int, body: Body)] = []
    let transport: Transport

    mutating func send(_ message: (from: Int, to: Int, body: Body)) {
      if transport.isGrowing && messages.contains(where: { $0 == message }) { return }
      messages.append(message)
    }

    /// The messages, sorted if the network is unordered, and grouped by link otherwise.
    var canonical: [String] {
      func key(_ message: (from: Int, to: Int, body: Body)) -> String { "\(message.from) \(message.to)" }
      if transport.isFIFO {
        return Set(messages.map(key)).sorted().flatMap { link in
          messages.filter { key($0) == link }.map { "\(link) \($0.body)" }
        }
      }
      return messages.map { "\(key($0)) \($0.body)" }.sorted()
    }

    var deliverable: Set<String> {
      var seen: Set<String> = []
      return Set(
        messages.filter { !transport.isFIFO || seen.insert("\($0.from) \($0.to)").inserted }
          .map { "\($0.from) \($0.to) \($0.body)" })
    }
  }

  @Test(arguments: transports.indices) func likeArrays(index: Int) {
    let transport = Self.transports[index]
    var generator = SplitMix64(seed: index)
    var network = Net(transport)
    var reference = Reference(transport: transport)
    var seen: [[String]: [UInt8]] = [:]
    for _ in 0..<Scale.size(small: 600, ci: 2000) {
      let from = Int.random(in: 0...2, using: &generator)
      let to = Int.random(in: 0...2, using: &generator)
      let body = Bool.random(using: &generator) ? Body.stop : .ping(UInt8.random(in: 0...1, using: &generator))
      let message = Message(from: Three(from), to: Three(to), body)
      switch Int.random(in: 0...9, using: &generator) {
      case 0...5:
        guard reference.messages.count < 6 else { continue }
        network.send(body, from: Three(from), to: Three(to))
        reference.send((from, to, body))
      case 6...8:
        guard let place = reference.messages.firstIndex(where: { $0 == (from, to, body) }) else { continue }
        network.remove(message)
        reference.messages.remove(at: place)
      default:
        network.removeAll { $0.to == Three(to) }
        reference.messages.removeAll { $0.to == to }
      }
      let canonical = reference.canonical
      #expect(network.count == canonical.count && network.isEmpty == canonical.isEmpty, "transport \(index)")
      #expect(network.contains(message) == reference.messages.contains { $0 == (from, to, body) }, "transport \(index)")
      #expect(network.count { $0.body == body } == reference.messages.count { $0.body == body }, "transport \(index)")
      #expect(
        network.allSatisfy { $0.from == Three(from) } == reference.messages.allSatisfy { $0.from == from },
        "transport \(index)")
      let choices = (0..<network.choiceCount).compactMap { network.choice(at: $0) }
        .map { "\($0.from.index) \($0.to.index) \($0.body)" }
      #expect(Set(choices) == reference.deliverable && choices.count == Set(choices).count, "transport \(index)")
      let known = seen.updateValue(bytes(of: network), forKey: canonical)
      #expect(known == nil || known == bytes(of: network), "transport \(index)")
    }
    #expect(Set(seen.values).count == seen.count, "transport \(index)")
    #expect(network.transport == transport)
  }

  @Test func broadcast() throws {
    var network = Net(.unordered)
    network.broadcast(.stop, from: 1)
    #expect(network.count == 2)
    #expect(network.contains(Message(from: 1, to: 0, .stop)) && network.contains(Message(from: 1, to: 2, .stop)))
    #expect(!network.contains(Message(from: 1, to: 1, .stop)))
    #expect(try text(network) == "{n1→n0 stop, n1→n2 stop}")
    #expect(try text(Message(from: 2, to: 0, .ping(7))) == "n2→n0 ping(7)")
  }

  @Test func faults() {
    for transport in Self.transports {
      expectFault("a network of capacity 2 is full") {
        var network = Network<2, Message>(transport)
        for k: UInt8 in 0..<3 { network.send(.ping(k), from: 0, to: 1) }
      }
      expectFault("cannot remove a message that is not in the network") {
        var network = Network<2, Message>(transport)
        network.send(.stop, from: 0, to: 1)
        network.remove(Message(from: 1, to: 0, .stop))
      }
    }
  }

  @Test func printingOfTransports() throws {
    #expect(
      try Self.transports.map(text) == [
        "growing", "growing.losing", "unordered", "unordered.losing", "unordered.duplicating",
        "unordered.losing.duplicating", "fifo", "fifo.losing", "fifo.duplicating", "fifo.losing.duplicating",
      ])
  }

  // MARK: In specifications

  struct Number: NetworkMessage, Equatable {
    var value: UInt8
    var link: Int { 0 }
  }

  struct State: BitwiseCopyable {
    var network: Network<4, Number>
    var received: Log<3, UInt8>
  }

  /// Receives the messages that are initially in flight into a log of at most three entries.
  private func receiver(
    _ transport: Transport, sending values: [UInt8],
    @PropertiesBuilder<State> properties: () -> Properties<State> = { [] }
  ) -> Sketch<State> {
    var network = Network<4, Number>(transport)
    for value in values { network.send(Number(value: value)) }
    return Sketch(
      State(network: network, received: Log()),
      actions: {
        Action("Receive", receiving: \.network) { s, _ in
          !s.received.isFull
        } then: { s, message in
          s.received.append(message.value)
        }
        Action("Lose", losing: \.network)
      }, properties: properties)
  }

  private func counts(_ transport: Transport, sending values: [UInt8]) throws -> [Int] {
    let result = try check(receiver(transport, sending: values))
    return [result.distinctStates, result.generatedStates, result.depth]
  }

  @Test func fifoKeepsTheOrder() throws {
    #expect(try counts(.fifo, sending: [2, 1, 2]) == [4, 4, 4])
    let order = receiver(.fifo, sending: [3, 1, 2]) {
      Always("in order") { s in
        (s.received.count < 1 || s.received[1] == 3) && (s.received.count < 2 || s.received[2] == 1)
          && (s.received.count < 3 || s.received[3] == 2)
      }
    }
    #expect(try check(order).holds)
  }

  /// There is one state for each prefix of a permutation of the messages.
  @Test func unorderedDeliversEachOnce() throws {
    #expect(try counts(.unordered, sending: [1, 2, 3]) == [1 + 3 + 6 + 6, 1 + 3 + 6 + 6, 4])
    // Identical messages count as one choice. The logs are the sequences with at most two 1s and one 2.
    #expect(try counts(.unordered, sending: [1, 1, 2]) == [1 + 2 + 3 + 3, 1 + 2 + 3 + 3, 4])
  }

  /// No message is ever removed, so the log can be any word of at most three letters.
  @Test func growingNeverRemoves() throws {
    #expect(try counts(.growing, sending: [1, 2, 1]) == [1 + 2 + 4 + 8, 1 + 2 + 4 + 8, 4])
    let kept = receiver(.growing, sending: [1, 2]) {
      Always("both are there") { s in s.network.count == 2 }
    }
    #expect(try check(kept).holds)
    // Duplication adds nothing, because the message is still in the network.
    #expect(try check(receiver(.growing.duplicating, sending: [1, 2])).distinctStates == 15)
  }

  @Test func losing() throws {
    // Each of a and b is in flight, lost, or received. If both are received, there are two possible orders.
    #expect(try counts(.unordered.losing, sending: [1, 2]) == [10, 1 + 4 + 4 * 2, 3])
    // Zero, one or two messages have left the queue, and each was received or lost: 1 + 2 + 4 states.
    #expect(try counts(.fifo.losing, sending: [1, 2]) == [7, 7, 3])
    // The only message has been received 0 to 3 times, and is either still in flight or lost.
    #expect(try counts(.growing.losing, sending: [1]) == [8, 1 + 3 + 4, 5])
  }

  @Test func duplicating() throws {
    // The message is still in flight after 0 to 3 deliveries, or gone after 1 to 3.
    #expect(try counts(.unordered.duplicating, sending: [1]) == [7, 1 + 2 * 3, 4])
    #expect(try counts(.fifo.duplicating, sending: [1]) == [7, 1 + 2 * 3, 4])
    // The log has i ones followed by j twos, where i + j <= 3. With the queue [1, 2], j is 0 (4 states). With the queue
    // [2], i >= 1 (6 states). With an empty queue, i >= 1 and j >= 1 (3 states).
    #expect(try counts(.fifo.duplicating, sending: [1, 2]).first == 4 + 6 + 3)
  }

  @Test func duplicatingAndLosing() throws {
    // The message has been received 0 to 3 times, and is either still in flight or gone.
    #expect(try counts(.unordered.losing.duplicating, sending: [1]) == [8, 1 + 2 * 3 + 4, 4])
  }

  @Test func traceNamesTheMessage() throws {
    let system = receiver(.unordered.losing.duplicating, sending: [5]) {
      Always("not twice, then lost") { s in !(s.received.count == 2 && s.network.isEmpty) }
    }
    let titles = try #require(try check(system).counterexample).steps.map(\.title)
    #expect(titles == ["Initial state", "Receive((value: 5), and it stays)", "Receive(value: 5)"])
  }

  /// An ordered network prints one sequence of messages for each link.
  @Test func printing() throws {
    var network = Network<4, Packet<Three, Body>>(.fifo)
    #expect(try text(network) == "[]")
    network.send(.stop, from: 2, to: 0)
    network.send(.stop, from: 0, to: 1)
    #expect(try text(network) == "n0 → n1: [stop], n2 → n0: [stop]")
    network.send(.ping(1), from: 0, to: 1)
    #expect(try text(network) == "n0 → n1: [stop, ping(1)], n2 → n0: [stop]")
    // A single link is shown as a plain list.
    var plain = Network<4, Number>(.fifo)
    plain.send(Number(value: 2))
    plain.send(Number(value: 1))
    #expect(try text(plain) == "[(value: 2), (value: 1)]")
  }

  /// Messages are ordered within a link, but not across links.
  @Test func links() throws {
    struct State: BitwiseCopyable {
      var network: Network<4, Packet<Three, UInt8>>
      var received: Log<4, UInt8>
    }
    var network = Network<4, Packet<Three, UInt8>>(.fifo)
    for (value, to) in [(1, 1), (2, 1), (3, 2), (4, 2)] as [(UInt8, Three)] { network.send(value, from: 0, to: to) }
    let system = Sketch(State(network: network, received: Log())) {
      Action("Receive", receiving: \.network) { _, _ in
        true
      } then: { s, packet in
        s.received.append(packet.body)
      }
    } properties: {
      Always("in order") { s in
        let received = s.received
        func place(_ value: UInt8) -> Int {
          (1...4).first { received.contains(index: $0) && received[$0] == value } ?? 5
        }
        return place(1) <= place(2) && place(3) <= place(4)
      }
    }
    let result = try check(system)
    // Two links with two messages each have 1 + 2 + 4 + 6 + 6 interleaved prefixes, counted by length.
    #expect(result.holds && result.distinctStates == 19 && result.generatedStates == 19)
  }

  /// A guard can return the content that it extracts from a message.
  @Test func receivingWithContent() throws {
    struct State: BitwiseCopyable {
      var network: Network<3, Message>
      var sum: UInt8 = 0
    }
    var network = Network<3, Message>(.unordered)
    network.send(.ping(3), from: 0, to: 1)
    network.send(.ping(4), from: 0, to: 1)
    network.send(.stop, from: 0, to: 1)
    let system = Sketch(State(network: network)) {
      Action("Ping", receiving: \.network) { _, m -> UInt8? in
        if case .ping(let number) = m.body { number } else { nil }
      } then: { s, m, number in
        s.sum += number
        s.network.send(.stop, from: m.to, to: m.from)
      }
    } properties: {
      Sometimes("all pings") { s in s.sum == 7 && s.network.count == 3 }
    }
    let result = try check(system)
    #expect(result.holds && result.distinctStates == 4 && result.generatedStates == 5)
  }
}
