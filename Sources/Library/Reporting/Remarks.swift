import DistCheckKernel

/// The lines below the headline of a report, which say what its verdict covers and what it does not.
struct Remarks {
  private typealias Property = Report.Property

  let report: Report
  let style: Style

  var all: [String] {
    if let scenario = report.scenario, scenario.trace == nil, report.expectation.expectsToHold { return [] }
    // Most models are expected to hold. If such a model does not, the headline already says so, and a remark about the
    // unmet expectation would add nothing.
    let isSaid = report.verdict == .inconclusive || report.expectation.expectsToHold && report.verdict != .holds
    var remarks = isSaid ? [] : report.expectation.mismatches.map { style.red($0) }

    func note(_ text: String) { remarks.append(style.dim(text)) }
    func warn(_ text: String) { remarks.append(style.yellow(text)) }
    func enumerate(_ names: [String], after title: String) {
      if !names.isEmpty { note("\(title): \(names.joined(separator: ", "))") }
    }

    for count in report.faults?.fewest?.dropFirst() ?? [] { remarks.append("or with \(count)") }
    for property in report.properties where property.kind == .sometimes && property.verdict == .violated {
      if property.name == report.violatedProperty?.name { continue }  // The headline already names it.
      remarks.append(style.red("no reachable state satisfies \"\(property.name)\""))
    }
    for property in report.properties where property.verdict == .leftOut {
      guard report.expectation.expectsViolation(of: property.name), report.verdict == .holds else { continue }
      note("\(report.expectation.phrase), but that property was left out")
    }

    remarks += report.notesOnFixedInputs.map(style.dim) + report.facts.links.lines(style)
    if report.scenario != nil {
      return remarks + (report.facts.hiddenInputs.map(\.note) + report.facts.unfinishedWork.notes).map(style.dim)
    }
    remarks += temporalRemarks()
    remarks += report.specificationNotes.map(style.dim)
    if !report.omissions.isEmpty { remarks += (["not modelled:"] + report.omissions.map { "  \($0)" }).map(style.dim) }
    enumerate(report.facts.droppedRequests, after: "late requests dropped where they have no effect")
    enumerate(report.facts.ghosts.filter { !$0.isStored }.map(\.name), after: "ghost fields left out of the search")
    enumerate(report.facts.ghosts.filter(\.isStored).map(\.name), after: "ghost fields stored with each state")
    let someHold = report.properties.contains { $0.verdict == .holds }
    if report.isComplete && report.verdict == .inconclusive && someHold {
      note(report.hasAnyMessages ? "every other property that was checked holds" : "every other property holds")
    }

    if let unfinished = report.unfinished {
      warn("\(unfinished) was still running when the search was stopped, so it was abandoned")
    }
    // A `Sometimes` property that no state satisfies has no trace.
    if report.verdict == .violated, report.counterexample == nil, let violatedProperty = report.violatedProperty,
      violatedProperty.kind != .sometimes
    {
      warn("there was no time left to reconstruct the counterexample")
    }

    if report.verdict == .holds, report.hasSkippedOrders {
      note("capacities were not checked: a step that would overflow a container waits instead")
    }
    if report.verdict == .holds {
      let title = "some branches were not compared with their formulas, because Z3 gave no answer"
      enumerate(report.unvalidatedParts, after: title)
    }
    if report.verdict == .holds && report.facts.hasReducedCalls {
      note("the capacities of methods and services were not checked in the skipped states")
    }
    enumerate(report.facts.mergedSteps, after: "merged into the preceding step")
    enumerate(
      report.facts.coveredFields,
      after: "skipped states that differ only by having fewer late requests or more faults, for")
    enumerate(report.facts.deadFields, after: "dead fields (reset while their values cannot matter)")
    remarks += report.reductionNotes.map { style.dim("--reduce: \($0)") }
    if let loss = report.loss { remarks += loss.remarks.map { style.dim($0) } }

    if report.isComplete && !report.sums.isEmpty {
      note("evaluated twice, in an optimised and an unoptimised build, with the same results")
    }
    if let failure = report.checkpoint?.failure { warn("no checkpoint could be written: \(failure)") }
    if report.isDepthFirst && report.counterexample != nil {
      note("this path was found depth-first, so there may be a shorter one")
    }
    remarks += report.allocationNotes.map(style.dim)

    guard report.isComplete || report.verdict == .inconclusive else { return remarks }
    if report.isComplete && (report.verdict != .violated || !report.expectation.isMet) {
      for action in report.actions where action.coverage.enabled == 0 && !action.isOptional && action.fault == nil {
        let subject = report.subject(of: action)
        // Under a fault budget this is not a warning, because the action may exist only to handle a fault that the
        // budget excludes.
        remarks.append(
          report.faults.map { style.dim("never enabled \($0.budget.phrase): \(subject)") }
            ?? style.yellow("never enabled: \(subject)"))
      }
    }

    guard report.statesOutsideConstraint > 0 else { return remarks }
    note("within the state constraint, which cut off \(counted(report.statesOutsideConstraint, "transition"))")
    let hidden = report.properties.filter { $0.verdict != .leftOut && $0.temporal?.isCut ?? false }
    if report.verdict == .holds && !hidden.isEmpty && report.facts.assumesConstraint {
      let names = hidden.count > 2 ? "\(hidden.count) temporal properties" : Self.list(hidden)
      warn("behaviours that leave the state constraint were not checked, and could violate \(names)")
    }
    return remarks
  }

  func scope(_ traits: ModelTraits?) -> [String] {
    let mayStop = report.ignoresDeadlocks(traits)
    let constants = report.shownConstants(traits).map(\.setting).joined(separator: " ")
    let parts = [constants.isEmpty ? nil : "for \(constants)", report.faultsOfCounterexample].compactMap { $0 }
    let sizes = parts.isEmpty ? [] : [style.dim(parts.joined(separator: ", "))]
    guard report.scenario == nil else { return sizes }

    func line(_ title: String, and others: [String] = [], _ isListed: (Property) -> Bool) -> [String] {
      let listed = report.properties.filter { isListed($0) && !(mayStop && $0.kind == .deadlock) }
      let names =
        listed.map { $0.kind == .deadlock ? ($0.verdict == .leftOut ? "deadlocks" : "no deadlock") : $0.name.quoted }
        + others
      return names.isEmpty ? [] : ["\(title): \(names.joined(separator: ", "))"]
    }

    let unasked = report.verdict == .holds ? report.facts.unselected.map(\.quoted) + (mayStop ? ["deadlocks"] : []) : []
    // The headline already names the violation that is shown, and each missed goal has its own remark.
    let shown = report.violatedProperty?.name
    let unreached = UnreachedAssertions(in: report)
    return sizes + line("holds") { $0.verdict == .holds && $0.kind != .sometimes && !unreached.contains($0) }
      + line("never evaluated (no process reaches the assertion)", unreached.contains)
      + line("reached") { $0.verdict == .holds && $0.kind == .sometimes }
      + line("also violated") { $0.verdict == .violated && $0.kind != .sometimes && $0.name != shown }
      + line("not fully checked") { $0.verdict == .inconclusive }
      + line("left out", and: unasked) { $0.verdict == .leftOut }
  }

  /// Properties with the same remark share a line.
  private func temporalRemarks() -> [String] {
    var remarks: [(properties: [Property], text: (_ names: String, _ isOne: Bool) -> String)] = []
    func add(_ property: Property, _ isSame: (Property) -> Bool, _ text: @escaping (String, Bool) -> String) {
      if let index = remarks.firstIndex(where: { isSame($0.properties[0]) }) {
        remarks[index].properties.append(property)
      } else {
        remarks.append(([property], text))
      }
    }

    for property in report.properties {
      guard let temporal = property.temporal else { continue }
      // The headline already explains this property.
      if property.verdict == .leftOut || property.name == report.shownBeyondConstraint?.name { continue }
      if let obstacle = temporal.obstacle {
        guard report.verdict != .violated, report.verdict != .specificationError else { continue }
        add(property, { $0.temporal?.obstacle == obstacle }) { names, isOne in
          style.yellow("\(names) \(isOne ? "was" : "were") not checked: \(obstacle)")
        }
      } else if property.verdict == .inconclusive && temporal.productStates > 0 {
        if report.stopReason == nil && (report.lacksTest || report.verdict == .specificationError) { continue }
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

  private static func list(_ properties: [Property]) -> String {
    let shown = properties.count > 8 ? properties.prefix(6) : properties[...]
    let rest = properties.count - shown.count
    return shown.map { "\"\($0.name)\"" }.joined(separator: ", ") + (rest > 0 ? " and \(rest) others" : "")
  }
}

extension Loss {
  /// Remarks on how the expected number of omitted states was computed, and on what that number does not cover.
  var remarks: [String] {
    let probability = omissionProbability > 0.99 ? "above 0.99" : significant(omissionProbability)
    let percent = "\(fixed(fill * 100, digits: 1)) % full"
    let formula =
      switch kind {
      case .hashCompaction:
        "lossy: \(bits)-bit signatures, \(percent); a new state that is compared with c signatures is missed "
          + "with probability 1 − (1 − 1/(2^\(bits) − 1))^c"
      case .bitstate:
        "lossy: 3 bits per state in a table of \(grouped(bits)) bits, \(percent); "
          + "a new state is missed with probability fill^3"
      }
    return [
      formula,
      "the probability that at least one state was omitted is \(probability); states that are reachable only through "
        + "omitted states are not counted",
    ]
  }
}
