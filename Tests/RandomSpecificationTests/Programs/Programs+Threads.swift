/// The steps of a thread, and calls.
extension Programs.Interpreter {
  typealias Evaluation = Programs.Evaluation
  typealias Message = Programs.Message

  func addSteps(of thread: Int, _ start: Evaluation) {
    for (step, rest) in start.process.threads[thread].stack.offers {
      /// Takes the step if its guard is true.
      func attempt(
        _ body: Programs.Body, _ arguments: [Int] = [], _ texts: [String] = [], _ delivery: Delivery? = nil
      ) {
        var evaluation = delivery?.evaluation ?? start
        evaluation.arguments = arguments
        guard evaluation.holds(body.condition) else { return usage.note(evaluation, thread: thread, isTaken: false) }
        evaluation.run(body.effects)
        if case .answer(_, let term) = step.kind { reply(term, to: delivery!.message, &evaluation) }
        proceed(thread, with: rest, &evaluation)
        finish(step.title, texts + (delivery?.remark ?? []), thread, evaluation, fault: delivery?.fault)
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
      case .wait(let condition): attempt(Programs.Body(condition: condition))
      case .branch(let condition): decide(condition)
      case .loop(let condition): decide(condition)
      case .receive(let body, let isPacket):
        let isAddressed = isPacket && design.roles[start.role].family == .client
        let all = deliveries(isPacket ? \.packets : \.network, isPacket ? design.packets : design.network, start)
        for delivery in all where !isAddressed || delivery.message.link[1] == start.identity {
          attempt(body, [delivery.message.values.first ?? 2], [text(of: delivery.message)], delivery)
        }
      case .answer(let body, _):
        for delivery in deliveries(\.requests, design.service, start) {
          attempt(body, delivery.message.values, texts(ofRequest: delivery.message), delivery)
        }
      case .call(let call): addSteps(of: call, step, rest, thread, start)
      default: preconditionFailure("no step")
      }
    }
  }

  private func proceed(_ thread: Int, with continuation: [Programs.Frame], _ evaluation: inout Evaluation) {
    var stack = continuation
    stack.settle(in: design.roles[evaluation.role].routines[thread].program) { evaluation.holds($0) }
    evaluation.process.threads[thread] = Programs.Thread(stack: stack)
  }

  private func finish(
    _ name: String, _ texts: [String], _ thread: Int, _ evaluation: Evaluation, fault: Programs.Fault? = nil
  ) {
    usage.note(evaluation, thread: thread, isTaken: true)
    add(
      name, design.label(evaluation.identity, of: design.roles[evaluation.role].family) + texts, evaluation.state,
      fault: fault, agent: .thread(role: evaluation.role, identity: evaluation.identity, index: thread))
  }

  private func addSteps(
    of call: Programs.Call, _ step: Programs.Instruction, _ rest: [Programs.Frame], _ thread: Int, _ start: Evaluation
  ) {
    let link = [start.role, start.identity, thread]
    let current = start.process.threads[thread]
    func sending() -> Evaluation {
      var evaluation = start
      let unused = (start.state.requests + start.state.replies).reduce(current.awaited) { max($0, $1.number) } + 1
      let number =
        switch call.accepting {
        case .toLastAttempt: unused
        case .toAnyAttempt: current.attempt == 0 ? unused : current.awaited
        case .toAnyCall: Message.unnumbered
        }
      let request = Message(link: link, values: [evaluation.value(call.request)], number: number)
      evaluation.state.requests.append(request)
      let attempt = call.givesUp ? current.attempt + 1 : 1
      evaluation.process.threads[thread] = Programs.Thread(
        stack: rest + [.run(step)], attempt: attempt, awaited: number)
      return evaluation
    }
    func isAwaited(_ message: Message) -> Bool { message.link == link && message.number == current.awaited }

    guard current.attempt > 0 else { return finish(step.title, [], thread, sending()) }
    // A reply that stays is dropped when its call ends, unless a later call can take it.
    for delivery in deliveries(\.replies, design.service, start)
    where isAwaited(delivery.message) && (delivery.fault == nil || call.accepting == .toAnyCall) {
      var evaluation = delivery.evaluation
      evaluation.arguments = delivery.message.values
      evaluation.run(call.reply)
      proceed(thread, with: rest, &evaluation)
      let texts = ["\(delivery.message.values[0])"] + delivery.remark
      finish(step.title + ": reply", texts, thread, evaluation, fault: delivery.fault)
    }
    guard let attempts = call.attempts else { return }
    var evaluation = current.attempt < attempts ? sending() : start
    if current.attempt == attempts {
      evaluation.run(call.timeout)
      proceed(thread, with: rest, &evaluation)
    }
    let isEarly = (start.state.requests + start.state.replies).contains(where: isAwaited)
    finish(step.title + ": timeout", [], thread, evaluation, fault: isEarly ? .delay : nil)
  }

  /// Sends the reply to a request. `canonical` drops it if nobody can take it.
  func reply(_ term: Programs.Term, to request: Message, _ evaluation: inout Evaluation) {
    let value = evaluation.value(term)
    evaluation.state.replies.append(Message(link: request.link, values: [value], number: request.number))
  }

  func texts(ofRequest request: Message) -> [String] {
    design.label(request.link[1], of: design.roles[0].family) + ["\(request.values[0])"]
      + (request.number == 0 ? ["too late"] : [])
  }
}
