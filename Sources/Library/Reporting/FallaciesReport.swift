import DistCheckKernel

/// How one model behaves when a common assumption about distributed systems is dropped.
package struct FallaciesReport {
  package var specification: String
  package var model: String
  /// The largest number of faults that was tried.
  package var limit: Int
  package var rows: [Row]
  package var fixedInputs: [FixedInput] = []

  package struct Row {
    package var fallacy: Fallacy
    package var outcome: Outcome

    package init(_ fallacy: Fallacy, _ outcome: Outcome) {
      self.fallacy = fallacy
      self.outcome = outcome
    }
  }

  package enum Outcome {
    /// A property is violated. `faults` lists the smallest combinations of faults that suffice.
    case breaks(property: String, faults: [FaultCount], states: Int, replayCommand: String)
    /// - Parameter isLimited: Whether the result covers only up to `limit` faults, rather than any number of faults.
    case holds(faults: [FaultKind], isLimited: Bool)
    /// The model already lets messages take any amount of time and overtake each other.
    case isInModel
    case notModelled
    /// The number of messages that each goal takes.
    case costs([(goal: String, cost: MessageCost)])
    case unknown(String)
  }

  package init(specification: String, model: String, limit: Int, rows: [Row]) {
    self.specification = specification
    self.model = model
    self.limit = limit
    self.rows = rows
  }

  func text(_ style: Style) -> [String] {
    let width = rows.map(\.fallacy.rawValue.count).max() ?? 0
    var lines = [
      style.heading(specification),
      "  \(style.heading(model)), with up to \(FaultCount.number(limit)) \(limit == 1 ? "fault" : "faults")"
        + fixedInputs.clause,
    ]
    for row in rows {
      let name = row.fallacy.rawValue.padded(to: width)
      let parts = describe(row, style)
      lines.append("    \(name)  \(parts.first ?? "")")
      lines += parts.dropFirst().map { String(repeating: " ", count: width + 6) + $0 }
    }
    return lines
  }

  private func describe(_ row: Row, _ style: Style) -> [String] {
    switch row.outcome {
    case .breaks(let property, let faults, let states, let command):
      let least = faults.first.map { $0.counts.isEmpty ? "without any fault" : "with \($0)" } ?? ""
      let others = faults.dropFirst().map { ", or \($0)" }.joined()
      let length = counted(states, "state")
      return [style.red("breaks \(least)\(others)") + ": \"\(property)\", in \(length)", style.dim(command)]
    case .holds(let faults, let isLimited):
      let kinds = faults.map { $0.noun(plural: true) }.joined(separator: ", ")
      let many = isLimited ? "up to \(FaultCount.number(limit))" : "any number of"
      return [style.green("holds") + " with \(many) \(kinds)"]
    case .isInModel: return [style.green("holds") + ": the model already lets messages be delayed and reordered"]
    case .notModelled: return [style.dim("not modelled; to model it, add") + " \(row.fallacy.declaration)"]
    case .costs(let costs): return costs.map { "\"\($0.goal)\" takes \($0.cost.text) messages" }
    case .unknown(let reason): return [style.yellow("inconclusive") + ": \(reason)"]
    }
  }

  var json: JSON {
    let object: JSON = .object([
      "schema": .integer(Report.schema), "spec": .string(specification), "model": .string(model),
      "mostFaults": .integer(limit), "fallacies": .array(rows.map(\.json)),
    ])
    return fixedInputs.isEmpty ? object : object.with("assumes", fixedInputs.json)
  }
}

extension FallaciesReport.Row {
  fileprivate var json: JSON {
    func verdict(_ name: String) -> JSON { .object(["fallacy": fallacy.rawValue.json, "verdict": name.json]) }
    switch outcome {
    case .breaks(let property, let faults, let states, let command):
      return verdict("breaks").with("property", property.json).with("fewestFaults", faults.json)
        .with("states", states.json).with("replay", command.json)
    case .holds(let faults, let isLimited):
      return verdict("holds").with("faults", faults.json).with("limited", isLimited.json)
    case .isInModel: return verdict("holds").with("faults", .array([])).with("limited", false)
    case .notModelled: return verdict("not-modelled").with("declaration", fallacy.declaration.json)
    case .costs(let costs):
      let goals = costs.map { goal, cost -> JSON in
        .object(["name": goal.json, "leastMessages": cost.least.json, "greatestMessages": JSON(cost.greatest)])
      }
      return verdict("costs").with("goals", .array(goals))
    case .unknown(let reason): return verdict("inconclusive").with("reason", reason.json)
    }
  }
}
