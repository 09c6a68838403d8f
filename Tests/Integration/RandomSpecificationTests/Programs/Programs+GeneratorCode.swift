/// Generates random terms, conditions and effects.
extension Programs.Generator {
  typealias Cell = Programs.Cell
  typealias Term = Programs.Term
  typealias Condition = Programs.Condition
  typealias Effect = Programs.Effect
  typealias Shared = Programs.Shared

  var family: Programs.Family? { role.map { design.roles[$0].family } }

  private mutating func local(of role: Int) -> Int {
    random.pick(design.roles[role].locals.indices.filter { !design.roles[role].locals[$0].sort.isCounter })
  }

  private var hasCache: Bool { role.map { design.roles[$0].watches } ?? false }

  private mutating func ownLocal() -> Cell {
    .local(context.hasPerRequestLocal && random.chance(0.6) ? Programs.Local.perRequest : local(of: role!))
  }

  private mutating func variable() -> Cell {
    if role != nil && random.chance(0.55) { return ownLocal() }
    if has(.map) && random.chance(0.3) { return .entry(term()) }
    return .shared(random.pick(Shared.plain))
  }

  mutating func counter() -> Cell {
    if let role, random.chance(0.35) { return .local(design.roles[role].locals.count - 1) }
    return .shared(random.weighted(Array(zip([4, 1, 1, 3], Shared.counters))))
  }

  private mutating func counterToRead() -> Cell {
    if hasCache && random.chance(0.3) { return .cachedVersion(key: random.pick([nil, 0, 1])) }
    return hasCounterArgument && random.chance(0.6) ? .argument(2) : counter()
  }

  mutating func census(ofLocal: Bool) -> Term {
    let role = random.pick(design.roles.indices)
    var question: Programs.Question = random.chance(0.6) ? .isDone : .hasCrashed
    if !names[role].isEmpty && random.chance(0.7) { question = .isAt(random.pick(names[role])) }
    if ofLocal { question = .has(local: local(of: role), value: random.int(0...1)) }
    return .census(role: role, question, usesSets: random.chance(0.5))
  }

  mutating func term(arguments: Int) -> Term {
    self.arguments = arguments
    return term()
  }

  mutating func term() -> Term {
    if arguments > 0 && random.chance(0.4) { return .cell(.argument(random.int(0...arguments - 1))) }
    if random.chance(isProperty ? 0.3 : 0.04) { return census(ofLocal: random.chance(0.3)) }
    if context.hasCurrent && has(.jobs) && random.chance(0.4) { return .current }
    if hasVotes && random.chance(0.1) { return .votes(below: random.int(1...3)) }
    if hasCache && random.chance(0.25) { return .cached(key: random.pick([nil, 0, 0, 1])) }
    if design.hasStore && random.chance(0.15) { return .stored(key: random.int(0...1)) }
    // The search cannot drop a service's late requests if a property counts its messages.
    if isProperty && !design.services.isEmpty && design.goal != .lateRead && random.chance(0.1) {
      return .traffic(random.pick(design.services.indices))
    }
    if has(.view) && random.chance(0.15) { return .cell(.shared(Shared.time)) }
    if has(.clocks) && random.chance(0.15) { return .spread }
    if has(.asymmetry) && family != nil && family != .single && random.chance(0.2) { return .ordinal }
    switch random.int(0...9) {
    case 0...1: return .constant(random.int(0...2))
    case 2...3: return .sum(.cell(variable()), random.chance(0.6) ? .constant(1) : term())
    default: return .cell(variable())
    }
  }

  mutating func condition() -> Condition {
    if hasCache && random.chance(0.2) { return .isSynced }
    if has(.counters) && random.chance(0.25) { return .not(.older(counterToRead(), counterToRead())) }
    if has(.owner) && family == .client && random.chance(0.2) { return random.chance(0.5) ? .owns : .not(.owns) }
    switch random.int(0...9) {
    case 0: return .and(condition(), condition())
    case 1: return .or(condition(), condition())
    case 2...3: return .less(term(), .constant(random.int(1...2)))
    case 4...7: return .not(.equal(term(), .constant(random.int(0...2))))
    default: return .equal(term(), .constant(random.int(0...1)))
    }
  }

  /// A condition that reads only local variables, as an unnamed `If` or `While` requires.
  mutating func localCondition() -> Condition {
    let test = Condition.equal(.cell(ownLocal()), .constant(random.int(0...1)))
    if random.chance(0.2) { return .or(test, localCondition()) }
    return random.chance(0.5) ? test : .not(test)
  }

  mutating func body(arguments: Int, mayReturn: Bool = true) -> Programs.Body {
    self.arguments = arguments
    return Programs.Body(
      condition: random.chance(0.3) ? condition() : nil, effects: effects(arguments: arguments, mayReturn: mayReturn))
  }

  mutating func effects(arguments: Int, mayReturn: Bool = true) -> [Effect] {
    self.arguments = arguments
    hasAdvanced = false
    defer { self.arguments = 0 }
    var effects = (0..<(random.chance(design.services.isEmpty ? 0.5 : 0.2) ? 2 : 1)).map { _ in effect() }
    while context.mayJump && random.chance(context.isInLoop ? 0.25 : 0.08) {
      let leave = Effect.leave(jump(), returns: mayReturn && random.chance(0.5))
      effects.insert(.when(condition(), [leave], []), at: random.int(0...effects.count))
    }
    return effects
  }

  private mutating func effect() -> Effect {
    if design.network != nil && random.chance(role == nil ? 0.1 : 0.3) {
      return .send(payloads: random.int(0...3), term(), counter: has(.counters) ? counterToRead() : nil)
    }
    if design.packets != nil && family == .client && random.chance(0.3) {
      return .post(term(), toAll: random.chance(0.5))
    }

    if design.hasStore && !hasAdvanced && random.chance(design.history > 0 ? 0.25 : 0.05) {
      hasAdvanced = true
      return .put(key: random.chance(0.75) ? 0 : 1, term())
    }
    if design.history > 0 && random.chance(0.05) { return .compact }

    if has(.jobs) && random.chance(0.15) { return .push(term()) }
    if context.hasCurrent && design.loopsOverClients && random.chance(0.3) { return .appoint }
    if has(.counters) && random.chance(design.hasStore && !hasCounterArgument ? 0.1 : 0.5) { return counterEffect() }
    if has(.ghost) && random.chance(0.2) {
      return random.chance(0.5) ? .turn(.shared(Shared.ghost)) : .assign(.shared(Shared.ghost), term())
    }
    if has(.view) && random.chance(0.15) { return .turn(.shared(Shared.time)) }
    if has(.owner) && family == .client && random.chance(0.25) { return random.chance(0.7) ? .claim : .release }
    if design.services.first?.kind == .service && family == design.roles[0].family && random.chance(0.08) {
      return .disconnect
    }
    if has(.map) && design.mapKey == .bounded && random.chance(0.2) {
      return .fill(end: term(), isClosed: random.chance(0.5), random.int(0...2))
    }

    switch random.int(0...9) {
    case 0...1: return .when(condition(), [effect()], random.chance(0.4) ? [effect()] : [])
    case 2...3: return .turn(variable())
    default: return .assign(variable(), term())
    }
  }

  private mutating func counterEffect() -> Effect {
    if random.chance(0.08) { return .clearCounter }
    guard !hasAdvanced, random.chance(0.5) else { return .copy(counter(), from: counterToRead(), isNext: false) }
    hasAdvanced = true
    let cell = counter()
    if case .shared(Shared.optionalCounter) = cell { return .copy(cell, from: counterToRead(), isNext: true) }
    return random.chance(0.5) ? .turn(cell) : .copy(cell, from: counterToRead(), isNext: true)
  }
}
