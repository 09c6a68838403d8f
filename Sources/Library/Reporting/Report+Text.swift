import DistCheckKernel

extension Report {
  /// One line with the verdict, whether it was expected, and whether the search can miss violations.
  package func headline(_ style: Style) -> String { "\(style.bold(model)): \(outcome(style))" }

  /// The headline without the model's name.
  package func outcome(_ style: Style) -> String {
    let lossy = loss == nil ? "" : " in a lossy search"
    let found =
      switch verdict {
      case .holds where scenario != nil: "happens as written" + facts.fixedInputs.clause
      case .holds:
        holds + fromStart + inEnvironment + leftOut + assuming
      case .violated: violation + lossy + fromStart + inEnvironment
      case .specificationError:
        // Without a trace, only the headline can say where the error happened.
        "fails\(lossy): \(fault.map { "\($0.place): \($0.message)" } ?? "")"
      case .inconclusive: InconclusiveHeadline(report: self).text
      }
    return
      if expectation.isMet
    {
      style.green(found) + (verdict == .holds || expectation.outcome.isEmpty ? "" : style.dim(" (as expected)"))
    } else if verdict == .inconclusive {
      style.yellow(found)
    } else {
      verdict == .holds ? found : style.red(found)
    }
  }

  private var holds: String { hasAnyMessages ? "holds for any number of messages" : "holds" }
  private var assuming: String {
    constraintClause + facts.fixedInputs.clause + (facts.view.map { ", if the view \"\($0)\" is right" } ?? "")
  }

  /// The assumptions of a verdict other than "holds", whose headline names them. They matter because other properties
  /// may hold, and because an unreached goal or a cycle may be due to them.
  var notesOnFixedInputs: [String] { [.violated, .inconclusive].contains(verdict) ? facts.fixedInputs.notes : [] }

  private var fromStart: String { facts.start.map { " starting from \"\($0)\"" } ?? "" }

  /// A phrase that says how many faults the verdict assumes.
  var inEnvironment: String {
    guard let faults else { return "" }
    if let least = faults.fewest?.first { return least.counts.isEmpty ? " without any fault" : " with \(least)" }
    return verdict == .violated ? "" : " \(faults.budget.phrase)"
  }

  /// The constants to list: all of them, or for a counterexample only the sizes and non-default values.
  package func shownConstants(_ traits: ModelTraits?) -> [JSON.Member] {
    counterexample == nil ? constants : constants.filter { traits?.defaults.members.contains($0) != true }
  }

  /// The fault budget under which the counterexample was found. Nil if the headline already counts its faults.
  package var faultsOfCounterexample: String? {
    guard let counterexample, faults?.fewest?.first == nil else { return nil }
    return (faults?.budget ?? (counterexample.steps.contains { $0.fault != nil } ? .unlimited : nil))?.phrase
  }

  private var leftOut: String {
    func note(_ kind: CheckResult.Property.Kind, _ name: String) -> String? {
      let count = properties.count { $0.verdict == .leftOut && $0.kind == kind }
      return count == 0 ? nil : "\(count) \(name) \(count == 1 ? "property" : "properties") left out"
    }
    var notes = [note(.temporal, "temporal").map { "safety; \($0)" }, note(.sometimes, "Sometimes")].compactMap { $0 }
    let count = quantities.count { $0.verdict == .leftOut }
    if count > 0 { notes.append("\(count) \(count == 1 ? "quantity" : "quantities") left out") }
    return notes.isEmpty ? "" : " (\(notes.joined(separator: "; ")))"
  }

  /// Whether the model has neither passed nor failed: it has no verdict, or its expected violation was skipped.
  package var isOpen: Bool {
    verdict == .inconclusive || verdict == .holds && expectation.isMet && !expectation.expectsToHold
  }

  /// The verdict in a few words, for a table.
  package var finding: String {
    switch verdict {
    case .holds: "holds"
    case .violated: violation
    case .specificationError: "fails"
    case .inconclusive: "inconclusive"
    }
  }

  private var violation: String {
    let name = violatedProperty?.name ?? violatedQuantity?.name ?? ""
    if let scenario, scenario.trace == nil {
      let disabled = scenario.disabledStep.map { "step \(scenario.steps + 1), \($0), is not enabled" }
      return "does not happen as written: " + (disabled ?? "\"\(name)\" is false")
    }
    return switch violatedProperty?.kind {
    case .deadlock: "deadlock"
    case .sometimes: "never reached: \"\(name)\""
    default: "violates \"\(name)\""
    }
  }

  /// In a model that may stop in any state, "no deadlock" would be meaningless.
  package func ignoresDeadlocks(_ traits: ModelTraits?) -> Bool { traits?.mayStop ?? false }

  /// The name and location of an action: `Up (guard at counter.swift:12)`.
  package func subject(of action: Action) -> String {
    "\(action.name) (guard at \(action.file ?? specification):\(action.line))"
  }

  /// How much was explored, in one line.
  package func counts() -> String {
    if let steps = scenario?.steps { return "a scenario, \(counted(steps, "step")) taken" }

    let states =
      reductions.contains("symmetry") ? counted(distinctStates, "orbit") : "\(distinctText) distinct"
    var parts = [
      states + (reductions.contains { $0 != "symmetry" } ? " in a reduced search" : "")
    ]
    if let generatedText { parts.append("\(generatedText) generated") }
    // The lower bound would only be the depth at which the network sets have taken over.
    if facts.networkSets?.hasExactDepth != false { parts.append("depth \(depth)") }
    parts += [formatted(seconds: seconds + (markov?.seconds ?? 0)), formatted(bytes: peakMemory)]
    if ranks.count > 1 { parts[parts.count - 1] += " on \(ranks.count) ranks" }
    if spilledBytes > 0 { parts.append("\(formatted(bytes: spilledBytes)) on disk") }
    if unexploredStates > 0 && verdict == .inconclusive { parts.append("\(grouped(unexploredStates)) not explored") }
    return parts.joined(separator: ", ")
  }

  /// Further remarks: unmet expectations, actions that are never enabled, states that were left out.
  package func remarks(_ style: Style) -> [String] { Remarks(report: self, style: style).all }

  package var allocationNotes: [String] {
    allocations.map { allocation in
      let line = allocation.line.map { " (\(specification):\($0))" } ?? ""
      return "slow: \(allocation.place) allocates memory each time it is evaluated\(line)"
    }
  }

  package func note(_ remark: Remark) -> String { "\(remark.text) (\(remark.file ?? specification):\(remark.line))" }

  package var specificationNotes: [String] {
    specificationRemarks.filter { $0.remedy == nil }.map(note) + facts.hiddenInputs.map(\.note)
      + facts.unfinishedWork.notes
  }

  /// The behaviours that the model leaves out, each with advice on how to add it. They matter only if the model holds.
  package var omissions: [String] {
    guard verdict == .holds, scenario == nil else { return [] }
    return specificationRemarks.compactMap { remark in remark.remedy.map { "\(remark.text) (use \($0))" } }
  }

  /// The fairness assumptions that would exclude the counterexample.
  package func exclusions(_ style: Style) -> [String] {
    guard fault == nil, let property = violatedProperty, let temporal = property.temporal else { return [] }
    if temporal.excludedBy.isEmpty {
      return [style.dim("adding fairness to any single action would not exclude this behaviour")]
    }
    let assumptions =
      temporal.excludedBy.count == 1
      ? ["this behaviour would be excluded by \(temporal.excludedBy[0])"]
      : ["this behaviour would be excluded by any of"] + temporal.excludedBy.map { "  \($0)" }
    return assumptions + ["caution: fairness that the real system does not guarantee can hide a real bug"]
  }

  /// The actions with how often each was enabled, taken, and led to a new state.
  package func coverageTable() -> [String] {
    var rows = [["action", "enabled", "taken", "to new states"]]
    for action in shownActions {
      let name = action.name + (action.fault.map { " (fault: \($0))" } ?? "")
      let newStates = hasCountedNewStates ? grouped(action.coverage.newStates) : "–"
      rows.append([name, grouped(action.coverage.enabled), grouped(action.coverage.taken), newStates])
    }
    return table(rows) + (facts.droppedRequests.isEmpty ? [] : ["steps that receive dropped requests are not counted"])
      + (facts.mergedSteps.isEmpty ? [] : ["merged steps are not counted; an action that was always merged shows 1"])
      + (hasAnyMessages ? ["steps that receive or lose dead messages are not counted"] : [])
  }
}

extension [FixedInput] {
  /// The end of a headline that names these assumptions.
  package var clause: String { phrase.map { ", assuming \($0)" } ?? "" }

  /// A note that names these assumptions, for a report whose headline does not. It is empty if there are none.
  package var notes: [String] { phrase.map { ["the results assume \($0)"] } ?? [] }
}

extension Report.Expectation {
  /// The start of a sentence about an unmet expectation, such as `expected the model to violate "safe"`.
  package static func phrase(for outcome: String) -> String {
    let verb: String =
      switch outcome {
      case "holds": "hold"
      case "deadlocks": "deadlock"
      case "fails": "fail"
      default: "violate\(outcome.dropFirst("violates".count))"
      }
    return "expected the model to \(verb)"
  }

  var phrase: String { Self.phrase(for: outcome) }
}

extension CheckResult: CustomStringConvertible {
  /// The verdict and the steps of the counterexample. A test prints this when it fails.
  public var description: String {
    let report = Report(
      self, specification: "", model: "check", allocations: [],
      expectation: .blank, abridgesTraces: true)
    let notes =
      report.notesOnFixedInputs + facts.links.lines(.plain) + remarks.map(\.text)
      + facts.hiddenInputs.map(\.note) + facts.unfinishedWork.notes
    let exit = report.shownBeyondConstraint?.trace.map { $0.text(.plain) + Report.Property.adviceBeyondConstraint }
    let steps = report.counterexample.map { $0.text(.plain) + [$0.overtaking].compactMap { $0 } } ?? exit ?? []
    return ([report.headline(.plain), report.counts()] + notes + steps).joined(separator: "\n")
  }
}
