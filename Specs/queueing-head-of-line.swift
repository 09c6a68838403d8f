import DistCheck

/// Head-of-line blocking: packets for two outputs wait in one buffer, and output 0 is stuck. Does that hold up the
/// packets for output 1?
///
/// This is the input buffer of a switch, as described in Wikipedia's article "Head-of-line blocking". The same happens
/// to requests on one connection, and to jobs in one queue.
///
/// If packets depart in the order in which they came, the first one for output 0 blocks all behind it. So packets have
/// to overtake those for the other output. That is not enough: eventually packets for output 0 fill the buffer, and
/// there is no room for others. So each output needs a part of the buffer for itself.
///
/// Assumptions: output 1 works, and packets for both outputs come repeatedly. No bounds are needed.
struct HeadOfLineBlocking: Specification {
  /// Whether a packet can overtake those for the other output.
  var overtakes = true
  /// Whether each output has a part of the buffer for itself: room for two packets.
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
