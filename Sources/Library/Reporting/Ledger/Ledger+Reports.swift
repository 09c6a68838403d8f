import DistCheckKernel

// Closes the ledger entries of a model and its properties, using the report of a search or a simulation.
extension Ledger.Entry {
  /// A property stays open if the model declares it but the report does not mention it.
  ///
  /// - Parameter traits: Nil if the settings of the model are not known.
  package func close(with report: Report, _ traits: ModelTraits?) {
    let selected = traits?.checkedNames ?? []
    for name in report.declaredProperties + selected { part(.property, name) }

    let outcomes = PropertyOutcomes(report: report)
    for property in report.properties {
      if property.kind == .deadlock && report.ignoresDeadlocks(traits) { continue }
      part(property.kind == .deadlock ? .deadlock : .property, property.name).close(as: outcomes.outcome(of: property))
    }
    for quantity in report.quantities {
      part(.property, quantity.name).close(as: outcomes.outcome(of: quantity))
    }
    for name in report.facts.unselected {
      let isDroppedByStart = report.facts.start != nil && (selected.isEmpty || selected.contains(name))
      part(.property, name).close(as: .skipped(isDroppedByStart ? .startsLater : .notSelected))
    }

    for unfinished in report.facts.unfinishedWork {
      let costsVerdict = report.verdict == .inconclusive && unfinished.withdrawsVerdict
      part(.task, unfinished.work.title).close(as: .partlyChecked(costsVerdict ? .stopped : .sideWork))
    }

    // The report of a scenario has no quantities.
    if report.scenario != nil { skipOpenParts(.scenario) }
    close(as: outcome(of: report))
  }

  private func outcome(of report: Report) -> Ledger.Outcome {
    let status = Status(of: report)
    switch report.verdict {
    case .inconclusive: return .partlyChecked(.stopped)
    case .violated, .specificationError: return .violated(status)
    case .holds where report.isOpen:
      // An option has skipped the property that the model is expected to violate.
      let expected = parts.first { report.expectation.expectsViolation(of: $0.name) }
      return .partlyChecked(expected?.outcome.skipReason ?? (report.hasAnyMessages ? .anyMessages : .safetyOnly))
    case .holds: return Ledger.Outcome(status)
    }
  }

  /// Random walks prove nothing. Here "checked" means that all the walks that were asked for were made.
  package func close(with report: SimulationReport) {
    let status = Status(of: report)
    let hasFinding = report.verdict == .violated || report.verdict == .specificationError
    let undecided: Ledger.Outcome = hasFinding ? .partlyChecked(.endedByViolation) : Ledger.Outcome(status)

    for property in report.properties {
      let entry = part(property.kind == .deadlock ? .deadlock : .property, property.name)
      if property.verdict == .violated {
        entry.close(as: .violated(status))
      } else if property.kind == .temporal && !report.checksLiveness || property.kind == .possible, status == .success {
        entry.close(as: hasFinding ? undecided : .skipped(.safetyOnly))
      } else {
        entry.close(as: property.verdict == .holds ? .checked : undecided)
      }
    }
    close(as: hasFinding ? .violated(status) : undecided)
  }
}

private struct PropertyOutcomes {
  let report: Report

  func outcome(of property: Report.Property) -> Ledger.Outcome {
    switch property.verdict {
    case .holds where report.scenario != nil: .partlyChecked(.scenario)
    case .holds: UnreachedAssertions(in: report).contains(property) ? .neverEvaluated(.notReached) : .checked
    case .violated: .violated(Status(of: report))
    case .inconclusive: .partlyChecked(reasonForEnding)
    case .leftOut where report.scenario != nil: .skipped(.scenario)
    case .leftOut where report.hasAnyMessages: .skipped(.anyMessages)
    case .leftOut: .skipped(property.kind == .sometimes ? .fewestFaults : .safetyOnly)
    }
  }

  func outcome(of quantity: Quantity) -> Ledger.Outcome {
    if report.fault != nil { return .partlyChecked(.endedByViolation) }

    return switch quantity.verdict {
    case .holds: .checked
    case .violated: .violated(Status(of: report))
    case .inconclusive: .partlyChecked(reasonForEnding)
    case .leftOut where report.hasAnyMessages: .skipped(.anyMessages)
    case .leftOut: .skipped(report.verdict == .holds ? .safetyOnly : reasonForEnding)
    }
  }

  private var reasonForEnding: Ledger.Reason {
    report.verdict == .violated || report.verdict == .specificationError ? .endedByViolation : .stopped
  }
}
