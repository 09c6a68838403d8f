/// The requests that clients sent to a store, and the replies that they got.
///
/// Values, keys and processes are stored as integer ids, which ``Names`` maps back to strings. Real time is the order
/// of the events: `begin` and `end` are indices in that order. An operation with unknown outcome has no end, and a
/// failed operation did not happen.
package struct RecordedHistory: Sendable {
  package enum Outcome: Sendable { case ok, failed, unknown }

  /// The process, time and outcome of an operation or a transaction.
  package struct Span: Sendable {
    /// The process. Processes are numbered from 0, in the order of their first events.
    package var process: Int32
    package var begin: Int32
    /// The index of the completion, or `Int32.max` if the outcome is unknown.
    package var end: Int32
    package var outcome: Outcome
    /// The line of the file in which the operation begins.
    package var line: Int32
    /// Whether the operation ran after the replicas had time to converge, like the final reads of a Jepsen test.
    package var isFinal = false

    package init(process: Int32, begin: Int32, end: Int32, outcome: Outcome, line: Int32) {
      self.process = process
      self.begin = begin
      self.end = end
      self.outcome = outcome
      self.line = line
    }
  }

  /// An operation on one object, or on one key of a store.
  package struct Operation: Sendable {
    package var span: Span
    /// The key's number in ``RecordedHistory/keys``. If there is only one object, its name is empty.
    package var key: Int32
    package var call: Call
    /// The result: `Names.unknown` if it is unknown, and `Names.none` if the operation returns nothing.
    ///
    /// For a read of a set, it is the index of the elements in ``RecordedHistory/lists``, or `Names.none` for the empty
    /// set. For `contains`, it is 1 or 0.
    package var result: Int32
    /// What the reply says about the update, if anything: 1 if it changed the object, and 0 if it did not. For a
    /// counter, this is the index of the new total in `names`.
    var answer: Int32 = Names.none
    /// What an update requires of its key's version, as it was recorded. Versions are ids in ``RecordedVersions/names``.
    var condition: VersionCondition<Int32>?
    /// The version that the store returned, if any.
    var version: Int32 = Names.none

    /// Whether the store answered that the condition on the version was false.
    var isRefused: Bool { condition != nil && answer == 0 }

    package init(span: Span, key: Int32, call: Call, result: Int32) {
      self.span = span
      self.key = key
      self.call = call
      self.result = result
    }
  }

  package enum Call: Hashable, Sendable {
    case read
    case write(Int32)
    case compareAndSet(expected: Int32, new: Int32)
    /// Appends to a string, as in Porcupine's key-value model.
    case append(Int32)
    case add(Int32)
    /// Removes an element, if it is present.
    case remove(Int32)
    case contains(Int32)
    case enqueue(Int32)
    case dequeue
    case push(Int32)
    case pop
    case acquire
    case release
    case increment(by: Int64)
  }

  /// A group of reads and writes that a store should execute atomically.
  package struct Transaction: Sendable {
    package var span: Span
    /// The transaction's range in ``RecordedHistory/accesses``.
    package var accesses: Range<Int32>

    package init(span: Span, accesses: Range<Int32>) {
      self.span = span
      self.accesses = accesses
    }
  }

  package struct Access: Sendable {
    package enum Kind: UInt8, Sendable {
      case read, write, append
      /// Adds an amount to an account's balance. This occurs only in the bank workload.
      case increase
    }

    package var kind: Kind
    package var key: Int32
    /// The value that was written or read; `Names.none` for the initial value. For a read of a list, its index in
    /// ``lists``. It is `Names.unknown` if the transaction's outcome is unknown and the result of the read was not
    /// recorded.
    package var value: Int32

    package init(kind: Kind, key: Int32, value: Int32) {
      self.kind = kind
      self.key = key
      self.value = value
    }
  }

  package enum Content: Sendable {
    case operations([Operation])
    /// Reads and writes of registers.
    case registerTransactions([Transaction])
    /// Appends to lists, and reads of whole lists.
    case listTransactions([Transaction])
  }

  /// The type of object, as `--type` names it.
  package enum ObjectType: String, CaseIterable, Sendable {
    case register
    /// A store of strings that supports `append`. Each key begins with the empty string, which is `Names.none`.
    case kv
    case casRegister = "cas-register"
    /// A store whose values have versions, ETags or revisions, on which puts and deletes can depend.
    case versioned
    case set, queue, stack, mutex, counter
    case listAppend = "list-append"
    case rwRegister = "rw-register"
    /// Transfers between accounts, and reads of all balances. Each is a transaction.
    case bank
  }

  package var type: ObjectType
  package var content: Content
  /// The accesses of all transactions, concatenated.
  package var accesses: [Access] = []
  /// Lists that transactions read, and sets that were read.
  package var lists: [[Int32]] = []
  /// Whether `begin` and `end` can be compared across processes. Some file formats record only each process's program
  /// order.
  package var hasRealTime = true
  /// The time of each event, by index, in nanoseconds; empty if the file has no times.
  package var times: [Int64] = []
  /// Maps value ids to their strings.
  package var names = Names()
  /// Maps key ids to their strings.
  package var keys = Names()
  /// The names of the processes.
  package var processes = Names()
  /// Remarks on how the file was interpreted, one sentence each.
  package var remarks: [String] = []

  package internal(set) var reading = Reading()
  package internal(set) var workload: Workload?

  /// The parts of the file that no check covers, except for those that the user has accepted.
  var gaps: [HistoryGap] = []
  var damage: HistoryDamage = HistoryDamage()
  var unusedTimes: [UnusedTimes] = []
  /// A sentence that says which unit `times` were converted from, if that is a guess.
  var assumedTimeUnit: String?
  /// Whether no operation writes or returns a value, although the data type has values.
  var lacksValues: Bool = false
  /// Whether `--initial` could change the initial value, which neither the user nor the format has stated.
  var isInitialValueAssumed: Bool = false
  /// Whether the file says when operations began. If not, each is taken to begin just before it ends.
  var hasBeginnings = true
  var initialCount = 0
  /// The id of nil, which a missing key has. It differs from `Names.none` if keys start with another value.
  var absentValue: Int32 = Names.none
  var versions: RecordedVersions?
  /// The initial balance of each account of a bank, or nil if the balances have to be inferred from the reads.
  var initialBalances: [Int]?
  var allowsNegativeBalances = false
  /// Kafka only: whether to accept a history whose last records were never polled.
  var ignoresUnseen: Bool = false
  /// Whether a drain returned a set, so that the order of its dequeues is a guess.
  var hasUnorderedDrains = false
  /// The operations exactly as they appear in the file. This is filled only if `workload` is set.
  var calls: [WrittenCall] = []
  /// Kafka only: what each operation did.
  var kafkaSteps: [[KafkaStep]] = []
  var object: (any ExternalObject)?
  var service: Service?
  /// Two final reads that returned different values, although no update began or ended between them.
  var divergence: (first: Int, second: Int)?
  var rivals: [Rival] = []
  var marks: [Mark] = []
  var repeatedTokens: [RepeatedToken] = []
  var sharedValues: SharedValues?

  /// The type as `--type` and the report name it.
  package var typeName: String { service?.rawValue ?? workload?.rawValue ?? type.rawValue }

  package init(_ type: ObjectType, _ content: Content) {
    self.type = type
    self.content = content
  }

  func accesses(of transaction: Transaction) -> ArraySlice<Access> {
    accesses[Int(transaction.accesses.lowerBound)..<Int(transaction.accesses.upperBound)]
  }

  func elements(_ list: Int32) -> [Int32] { list < 0 ? [] : lists[Int(list)] }
}
