import CDistCheckEngine
import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch

extension Program {
  /// The most steps that are listed of one state.
  private static let mostSteps = 1_000

  /// Says where an execution has come to, and what can happen next.
  func explore(_ system: TransitionSystem, _ model: Model, _ options: Request.Exploring) throws(Event.Failure) {
    channel.beginSearch(timeoutMilliseconds: nil)
    // A step without an end is shown as one that fails, beside the others.
    try leavingEndlessEvaluations(after: .seconds(1)) { () throws(Event.Failure) in
      try look(system, model, options)
    }
  }

  private func look(_ system: TransitionSystem, _ model: Model, _ options: Request.Exploring) throws(Event.Failure) {
    var replay = try replay(options, system, model)
    var execution = GuidedExecution(of: system, replay.trace)
    if !options.titles.isEmpty || options.randomSteps > 0 {
      var generator = SystemRandomNumberGenerator()
      execution = execution.following(options.titles).walked(options.randomSteps, using: &generator)
      replay = try self.replay(execution.token, system)
    }
    var outcome: ExplorationReport.Search?
    if let goal = try goal(options, system) {
      guard execution.isWithinConstraint else {
        throw Event.Failure(
          status: .usage,
          message: "a search begins within the state constraint, and this state is outside: go back first")
      }
      // A condition can read any field of any process, so no two states may stand for each other.
      var searched = system
      if options.property == nil { (searched.isSymmetric, searched.erasure, searched.abstractView) = (false, nil, nil) }
      var fault: CheckResult.Fault?
      switch GuidedExecution(of: searched, replay.trace).search(
        for: goal, bounds: Bounds(timeout: .milliseconds(options.timeoutMilliseconds)), fault: &fault)
      {
      case .found(let token):
        outcome = .found
        replay = try self.replay(token, system)
        execution = GuidedExecution(of: system, replay.trace)
      case .impossible: outcome = .impossible
      case .undecided:
        if let fault {
          let place = fault.place == "property \"\"" && options.property == nil ? "a value of Show" : fault.place
          throw Event.Failure(
            status: .usage, message: "the search has ended, because \(place) fails: \(fault.fault.message)")
        }
        outcome = .undecided
      }
    }
    // Where the specification fails in the last step, nothing comes after it.
    let steps = replay.fault == nil ? execution.steps(atMost: Self.mostSteps) : []
    let enabled = Set(steps.map(\.action))
    let disabled = system.actions.map(\.name).filter { !enabled.contains($0) }
    var report = ExplorationReport(
      specification: request.path, model: model.name, trace: Report.Trace(replay.trace),
      tokens: execution.beginnings.map(\.description), violated: replay.violated, failure: replay.fault?.message,
      isWithinConstraint: execution.isWithinConstraint,
      // Where the search would not go is of less interest.
      steps: (steps.filter(\.isWithinConstraint) + steps.filter { !$0.isWithinConstraint }).map { .init($0) },
      disabled: disabled, conditions: replay.fault == nil ? execution.conditions(of: disabled) : [:],
      properties: system.properties.filter { !$0.isTemporal }.map(\.name), search: outcome)
    report.truths = system.properties.map { truth(of: $0, in: replay) }
    channel.send(.explored(report))
  }

  private func truth(of property: PropertyTable, in replay: Replay) -> ExplorationReport.Truth {
    let isViolated = replay.violated.contains(property.name)
    var value: ExplorationReport.Truth.Value
    switch property.predicate {
    case _ where replay.fault != nil: value = .open
    // The replay of a lasso looks only at temporal properties.
    case .always(let holds):
      value = .violated
      ignoringFaults { if evaluating({ holds(replay.trace.lastState) }) { value = .holds } }
    case .step:
      value = isViolated ? .violated : replay.trace.steps.count > 1 && replay.trace.loop == nil ? .holds : .open
    case .temporal: value = isViolated ? .violated : .open
    case .sometimes(let holds), .possible(let holds):
      value = .open
      ignoringFaults { value = evaluating { holds(replay.trace.lastState) } ? .reached : .notReached }
    }
    return ExplorationReport.Truth(name: property.name, value: value)
  }

  private func replay(_ options: Request.Exploring, _ system: TransitionSystem, _ model: Model) throws(Event.Failure)
    -> Replay
  {
    guard let text = options.token else {
      if let execution = try start(in: system, of: model) { return try replay(execution.token, system) }
      guard let execution = try? GuidedExecution(of: system, initial: options.initial) else {
        throw Event.Failure(
          status: .usage,
          message: "there is no initial state \(options.initial + 1); there are \(system.initialStates.count)"
        )
      }
      return try replay(execution.token, system)
    }
    guard let token = ReplayToken(text) else { throw Event.Failure(status: .usage, message: "\"\(text)\" is no token") }
    return try replay(token, system)
  }

  private func replay(_ token: ReplayToken, _ system: TransitionSystem) throws(Event.Failure) -> Replay {
    do throws(ReplayFailure) { return try Checker(system).replay(token) } catch {
      let reason =
        switch error {
        case .otherSystem: "the execution belongs to another model, other constants, or an earlier version"
        case .notEnabled(let step): "step \(step) of the execution is not possible any more"
        default: "the execution is not possible any more"
        }
      throw Event.Failure(status: .usage, message: reason)
    }
  }

  /// What is looked for, if anything is.
  private func goal(
    _ options: Request.Exploring, _ system: TransitionSystem
  ) throws(Event.Failure) -> PropertyTable.Predicate? {
    if let name = options.property {
      guard let property = system.properties.first(where: { $0.name == name }) else {
        throw Event.Failure(status: .usage, message: "there is no property \"\(name)\"")
      }
      return property.predicate
    }
    guard let text = options.condition else { return nil }
    do throws(FieldCondition.Mistake) {
      let condition = try FieldCondition(text, of: system.shownShape)
      return .sometimes { state in
        guard case .record(let fields) = system.layout.value(at: state) else { return false }
        // A value of `Show` may be slow. If it fails, so does the search.
        let shown = system.views.map {
          Value.Field(name: $0.name, value: text.contains($0.name) ? $0.value(state) : .name(""))
        }
        return condition.isTrue(of: .record(fields + shown))
      }
    } catch { throw Event.Failure(status: .usage, message: error.reason) }
  }
}
