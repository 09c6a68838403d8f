extension Programs {
  struct Step {
    /// The title as a trace shows it, with `*` for the value of a counter.
    var title: String
    var fault: Fault?
    /// The agent whose fairness covers this step.
    var agent: Agent?
    /// The state after the step, before its counters are renumbered.
    var state: State
  }

  enum Agent: Hashable {
    case thread(role: Int, identity: Int, index: Int, handler: String?)
    /// `part` identifies a target, or a calling thread and a target.
    case action(Int, part: [Int])
    case handler(String, link: [Int])
    case expiry(key: Int)
  }

  /// Computes the steps that are enabled in a state, and records which variables they read.
  final class Interpreter {
    /// A message that is being received, and the evaluation after its delivery. The message may also stay in flight.
    struct Delivery {
      var message: Message
      var evaluation: Evaluation
      var fault: Fault?

      var remark: [String] { fault == nil ? [] : ["and it stays"] }
    }

    let design: Design
    var usage = Usage()
    var mistakes: Mistakes
    /// The goals that the steps have reached so far, and the kinds of jump that they have made from inside a line.
    var goals: Set<Goal> = []
    var jumps: Set<Jump> = []
    private var found: [Step] = []

    init(_ design: Design) {
      self.design = design
      mistakes = Mistakes(design)
    }

    var initial: State {
      var evaluation = Evaluation(design, State(shared: design.shared.map(\.initial)))
      if design.features.contains(.clocks) {
        evaluation.state.clocks = Array(repeating: 0, count: design.clients + design.servers)
      }
      evaluation.state.requests = design.services.map { _ in [] }
      evaluation.state.replies = evaluation.state.requests
      if design.hasStore { evaluation.state.entries = Array(repeating: Entry(), count: 4) }
      if design.features.contains(.jobs) { evaluation.run([.push(.constant(2)), .push(.cell(.shared(0)))]) }
      for (index, role) in design.roles.enumerated() {
        let process = Process(locals: role.locals.map(\.initial), threads: role.routines.map { _ in Thread() })
        evaluation.state.processes.append(Array(repeating: process, count: design.size(of: role.family)))
        for identity in 0..<design.size(of: role.family) {
          evaluation.role = index
          evaluation.identity = identity
          if let given = role.given { evaluation.run([.assign(.local(0), given)]) }
          start(&evaluation)
        }
      }
      return evaluation.state
    }

    func steps(from state: State) -> [Step] {
      found = []
      for (role, processes) in state.processes.enumerated() {
        for (identity, process) in processes.enumerated() where !process.hasCrashed {
          guard design.roles[role].mayCrashWhenDone || process.threads.contains(where: { !$0.stack.isEmpty }) else {
            continue
          }
          var evaluation = Evaluation(design, state, role: role, identity: identity)
          for thread in process.threads.indices {
            evaluation.thread = thread
            addSteps(of: thread, evaluation)
          }
          let prefix = design.roles.count { $0.crashes != .never } > 1 ? design.roles[role].name + "." : ""
          addCrash(prefix + "crash", [], thread: 0, evaluation)
        }
      }
      for index in design.actions.indices { addAction(index, Evaluation(design, state)) }
      addLosses(state)
      for (index, clock) in state.clocks.enumerated() where clock < 2 && clock < state.clocks.min()! + design.drift {
        var next = state
        next.clocks[index] += 1
        let isClient = index < design.clients
        add(isClient ? "Tick near" : "Tick far", [isClient ? "c\(index)" : "s\(index - design.clients)"], next)
      }
      return found
    }

    /// Whether the system may stop in a state that has no step.
    func mayStop(_ state: State) -> Bool {
      zip(design.roles, state.processes).allSatisfy { role, processes in
        processes.allSatisfy {
          zip(role.routines, $0.threads).allSatisfy { $0.isDaemon || $1.stack.next?.beginsHandler ?? true }
        }
      }
    }

    /// Adds a step if the fault budget allows it, and returns whether the step was added.
    @discardableResult
    func add(_ name: String, _ arguments: [String], _ state: State, fault: Fault? = nil, agent: Agent? = nil) -> Bool {
      var state = state
      if let fault, !spend(fault, in: &state) { return false }
      let title = arguments.isEmpty ? name : "\(name)(\(arguments.joined(separator: ", ")))"
      found.append(Step(title: title, fault: fault, agent: agent, state: design.tidied(state)))
      return true
    }

    private func spend(_ fault: Fault, in state: inout State) -> Bool {
      let (key, limit): (Fault?, Int) =
        switch design.budget {
        case .unlimited: (nil, .max)
        case .total(let limit): (nil, limit)
        case .kinds(let limits): (fault, limits[fault] ?? 0)
        }
      if limit != .max { state.faults[key, default: 0] += 1 }
      return state.faults[key, default: 0] <= limit
    }

    func deliveries(
      _ list: WritableKeyPath<State, [Message]>, _ channel: Channel?, _ start: Evaluation, at indices: [Int]? = nil
    ) -> [Delivery] {
      guard let transport = channel?.transport else { return [] }
      return (indices ?? transport.deliverable(start.state[keyPath: list])).flatMap { index in
        let message = start.state[keyPath: list][index]
        var taken = start
        if !transport.isGrowing { taken.state[keyPath: list].remove(at: index) }
        let staying = transport.duplicates ? [Delivery(message: message, evaluation: start, fault: .duplication)] : []
        return [Delivery(message: message, evaluation: taken)] + staying
      }
    }

    /// Puts all threads of a process at the beginning of their programs.
    private func start(_ evaluation: inout Evaluation) {
      for (index, routine) in design.roles[evaluation.role].routines.enumerated() {
        var stack = [Frame]().pushing(routine.program)
        stack.settle(in: routine.program) { evaluation.holds($0) }
        evaluation.process.threads[index] = Thread(stack: stack)
      }
    }

    /// Ends a step with a crash, if the process can crash.
    ///
    /// - Parameter earlier: The fault that the step has injected before the crash.
    func addCrash(_ name: String, _ texts: [String], thread: Int, _ start: Evaluation, after earlier: Fault? = nil) {
      var evaluation = start
      let role = design.roles[start.role]
      guard role.crashes != .never else { return }
      if let earlier, !spend(earlier, in: &evaluation.state) { return }

      evaluation.visible = start.state.processes
      evaluation.jump = nil
      evaluation.beginCrash()
      evaluation.run(role.onCrash)
      // The interpreter does not model an effect that calls `makeLargest()` twice.
      if max(start.newCounters, evaluation.newCounters) > 1 { mistakes.note(isCertain: false) }
      for (index, local) in role.locals.enumerated() where !role.durable.contains(index) {
        evaluation.store(local.initial, in: .local(index))
      }
      if role.keepsInitialLocals, !role.durable.contains(0) { evaluation.run([.assign(.local(0), role.given!)]) }
      evaluation.process = Process(locals: evaluation.process.locals, threads: evaluation.process.threads)
      if role.durable.contains(Local.cache) { evaluation.process.cache = start.process.cache }
      evaluation.written.formUnion(Local.all.filter { !role.durable.contains($0) })
      if design.hasHolders { evaluation.state.orphanLeases(of: [start.role, start.identity]) }
      func isOwn(_ message: Message) -> Bool { message.link.starts(with: [start.role, start.identity]) }
      evaluation.state.abandon(where: isOwn)
      evaluation.state.closeConnections { isOwn($0) || design.isTarget(start.role, start.identity, of: $0) }
      if role.crashes == .restarting {
        self.start(&evaluation)
      } else {
        evaluation.process.threads = role.routines.map { _ in Thread() }
        evaluation.process.hasCrashed = true
      }
      if add(name, design.label(start.identity, of: role.family) + texts, evaluation.state, fault: .crash) {
        // The crash itself counts as a step of the first thread.
        for thread in Set([0, thread]) { usage.note(evaluation, thread: thread, isTaken: true) }
      }
    }

    func agent(ofAction index: Int, taking request: Message?) -> Agent {
      if design.isFairToEachCaller, let request { return .action(index, part: request.link) }
      return .action(index, part: design.actions[index].isFairToEachTarget ? [request!.target] : [])
    }

    private func addAction(_ index: Int, _ start: Evaluation) {
      let action = design.actions[index]

      func attempt(_ start: Evaluation, _ arguments: [Int], _ texts: [String], _ delivery: Delivery? = nil) {
        var evaluation = start
        evaluation.arguments = arguments
        defer { usage.observed.formUnion(evaluation.observed) }
        let server: Server? = if case .serve(let server) = action.kind { server } else { nil }
        let body = server?.body ?? action.body
        guard evaluation.holds(body.condition) else { return }
        if case .finding(let term) = action.kind { evaluation.arguments = [evaluation.value(term)] }

        evaluation.run(body.effects)
        if let server { reply(server, to: delivery!.message, &evaluation) }
        let fault = server?.isFaulty == true ? .byzantine : delivery?.fault
        add(
          action.name, texts + (delivery?.remark ?? []), evaluation.state, fault: fault,
          agent: agent(ofAction: index, taking: delivery?.message))
      }

      switch action.kind {
      case .plain, .finding: attempt(start, [], [])
      case .choosing: for value in 0...2 { attempt(start, [value], ["\(value)"]) }
      case .on(let payloads):
        for delivery in deliveries(\.network, design.network, start) where delivery.message.values.count == payloads {
          attempt(delivery.evaluation, delivery.message.values, [text(of: delivery.message)], delivery)
        }
      case .store: addStore(index, start)
      case .serve(let server):
        let service = design.services[server.service]
        for delivery in deliveries(\.requests[server.service], service.channel, start) {
          let texts = design.label(delivery.message.target, of: service.target) + texts(ofRequest: delivery.message)
          attempt(delivery.evaluation, delivery.message.values, texts, delivery)
        }
      }
    }

    private func addLosses(_ state: State) {
      func lose(
        _ name: String, _ list: WritableKeyPath<State, [Message]>, _ channel: Channel?, _ show: (Message) -> String
      ) {
        guard let transport = channel?.transport, transport.loses else { return }
        for index in transport.deliverable(state[keyPath: list]) {
          var next = state
          let message = next[keyPath: list].remove(at: index)
          add(name, [show(message)], next, fault: .loss)
        }
      }
      func caller(_ message: Message) -> String {
        design.label(message.link[1], of: design.roles[message.link[0]].family).first ?? ""
      }
      lose("lose", \.network, design.network, text)
      lose("drop", \.packets, design.packets, text)
      // The titles use wildcards, because the documentation does not say how a trace names the server and the thread.
      for (index, service) in design.services.enumerated() {
        func value(_ message: Message) -> String { service.kind == .service ? " \(message.values[0])*" : "" }
        lose("\(service.path): loss", \.requests[index], service.channel) { "\(caller($0))*→*\(value($0))" }
        lose("\(service.path): loss", \.replies[index], service.channel) { "*→\(caller($0))*\(value($0))" }
      }
    }

    /// A plain message or a packet as a trace shows it.
    func text(of message: Message) -> String {
      let values = message.values
      if !message.link.isEmpty { return "c\(message.link[0])→c\(message.link[1]) \(values[0])" }
      let payloads = values.indices.map { $0 == 0 ? "\(values[0])" : $0 == 1 ? "\(values[1] == 1)" : "*" }
      return values.isEmpty ? "m0" : "m\(values.count)(\(payloads.joined(separator: ", ")))"
    }
  }
}
