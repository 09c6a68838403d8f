import DistCheck

/// What linearizability allows, and what it forbids.
///
/// Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990. Processes A, B and C
/// share a queue, or a register. An operation takes some time, from its invocation to its response. The history is
/// linearizable if each operation could have taken effect at one moment in that time, as if it had been alone.
///
/// Each model plays one history, event by event. After each event the trace shows the outcomes that are possible by
/// then: what the objects hold, and what the pending operations will return. When no outcome is left, the history is
/// not linearizable.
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
    // x and y are enqueued at the same time, so either can be the first to come out.
    Model(
      "H1",
      Linearizability(events: [
        .A(.enqueue(.x)), .B(.enqueue(.y)), .B(.ok), .A(.ok), .B(.dequeue), .B(.item(.x)), .A(.dequeue), .A(.item(.y)),
        .A(.enqueue(.z)),
      ]))
    // x was in the queue before anybody enqueued y, but y comes out first.
    Model(
      "H2",
      Linearizability(events: [
        .A(.enqueue(.x)), .A(.ok), .B(.enqueue(.y)), .A(.dequeue), .B(.ok), .A(.item(.y)),
      ])
    ).expects(.violates("linearizable"))
    // x comes out before A's enqueue has returned: an operation that has not returned may already have taken effect.
    Model("H3", Linearizability(events: [.A(.enqueue(.x)), .B(.dequeue), .B(.item(.x))]))
    // y was enqueued once, but comes out twice.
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
