/// What an operation does, as files call it.
enum Function: UInt8, CaseIterable {
  case read, write, cas, add, remove, contains, enqueue, dequeue, push, pop, acquire, release, append, get, put, txn
  case transfer

  init?(_ text: UnsafeRawBufferPointer) {
    guard let found = Self.allCases.first(where: { isEqual(text, $0.name) }) else { return nil }
    self = found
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
    }
  }

  /// The types of object that have this function.
  var types: Set<RecordedHistory.ObjectType> {
    switch self {
    case .read: [.register, .casRegister, .kv, .set, .counter, .bank]
    case .write: [.register, .casRegister, .kv]
    case .get, .put: [.kv, .register, .casRegister]
    case .append: [.kv]
    case .cas: [.casRegister]
    case .add: [.set, .counter]
    case .remove, .contains: [.set]
    case .enqueue, .dequeue: [.queue]
    case .push, .pop: [.stack]
    case .acquire, .release: [.mutex]
    case .txn: [.listAppend, .rwRegister]
    case .transfer: [.bank]
    }
  }
}
