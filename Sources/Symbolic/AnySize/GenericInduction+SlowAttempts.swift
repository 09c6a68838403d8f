// Looks for a counterexample or a proof when the quick attempts have left an obligation undecided.
extension GenericInduction {
  /// How much solver work is allowed before the proof pauses to request a search for a violation. The limit counts Z3's
  /// effort rather than time, so that a busy machine pauses at the same query as an idle one.
  private static let workBeforeSearch: Int = 40_000

  func requestSearchIfDue(for gap: Gap) throws {
    let isDue = gap.sizes != nil || solvers.work > Self.workBeforeSearch
    guard requestsSearch, isDue, isDirected(gap.claim), !isStopped() else { return }

    requestsSearch = false
    pending = gap
    throw SearchRequest()
  }

  /// Returns a proof that no step breaks the claim. If no proof is found, returns nil and stores the findings in `gap`.
  func exclude(_ obligation: Obligation, _ gap: inout Gap, isPatient: () -> Bool) throws -> Argument? {
    if let known = argument(for: obligation) { return known }
    try requestSearchIfDue(for: gap)

    let whole = Term.all(obligation.premises + [obligation.step])
    gap.formula = whole
    gap.sizes = try smallest(whole, among: firstSizes(for: obligation, whole)[...])
    try requestSearchIfDue(for: gap)

    if gap.sizes == nil, isDirected(gap.claim), isPatient() {
      try tryParts(of: [obligation], with: Attempt.retries)
      if let found = argument(for: obligation) { return found }

      guard let open = try undecidedBranch(of: obligation) else { return argument(for: obligation) }
      gap.branch = open.path
      pending = gap
    }

    var allowing = 0
    for (seed, attempt) in zip(Attempt.quick.count..., Attempt.slow)
    where gap.sizes == nil && !isStopped() && (!attempt.needsPatience || isPatient()) {
      let isAllowed = try make(attempt, seed: seed, for: [obligation]) == [.possible]
      if let found = argument(for: obligation) { return found }
      try requestSearchIfDue(for: gap)
      if attempt.searches {
        if !hasHesitated, gap.claim.kind != .inferred {
          hasHesitated = true
          throw Hesitation()
        }
        gap.sizes = try smallest(whole, among: system.ladder.dropFirst(4) + (isAllowed ? sizesOfModel() : []))
      }
      if isAllowed, attempt.hasAllAxioms { allowing += 1 }
      gap.isBeyondAxioms = allowing == Attempt.slow.count(where: \.hasAllAxioms)
      if gap.isBeyondAxioms { break }
    }

    // The attempts that replace integers with pure orders come last, so that they cannot disturb a proof that the other
    // attempts find.
    guard gap.sizes == nil, !gap.isBeyondAxioms, gap.claim.kind != .inferred else { return nil }
    try tryParts(of: [obligation], with: Attempt.ordered)
    return argument(for: obligation)
  }

  /// The sizes at which a counterexample is sought before any slow attempt.
  ///
  /// A wrong quorum often fails only with a few more nodes than the model has. Raising all sizes that far would make
  /// the query too large. So if the step counts the elements of a type, that type's size is also raised on its own.
  private func firstSizes(for obligation: Obligation, _ formula: Term) -> [Sizes] {
    let small = Array(system.ladder.prefix(4))
    guard obligation.gap.claim.kind != .inferred, system.symbolicSizes.count > 1 else { return small }

    let counted = system.symbolicSizes.filter { name in
      obligation.step.first { $0.operation == .bind(.count) && $0.parts[0].sort.size?.operation == .size(name) } != nil
    }
    let grown = counted.flatMap { name in (1...3).map { system.start.merging([name: $0], uniquingKeysWith: +) } }
    let candidates = small + grown.filter { system.allows($0) && !small.contains($0) }
    return candidates.sorted { Structure($0).cost(of: formula) < Structure($1).cost(of: formula) }
  }

  /// The sizes in the solver's latest model, if the specification can have them.
  private func sizesOfModel() throws -> [Sizes] {
    let found = try system.symbolicSizes.map {
      ($0, try solvers.value(of: Encoding.name(ofSize: $0)) ?? 1)
    }
    return found.allSatisfy { $1 <= 64 } ? [system.start.merging(found) { $1 }].filter(system.allows) : []
  }

  /// Finds candidate sizes at which the formula is satisfiable, and then minimises them. At fixed sizes, counts and
  /// rings are encoded exactly.
  private func smallest(_ formula: Term, among candidates: ArraySlice<Sizes>) throws -> Sizes? {
    func isPossible(_ sizes: Sizes) throws -> Bool {
      let structure = Structure(sizes)
      return try !isStopped() && structure.cost(of: formula) + structure.extent(of: system.shape) < 50_000
        && solvers.ask(Encoding(at: sizes).script([formula]), effort: 2000) == .possible
    }
    guard let found = try candidates.first(where: isPossible) else { return nil }
    return try system.symbolicSizes.reduce(found) {
      try system.lowering($1, in: $0).prefix(8).first(where: isPossible) ?? $0
    }
  }
}
