extension Programs {
  /// Generates a random `Design`, the syntax tree of a specification. Most designs are too large or trivial, so `Trial`
  /// retries until one is suitable.
  struct Generator {
    var random: RandomSource
    var design: Design
    /// The role whose code is being generated, or nil in actions and properties.
    var role: Int?
    /// The number of non-counter arguments that the generated code can use.
    var arguments = 0
    var hasCounterArgument = false
    var isProperty = false
    /// Whether this step has already created a counter value. It creates at most one, because the documentation does
    /// not say how two new values from the same step compare.
    var hasAdvanced = false
    var nameCount = 0
    /// The names of lines and procedures, for each role.
    var names: [[String]] = [[], [], []]
    var acceptings: [Accepting] = []
    /// The constructs that enclose the code being generated.
    var context = Context()

    init(seed: Int, attempt: Int) {
      // Sixteen consecutive attempts use the same features. Otherwise retrying would favour
      // features that add few states.
      random = RandomSource(seed: seed &* 7919 &+ attempt / 16)
      _ = random.next()
      random = RandomSource(seed: Int(truncatingIfNeeded: random.next()))
      design = Design(seed: seed)
      design.goal = Goal.allCases.dropFirst(abs(seed) % 34).first
      chooseFeatures()
      random = RandomSource(seed: Int(truncatingIfNeeded: random.next() &+ UInt64(attempt) &* 1_000_037))
      // Most attempts fail because they have too many states, so later ones have fewer processes.
      let least = [.quorum, .sharedService, .secondElement, .secondReply].contains(design.goal) ? 2 : 1
      let most = attempt % 16 < 3 * least ? 3 : attempt % 16 < 9 ? 2 : 1
      design.clients = max(least, min(design.clients, most))
      design.servers = max(least, min(design.servers, most))
      for index in design.roles.indices { writeRole(index) }
      role = nil
      writeActions()
      writeProperties()
      if case .kinds(let limits) = design.budget { design.budget = .kinds(limits.filter { isDeclared($0.key) }) }
    }

    /// Whether some action can inject this kind of fault. distcheck refuses a fault budget that names any other kind.
    private func isDeclared(_ fault: Fault) -> Bool {
      let transports = [design.network, design.packets].compactMap { $0?.transport }
      let statements = design.roles.flatMap(\.statements)
      let hasReceivingLine = statements.contains { if case .receive = $0.kind { true } else { false } }
      let hasReceivingAction = design.actions.contains { if case .on = $0.kind { true } else { false } }
      let hasFaultyAction = design.actions.contains {
        if case .serve(let server) = $0.kind { server.isFaulty } else { false }
      }
      return switch fault {
      case .crash: design.roles.contains { $0.crashes != .never }
      case .loss: transports.contains(where: \.loses) || design.services.contains(where: \.channel.transport.loses)
      case .duplication:
        transports.contains(where: \.duplicates) && (hasReceivingLine || hasReceivingAction)
          || design.services.contains(where: \.channel.transport.duplicates)
      case .byzantine: hasFaultyAction || statements.contains { $0.server?.isFaulty == true }
      case .staleRead: design.hasStore && has(.staleReads)
      case .compaction: design.roles.contains(where: \.watches)
      case .delay: statements.contains { $0.call?.attempts != nil }
      }
    }

    /// Whether reaching the goal needs so many states that the programs must consist almost entirely of calls.
    private var isLean: Bool { [.secondReply, .twoRequests, .deadHolder, .renewal, .starvation].contains(design.goal) }

    func has(_ feature: Feature) -> Bool { design.features.contains(feature) }

    /// Returns true with the given probability, or always if the design has one of the given goals.
    mutating func chance(_ probability: Double, for goals: Goal?...) -> Bool {
      random.chance(probability) || goals.contains(design.goal)
    }

    private mutating func field(_ name: String) -> Field {
      let sort = random.pick(Sort.plain)
      return Field(name: name, sort: sort, initial: sort.fit(random.int(0...2)))
    }

    mutating func channel(_ probability: Double) -> Channel? {
      guard random.chance(probability) else { return nil }
      return Channel(transport: random.pick(PlainTransport.all), capacity: random.int(1...3))
    }

    private mutating func chooseFeatures() {
      design.features = Set(
        Feature.allCases.filter { random.chance($0 == .clocks ? 0.05 : $0 == .staleReads ? 0.6 : 0.25) })

      var kinds: [Service.Kind] = random.weighted([
        (7, []), (4, [.service]), (7, [.method]), (3, [.method, .method]), (1, [.service, .method]), (3, [.store]),
        (1, [.method, .store]),
      ])
      switch design.goal {
      case .quorum, .secondReply: kinds = [.method]
      case .twoRequests: kinds = random.weighted([(4, [.method]), (1, [.method, .method]), (1, [.method, .store])])
      case .nestedCall: kinds = [.method, random.pick([.method, .store])]
      case .sharedService: kinds = [.service]
      case .refusedWrite, .deadHolder, .renewal, .watchEvent: kinds = [.store]
      case .twoCallingRoles, .twoConnections, .noReadyServer, .lateRead, .starvation:
        if kinds.isEmpty { kinds = [.method] }
      case .secondElement: design.features.insert(random.pick([.jobs, .peers]))
      case .mistake, nil: break
      }
      if kinds.contains(.store) { design.features.insert(.counters) }

      design.clients = random.weighted([(2, 1), (5, 2), (2, 3)])
      design.servers = random.weighted([(3, 1), (3, 2), (1, 3)])
      design.mapKey = random.pick([.hue, .bounded, .flag])
      design.drift = random.int(1...2)
      design.shared =
        [field("x0"), field("x1"), Field(name: "ghost", sort: .bounded), Field(name: "time", sort: .parity)]
        + Shared.entries.map { _ in Field(name: "map", sort: .bounded) }
        + ["issued", "seen[false]", "seen[true]"].map { Field(name: $0, sort: .counter) }
        + [Field(name: "held", sort: .optionalCounter, initial: -1)]

      for name in ["p", "q", "r"].prefix(
        random.weighted(kinds.contains(.method) ? [(2, 1), (6, 2), (1, 3)] : [(1, 1), (1, 2)]))
      {
        let family: Family = random.weighted([
          (name == "p" ? 6 : 3, .client), (name == "p" && !kinds.isEmpty ? 6 : 2, .single), (2, .server),
        ])
        var role = Role(name: name, family: family, locals: (0..<random.int(1...3)).map { field("v\($0)") })
        if has(.counters) { role.locals.append(Field(name: "token", sort: .counter)) }
        role.crashes = random.weighted([(4, .never), (1, .anywhere), (2, .restarting)])
        role.fairness = random.weighted([(1, .none), (3, .weak), (2, .strong)])
        role.mayCrashWhenDone = role.crashes != .never && random.chance(0.3)
        let mayDiffer = family == .server || family == .client && has(.asymmetry)
        if random.chance(0.3) { role.given = mayDiffer ? .ordinal : .constant((role.locals[0].initial + 1) % 3) }
        role.keepsInitialLocals = role.given != nil && role.crashes != .never && random.chance(0.6)
        design.roles.append(role)
      }

      design.jobs = random.pick(Jobs.allCases)
      if design.goal == .secondReply {
        design.roles[0].family = .single
        design.roles[0].given = .constant(1)
      }

      for kind in kinds { addService(kind) }
      if design.hasStore { chooseStore() }
      design.isFairToEachCaller = !kinds.isEmpty && chance(0.3, for: .starvation)
      design.network = channel(kinds.isEmpty ? 0.5 : 0.1)
      design.packets = channel(design.roles[0].family == .client && kinds.isEmpty ? 0.5 : 0)

      let limits = Fault.allCases.map { ($0, random.weighted([(2, 0), (4, 1), (2, 2), (1, 3), (2, Int.max)])) }
      let allowed = Dictionary(uniqueKeysWithValues: limits.filter { $0.1 > 0 })
      design.budget = random.weighted([(4, .unlimited), (2, .total(random.int(0...3))), (3, .kinds(allowed))])
      if design.goal == .secondReply { design.budget = .total(random.int(1...2)) }

      // The search cannot drop late requests if the model has a view, or limits the faults that can affect them.
      guard design.goal == .lateRead else { return }
      design.features.remove(.view)
      design.budget = .kinds(allowed.filter { $0.key == .crash || $0.key == .delay || $0.value == .max })
    }

    private mutating func writeRole(_ index: Int) {
      role = index
      let methods = design.services.indices.filter { design.services[$0].role == index }
      let handled = methods.filter { _ in random.chance(0.8) }
      let mayBeEmpty = index > 0 && (!handled.isEmpty || design.roles[index].watches) && handled == methods
      let needsThreads = design.goal == .mistake || design.goal == .starvation && index == 0
      let count = random.weighted([
        (mayBeEmpty ? 20 : 0, 0), (needsThreads ? 0 : 16, 1), (4, 2), (handled.isEmpty ? 1 : 0, 3),
      ])
      for _ in 0..<count {
        // A thread cannot mix `.toAnyCall` with the other rules for accepting replies.
        acceptings = random.chance(0.3) ? [.toAnyCall] : [.toLastAttempt, .toAnyAttempt]
        let sizes = count > 1 || index > 0 || !design.services.isEmpty ? 1...4 : 3...8
        let program = program(
          size: random.int(isLean ? 1...1 : sizes),
          answering: methods.filter { !handled.contains($0) })
        design.roles[index].routines.append(Routine(program: program, isDaemon: random.chance(0.25)))
      }
      writeHandlers(of: handled)
      design.roles[index].served = Set(design.roles[index].statements.compactMap { $0.server?.service })
      guard design.roles[index].crashes != .never else { return }
      design.roles[index].durable = design.roles[index].locals.indices.filter { _ in random.chance(0.4) }
      if design.roles[index].watches && random.chance(0.5) { design.roles[index].durable.append(Local.cache) }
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
      for (index, service) in design.services.enumerated() where service.role == nil {
        let isServed = design.roles.contains { $0.served.contains(index) }
        for number in 0..<(service.kind == .store ? 1 : random.weighted([(isServed ? 12 : 0, 0), (6, 1), (2, 2)])) {
          let server = server(of: index, mayBeFaulty: number > 0)
          add(service.kind == .store ? .store : .serve(server), Body())
          design.actions[design.actions.count - 1].isFairToEachTarget =
            service.target != .single && design.seed % 2 == 0
          if !server.isFaulty {
            design.actions[design.actions.count - 1].fairness = random.pick([.none, .weak, .weak, .strong])
          }
        }
      }
    }

    /// A random leads-to property. It often says that a key is deleted or a call ends, which depends on a
    /// server's fairness.
    private mutating func response() -> Property.Claim {
      func ends(_ term: Term) -> Property.Claim { .leadsTo(.less(.constant(0), term), .equal(term, .constant(0))) }
      if design.hasStore && chance(0.3, for: .renewal, .deadHolder) { return ends(.stored(key: 0)) }
      if design.isFairToEachCaller, let call = design.roles[0].statements.last(where: { $0.call != nil }) {
        return ends(.census(role: 0, .isAt(call.name!), usesSets: true))
      }
      let census = census(ofLocal: false)
      return random.chance(0.5) ? ends(census) : .leadsTo(.less(.constant(0), census), condition())
    }

    private mutating func writeProperties() {
      isProperty = true
      arguments = 0

      var everything = Condition.always
      for (index, role) in design.roles.enumerated() {
        for local in role.locals.indices {
          let census = Term.census(role: index, .has(local: local, value: 0), usesSets: false)
          everything = .and(everything, .less(census, .constant(3)))
        }
      }

      var claims: [(String, Property.Claim)] = [("nothing", .always(.always)), ("locals", .always(everything))]
      // This property holds, but reads a local or the ghost only when two conditions are true.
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
      claims.append(("leads", response()))

      let asserted = design.roles.flatMap(\.statements).compactMap {
        if case .assert = $0.kind { $0.name } else { nil }
      }
      claims += Set(asserted).sorted().map { ($0, .always(.asserted($0))) }

      design.properties = claims.map { Property(name: $0, claim: $1) }
    }
  }
}
