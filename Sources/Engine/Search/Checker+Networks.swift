import DistCheckKernel

extension Checker {
  /// Runs a search, and withdraws its verdict if a network has kept it from exploring some behaviours.
  ///
  /// If the declarations and the messages that were sent cannot rule that out, a second search applies the
  /// `NetworkAudit` to every reachable state. A counterexample needs no such test, because it is a real execution.
  ///
  /// - Parameters:
  ///   - budget: The faults that the verdict claims to cover.
  ///   - isWatched: Whether this process takes all the steps of the search.
  package func auditingNetworks<Failure>(
    budget: FaultBudget, isWatched: Bool = true, _ search: () throws(Failure) -> CheckResult
  ) throws(Failure) -> CheckResult {
    let audit = system.networkAudit
    // A search with any number of messages loses, duplicates and reorders all of them.
    if audit.networks.isEmpty || options.anyMessages { return try search() }

    var (result, events) = try NetworkWatch.run(search)
    // Other ranks, or the run that wrote the checkpoint, may have sent such a message.
    if !isWatched { events.insert(.selfLink) }
    let restsOnAllStates =
      result.holds
      || result.verdict == .violated && result.violated.allSatisfy { $0.kind == .sometimes || $0.kind == .possible }
    guard restsOnAllStates else { return result }

    func finding(in state: UnsafeRawPointer) -> NetworkAudit.Finding? {
      audit.missingFault(in: state, budget: budget) ?? audit.sharedLink(in: state)
    }
    guard
      audit.needsSearch(from: system.initialStates, budget: budget, after: events)
        || system.initialStates.contains(where: { finding(in: $0) != nil })
    else { return result }

    let audited = searchAllStates(of: result) { finding(in: $0) == nil }
    result.elapsed += audited.elapsed
    if audited.holds { return result }

    for index in result.properties.indices where result.properties[index].verdict != .leftOut {
      result.properties[index].verdict = .inconclusive
      result.properties[index].trace = nil
    }
    result.verdict = .inconclusive
    if let trace = audited.violated.first?.trace, let finding = finding(in: trace.lastState) {
      let error = EvaluationError(message: finding.reason, frames: [], isTrap: false)
      result.fault = CheckResult.Fault(fault: error, place: "State.\(finding.network)", trace: trace)
      result.fault?.location = audit.locations[finding.network]
    } else if let fault = audited.fault {
      result.fault = fault
    } else {
      result.stopReason = audited.stopReason
      let text =
        "a second search, which tests the links and transports of the networks, did not finish; "
        + "to skip it, declare `var link: Int` in each message type, and a `losing:` action for each network"
      result.remarks.append((system.actions[0].location, text))
      return result
    }
    result.verdict = .specificationError
    result.isComplete = false
    return result
  }

  /// Names the likely cause of a full network, if no fault budget limits the early timeouts.
  func remarkOnEarlyTimeouts(in result: CheckResult) -> (location: SourceLocation, text: String)? {
    guard result.fault?.fault.isForLackOfRoom == true, system.faultLimits?.allowsAnyNumber(of: .delay) ?? true,
      let action = system.actions.first(where: \.hasWrittenFaultCondition)
    else { return nil }
    let text =
      "the timeout \(action.name) can fire early any number of times; to limit that, give the model a fault budget, "
      + "such as .faults([.loss: .max, .delay: 1])"
    return (action.location, text)
  }

  /// Checks an invariant that reads the bytes of networks, so no shortcut or reduction may hide messages from it.
  private func searchAllStates(of result: CheckResult, _ holds: @escaping (UnsafeRawPointer) -> Bool) -> CheckResult {
    var plain = system.withoutHiddenInputTest
    plain.properties = [
      PropertyTable(name: "networks", location: system.actions[0].location, predicate: .always(holds))
    ]
    plain.quantities = []
    if seeksFewestFaults, let faults = result.faults { plain = plain.withFaults(faults.budget) }
    plain.mayStop = { _ in true }
    plain.reductions.relation = nil
    plain.reductions.deadFields = DeadFields()

    var checker = Checker(plain, bounds: bounds)
    checker.bounds.timeout = bounds.timeout.map { max(.milliseconds(1), $0 - result.elapsed) }
    checker.options.threads = options.threads
    checker.options.dropsLateRequests = options.dropsLateRequests
    checker.options.tables.use = .never
    checker.options.networkSets.use = .never
    return checker.check()
  }
}
