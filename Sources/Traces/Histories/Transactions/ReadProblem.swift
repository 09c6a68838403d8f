/// An invalid read, whose result cannot be attributed to exactly one committed write.
struct ReadProblem {
  enum Kind: Int, CaseIterable {
    /// A transaction did not read what it had written itself.
    case ownWriteMissing
    /// A transaction read a value that it did not write until later.
    case ownFuture
    /// A transaction read a value that was never written.
    case unwritten
    /// A list contains an element twice, although it was appended only once.
    case duplicate
    /// A list contains one transaction's appends in the wrong order.
    case reversed
    /// A transaction read a value that an aborted transaction wrote.
    case aborted
    /// A transaction read an intermediate value, which its writer overwrote before committing.
    case intermediate
    /// Two reads of a list that no order of appends explains.
    case incompatibleOrder
    /// A value that several transactions wrote, so that its source is unknown.
    case ambiguous

    /// Whether the problem violates even read uncommitted, because no write, committed or not, explains the read.
    var breaksReadUncommitted: Bool { rawValue <= Kind.reversed.rawValue }

    var anomaly: String {
      switch self {
      case .ownWriteMissing: "internal"
      case .ownFuture: "future-read"
      case .unwritten: "unwritten"
      case .duplicate: "duplicate-elements"
      case .reversed: "reversed-appends"
      case .aborted: "G1a"
      case .intermediate: "G1b"
      case .incompatibleOrder: "incompatible-order"
      case .ambiguous: ""
      }
    }
  }

  var kind: Kind
  /// The index of the reader in the history. `other` is the index of another transaction involved.
  var reader: Int
  var other: Int?
  var access: RecordedHistory.Access
  /// Whether the problem concerns one element of a list that was read.
  var isElement = false
  /// The number of transactions with a problem of this kind. `lastReader` is the last of them.
  var count = 1
  var lastReader = -1
}
