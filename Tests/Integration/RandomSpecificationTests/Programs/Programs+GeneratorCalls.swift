/// Generates random services, calls and servers.
extension Programs.Generator {
  /// Whether the code can use the local that collects the replies of the first service.
  var hasVotes: Bool { context.isInFirstThread && design.services.first?.kind == .method }

  /// The services that the role can call.
  var callable: [Int] {
    design.services.indices.filter { design.services[$0].kind != .service || family == design.roles[0].family }
  }

  mutating func addService(_ kind: Programs.Service.Kind) {
    var service = Programs.Service(name: "\(kind)\(design.services.count)", kind: kind, channel: channel(1)!)
    // Connections matter only with `.fifo`.
    if design.goal == .twoConnections || design.goal == .sharedService {
      service.channel.transport = random.pick(PlainTransport.all.filter(\.isFIFO))
    }
    if design.goal == .lateRead {
      service.channel.transport = random.pick(PlainTransport.all.filter { !$0.isGrowing && !$0.isFIFO })
    }
    if design.goal == .secondReply && random.chance(0.6) {
      service.channel.transport = random.pick(PlainTransport.all.filter(\.duplicates))
    }
    if kind == .method {
      service.role = random.weighted([(5, design.roles.count - 1), (2, random.pick(design.roles.indices)), (2, nil)])
      service.target = service.role.map { design.roles[$0].family } ?? random.pick([.client, .server, .single])
      service.hasRequest = random.chance(0.8)
      service.hasReply = random.chance(0.8)
    }
    design.services.append(service)
  }

  mutating func chooseStore() {
    design.hasHolders = design.goal != .renewal && chance(0.3, for: .deadHolder)
    if design.goal == .deadHolder { design.roles[0].crashes = random.pick([.anywhere, .restarting]) }
    guard chance(0.5, for: .watchEvent) else { return }
    design.history = random.int(1...3)
    design.roles[random.pick(design.roles.indices)].watches = chance(0.5, for: .watchEvent)
  }

  mutating func call(_ index: Int) -> Instruction {
    let service = design.services[index]
    var call = Programs.Call(
      service: index, attempts: random.pick([nil, nil, 1, 1, 2, 2, 2, 3, .max]),
      accepting: random.pick(service.kind == .service ? acceptings : [.toLastAttempt, .toAnyAttempt]),
      request: service.hasRequest ? term(arguments: 0) : .constant(0),
      reply: random.chance(0.2) ? [] : effects(arguments: service.kind == .store ? 2 : 1),
      timeout: random.chance(0.3) ? [] : effects(arguments: 0))
    if design.goal == .starvation { call.attempts = nil }
    let retries = (call.attempts ?? 1) > 1
    if !retries && call.accepting == .toAnyAttempt { call.accepting = .toLastAttempt }
    call.reconnects = service.kind != .service && call.attempts != nil && random.chance(0.4)
    if service.kind == .method { address(&call, service) }
    if service.kind == .store {
      let leases = design.hasHolders || design.goal == .renewal ? 4 : 1
      let reads = design.history > 1 && has(.staleReads) ? 3 : 1
      let kind: Programs.Operation.Kind = random.weighted([(reads, .get), (1, .put), (leases, .lease), (1, .delete)])
      let test = kind == .get || random.chance(0.2) ? .always : random.pick(Programs.Operation.Test.allCases)
      call.operation = Programs.Operation(kind: kind, key: random.chance(0.75) ? 0 : 1, test: test)
      let token = Cell.local(design.roles[role!].locals.count - 1)
      if random.chance(0.6) { call.reply.append(.copy(token, from: .argument(2), isNext: false)) }
    }
    design.services[index].callers.insert(role!)
    return named(.call(call))
  }

  /// Chooses the targets of a method call, and the variable that receives its replies.
  private mutating func address(_ call: inout Programs.Call, _ service: Programs.Service) {
    let size = design.size(of: service.target)
    let mayCount = service.target == .server || service.target == .client && (has(.asymmetry) || size == 1)
    var single: [Programs.Targets] = service.target == .single ? [.fixed(0)] : []
    if mayCount { single += [.fixed(random.int(0...size - 1)), .computed(term(arguments: 0))] }
    if service.target == .client && family == .client { single.append(.owner) }
    if service.target == .client && context.hasCurrent && design.loopsOverClients { single = [.current] }

    if !single.isEmpty && design.goal != .secondReply && random.chance(size == 1 ? 0.9 : 0.4) {
      call.targets = random.pick(single)
      if service.hasReply { call.into = local(among: [.bounded, .optional]) }
      return
    }

    let hasOthers = family == service.target && family != .single
    call.targets = random.weighted([
      (3, .all), (hasOthers ? 4 : 0, .others), (mayCount ? 1 : 0, .upTo(term(arguments: 0))),
    ])
    call.quorum = random.pick([.all, .majority, .majority, .count(1), .count(random.int(0...size))])
    call.deduplicates = !chance(0.25, for: .secondReply)

    if case .count(0) = call.quorum {
      call.attempts = nil
      call.accepting = .toLastAttempt
      call.reconnects = false
      call.reply = []
    } else if hasVotes && call.service == 0 && service.hasReply && random.chance(0.6) {
      call.into = Programs.Local.votes
      if random.chance(0.4) { call.quorum = .condition(.less(.constant(0), .votes(below: random.int(1...2)))) }
    } else if random.chance(0.25) {
      call.quorum = .condition(localCondition())
    }
  }

  /// Picks a local variable of one of these types. Returns nil if there is none, and in a fifth of the other cases.
  private mutating func local(among sorts: [Programs.Sort]) -> Int? {
    guard random.chance(0.8) else { return nil }
    if context.hasPerRequestLocal { return Programs.Local.perRequest }
    return context.isConcurrent ? nil : design.roles[role!].locals.lastIndex { sorts.contains($0.sort) }
  }

  mutating func server(of index: Int, mayBeFaulty: Bool) -> Programs.Server {
    let service = design.services[index]
    // Avoid faulty servers on a duplicating transport: the documentation does not say which fault
    // such a step counts as.
    let isFaulty = mayBeFaulty && !service.channel.transport.duplicates && random.chance(0.5)
    let result = service.hasReply ? term(arguments: 1) : .constant(0)
    var body = body(arguments: 1, mayReturn: false)
    // Make the server read-only, or let it write only for certain requests or in rare states.
    if chance(0.3, for: .lateRead) {
      let rare = Condition.and(.equal(term(arguments: 1), .constant(random.int(0...2))), condition())
      body.effects = random.chance(0.4) ? [] : [.when(rare, body.effects, [])]
      arguments = 0
    }
    return Programs.Server(service: index, body: body, result: result, isFaulty: isFaulty)
  }

  mutating func writeHandlers(of methods: [Int]) {
    var short: [[Instruction]] = []
    for method in methods {
      for number in 0..<random.weighted([(3, 1), (1, 2)]) {
        nameCount += 1
        let room = 3 - design.roles[role!].routines.count
        if room > 0 && (method == 0 ? chance(0.4, for: .nestedCall, .twoRequests) : random.chance(0.4)) {
          let concurrency = chance(0.3, for: .twoRequests) ? min(room, random.pick([2, 2, 3])) : 1
          addHandlers(longHandler(of: method, name: "h\(nameCount)", isConcurrent: concurrency > 1), .longHandler)
          let first = design.roles[role!].routines.last!
          design.roles[role!].routines += (1..<concurrency).map(first.copy)
          if concurrency > 1 { names[role!].append(first.program[0].blocks[0][0].title + "#2: idle") }
        } else {
          short.append([Instruction(.answer(server(of: method, mayBeFaulty: number > 0)), name: "h\(nameCount)")])
        }
      }
    }
    if design.roles[role!].watches { short.append([watch()]) }
    if !short.isEmpty { addHandlers([Instruction(.either, short)], .shortHandlers) }
  }

  private mutating func watch() -> Instruction {
    hasCounterArgument = true
    defer { hasCounterArgument = false }
    let event = random.chance(0.6) ? effects(arguments: 2) : []
    return Instruction(.watch(event: event, listed: random.chance(0.4) ? effects(arguments: 2) : []), name: "watch")
  }

  private mutating func addHandlers(_ round: [Instruction], _ kind: Programs.Routine.Kind) {
    let program = completed([Instruction(.loop(nil), [round])])
    // A role counts as a daemon only if it has exactly one program, and that program is a daemon.
    let isDaemon = design.roles[role!].routines.filter { $0.kind == .plain }.map(\.isDaemon) == [true]
    design.roles[role!].routines.append(
      Programs.Routine(program: program, isDaemon: isDaemon || kind == .shortHandlers, kind: kind))
  }

  private mutating func longHandler(of method: Int, name: String, isConcurrent: Bool) -> [Instruction] {
    let service = design.services[method]
    var first = Programs.Server(service: method, body: Programs.Body(condition: body(arguments: 1).condition))
    context = Context(mayJump: true, isInHandler: true, isConcurrent: isConcurrent)
    context.hasPerRequestLocal = random.chance(isConcurrent ? 0.8 : 0.2)
    // No two handlers can have the same `into:`.
    if service.hasRequest, design.roles[role!].routines.last?.kind != .longHandler, let local = local(among: [.bounded])
    {
      first.body.effects = [.assign(.local(local), .cell(.argument(0)))]
    }
    acceptings = [.toLastAttempt, .toAnyAttempt]
    // Changing the `@PerRequest` local and replying with its value reveals any mix-up between the threads.
    let own = Cell.local(Programs.Local.perRequest)
    let showsOwn = isConcurrent && context.hasPerRequestLocal && random.chance(0.6)
    var block =
      showsOwn
      ? [named(.line(Programs.Body(effects: [.turn(own)]), chooses: false))]
      : block(size: random.int(0...2), beginsWithStep: false)
    for other in callable where other != method && random.chance(0.6) { block.append(call(other)) }
    let result = !service.hasReply ? .constant(0) : showsOwn ? .cell(own) : term(arguments: 0)
    let body = Programs.Body(effects: effects(arguments: 0, mayReturn: false))
    let reply = Instruction(.reply(Programs.Server(service: method, body: body, result: result)), name: "reply")
    block.insert(reply, at: random.chance(0.5) ? block.count : random.int(0...block.count))
    context = Context()
    names[role!] += [name, name + ": idle"]
    return [Instruction(.answer(first), name: name), Instruction(.procedure, name: name, [block])]
  }
}

extension Programs.Routine {
  /// Copies a multi-step handler to create an additional thread for it.
  fileprivate func copy(rank: Int) -> Self {
    func copy(_ statement: Programs.Instruction) -> Programs.Instruction {
      let result = Programs.Instruction(statement.kind, name: statement.name, statement.blocks.map { $0.map(copy) })
      result.title = "\(statement.title.prefix { $0 != "." })#\(rank + 1)\(statement.title.drop { $0 != "." })"
      return result
    }
    return Self(program: program.map(copy), isDaemon: isDaemon, kind: kind, rank: rank)
  }
}
