import DistCheck

/// Delivery over a network that loses messages: at most once, at least once, exactly once.
///
/// The three guarantees are as described in Kleppmann's lecture notes "Distributed Systems", section 5.1.
///
/// Sending each message only once gives at-most-once delivery, and retransmitting it until it is acknowledged gives
/// at-least-once delivery. For exactly-once delivery, the receiver must also record which messages it has processed, in
/// the same transaction that applies their effects.
///
/// A receiver cannot remember every message forever, so ours keeps a window of the most recent sequence numbers.
/// Suppose that the sender can have n messages outstanding. Between two copies of a message, the receiver may process
/// n − 1 older and n − 1 newer messages, so the window must hold 2n − 1 numbers. If the network reorders messages, no
/// window is large enough.
///
/// An attacker on the wire can replay and forge messages. An authentication code stops forgeries, but a replayed
/// message has a valid code. The receiver must therefore also reject sequence numbers that are too old for its window,
/// as DTLS does.
///
/// Assumptions: acknowledgements can be delayed arbitrarily. A lost acknowledgement is equivalent to a delayed one,
/// because the next retransmission is acknowledged again. Authentication codes and acknowledgements cannot be forged.
/// There are four messages, with at most three copies in flight.
struct MessageDelivery: Specification {
  enum Moment: Enumeration { case before, together, after }

  var repeats = true
  /// The size of the send window, which starts at the first unacknowledged message.
  var outstanding = 2
  /// How many numbers the receiver remembers.
  var window = 3
  /// When the receiver records a sequence number: before it processes the message, in the same transaction, or after
  /// it.
  var writesDown = Moment.together
  var transport = Transport.fifo.losing
  var hasAttacker = false
  var checksCode = true
  var refusesOld = false

  typealias Number = Bounded<1, 4>
  struct Message: NetworkMessage {
    var number: Number, hasValidCode = true
    var link: Int { 0 }
  }

  struct State: BitwiseCopyable {
    // The sender's state.
    var sent = Subset<Number>()
    var acknowledged = Subset<Number>()

    var network: Network<3, Message>

    // The receiver's state.
    var remembered = Queue<5, Number>()
    var processed = Subset<Number>()
    var processedTwice = Subset<Number>()

    mutating func remember(_ n: Number, window: Int) {
      remembered.enqueue(n)
      if remembered.count > window { _ = remembered.dequeue() }
    }

    mutating func process(_ n: Number) {
      if processed.contains(n) { processedTwice.insert(n) }
      processed.insert(n)
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  var actions: Actions<State> {
    /// Messages can be sent in any order, but message n must wait until all up to n - outstanding are acknowledged.
    Action("Send", for: Number.self) { s, n in
      !s.acknowledged.contains(n) && (repeats || !s.sent.contains(n)) && !s.network.isFull
        && Number.all.allSatisfy { m in m > n - outstanding || s.acknowledged.contains(m) }
    } then: { s, n in
      s.sent.insert(n)
      s.network.send(Message(number: n))
    }.by("sender")
    Action("Receive", receiving: \.network) { s, message in
      if checksCode && !message.hasValidCode { return }
      if refusesOld && s.remembered.contains(where: { $0 >= message.number + outstanding }) { return }
      if s.remembered.contains(message.number) { return }
      s.remember(message.number, window: window)
      s.process(message.number)
    }.by("receiver")
    Action("Acknowledge", for: Number.self) { s, n in
      s.processed.contains(n) && !s.acknowledged.contains(n)
    } then: { s, n in
      s.acknowledged.insert(n)
    }

    Action("Lose", losing: \.network)
    if hasAttacker {
      Action("Replay", for: Number.self, fault: .replay) { s, n in
        s.sent.contains(n) && !s.network.isFull
      } then: { s, n in
        s.network.send(Message(number: n))
      }.by("attacker")
      Action("Forge", for: Number.self, fault: .forgery) { s, _ in
        !s.network.isFull
      } then: { s, n in
        s.network.send(Message(number: n, hasValidCode: false))
      }.by("attacker")
    }
    /// The receiver crashes halfway through a message, and restarts.
    Action("Crash", receiving: \.network, fault: .crash) { s, message in
      !s.remembered.contains(message.number)
    } then: { s, message in
      switch writesDown {
      case .before: s.remember(message.number, window: window)
      case .together: break
      case .after: s.process(message.number)
      }
    }
  }

  var properties: Properties<State> {
    Always("at most once") { s in s.processedTwice.isEmpty }
    Always("the receiver's memory is bounded") { s in s.remembered.count <= window }
    AlwaysPossible("at least once") { s in s.processed == .all }
    if repeats { AlwaysPossible("the sender can stop repeating") { s in s.acknowledged == s.processed } }
    if hasAttacker { Always("only what was sent is processed") { s in s.processed.isSubset(of: s.sent) } }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    // Without retransmission, each message is delivered at most once.
    Model("sent once, nothing is lost", MessageDelivery(repeats: false, window: 0)).faults(.none)
    Model("sent once, a message is lost", MessageDelivery(repeats: false, window: 0)).faults([.loss: 1])
      .expects(.violates("at least once"))
    Model("repeated, nothing is remembered", MessageDelivery(window: 0)).expects(.violates("at most once"))

    Model("repeated and remembered", MessageDelivery())
      .expects(.holds, distinctStates: 1_122, generatedStates: 3_863, depth: 16)
    Model("the number is written down after the effect", MessageDelivery(writesDown: .after))
      .expects(.violates("at most once"))
    Model("the number is written down before the effect", MessageDelivery(writesDown: .before))
      .expects(.violates("at least once"))

    Model("one message at a time, a window of one", MessageDelivery(outstanding: 1, window: 1))
    // An old copy is processed again, because the window would need to hold three numbers.
    Model("two messages at a time, a window of two", MessageDelivery(window: 2)).expects(.violates("at most once"))
    Model("copies overtake each other", MessageDelivery(transport: .unordered.losing))
      .expects(.violates("at most once"))
    Model("copies overtake each other, all is remembered", MessageDelivery(window: 4, transport: .unordered.losing))
      .expects(.holds, distinctStates: 1_631, generatedStates: 8_026, depth: 16)

    Model("an attacker", MessageDelivery(hasAttacker: true, refusesOld: true))
    Model("a replay", MessageDelivery(hasAttacker: true)).refutes("at most once")
    Model("a forgery", MessageDelivery(hasAttacker: true, checksCode: false)).refutes("only what was sent is processed")
  }
}
