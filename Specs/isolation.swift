import DistCheck

/// The anomalies that five transaction isolation levels allow.
///
/// | level                           | read skew | long fork | lost update | write skew | read-only anomaly | blind write |
/// |---------------------------------|-----------|-----------|-------------|------------|-------------------|-------------|
/// | read committed                  | yes       | yes       | yes         | yes        | yes               | yes         |
/// | parallel snapshot isolation     | no        | yes       | no          | yes        | yes               | no          |
/// | snapshot isolation              | no        | no        | no          | yes        | yes               | no          |
/// | serializable snapshot isolation | no        | no        | no          | no         | no                | no          |
/// | two-phase locking               | no        | no        | no          | no         | no                | no          |
///
/// The levels are from Berenson et al., "A Critique of ANSI SQL Isolation Levels", 1995. Parallel snapshot isolation is
/// from Sovran et al., "Transactional Storage for Geo-replicated Systems", 2011. Serializable snapshot isolation is
/// from Cahill, Röhm and Fekete, "Serializable Isolation for Snapshot Databases", 2008. That paper also describes the
/// read-only anomaly of Fekete, O'Neil and O'Neil (2004).
///
/// The store keeps all versions of two rows. Each model has a few transactions with fixed programs, which would be
/// correct if they ran serially. A transaction performs its reads first, and applies its writes at commit time. The
/// result is correct if some serial order of the committed transactions explains what they read.
///
/// Assumptions: there are no crashes, and no phantoms, because no rows are added. ``KeyValueStore`` models snapshot
/// isolation with arbitrary transactions.
struct Isolation: Specification {
  enum Level: String, Enumeration {
    case readCommitted = "read committed"
    case parallelSnapshots = "parallel snapshot isolation"
    case snapshots = "snapshot isolation"
    case serializableSnapshots = "serializable snapshot isolation"
    case locking = "two-phase locking"
  }

  /// The anomalies. Each has a set of programs that can produce it.
  enum Anomaly: String, Enumeration {
    case readSkew = "read skew"
    case longFork = "long fork"
    case lostUpdate = "lost update"
    case writeSkew = "write skew"
    case readOnly = "a read-only anomaly"
    case blindWrite = "a skew by a blind write"
  }

  var level = Level.snapshots
  var anomaly = Anomaly.writeSkew

  enum Row: Enumeration { case x, y }
  typealias Rows = Subset<Row>
  enum Task {}
  typealias Transaction = ID<Task, 4>

  /// The read set and write set of each transaction.
  var programs: [(reads: Rows, writes: Rows)] {
    switch anomaly {
    case .readSkew: [([], .all), (.all, [])]
    case .longFork: [([], [.x]), ([], [.y]), (.all, []), (.all, [])]
    case .lostUpdate: [([.x], [.x]), ([.x], [.x])]
    case .writeSkew: [(.all, [.x]), (.all, [.y])]
    // A deposit to y, a withdrawal from x that looks at both accounts, and a report.
    case .readOnly: [([.y], [.y]), (.all, [.x]), (.all, [])]
    // The second transaction overwrites x without reading it, and misses the first one's y. A report sees both writes.
    case .blindWrite: [([], .all), ([.y], [.x]), (.all, [])]
    }
  }

  enum Phase: Enumeration { case waiting, open, committed, aborted }

  struct State: Variables {
    var phase = Transaction.Map<Phase>(.waiting)
    /// The committed transactions, in commit order. The versions of a row have the same order.
    var commits = Log<4, Transaction>()
    /// The transactions that were committed when this one began, as far as it can see them.
    var snapshot = Transaction.Map<Transaction.Set>([])
    var hasRead = Transaction.Map<Rows>([])
    /// The writer of the version that a transaction has read, or nil for the initial version.
    var source = Transaction.Map<Map<Row, 2, Transaction?>>(.init(nil))

    var committed: Transaction.Set { phase.keys { $0 == .committed } }
    var open: Transaction.Set { phase.keys { $0 == .open } }
  }

  func writes(_ t: Transaction) -> Rows { t.index < programs.count ? programs[t.index].writes : [] }
  func reads(_ t: Transaction) -> Rows { t.index < programs.count ? programs[t.index].reads : [] }

  /// Whether a transaction can begin with this snapshot.
  func isSnapshot(_ s: State, _ seen: Transaction.Set) -> Bool {
    // With parallel snapshots, some commits may not have reached this site yet. A commit never arrives before those
    // that it depends on.
    level == .parallelSnapshots
      ? seen.isSubset(of: s.committed) && seen.allSatisfy { t in s.snapshot[t].isSubset(of: seen) }
      : seen == s.committed
  }

  /// Whether one transaction has read a version that the other one replaces, while both were open.
  func misses(_ s: State, _ t: Transaction, _ other: Transaction) -> Bool {
    t != other && !reads(t).isDisjoint(with: writes(other)) && !s.snapshot[t].contains(other)
      && !s.snapshot[other].contains(t)
  }

  func canCommit(_ s: State, _ t: Transaction) -> Bool {
    let committed = s.committed.union([t])
    // First committer wins.
    let isFirst = s.committed.subtracting(s.snapshot[t]).allSatisfy { u in writes(u).isDisjoint(with: writes(t)) }
    switch level {
    case .readCommitted: return true
    case .parallelSnapshots, .snapshots: return isFirst
    // Every remaining anomaly has a pivot: a transaction with both incoming and outgoing read-write conflicts.
    case .serializableSnapshots:
      return isFirst
        && !committed.contains { pivot in
          committed.contains { u in misses(s, u, pivot) } && committed.contains { u in misses(s, pivot, u) }
        }
    // Rows that other transactions have read stay locked until those transactions end.
    case .locking: return s.open.allSatisfy { u in u == t || s.hasRead[u].isDisjoint(with: writes(t)) }
    }
  }

  var actions: Actions<State> {
    Action("Begin", for: Transaction.self, Transaction.Set.self) { s, t, seen in
      t.index < programs.count && s.phase[t] == .waiting && isSnapshot(s, seen)
    } then: { s, t, seen in
      s.phase[t] = .open
      s.snapshot[t] = seen
    }
    Action("Read", for: Transaction.self, Row.self) { s, t, row in
      s.phase[t] == .open && reads(t).contains(row) && !s.hasRead[t].contains(row)
    } then: { s, t, row in
      let seen = level == .readCommitted || level == .locking ? s.committed : s.snapshot[t]
      s.hasRead[t].insert(row)
      s.source[t][row] = nil
      for u in s.commits where seen.contains(u) && writes(u).contains(row) { s.source[t][row] = u }
    }
    Action("Commit", for: Transaction.self) { s, t in
      s.phase[t] == .open && s.hasRead[t] == reads(t) && canCommit(s, t)
    } then: { s, t in
      s.phase[t] = .committed
      s.commits.append(t)
    }
    if level != .readCommitted {
      Action("Abort", for: Transaction.self) { s, t in
        s.phase[t] == .open && s.hasRead[t] == reads(t) && !canCommit(s, t)
      } then: { s, t in
        s.phase[t] = .aborted
      }
    }
  }

  /// Whether the remaining transactions can run in some serial order, given the last writer of each row.
  func isSerial(_ s: State, _ rest: Transaction.Set, after last: Map<Row, 2, Transaction?>) -> Bool {
    rest.isEmpty
      || rest.contains { t in
        if !reads(t).allSatisfy({ row in s.source[t][row] == last[row] }) { return false }
        return isSerial(s, rest.subtracting([t]), after: Map { row in writes(t).contains(row) ? t : last[row] })
      }
  }

  var properties: Properties<State> {
    Always("serializable") { s in isSerial(s, s.committed, after: Map(nil)) }
    Always("a snapshot has only transactions that have committed") { s in
      s.snapshot.allSatisfy { $0.isSubset(of: s.committed) }
    }
    Step("a transaction with a program begins once") { before, after in
      Transaction.all.allSatisfy { t in
        before.phase[t] == .waiting
          ? after.phase[t] == .waiting || t.index < programs.count
          : after.snapshot[t] == before.snapshot[t] && (before.phase[t] == .open || after.phase[t] == before.phase[t])
      }
    }
    if level != .parallelSnapshots {
      Step("a transaction begins with all that is committed") { before, after in
        after.open.subtracting(before.open).allSatisfy { t in after.snapshot[t] == before.committed }
      }
    }
    if level == .snapshots || level == .parallelSnapshots {
      Always("only a conflict of writes aborts a transaction") { s in
        s.phase.keys { $0 == .aborted }.allSatisfy { t in
          s.committed.subtracting(s.snapshot[t]).contains { u in !writes(u).isDisjoint(with: writes(t)) }
        }
      }
    }
    AlwaysPossible("open transactions can end") { s in s.open.isEmpty }
    Sometimes("all commit") { s in s.commits.count == programs.count }
  }

  func mayStop(_ s: State) -> Bool { s.open.isEmpty }

  /// Whether the level allows the anomaly, according to the table above.
  static func allows(_ level: Level, _ anomaly: Anomaly) -> Bool {
    switch level {
    case .readCommitted: true
    case .parallelSnapshots: anomaly == .longFork || anomaly == .writeSkew || anomaly == .readOnly
    case .snapshots: anomaly == .writeSkew || anomaly == .readOnly
    case .serializableSnapshots, .locking: false
    }
  }

  static var models: Models {
    for level in Level.allCases {
      for anomaly in Anomaly.allCases where allows(level, anomaly) {
        Model("\(level.rawValue) allows \(anomaly.rawValue)", Isolation(level: level, anomaly: anomaly))
          .refutes("serializable")
      }
      for anomaly in Anomaly.allCases where !allows(level, anomaly) {
        Model("\(level.rawValue) excludes \(anomaly.rawValue)", Isolation(level: level, anomaly: anomaly))
      }
    }
  }
}
