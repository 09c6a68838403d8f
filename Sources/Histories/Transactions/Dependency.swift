/// What leads from one transaction to another: the edges of Adya's graph, and the orders that a level counts.
struct Dependency {
  enum Kind {
    /// The second read what the first wrote.
    case writeRead
    /// The second overwrote what the first wrote.
    case writeWrite
    /// The second overwrote what the first read: an anti-dependency.
    case readWrite
    case session
    case realTime
  }

  var source: Int
  var target: Int
  var kind: Kind
  var key: Int32 = -1
  /// The transaction whose version was read or overwritten; -1 for the initial one.
  var writer = -1
}

extension IsolationLevel {
  /// Whether one dependency may follow another in a cycle that the level forbids.
  ///
  /// Adya 1999: serializability forbids all cycles, snapshot isolation those without two neighbouring anti-dependencies.
  func forbids(_ first: Dependency.Kind, then second: Dependency.Kind) -> Bool {
    switch rule {
    case .serializable, .updateSerializable: true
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

/// The name of a cycle in the literature: Adya 1999, Berenson et al. 1995, Bailis et al. 2014, Sovran et al. 2011, and for the
/// rest Elle, which adds `-process` and `-realtime` where a cycle needs those orders.
func anomaly(of cycle: [Dependency]) -> String {
  let kinds = cycle.map(\.kind)
  let antiDependencies = cycle.filter { $0.kind == .readWrite }
  let neighbours = zip(kinds, kinds.dropFirst() + kinds.prefix(1)).contains { $0 == .readWrite && $1 == .readWrite }
  let suffix = kinds.contains(.realTime) ? "-realtime" : kinds.contains(.session) ? "-process" : ""
  if suffix.isEmpty {
    let keys = Set(cycle.map(\.key))
    if cycle.count == 2, antiDependencies.count == 2 { return keys.count == 1 ? "lost update" : "write skew" }
    if cycle.count == 2, antiDependencies.count == 1, kinds.contains(.writeWrite), keys.count == 1 {
      return "lost update"
    }
    if cycle.count == 2, antiDependencies.count == 1, kinds.contains(.writeRead) { return "fractured read" }
    if cycle.count == 4, antiDependencies.count == 2, !neighbours, kinds.filter({ $0 == .writeRead }).count == 2 {
      return "long fork"
    }
  }
  if antiDependencies.isEmpty {
    return (kinds.contains(.writeRead) ? "G1c" : kinds.contains(.writeWrite) ? "G0" : "G1c") + suffix
  }
  return (antiDependencies.count == 1 ? "G-single" : neighbours ? "G2-item" : "G-nonadjacent") + suffix
}
