import DistCheck

/// Leader election on a bidirectional ring: a candidate must first beat its neighbours, then every processor within
/// distance 2, then 4, and so on.
///
/// The algorithm of Hirschberg and Sinclair (1980), as described in Baliukonis, "Leader Election in Asynchronous
/// Rings", 2025, in https://github.com/krzysztof-turowski/distributed-framework. We use the same message names.
///
/// A candidate sends its value up to `maxnum` hops in each direction. A processor with a larger value replies `no`.
/// Any other processor drops out of the election and forwards the message, or replies `ok` if it is the last hop.
/// After receiving `ok` from both sides, the candidate doubles `maxnum`. It wins when its value travels all the way
/// round the ring.
///
/// A candidate that probes to distance `maxnum` has already beaten every processor within half that distance. Few
/// candidates remain by the time messages travel far, so the algorithm needs only O(n log n) messages.
///
/// Assumptions: values are unique, messages are not lost, and processors do not fail. Messages may overtake each other.
/// All processors are candidates. The state space is finite without any extra bounds.
struct HirschbergSinclair<let processors: Int>: Specification {
  var transport = Transport.unordered
  /// Whether no two processors have the same value.
  var valuesAreUnique = true

  enum Processors {}
  typealias Processor = ID<Processors, processors>
  typealias Value = Bounded<1, processors>
  typealias Distance = Bounded<1, 8>
  enum Status: Enumeration { case candidate, lost, won }
  enum Message: Equatable {
    /// A value and its remaining hop count.
    case from(Value, Distance)
    case ok(Value), no(Value)
  }

  struct State: BitwiseCopyable {
    var myvalue: Processor.Map<Value>
    var status = Processor.Map<Status>(.candidate)
    var maxnum = Processor.Map<Distance>(1)
    /// The candidates that have received one `ok` and are waiting for the second.
    var halfway = Processor.Set()
    var network: Network<10, Packet<Processor, Message>>
    /// How many messages have been sent.
    @Ghost var sent: Bounded<0, 99> = 0

    func hasRefusal(for p: Processor) -> Bool { network.contains { $0.body == .no(myvalue[p]) } }
    mutating func send(_ message: Message, from p: Processor, to q: Processor) {
      network.send(message, from: p, to: q)
      sent += 1
    }
    mutating func sendboth(_ p: Processor) {
      send(.from(myvalue[p], maxnum[p]), from: p, to: p.next)
      send(.from(myvalue[p], maxnum[p]), from: p, to: p.previous)
    }
    /// Forwards a message in the direction in which the packet was travelling.
    mutating func sendpass(_ message: Message, _ packet: Packet<Processor, Message>) {
      let p = packet.to
      send(message, from: p, to: packet.from == p.previous ? p.next : p.previous)
    }
  }

  /// The values can be in any order. A ring has no beginning, so we can assume that processor 0 has the largest.
  var initial: Initial<State> {
    for values in Processor.Map<Value>.allValues
    where values[0] == .max && (!valuesAreUnique || Value.all.allSatisfy { values.contains($0) }) {
      var s = State(myvalue: values, network: Network(transport))
      for p in Processor.all { s.sendboth(p) }
      s
    }
  }

  var actions: Actions<State> {
    On("From", \.network, Message.from, fairness: .weak) { s, packet, value, distance in
      let p = packet.to
      if value == s.myvalue[p] {
        s.status[p] = .won
      } else if value < s.myvalue[p] {
        s.send(.no(value), from: p, to: packet.from)
      } else {
        s.status[p] = .lost
        s.halfway.remove(p)
        if distance > 1 {
          s.sendpass(.from(value, distance - 1), packet)
        } else {
          s.send(.ok(value), from: p, to: packet.from)
        }
      }
    }
    On("Ok", \.network, Message.ok, fairness: .weak) { s, packet, value in
      let p = packet.to
      if value != s.myvalue[p] {
        s.sendpass(.ok(value), packet)
      } else if s.status[p] == .candidate {
        if s.halfway.contains(p) {
          s.halfway.remove(p)
          s.maxnum[p] = Distance(2 * s.maxnum[p])
          s.sendboth(p)
        } else {
          s.halfway.insert(p)
        }
      }
    }
    On("No", \.network, Message.no, fairness: .weak) { s, packet, value in
      let p = packet.to
      if value != s.myvalue[p] {
        s.sendpass(.no(value), packet)
      } else {
        s.status[p] = .lost
        s.halfway.remove(p)
      }
    }
    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> {
    Always("one winner") { s in s.status.count { $0 == .won } <= 1 }
    Always("the largest wins") { s in Processor.all.allSatisfy { p in s.status[p] != .won || s.myvalue[p] == .max } }
    Step("a refusal travels until its candidate has lost") { s, t in
      Processor.all.allSatisfy { p in t.status[p] == .lost || !s.hasRefusal(for: p) || t.hasRefusal(for: p) }
    }
    Always("whoever sends ok has lost") { s in
      s.network.allSatisfy { m in if case .ok = m.body { s.status[m.from] == .lost } else { true } }
    }
    Eventually("somebody wins, and all others lose") { s in s.status.contains(.won) && !s.status.contains(.candidate) }
    Always("O(n log n) messages") { s in s.sent <= mostMessages }
    Sometimes("that many") { s in s.sent == mostMessages }
  }

  /// A candidate causes at most 4 messages for each step of `maxnum`, and only one in `maxnum / 2 + 1` processors is
  /// still a candidate. The winner's last messages go around the ring, and are not answered.
  var mostMessages: Int {
    var sum = 2 * processors
    var maxnum = 1
    while maxnum < processors {
      sum += 4 * maxnum * (processors / (maxnum / 2 + 1))
      maxnum *= 2
    }
    return sum
  }

  /// The system stops when the election ends.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("three processors", HirschbergSinclair<3>())
      .expects(.holds, distinctStates: 7_776, generatedStates: 33_050, depth: 27)
    Model("four processors", HirschbergSinclair<4>())
    // Each processor mistakes the other's message for its own.
    Model("processors have the same value", HirschbergSinclair<3>(valuesAreUnique: false)).refutes("one winner")
    // The last candidate waits for an answer forever.
    Model("a message is lost", HirschbergSinclair<3>(transport: .unordered.losing)).faults([.loss: 1])
      .refutes("somebody wins, and all others lose")
  }
}
