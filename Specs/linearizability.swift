import DistCheck

/// What linearizability allows, and what it forbids.
///
/// Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990. Processes A, B and C
/// share a queue or a register. Each operation spans the interval from its invocation to its response. A history is
/// linearizable if each operation appears to take effect atomically at some point in its interval.
///
/// Each model replays one history, event by event. After each event, the trace shows the outcomes that are still
/// possible. An outcome consists of the objects' contents and the results of the pending operations. If no outcome
/// remains, the history is not linearizable.
struct Linearizability: Specification {
  enum Process: Enumeration { case A, B, C }
  enum Item: Enumeration { case x, y, z }

  /// An invocation or a response.
  enum Word: Equatable {
    case enqueue(Item), dequeue, write(Item), read
    case ok, item(Item), empty

    var isResponse: Bool {
      switch self {
      case .enqueue, .dequeue, .write, .read: false
      case .ok, .item, .empty: true
      }
    }
  }

  /// The sequential specification of a queue and a register.
  struct Objects: SequentialObject {
    var queue = Queue<3, Item>()
    var register: Item? = nil

    mutating func apply(_ operation: Word) -> Word {
      switch operation {
      case .enqueue(let item): queue.enqueue(item)
      case .dequeue: return queue.isEmpty ? .empty : .item(queue.dequeue())
      case .write(let item): register = item
      default: return register.map { .item($0) } ?? .empty
      }
      return .ok
    }
  }

  struct Event: BitwiseCopyable {
    var process: Process
    var word: Word

    static func A(_ word: Word) -> Event { Event(process: .A, word: word) }
    static func B(_ word: Word) -> Event { Event(process: .B, word: word) }
    static func C(_ word: Word) -> Event { Event(process: .C, word: word) }
  }

  var events: [Event] = []

  struct State: Variables {
    /// How many events have happened.
    var time: Bounded<0, 10> = 0
    var history = History<Process, 3, 8, Objects>(Objects())
  }

  /// The next invocation or response, if it belongs to process p.
  func next(_ s: State, _ p: Process) -> Word? {
    s.time < events.count && events[s.time.value].process == p ? events[s.time.value].word : nil
  }

  var actions: Actions<State> {
    Action("Event", for: Process.self, each: { s, p in next(s, p) }) { s, p, word in
      if word.isResponse { s.history.respond(word, to: p) } else { s.history.invoke(word, by: p) }
      s.time += 1
    }
  }

  var properties: Properties<State> {
    Always("linearizable") { s in s.history.isLinearizable }
  }

  func mayStop(_ s: State) -> Bool { s.time == events.count }

  static var models: Models {
    // x and y are enqueued concurrently, so either can be dequeued first.
    Model(
      "H1",
      Linearizability(events: [
        .A(.enqueue(.x)), .B(.enqueue(.y)), .B(.ok), .A(.ok), .B(.dequeue), .B(.item(.x)), .A(.dequeue), .A(.item(.y)),
        .A(.enqueue(.z)),
      ]))
    // x was enqueued before y, but y is dequeued first.
    Model(
      "H2",
      Linearizability(events: [
        .A(.enqueue(.x)), .A(.ok), .B(.enqueue(.y)), .A(.dequeue), .B(.ok), .A(.item(.y)),
      ])
    ).expects(.violates("linearizable"))
    // x is dequeued before A's enqueue has returned: a pending operation may already have taken effect.
    Model("H3", Linearizability(events: [.A(.enqueue(.x)), .B(.dequeue), .B(.item(.x))]))
    // y was enqueued once, but is dequeued twice.
    Model(
      "H4",
      Linearizability(events: [
        .A(.enqueue(.x)), .B(.enqueue(.y)), .A(.ok), .B(.ok), .A(.dequeue), .C(.dequeue), .A(.item(.y)), .C(.item(.y)),
      ])
    ).expects(.violates("linearizable"))
    // A reads y, which B is still writing, and then C writes x. So B reads x.
    Model(
      "H5",
      Linearizability(events: [
        .A(.write(.x)), .A(.ok), .B(.write(.y)), .A(.read), .A(.item(.y)), .C(.write(.x)), .C(.ok), .B(.ok), .B(.read),
        .B(.item(.x)),
      ]))
    // The same history as H5, but B reads y. A has seen that y was written before C began to write x.
    Model(
      "H6",
      Linearizability(events: [
        .A(.write(.x)), .A(.ok), .B(.write(.y)), .A(.read), .A(.item(.y)), .C(.write(.x)), .C(.ok), .B(.ok), .B(.read),
        .B(.item(.y)),
      ])
    ).expects(.violates("linearizable"))
  }
}
