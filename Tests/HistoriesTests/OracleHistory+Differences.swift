import DistCheckHistories

extension OracleHistory {
  /// Lists disagreements with the oracle, and inconsistencies between the results.
  func differences() -> [String] {
    (history.hasTransactions ? transactionDifferences() + misnamedViolations() : objectDifferences())
      + history.report().contradictions { (verdicts[$0.name] as? Bool).map(!) }
  }

  /// For each anomaly name, the weakest isolation level that forbids the anomaly.
  private static let forbidding = [
    "G0": "read-uncommitted", "G1a": "read-committed", "G1b": "read-committed", "G1c": "read-committed",
    "incompatible-order": "read-committed", "lost update": "cursor-stability", "fractured read": "read-atomic",
    "G-single": "parallel-snapshot-isolation", "long fork": "prefix", "G-nonadjacent": "snapshot-isolation",
    "write skew": "repeatable-read", "G2-item": "repeatable-read", "non-repeatable read": "item-cut-isolation",
    "G1c-process": "strong-session-read-committed", "G-single-process": "strong-session-parallel-snapshot-isolation",
    "G-single-realtime": "strong-snapshot-isolation",
  ]

  private func misnamedViolations() -> [String] {
    let explained = TransactionChecks().verdicts(of: history).compactMap { _, verdict in
      if case .violated(let violation) = verdict { violation } else { nil }
    }
    return (explained + history.report().anomalies.map(\.example)).compactMap(\.anomaly).compactMap { name in
      Self.forbidding[name].flatMap { verdicts[$0] as? Bool == true ? "\(name), but \($0) holds" : nil }
    }
  }

  private func objectDifferences() -> [String] {
    let checks = ObjectChecks()
    var found: [String] = []
    for (name, expected) in verdicts {
      switch name {
      case "versions-stale", "time-stale":
        let stale = name == "time-stale" ? checks.timeStale(of: history) : checks.versionsStale(of: history)
        let expected = (expected as? Int).map { Staleness.atMost($0) } ?? .unbounded
        if stale != expected { found.append("\(name): \(stale), not \(expected)") }
      case "session-guarantees-together":
        let sets = checks.sessionGuaranteesTogether(of: history).map { Set($0.map { Set($0.map(\.name)) }) }
        if sets != Set((expected as! [[String]]).map { Set($0) }) {
          found.append("\(name): \(sets as Any), not \(expected)")
        }
      default:
        let model = ConsistencyModel(name)
        switch (checks.verdict(of: history, for: model), expected as! Bool) {
        case (.holds, true): continue
        case (.violated(let violation), false):
          // The operations of an explanation must violate the model on their own.
          guard case .violated = checks.verdict(of: history.only(violation.core), for: model) else {
            found.append("\(name): the core \(violation.core) satisfies it")
            continue
          }
        case (let verdict, _): found.append("\(name): \(verdict), not \(expected)")
        }
      }
    }
    return found
  }

  private func transactionDifferences() -> [String] {
    var found: [String] = []
    for (model, verdict) in TransactionChecks().verdicts(of: history) {
      switch (verdict, verdicts[model.name] as? Bool) {
      case (.holds, true): continue
      case (.violated(let violation), false):
        if violation.core.isEmpty || violation.summary.isEmpty { found.append("\(model.name): no explanation") }
        let nexts = violation.edges.dropFirst() + violation.edges.prefix(1)
        if zip(violation.edges, nexts).contains(where: { $0.to != $1.from }) {
          found.append("\(model.name): \(violation.edges) is no circle")
        }
      case (_, let expected): found.append("\(model.name): \(verdict), not \(expected as Any)")
      }
    }
    return found
  }
}

extension RecordedHistory {
  /// The history restricted to the operations at these indices.
  func only(_ places: [Int]) -> RecordedHistory {
    guard case .operations(let operations) = content else { return self }
    var history = self
    history.content = .operations(places.sorted().map { operations[$0] })
    return history
  }
}
