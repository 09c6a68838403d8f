// Consistency models as invariants, for specifications that record their clients' operations. Each property is named
// after its model by default. The name can be changed, because a state can hold several histories.

/// A record of the requests and responses of a specification's clients, such as ``Sessions``.
public protocol SessionRecord {
  /// Whether the operations so far satisfy a consistency model.
  func satisfies(_ model: ConsistencyModel) -> Bool
  /// Whether the operations so far satisfy all of these guarantees at once.
  func satisfies(_ guarantees: Subset<SessionGuarantee>) -> Bool
  /// Whether each read could have returned one of the last `versions` values of its key.
  func isStale(byAtMost versions: Int) -> Bool
}

extension Sessions: SessionRecord {}

/// Each operation takes effect at one moment between its beginning and its end. (Herlihy and Wing, "Linearizability: A Correctness
/// Condition for Concurrent Objects", 1990.)
@inlinable @inline(__always)
public func Linearizable<State, Client, let clients: Int, let capacity: Int, Object>(
  _ history: @escaping (borrowing State) -> History<Client, clients, capacity, Object>,
  named name: String = "linearizable", file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { history($0).isLinearizable }
}

/// Linearizability of ``Sessions``, which need `keepsTime: true`. A ``History`` needs fewer states, and also supports
/// objects other than registers.
@inlinable @inline(__always)
public func Linearizable<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "linearizable",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.linearizable) }
}

/// All operations appear to run in one total order that respects each client's program order. (Lamport, "How to Make a
/// Multiprocessor Computer That Correctly Executes Multiprocess Programs", 1979.)
@inlinable @inline(__always)
public func SequentiallyConsistent<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "sequentially consistent",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.sequential) }
}

/// Each client sees all writes in an order of its own, in which a cause comes before its effects. (Ahamad, Neiger, Burns,
/// Kohli and Hutto, "Causal Memory: Definitions, Implementation, and Programming", 1995.)
@inlinable @inline(__always)
public func CausalMemory<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "causal memory",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.causalMemory) }
}

/// All writes have one total order, and a read returns the last of the writes that causally precede it. (Bouajjani,
/// Enea, Guerraoui and Hamza, "On Verifying Causal Consistency", 2017.)
@inlinable @inline(__always)
public func CausalConvergence<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "causal convergence",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.causalConvergence) }
}

/// Each read can be explained by some order of the writes that causally precede it. This is the weakest form of causal
/// consistency. (Bouajjani et al., 2017.)
@inlinable @inline(__always)
public func Causal<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "causal",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.causal) }
}

/// Processor consistency: PRAM consistency holds, and all clients see the writes of each key in the same order.
/// (Ahamad, Bazzi, John, Kohli and Neiger, "The Power of Processor Consistency", 1993.)
@inlinable @inline(__always)
public func ProcessorConsistent<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "processor consistent",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.processor) }
}

/// Each client sees the writes of each other client in the order in which they were issued. (Lipton and Sandberg, "PRAM: A
/// Scalable Shared Memory", 1988.)
@inlinable @inline(__always)
public func PRAM<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "PRAM",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.pram) }
}

/// Each key on its own is sequentially consistent. (Goodman, "Cache Consistency and Sequential Consistency", 1989.)
@inlinable @inline(__always)
public func CacheConsistent<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "cache consistent",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.cache) }
}

/// A read returns the last write that ended before the read began, or a write that overlaps the read. The sessions need
/// `keepsTime: true`. (Lamport, "On Interprocess Communication", 1986; with several writers as in Viotti and Vukolić,
/// "Consistency in Non-Transactional Distributed Storage Systems", 2016.)
@inlinable @inline(__always)
public func Regular<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "regular",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.regular) }
}

/// A read that overlaps no write returns the last write. Any other read may return anything. The sessions need
/// `keepsTime: true`. (Lamport, 1986.)
@inlinable @inline(__always)
public func Safe<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "safe",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.safe) }
}

/// The final reads of each key agree on one last write. The specification says which reads are final. (Viotti and
/// Vukolić, 2016.)
@inlinable @inline(__always)
public func EventuallyConsistent<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "eventually consistent",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.eventual) }
}

/// Each read returns one of the last `versions` values of its key, counting the initial value. With 1, this is
/// linearizability. The sessions need `keepsTime: true`. (Aiyer, Alvisi and Bazzi, "On the Availability of Non-strict
/// Quorum Systems", 2005.)
@inlinable @inline(__always)
public func BoundedStaleness<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, versions: Int,
  named name: String = "bounded staleness",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).isStale(byAtMost: versions) }
}

/// All the given session guarantees hold together, for clients that move between servers. (Terry et al., "Session
/// Guarantees for Weakly Consistent Replicated Data", 1994.)
///
/// Each guarantee alone says little about registers, because a read shows only one value; see ``SessionGuarantee``.
/// ```swift
/// Guarantees(\.history, [.readYourWrites, .monotonicWrites])
/// ```
@inlinable @inline(__always)
public func Guarantees<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, _ guarantees: Subset<SessionGuarantee>,
  named name: String = "session guarantees", file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(guarantees) }
}

/// A client sees its own writes.
@inlinable @inline(__always)
public func ReadYourWrites<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "read your writes",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.readYourWrites) }
}

/// Once a client has read a write, its later reads see that write too.
@inlinable @inline(__always)
public func MonotonicReads<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "monotonic reads",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.monotonicReads) }
}

/// A client that sees a write also sees every write that the writer had read.
@inlinable @inline(__always)
public func WritesFollowReads<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "writes follow reads",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.writesFollowReads) }
}

/// A client that sees a write also sees the writer's earlier writes.
@inlinable @inline(__always)
public func MonotonicWrites<State>(
  _ sessions: @escaping (borrowing State) -> some SessionRecord, named name: String = "monotonic writes",
  file: String = #fileID, line: Int = #line
) -> Property<State> {
  Always(name, file: file, line: line) { sessions($0).satisfies(.monotonicWrites) }
}
