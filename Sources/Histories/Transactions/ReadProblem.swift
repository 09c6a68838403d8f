/// A read that no committed transaction explains.
struct ReadProblem {
  enum Kind: Int, CaseIterable {
    /// A transaction did not read what it had written itself.
    case ownWriteMissing
    /// A transaction read what it wrote only later.
    case ownFuture
    /// A value that nobody wrote.
    case unwritten
    /// A value of a transaction that failed.
    case aborted
    /// A value that its transaction overwrote itself.
    case intermediate
    /// Two reads of a list that no order of appends explains.
    case incompatibleOrder
    /// A value that several transactions wrote: which one was read cannot be told.
    case ambiguous

    /// Read uncommitted forbids only what cannot be read at all.
    var breaksReadUncommitted: Bool { rawValue <= Kind.unwritten.rawValue }
  }

  var kind: Kind
  /// Indices in the history.
  var reader: Int
  var other: Int?
  var access: RecordedHistory.Access
  /// Whether it is about one element of a list that was read.
  var isElement = false
}
