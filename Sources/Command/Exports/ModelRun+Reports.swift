import DistCheckKernel
import DistCheckReporting

extension ModelRun {
  /// The result of a search.
  package init(_ report: Report, replayCommand: String? = nil, resumeCommand: String? = nil) {
    specification = report.specification
    model = report.model
    constants = report.constants
    status =
      report.expectation.isMet ? .passed : report.verdict == .inconclusive ? .inconclusive : .failed
    isOpen = report.isOpen
    failsAsExpected = status == .passed && [.violated, .specificationError].contains(report.verdict)
    verdict = report.outcome(.plain)
    remarks = [report.counts()] + report.quantityLines(.plain) + report.remarks(.plain)
    remarks += resumeCommand.map { ["continue with: \($0)"] } ?? []
    seconds = report.seconds + (report.markov?.seconds ?? 0)
    quantities = report.quantities
    states = report.distinctStates

    properties = report.properties.map {
      let verdict = UnreachedAssertions(in: report).contains($0) ? "never-evaluated" : $0.verdict.rawValue
      return Property(name: $0.name, kind: $0.kind.rawValue, verdict: verdict, line: $0.line, file: $0.file)
    }
    actions = report.shownActions.map { action in
      Action(
        name: action.name, line: action.line, fault: action.fault, enabled: action.coverage.enabled,
        taken: action.coverage.taken, newStates: report.hasCountedNewStates ? action.coverage.newStates : nil,
        isIdle: report.isComplete && action.coverage.enabled == 0 && !action.isOptional && action.fault == nil,
        file: action.file)
    }

    let shown = report.violatedProperty?.name
    exhibits = report.properties.compactMap { property -> Exhibit? in
      guard let trace = property.trace else { return nil }
      if report.facts.beyondConstraint.contains(property.name) {
        return Exhibit(
          title: property.reasonBeyondConstraint, specification: report.specification, model: report.model,
          trace: trace,
          remarks: Report.Property.adviceBeyondConstraint)
      }
      let isViolated = property.verdict == .violated
      var exhibit = Exhibit(
        title: isViolated ? Self.violation(property.kind, property.name) : "reaches \"\(property.name)\"",
        specification: report.specification, model: report.model, trace: trace, remarks: trace.explanation)
      if isViolated { exhibit.outcome = Exhibit.outcome(violating: property.name, property.kind.rawValue) }
      guard isViolated && report.fault == nil && property.name == shown else { return exhibit }
      exhibit.remarks += report.exclusions(.plain) + report.refusal(.plain)
      exhibit.replayCommand = replayCommand
      return exhibit
    }
    // The trace that the text report shows comes first.
    if let index = exhibits.firstIndex(where: { $0.replayCommand != nil }) {
      exhibits.insert(exhibits.remove(at: index), at: 0)
    }

    if let scenario = report.scenario {
      // Nothing was searched, so there is no coverage.
      actions = []
      if report.verdict == .holds, let trace = scenario.trace {
        exhibits.append(
          Exhibit(
            title: "the scenario", specification: specification, model: report.model, trace: trace,
            replayCommand: replayCommand, isScenario: true))
      }
    }
    add(report.fault, replayCommand)

    if status == .passed { return }
    if report.verdict == .violated {
      for property in report.properties where property.verdict == .violated {
        // An expected violation is not a finding.
        if report.expectation.expectsViolation(of: property.name, kind: property.kind) { continue }
        addViolation(
          property.kind, property.name, line: property.line, file: property.file, property.trace,
          isDisabledStep: report.scenario?.disabledStep != nil)
      }
    }

    for quantity in quantities where quantity.verdict == .violated {
      if report.expectation.expectsViolation(of: quantity.name) { continue }
      let violation = "violates \"\(quantity.name)\""
      findings.append(
        Finding(
          rule: "quantity", message: "\(violation): \(quantity.valueText() + quantity.claimText)",
          line: quantity.question.line,
          trace: quantity.schedules.first?.paths.first?.trace))
    }
    addMismatches(report.expectation.mismatches)
  }

  /// Adds the most probable paths of the model's quantities to the traces that reports show.
  ///
  /// - Parameter command: The start of a replay command. Appending a replay token completes it.
  mutating func addPaths(replayedBy command: String) {
    for quantity in quantities {
      for schedule in quantity.schedules {
        exhibits += schedule.paths.enumerated().map { index, path in
          Exhibit(
            title: "\(schedule.title(of: quantity.name)), \(schedule.title(ofPath: index))",
            specification: specification,
            model: model ?? "", trace: path.trace, replayCommand: command + path.trace.token)
        }
      }
    }
  }

  /// The result of a simulation.
  package init(_ report: SimulationReport, replayCommand: String? = nil) {
    specification = report.specification
    model = report.model
    constants = report.constants
    let isInterrupted = report.stopReason == .interrupt && report.verdict == .inconclusive
    status =
      report.expectation.isMet && !isInterrupted
      ? .passed : report.verdict == .inconclusive ? .inconclusive : .failed
    failsAsExpected = status == .passed && [.violated, .specificationError].contains(report.verdict)
    verdict = report.outcome(.plain)
    remarks = report.counts() + report.quantities.text(.plain) + report.remarks(.plain)
    quantities = report.quantities
    seconds = report.seconds

    properties = report.properties.map {
      Property(name: $0.name, kind: $0.kind.rawValue, verdict: $0.verdict.rawValue, line: $0.line, file: $0.file)
    }
    actions = report.actions.map {
      Action(
        name: $0.name, line: $0.line, fault: nil, enabled: $0.enabled, taken: $0.taken, newStates: nil,
        isIdle: $0.enabled == 0 && !$0.isOptional && report.verdict == .inconclusive, file: $0.file)
    }

    for property in report.properties {
      guard let trace = property.trace, property.verdict == .violated else { continue }
      let violation = Self.violation(property.kind, property.name)
      exhibits.append(
        Exhibit(
          title: violation, specification: specification, model: report.model, trace: trace,
          remarks: (report.shortening().map { [$0] } ?? []) + trace.explanation, replayCommand: replayCommand,
          outcome: Exhibit.outcome(violating: property.name, property.kind.rawValue)))
      if status != .passed {
        addViolation(property.kind, property.name, line: property.line, file: property.file, trace)
      }
    }

    add(report.fault, replayCommand)
    addMismatches(report.expectation.mismatches)
  }

  init(_ report: MutationReport, isStrict: Bool) {
    specification = report.specification
    model = "mutants"
    verdict = report.summary(.plain)
    let outcome = DistCheckReporting.Status(of: report, isStrict: isStrict)
    status = outcome == .success ? .passed : outcome == .inconclusive ? .inconclusive : .failed
    for mutant in report.mutants {
      guard case .unnoticed = mutant.outcome else { continue }
      let change = (mutant.before.map { "− \($0)" } + mutant.after.map { "+ \($0)" }).joined(separator: " ")
      let line = mutant.file.map { "\($0):\(mutant.line)" } ?? "line \(mutant.line)"
      remarks.append("\(line), in \(mutant.place): no property notices \(change)")
      if status == .passed { continue }
      var finding = Finding(rule: "mutant", message: "no property notices \(change)", line: mutant.line, trace: nil)
      finding.file = mutant.file
      findings.append(finding)
    }
    addMismatches([])
  }

  /// The result for a model or file that could not be checked.
  package init(_ model: RunEvent.NotChecked) {
    specification = model.specification
    self.model = model.model
    constants = model.constants
    status = .notChecked
    isOpen = FileResults.Model(model).mark == .unsettled
    verdict = "not checked: \(model.message)"
    guard model.compileErrors.isEmpty else {
      add(model.compileErrors)
      return
    }

    // A finding has its own place for the file and the line.
    let location = "\(model.specification):" + (model.line.map { "\($0):" } ?? "") + " "
    let message = model.message.trimmingPrefix(location)
    findings = [Finding(rule: "not-checked", message: String(message), line: model.line, trace: nil)]
  }

  /// A replayed execution.
  package init(_ replay: RunEvent.Replay) {
    specification = replay.specification
    model = replay.model
    status = .passed
    let findings = replay.violated.map { $0 == "deadlock" ? $0 : "violates \"\($0)\"" }
    verdict = (findings + (replay.fault.map { ["fails: \($0)"] } ?? [])).joined(separator: "; ")
    exhibits = [
      Exhibit(
        title: verdict.isEmpty ? "an execution" : verdict, specification: specification, model: replay.model,
        trace: replay.trace, remarks: replay.trace.explanation,
        outcome: replay.fault != nil
          ? ".fails"
          : replay.violated.first.flatMap {
            Exhibit.outcome(violating: $0, replay.trace.loop != nil ? "temporal" : $0 == "deadlock" ? $0 : "always")
          })
    ]
  }

  // MARK: Parts

  private static func violation(_ kind: CheckResult.Property.Kind, _ name: String) -> String {
    kind == .deadlock ? "deadlocks" : "violates \"\(name)\""
  }

  /// Adds a finding such as `violates "consistent" because phase[rm1] = aborted`. If the property has no source line,
  /// the finding uses the line of the last step's action.
  private mutating func addViolation(
    _ kind: CheckResult.Property.Kind, _ name: String, line: Int?, file: String?, _ trace: Report.Trace?,
    isDisabledStep: Bool = false
  ) {
    var message = Self.violation(kind, name)
    // If no step can happen, the reasons say what would enable one, and do not continue this sentence.
    if kind != .deadlock && !isDisabledStep, let reason = trace?.reasons.first { message += " \(reason)" }
    let action = actions.first { $0.name == trace?.steps.last?.action }
    findings.append(
      Finding(
        rule: kind.rawValue, message: message, line: line ?? action?.line, trace: trace,
        file: line == nil ? action?.file : file))
  }

  private mutating func add(_ errors: [CompileError]) {
    var counts: [String: Int] = [:]
    for error in errors {
      var finding = Finding(rule: "not-checked", message: error.message, line: error.line, file: error.file)
      finding.repetition = counts[error.message, default: 0]
      counts[error.message] = finding.repetition + 1
      findings.append(finding)
      remarks.append("\(error.file):\(error.line): \(error.message)")
    }
  }

  private mutating func add(_ fault: Report.Fault?, _ replayCommand: String?) {
    guard let fault else { return }
    let message = "\(fault.place): \(fault.message)"
    if let trace = fault.trace {
      exhibits.insert(
        Exhibit(
          title: "fails", specification: specification, model: model ?? "", trace: trace,
          remarks: [(fault.line.map { "\(fault.file ?? specification):\($0): " } ?? "") + message],
          replayCommand: replayCommand,
          outcome: ".fails"),
        at: 0)
    }
    if status == .passed { return }
    findings.append(Finding(rule: "fault", message: message, line: fault.line, trace: fault.trace, file: fault.file))
  }

  private mutating func addMismatches(_ mismatches: [String]) {
    guard status != .passed, findings.isEmpty else { return }
    let mismatch = Finding(rule: "expectation", message: mismatches.joined(separator: "; "))
    findings = [status == .inconclusive ? Finding(rule: "inconclusive", message: verdict) : mismatch]
  }
}
