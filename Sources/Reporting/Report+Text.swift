import DistCheckCore
import DistCheckRuntime

extension Report {
  /// One line with the verdict, whether it was expected, and whether the search can miss violations.
  public func headline(_ style: Style) -> String {
    let lossy = loss == nil ? "" : " in a lossy search"
    let found =
      switch verdict {
      case .holds where scenario != nil: "happens as written"
      case .holds:
        "holds" + fromStart + inEnvironment + leftOut + (view.map { ", if the view \"\($0)\" is right" } ?? "")
      case .violated: violation + lossy + fromStart + inEnvironment
      case .specificationError:
        // Without a trace, nothing else says where.
        "fails\(lossy): \(fault.map(failure) ?? "")"
      case .inconclusive: unsettled
      }
    let colored =
      if expectation.isMet {
        style.green(found) + (verdict == .holds ? "" : style.dim(" (as expected)"))
      } else if verdict == .inconclusive {
        style.yellow(found)
      } else {
        verdict == .holds ? found : style.red(found)
      }
    return "\(style.bold(model)): \(colored)"
  }

  /// The evaluation error, with its location unless the trace shows that. A message such as "it is not symmetric"
  /// always needs the location as its subject.
  private func failure(_ fault: Fault) -> String {
    fault.trace == nil || fault.message.hasPrefix("it ") ? "\(fault.place): \(fault.message)" : fault.message
  }

  private var fromStart: String { start.map { " from \"\($0)\" on" } ?? "" }

  /// The number of faults under which the verdict applies.
  var inEnvironment: String {
    guard let faults else { return "" }
    if let least = faults.fewest?.first { return least.counts.isEmpty ? " without any fault" : " with \(least)" }
    return verdict == .violated ? "" : " \(faults.budget.phrase)"
  }

  /// A note on the properties that were left out, for a model that holds.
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

  /// What was found, in a few words, for a table.
  public var finding: String {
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
      let step = "step \(scenario.steps + 1), "
      let isStep = name.hasPrefix(step) && name.hasSuffix(", is enabled")
      return "does not happen as written: "
        + (isStep ? "\(name.dropLast("enabled".count))not enabled" : "\"\(name)\" is false")
    }
    return switch violatedProperty?.kind {
    case .deadlock: "deadlock"
    case .sometimes: "never reached: \"\(name)\""
    default: "violates \"\(name)\""
    }
  }

  /// Why the verdict is inconclusive.
  private var unsettled: String {
    if stopReason == .lossy { return nothingWrong }
    let reason =
      switch (isComplete, stopReason) {
      case (true, nil) where quantities.contains { $0.verdict == .inconclusive }: "a quantity is not settled"
      case (true, nil): "not everything was checked"
      case (true, _): "\(explain(stopReason)) after all states had been explored"
      case (false, _): explain(stopReason)
      }
    let failure = diskFailure.map { " (\($0))" } ?? ""
    let isNothing = stopReason == .constraint
    return "inconclusive: \(reason)\(failure)\(isNothing ? "" : "; \(nothingWrong)")"
  }

  private var nothingWrong: String {
    guard let loss else { return "nothing wrong in what was explored" }
    return "nothing wrong in a lossy search (expected \(significant(loss.expectedOmissions)) states omitted)"
  }

  /// How much was explored, in one line.
  public func counts() -> String {
    if let steps = scenario?.steps { return "a scenario, \(grouped(steps)) \(steps == 1 ? "step" : "steps") taken" }
    var parts = [
      "\(grouped(distinctStates)) \(reductions.contains("symmetry") ? "orbits" : "distinct")"
        + (reductions.contains { $0 != "symmetry" } ? " in a reduced search" : ""),
      "\(grouped(generatedStates)) generated", "depth \(depth)",
      formatted(seconds: seconds + (markov?.seconds ?? 0)), formatted(bytes: peakMemory),
    ]
    if ranks.count > 1 { parts[parts.count - 1] += " on \(ranks.count) ranks" }
    if spilledBytes > 0 { parts.append("\(formatted(bytes: spilledBytes)) on disk") }
    if unexploredStates > 0 && verdict == .inconclusive { parts.append("\(grouped(unexploredStates)) not explored") }
    return parts.joined(separator: ", ")
  }

  /// Further remarks: unmet expectations, actions that are never enabled, states that were left out.
  public func remarks(_ style: Style) -> [String] {
    if let scenario, scenario.trace == nil, expectation.outcome == "holds" { return [] }
    var remarks = expectation.mismatches.filter { _ in verdict != .inconclusive }.map { style.red($0) }
    for count in faults?.fewest?.dropFirst() ?? [] { remarks.append("or with \(count)") }
    for property in properties where property.kind == .sometimes && property.verdict == .violated {
      if property.name == violatedProperty?.name { continue }  // says the headline
      remarks.append(style.red("no reachable state satisfies \"\(property.name)\""))
    }
    for property in properties where property.verdict == .leftOut {
      guard expectation.outcome == "violates \"\(property.name)\"", verdict == .holds else { continue }
      remarks.append(style.dim("expected \(expectation.outcome), which was left out"))
    }
    if scenario != nil { return remarks }
    remarks += temporalRemarks(style)
    for (isStored, note) in [(false, "left out of the search"), (true, "stored with each state")] {
      let names = ghosts.filter { $0.isStored == isStored }.map(\.name)
      if !names.isEmpty { remarks.append(style.dim("ghost fields \(note): \(names.joined(separator: ", "))")) }
    }
    if isComplete && verdict == .inconclusive && properties.contains(where: { $0.verdict == .holds }) {
      remarks.append(style.dim("every other property holds"))
    }
    if let unfinished {
      remarks.append(
        style.yellow("\(unfinished) was still running in some state when the search was stopped, and was given up"))
    }
    // A `Sometimes` property that no state satisfies has no trace.
    if verdict == .violated, counterexample == nil, let violatedProperty, violatedProperty.kind != .sometimes {
      remarks.append(style.yellow("there was no time to find the steps that lead there"))
    }
    if verdict == .holds, reductions.contains("partial-order") || !deadMessages.isEmpty {
      remarks.append(style.dim("capacities were not checked: a step that finds a container full waits"))
      if !unvalidatedParts.isEmpty {
        let parts = unvalidatedParts.joined(separator: ", ")
        remarks.append(
          style.dim("some branches were not compared with their formulas, for lack of an answer from Z3: \(parts)"))
      }
    }
    for (names, note) in [(deadFields, "reset where they are dead"), (deadMessages, "dead messages received at once")]
    where !names.isEmpty {
      remarks.append(style.dim("\(note): \(names.joined(separator: ", "))"))
    }
    remarks += reductionNotes.map { style.dim("--reduce: \($0)") }
    if let loss { remarks += loss.remarks.map { style.dim($0) } }
    if isComplete && !sums.isEmpty {
      remarks.append(style.dim("evaluated twice, in an optimized and in an unoptimized build, without a difference"))
    }
    if let failure = checkpoint?.failure { remarks.append(style.yellow("no checkpoint could be written: \(failure)")) }
    if isDepthFirst && counterexample != nil {
      remarks.append(style.dim("a path that was taken depth-first; there can be a shorter one"))
    }
    remarks += allocationNotes.map(style.dim)
    guard isComplete || verdict == .inconclusive else { return remarks }
    if isComplete && (verdict != .violated || !expectation.isMet) {
      for action in actions where action.coverage.enabled == 0 && !action.isOptional && action.fault == nil {
        let subject = "\(action.name) (guard at \(specification):\(action.line))"
        // The action may only react to a fault that the model excludes.
        remarks.append(
          faults.map { style.dim("never enabled \($0.budget.phrase): \(subject)") }
            ?? style.yellow("never enabled: \(subject)"))
      }
    }
    if statesOutsideConstraint > 0 {
      remarks.append(
        style.dim("within the state constraint, which cut off \(counted(statesOutsideConstraint, "transition"))"))
      let hidden =
        verdict != .holds ? [] : properties.filter { $0.verdict != .leftOut && $0.temporal?.isCut ?? false }
      if !hidden.isEmpty {
        remarks.append(
          style.yellow(
            "behaviours that leave the state constraint were not checked, and could violate "
              + (hidden.count > 2 ? "\(hidden.count) temporal properties" : Self.list(hidden))))
      }
    }
    return remarks
  }

  var allocationNotes: [String] {
    allocations.map { allocation in
      let line = allocation.line.map { " (\(specification):\($0))" } ?? ""
      return "slow: \(allocation.place) allocates memory each time it is evaluated\(line)"
    }
  }

  /// For which constants the verdict is, and the properties by their verdicts.
  ///
  /// - Parameter mayStop: Whether the model does not look for deadlocks.
  func scope(_ style: Style, mayStop: Bool) -> [String] {
    let sizes = constants.isEmpty ? [] : [style.dim("for " + constants.map(\.setting).joined(separator: " "))]
    guard scenario == nil else { return sizes }
    func line(_ title: String, _ isListed: (Property) -> Bool) -> [String] {
      let names = properties.filter { isListed($0) && !(mayStop && $0.kind == .deadlock) }.map {
        $0.kind == .deadlock ? "no deadlock" : $0.name.quoted
      }
      return names.isEmpty ? [] : ["\(title): \(names.joined(separator: ", "))"]
    }
    // The headline has the violation that is shown, and a remark each goal that is missed.
    let shown = violatedProperty?.name
    return sizes + line("holds") { $0.verdict == .holds && $0.kind != .sometimes }
      + line("reached") { $0.verdict == .holds && $0.kind == .sometimes }
      + line("also violated") { $0.verdict == .violated && $0.kind != .sometimes && $0.name != shown }
      + line("not settled") { $0.verdict == .inconclusive } + line("left out") { $0.verdict == .leftOut }
  }

  /// Remarks on temporal properties. Properties with the same remark share a line.
  private func temporalRemarks(_ style: Style) -> [String] {
    var remarks: [(properties: [Property], text: (_ names: String, _ isOne: Bool) -> String)] = []
    func add(_ property: Property, _ isSame: (Property) -> Bool, _ text: @escaping (String, Bool) -> String) {
      if let index = remarks.firstIndex(where: { isSame($0.properties[0]) }) {
        remarks[index].properties.append(property)
      } else {
        remarks.append(([property], text))
      }
    }
    for property in properties {
      guard let temporal = property.temporal else { continue }
      if property.verdict == .leftOut { continue }
      if let obstacle = temporal.obstacle {
        guard verdict != .violated, verdict != .specificationError else { continue }
        add(property, { $0.temporal?.obstacle == obstacle }) { names, isOne in
          style.yellow("\(names) \(isOne ? "was" : "were") not checked: \(obstacle)")
        }
      } else if property.verdict == .inconclusive && temporal.productStates > 0 {
        add(property, { $0.verdict == .inconclusive }) { names, _ in
          style.yellow("no behaviour within the bound violates \(names); behaviours beyond it were not checked")
        }
      } else if temporal.isVacuous {
        add(property, { $0.temporal?.isVacuous ?? false }) { names, isOne in
          style.yellow(
            "\(names) \(isOne ? "holds" : "hold") vacuously: \(isOne ? "its condition is" : "their conditions are") never true"
          )
        }
      } else if property.verdict == .holds, let needs = temporal.needs {
        add(property, { $0.temporal?.needs == needs && !($0.temporal?.isVacuous ?? false) }) { names, isOne in
          style.dim(
            needs.isEmpty
              ? "\(names) \(isOne ? "holds" : "hold") without any fairness"
              : "\(names) \(isOne ? "needs" : "need") \(needs.joined(separator: "; "))")
        }
      }
    }
    return remarks.map { $0.text(Self.list($0.properties), $0.properties.count == 1) }
  }

  /// The fairness assumptions that would exclude the counterexample.
  public func exclusions(_ style: Style) -> [String] {
    guard fault == nil, let property = violatedProperty, let temporal = property.temporal else { return [] }
    if temporal.excludedBy.isEmpty { return [style.dim("not excluded by fairness of any single action")] }
    if temporal.excludedBy.count == 1 { return ["this behaviour is excluded by \(temporal.excludedBy[0])"] }
    return ["this behaviour is excluded by any of"] + temporal.excludedBy.map { "  \($0)" }
  }

  /// A list of names, shortened if it is long.
  private static func list(_ properties: [Property]) -> String {
    let shown = properties.count > 8 ? properties.prefix(6) : properties[...]
    let rest = properties.count - shown.count
    return shown.map { "\"\($0.name)\"" }.joined(separator: ", ") + (rest > 0 ? " and \(rest) others" : "")
  }

  /// The actions with how often each was enabled, taken, and led to a new state.
  public func coverageTable() -> [String] {
    let rows =
      [["action", "enabled", "taken", "to new states"]]
      + actions.map {
        [
          $0.name + ($0.fault.map { " (fault: \($0))" } ?? ""), grouped($0.coverage.enabled),
          grouped($0.coverage.taken),
          spilledBytes > 0 ? "–" : grouped($0.coverage.newStates),
        ]
      }
    return table(rows) + (deadMessages.isEmpty ? [] : ["receipts and losses of dead messages are not counted"])
  }

  private func explain(_ stopReason: StopReason?) -> String {
    switch stopReason {
    case .maxDepth where strategy != .breadthFirst:
      "no paths of more than \(grouped(depth)) states, see --max-depth"
    case .maxDepth: "stopped at the depth given by --max-depth"
    case .maxStates: "stopped at the number of states given by --max-states"
    case .timeout: "stopped by --timeout"
    case .interrupt: "interrupted"
    case .memory: "stopped when the memory was used up (--memory gives more, --spill uses the disk)"
    case .disk: "stopped because the disk failed"
    case .constraint: "nothing was checked, as no initial state is within the state constraint"
    case .lossy, nil: "stopped"
    }
  }
}

extension Loss {
  /// How the expectation was computed, and what it does not cover.
  var remarks: [String] {
    let probability = omissionProbability > 0.99 ? "above 0.99" : significant(omissionProbability)
    let percent = "\(fixed(fill * 100, digits: 1)) % full"
    let formula =
      switch kind {
      case .hashCompaction:
        "lossy: signatures of \(bits) bits, \(percent); a new state compared with c of them is missed with probability "
          + "1 − (1 − 1/(2^\(bits) − 1))^c"
      case .bitstate:
        "lossy: 3 bits a state of \(grouped(bits)), \(percent); a new state is missed with probability fill^3"
      }
    return [
      formula,
      "at least one state was omitted with probability \(probability); what only omitted states "
        + "lead to is not counted",
    ]
  }
}

extension CheckResult: CustomStringConvertible {
  /// The verdict, and the counterexample step by step: what a test prints when it fails.
  public var description: String {
    let report = Report(
      self, specification: "", model: "check", allocations: [],
      expectation: Report.Expectation(outcome: "", mismatches: []), abridgesTraces: true)
    return ([report.headline(.plain), report.counts()] + (report.counterexample?.text(.plain) ?? []))
      .joined(separator: "\n")
  }
}
