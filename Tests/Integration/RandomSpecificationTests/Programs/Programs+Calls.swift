/// Interprets calls, the servers that answer them, and timeouts.
extension Programs.Interpreter {
  func addSteps(
    of call: Programs.Call, _ step: Programs.Instruction, _ rest: [Programs.Frame], _ thread: Int, _ start: Evaluation
  ) {
    let service = design.services[call.service]
    let link = [start.role, start.identity, thread, call.service]
    let current = start.process.threads[thread]
    let isOptional = call.quorum == nil && call.into.map { design.roles[start.role].local($0).sort } == .optional
    func send(_ evaluation: inout Evaluation) {
      var next = current
      next.stack = rest + [.run(step)]
      next.attempt = call.givesUp ? current.attempt + 1 : 1
      next.awaited =
        switch call.accepting {
        case .toLastAttempt: current.awaited + 1
        case .toAnyAttempt: 1
        case .toAnyCall: Message.unnumbered
        }
      let repeats = call.quorum != nil && current.attempt > 0
      let silent = current.asked.filter { $0.value == 0 }.keys.sorted()
      let values = evaluation.request(of: call)
      for target in repeats ? silent : evaluation.identities(call.targets, of: service.target) {
        evaluation.state.requests[call.service].append(
          Message(link: link + [target], values: values, number: next.awaited))
        if call.quorum != nil { next.asked[target] = 0 }
      }
      evaluation.process.threads[thread] = next
    }
    func proceedIfComplete(_ evaluation: inout Evaluation) {
      let asked = evaluation.process.threads[thread].asked
      var ends = evaluation.jump != nil || missing(call.quorum, asked) <= 0
      if !ends, case .condition(let condition) = call.quorum { ends = evaluation.holds(condition) }
      if ends { proceed(thread, with: rest, &evaluation) }
      if ends && asked.values.contains(0) && asked.values.max() != 0 { goals.insert(.quorum) }
    }
    func isAwaited(_ message: Message) -> Bool { message.link.starts(with: link) && message.number == current.awaited }

    var evaluation = start
    guard current.attempt > 0 else {
      send(&evaluation)
      if call.into == Programs.Local.votes {
        evaluation.written.insert(Programs.Local.votes)
        evaluation.process.votes = [:]
      }
      if call.quorum != nil { proceedIfComplete(&evaluation) }
      return finish(step.title, [], thread, evaluation)
    }
    // A duplicate reply that stays in flight is late, unless a later call can accept it or this call counts it again.
    for delivery in deliveries(\.replies[call.service], service.channel, start)
    where isAwaited(delivery.message) && (delivery.fault == nil || call.accepting == .toAnyCall || !call.deduplicates) {
      var evaluation = delivery.evaluation
      let target = delivery.message.target
      let value = delivery.message.values[0]
      if call.into == Programs.Local.votes {
        evaluation.reading(Programs.Local.votes)
        evaluation.process.votes[target] = value
      } else if let local = call.into {
        evaluation.store(isOptional && value == 0 ? 3 : value, in: .local(local))
      }
      if current.asked[target, default: 0] > 0 { goals.insert(.secondReply) }
      evaluation.process.threads[thread].asked[target, default: 0] += 1
      evaluation.arguments = delivery.message.values
      evaluation.run(call.reply)
      proceedIfComplete(&evaluation)
      let shown = service.kind == .store ? ["*"] : service.hasReply ? ["\(value)"] : []
      let texts = design.label(target, of: service.target) + shown + delivery.remark
      finish(step.title + ": reply", texts, thread, evaluation, fault: delivery.fault)
    }
    if case .condition(let condition) = call.quorum {
      var evaluation = start
      if evaluation.holds(condition) {
        proceed(thread, with: rest, &evaluation)
        finish(step.title + ": end", [], thread, evaluation)
      }
      usage.note(evaluation, thread: thread, isTaken: false)
    }
    guard let attempts = call.attempts else { return }
    if call.reconnects { evaluation.state.closeConnections { $0.link.starts(with: link) } }
    if current.attempt < attempts {
      send(&evaluation)
    } else {
      if let local = call.into, call.quorum == nil {
        evaluation.store(isOptional ? 0 : design.roles[start.role].local(local).initial, in: .local(local))
      }
      evaluation.run(call.timeout)
      proceed(thread, with: rest, &evaluation)
    }
    let isEarly = canGetReply(call, thread, start, depth: 4)
    if !isEarly && start.state.requests[call.service].contains(where: isAwaited) { goals.insert(.noReadyServer) }
    finish(step.title + ": timeout", [], thread, evaluation, fault: isEarly ? .delay : nil)
  }

  /// Whether a reply can still arrive, following nested calls through at most `depth` servers.
  private func canGetReply(_ call: Programs.Call, _ thread: Int, _ caller: Evaluation, depth: Int) -> Bool {
    let state = caller.state
    let current = caller.process.threads[thread]
    func isAwaited(_ message: Message) -> Bool {
      message.link.starts(with: [caller.role, caller.identity, thread, call.service])
        && message.number == current.awaited
    }
    var coming = state.replies[call.service].filter(isAwaited)
    coming += state.requests[call.service].filter { isAwaited($0) && hasReadyServer($0, state, depth: depth) }
    coming += state.threads.compactMap(\.held).filter(isAwaited).filter { request in
      let target = targets(of: request, state)[0]
      return target.process.threads.enumerated().contains { $1.held == request && !isStalled($0, target, depth: depth) }
    }
    return !coming.isEmpty
  }

  private func isStalled(_ thread: Int, _ start: Evaluation, depth: Int) -> Bool {
    var evaluation = start
    evaluation.thread = thread
    switch start.process.threads[thread].stack.next?.kind {
    case .wait(let condition): return !evaluation.holds(condition)
    case .line(let body, chooses: false): return !evaluation.holds(body.condition)
    case .call(let call) where !call.givesUp && start.process.threads[thread].attempt > 0:
      // In designs of this size, a longer chain of calls is a cycle.
      return depth == 1 || !canGetReply(call, thread, start, depth: depth - 1)
    default: return false
    }
  }

  /// The number of further replies that are certain to complete a call.
  private func missing(_ quorum: Programs.Quorum?, _ asked: [Int: Int]) -> Int {
    let replied = asked.values.reduce(0, +)
    switch quorum {
    case .majority: return asked.count / 2 + 1 - replied
    case .count(let count): return count - replied
    case nil, .all, .condition: return asked.count - replied
    }
  }

  /// An evaluation for each process that counts as the target of a request.
  private func targets(of request: Message, _ state: Programs.State) -> [Evaluation] {
    design.roles.indices.flatMap { role in
      state.processes[role].indices.filter { design.isTarget(role, $0, of: request) }
        .map { Evaluation(design, state, role: role, identity: $0) }
    }
  }

  /// Whether a server's guard accepts the request, or nil if the server is faulty or belongs to another service.
  private func accepts(_ server: Programs.Server?, _ request: Message, _ start: Evaluation) -> Bool? {
    guard let server, server.service == request.service, !server.isFaulty else { return nil }
    var evaluation = start
    evaluation.arguments = request.values
    return evaluation.holds(server.body.condition)
  }

  private func hasReadyServer(_ awaited: Message, _ state: Programs.State, depth: Int) -> Bool {
    let service = design.services[awaited.service]
    let targets = targets(of: awaited, state)
    let oldest = state.requests[awaited.service].first { $0.connection == awaited.connection }!
    let request = service.channel.transport.isFIFO && targets.count < 2 ? oldest : awaited
    for action in design.actions {
      if case .serve(let server) = action.kind, accepts(server, request, Evaluation(design, state)) == true {
        return true
      }
    }
    for target in targets {
      for (index, thread) in target.process.threads.enumerated() {
        let routine = design.roles[target.role].routines[index]
        let guards = thread.stack.offers.compactMap { accepts($0.step.server, request, target) }
        if guards.contains(true) { return true }
        guard guards.isEmpty, !isStalled(index, target, depth: depth) else { continue }
        let servers = thread.stack.ahead(in: routine.program, passesSteps: true).compactMap { $0?.server }
        if servers.contains(where: { $0.service == request.service && !$0.isFaulty }) { return true }
      }
    }
    return service.kind == .store
  }

  func requests(of service: Int, offeredTo start: Evaluation) -> [Delivery] {
    let all = start.state.requests[service]
    let channel = design.services[service].channel
    guard let first = all.first else { return [] }
    let targets = targets(of: first, start.state)
    func holdsBack(_ request: Message) -> Bool {
      let takers = targets.filter { target in
        target.process.threads.flatMap(\.stack.offers).contains { accepts($0.step.server, request, target) == true }
      }
      return takers.map { [$0.role, $0.identity] } == [[start.role, start.identity]]
    }
    var indices = channel.transport.deliverable(all)
    if channel.transport.isFIFO && targets.count > 1 {
      if indices.count < all.count { goals.insert(.sharedService) }
      indices = all.indices.filter { index in
        !all[..<index].contains { $0.connection == all[index].connection && holdsBack($0) }
      }
    }
    let own = indices.filter { design.isTarget(start.role, start.identity, of: all[$0]) }
    return deliveries(\.requests[service], channel, start, at: own)
  }

  /// Sends the reply to a request, if the server has one.
  func reply(_ server: Programs.Server, to request: Message, _ evaluation: inout Evaluation) {
    guard let result = server.result else { return }
    let value = evaluation.value(result)
    evaluation.state.reply([value], to: request)
  }

  /// The arguments of a server's step, without the target.
  func texts(ofRequest request: Message) -> [String] {
    let service = design.services[request.service]
    let role = design.roles[request.link[0]]
    let isNamed = role.family == .single && service.kind != .service && service.callers.count > 1
    let caller = isNamed ? [role.name] : design.label(request.link[1], of: role.family)
    let value = service.kind == .store ? ["*"] : service.hasRequest ? ["\(request.values[0])"] : []
    return (service.kind == .service ? caller + value : value + caller) + (request.number == 0 ? ["too late"] : [])
  }
}

extension Programs.Design {
  func isTarget(_ role: Int, _ identity: Int, of request: Programs.Message) -> Bool {
    roles[role].served.contains(request.service)
      && (services[request.service].kind == .service || request.target == identity)
  }
}
