import DistCheckKernel

/// Adds the findings to a result, each with a trace that is replayed through the specification.
struct FindingsReport {
  let system: TransitionSystem
  let findings: Findings
  let wantedWitnesses: Set<String>
  /// The control block of the search. After the search is stopped, there is a short grace period for building traces. A
  /// finding whose trace takes longer is reported without it.
  let control: UnsafeMutablePointer<SearchControl>
  /// Finds the most readable counterexample among those of the same length. Nil unless minimisation was requested.
  var simplest: SimplestPathFinder?
  /// An element of the result is nil if no path to that position was found.
  let paths: ([Position]) -> [Path?]

  func add(to result: inout CheckResult) {
    var completed = result
    do {
      try catchingEvaluationErrors { [blank = result] in
        var own = blank
        addWithTraces(to: &own)
        completed = own
      }
      result = completed
    } catch {
      // The search has taken these steps without an error, so the specification cannot be deterministic.
      refuse(Flaw(place: "specification", message: error.message), at: nil, in: &result)
    }
  }

  private func addWithTraces(to result: inout CheckResult) {
    var violated = system.properties.indices.filter { !isSometimes($0) && findings.properties[$0] != nil }
    let wanted = system.properties.indices.filter {
      isSometimes($0) && findings.properties[$0] != nil && wantedWitnesses.contains(system.properties[$0].name)
    }
    var deadlock = findings.deadlock
    // An evaluation error replaces the violations only if its path is shorter than all of theirs.
    let length = (violated.compactMap { findings.properties[$0]?.length } + [deadlock?.length].compactMap { $0 }).min()
    let evaluationError = findings.evaluationError.flatMap { $0.at.length < length ?? Int.max ? $0 : nil }
    if evaluationError != nil {
      violated = []
      deadlock = nil
    }

    // A failed self-check, such as nondeterminism, invalidates all other findings.
    if let (flaw, position) = findings.flaw { return refuse(flaw, at: position, in: &result) }

    let positions =
      (violated + wanted).map { findings.properties[$0]! } + [deadlock, evaluationError?.at].compactMap { $0 }
    let found = self.paths(positions)
    guard !found.contains(where: { $0 == nil }) || isLeft else { return refuse(noExecution, at: nil, in: &result) }

    var paths = found[...]
    for property in violated {
      result.properties[property].verdict = .violated
      let trace = paths.popFirst()!.flatMap { self.trace($0, violating: property) }
      if trace == nil && !isLeft { return refuse(noExecution, at: nil, in: &result) }
      result.properties[property].trace = trace
      result.properties[property].image = trace.flatMap { image(of: $0, in: property) }
    }
    for property in wanted { result.properties[property].trace = paths.popFirst()!.flatMap { trace($0) } }
    if deadlock != nil {
      result.properties[system.properties.count].verdict = .violated
      result.properties[system.properties.count].trace = paths.popFirst()!.flatMap { trace($0) }
    }
    if let deadlock { result.remarks += remarksOnIdleSteps(at: deadlock) }
    if let evaluationError { result.fault = locate(evaluationError, paths.popFirst()!) }

    // A `sometimes` property holds as soon as it has a witness, and is violated when a complete search found none.
    for property in system.properties.indices where isSometimes(property) {
      result.properties[property].verdict =
        findings.properties[property] != nil ? .holds : result.isComplete ? .violated : .inconclusive
    }

    result.verdict =
      if result.properties.contains(where: { $0.verdict == .violated }) {
        .violated
      } else if result.fault != nil {
        .specificationError
      } else {
        result.isComplete && !result.properties.contains { $0.verdict == .inconclusive } ? .holds : .inconclusive
      }

    simplify(violated + (deadlock == nil ? [] : [system.properties.count]), in: &result)
    if let (flaw, position, trace) = flawOnTraces(result) { refuse(flaw, at: position, trace, in: &result) }
  }

  private var isLeft: Bool { control.pointee.isLeft }

  private func isSometimes(_ property: Int) -> Bool { system.properties[property].kind == .sometimes }

  /// - Returns: Nil if the search was stopped before the trace was built.
  private func trace(_ path: Path, failing: Path.Choice? = nil) -> Trace? {
    do {
      return try Trace(path, of: system, failing: failing, control: control)
    } catch .stopped {
      return nil
    } catch {
      preconditionFailure("a path cannot be replayed: \(error)")
    }
  }

  // MARK: Violations

  /// Builds the trace to a violation. Returns nil if replaying the path does not confirm the violation.
  private func trace(_ path: Path, violating property: Int) -> Trace? {
    if let trace = try? Trace(path, of: system, control: control), violates(property, trace) { return trace }
    // Under symmetry, the last step was taken from a representative, so look for the matching step in the real
    // execution.
    guard system.isSymmetric, case .step = system.properties[property].predicate, let choice = path.choices.last else {
      return nil
    }
    for other in instances(of: choice.action, after: path.dropLast()) where !isLeft {
      if let trace = try? Trace(other, of: system), violates(property, trace) { return trace }
    }
    return nil
  }

  private func violates(_ property: Int, _ trace: Trace) -> Bool {
    switch system.properties[property].predicate {
    case .always(let holds): !holds(trace.lastState)
    case .step(let holds):
      (try? trace.path.dropLast().states(in: system).last).map { !holds($0, trace.lastState) } ?? false
    case .sometimes, .possible, .temporal: false
    }
  }

  private func remarksOnIdleSteps(at deadlock: Position) -> [(location: SourceLocation, text: String)] {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    let state = system.packing.unpack(deadlock.source.state)
    guard let action = unlessFailing({ scan.firstEnabledAction(in: state) }) else { return [] }
    return [(action.location, "\"\(action.name)\" is enabled in the deadlock, but changes nothing there")]
  }

  /// Replaces each counterexample with the most readable one of the same length, if minimisation was requested. If time
  /// runs out, the original counterexample is kept.
  private func simplify(_ violated: [Int], in result: inout CheckResult) {
    guard let simplest else { return }
    for index in violated {
      let isDeadlock = index == system.properties.count
      let goal = isDeadlock ? SimplestPathFinder.Goal.deadlock : .violation(system.properties[index].predicate)
      guard let length = result.properties[index].trace?.steps.count,
        let (path, simplicity) = simplest.path(to: goal, length: length),
        var trace = isDeadlock ? trace(path) : trace(path, violating: index)
      else { continue }
      trace.simplicity = simplicity
      result.properties[index].trace = trace
      if !isDeadlock { result.properties[index].image = image(of: trace, in: index) }
    }
  }

  /// For a violated refinement, the step that the abstract specification does not allow, expressed in terms of that
  /// specification.
  private func image(of trace: Trace, in property: Int) -> Refinement.Image? {
    guard let refinement = system.properties[property].refinement else { return nil }
    let before = trace.path.choices.isEmpty ? nil : try? trace.path.dropLast().states(in: system).last
    return refinement.image(of: trace.lastState, after: before)
  }

  private func instances(of action: Int, after path: Path) -> [Path] {
    guard let state = trace(path)?.lastState else { return [] }
    let count = unlessFailing { system.actions[action].instanceCount(state) } ?? 0
    return system.actions[action].ordinals(below: count, in: state).map {
      Path(initial: path.initial, choices: path.choices + [Path.Choice(action: action, ordinal: $0)])
    }
  }

  // MARK: Flaws

  var noExecution: Flaw {
    system.isSymmetric
      ? Flaw(
        place: "symmetry",
        message: "the trace found under symmetry is not a real execution, so the specification is not symmetric; "
          + "remove an identity type from `interchangeable`, or check without symmetry")
      : DeterminismCheck.reasonForNoExecution(system)
  }

  private func flawOnTraces(_ result: CheckResult) -> (Flaw, at: Position, Trace?)? {
    let traces = result.properties.compactMap(\.trace) + [result.fault?.trace].compactMap { $0 }
    let check = DeterminismCheck(system)
    for trace in traces {
      for (index, state) in ((try? trace.path.states(in: system, control: control)) ?? []).enumerated() where !isLeft {
        let packed = system.packing.pack(state)
        let position = Position.state(packed, depth: index + 1, nil)
        guard let flaw = check.examine(packed, position) else { continue }
        let path = Path(initial: trace.path.initial, choices: Array(trace.path.choices.prefix(index)))
        return (flaw, position, try? Trace(path, of: system))
      }
    }
    return nil
  }

  /// Reports a flaw as an error in the specification, and discards all verdicts.
  /// - Parameter trace: The trace to the position, if it is already known.
  func refuse(_ flaw: Flaw, at position: Position?, _ trace: Trace? = nil, in result: inout CheckResult) {
    result.verdict = .specificationError
    result.isComplete = false
    for k in result.properties.indices {
      result.properties[k].verdict = .inconclusive
      result.properties[k].trace = nil
      result.properties[k].image = nil
    }
    var message = flaw.message
    if flaw.namesState, let position, case .state(let state, let depth, _) = position {
      message += " (depth \(depth), \(system.text(state)))"
    }
    result.isEngineFault = flaw.isEngineBug
    result.fault = CheckResult.Fault(
      fault: EvaluationError(message: message, frames: [], isTrap: false), place: flaw.place,
      trace: trace ?? position.flatMap { paths([$0])[0] }.flatMap { try? Trace($0, of: system) },
      part: flaw.part)
  }

  // MARK: Evaluation errors

  private func locate(_ found: Findings.FailedEvaluation, _ path: Path?) -> CheckResult.Fault {
    func fault(at partName: String, _ trace: Trace?) -> CheckResult.Fault {
      CheckResult.Fault(fault: found.fault, place: partName, trace: trace, part: found.part)
    }
    let partName = found.part.name(in: system)
    if case .property(let index) = found.part, case .transition = found.at, let path {
      return locate(inStepProperty: index, path) ?? fault(at: partName, trace(path.dropLast()))
    }
    if let index = found.part.property, system.properties[index].isTemporal, let path {
      return fault(at: partName, trace(adjusted(path, to: found.fault, in: system.properties[index])))
    }
    guard case .action = found.part else { return fault(at: partName, path.flatMap { trace($0) }) }
    guard let path else { return fault(at: partName, nil) }
    // If no instance fails when it runs alone, only the state can be reported.
    guard let choice = failing(path) else { return fault(at: partName, trace(path.dropLast())) }
    let failed = trace(path.dropLast(), failing: choice)
    return fault(at: failed.map { "action \($0.steps.last!.title)" } ?? partName, failed)
  }

  /// The path to the first state in which a temporal property's predicate has the error. The liveness check blames the
  /// state that it is expanding, even if the predicate fails in one of its successors.
  private func adjusted(_ path: Path, to fault: EvaluationError, in property: PropertyTable) -> Path {
    func fails(in state: [UInt64]) -> Bool {
      do {
        try catchingTraps { [system] in
          if system.isWithinConstraint(state) { for atom in property.predicate.atoms { _ = atom.value(state) } }
        }
      } catch { return error.message == fault.message }
      return false
    }
    guard let states = try? path.states(in: system), let state = states.last else { return path }
    if let length = states.firstIndex(where: fails) {
      return Path(initial: path.initial, choices: Array(path.choices.prefix(length)))
    }

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var result = path
    scan.forEachInstance(of: state) { choice, successor in
      guard case .success(let after?) = successor, fails(in: after) else { return true }
      result = Path(initial: path.initial, choices: path.choices + [choice])
      return false
    }
    return result
  }

  /// Finds a step on which a step property has an evaluation error. Under symmetry, the last step of the path was taken
  /// from a representative. With counters or a view, the property retakes all steps, so the error may come from any
  /// step or from its action.
  private func locate(inStepProperty index: Int, _ path: Path) -> CheckResult.Fault? {
    let property = system.properties[index]
    let before = path.dropLast()
    guard case .step(let holds) = property.writtenPredicate ?? property.predicate, let state = trace(before)?.lastState
    else { return nil }

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var found: CheckResult.Fault?
    scan.forEachInstance(of: state) { choice, successor in
      guard property.writtenPredicate != nil || choice.action == path.choices.last?.action else { return true }
      switch successor {
      case .failure(let fault):
        let failed = trace(before, failing: choice)
        let place = "action \(failed?.steps.last?.title ?? system.actions[choice.action].name)"
        found = CheckResult.Fault(fault: fault, place: place, trace: failed, part: .action(choice.action))
      case .success(let after):
        guard let after else { break }
        do throws(EvaluationError) { try catchingEvaluationErrors { _ = holds(state, after) } } catch {
          let failed = trace(Path(initial: path.initial, choices: before.choices + [choice]))
          let part = SpecificationPart.property(index)
          found = CheckResult.Fault(fault: error, place: part.name(in: system), trace: failed, part: part)
        }
      }
      return found == nil
    }
    return found
  }

  /// The instance that fails at the end of a path. This is the last choice or, under symmetry, its counterpart in the
  /// real execution.
  private func failing(_ path: Path) -> Path.Choice? {
    let choice = path.choices.last!
    if choice.ordinal < 0 || !system.isSymmetric { return choice.ordinal < 0 ? nil : choice }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    guard let state = trace(path.dropLast())?.lastState else { return nil }
    return instances(of: choice.action, after: path.dropLast()).map { $0.choices.last! }.first { choice in
      do {
        try catchingEvaluationErrors { _ = scan.successor(of: state, choice) }
        return false
      } catch { return true }
    }
  }
}
