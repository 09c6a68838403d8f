import DistCheckKernel

extension Simulation {
  func add(_ finding: WalkFinding, to result: inout SimulationResult) {
    func violate(_ property: Int, _ trace: Trace) {
      result.verdict = .violated
      result.properties[property].verdict = .violated
      result.properties[property].trace = trace
    }

    if case .lasso(let property, let trace) = finding.kind {
      // Replaying the lasso restores any of its pooled values that have been freed.
      _ = unlessFailing { try? trace.path.states(in: system) }
      result.origin = SimulationResult.Origin(walk: finding.walk + 1, length: trace.steps.count)
      return violate(property, trace)
    }

    var execution = Execution(finding, of: system)
    result.origin = SimulationResult.Origin(walk: finding.walk + 1, length: execution.length)
    if options.shortens {
      let shortening = Shortening(system, execution.goal, timeLimit: options.shorteningTimeLimit)
      if let shorter = shortening.shortened(execution) { execution = shorter }
    }

    var trace = execution.trace(of: system)
    switch execution.goal {
    case .violation(let property):
      trace.addReasons(against: [system.properties[property].name], of: system)
      violate(property, trace)
    case .deadlock:
      trace.addReasons(against: ["deadlock"], of: system)
      violate(system.properties.count, trace)
    case .fault(let part, let fault):
      result.verdict = .specificationError
      result.fault = CheckResult.Fault(fault: fault, place: describe(part, trace), trace: trace, part: part)
    }
  }

  private func describe(_ part: SpecificationPart?, _ trace: Trace) -> String {
    guard let part else { return "specification" }
    if case .action = part, let last = trace.steps.last, last.state == nil { return "action \(last.title)" }
    return part.name(in: system)
  }
}

/// The violation or error at the end of an execution, which shortening has to preserve.
enum ExecutionGoal {
  case violation(Int)
  case deadlock
  /// An evaluation error. The part is nil if it is not known which part failed.
  case fault(SpecificationPart?, EvaluationError)
}

/// An execution that ends in a violation, a deadlock or an evaluation error.
struct Execution {
  var goal: ExecutionGoal
  /// The path to the state in which the problem occurs, or whose next step causes it.
  var path: Path
  /// The step that violates a property, or that leads to a state with a violation or an evaluation error.
  var last: Path.Choice?
  var failing: Path.Choice?

  /// The number of states. A failing step counts as one more.
  var length: Int { path.choices.count + 1 + (last == nil ? 0 : 1) + (failing == nil ? 0 : 1) }
}

extension Execution {
  init(_ finding: WalkFinding, of system: TransitionSystem) {
    path = finding.path
    switch finding.kind {
    case .violation(let property, let last):
      goal = .violation(property)
      self.last = last
    case .deadlock: goal = .deadlock
    case .lasso(let property, _): goal = .violation(property)
    case .fault(let fault, let site):
      goal = .fault(site.part, fault)
      last = site.last
      if case .action(let action) = site.part { locate(action, in: system) }
    }
  }

  /// Finds the instance of the action that failed, by running the instances one by one until one fails again.
  mutating func locate(_ action: Int, in system: TransitionSystem) {
    guard let state = (try? Trace(path, of: system))?.lastState else { return }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    let count = unlessFailing { system.actions[action].instanceCount(state) } ?? 0

    for ordinal in system.actions[action].ordinals(below: count, in: state) {
      let choice = Path.Choice(action: action, ordinal: ordinal)
      do {
        try catchingEvaluationErrors { _ = scan.successor(of: state, choice) }
      } catch {
        goal = .fault(.action(action), error)
        failing = choice
        return
      }
    }
  }

  func trace(of system: TransitionSystem) -> Trace {
    do {
      return try Trace(path.appending(last), of: system, failing: failing)
    } catch {
      preconditionFailure("a walk cannot be replayed: \(error)")
    }
  }
}
