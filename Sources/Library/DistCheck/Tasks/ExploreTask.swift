import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckScenarios
import DistCheckSearch

struct ExploreTask: ModelTask {
  let target: Target
  let request: Request.Exploring
  private let system: TransitionSystem

  init(_ target: Target, _ request: Request.Exploring) throws(Event.Failure) {
    self.target = target
    self.request = request
    system = try target.wholeSystem()
  }

  private static let maxSteps = 1_000

  func run() throws(Event.Failure) {
    channel.beginSearch()
    // A step that does not terminate is listed as a failing step, next to the others.
    try leavingEndlessEvaluations(after: .seconds(1)) { () throws(Event.Failure) in
      try reportCurrentState()
    }
  }

  private func reportCurrentState() throws(Event.Failure) {
    var replay = try replay()
    var execution = GuidedExecution(of: system, replay.trace)
    if !request.titles.isEmpty || request.randomSteps > 0 {
      var generator = SystemRandomNumberGenerator()
      execution = execution.following(request.titles).walked(request.randomSteps, using: &generator)
      replay = try self.replay(execution.token)
    }

    var outcome: ExplorationReport.Search?
    if let goal = try goal() {
      guard execution.isWithinConstraint else {
        throw .usage("cannot search from here, because this state is outside the state constraint; go back first")
      }
      // A condition can read any field of any process, so the search must not merge states.
      var searched = system
      if request.property == nil {
        searched.isSymmetric = false
        searched.reductions.erasure = nil
        searched.reductions.abstractView = nil
      }

      var fault: CheckResult.Fault?
      switch GuidedExecution(of: searched, replay.trace).search(
        for: goal, bounds: Bounds(timeout: .milliseconds(request.timeoutMilliseconds)), fault: &fault)
      {
      case .found(let token):
        outcome = .found
        replay = try self.replay(token)
        execution = GuidedExecution(of: system, replay.trace)
      case .impossible: outcome = .impossible
      case .undecided:
        if let fault {
          let goalName = request.property.map { "property \"\($0)\"" } ?? "a Show value"
          let place = fault.part?.property == nil ? fault.place : goalName
          throw .usage("the search stopped because \(place) fails: \(fault.fault.message)")
        }
        outcome = .undecided
      }
    }

    // If the last step had an evaluation error, no step can follow it.
    let steps = replay.fault == nil ? execution.steps(atMost: Self.maxSteps) : []
    let enabled = Set(steps.map(\.action))
    let disabled = system.actionNames.filter { !enabled.contains($0) }
    var report = ExplorationReport(
      specification: specification, model: model.name, trace: Report.Trace(replay.trace),
      tokens: execution.beginnings.map(\.description), violated: replay.violated, failure: replay.fault?.message,
      isWithinConstraint: execution.isWithinConstraint,
      // Steps that leave the state constraint come last.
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
    // Evaluate the invariant here, because the replay of a lasso checks only temporal properties.
    case .always(let holds):
      value = .violated
      ignoringTraps { if evaluating({ holds(replay.trace.lastState) }) { value = .holds } }
    case .step:
      value = isViolated ? .violated : replay.trace.steps.count > 1 && replay.trace.loop == nil ? .holds : .open
    case .temporal: value = isViolated ? .violated : .open
    case .sometimes(let holds), .possible(let holds):
      value = .open
      ignoringTraps { value = evaluating { holds(replay.trace.lastState) } ? .reached : .notReached }
    }
    return ExplorationReport.Truth(name: property.name, value: value)
  }

  private func replay() throws(Event.Failure) -> Replay {
    guard let text = request.token else {
      if let execution = try target.start(in: system) { return try replay(execution.token) }
      guard let execution = try? GuidedExecution(of: system, initial: request.initial) else {
        throw .usage("there is no initial state \(request.initial + 1); there are \(system.initialStates.count)")
      }
      return try replay(execution.token)
    }
    guard let token = ReplayToken(text) else { throw .usage("\"\(text)\" is not a valid token") }
    return try replay(token)
  }

  private func replay(_ token: ReplayToken) throws(Event.Failure) -> Replay {
    do throws(ReplayFailure) { return try Checker(system).replay(token) } catch {
      let reason =
        switch error {
        case .otherSystem: "the execution belongs to another model, other constants, or an earlier version"
        case .notEnabled(let step): "step \(step) of the execution is no longer possible"
        default: "the execution is no longer possible"
        }
      throw .usage(reason)
    }
  }

  private func goal() throws(Event.Failure) -> PropertyTable.Predicate? {
    if let name = request.property {
      guard let property = system.properties.first(where: { $0.name == name }) else {
        throw .usage("there is no property \"\(name)\"")
      }
      return property.predicate
    }

    guard let text = request.condition else { return nil }
    let system = system.presentation.prefixes.occur(in: text) ? system : system.withShortPrefixes
    do throws(FieldCondition.Mistake) {
      let condition = try FieldCondition(text, of: system.shownShape)
      return .sometimes { state in
        guard case .record(let fields) = system.layout.value(at: state) else { return false }
        // A `Show` value may be slow, so compute it only if the condition mentions it. If it fails, so does the search.
        let shown = system.views.map {
          Value.Field(name: $0.name, value: text.contains($0.name) ? $0.value(state) : .name(""))
        }
        return condition.isTrue(of: .record(fields + shown))
      }
    } catch { throw .usage(error.reason) }
  }
}
