/// The kind of an operation, as the field `f` of an event names it.
enum Function: UInt8, CaseIterable {
  case read, write, cas, add, remove, contains, enqueue, dequeue, push, pop, acquire, release, append, get, put, txn
  case transfer, delete, drain, finalRead, generate, send, poll, assign, subscribe, crash, echo

  init?(named name: String) {
    var name = name
    guard let found = name.withUTF8({ Function(UnsafeRawBufferPointer($0)) }) else { return nil }
    self = found
  }

  init?(_ text: UnsafeRawBufferPointer) {
    guard
      let found = Self.allCases.first(where: { isEqual(text, $0.name) })
        ?? (isEqualIgnoringCase(text, "broadcast") ? .add : Self.allCases.first { isEqualIgnoringCase(text, $0.name) })
    else { return nil }
    self = found
  }

  /// The function that an unknown name most likely stands for. This only decides which option to suggest.
  static func guess(for name: String) -> Function {
    let words = FieldName(name).words
    let guesses: [(Function, [String])] = [
      (.cas, ["cas", "compare", "swap"]),
      (.read, ["r", "rd", "read", "get", "load", "fetch", "select", "lookup", "query"]),
      (.delete, ["d", "del", "delete", "rm", "erase"]), (.add, ["inc", "incr", "increment"]),
    ]
    return guesses.first { words.contains(where: $1.contains) }?.0 ?? .write
  }

  var name: StaticString {
    switch self {
    case .read: "read"
    case .write: "write"
    case .cas: "cas"
    case .add: "add"
    case .remove: "remove"
    case .contains: "contains"
    case .enqueue: "enqueue"
    case .dequeue: "dequeue"
    case .push: "push"
    case .pop: "pop"
    case .acquire: "acquire"
    case .release: "release"
    case .append: "append"
    case .get: "get"
    case .put: "put"
    case .txn: "txn"
    case .transfer: "transfer"
    case .delete: "delete"
    case .drain: "drain"
    case .finalRead: "final-read"
    case .generate: "generate"
    case .send: "send"
    case .poll: "poll"
    case .assign: "assign"
    case .subscribe: "subscribe"
    case .crash: "crash"
    case .echo: "echo"
    }
  }

  var types: Set<RecordedHistory.ObjectType> {
    switch self {
    case .read, .finalRead: [.register, .casRegister, .versioned, .kv, .set, .counter, .bank]
    case .write, .delete: [.register, .casRegister, .versioned, .kv]
    case .get, .put: [.kv, .register, .casRegister, .versioned]
    case .append: [.kv]
    case .cas: [.casRegister, .versioned]
    case .add: [.set, .counter]
    case .remove, .contains: [.set]
    case .enqueue, .dequeue, .drain: [.queue]
    case .push, .pop: [.stack]
    case .acquire, .release: [.mutex]
    case .txn: [.listAppend, .rwRegister]
    case .transfer: [.bank]
    case .generate, .send, .poll, .assign, .subscribe, .crash, .echo: []
    }
  }

  /// The special workload, such as Kafka, that this operation belongs to. Nil for operations on ordinary data types.
  var workload: RecordedHistory.Workload? {
    switch self {
    case .generate: .uniqueIDs
    case .echo: .object
    default: types.isEmpty ? .kafka : nil
    }
  }

  /// Whether the operation's value is its result, rather than an argument.
  var returnsValue: Bool {
    switch self {
    case .read, .get, .finalRead, .dequeue, .pop, .drain: true
    default: false
    }
  }

  /// Whether the store may refuse the operation.
  var isConditional: Bool { self == .cas || self == .acquire || self == .release }

  var takesArgument: Bool { !returnsValue && self != .acquire && self != .release && self != .delete }

  func isSame(as other: Function) -> Bool {
    self == other || self == .get && other == .read || self == .put && other == .write
  }
}
