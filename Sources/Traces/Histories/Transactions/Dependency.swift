/// An ordering constraint between two transactions: a data dependency (Adya 1999), session order or real-time order.
struct Dependency {
  enum Kind: UInt8 {
    /// The second transaction read a value that the first wrote.
    case writeRead
    /// The second transaction overwrote a value that the first wrote.
    case writeWrite
    /// The second transaction overwrote a value that the first read: an anti-dependency.
    case readWrite
    case session
    case realTime
  }

  var source: Int
  var target: Int
  var kind: Kind
  var key: Int32 = -1
  /// The transaction whose version was read or overwritten, or -1 for the initial version.
  var writer = -1
}

extension IsolationLevel {
  /// Whether a cycle in which `second` directly follows `first` can still be forbidden at this isolation level.
  ///
  /// Serializability forbids all cycles, whereas snapshot isolation allows those that have two consecutive
  /// anti-dependencies (Adya 1999).
  func forbids(_ first: Dependency.Kind, then second: Dependency.Kind) -> Bool {
    switch rule {
    case .snapshot: !(first == .readWrite && second == .readWrite)
    case .prefix: second != .readWrite || first != .readWrite && first != .writeWrite
    default: true
    }
  }

  /// Whether a cycle may have more than one anti-dependency and still be forbidden.
  var forbidsSeveralAntiDependencies: Bool {
    switch rule {
    case .serializable, .updateSerializable, .snapshot, .prefix: true
    default: false
    }
  }
}
