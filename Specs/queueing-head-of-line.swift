import DistCheck

/// Head-of-line blocking: packets for two outputs share one buffer. If output 0 stalls, are the packets for output 1
/// held up too?
///
/// This models the input buffer of a switch, as described in Wikipedia's article "Head-of-line blocking". The same
/// problem affects requests that share a connection and jobs that share a queue.
///
/// In a FIFO buffer, the first packet for output 0 blocks everything behind it, so packets must be allowed to overtake
/// those bound for the other output. Even that is not enough, because packets for output 0 eventually fill the whole
/// buffer. Each output also needs its own reserved buffer space.
///
/// Assumptions: output 1 keeps working, and packets keep arriving for both outputs. The state space is finite without
/// any extra bounds.
struct HeadOfLineBlocking: Specification {
  /// Whether a packet can overtake those for the other output.
  var overtakes = true
  /// Whether each output has buffer space reserved for two packets.
  var reservesRoom = true

  enum Outputs {}
  typealias Output = ID<Outputs, 2>

  struct State: Variables {
    /// The destination of each packet in the buffer.
    var buffer = Queue<4, Output>()

    func count(_ output: Output) -> Int { buffer.count { $0 == output } }
  }

  var actions: Actions<State> {
    Action("Arrive", for: Output.self, fairness: .weak.each) { s, output in
      reservesRoom ? s.count(output) < 2 : !s.buffer.isFull
    } then: { s, output in
      s.buffer.enqueue(output)
    }
    Action("Depart", for: Output.self, fairness: .weak.each) { s, output in
      overtakes ? s.buffer.contains(output) : s.buffer.front == output
    } then: { s, output in
      let first = (0..<s.buffer.count).first { s.buffer[$0] == output }!
      _ = s.buffer.remove(at: first)
    }
    // Output 0 can be stuck forever.
    .fair(for: Output.self) { _, output in output != 0 }
  }

  var properties: Properties<State> {
    Temporal("packets for output 1 get through", always(eventually(taken("Depart", Output(1)))))
    Sometimes("the whole buffer is used") { s in s.buffer.isFull }
  }

  static var models: Models {
    Model("a part of the buffer for each output", HeadOfLineBlocking())
      .expects(.holds, distinctStates: 19, generatedStates: 51, depth: 5)
    Model("first in, first out", HeadOfLineBlocking(overtakes: false))
      .expects(.violates("packets for output 1 get through"))
    Model("a shared buffer", HeadOfLineBlocking(reservesRoom: false))
      .expects(.violates("packets for output 1 get through"))
  }
}
