/// A read that no committed transaction explains.
struct ReadProblem {
  enum Kind: Int, CaseIterable {
    /// A transaction did not read what it had written itself.
    case ownWriteMissing
    /// A transaction read a value that it did not write until later.
    case ownFuture
    /// A value that nobody wrote.
    case unwritten
    /// A list has an element twice that was appended once.
    case duplicate
    /// A list has the appends of one transaction in a different order from the one in which it made them.
    case reversed
    /// A value of a transaction that failed.
    case aborted
    /// A value that its transaction overwrote itself.
    case intermediate
    /// Two reads of a list that no order of appends explains.
    case incompatibleOrder
    /// A value that several transactions wrote, so that its source is unknown.
    case ambiguous

    /// Read uncommitted forbids only the reads that no write, committed or not, can explain.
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
