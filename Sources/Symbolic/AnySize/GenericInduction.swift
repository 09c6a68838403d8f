import DistCheckFormulas

/// Finds the claims that are inductive together at all sizes. The induction drops each claim that a step can break
/// (Houdini), and examines only the claims on which a property rests.
package final class GenericInduction {
  package typealias Claim = GenericSystem.Claim

  package struct Gap {
    package var claim: Claim
    /// Nil for the initial states.
    package var action: String?
    /// The smallest sizes at which a step breaks the claim; nil if the solver has neither found nor excluded the step.
    package var sizes: Sizes?
    /// Whether the axioms allow such a step, although none was found at a small size. More time does not help then.
    package var isBeyondAxioms: Bool = false
  }

  package struct Result {
    package var proved: [Claim] = []
    /// The gaps in the order of their discovery. A later gap may be due to an earlier gap.
    package var gaps: [Gap] = []
    package var axioms: [String] = []
    /// The queries on which the proof rests, and those without an answer.
    package var transcript: String = ""
    fileprivate var arguments: [Argument] = []
  }

  /// Z3 has no quick answer about a property or a written lemma. `run` throws this error once, and then waits longer.
  package struct Hesitation: Error {}

  fileprivate struct Argument {
    var premises: Set<Term>
    var axioms: [Axiom] = []
    var script: String = ""
    var refutedQuery: Query?
  }

  /// One way to put a query. With quantifiers, a new start helps more often than more time.
  private struct Attempt {
    enum SizeRange { case small, large }

    var effort: Int
    var splitsCounts: Bool = true
    var extras: Set<Encoding.Extra> = []
    /// The sizes at which a counterexample is sought if the attempt fails.
    var searches: SizeRange?
    var hesitates: Bool = false
    var needsPatience: Bool = false

    var hasAllAxioms: Bool { extras.count == Encoding.Extra.allCases.count }

    static let all: [Attempt] = [
      Attempt(effort: 300), Attempt(effort: 300, splitsCounts: false, extras: [.quorums], searches: .small),
      Attempt(effort: 1000, extras: [.smallCounts]),
      Attempt(effort: 1000, extras: [.quorums, .smallCounts], searches: .large, hesitates: true),
      Attempt(effort: 3000, splitsCounts: false, extras: [.quorums, .smallCounts]),
      Attempt(effort: 3000, extras: [.quorums], needsPatience: true), Attempt(effort: 10_000, needsPatience: true),
      Attempt(effort: 10_000, splitsCounts: false, extras: [.quorums], needsPatience: true),
    ]
  }

  private let system: GenericSystem
  private let solver: Z3
  private let isStopped: () -> Bool
  package let validation: QueryValidation
  /// The argument that excludes each claim-breaking step, by the step's formula.
  private var arguments: [Term: Argument] = [:]
  private var hasHesitated: Bool = false
  /// The claim and the action that `run` has examined last.
  package private(set) var pending: Gap?
  package private(set) var questions: Int = 0

  /// Nil without Z3.
  package init?(_ system: GenericSystem, isStopped: @escaping () -> Bool) throws {
    guard let solver = Z3(isStopped: isStopped) else { return nil }
    (self.system, self.solver, self.isStopped) = (system, solver, isStopped)
    validation = QueryValidation(sizes: system.smallSizes, isStopped: isStopped)
    for (text, (condition, place)) in system.obligations.sorted(by: { $0.key < $1.key })
    where try isPossible([system.premise, !condition], 5000) {
      throw Refusal("a type outside of the state needs \(text); say so with Assume", at: place)
    }
  }

  /// - Parameters:
  ///   - allWritten: Whether to try the written lemmas that no property needs, too.
  ///   - hasTime: Whether a property or a written lemma may still get long attempts.
  package func run(with lemmas: [Claim], allWritten: Bool, hasTime: () -> Bool, progress: (Claim) -> Void) throws
    -> Result
  {
    var (claims, gaps, open): ([Claim], [Gap], [String]) = (system.claims + lemmas, [], [])
    attempts: while true {
      var (needed, used, position): ([Int], [Argument], Int) = (
        claims.indices.filter { claims[$0].kind == .property || allWritten && claims[$0].kind == .written }, [], 0
      )
      while position < needed.count {
        let claim = claims[needed[position]]
        progress(claim)
        for (transition, after) in zip(system.transitions, claim.after)
        where after != claim.before || transition.name == nil {
          let premises = transition.name == nil ? [] : claims.compactMap(\.before)
          let step = system.premise & (transition.name == nil ? .yes : system.constraint) & transition.isTaken & !after
          var gap = Gap(claim: claim, action: transition.name)
          pending = gap
          guard
            let argument = try exclude(
              step, premises, &gap, isPatient: { claim.kind != .inferred && !allWritten && hasTime() })
          else {
            claims.remove(at: needed[position])
            gaps.append(gap)
            if gap.sizes == nil { open.append(Encoding().script(premises + [step]) + "(set-info :status unknown)") }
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
          + (used.filter { !$0.script.isEmpty }.map { $0.script + "(set-info :status unsat)" } + open).map {
            "(push 1)\n\($0)\n(check-sat)\n(pop 1)\n"
          }.joined(), arguments: used)
    }
  }

  /// Evaluates the queries on which a proof rests in small structures.
  package func validate(_ result: Result) throws {
    for argument in result.arguments {
      guard let query = argument.refutedQuery, !isStopped() else { continue }
      try validation.validate(query, core: argument.premises.union(query.formulas.suffix(1)))
    }
  }

  /// Whether the assumptions rule out sizes that the types allow.
  package func excludesSizes() throws -> Bool { try isPossible([system.demandsOfTypes, !system.assumed], 500) }

  /// The properties that the specification may not have at every size.
  package func partlyDeclaredProperties() throws -> [String] {
    try system.claims.filter { try $0.kind == .property && isPossible([system.premise, !$0.isDeclared], 500) }.map(
      \.name)
  }

  /// Whether every size has an initial state; nil if unknown. Without an initial state, every claim holds vacuously.
  package func hasInitialStates() throws -> Bool? {
    let exists = system.hasInitialState
    if try !isPossible([system.premise, !exists], 500) { return true }
    // Z3 could choose a map that is not initial although another map is. With maps, only single sizes can decide.
    if exists.first(where: { $0.symbol != nil }) == nil,
      try ask(Query([system.premise, !exists]).script, effort: 500) == "sat"
    {
      return false
    }
    let isLacking = try system.ladder.contains {
      try Structure($0).cost(of: exists) < 50_000 && ask(Encoding(at: $0).script([exists]), effort: 200) == "unsat"
    }
    return isLacking ? false : nil
  }

  /// The open sizes that cannot grow without end, as `nodes ≤ 5` or `nodes = 3`.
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

  /// Whether an inferred lemma is shown to hold initially. A lemma that needs a counting argument can be unprovable
  /// but true at each size, so that no counterexample ever removes the lemma.
  package func holdsInitially(_ lemma: Claim) throws -> Bool {
    var gap = Gap(claim: lemma)
    return try zip(system.transitions, lemma.after).allSatisfy { transition, after in
      try transition.name != nil
        || exclude(system.premise & transition.isTaken & !after, [], &gap, isPatient: { false }) != nil
    }
  }

  /// The actions that are never enabled, and the actions that may trap. An action that the code takes must not be
  /// idle, or the proof would be vacuous.
  package func examineActions(given proved: [Claim], _ validations: [Validation]) throws -> (
    idle: [String], failing: [String]
  ) {
    let premises = proved.compactMap(\.before) + [system.premise]
    guard try isPossible(premises, 100), try !validations.contains(where: { try proved.contains(where: $0.refutes) })
    else { throw Disagreement(subject: "what was proved") }
    var (idle, failing): ([String], [String]) = ([], [])
    for transition in system.transitions {
      let given = transition.name == nil ? [system.premise] : premises + [system.constraint]
      if try isPossible(given + [transition.mayFail], 500) {
        failing.append((transition.name ?? "the initial states") + (transition.line.map { " (line \($0))" } ?? ""))
      }
      guard let name = transition.name,
        try !isPossible(given + [.any(system.transitions.filter { $0.name == name }.map(\.isTaken))], 100)
      else { continue }
      if validations.contains(where: { $0.taken.contains(name) }) {
        throw Disagreement(subject: "whether \(name) can be enabled")
      }
      idle.append(name)
    }
    return (idle, failing)
  }

  // MARK: Queries

  private static let unlimited: String = "(set-option :timeout 4294967295)(set-option :rlimit 0)"

  /// - Parameter effort: The budget, roughly in milliseconds. Z3 counts its own steps, so that a busy machine finds the
  ///   same proof as an idle machine. The clock only ends the work that Z3 does not count.
  private func ask(_ script: String, effort: Int, seed: Int = 0) throws -> Substring {
    guard !isStopped() else { return "unknown" }
    questions += 1
    // Relevancy varies with the seed: some proofs need instances for "irrelevant" terms, which slow other proofs.
    let errors = solver.evaluate(
      "(reset)\(Self.unlimited)(set-option :unsat_core true)(set-option :smt.random_seed \(seed))(set-option :smt.relevancy \(seed & 2))\n"
        + script)
    guard errors.isEmpty else {
      if isStopped() { return "unknown" } else { throw Disagreement(subject: "Z3 says \(errors[...].before("\n"))") }
    }
    return solver.evaluate("(set-option :timeout \(4 * effort))(set-option :rlimit \(1500 * effort))(check-sat)")
      .dropLast()
  }

  /// False only where Z3 has refuted the formulas.
  private func isPossible(_ formulas: [Term], _ effort: Int) throws -> Bool {
    guard !formulas.contains(.no), case let query = Query(formulas) else { return false }
    guard try ask(query.script, effort: effort) == "unsat" else { return true }
    try validation.validate(query)
    return false
  }

  private func words(_ command: String) -> [Substring] {
    solver.evaluate(Self.unlimited + command).split { "() \n".contains($0) }
  }

  /// Returns an argument that no step satisfies a formula, or else nil with the findings in `gap`.
  private func exclude(_ step: Term, _ premises: [Term], _ gap: inout Gap, isPatient: () -> Bool) throws -> Argument? {
    if step == .no { return Argument(premises: []) }
    if let known = arguments[step], known.premises.isSubset(of: premises) { return known }
    var allowing = 0
    for (seed, attempt) in Attempt.all.enumerated() where !isStopped() && (!attempt.needsPatience || isPatient()) {
      func query(_ premises: [Term]) -> Query {
        Query(premises + [step], splitsCounts: attempt.splitsCounts, extras: attempt.extras)
      }
      let whole = query(premises)
      let answer = try ask(whole.script, effort: attempt.effort, seed: seed)
      if answer == "unsat" {
        // A stopped solver gives no core. A missing core must not count as an empty core.
        guard case let core = words("(get-unsat-core)"), !core.isEmpty, !core.contains("error") else { continue }
        let used = premises.indices.filter { core.contains("f\($0)") }.map { premises[$0] }
        let axioms = Axiom.allCases.filter { core.contains("\($0)") }
        // The axioms may rest on counts in premises outside the core, so Z3 has to refute the short query too.
        let short = query(used)
        let needed =
          try axioms.isEmpty || ask(short.script, effort: attempt.effort, seed: seed) == "unsat" ? short : whole
        arguments[step] = Argument(
          premises: Set(needed.formulas.dropLast()), axioms: axioms, script: needed.script,
          refutedQuery: axioms.isEmpty ? whole : needed)
        return arguments[step]
      }
      if attempt.hesitates, !hasHesitated, isPatient() {
        hasHesitated = true
        throw Hesitation()
      }
      if let range = attempt.searches {
        var candidates = range == .small ? system.ladder.prefix(4) : system.ladder.dropFirst(4)
        if range == .large, answer == "sat" { candidates += sizesOfModel() }
        gap.sizes = try smallest(.all(premises + [step]), among: candidates)
        if gap.sizes != nil { return nil }
      }
      if answer == "sat", attempt.hasAllAxioms { allowing += 1 }
      gap.isBeyondAxioms = allowing == Attempt.all.count(where: \.hasAllAxioms)
      if gap.isBeyondAxioms { break }
    }
    return nil
  }

  /// The sizes in the solver's latest model, if the specification can have them.
  private func sizesOfModel() -> [Sizes] {
    let found = system.openSizes.map {
      ($0, words("(eval \(Encoding.name(ofSize: $0)))").first.flatMap { Int($0) } ?? 1)
    }
    return found.allSatisfy { $1 <= 64 } ? [system.start.merging(found) { $1 }].filter(system.allows) : []
  }

  /// Finds a candidate that satisfies the formula, and lowers its sizes. Counts and rings are exact at given sizes.
  private func smallest(_ formula: Term, among candidates: ArraySlice<Sizes>) throws -> Sizes? {
    func isPossible(_ sizes: Sizes) throws -> Bool {
      let structure = Structure(sizes)
      return try structure.cost(of: formula) + structure.extent(of: system.shape) < 50_000
        && ask(Encoding(at: sizes).script([formula]), effort: 2000) == "sat"
    }
    guard let found = try candidates.first(where: isPossible) else { return nil }
    return try system.openSizes.reduce(found) {
      try system.lowering($1, in: $0).prefix(8).first(where: isPossible) ?? $0
    }
  }
}
