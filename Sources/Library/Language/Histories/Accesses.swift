import DistCheckKernel

/// The clients' accesses to shared registers, as sets of operations. Consistency models are defined on it.
///
/// There can be up to 16 operations. Sets of operations are bit masks, so nothing is allocated. This type does not
/// depend on the types of a specification, so it is compiled only once, with the library.
@usableFromInline
struct Accesses {
  enum Access {}
  typealias Operation = ID<Access, 16>
  typealias Operations = Operation.Set
  /// For each operation, the operations that precede it.
  typealias Order = Operation.Map<Operations>

  /// One operation, with its client, key and value given as ordinals.
  @usableFromInline
  struct Entry: BitwiseCopyable {
    var client: Int
    var key: Int
    var value: Int
    var isWrite: Bool
    var hasEnded: Bool
    /// Whether this is a final read, made after the replicas have had time to converge.
    var isFinal: Bool
    var span: Span

    @usableFromInline
    init(client: Int, key: Int, value: Int, isWrite: Bool, hasEnded: Bool, isFinal: Bool, span: Span) {
      self.client = client
      self.key = key
      self.value = value
      self.isWrite = isWrite
      self.hasEnded = hasEnded
      self.isFinal = isFinal
      self.span = span
    }
  }

  private var entries: Operation.Map<Entry>
  private(set) var all = Operations()
  private(set) var writes = Operations()
  private(set) var finalReads = Operations()
  private(set) var unfinished = Operations()
  /// The reads that may have returned the initial value.
  private(set) var readsOfInitial = Operations()
  /// For each operation, all operations on the same key, including itself.
  private(set) var sameKey = Order([])
  /// For each read, the writes that it may have read from.
  private(set) var sources = Order([])
  /// For each operation, the earlier operations of the same client.
  private(set) var program = Order([])
  /// For each operation, the operations that had returned before it began.
  private(set) var realTime = Order([])

  var reads: Operations { all.subtracting(writes) }

  /// A set with one representative operation for each key that was used.
  var keys: Operations {
    Operations { one in all.contains(one) && !sameKey[one].contains { $0.index < one.index } }
  }

  @usableFromInline
  init() {
    entries = Operation.Map(
      Entry(client: 0, key: 0, value: 0, isWrite: false, hasEnded: false, isFinal: false, span: Span()))
  }

  /// The operations of each client must be added in program order.
  @usableFromInline
  mutating func append(_ new: Entry, initial: Int) {
    if all == .all { specificationFailure("distcheck can check at most 16 operations for consistency; issue fewer") }

    let operation = Operation(all.count)
    entries[operation] = new
    all.insert(operation)
    if new.isWrite { writes.insert(operation) } else if new.value == initial { readsOfInitial.insert(operation) }
    if new.isFinal { finalReads.insert(operation) }
    if !new.hasEnded { unfinished.insert(operation) }

    for other in all {
      let old = entries[other]
      if old.key == new.key {
        sameKey[operation].insert(other)
        sameKey[other].insert(operation)
        if old.value == new.value, old.isWrite != new.isWrite {
          if new.isWrite { sources[other].insert(operation) } else { sources[operation].insert(other) }
        }
      }
      if old.client == new.client, other != operation { program[operation].insert(other) }
      if old.span.isBefore(new.span) { realTime[operation].insert(other) }
      if new.span.isBefore(old.span) { realTime[other].insert(operation) }
    }
  }
}

extension Accesses {
  /// The logical times at which an operation began and ended. They record only which operations overlap: the clock
  /// advances when an operation begins after another has ended.
  @frozen @usableFromInline
  struct Span: BitwiseCopyable {
    /// The start time, counted from 1. It is 0 if time is not tracked.
    @usableFromInline var begin: UInt8 = 0
    /// The end time, which is 0 until the operation has returned.
    @usableFromInline var end: UInt8 = 0

    @usableFromInline
    init(from begin: UInt8 = 0) { self.begin = begin }

    func isBefore(_ other: Span) -> Bool { end != 0 && end < other.begin }
  }
}
