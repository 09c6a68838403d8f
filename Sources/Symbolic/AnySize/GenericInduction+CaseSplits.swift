// Splits a proof obligation that is too hard for Z3 into simpler cases.
extension GenericInduction {
  /// Splits each obligation by the conjuncts of its claim, and tries to exclude every case.
  ///
  /// - Parameter alternative: An obligation whose proof makes the others unnecessary.
  func tryParts(
    of obligations: [Obligation], or alternative: Obligation? = nil, with attempts: [Attempt] = Attempt.forCases
  ) throws {
    let all = obligations + (alternative.map { [$0] } ?? [])
    let cases = all.map { $0.violation.parts.map($0.restricted) }

    for (seed, attempt) in attempts.enumerated() {
      try make(attempt, seed: seed, for: cases.joined().filter { argument(for: $0) == nil })
      for (obligation, cases) in zip(all, cases) where argument(for: obligation) == nil {
        combine(cases, into: obligation)
      }
      if alternative.flatMap(argument) != nil || obligations.allSatisfy({ argument(for: $0) != nil }) { return }
    }
  }

  private func combine(_ cases: [Obligation], into obligation: Obligation) {
    let found = cases.compactMap(argument)
    guard found.count == cases.count else { return }

    arguments[obligation.step] = Argument(
      premises: Set(found.flatMap(\.premises)), axioms: found.flatMap(\.axioms), queries: found.flatMap(\.queries),
      splits: found.flatMap(\.splits) + [(obligation.violation, cases.map(\.violation))])
  }

  /// Splits an obligation by the branches of its action, until every case is excluded or one cannot be split further.
  ///
  /// - Returns: The case that remains undecided, or nil if the obligation is now proved.
  func undecidedBranch(of obligation: Obligation) throws -> Violation? {
    guard !isStopped(), obligation.violation.path.count < 4,
      let sides = obligation.violation.sides?.map(obligation.restricted)
    else { return obligation.violation }
    try requestSearchIfDue(for: obligation.gap)

    try tryParts(of: sides)
    // The attempts above do not use model-based quantifier instantiation, so they can fail on an easy branch.
    try make(Attempt(effort: 300), seed: 0, for: sides.filter { argument(for: $0) == nil })
    for side in sides where argument(for: side) == nil {
      if let open = try undecidedBranch(of: side) { return open }
    }

    combine(sides, into: obligation)
    return nil
  }
}
