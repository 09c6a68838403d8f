import DistCheck

/// Causal broadcast: nobody sees an answer before its question.
///
/// The CBCAST protocol of Birman, Schiper and Stephenson (1991), as described in Birman, "A History of the Virtual
/// Synchrony Replication Model". Here the group's membership is fixed. VT stands for vector timestamp.
///
/// A message may depend causally on every message that its sender has already delivered. It therefore carries the
/// sender's vector timestamp, which counts the messages delivered from each process. The receiver holds the message
/// back until it has delivered at least as many messages from each process.
///
/// FIFO channels, such as TCP connections, are not enough. Suppose that process 0 asks a question and process 1 answers
/// it. Process 2 may receive the answer first, even though each channel has carried only one message.
///
/// Assumptions: messages are never lost, but can be reordered arbitrarily, and one model also duplicates them. A
/// message that is held back simply stays in the network. Process failures are not modelled; see ``VirtualSynchrony``.
/// Only the number of messages is bounded.
struct CausalBroadcast<let processes: Int, let messages: Int>: Specification {
  /// Whether a receiver waits for every message that the sender had delivered. Otherwise it waits only for earlier
  /// messages from the same sender, as with FIFO channels.
  var waitsForOthers = true
  var transport = Transport.unordered

  enum Processes {}
  typealias Process = ID<Processes, processes>
  typealias VectorTime = Process.VectorClock<messages>
  enum Messages {}
  /// Messages are numbered in the order in which they are sent.
  typealias Message = ID<Messages, messages>

  struct Timestamped: Equatable {
    var message: Message
    var VT: VectorTime
  }

  struct State: BitwiseCopyable {
    /// The number of messages that each process has delivered from each sender, including itself.
    var VT = Process.Map<VectorTime>(VectorTime())
    var network: Network<6, Packet<Process, Timestamped>>

    // The messages that each process has delivered. Only the properties read this.
    var delivered = Process.Map<Message.Set>([])
    /// For each message, the messages that its sender had delivered before sending it.
    var past = Message.Map<Message.Set>([])
    var sent: Bounded<0, messages> = 0
    @Ghost var deliveries = Process.Map<Int>(0)

    /// Whether all earlier messages from the same sender have been delivered.
    func isNext(_ m: Packet<Process, Timestamped>) -> Bool { m.body.VT[m.from] == VT[m.to][m.from] + 1 }
    /// Whether the receiver has delivered all messages from other processes that the sender had delivered.
    func hasPast(_ m: Packet<Process, Timestamped>) -> Bool {
      Process.all.allSatisfy { k in k == m.from || m.body.VT[k] <= VT[m.to][k] }
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  var actions: Actions<State> {
    // A process delivers its own messages at once.
    Action("Send", for: Process.self) { s, p in
      s.sent < .max
    } then: { s, p in
      let message = Message(s.sent.value)
      s.sent += 1
      s.past[message] = s.delivered[p]
      s.delivered[p].insert(message)
      s.deliveries[p] += 1
      s.VT[p].tick(p)
      s.network.broadcast(Timestamped(message: message, VT: s.VT[p]), from: p)
    }
    Action("Deliver", receiving: \.network, fairness: .weak.each) { s, m in
      s.isNext(m) && (!waitsForOthers || s.hasPast(m))
    } then: { s, m in
      s.VT[m.to].tick(m.from)
      s.delivered[m.to].insert(m.body.message)
      s.deliveries[m.to] += 1
    }
    if transport.duplicates {
      // The vector also identifies duplicates.
      Action("Discard", receiving: \.network, fairness: .weak.each) { s, m in
        m.body.VT[m.from] <= s.VT[m.to][m.from]
      } then: { _, _ in
      }
    }
    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> {
    Always("no answer comes before its question") { s in
      s.delivered.allSatisfy { delivered in delivered.allSatisfy { m in s.past[m].isSubset(of: delivered) } }
    }
    Always("a message waits only for its past") { s in
      s.network.allSatisfy { m in
        let delivered = s.delivered[m.to]
        let message = m.body.message
        return delivered.contains(message) || !s.past[message].isSubset(of: delivered) || s.isNext(m) && s.hasPast(m)
      }
    }
    Always("no message is delivered twice") { s in
      Process.all.allSatisfy { p in s.deliveries[p] == s.delivered[p].count }
    }
    EventuallyAlways("no message is delayed for ever") { s in s.network.isEmpty }
    EventuallyAlways("everybody delivers everything") { s in s.delivered.allSatisfy { $0.count == s.sent } }
    Sometimes("an answer is delayed") { s in s.network.contains { m in s.isNext(m) && !s.hasPast(m) } }
  }

  func mayStop(_ s: State) -> Bool { s.sent == .max }

  static var models: Models {
    // The counts match those of causal-broadcast.py, an independent search that does not use vector timestamps.
    Model("causal order", CausalBroadcast<3, 3>())
      .expects(.holds, distinctStates: 2_285, generatedStates: 5_617, depth: 10)
    Model("FIFO order", CausalBroadcast<3, 3>(waitsForOthers: false))
      .expects(.violates("no answer comes before its question"))
    // Everything that follows the lost message waits for it.
    Model("a message is lost", CausalBroadcast<3, 3>(transport: .unordered.losing)).faults([.loss: 1])
      .refutes("no message is delayed for ever")
    Model("a message arrives twice", CausalBroadcast<3, 3>(transport: .unordered.duplicating)).faults([.duplication: 1])
  }
}
