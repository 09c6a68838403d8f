import DistCheckKernel

extension LoweredRole {
  /// The name that traces show for a thread, if its role has only one process.
  func title(ofThread index: Int) -> String { [name, threads[index].name].compactMap { $0 }.joined(separator: ".") }

  /// The program locations before and after an action, as indices into `RoleTable.deadLocals`.
  struct Flow {
    var sources: [Int]
    var targets: [Int]
    /// Whether an instance's ordinal determines its process. This is false for a reply, for example.
    var ordinalIdentifiesProcess = true
  }

  func flow(of placed: ProgramGraph.PlacedStep, action: Int, thread: Int, withExits: Bool = true) -> Flow {
    let step = placed.step.table.pointee
    let base = thread * RoleTable.maxLines
    let line = [base + Int(step.line)]
    let next = ([step.next] + (withExits ? step.usableExits : [])).flatMap(\.lines).map { base + $0 }
    guard let call = placed.step.call else {
      return Flow(
        sources: line, targets: next + (placed.other == nil ? [] : step.other.lines.map { base + $0 }),
        ordinalIdentifiesProcess: placed.step.answered?.isMethod != true)
    }
    let waiting = (0..<call.policy.waits).map { base + step.other.target + $0 }
    return [
      Flow(sources: line, targets: waiting + (call.isToAll ? next : [])),
      Flow(sources: waiting, targets: next + (call.isToAll ? waiting : []), ordinalIdentifiesProcess: false),
      Flow(sources: waiting, targets: waiting + next),
    ][min(action, 2)]
  }

  private func flow(to jumps: UnsafePointer<Jump>) -> Flow {
    Flow(
      sources: Array(0..<threads.count * RoleTable.maxLines),
      targets: threads.indices.flatMap { thread in jumps[thread].lines.map { thread * RoleTable.maxLines + $0 } })
  }

  struct RoleAction {
    var table: ActionTable
    let flow: Flow
    let step: ProgramStep?
    /// Whether the action crashes a server before it replies, and also leaves a duplicate of the request in flight.
    let leavesCopy: Bool
  }

  /// Puts the role or the thread in front of an action's name if something else has the same name.
  private func qualified(_ own: String, by thread: Int?, _ isUnique: (String) -> Bool) -> String {
    if isUnique(own) { return own }
    guard let thread else { return "\(name).\(own)" }

    let needsThread = !threads[thread].isHandler || names.count { $0 == own } != 1
    return "\(needsThread ? title(ofThread: thread) : name).\(own)"
  }

  /// The second name of a step in a handler with several threads; see `ActionTable.alias`.
  private func alias(of placed: ProgramGraph.PlacedStep, by index: Int, _ isUnique: (String) -> Bool) -> String? {
    let thread = threads[index]
    if thread.number > 0 { return qualified(placed.name, by: index - thread.number, isUnique) }
    guard index + 1 < threads.count, threads[index + 1].number == 1 else { return nil }

    let own = thread.name(of: placed, inThread: 1)
    return isUnique(thread.name(of: placed, inThread: 2)) ? own : "\(name).\(own)"
  }

  private func crashesBeforeReply(of placed: ProgramGraph.PlacedStep, thread: Int) -> [(ActionTable, Flow)] {
    guard declaration.crashes != .never else { return [] }

    let step = placed.step
    var flow = flow(to: table.pointee.crashes)
    var crashes: [ActionTable] = []
    if var crash = step.crashBeforeSending {
      flow.sources = [thread * RoleTable.maxLines + Int(step.table.pointee.line)]
      crash.messageOffset = { _, _ in nil }
      crash.compatibility.isAddedCrash = true
      crashes = [crash]
    } else if var crash = step.crashBeforeReply, var crashWithCopy = step.crashBeforeReplyToCopy {
      // The steps of a handler with `fault:` count only as that fault, even if they leave a copy of the request.
      let ownFault = step.actions[0].isAlwaysFault ? step.actions[0].fault : nil
      flow.ordinalIdentifiesProcess = false
      crash.secondFault = ownFault
      crash.compatibility.isAddedCrash = ownFault != nil
      crashWithCopy.secondFault = ownFault ?? .duplication
      crashWithCopy.compatibility.isAddedCrash = true
      crashes = [crash, crashWithCopy]
    }

    return crashes.map { crash in
      var crash = crash
      crash.isOptional = true
      crash.isCrash = true
      return (crash, flow)
    }
  }

  /// - Parameter isUnique: Whether a name is used by nothing else in the system.
  func actions(isUnique: (String) -> Bool) -> [RoleAction] {
    var actions: [RoleAction] = []
    func add(
      _ action: ActionTable, named own: String, by thread: Int?, _ flow: Flow, _ placed: ProgramGraph.PlacedStep? = nil
    ) {
      var action = action
      let suffix = action.name
      action.name = qualified(own, by: thread, isUnique) + suffix
      if let placed, let thread { action.alias = alias(of: placed, by: thread, isUnique).map { $0 + suffix } }

      var owner = thread.map { title(ofThread: $0) } ?? name
      // One-step handlers share a thread, but each gets its own fairness so that none starves.
      if let thread, threads[thread].isHandler, threads[thread].end == nil { owner = "\(name)'s \(own)" }
      let lane = declaration.isSingle ? name : nil
      action.actor = { _, _, arguments in lane ?? "\(arguments[0])" }
      if !action.isAlwaysFault, declaration.fairness.strength != nil {
        action.fairness = (declaration.isSingle ? declaration.fairness.whole : declaration.fairness.each(0)).together(
          owner)
      }

      let leavesCopy = suffix == placed?.step.crashBeforeReplyToCopy?.name
      actions.append(RoleAction(table: action, flow: flow, step: placed?.step, leavesCopy: leavesCopy))
    }

    for (index, thread) in threads.enumerated() {
      for placed in thread.graph.steps {
        for (number, var action) in placed.step.actions.enumerated() {
          if placed.step.call != nil { action.messageOffset = action.messageOffset ?? { _, _ in nil } }
          // Do not warn if a timeout is never enabled, because the fault budget may rule out all its causes.
          action.isOptional = action.fault == .delay || number > 0 && placed.step.call?.isToAll == true
          if placed.step.isOptional || thread.number > 0 && placed.line > 0 { action.isOptional = true }
          action.isFairOnlyWithoutFault = action.fault == .delay
          add(
            action, named: thread.name(of: placed), by: index, flow(of: placed, action: number, thread: index), placed)
        }
        for (var crash, flow) in crashesBeforeReply(of: placed, thread: index) {
          crash.crashName = qualified(declaration.crash.name, by: nil, isUnique)
          add(crash, named: thread.name(of: placed), by: index, flow, placed)
        }
      }
    }

    for (isThere, var action, jumps) in [
      (beginsWithDecision, declaration.start, table.pointee.starts),
      (declaration.crashes != .never, declaration.crash, table.pointee.crashes),
    ] where isThere {
      let own = action.name
      action.name = ""
      action.isOptional = true
      action.messageOffset = { _, _ in nil }
      var flow = flow(to: jumps)
      if own == "start" { flow.sources = [0] } else { action.isCrash = true }
      action.isImplicit = own == "start"
      add(action, named: own, by: nil, flow)
    }
    return actions
  }

  /// The names of the role's actions, without suffixes and before they are qualified to make them unique.
  var names: [String] {
    threads.flatMap { $0.graph.steps.map($0.name(of:)) } + (beginsWithDecision ? ["start"] : [])
      + (declaration.crashes == .never ? [] : ["crash"])
  }
}

extension Fairness {
  /// Fairness of the same strength that applies to the action as a whole.
  var whole: Fairness { strength == .strong ? .strong : .weak }
}

extension StepTable {
  /// The jumps by which the step's closures can leave the normal control flow.
  var usableExits: [Jump] { SourceTraits.leavesLines ? [exits.0, exits.1, exits.2].filter { $0.target >= 0 } : [] }
}

extension Jump {
  var lines: [Int] {
    ([target] + decisions.flatMap { [$0.ifTrue, $0.ifFalse] }).filter { $0 < RoleTable.maxLines }
  }
}
