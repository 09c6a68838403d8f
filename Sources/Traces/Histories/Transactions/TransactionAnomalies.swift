/// Finds every kind of anomaly in a history of transactions, with its count and its smallest example.
struct TransactionAnomalies {
  private let relations: HistoryRelations
  private let explainer: ViolationExplainer
  private var committed: CommittedTransactions { relations.committed }
  private(set) var list = AnomalyList()

  init(_ relations: HistoryRelations, isStopped: () -> Bool) {
    self.relations = relations
    explainer = ViolationExplainer(relations: relations, level: IsolationLevel(rule: .serializable, order: .realTime))
    for problem in relations.problems.compactMap({ $0 }) {
      guard problem.kind != .ambiguous else {
        list.gap = explainer.ambiguity(problem)
        continue
      }
      add(problem.kind.anomaly, count: problem.count, explainer.violation(problem))
    }

    if let (transaction, first, second) = relations.unrepeatable {
      add(
        "non-repeatable-read", count: relations.unrepeatableReaders.count,
        explainer.unrepeatable(transaction, first, second))
    }

    let known = KnownDependencies(
      committed, hasRealTime: relations.history.hasRealTime && relations.history.hasBeginnings)
    addLostUpdates(known)
    let edges = CycleCensus.withinComponents(known.edges, transactions: committed.count).edges
    var isComplete = known.isComplete

    let patterns: [CyclePattern] =
      (relations.isLists ? [.g0] : []) + [.g1c, .single, .longFork, .nonadjacent, .adjacent]
    for (suffix, orders) in [("", []), ("-process", [.session]), ("-realtime", [.session, .realTime])]
      as [(String, Set<Dependency.Kind>)]
    {
      for pattern in patterns where suffix.isEmpty || pattern.lengths.upperBound == .max {
        isComplete =
          addCycles(
            pattern, suffix, edges.filter { pattern.kinds.contains($0.kind) || orders.contains($0.kind) }, isStopped)
          && isComplete
      }
    }

    if !list.all.contains(where: { $0.name == "G0" }), !relations.appends.cycle(isStopped: isStopped).isEmpty {
      add("G0", count: 1, explainer.appendCycle(isStopped: isStopped))
    }
    if !isComplete { list.gap = "the search for dependency cycles was stopped early" }
  }

  private mutating func add(_ name: String, count: Int, _ example: Violation) {
    list.add(name, count: count, forbiddenBy: modelsThatForbid(name)) { example }
  }

  /// Returns whether the search was complete.
  private mutating func addCycles(
    _ pattern: CyclePattern, _ suffix: String, _ edges: [Dependency], _ isStopped: () -> Bool
  ) -> Bool {
    var edges = edges

    if pattern.name + suffix == "G0" {
      // Use only transactions that are known to have committed. Under read uncommitted, being read does not prove that.
      func isCertain(_ transaction: Int) -> Bool {
        relations.transactions[Int(committed.historyIndices[transaction])].span.outcome == .ok
      }
      edges.removeAll { !isCertain($0.source) || !isCertain($0.target) }
    }

    let census = CycleCensus(
      pattern, edges: edges, transactions: committed.count, counts: { orderSuffix(of: $0) == suffix },
      isStopped: isStopped)
    if let cycle = census.shortest {
      add(pattern.name + suffix, count: census.count, explainer.violation(cycle: cycle, in: committed))
    }
    return census.isComplete
  }

  /// Each version counts once, however many updates of it are lost.
  private mutating func addLostUpdates(_ known: KnownDependencies) {
    var firstWriters: [Int: Int] = [:]
    var lost: Set<Int> = []
    for reader in 0..<committed.count {
      for read in committed.reads(of: reader) where committed.version(of: committed.readKeys[read], by: reader) >= 0 {
        let slot = known.slot(of: read)
        let key = committed.readKeys[read]
        let version = committed.readVersions[read]
        let next: Int32 =
          if !committed.isLists {
            -1
          } else if version < 0 {
            committed.firstVersions[Int(key)]
          } else {
            committed.nextVersions[Int(version)]
          }
        let other = next >= 0 ? Int(committed.versionOwners[Int(next)]) : firstWriters[slot, default: reader]
        firstWriters[slot] = other
        guard other != reader, lost.insert(slot).inserted else { continue }

        let missed = Dependency(
          source: reader, target: other, kind: .readWrite, key: key, writer: committed.writer(ofRead: read))
        var back = missed
        back.source = other
        back.target = reader
        if next >= 0 {
          back.kind = .writeWrite
          back.writer = other
        }
        list.add("lost-update", forbiddenBy: modelsThatForbid("lost-update")) { [explainer, committed] in
          explainer.violation(cycle: [missed, back], in: committed)
        }
      }
    }
  }
}
