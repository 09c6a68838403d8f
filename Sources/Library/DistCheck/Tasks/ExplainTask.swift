import CDistCheckEngine
import DistCheckExplanations
import DistCheckFormulas
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckProver
import DistCheckReporting
import DistCheckSearch

/// Says why an action is not enabled, or a property is false.
struct ExplainTask: ModelTask {
  let target: Target
  let request: Request.Explaining
  private let system: TransitionSystem

  init(_ target: Target, _ request: Request.Explaining) throws(Event.Failure) {
    self.target = target
    self.request = request
    var system = try target.unlimited.system()
    if request.code != nil { system = try system.translatable(for: "--why-not and --explain-guards") }
    // Explanations need complete states, so turn off the features that clear or ignore fields.
    system.reductions.erasure = nil
    system.reductions.abstractView = nil
    self.system = system
  }

  private static let maxStates = 10_000

  func run() throws(Event.Failure) {
    channel.beginSearch()
    guard let code = request.code else { return try explain(request.name ?? "", MarkedGuards(system), nil) }
    guard let program = programCode(at: code), let explainer = Explainer(system, program, specification: specification)
    else { throw .internalError("--why-not: the compiled specification cannot read its own executable") }

    if let name = request.name { try explain(name, explainer, program) } else { explainGuards(explainer) }
  }

  private func explain(_ name: String, _ explainer: some GuardReader, _ program: ProgramCode?) throws(Event.Failure) {
    let last = try request.token.map { token throws(Event.Failure) in try lastState(of: token) }
    if let last, last == nil { return channel.send(.explained(nil)) }

    var report: ExplanationReport
    do throws(ExplanationError) {
      if let action = system.actions.first(where: { $0.name == name }) {
        if let last = last ?? nil {
          report = try explanation(of: action, in: last, explainer)
        } else {
          report = try summary(of: action, explainer)
          if report.enabled == 0, let program {
            report.isPossible = Prover.canHappen(action, of: system, program) { ce_interrupted() }
          }
        }
      } else if let property = system.properties.first(where: { $0.name == name }) {
        report = try explanation(of: property, in: last ?? nil, explainer)
      } else {
        let names = system.actionNames + system.properties.map { "\"\($0.name)\"" }
        let choices = names.joined(separator: ", ")
        throw ExplanationError(reason: "no action or property has this name; choose from \(choices)")
      }
    } catch {
      throw .specification(.usage, "--why-not \(name): \(error.reason)", model: model)
    }

    channel.send(.explained(report))
  }

  private func explainGuards(_ explainer: Explainer) {
    let bounds = Bounds(maxStates: 100_000, timeout: .seconds(5))
    let result = Checker(system, bounds: bounds).check()
    let holds = result.isComplete && result.verdict == .holds
    for (index, action) in system.actions.enumerated() where !action.isImplicit && !ce_interrupted() {
      var report: ExplanationReport
      do throws(ExplanationError) { report = try summary(of: action, explainer) } catch {
        report = self.report(on: action.name)
        report.refusal = error.reason
      }

      for reasonIndex in report.reasons.indices where holds && !ce_interrupted() {
        let reason = report.reasons[reasonIndex]
        report.reasons[reasonIndex].isIdle = explainer.holds(
          without: Explainer.Reason(line: reason.line, column: reason.column), of: index, bounds: bounds,
          search: Checker.search)
      }
      channel.send(.explained(report))
    }
  }

  /// Returns nil if the token belongs to another system.
  private func lastState(of token: String) throws(Event.Failure) -> [UInt64]? {
    guard let token = ReplayToken(token) else { throw .usage("--replay: \"\(token)\" is not a valid token") }
    do throws(ReplayFailure) { return try Checker(system).replay(token).trace.lastState } catch {
      if case .otherSystem = error { return nil }
      throw .usage("--replay: the token cannot be replayed in this model")
    }
  }

  private func explanation(
    of action: ActionTable, in state: [UInt64], _ explainer: some GuardReader
  ) throws(ExplanationError) -> ExplanationReport {
    var report = report(on: action.name)
    report.instances = state.withUnsafeBytes { action.instanceCount($0.baseAddress!) }
    for ordinal in 0..<report.instances {
      guard let reason = try explainer.reason(action, ordinal, isDisabledIn: state) else {
        report.enabled += 1
        continue
      }
      report.reasons.append(.init(reason, instance: explainer.name(of: action, ordinal, in: state)))
    }
    return report
  }

  private func explanation(
    of property: PropertyTable, in state: [UInt64]?, _ explainer: some GuardReader
  ) throws(ExplanationError) -> ExplanationReport {
    guard let state else {
      throw ExplanationError(reason: "a property can only be explained at the end of an execution; add --replay TOKEN")
    }
    let holds: (UnsafeRawPointer) -> Bool
    switch property.predicate {
    case .always(let predicate), .sometimes(let predicate), .possible(let predicate): holds = predicate
    case .step, .temporal: throw ExplanationError(reason: "step properties and temporal properties cannot be explained")
    }
    let reason = try explainer.reason(holds, isFalseIn: state)
    return report(on: property.name, isProperty: true, reason)
  }

  private func summary(of action: ActionTable, _ explainer: some GuardReader) throws(ExplanationError)
    -> ExplanationReport
  {
    let states = NativeCode(system).reachedStates(atMost: Self.maxStates) { ce_interrupted() }
    let summary = try explainer.summary(of: action, in: states) { ce_interrupted() }
    var report = ExplanationReport(
      specification: specification, model: model.name, name: action.name, isProperty: false, states: summary.states,
      instances: summary.instances, enabled: summary.enabled,
      reasons: summary.conditions.map {
        .init(
          line: $0.reason.line, column: $0.reason.column, condition: $0.reason.condition, values: $0.reason.values,
          instance: $0.example, evaluated: $0.evaluated, failed: $0.failed)
      })
    report.conflict = summary.conflict
    return report
  }
}

extension ExplanationReport.Reason {
  fileprivate init(_ reason: Explainer.Reason, instance: String) {
    self.init(
      line: reason.line, column: reason.column, condition: reason.condition, values: reason.values, instance: instance)
  }
}

extension ModelTask {
  func report(on name: String, isProperty: Bool = false, _ reason: Explainer.Reason? = nil) -> ExplanationReport {
    ExplanationReport(
      specification: specification, model: model.name, name: name, isProperty: isProperty, states: 0, instances: 0,
      enabled: 0, reasons: reason.map { [.init($0, instance: "")] } ?? [])
  }

  /// The conditions in guards and invariants that are constant or never evaluated. Nil if the program cannot read its
  /// own code, or if the analysis traps.
  func conditionCoverage(_ system: TransitionSystem, code: String) -> Report.ConditionCoverage? {
    guard let program = programCode(at: code),
      let explainer = Explainer(system, program, specification: specification)
    else { return nil }
    var coverage: Explainer.ConditionCoverage?
    // The specification's code can trap in states that are not reachable.
    ignoringTraps { coverage = explainer.conditionCoverage(timeout: .seconds(2)) { ce_interrupted() } }
    guard let coverage else { return nil }
    return Report.ConditionCoverage(
      states: coverage.states,
      conditions: coverage.constants.map { condition in
        let outcome: Report.ConditionCoverage.Outcome =
          switch condition.outcome {
          case .alwaysTrue: .alwaysTrue
          case .alwaysFalse: .alwaysFalse
          case .neverEvaluated: .neverEvaluated
          }
        return .init(line: condition.line, condition: condition.condition, outcome: outcome, part: condition.part)
      })
  }
}
