import DistCheck

/// The alternating bit protocol sends values one at a time over a lossy channel. One bit distinguishes a new value from
/// a retransmission.
///
/// The protocol of Bartlett, Scantlebury and Wilkinson (1969), as specified in Lamport's TLA+ module `AlternatingBit`.
/// We use the same actions and names.
///
/// Assumptions: messages and acknowledgements can be lost, but not duplicated, altered or reordered. If the receiver
/// keeps trying, some message eventually gets through. A state constraint bounds the number of messages in flight.
///
/// - `limit`: the number of messages, or acknowledgements, in flight at which the constraint cuts off the search.
struct AlternatingBit<let values: Int, let limit: Int>: Specification {
  enum Data {}
  typealias Datum = ID<Data, values>
  enum Bit: Enumeration {
    case zero, one
    var other: Bit { self == .zero ? .one : .zero }
  }
  struct Message: BitwiseCopyable {
    var bit: Bit
    var value: Datum
  }
  /// A position in a channel.
  typealias Place = Bounded<0, limit>

  /// Whether messages arrive in the order in which they were sent.
  var keepsOrder = true

  struct State: BitwiseCopyable {
    var msgQ = Queue<limit, Message>()
    var ackQ = Queue<limit, Bit>()
    /// The bit of the value that was sent last.
    var sBit: Bit
    /// The bit that was acknowledged last.
    var sAck: Bit
    /// The bit of the value that was received last.
    var rBit: Bit
    var sent: Datum
    var rcvd: Datum

    var isAcknowledged: Bool { sAck == sBit }
  }

  var initial: Initial<State> {
    for bit in Bit.all {
      for sent in Datum.all {
        for rcvd in Datum.all {
          State(sBit: bit, sAck: bit, rBit: bit, sent: sent, rcvd: rcvd)
        }
      }
    }
  }

  func removing<T>(_ place: Place, from queue: Queue<limit, T>) -> Queue<limit, T> {
    var rest = Queue<limit, T>()
    for k in 0..<queue.count where k != place { rest.enqueue(queue[k]) }
    return rest
  }

  var actions: Actions<State> {
    Action("SndNewValue", for: Datum.self) { s, _ in
      s.isAcknowledged
    } then: { s, d in
      s.sent = d
      s.sBit = s.sBit.other
      s.msgQ.enqueue(Message(bit: s.sBit, value: d))
    }
    Action("ReSndMsg", fairness: .weak) { s in
      !s.isAcknowledged
    } then: { s in
      s.msgQ.enqueue(Message(bit: s.sBit, value: s.sent))
    }
    Action("RcvMsg", for: Place.self, fairness: .strong) { s, k in
      k < s.msgQ.count && (k == 0 || !keepsOrder)
    } then: { s, k in
      let message = s.msgQ[k.value]
      s.msgQ = removing(k, from: s.msgQ)
      s.rBit = message.bit
      s.rcvd = message.value
    }
    Action("SndAck", fairness: .weak) { s in s.ackQ.enqueue(s.rBit) }
    Action("RcvAck", fairness: .strong) { s in
      !s.ackQ.isEmpty
    } then: { s in
      s.sAck = s.ackQ.dequeue()
    }
    Action("LoseMsg", for: Place.self) { s, k in
      k < s.msgQ.count
    } then: { s, k in
      s.msgQ = removing(k, from: s.msgQ)
    }
    Action("LoseAck", for: Place.self) { s, k in
      k < s.ackQ.count
    } then: { s, k in
      s.ackQ = removing(k, from: s.ackQ)
    }
  }

  /// These properties follow the TLA+ module `ABCorrectness`, which describes the protocol without channels.
  var properties: Properties<State> {
    Step("nothing new before the last is acknowledged") { before, after in
      before.sBit == after.sBit && before.sent == after.sent || before.isAcknowledged && before.rBit == before.sBit
    }
    Step("received once, as sent") { before, after in
      before.rBit == after.rBit
        ? before.rcvd == after.rcvd : before.rBit != before.sBit && after.rcvd == before.sent
    }
    for d in Datum.all {
      LeadsTo("\(d.index) is received") { s in
        s.sent == d && !s.isAcknowledged
      } then: { s in
        s.rcvd == d
      }
    }
    LeadsTo("what is sent is acknowledged") { s in
      !s.isAcknowledged
    } then: { s in
      s.isAcknowledged
    }
    AlwaysPossible("another value can be sent") { s in !s.isAcknowledged }
    Step("one message leaves a channel at a time") { before, after in
      after.msgQ.count >= before.msgQ.count - 1 && after.ackQ.count >= before.ackQ.count - 1
    }
  }

  func constraint(_ s: State) -> Bool { !s.msgQ.isFull && !s.ackQ.isFull }

  static var models: Models {
    Model("two values", AlternatingBit<2, 3>()).livenessWithinConstraint().expects(
      .holds, distinctStates: 240, generatedStates: 1_392, depth: 10)
    Model("channel that loses all messages", AlternatingBit<2, 3>())
      .fairness(.weak, of: "RcvMsg")
      .expects(.violates("0 is received"))
    Model("channel that loses all acknowledgements", AlternatingBit<2, 3>())
      .fairness(.weak, of: "RcvAck")
      .expects(.violates("what is sent is acknowledged"))
    Model("sender that gives up", AlternatingBit<2, 3>())
      .fairness(.none, of: "ReSndMsg")
      .expects(.violates("0 is received"))
    Model("receiver that acknowledges once", AlternatingBit<2, 3>())
      .fairness(.none, of: "SndAck")
      .expects(.violates("what is sent is acknowledged"))
    Model("nobody has to move", AlternatingBit<2, 3>()).fairness(.none).expects(.violates("0 is received"))
    Model("messages overtake", AlternatingBit<2, 3>(keepsOrder: false)).expects(.violates("received once, as sent"))
    Scenario("a message and an acknowledgement are lost", AlternatingBit<2, 3>()) {
      "SndNewValue"
      "LoseMsg(0)"
      Check("the message is gone") { s in s.msgQ.isEmpty }
      "ReSndMsg"
      "RcvMsg(0)"
      "SndAck"
      "LoseAck(0)"
      Check("the acknowledgement is gone") { s in s.ackQ.isEmpty }
      "SndAck"
      "RcvAck"
      Check("the value is acknowledged") { s in s.isAcknowledged }
    }
  }
}
