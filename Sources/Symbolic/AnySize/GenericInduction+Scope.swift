// Finds the sizes, properties and actions that a proof says nothing about.
extension GenericInduction {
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
    return try system.symbolicSizes.compactMap { name in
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

  /// The actions that are never enabled, and the code that may trap. It is an error if the compiled code takes an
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

    for (transition, fails) in zip(system.transitions, mayFail) {
      if fails {
        failing.append((transition.name ?? "the initial states") + (transition.line.map { " (line \($0))" } ?? ""))
      }
      guard let name = transition.name, !zip(system.transitions, mayRun).contains(where: { $0.name == name && $1 })
      else { continue }
      if validations.contains(where: { $0.taken.contains(name) }) {
        throw Disagreement(subject: "the formulas never enable the action \(name), but the compiled code takes it")
      }
      // An action that traps whenever it runs is still enabled.
      if !zip(system.transitions, mayFail).contains(where: { $0.name == name && $1 }) { idle.append(name) }
    }

    for (name, trap, given) in [
      ("the state constraint", system.constraintMayFail, premises),
      ("the declarations, at some sizes", system.declarationsMayFail, [system.premise]),
    ] where try trap != .no && isPossible(given + [trap], 300) {
      failing.append(name)
    }
    return (idle, failing)
  }
}
