/// An isolation level, defined by which writes a transaction must see and which ordering constraints apply.
///
/// The levels are those of Biswas and Enea 2019: there is a commit order such that, if T3 reads x from T1 and must see
/// another T2 that writes x, then T2 commits before T1. They differ in what T3 must see.
struct IsolationLevel: Hashable {
  enum Rule {
    /// Read uncommitted, which is level PL-1 in Adya 1999.
    case readUncommitted
    /// A transaction that reads a key twice gets the same value (Bailis et al. 2013).
    case itemCut
    /// A transaction reads only committed values, but they may be arbitrarily old.
    case readCommitted
    /// A transaction that overwrites x sees all writers of x that committed before it.
    case cursorStability
    /// Once a transaction has read one write of another transaction, its later reads see all of that transaction's
    /// writes.
    case monotonicAtomicView
    /// A transaction sees all the writes of every transaction that it reads from.
    case readAtomic
    /// Like `readAtomic`, but transitive: a transaction also sees everything that those transactions saw.
    case causal
    /// Like `causal`, and a transaction that overwrites x also sees all writers of x that committed before it.
    case nonMonotonicSnapshot
    /// A transaction sees the transitive closure of what it reads, what it overwrites, and what is earlier in its
    /// session.
    case parallelSnapshot
    /// A transaction sees a prefix of the commit order.
    case prefix
    /// Like `prefix`, but a transaction must also see every earlier transaction that writes one of the keys that it
    /// writes.
    case snapshot
    /// Update serializability, which is level PL-3U in Adya 1999.
    case updateSerializable
    /// A transaction sees all transactions that committed before it.
    case serializable
  }

  /// An additional constraint on the commit order: none, session order or real-time order.
  enum Order { case none, sessions, realTime }

  var rule: Rule
  var order: Order

  /// The weaker isolation levels to check first, starting with the weakest. Their checks are faster, and their
  /// violations are easier to explain.
  var quickTests: [IsolationLevel] {
    let sessions: Order = order == .none ? .none : .sessions
    switch rule {
    case .readUncommitted, .itemCut, .readCommitted: return []
    case .cursorStability, .monotonicAtomicView, .readAtomic: return [.init(rule: .readCommitted, order: sessions)]
    default:
      let weak: [Rule] = [.readCommitted, .readAtomic] + (order == .none || rule == .causal ? [] : [.causal])
      return weak.map { .init(rule: $0, order: sessions) }
    }
  }

  static let named: [(name: String, level: IsolationLevel)] = [
    ("read-uncommitted", .init(rule: .readUncommitted, order: .none)),
    ("item-cut-isolation", .init(rule: .itemCut, order: .none)),
    ("read-committed", .init(rule: .readCommitted, order: .none)),
    ("cursor-stability", .init(rule: .cursorStability, order: .none)),
    ("monotonic-atomic-view", .init(rule: .monotonicAtomicView, order: .none)),
    ("read-atomic", .init(rule: .readAtomic, order: .none)),
    ("non-monotonic-snapshot-isolation", .init(rule: .nonMonotonicSnapshot, order: .none)),
    ("parallel-snapshot-isolation", .init(rule: .parallelSnapshot, order: .none)),
    ("prefix", .init(rule: .prefix, order: .none)),
    ("snapshot-isolation", .init(rule: .snapshot, order: .none)),
    ("update-serializable", .init(rule: .updateSerializable, order: .none)),
    ("repeatable-read", .init(rule: .serializable, order: .none)),
    ("serializable", .init(rule: .serializable, order: .none)),
    ("strong-session-read-committed", .init(rule: .readCommitted, order: .sessions)),
    ("strong-session-monotonic-atomic-view", .init(rule: .monotonicAtomicView, order: .sessions)),
    ("strong-session-read-atomic", .init(rule: .readAtomic, order: .sessions)),
    ("transactional-causal", .init(rule: .causal, order: .sessions)),
    ("strong-session-parallel-snapshot-isolation", .init(rule: .parallelSnapshot, order: .sessions)),
    ("strong-session-prefix", .init(rule: .prefix, order: .sessions)),
    ("strong-session-snapshot-isolation", .init(rule: .snapshot, order: .sessions)),
    ("strong-session-serializable", .init(rule: .serializable, order: .sessions)),
    ("strong-snapshot-isolation", .init(rule: .snapshot, order: .realTime)),
    ("strict-serializable", .init(rule: .serializable, order: .realTime)),
  ]
}

extension IsolationLevel {
  init?(named name: String) {
    guard let level = Self.named.first(where: { $0.name == name })?.level else { return nil }
    self = level
  }
}
