extension Programs {
  /// Makes a random design. Most are too large or too dull; `Trial` asks for others until one fits.
  struct Generator {
    var random: RandomSource
    var design: Design
    /// The role whose code is being made; nil in actions and properties.
    var role: Int?
    /// How many plain arguments the code has.
    var arguments = 0
    var hasCounterArgument = false
    var isProperty = false
    /// The documentation does not say how two new counters of one step compare, so a step makes at most one.
    var hasAdvanced = false
    var nameCount = 0
    /// The names of lines and procedures, for each role.
    var names: [[String]] = [[], []]
    var acceptings: [Accepting] = []

    init(seed: Int, attempt: Int) {
      // Forty attempts share their features. Otherwise those that make few states would be the most frequent.
      random = RandomSource(seed: seed &* 7919 &+ attempt / 40)
      _ = random.next()
      random = RandomSource(seed: Int(truncatingIfNeeded: random.next()))
      design = Design(seed: seed)
      chooseFeatures()
      random = RandomSource(seed: Int(truncatingIfNeeded: random.next() &+ UInt64(attempt) &* 1_000_003))
      for index in design.roles.indices { writeRole(index) }
      role = nil
      writeActions()
      writeProperties()
      if case .kinds(let limits) = design.budget { design.budget = .kinds(limits.filter { isDeclared($0.key) }) }
    }

    /// Whether some action can be a fault of a kind. A budget that names another kind is refused.
    private func isDeclared(_ fault: Fault) -> Bool {
      let transports = [design.network, design.packets, design.service].compactMap { $0?.transport }
      let statements = design.roles.flatMap(\.routines).flatMap(\.program).flatMap(\.all)
      let hasReceivingLine = statements.contains { if case .receive = $0.kind { true } else { false } }
      let hasReceivingAction = design.actions.contains {
        switch $0.kind {
        case .on, .serve: true
        default: false
        }
      }
      return switch fault {
      case .crash: design.roles.contains { $0.crashes != .never }
      case .loss: transports.contains(where: \.loses)
      case .duplication: transports.contains(where: \.duplicates) && (hasReceivingLine || hasReceivingAction)
      case .delay: statements.contains { if case .call(let call) = $0.kind { call.attempts != nil } else { false } }
      }
    }

    func has(_ feature: Feature) -> Bool { design.features.contains(feature) }

    private mutating func field(_ name: String) -> Field {
      let sort = random.pick(Sort.plain)
      return Field(name: name, sort: sort, initial: sort.fit(random.int(0...2)))
    }

    private mutating func channel(_ probability: Double) -> Channel? {
      guard random.chance(probability) else { return nil }
      return Channel(transport: random.pick(PlainTransport.all), capacity: random.int(1...3))
    }

    private mutating func chooseFeatures() {
      design.features = Set(Feature.allCases.filter { random.chance($0 == .clocks ? 0.08 : 0.3) })
      design.clients = random.weighted([(2, 1), (5, 2), (2, 3)])
      design.servers = random.weighted([(3, 1), (3, 2), (1, 3)])
      design.mapKey = random.pick([.hue, .bounded, .flag])
      design.drift = random.int(1...2)
      design.shared =
        [field("x0"), field("x1"), Field(name: "ghost", sort: .bounded), Field(name: "time", sort: .parity)]
        + Shared.entries.map { _ in Field(name: "map", sort: .bounded) }
        + ["issued", "seen[false]", "seen[true]"].map { Field(name: $0, sort: .counter) }
        + [Field(name: "held", sort: .optionalCounter, initial: -1)]
      for name in ["p", "q"].prefix(random.int(1...2)) {
        let family: Family = random.weighted([(name == "p" ? 8 : 1, .client), (2, .single), (2, .server)])
        var role = Role(name: name, family: family, locals: (0..<random.int(1...3)).map { field("v\($0)") })
        if has(.counters) { role.locals.append(Field(name: "token", sort: .counter)) }
        role.crashes = random.weighted([(4, .never), (1, .anywhere), (2, .restarting)])
        role.fairness = random.weighted([(1, .none), (3, .weak), (2, .strong)])
        design.roles.append(role)
      }
      design.service = channel(0.55)
      design.network = channel(design.service == nil ? 0.5 : 0.1)
      design.packets = channel(design.roles[0].family == .client && design.service == nil ? 0.5 : 0)
      let limits = Fault.allCases.map { ($0, random.weighted([(2, 0), (4, 1), (2, 2), (1, 3), (2, Int.max)])) }
      let kinds = Dictionary(uniqueKeysWithValues: limits.filter { $0.1 > 0 })
      design.budget = random.weighted([(5, .unlimited), (2, .total(random.int(0...3))), (3, .kinds(kinds))])
    }

    private mutating func writeRole(_ index: Int) {
      role = index
      let count = random.weighted([(12, 1), (4, 2), (1, 3)])
      for _ in 0..<count {
        // A thread cannot mix `.toAnyCall` with the others.
        acceptings = random.chance(0.3) ? [.toAnyCall] : [.toLastAttempt, .toAnyAttempt]
        let program = program(size: random.int(count > 1 || index > 0 || design.service != nil ? 1...4 : 3...8))
        design.roles[index].routines.append(Routine(program: program, isDaemon: random.chance(0.25)))
      }
      guard design.roles[index].crashes != .never else { return }
      design.roles[index].durable = design.roles[index].locals.indices.filter { _ in random.chance(0.4) }
      if random.chance(0.5) { design.roles[index].onCrash = effects(arguments: 0) }
    }

    private mutating func writeActions() {
      func add(_ kind: Action.Kind, _ body: Body) {
        design.actions.append(Action(name: "a\(design.actions.count)", kind: kind, body: body))
      }
      if random.chance(0.35) {
        switch random.int(0...2) {
        case 0: add(.plain, body(arguments: 0))
        case 1: add(.choosing, body(arguments: 1))
        default: add(.finding(term(arguments: 0)), Body(condition: condition(), effects: effects(arguments: 1)))
        }
      }
      for payloads in 0...3 where design.network != nil && random.chance(0.6) {
        hasCounterArgument = payloads == 3 && has(.counters)
        add(.on(payloads: payloads), body(arguments: min(payloads, 2)))
        hasCounterArgument = false
      }
      for _ in 0..<(design.service == nil ? 0 : random.weighted([(1, 0), (6, 1), (2, 2)])) {
        add(.serve(term(arguments: 1)), body(arguments: 1))
        design.actions[design.actions.count - 1].fairness = random.pick([.none, .weak, .weak, .strong])
      }
    }

    private mutating func writeProperties() {
      (isProperty, arguments) = (true, 0)
      var everything = Condition.always
      for (index, role) in design.roles.enumerated() {
        for local in role.locals.indices {
          let census = Term.census(role: index, .has(local: local, value: 0), usesSets: false)
          everything = .and(everything, .less(census, .constant(3)))
        }
      }
      var claims: [(String, Property.Claim)] = [("nothing", .always(.always)), ("locals", .always(everything))]
      // It holds, but it reads a local or the ghost only where two conditions are true.
      let hidden = has(.ghost) && random.chance(0.5) ? Term.cell(.shared(Shared.ghost)) : census(ofLocal: true)
      claims.append(("rare", .always(.or(.not(.and(condition(), condition())), .less(hidden, .constant(3))))))
      for name in ["first", "second"] {
        let last = Condition.equal(name == "first" ? hidden : term(), .constant(random.int(0...2)))
        let progress = Condition.less(.constant(0), census(ofLocal: false))
        claims.append((name, .always(.not(.and(progress, .and(condition(), last))))))
      }
      if has(.counters) {
        let cell = counter()
        claims.append(("step", .step(cell, random.chance(0.7) ? cell : counter())))
      }
      let isDone = Condition.less(.constant(0), .census(role: 0, .isDone, usesSets: true))
      claims.append(("eventually", .eventually(random.chance(0.5) ? isDone : condition())))
      let trigger = Condition.less(.constant(0), census(ofLocal: false))
      claims.append(("leads", .leadsTo(trigger, random.chance(0.5) ? .not(trigger) : condition())))
      design.properties = claims.map { Property(name: $0, claim: $1) }
    }
  }
}
