/// Computes the steps that a thread can take.
extension Programs.Interpreter {
  typealias Evaluation = Programs.Evaluation
  typealias Message = Programs.Message

  func addSteps(of thread: Int, _ start: Evaluation) {
    let routine = design.roles[start.role].routines[thread]
    for (step, rest) in start.process.threads[thread].stack.offers {
      /// Takes the step if its guard is true.
      func attempt(
        _ body: Programs.Body, _ arguments: [Int] = [], _ texts: [String] = [], _ delivery: Delivery? = nil
      ) {
        var evaluation = delivery?.evaluation ?? start
        evaluation.arguments = arguments
        guard evaluation.holds(body.condition) else { return usage.note(evaluation, thread: thread, isTaken: false) }
        evaluation.run(body.effects)

        var fault = delivery?.fault
        var agent: Programs.Agent?
        if let server = step.server, let request = delivery?.message {
          if server.isFaulty { fault = .byzantine }
          if server.result == nil {
            evaluation.process.threads[thread].held = Message(link: request.link, values: [], number: request.number)
          }
          if routine.kind == .shortHandlers && design.isFairToEachCaller {
            agent = .handler(step.title, link: request.link)
          }
          if routine.kind == .shortHandlers && request.number != 0 {
            var crashing = evaluation
            // The closure still computes the reply, even though the crash prevents it from being sent.
            _ = crashing.value(server.result!)
            let title = step.title + ": crash before reply"
            if delivery?.fault == nil {
              addCrash(title, texts, thread: thread, crashing, after: fault)
            } else if design.roles[start.role].crashes == .restarting || design.hasServe(of: server.service) {
              addCrash(title + " to a copy", texts + delivery!.remark, thread: thread, crashing, after: fault)
            }
          }
          reply(server, to: request, &evaluation)
        } else if case .reply(let server) = step.kind {
          guard let request = evaluation.process.threads[thread].held else { return mistakes.note(isCertain: true) }
          var crashing = evaluation
          _ = crashing.value(server.result!)
          addCrash(step.title + ": crash before sending", texts, thread: thread, crashing)
          evaluation.process.threads[thread].held = nil
          reply(server, to: request, &evaluation)
        }

        proceed(thread, with: rest, &evaluation)
        finish(step.title, texts + (delivery?.remark ?? []), thread, evaluation, fault: fault, agent: agent)
      }

      func moveCursor(to current: Int?, before others: [Int], _ texts: [String] = []) {
        var evaluation = start
        if current != nil { evaluation.reading(Programs.Local.cursor) }
        evaluation.written.insert(Programs.Local.cursor)
        evaluation.process.current = current
        evaluation.process.cursor = others
        proceed(thread, with: rest.entering(step), &evaluation)
        finish(step.title, texts, thread, evaluation)
      }

      func decide(_ condition: Programs.Condition?) {
        var evaluation = start
        let outcome = evaluation.holds(condition)
        proceed(thread, with: rest.deciding(step, outcome), &evaluation)
        finish(step.title, [], thread, evaluation)
      }

      switch step.kind {
      case .line(let body, chooses: false): attempt(body)
      case .line(let body, chooses: true): for value in 0...2 { attempt(body, [value], ["\(value)"]) }
      case .each(let body): for job in Set(start.state.jobs).sorted() { attempt(body, [job], ["\(job)"]) }
      case .assert: attempt(Programs.Body())
      case .reply(let server): attempt(server.body)
      case .forEach:
        let peers = (0..<design.clients).filter { design.roles[start.role].family != .client || $0 != start.identity }
        moveCursor(to: nil, before: design.loopsOverClients ? peers : start.state.jobs)
      case .next(let isFixed):
        if start.process.current != nil { goals.insert(.secondElement) }
        for index in start.process.cursor.indices.prefix(isFixed ? 1 : .max) {
          var others = start.process.cursor
          let element = others.remove(at: index)
          moveCursor(to: element, before: others, [(design.loopsOverClients ? "c" : "") + "\(element)"])
        }
      case .wait(let condition): attempt(Programs.Body(condition: condition))
      case .branch(let condition): decide(condition)
      case .loop(let condition): decide(condition)
      case .receive(let body, let isPacket):
        let isAddressed = isPacket && design.roles[start.role].family == .client
        let all = deliveries(isPacket ? \.packets : \.network, isPacket ? design.packets : design.network, start)
        for delivery in all where !isAddressed || delivery.message.link[1] == start.identity {
          attempt(body, [delivery.message.values.first ?? 2], [text(of: delivery.message)], delivery)
        }
      case .answer(let server):
        let earlier = start.process.threads[thread - routine.rank..<thread]
        let leavesToEarlier = earlier.contains { $0.stack.next!.beginsHandler }
        if leavesToEarlier && design.hasInterchangeableThreads(routine, in: start.role) { continue }
        for delivery in requests(of: server.service, offeredTo: start) {
          attempt(server.body, delivery.message.values, texts(ofRequest: delivery.message), delivery)
        }
      case .watch(let event, let listed): addWatch(step.title, event: event, listed: listed, start)
      case .call(let call): addSteps(of: call, step, rest, thread, start)
      default: preconditionFailure("no step")
      }
    }
  }

  func proceed(_ thread: Int, with continuation: [Programs.Frame], _ evaluation: inout Evaluation) {
    var stack = continuation
    if let jump = evaluation.jump {
      stack.take(jump)
      jumps.insert(jump)
    }
    stack.settle(in: design.roles[evaluation.role].routines[thread].program) { evaluation.holds($0) }
    let isIdle = stack.next?.beginsHandler == true
    if isIdle { evaluation.process.perRequest[thread] = nil }
    let held = isIdle ? nil : evaluation.process.threads[thread].held
    evaluation.process.threads[thread] = Programs.Thread(stack: stack, held: held)
  }

  func finish(
    _ name: String, _ texts: [String], _ thread: Int, _ evaluation: Evaluation, fault: Programs.Fault? = nil,
    agent: Programs.Agent? = nil
  ) {
    let role = design.roles[evaluation.role]
    let handler = role.routines[thread].kind == .shortHandlers ? name : nil
    let isAllowed = add(
      name, design.label(evaluation.identity, of: role.family) + texts, evaluation.state, fault: fault,
      agent: agent ?? .thread(role: evaluation.role, identity: evaluation.identity, index: thread, handler: handler))
    if isAllowed { usage.note(evaluation, thread: thread, isTaken: true) }
    mistakes.noteWrites(evaluation, thread: thread, isTaken: isAllowed)
  }
}

extension Programs.Design {
  private func serves(of service: Int) -> [Programs.Action] {
    actions.filter { action in
      switch action.kind {
      case .serve(let server): server.service == service
      case .store: services[service].kind == .store
      default: false
      }
    }
  }

  fileprivate func hasServe(of service: Int) -> Bool { !serves(of: service).isEmpty }

  /// Whether a request always goes to the handler's first idle thread, rather than to an arbitrary one.
  fileprivate func hasInterchangeableThreads(_ routine: Programs.Routine, in role: Int) -> Bool {
    let oneStepHandlers = roles.flatMap(\.routines).filter { $0.kind == .shortHandlers }.flatMap { $0.program[0].all }
    func isFairToEachCaller(_ service: Int) -> Bool {
      let hasHandler = oneStepHandlers.contains { $0.server?.service == service && $0.server?.isFaulty == false }
      return self.isFairToEachCaller && (hasHandler || serves(of: service).contains { $0.fairness != .none })
    }

    let hasOwnConnection = routine.program.flatMap(\.all).compactMap(\.call).contains { call in
      let transport = services[call.service].channel.transport
      let leavesRequests = call.attempts != nil || call.quorum != nil || transport.duplicates
      return call.accepting == .toAnyCall || leavesRequests && (transport.isFIFO || isFairToEachCaller(call.service))
    }
    return !hasOwnConnection && roles[role].fairness != .strong
  }
}
