/// Finds the claims that are inductive together at all sizes. The induction drops each claim that a step can break (as
/// in Houdini), and examines only the claims that a property depends on.
package final class GenericInduction {
  package typealias Claim = GenericSystem.Claim

  package struct Gap {
    package var claim: Claim
    /// The action whose step breaks the claim, or nil for the initial states.
    package var action: String?
    /// The smallest sizes at which a step breaks the claim; nil if the solver has neither found nor excluded the step.
    package var sizes: Sizes?
    /// Whether the axioms allow such a step, although none was found at a small size. In that case, more time will not
    /// help.
    package var isBeyondAxioms: Bool = false
    /// The tests in the action, with their results, that lead to the case that Z3 could not decide.
    package var branch: [(place: Place, isTrue: Bool)] = []
    fileprivate var transition: Transition?
    /// The condition that all claims hold before the step, and that the step breaks this one.
    fileprivate var formula: Term = .no

    package var hasCountsOrSums: Bool { formula.hasCounts || formula.first { $0.operation == .bind(.sum) } != nil }
  }

  package struct Result {
    package var proved: [Claim] = []
    /// The gaps in the order of their discovery. A later gap may be due to an earlier gap.
    package var gaps: [Gap] = []
    package var axioms: [String] = []
    /// The queries that the proof depends on, and those that got no answer.
    package var transcript: String = ""
    fileprivate var arguments: [Argument] = []
  }

  /// Signals that Z3 has no quick answer for a property or a written lemma. `run` throws this error only once, and
  /// waits longer after that.
  package struct Hesitation: Error {}

  /// Signals that the caller should search for a violation before it calls `run` again. See ``requestsSearch``.
  package struct SearchRequest: Error {}

  fileprivate struct Argument {
    var premises: Set<Term>
    var axioms: [Axiom]
    var queries: [Query]
    var splits: [(whole: Violation, cases: [Violation])] = []
  }

  /// Z3's "unsat" answer to one query of a batch, with its unsat core.
  private struct Refutation {
    var index: Int
    var core: [Substring]
    var reduced: Query
  }

  private let system: GenericSystem
  private let solvers: Solvers
  private let confirmation: CoreConfirmation
  private let builder: QueryBuilder = QueryBuilder()
  private let isStopped: () -> Bool
  package let validation: QueryValidation
  /// The proofs found so far. Each shows that a step cannot break a claim, and is keyed by the step's formula.
  private var arguments: [Term: Argument] = [:]
  /// For each step that the quick attempts could not exclude, the premises that they used.
  private var failures: [Term: Set<Term>] = [:]
  private var hasHesitated: Bool = false
  /// The claim and the action that `run` has examined last.
  package private(set) var pending: Gap?
  /// If this is set, a proof with written lemmas throws one ``SearchRequest``: as soon as a step breaks a property or a
  /// written lemma, or when a query that the quick attempts could not decide is still open after `workBeforeSearch`.
  ///
  /// Without the broken lemma, each lemma that depends on it fails in turn, which can take all the remaining time.
  package var requestsSearch: Bool = false
  /// An effort rather than a time, so that a busy machine pauses at the same query as an idle one.
  private static let workBeforeSearch: Int = 40_000
  package var questions: Int { solvers.questions + confirmation.questions }

  /// Fails if Z3 is not available.
  package init?(_ system: GenericSystem, isStopped: @escaping () -> Bool) throws {
    guard let solvers = Solvers(isStopped: isStopped), let confirmation = CoreConfirmation(isStopped: isStopped) else {
      return nil
    }
    self.confirmation = confirmation
    self.system = system
    self.solvers = solvers
    self.isStopped = isStopped
    validation = QueryValidation(sizes: system.smallSizes, isStopped: isStopped)
    for (text, (condition, place)) in system.obligations.sorted(by: { $0.key < $1.key })
    where try isPossible([system.premise, !condition], 5000) {
      throw Refusal("a type that is used outside the state needs \(text); add an Assume that states this", at: place)
    }
  }

  /// - Parameters:
  ///   - allWritten: Whether to try the written lemmas that no property needs, too.
  ///   - hasTime: Whether a property or a written lemma may still get long attempts.
  package func run(with lemmas: [Claim], allWritten: Bool, hasTime: () -> Bool, progress: (Claim) -> Void) throws
    -> Result
  {
    var claims: [Claim] = system.claims + lemmas
    var gaps: [Gap] = []
    var open: [String] = []
    // The properties are already proved by then, so a search could not refute them.
    if allWritten {
      hasHesitated = true
      requestsSearch = false
    }

    attempts: while true {
      var needed: [Int] = claims.indices.filter {
        claims[$0].kind == .property || allWritten && claims[$0].kind == .written
      }
      var used: [Argument] = []
      var position = 0

      while position < needed.count {
        let claim = claims[needed[position]]
        progress(claim)
        for obligation in try tryQuickly(
          obligations(of: claim, given: claims), or: implication(of: claim, given: claims))
        {
          var gap = obligation.gap
          pending = gap
          guard
            let argument = try exclude(
              obligation, &gap, isPatient: { claim.kind != .inferred && !allWritten && hasTime() })
          else {
            claims.remove(at: needed[position])
            gaps.append(gap)
            if gap.sizes == nil {
              open.append(Encoding().script(obligation.premises + [obligation.step]) + "(set-info :status unknown)")
            }
            continue attempts
          }

          used.append(argument)
          needed += claims.indices.filter {
            !needed.contains($0) && claims[$0].before.map(argument.premises.contains) == true
          }
        }
        position += 1
      }

      return Result(
        proved: needed.sorted().map { claims[$0] }, gaps: gaps,
        axioms: Axiom.allCases.filter(used.flatMap(\.axioms).contains).map(\.rawValue),
        transcript: "(set-logic ALL)\n"
          + (used.flatMap(\.queries).map { $0.script + "(set-info :status unsat)" } + open).map {
            "(push 1)\n\($0)\n(check-sat)\n(pop 1)\n"
          }.joined(), arguments: used)
    }
  }

  /// Evaluates the queries that a proof depends on in small finite structures.
  package func validate(_ result: Result) throws {
    for argument in result.arguments where !isStopped() {
      try argument.queries.forEach(validation.validate)
      for split in argument.splits { try validation.validate(split.whole, splitInto: split.cases) }
    }
  }

  /// The fields of a state from which the action of a gap breaks its claim. Empty if no such state is known.
  package func counterexample(for gap: Gap) throws -> [String] {
    guard let sizes = gap.sizes, gap.action != nil, let transition = gap.transition else { return [] }

    let encoding = Encoding(at: sizes)
    guard try solvers.ask(encoding.script([gap.formula]), effort: 4000) == .possible else { return [] }

    let found = InductionCounterexample(gap.formula, at: sizes, encoding) { [solvers] in
      try? solvers.value(of: $0, completing: true)
    }
    return (try? found?.lines(from: system.state, by: transition, system.shape)) ?? []
  }

  /// Whether the assumptions rule out sizes that the types allow.
  package func excludesSizes() throws -> Bool { try isPossible([system.demandsOfTypes, !system.assumed], 500) }

  /// The properties that the specification may not declare at every size.
  package func partlyDeclaredProperties() throws -> [String] {
    try system.claims.filter { try $0.kind == .property && isPossible([system.premise, !$0.isDeclared], 500) }.map(
      \.name)
  }

  /// Whether every size has an initial state; nil if unknown. Without an initial state, every claim holds vacuously.
  package func hasInitialStates() throws -> Bool? {
    let exists = system.hasInitialState
    if try !isPossible([system.premise, !exists], 500) { return true }
    // If the initial states choose a map, "sat" may only mean that Z3 chose the wrong map. In that case, each size has
    // to be checked separately.
    if exists.first(where: { $0.symbol != nil }) == nil,
      try solvers.ask(Query([system.premise, !exists]).script, effort: 500) == .possible
    {
      return false
    }

    let isLacking = try system.ladder.contains {
      try Structure($0).cost(of: exists) < 50_000
        && solvers.ask(Encoding(at: $0).script([exists]), effort: 200).core != nil
    }
    return isLacking ? false : nil
  }

  /// The symbolic sizes that have an upper bound, such as `nodes ≤ 5` or `nodes = 3`.
  package func limitsOfSizes() throws -> [String] {
    let premise = system.premise & system.hasInitialState
    return try system.openSizes.compactMap { name in
      let size = Term.make(.size(name), [], .integer)
      var possible = system.start[name]!
      var excluded = 1 << 20
      func reaches(_ value: Int) throws -> Bool { try isPossible([premise, Term.number(value).isAtMost(size)], 500) }
      if try reaches(excluded) { return nil }
      while possible + 1 < excluded {
        let middle = min(2 * possible + 1, (possible + excluded) / 2)
        if try reaches(middle) { possible = middle } else { excluded = middle }
      }
      return "\(name) \(try isPossible([premise, !size.equals(.number(possible))], 500) ? "≤" : "=") \(possible)"
    }
  }

  /// Whether an inferred lemma can be proved to hold initially. A lemma that needs a counting argument can be true at
  /// each size but unprovable, so no counterexample would ever remove it.
  package func holdsInitially(_ lemma: Claim) throws -> Bool {
    var gap = Gap(claim: lemma)
    let initial = obligations(of: lemma, given: []).filter { $0.gap.action == nil }
    return try tryQuickly(initial).allSatisfy { try exclude($0, &gap, isPatient: { false }) != nil }
  }

  /// The actions that are never enabled, and the actions that may trap. It is an error if the compiled code takes an
  /// action that appears never to be enabled, since the proof would then be vacuous.
  package func examineActions(given proved: [Claim], _ validations: [Validation]) throws -> (
    idle: [String], failing: [String]
  ) {
    let premises = proved.compactMap(\.before) + [system.premise]
    guard try isPossible(premises, 100), try !validations.contains(where: { try proved.contains(where: $0.refutes) })
    else { throw Disagreement(subject: "the proved invariants are contradictory, or false in a reachable state") }

    var idle: [String] = []
    var failing: [String] = []
    func given(_ transition: Transition) -> [Term] {
      transition.name == nil ? [system.premise] : premises + [system.constraint]
    }
    let traps = system.transitions.map { given($0) + [$0.mayFail] }
    let areOpen = try arePossible(traps, .directed(.all, effort: 300, depth: 4))
    let mayFail = try arePossible(zip(traps, areOpen).map { $1 ? $0 : [.no] }, Attempt(effort: 300))
    let mayRun = try arePossible(system.transitions.map { given($0) + [$0.isTaken] }, Attempt(effort: 50))

    for (transition, mayFail) in zip(system.transitions, mayFail) {
      if mayFail {
        failing.append((transition.name ?? "the initial states") + (transition.line.map { " (line \($0))" } ?? ""))
      }
      guard let name = transition.name, !zip(system.transitions, mayRun).contains(where: { $0.name == name && $1 })
      else { continue }
      if validations.contains(where: { $0.taken.contains(name) }) {
        throw Disagreement(subject: "the formulas never enable the action \(name), but the compiled code takes it")
      }
      idle.append(name)
    }
    return (idle, failing)
  }

  // MARK: Queries

  /// Whether the formulas may be satisfiable together. This is false only if they have been refuted.
  private func isPossible(_ formulas: [Term], _ effort: Int) throws -> Bool {
    try arePossible([formulas], Attempt(effort: effort))[0]
  }

  private func arePossible(_ lists: [[Term]], _ attempt: Attempt) throws -> [Bool] {
    let asked = lists.indices.filter { !lists[$0].contains(.no) }
    let queries = asked.map { builder.query(lists[$0].last!, given: lists[$0].dropLast(), attempt.style) }
    let answers = try solvers.ask(queries.map(\.script), attempt, seed: 0)

    var result = lists.map { !$0.contains(.no) }
    for refutation in try confirmedRefutations(of: queries, answers, attempt, seed: 0) {
      try validation.validate(refutation.reduced)
      result[asked[refutation.index]] = false
    }
    return result
  }

  /// The queries that Z3 has refuted, and then refuted again after their reduction to the unsat core.
  private func confirmedRefutations(of queries: [Query], _ answers: [Solvers.Answer], _ attempt: Attempt, seed: Int)
    throws -> [Refutation]
  {
    let refutations = answers.enumerated().compactMap { index, answer in
      answer.core.map { Refutation(index: index, core: $0, reduced: queries[index].reduced(to: $0)) }
    }
    let isConfirmed = try confirmation.confirm(refutations.map(\.reduced), foundBy: attempt, seed: seed)
    return zip(refutations, isConfirmed).filter(\.1).map(\.0)
  }

  private func obligations(of claim: Claim, given claims: [Claim]) -> [Obligation] {
    let properties = Set(claims.filter { $0.kind == .property }.compactMap(\.before))
      .subtracting(claims.filter { $0.kind == .written }.compactMap(\.before))

    return zip(system.transitions, claim.after).filter { $1 != claim.before || $0.name == nil }.map {
      transition, after in
      Obligation(
        gap: Gap(claim: claim, action: transition.name, transition: transition),
        context: system.premise & (transition.name == nil ? .yes : system.constraint) & transition.isTaken,
        violation: Violation(formula: !after, branches: transition.branches),
        premises: transition.name == nil ? [] : claims.compactMap(\.before),
        properties: properties,
        guards: Set(transition.isTaken.conjuncts),
        safeties: Set((claims.map(\.isExact) + [transition.succeeds]).flatMap(\.conjuncts)))
    }.filter { $0.step != .no }
  }

  /// The obligation that written lemmas imply a claim. If they do, the claim needs no induction.
  ///
  /// A lemma can follow only from the lemmas that are declared before it, so the reasoning cannot be circular.
  private func implication(of claim: Claim, given claims: [Claim]) -> Obligation? {
    guard claim.kind != .inferred, let formula = claim.before else { return nil }

    let lemmas = Array(claims.filter { $0.kind == .written }.compactMap(\.before).prefix { $0 != formula })
    guard !lemmas.isEmpty else { return nil }
    let violation = Violation(formula: !formula)
    return Obligation(gap: Gap(claim: claim), context: system.premise, violation: violation, premises: lemmas)
  }

  /// Whether a claim gets the attempts that choose among lemmas and split steps. Inferred lemmas do not, because they
  /// are small and often false.
  private func isDirected(_ claim: Claim) -> Bool {
    claim.kind != .inferred && system.claims.contains { $0.kind == .written }
  }

  private func argument(for obligation: Obligation) -> Argument? {
    if let known = arguments[obligation.step], known.premises.isSubset(of: obligation.premises) { known } else { nil }
  }

  /// Asks about several obligations at once, and stores the arguments that are found.
  @discardableResult
  private func make(_ attempt: Attempt, seed: Int, for obligations: [Obligation]) throws -> [Solvers.Answer] {
    guard !isStopped(), !obligations.isEmpty else { return [] }
    let premises = obligations.map { $0.premises(for: attempt, fields: builder.fields) }
    let queries = zip(obligations, premises).map { obligation, premises in
      builder.query(
        obligation.weakened(obligation.step, for: attempt),
        given: premises.map { obligation.weakened($0, for: attempt) }, attempt.style)
    }

    // Without any order, a query in that style would only repeat an earlier attempt.
    let asked = queries.indices.filter { !attempt.style.usesOrders || !queries[$0].encoding.orders.isEmpty }
    var answers = queries.map { _ in Solvers.Answer.unknown }
    for (index, answer) in zip(asked, try solvers.ask(asked.map { queries[$0].script }, attempt, seed: seed)) {
      answers[index] = answer
    }

    for refutation in try confirmedRefutations(of: queries, answers, attempt, seed: seed) {
      let obligation = obligations[refutation.index]
      let core = refutation.core
      let used = premises[refutation.index].enumerated().filter { core.contains("f\($0.offset)") }.map(\.element)
      arguments[obligation.step] = Argument(
        premises: Set(used), axioms: Axiom.allCases.filter { core.contains("\($0)") }, queries: [refutation.reduced])
    }
    return answers
  }

  /// - Returns: The alternative if it was proved and some of the obligations were not. Otherwise, the obligations.
  private func tryQuickly(_ obligations: [Obligation], or alternative: Obligation? = nil) throws -> [Obligation] {
    let alternatives = alternative.map { [$0] } ?? []
    var isImplied: Bool { alternative.flatMap(argument) != nil }
    var open = obligations.filter { argument(for: $0) == nil && failures[$0.step] != Set($0.premises) }
    var isDone: Bool { open.isEmpty || isImplied }
    func makeAll(_ attempts: [Attempt], for wanted: [Obligation]) throws {
      for (seed, attempt) in attempts.enumerated() where !isDone {
        // Skip the implication if the attempt assumes only the claim itself, which an implication must not assume.
        let asked = wanted.filter {
          argument(for: $0) == nil && (attempt.premises != .own || $0.step != alternative?.step)
        }
        try make(attempt, seed: seed, for: asked)
        open.removeAll { argument(for: $0) != nil }
      }
    }

    if let claim = open.first?.gap.claim, isDirected(claim) {
      try makeAll(Attempt.forSteps, for: open + alternatives)
      if !isDone { try tryParts(of: open, or: alternative) }
      open.removeAll { argument(for: $0) != nil }
    }

    // Properties often follow from the lemmas. Few lemmas do, so their implications are tried last.
    let isProperty = alternative?.gap.claim.kind == .property
    try makeAll(Attempt.quick, for: open + (isProperty ? alternatives : []))
    if !isProperty { try makeAll(Attempt.quick, for: alternatives) }

    if isImplied, obligations.contains(where: { argument(for: $0) == nil }) { return alternatives }
    for obligation in open { failures[obligation.step] = Set(obligation.premises) }
    return obligations
  }

  // MARK: Case splits

  /// Splits each obligation by the conjuncts of its claim, and tries to exclude every case.
  ///
  /// - Parameter alternative: An obligation whose proof makes the others unnecessary.
  private func tryParts(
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

  /// Stores an argument for an obligation if all its cases have one.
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
  private func undecidedBranch(of obligation: Obligation) throws -> Violation? {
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

  // MARK: Slow attempts

  private func requestSearchIfDue(for gap: Gap) throws {
    let isDue = gap.sizes != nil || solvers.work > Self.workBeforeSearch
    guard requestsSearch, isDue, isDirected(gap.claim), !isStopped() else { return }

    requestsSearch = false
    pending = gap
    throw SearchRequest()
  }

  /// Returns an argument that no step breaks the claim. If there is none, returns nil and stores the findings in `gap`.
  private func exclude(_ obligation: Obligation, _ gap: inout Gap, isPatient: () -> Bool) throws -> Argument? {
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

    // Pure orders come last, so they cannot disturb a proof that the other attempts find.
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
    guard obligation.gap.claim.kind != .inferred, system.openSizes.count > 1 else { return small }

    let counted = system.openSizes.filter { name in
      obligation.step.first { $0.operation == .bind(.count) && $0.parts[0].sort.size?.operation == .size(name) } != nil
    }
    let grown = counted.flatMap { name in (1...3).map { system.start.merging([name: $0], uniquingKeysWith: +) } }
    let candidates = small + grown.filter { system.allows($0) && !small.contains($0) }
    return candidates.sorted { Structure($0).cost(of: formula) < Structure($1).cost(of: formula) }
  }

  /// The sizes in the solver's latest model, if the specification can have them.
  private func sizesOfModel() throws -> [Sizes] {
    let found = try system.openSizes.map {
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
    return try system.openSizes.reduce(found) {
      try system.lowering($1, in: $0).prefix(8).first(where: isPossible) ?? $0
    }
  }
}
