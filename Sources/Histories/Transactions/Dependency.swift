/// What leads from one transaction to another: the edges of Adya's graph, and the orders that a level counts.
struct Dependency {
  enum Kind {
    /// The second read what the first wrote.
    case reads
    /// The second overwrote what the first wrote.
    case overwrites
    /// The second overwrote what the first read.
    case misses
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
  /// Adya 1999: serializability forbids all cycles, snapshot isolation those without two neighbouring misses.
  func forbids(_ first: Dependency.Kind, then second: Dependency.Kind) -> Bool {
    switch rule {
    case .serializable, .updateSerializable: true
    case .snapshot: !(first == .misses && second == .misses)
    case .prefix: second != .misses || first != .misses && first != .overwrites
    default: true
    }
  }

  /// Whether a cycle may have more than one miss and still be forbidden.
  var forbidsSeveralMisses: Bool {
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
  let misses = cycle.filter { $0.kind == .misses }
  let neighbours = zip(kinds, kinds.dropFirst() + kinds.prefix(1)).contains { $0 == .misses && $1 == .misses }
  let suffix = kinds.contains(.realTime) ? "-realtime" : kinds.contains(.session) ? "-process" : ""
  if suffix.isEmpty {
    let keys = Set(cycle.map(\.key))
    if cycle.count == 2, misses.count == 2 { return keys.count == 1 ? "lost update" : "write skew" }
    if cycle.count == 2, misses.count == 1, kinds.contains(.overwrites), keys.count == 1 { return "lost update" }
    if cycle.count == 2, misses.count == 1, kinds.contains(.reads) { return "fractured read" }
    if cycle.count == 4, misses.count == 2, !neighbours, kinds.filter({ $0 == .reads }).count == 2 {
      return "long fork"
    }
  }
  if misses.isEmpty { return (kinds.contains(.reads) ? "G1c" : kinds.contains(.overwrites) ? "G0" : "G1c") + suffix }
  return (misses.count == 1 ? "G-single" : neighbours ? "G2-item" : "G-nonadjacent") + suffix
}
