extension ProofComparison {
  private typealias Faults = ProofSpecification.Faults

  /// Checks `--fewest-faults`, with and without `--faults`, against a separate search for each fault budget.
  mutating func compareFewestFaults(of specification: ProofSpecification) async throws {
    guard specification.faultInvariant != nil else { return }

    let model = specification.model(.faults)
    let limit = ProofSpecification.faultLimit
    let breaking = ProofSpecification.budgets.filter { plain[specification.model($0)]?.verdict == "violated" }

    for budget in [nil, "crash=1", "crash=1,loss=any"] {
      let options = ["--fewest-faults", "\(limit)"] + (budget.map { ["--faults", $0] } ?? [])
      let run = options.joined(separator: " ")
      let (answers, outcome) = try await search([model], options)
      guard let answer = answers[model], answer.isDecided, let faults = answer.json["faults"] as? [String: Any] else {
        differs(specification, model, run, "no verdict", answers[model]?.summary ?? Self.summary(of: outcome))
        continue
      }

      let allowed = breaking.filter { Self.allows(budget ?? "any", $0) }
      let right = allowed.filter { one in !allowed.contains { $0 != one && $0.isWithin(one) } }
      let given = (faults["fewest"] as? [[String: Int]] ?? []).map {
        Faults(crash: $0["crash"] ?? 0, loss: $0["loss"] ?? 0)
      }

      if Set(given) != Set(right) || (answer.verdict == "holds") != right.isEmpty {
        differs(specification, model, run, "fewest faults", "\(right) is right, not \(given) (\(answer.verdict))")
      } else if right.isEmpty {
        // The verdict states the fault budget that it covers, so no search within that budget may find a violation.
        let covered = faults["budget"] as? String ?? "any"
        let breaksAtAll = plain[model]?.verdict == "violated"
        if breaking.contains(where: { Self.allows(covered, $0) }) || covered == "any" && breaksAtAll {
          differs(specification, model, run, "claims too much", "holds with --faults \(covered), but a search does not")
        }
      } else {
        count(.brokenByFaults)
      }
    }
  }

  /// Whether a fault budget allows the given faults. The budget is `any`, or is written as for `--faults`.
  private static func allows(_ budget: String, _ faults: Faults) -> Bool {
    if let total = budget == "any" ? .max : Int(budget) { return faults.crash + faults.loss <= total }
    func limit(_ kind: String) -> Int {
      let entry = budget.split(separator: ",").first { $0.hasPrefix("\(kind)=") }
      return entry.map { Int($0.dropFirst(kind.count + 1)) ?? .max } ?? 0
    }
    return faults.isWithin(Faults(crash: limit("crash"), loss: limit("loss")))
  }
}
