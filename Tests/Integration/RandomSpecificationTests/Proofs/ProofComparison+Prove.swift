import TestSupport

extension ProofComparison {
  /// `prove` may leave a property undecided, or refuse it and name a source line. Every verdict
  /// that it gives must be right.
  mutating func compareProof(of specification: ProofSpecification) async throws {
    let model = specification.model(.claims)
    let bound = specification.bound == 1 ? [] : ["--bound", "\(specification.bound)"]
    let outcome = try await command.run(["prove", Self.firstFile, "--json", "--model", model] + bound + Self.timeout)
    for (kind, details) in mistakes(in: outcome, of: specification) {
      differs(specification, model, (["prove"] + bound).joined(separator: " "), kind, details)
    }
  }

  private mutating func mistakes(in outcome: Outcome, of specification: ProofSpecification) -> [(String, String)] {
    guard [0, 12, 20, 75].contains(outcome.code) else { return [("fails", Self.summary(of: outcome))] }
    guard let answer = Answer.all(in: outcome.output)[specification.model(.claims)], !answer.properties.isEmpty else {
      guard outcome.code == 20, Self.namesLine(outcome.errors) else {
        return [("no report and no line", Self.summary(of: outcome))]
      }
      count(.refused)
      return []
    }
    var found: [(String, String)] = []
    if answer.json["stopReason"] is String { count(.stopped) }
    let violations = violations(of: specification)
    for (name, isViolated) in violations {
      guard let property = answer.properties.first(where: { $0.name == name }) else {
        found.append(("property left out", name.debugDescription))
        continue
      }
      if let kind = mistake(in: property.json, isViolated: isViolated) {
        found.append((kind, "\(name.debugDescription) \(property.json["reason"] as? String ?? "")"))
      }
    }
    let helpers = specification.invariants.filter(\.isHelper).flatMap(\.names)
    let violated = violations.filter(\.isViolated).map(\.name)
    let saysProved = outcome.code == 0 || answer.json["proved"] as? Bool == true
    if saysProved && !violated.allSatisfy(helpers.contains) || outcome.code == 12 && violated.isEmpty {
      found.append(("exit code", "\(outcome.code), where the search violates \(violated)"))
    }
    return found
  }

  private mutating func mistake(in property: [String: Any], isViolated: Bool) -> String? {
    let verdict = property["verdict"] as? String
    let saysViolated = property["violated"] as? Bool
    if verdict == "proved" {
      count(.proved)
      return isViolated ? "proved, but the search violates it" : nil
    }
    if saysViolated == true || verdict == "false-initially" {
      count(.refuted)
      return isViolated ? nil : "refuted, but it holds"
    }
    count(verdict == "untranslatable" ? .refused : .undecided)
    if saysViolated == false && isViolated { return "said to hold in every run, but the search violates it" }
    let lacksLine = verdict == "untranslatable" && !Self.namesLine(property["reason"] as? String ?? "")
    return lacksLine ? "refused without a line" : nil
  }

  /// For each property given to `prove`, whether an ordinary search finds a violation.
  private func violations(of specification: ProofSpecification) -> [(name: String, isViolated: Bool)] {
    let opposites = plain[specification.model(.opposites)]?.verdicts ?? [:]
    var violations = specification.invariants.flatMap(\.names).map { (name: $0, isViolated: opposites[$0] == "holds") }
    if let step = specification.step {
      violations.append((step.name, plain[specification.model(.step)]?.verdict == "violated"))
    }
    return violations
  }
}
