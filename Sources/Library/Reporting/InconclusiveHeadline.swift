import DistCheckKernel

struct InconclusiveHeadline {
  let report: Report

  var text: String {
    if report.stopReason == .lossy { return nothingWrong }

    if (report.hasAnyMessages || report.shownBeyondConstraint != nil) && report.stopReason == nil {
      return "inconclusive: \(reason)"
    }

    let failure = report.diskFailure.map { " (\($0))" } ?? ""
    let wasNothingExplored = report.stopReason == .constraint
    return "inconclusive: \(reason)\(failure)\(wasNothingExplored ? "" : "; \(nothingWrong)")"
  }

  var reason: String {
    if report.stopReason == nil, let use = report.facts.hiddenInputs.first {
      return "the result can depend on \(use.text)"
    }

    if report.stopReason == nil, let property = report.shownBeyondConstraint { return property.reasonBeyondConstraint }

    return switch (report.isComplete, report.stopReason) {
    case (true, nil) where report.quantities.contains { $0.verdict == .inconclusive }:
      "a quantity could not be fully checked"
    case (_, nil) where report.lacksTest: "a test that the verdict needs cannot run on this system"
    case (_, nil) where report.hasAnyMessages:
      "some properties could not be decided for an unbounded number of messages"
    case (true, nil): "not everything was checked"
    case (true, _): "\(stop) after all states had been explored"
    case (false, _): stop
    }
  }

  private var nothingWrong: String {
    if let suspicion = report.facts.networkSets?.suspicion {
      return "the search has met \(suspicion), but has not yet found a path to confirm it"
    }
    guard let loss = report.loss else { return "no problems found in the explored states" }
    return "no problems found in a lossy search (expected \(significant(loss.expectedOmissions)) states omitted)"
  }

  private var stop: String {
    let isEarly = report.facts.isStoppedForGrowth
    return switch report.stopReason {
    case .maxDepth where isEarly, .maxStates where isEarly: "stopped because a collection keeps growing"
    case .maxDepth where report.strategy != .breadthFirst:
      "paths were limited to \(counted(report.depth, "state")) (raise --max-depth)"
    case .maxDepth: "stopped by --max-depth"
    case .maxStates: "stopped by --max-states"
    case .timeout: "stopped by --timeout"
    case .interrupt: "interrupted"
    case .memory where report.facts.plan.entry(for: .pooledValues) != nil:
      "ran out of memory (raise --memory; with Swift collections, --spill saves only part of it)"
    case .memory where report.hasAnyMessages: "ran out of memory (raise --memory)"
    case .memory: "ran out of memory (raise --memory, or use the disk with --spill)"
    case .disk: "stopped because of a disk error"
    case .constraint: "nothing was checked, as no initial state is within the state constraint"
    case .lossy, nil: "stopped"
    }
  }
}

extension Report {
  package var reasonForNoVerdict: String { InconclusiveHeadline(report: self).reason }

  /// Whether a test that the verdict needs cannot run on this system.
  var lacksTest: Bool { facts.unfinishedWork.contains { $0.reason == .unavailable } }
}
