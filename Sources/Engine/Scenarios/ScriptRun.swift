internal import CDistCheckEngine
import DistCheckKernel

/// Follows a script through a system. If a step or the initial state is ambiguous, all matching executions are
/// followed, and the script succeeds if one of them reaches its end.
package final class ScriptRun {
  private struct Candidate {
    var execution: GuidedExecution
    /// For each violated property, the prefix of the execution that violates it.
    var violations: [Int: Path] = [:]
  }

  /// The script item that no execution got past.
  package struct Obstacle {
    /// The claim that failed, such as `step 3, Commit(s0), is enabled` or the name of a check.
    package var claim: String
    package var location: SourceLocation
    package var reasons: [String]
    /// The step that is not enabled, if that is the obstacle.
    var step: String?
  }

  private static let maxCandidates = 10_000

  private let system: TransitionSystem
  private var candidates: [Candidate] = []
  private var fault: CheckResult.Fault?
  private var stopReason: StopReason?
  /// The part that is being evaluated, as a report names it.
  private var part = "the scenario"
  package private(set) var obstacle: Obstacle?

  package init(_ script: Script, in system: TransitionSystem) {
    self.system = system
    do {
      try catchingEvaluationErrors { [self] in follow(script) }
    } catch {
      fault = CheckResult.Fault(fault: error, place: part, trace: candidates.first.flatMap { trace($0.execution.path) })
    }
  }

  /// The execution at the end of the script, or nil if the script was not followed to its end.
  package var end: GuidedExecution? {
    obstacle == nil && fault == nil && stopReason == nil ? candidates.first?.execution : nil
  }

  package var endCount: Int { candidates.count }

  package var failure: String {
    if let obstacle { return (["it is false that \(obstacle.claim)"] + obstacle.reasons).joined(separator: "; ") }
    return fault.map { "\($0.place): \($0.fault.message)" } ?? "the scenario did not run to its end"
  }

  private func follow(_ script: Script) {
    candidates = system.initialStates.indices.compactMap { try? GuidedExecution(of: system, initial: $0) }
      .map { Candidate(execution: $0) }
    candidates = candidates.map { judged($0, after: nil) }

    for (item, location) in script.items where obstacle == nil && fault == nil && stopReason == nil {
      switch item {
      case .step(let text): take(text, at: location)
      case .check(let name, let holds):
        part = "check \"\(name)\""
        let kept = candidates.filter { candidate in evaluating { holds(candidate.execution.state) } }
        guard kept.isEmpty else {
          candidates = kept
          continue
        }

        var checked = system
        checked.properties = [PropertyTable(name: name, location: location, predicate: .always(holds))]
        var trace = trace(candidates[0].execution.path)
        trace?.addReasons(against: [name], of: checked)
        obstacle = Obstacle(claim: name, location: location, reasons: trace?.reasons ?? [])
      }
    }
  }

  private func take(_ text: String, at location: SourceLocation) {
    // Prefer an exact match of the action's name, so that a pasted counterexample replays on the same handler threads.
    // Fall back to aliases, which match any thread.
    let usesAliases =
      system.actions.contains { $0.alias != nil }
      && candidates.allSatisfy { $0.execution.successors(matching: text, usesAliases: false).isEmpty }

    var next: [Candidate] = []
    var indices: [[UInt64]: Int] = [:]
    for candidate in candidates {
      if ce_interrupted() || next.count > Self.maxCandidates {
        stopReason = ce_interrupted() ? .interrupt : .maxStates
        return
      }

      for (choice, state, _) in candidate.execution.successors(matching: text, usesAliases: usesAliases) {
        guard let state else { return fail(choice, after: candidate.execution) }
        var follower = candidate
        follower.execution = GuidedExecution(candidate.execution, choice, state)
        follower = judged(follower, after: candidate.execution.state)
        if let known = indices[system.canonical(state)] {
          if follower.violations.count > next[known].violations.count { next[known] = follower }
        } else {
          indices[system.canonical(state)] = next.count
          next.append(follower)
        }
      }
    }

    guard next.isEmpty else { return candidates = next }
    let execution = candidates[0].execution
    obstacle = Obstacle(
      claim: "step \(execution.path.choices.count + 1), \(text), is enabled", location: location,
      reasons: execution.reasons(against: text), step: text)
  }

  private func fail(_ choice: Path.Choice, after execution: GuidedExecution) {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    do {
      try catchingEvaluationErrors { _ = scan.successor(of: execution.state, choice) }
    } catch {
      let trace = try? Trace(execution.path, of: system, failing: choice)
      fault = CheckResult.Fault(
        fault: error, place: "action \(trace?.steps.last?.title ?? "")", trace: trace, part: .action(choice.action))
    }
  }

  private func judged(_ candidate: Candidate, after before: [UInt64]?) -> Candidate {
    var candidate = candidate
    let state = candidate.execution.state
    for (index, property) in system.properties.enumerated() where candidate.violations[index] == nil {
      part = "property \"\(property.name)\""
      let holds =
        switch property.predicate {
        case .always(let holds): evaluating { holds(state) }
        case .step(let holds): before.map { before in evaluating { holds(before, state) } } ?? true
        case .sometimes, .possible, .temporal: true
        }
      if !holds { candidate.violations[index] = candidate.execution.path }
    }
    return candidate
  }

  private func trace(_ path: Path) -> Trace? { try? Trace(path, of: system) }

  // MARK: The result

  /// The outcome, in the form of a model's result. Only invariants, step properties and a deadlock at the end are
  /// checked.
  package var result: CheckResult {
    var result = CheckResult(system, system.actions.map { _ in ActionCoverage() })
    result.fault = fault
    result.stopReason = stopReason
    result.verdict = fault == nil ? .inconclusive : .specificationError

    guard let chosen = candidates.max(by: { $0.violations.count < $1.violations.count }) else { return result }
    let steps = chosen.execution.path.choices.count
    result.scenarioSteps = steps
    result.stateBits = system.packing.bits
    result.distinctStates = steps + 1
    result.generatedStates = steps + 1
    result.depth = steps + 1

    guard fault == nil, stopReason == nil else { return result }
    if let obstacle {
      var trace = trace(candidates[0].execution.path)
      trace?.reasons = obstacle.reasons
      result.disabledScenarioStep = obstacle.step
      result.properties.append(.violatedClaim(obstacle.claim, at: obstacle.location, trace))
      result.verdict = .violated
      return result
    }

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var violations = chosen.violations
    if violations.isEmpty, let stuck = candidates.first(where: { scan.isDeadlock($0.execution.state) }) {
      violations[system.properties.count] = stuck.execution.path
    }

    for (index, property) in result.properties.enumerated() {
      let isChecked = ![.sometimes, .possible, .temporal].contains(property.kind)
      if violations[index] != nil {
        result.properties[index].verdict = .violated
      } else {
        result.properties[index].verdict = isChecked ? .holds : .leftOut
      }
      result.properties[index].trace = violations[index].flatMap { trace($0) }
      result.properties[index].trace?.addReasons(against: [property.name], of: system)
    }

    result.scenarioTrace = trace(chosen.execution.path)
    result.verdict = violations.isEmpty ? .holds : .violated
    return result
  }
}
