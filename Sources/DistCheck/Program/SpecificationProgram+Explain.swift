import CDistCheckEngine
import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch
import DistCheckSymbolic

extension Program {
  /// How many states are looked at where no single one is asked about.
  private static let mostStates = 10_000

  /// Says why an action is not enabled, or a property is false.
  func explain(_ system: TransitionSystem, _ model: Model, _ options: Request.Explaining) throws(Event.Failure) {
    channel.beginSearch(timeoutMilliseconds: nil)
    guard let program = ProgramCode(path: options.code, specification: request.path),
      let explainer = Explainer(system, program, specification: request.path)
    else {
      throw Event.Failure(
        status: .internalFault, message: "--why-not: the compiled specification cannot read its own file")
    }
    guard let name = options.name else { return try explainGuards(system, explainer, model) }
    let last = try options.token.map { token throws(Event.Failure) in try lastState(of: token, system) }
    if let last, last == nil { return channel.send(.explained(nil)) }
    var report: ExplanationReport
    do throws(ExplanationError) {
      if let action = system.actions.first(where: { $0.name == name }) {
        if let last = last ?? nil {
          report = try explanation(of: action, in: last, explainer, model)
        } else {
          report = try summary(of: action, system, explainer, model)
          if report.enabled == 0 {
            report.isPossible = Prover.canHappen(action, of: system, program) { ce_interrupted() }
          }
        }
      } else if let property = system.properties.first(where: { $0.name == name }) {
        report = try explanation(of: property, in: last ?? nil, system, explainer, model)
      } else {
        let names = system.actions.map(\.name) + system.properties.map { "\"\($0.name)\"" }
        throw ExplanationError(reason: "there is none; there are \(names.joined(separator: ", "))")
      }
    } catch {
      throw .specification(.usage, "--why-not \(name): \(error.reason)", model: model)
    }
    channel.send(.explained(report))
  }

  /// What each condition of each guard does, and which can be left out.
  private func explainGuards(
    _ system: TransitionSystem, _ explainer: Explainer, _ model: Model
  ) throws(Event.Failure) {
    let bounds = Bounds(maxStates: 100_000, timeout: .seconds(5))
    let result = Checker(system, bounds: bounds).check()
    let holds = result.isComplete && result.verdict == .holds
    for (index, action) in system.actions.enumerated() where !ce_interrupted() {
      var report: ExplanationReport
      do throws(ExplanationError) { report = try summary(of: action, system, explainer, model) } catch {
        report = ExplanationReport(
          specification: request.path, model: model.name, name: action.name, isProperty: false, states: 0, instances: 0,
          enabled: 0, reasons: [])
        report.refusal = error.reason
      }
      for reasonIndex in report.reasons.indices where holds && !ce_interrupted() {
        let reason = report.reasons[reasonIndex]
        report.reasons[reasonIndex].isIdle = explainer.holds(
          without: Explainer.Reason(line: reason.line, column: reason.column), of: index, bounds: bounds)
      }
      channel.send(.explained(report))
    }
  }

  /// Conditions of guards and invariants with one outcome; nil where the program cannot read itself.
  func conditionCoverage(_ system: TransitionSystem, code: String) -> Report.ConditionCoverage? {
    guard let program = ProgramCode(path: code, specification: request.path),
      let explainer = Explainer(system, program, specification: request.path)
    else { return nil }
    var coverage: Explainer.ConditionCoverage?
    // In states that no run reaches, code reads what is not there.
    ignoringFaults { coverage = explainer.conditionCoverage(timeout: .seconds(2)) { ce_interrupted() } }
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

  /// Nil within where the token is of another system.
  private func lastState(of token: String, _ system: TransitionSystem) throws(Event.Failure) -> [UInt64]? {
    guard let token = ReplayToken(token) else {
      throw Event.Failure(status: .usage, message: "--replay: \"\(token)\" is no token")
    }
    do throws(ReplayFailure) { return try Checker(system).replay(token).trace.lastState } catch {
      if case .otherSystem = error { return nil }
      throw Event.Failure(status: .usage, message: "--replay: the token does not fit this model")
    }
  }

  private func explanation(
    of action: ActionTable, in state: [UInt64], _ explainer: Explainer, _ model: Model
  ) throws(ExplanationError) -> ExplanationReport {
    var report = ExplanationReport(
      specification: request.path, model: model.name, name: action.name, isProperty: false, states: 0,
      instances: state.withUnsafeBytes { action.instanceCount($0.baseAddress!) }, enabled: 0, reasons: [])
    for ordinal in 0..<report.instances {
      guard let reason = try explainer.reason(action, ordinal, isDisabledIn: state) else {
        report.enabled += 1
        continue
      }
      report.reasons.append(
        .init(
          line: reason.line, column: reason.column, condition: reason.condition, values: reason.values,
          instance: explainer.name(of: action, ordinal, in: state)))
    }
    return report
  }

  private func explanation(
    of property: PropertyTable, in state: [UInt64]?, _ system: TransitionSystem, _ explainer: Explainer, _ model: Model
  ) throws(ExplanationError) -> ExplanationReport {
    guard let state else {
      throw ExplanationError(reason: "of a property, ask at the end of an execution: add --replay TOKEN")
    }
    let holds: (UnsafeRawPointer) -> Bool
    switch property.predicate {
    case .always(let predicate), .sometimes(let predicate), .possible(let predicate): holds = predicate
    case .step, .temporal: throw ExplanationError(reason: "it is not about single states")
    }
    let reason = try explainer.reason(holds, isFalseIn: state)
    return ExplanationReport(
      specification: request.path, model: model.name, name: property.name, isProperty: true, states: 0, instances: 0,
      enabled: 0,
      reasons: reason.map {
        [.init(line: $0.line, column: $0.column, condition: $0.condition, values: $0.values, instance: "")]
      } ?? [])
  }

  private func summary(
    of action: ActionTable, _ system: TransitionSystem, _ explainer: Explainer, _ model: Model
  ) throws(ExplanationError) -> ExplanationReport {
    let states = explainer.reachedStates(atMost: Self.mostStates) { ce_interrupted() }
    let summary = try explainer.summary(of: action, in: states) { ce_interrupted() }
    var report = ExplanationReport(
      specification: request.path, model: model.name, name: action.name, isProperty: false, states: summary.states,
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
