import DistCheckKernel

extension Report {
  /// The violated quantity that the report shows. If the model expects one of the violations, that one is chosen.
  package var violatedQuantity: Quantity? {
    let violated = quantities.filter { $0.verdict == .violated }
    return violated.first { expectation.expectsViolation(of: $0.name) } ?? violated.first
  }

  /// Also updates the verdict and the expectation to match the quantities.
  package mutating func settle(_ answers: [Quantity], stopReason reason: StopReason?) {
    quantities = answers
    func isExpected(_ quantity: Quantity) -> Bool { expectation.expectsViolation(of: quantity.name) }
    if answers.contains(where: { $0.verdict == .violated }) {
      verdict = .violated
    } else if verdict == .holds, answers.contains(where: { $0.verdict == .inconclusive }) {
      verdict = .inconclusive
      stopReason = reason
    }
    for quantity in answers where quantity.verdict != (isExpected(quantity) ? .violated : .holds) {
      let found =
        switch quantity.verdict {
        case .violated: "it violates \"\(quantity.name)\""
        case .holds: "\"\(quantity.name)\" holds"
        case .inconclusive, .leftOut: "\"\(quantity.name)\" is undecided"
        }
      expectation.mismatches.append("\(expectation.phrase), but \(found)")
    }
  }

  package func quantityLines(_ style: Style) -> [String] { quantities.text(style) + chanceNotes.map(style.dim) }

  package var chanceNotes: [String] {
    let saysMore = !properties.allSatisfy { $0.kind == .deadlock && $0.verdict != .violated }
    return facts.hasChance && scenario == nil && saysMore
      ? ["safety and liveness checks treat a random draw as a choice, and ignore its probability"] : []
  }
}
