/// Turns a violation of an isolation level into a readable explanation: a few transactions, a cycle, and a reason for
/// each edge.
struct ViolationExplainer {
  let relations: HistoryRelations
  let level: IsolationLevel

  private var history: RecordedHistory { relations.history }

  /// `core` must be committed transactions that violate the level by themselves.
  func violation(_ core: [Int], isStopped: () -> Bool) -> Violation {
    let few = smallest(core, isStopped)
    let historyIndices = few.historyIndices.map(Int.init)
    guard few.count <= 40, let found = CycleFinder(few, level).find(isStopped: isStopped) else {
      return Violation(
        core: historyIndices,
        summary: "no order of \(historyIndices.count) transactions explains what they read"
          + (few.count > 40 ? "; a smaller example may exist" : ""))
    }

    var violation = violation(cycle: found.cycle, in: few)
    violation.core = historyIndices
    violation.anomaly = certainName(of: found.cycle, in: few, isStopped)
    if !found.otherwise.isEmpty {
      let otherwise =
        ". The opposite order of writes also fails: " + found.otherwise.map { reason($0, few) }.joined(separator: "; ")
      violation.summary += otherwise
      violation.headline? += otherwise
    }
    return violation
  }

  func violation(cycle: [Dependency], in some: CommittedTransactions) -> Violation {
    let edges = cycle.map { one in
      Violation.Edge(
        from: Int(some.historyIndices[one.source]), to: Int(some.historyIndices[one.target]), reason: reason(one, some))
    }
    let headline = enumerated(edges.map { history.label($0.from) }) + " cannot be ordered"
    var violation = Violation(
      core: edges.map(\.from), summary: "\(headline): " + edges.map(\.reason).joined(separator: "; "))
    violation.headline = headline
    violation.edges = edges
    violation.anomaly = anomaly(of: cycle)
    return violation
  }

  /// The name of the anomaly that a cycle represents. Returns nil if the cycle relies on a guessed write order, and a
  /// different order would avoid that anomaly.
  private func certainName(of cycle: [Dependency], in few: CommittedTransactions, _ isStopped: () -> Bool) -> String? {
    var name = anomaly(of: cycle)
    if name.hasPrefix("G0") {
      if name == "G0", !relations.appends.cycle(isStopped: isStopped).isEmpty { return name }
      if name == "G0" || !relations.isLists { name = "G1c" + name.dropFirst(2) }
    }
    let isCertain = modelsThatForbid(name).allSatisfy { model in
      guard let level = IsolationLevel(named: model), level != self.level else { return true }
      return conflict(in: few, level, isStopped) != nil
    }
    return isCertain ? name : nil
  }

  /// Finds a subset of the transactions that violates the isolation level. Returns nil if the level holds, or if the
  /// search was stopped.
  private func conflict(in some: CommittedTransactions, _ level: IsolationLevel, _ isStopped: () -> Bool) -> [Int]? {
    let answer = LevelDecision(committed: some, level: level).answer(isStopped: isStopped)
    return if case .broken(let core) = answer { core } else { nil }
  }

  /// Drops transactions for as long as the rest still violates the level, first in large chunks and then one at a time.
  private func smallest(_ core: [Int], _ isStopped: () -> Bool) -> CommittedTransactions {
    func only(_ kept: [Int], of all: CommittedTransactions) -> CommittedTransactions {
      var isKept = [Bool](repeating: false, count: all.count)
      for transaction in kept { isKept[transaction] = true }
      return all.restricted { isKept[$0] }
    }

    var some = only(core, of: relations.committed).compacted()
    if conflict(in: some, level, isStopped) == nil {
      guard relations.committed.count <= 10_000 else { return some }
      some = relations.committed.compacted()
    }

    var size = max(1, some.count / 2)
    var start = 0
    var tests = 0
    while !isStopped(), tests < 3000 {
      if start >= some.count {
        if size == 1 { break }
        size = max(1, size / 2)
        start = 0
      }
      tests += 1
      let rest = some.restricted { $0 < start || $0 >= start + size }
      if let smaller = conflict(in: rest, level, isStopped) {
        // Try keeping only the transactions that were involved in the conflict, which is usually enough to reproduce
        // it.
        let least = only(smaller, of: rest)
        if least.count < rest.count, conflict(in: least, level, isStopped) != nil {
          some = least
          size = min(size, max(1, some.count / 2))
          start = 0
        } else {
          some = rest
        }
      } else {
        start += size
      }
    }
    return some
  }

  private func reason(_ one: Dependency, _ few: CommittedTransactions) -> String {
    func index(_ transaction: Int) -> Int { Int(few.historyIndices[transaction]) }
    let source = history.label(index(one.source))
    let target = history.label(index(one.target))
    switch one.kind {
    case .session: return "\(target) came after \(source) in \(history.process(index(one.source)))"
    case .realTime: return "\(source) completed before \(target) began"
    default: break
    }

    let key = few.originalKeys.isEmpty ? one.key : few.originalKeys[Int(one.key)]
    let name = history.keys[key]
    let value = one.writer < 0 ? history.names[Names.none] : written(key, by: index(one.writer))
    switch (one.kind, relations.isLists) {
    case (.writeRead, false): return "\(target) read \(name) = \(value), which \(source) wrote"
    case (.writeRead, true): return "\(target) read \(name) with \(value), which \(source) appended"
    case (.writeWrite, false): return "\(target) overwrote \(name) = \(value), which \(source) wrote"
    case (.writeWrite, true): return "\(target) appended to \(name) after \(source) had appended \(value)"
    case (_, false): return "\(target) overwrote \(name) = \(value), which \(source) read"
    default:
      return "\(source) read \(name) without \(written(key, by: index(one.target))), which \(target) appended"
    }
  }

  private func written(_ key: Int32, by historyIndex: Int) -> String {
    let access = history.accesses[relations.accesses(of: historyIndex)].last { $0.key == key && $0.kind != .read }
    return access.map { history.names[$0.value] } ?? "?"
  }

  // MARK: Single reads

  func violation(_ problem: ReadProblem) -> Violation {
    let other = problem.other.map(history.label) ?? ""
    let rest =
      switch problem.kind {
      case .ownWriteMissing: ", which does not match its own earlier write"
      case .ownFuture: ", which it did not write until later"
      case .unwritten: ", which nobody wrote"
      case .duplicate: " twice, though that value was appended only once"
      case .reversed: ", which is not the order in which \(other) appended those values"
      case .aborted: ", written by \(other), which failed"
      case .intermediate:
        other.isEmpty
          ? ", which is only part of what one transaction wrote"
          : ", an intermediate value that \(other) later overwrote"
      case .incompatibleOrder: ", but \(other) read a list with a different prefix"
      case .ambiguous: ""
      }
    var violation = Violation(core: [problem.reader], summary: text(problem) + rest)
    if let other = problem.other, other != problem.reader { violation.core.append(other) }
    violation.core.sort()
    violation.anomaly = problem.kind.anomaly
    return violation
  }

  func unrepeatable(
    _ transaction: Int, _ first: RecordedHistory.Access, _ second: RecordedHistory.Access
  ) -> Violation {
    var violation = Violation(
      core: [transaction],
      summary:
        "\(history.label(transaction)) read \(history.keys[first.key]) = \(text(first)), and then \(text(second))")
    violation.anomaly = "non-repeatable read"
    return violation
  }

  func ambiguity(_ problem: ReadProblem) -> String {
    "\(text(problem)), which was written more than once: "
      + "each write to a key needs a unique value, so that a read identifies its writer"
  }

  func appendCycle(isStopped: () -> Bool) -> Violation {
    let cycle = relations.appends.cycle(isStopped: isStopped)
    let historyIndices = cycle.map { Int(relations.appends.sources[$0]) }
    var violation = Violation(
      core: Array(Set(historyIndices)).sorted(),
      summary:
        "the lists that were read show the appends of \(enumerated(historyIndices.map(history.label))) "
        + "in contradictory orders")
    violation.edges = cycle.map { edge in
      let source = Int(relations.appends.sources[edge])
      let target = Int(relations.appends.targets[edge])
      return .init(
        from: source, to: target, reason: "\(history.label(target)) appended to a list after \(history.label(source))")
    }
    violation.anomaly = "G0"
    return violation
  }

  private func text(_ problem: ReadProblem) -> String {
    let value = problem.isElement ? "with \(history.names[problem.access.value])" : "= \(text(problem.access))"
    return "\(history.label(problem.reader)) read \(history.keys[problem.access.key]) \(value)"
  }

  /// Long lists are shortened.
  private func text(_ access: RecordedHistory.Access) -> String {
    if !relations.isLists { return history.names[access.value] }
    let list = history.elements(access.value)
    return (list.count > 8 ? "[…, " : "[") + list.suffix(8).map { history.names[$0] }.joined(separator: ", ") + "]"
  }
}
