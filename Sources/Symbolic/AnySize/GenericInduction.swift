/// Finds the claims that are inductive together at all sizes. The induction drops each claim that a step can break (as
/// in Houdini), and examines only the claims that a property depends on.
package final class GenericInduction {
  package typealias Claim = GenericSystem.Claim

  package struct Gap {
    package var claim: Claim
    /// Nil for the initial states.
    package var action: String?
    /// The smallest sizes at which a step breaks the claim; nil if the solver has neither found nor excluded the step.
    package var sizes: Sizes?
    /// Whether the axioms allow such a step, although none was found at a small size. In that case, more time will not
    /// help.
    package var isBeyondAxioms: Bool = false
    /// The tests in the action, with their results, that lead to the case that Z3 could not decide.
    package var branch: [(place: Place, isTrue: Bool)] = []
    var transition: Transition?
    /// The condition that all claims hold before the step, and that the step breaks this one.
    var formula: Term = .no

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

  struct Argument {
    var premises: Set<Term>
    var axioms: [Axiom]
    var queries: [Query]
    var splits: [(whole: Violation, cases: [Violation])] = []
  }

  let system: GenericSystem
  let solvers: Solvers
  let confirmation: CoreConfirmation
  let builder: QueryBuilder = QueryBuilder()
  let isStopped: () -> Bool
  package let validation: QueryValidation
  /// Each proof shows that a step cannot break a claim, and is keyed by the step's formula.
  var arguments: [Term: Argument] = [:]
  /// For each step that the quick attempts could not exclude, the premises that they used.
  var failures: [Term: Set<Term>] = [:]
  var hasHesitated: Bool = false
  /// The claim and the action that `run` has examined last.
  package internal(set) var pending: Gap?
  /// If this is set, a proof with written lemmas throws one ``SearchRequest``: as soon as a step breaks a property or a
  /// written lemma, or when a query that the quick attempts could not decide is still open after `workBeforeSearch`.
  ///
  /// Once a broken lemma is dropped, each lemma that depends on it fails in turn, which can use up the remaining time.
  package var requestsSearch: Bool = false
  package var queryCount: Int { solvers.queryCount + confirmation.queryCount }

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
      throw Refusal(
        "a type that is used outside the state requires \(text); declare this condition with Assume", at: place)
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
    // By the time all written lemmas are tried, the properties are already proved, so a search could not refute them.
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

  /// Whether an inferred lemma can be proved to hold initially. A lemma that needs a counting argument can be true at
  /// each size but unprovable, so no counterexample would ever remove it.
  package func holdsInitially(_ lemma: Claim) throws -> Bool {
    var gap = Gap(claim: lemma)
    let initial = obligations(of: lemma, given: []).filter { $0.gap.action == nil }
    return try tryQuickly(initial).allSatisfy { try exclude($0, &gap, isPatient: { false }) != nil }
  }

  // MARK: Obligations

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
}
