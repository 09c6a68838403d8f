extension ProofComparison {
  private static let reductions = [
    ["--threads", "1"], ["--threads", "2", "--symmetry"], ["--threads", "2"], ["--threads", "1", "--symmetry"],
  ]

  /// A reduced search must give the same verdict as an unreduced one, or be refused with an error
  /// that names a source line.
  mutating func compareReductions(of specification: ProofSpecification) async throws {
    let ways = Self.reductions.filter { specification.isSymmetric || !$0.contains("--symmetry") }
    for model in reducedModels(of: specification) {
      reductionTurn += 1
      for way in isThorough ? ways : [ways[reductionTurn % ways.count]] {
        let options = ["--reduce", "--analyze-first"] + way
        // Each model runs separately, because the command exits as soon as it refuses one.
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
    // Include a model with a fault budget, because sharing a budget makes otherwise independent faults interact.
    let budgeted = specification.faultInvariant == nil ? [] : [specification.model(.init(crash: 1, loss: 1))]
    return roles.map(specification.model) + budgeted
  }

  private mutating func mistake(in given: Answer, _ right: Answer, usesSymmetry: Bool) -> (String, String)? {
    guard given.verdict == right.verdict else { return ("verdict", "\(right.verdict) is right, not \(given.summary)") }
    count(usesSymmetry ? .reducedWithSymmetry : .reduced)
    // A search that stops at a violation has seen only some of the states, and the reduction changes which ones.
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
