import DistCheckConformance
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime

/// Describes why a run has failed, with the trace that led there.
extension ModelJudge {
  private static let maxComparedStates: Int = 1000
  private static let maxReportedDifferences: Int = 20
  private static let maxPathsInMessage: Int = 3

  /// The finding for a reply that matches no tracked state. It shows the state with the fewest differences.
  ///
  /// - Parameter step: A refused step to append to the trace.
  func difference(after title: String, then step: Step? = nil) -> Halt {
    let compared = 0..<min(Self.maxComparedStates, tracker.stateCount)
    let differencesByState = compared.map { comparison.differences(in: tracker.current[$0]) }
    let nearest = compared.min { differencesByState[$0].count < differencesByState[$1].count }!
    let differences = differencesByState[nearest]

    let paths = differences.prefix(Self.maxPathsInMessage).map(\.path).joined(separator: ", ")
    let ellipsis = differences.count > Self.maxPathsInMessage ? ", …" : ""
    var finding = Finding(.difference, "the code differs after \(title) in \(paths)\(ellipsis)")
    finding.differences = Array(differences.prefix(Self.maxReportedDifferences))
    finding.trace = trace(of: nearest, then: step)
    finding.details = hints(forNearestState: nearest)
    return .found(finding)
  }

  private func hints(forNearestState nearest: Int) -> [String] {
    var hints: [String] = []
    if tracker.stateCount > 1 {
      hints.append("this is the closest of \(grouped(tracker.stateCount)) possible states")
    }
    // If the reply agrees as it was written, only an omitted key can have caused the difference.
    if let state = reply.fields.state,
      system.shownValue(of: tracker.current.state(nearest)).agrees(with: reply.json(state))
    {
      hints.append(
        "that key is missing from the reply; if the driver omits keys on purpose, add \"partial\": true to the reply")
    }
    if hasHidden {
      hints.append(
        "no sequence of up to \(counted(tracker.options.hidden.limit, "hidden step")) explains the difference")
    }
    return hints
  }

  /// The finding for a step that the implementation took, although no tracked state enables it.
  func forbidden(_ taken: Step, matching observation: Observation) -> Halt {
    var finding = Finding(.forbidden, "the code takes \(taken.title), which the specification does not enable")
    finding.trace = trace(of: 0, then: taken)
    let rejection = VerificationReport.Rejection(
      tracker.explain(observation), hints: [], place: .init(file: "", line: 0, text: ""), actor: nil
    ) { ("", $0) }
    finding.details = rejection.candidates.first?.guardLines { "step \($0.line)" } ?? []
    return .found(finding)
  }

  func violation(ofProperty property: Int) -> Halt {
    var finding = Finding(violating: system.properties[property].name)
    finding.trace = trace(of: 0)
    finding.details = ["the specification allows these steps, so the model violates the property too"]
    return .found(finding)
  }

  // MARK: Traces

  /// If a step is given, the tracker takes it, so that the trace can show its effect. A disabled step is only appended.
  func trace(then step: Step?) -> Report.Trace? {
    guard let step else { return trace(of: 0) }
    asked = step
    var stepAlone = Observation()
    stepAlone.alternatives = askedStepAndState[table.action(of: step)!].alternatives
    let isRejected = track(stepAlone) == .rejected
    return trace(of: 0, then: isRejected ? step : nil)
  }

  /// The trace to the tracked state with this index, with the driver's notes. `step` is appended without any effect.
  func trace(of index: Int, then step: Step? = nil) -> Report.Trace? {
    guard var trace = unlessFailing({ [tracker] in tracker.trace(of: index) }) else { return nil }
    if let step { trace.append(step) }

    var notesByStep: [[String]] = tracker.lines(to: index).map { line in
      guard let line else { return [] }
      return notes[line] ?? []
    }
    if step != nil { notesByStep.append(reply.notes) }
    return Report.Trace(trace, notes: notesByStep)
  }
}
