/// The standard name of the anomaly that a dependency cycle represents. The names come from Adya 1999, Berenson et al.
/// 1995, Bailis et al. 2014, Sovran et al. 2011, and otherwise from Elle, which adds `-process` and `-realtime` if a
/// cycle needs those orders.
func anomaly(of cycle: [Dependency]) -> String {
  let kinds = cycle.map(\.kind)
  let antiDependencies = cycle.filter { $0.kind == .readWrite }
  let neighbours = zip(kinds, kinds.dropFirst() + kinds.prefix(1)).contains { $0 == .readWrite && $1 == .readWrite }
  let suffix = orderSuffix(of: cycle)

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
    let isWriteCycle = kinds.contains(.writeWrite) && !kinds.contains(.writeRead)
    return (isWriteCycle ? "G0" : "G1c") + suffix
  }
  if antiDependencies.count == 1 { return "G-single" + suffix }
  return (neighbours ? "G2-item" : "G-nonadjacent") + suffix
}

func orderSuffix(of cycle: [Dependency]) -> String {
  if cycle.contains(where: { $0.kind == .realTime }) { return "-realtime" }
  return cycle.contains { $0.kind == .session } ? "-process" : ""
}

/// The weakest isolation levels that forbid an anomaly of transactions. Its name may have spaces in place of hyphens.
func modelsThatForbid(_ anomaly: String) -> [String] {
  switch anomaly.replacing(" ", with: "-") {
  case "internal": ["read-uncommitted", "item-cut-isolation"]
  case "G0", "future-read", "unwritten", "duplicate-elements", "reversed-appends": ["read-uncommitted"]
  case "G1a", "G1b", "G1c", "incompatible-order": ["read-committed"]
  case "non-repeatable-read": ["item-cut-isolation"]
  case "lost-update": ["cursor-stability"]
  case "fractured-read": ["read-atomic", "repeatable-read"]
  case "G-single": ["parallel-snapshot-isolation", "repeatable-read"]
  case "long-fork": ["prefix", "repeatable-read"]
  case "G-nonadjacent": ["snapshot-isolation", "repeatable-read"]
  case "G2-item", "write-skew": ["repeatable-read"]
  case "G0-process", "G1c-process": ["strong-session-read-committed"]
  case "G-single-process": ["strong-session-parallel-snapshot-isolation"]
  case "G-nonadjacent-process": ["strong-session-snapshot-isolation"]
  case "G2-item-process": ["strong-session-serializable"]
  case "G0-realtime", "G1c-realtime", "G-single-realtime", "G-nonadjacent-realtime": ["strong-snapshot-isolation"]
  case "G2-item-realtime": ["strict-serializable"]
  default: []
  }
}
