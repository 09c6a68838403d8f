extension ProofComparison {
  private static let reductions = [
    ["--threads", "1"], ["--threads", "2", "--symmetry"], ["--threads", "2"], ["--threads", "1", "--symmetry"],
  ]

  /// A reduced search gives the verdict of the plain one, or is refused with a line.
  mutating func compareReductions(of specification: ProofSpecification) async throws {
    let ways = Self.reductions.filter { specification.isSymmetric || !$0.contains("--symmetry") }
    for model in reducedModels(of: specification) {
      reductionTurn += 1
      for way in isThorough ? ways : [ways[reductionTurn % ways.count]] {
        let options = ["--reduce", "--analyze-first"] + way
        // A refusal ends the command, so each model has a command of its own.
        let (answers, outcome) = try await search([model], options)
        let run = options.joined(separator: " ")
        if outcome.code == 64 {
          count(.reductionRefused)
          if !Self.namesLine(outcome.errors) {
            differs(specification, model, run, "refused without a line", Self.summary(of: outcome))
          }
        } else if let right = plain[model], let given = answers[model] {
          if let (kind, details) = mistake(in: given, right, usesSymmetry: way.contains("--symmetry")) {
            differs(specification, model, run, kind, details)
          }
        } else {
          differs(specification, model, run, "no report", Self.summary(of: outcome))
        }
      }
    }
  }

  private func reducedModels(of specification: ProofSpecification) -> [String] {
    guard isThorough else {
      return specification.isRare
        ? [specification.model(.single)] : [specification.model(.deadlock), specification.model(.opposites)]
    }
    let roles = specification.roles.filter { [.opposites, .single, .step, .deadlock].contains($0) }
    // Faults that share a budget depend on each other.
    let budgeted = specification.faultInvariant == nil ? [] : [specification.model(.init(crash: 1, loss: 1))]
    return roles.map(specification.model) + budgeted
  }

  private mutating func mistake(in given: Answer, _ right: Answer, usesSymmetry: Bool) -> (String, String)? {
    guard given.verdict == right.verdict else { return ("verdict", "\(right.verdict) is right, not \(given.summary)") }
    count(usesSymmetry ? .reducedWithSymmetry : .reduced)
    // A search that ends at a violation has seen some of the states only, and which ones depends on the reduction.
    guard right.isComplete && given.isComplete else { return nil }
    let verdicts = given.verdicts
    let wrong = right.verdicts.filter { verdicts[$0.key] != $0.value }.keys.sorted()
    if !wrong.isEmpty { return ("verdicts of properties", "\(wrong)") }
    if given.distinctStates > right.distinctStates {
      return ("states", "there are \(right.distinctStates), not \(given.distinctStates)")
    }
    if given.distinctStates < right.distinctStates && !usesSymmetry { count(.reducedToFewer) }
    return nil
  }
}
