import DistCheckJSON

extension HistoryReport {
  /// The report as one JSON object on one line. `Documentation/JSON.md` describes its fields.
  package var json: String {
    JSON.object([
      "schema": 1,
      "history": .string(file),
      "type": .string(history.typeName),
      "verdict": .string(summary.rawValue),
      "operations": .integer(history.count),
      "processes": .integer(history.processes.count),
      "keys": .integer(history.keys.count),
      "seconds": .number(seconds),
      "reading": .object([
        "keys": JSON(history.reading.keys), "initial": JSON(history.reading.initial),
        "processField": JSON(history.reading.processField), "finalReads": .integer(history.finalReads),
      ]),
      "remarks": strings(history.remarks),
      "notes": strings(notes),
      "gaps": .array(gaps.map(json(gap:))),
      "strongest": strings(findings.strongest(in: lattice).map(\.model.name)),
      "weakestViolated": strings(findings.weakestViolated(in: lattice).map(\.model.name)),
      "models": .array(findings.map(json(finding:))),
      "violations": .array(boundaries.map { json(violation: $0.violation, of: $0.models) }),
      "anomalies": .array(anomalies.map(json(anomaly:))),
    ]).description
  }

  private func json(finding: HistoryCheck.Finding) -> JSON {
    var members: [JSON.Member] = []
    func add(_ key: String, _ text: String?) { members.append(JSON.Member(key: key, value: JSON(text))) }
    add("name", finding.model.name)
    add("title", title(finding.model))
    switch finding.verdict {
    case .holds: add("verdict", "holds")
    case .violated: add("verdict", "violated")
    case .unknown(let reason):
      add("verdict", "inconclusive")
      add("reason", reason)
    }
    add("follows", finding.follows?.name)
    return .object(members)
  }

  private func json(gap: HistoryGap) -> JSON {
    func json(_ options: [HistoryGap.Option]) -> JSON { strings(options.map { "\($0.name)=\($0.value)" }) }
    return .object([
      "reason": .string(gap.reason), "options": json(gap.options), "readings": .array(gap.readings.map(json)),
    ])
  }

  private func json(anomaly: Anomaly) -> JSON {
    .object([
      "name": .string(anomaly.name), "count": .integer(anomaly.count), "witnesses": strings(anomaly.witnesses),
      "example": json(violation: anomaly.example, of: anomaly.forbiddenBy),
    ])
  }

  private func json(violation: Violation, of models: [ConsistencyModel]) -> JSON {
    let orders = violation.orders.map { order in JSON.array(order.map { JSON.integer($0 + 1) }) }
    return .object([
      "models": strings(models.map(\.name)),
      "anomaly": JSON(violation.anomaly),
      "summary": .string(violation.summary),
      "core": .array(violation.core.map(json(operation:))),
      "orders": .array(orders),
      "edges": .array(violation.edges.map(json(edge:))),
    ])
  }

  private func json(operation index: Int) -> JSON {
    let span = history.span(index)
    return .object([
      "operation": .integer(index + 1),
      "line": .integer(Int(span.line)),
      "process": .string(history.processes[span.process]),
      "text": .string(history.line(index, limit: .max)),
    ])
  }

  private func json(edge: Violation.Edge) -> JSON {
    .object(["from": .integer(edge.from + 1), "to": .integer(edge.to + 1), "reason": .string(edge.reason)])
  }

  private func strings(_ texts: [String]) -> JSON { .array(texts.map(JSON.string)) }
}
