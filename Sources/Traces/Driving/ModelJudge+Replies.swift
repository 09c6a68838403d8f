import DistCheckConformance
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime

/// Follows the reply to a requested step. The reply is a refusal, or input for the log mapping, or says that a step was
/// taken.
extension ModelJudge {
  func follow(_ step: Step) throws(Halt) {
    let action = table.action(of: step)!
    asked = step
    comparison.forgetReply()
    try refuseLateSettings()

    if let reason = reply.fields.refused {
      try followRefusal(of: step, action: action, reason: reason)
    } else if let follower {
      try followLines(by: follower, asked: askedStepAndState[action].alternatives)
    } else {
      try followStep(action, named: reply.step(insteadOf: step))
    }

    if mapping == nil {
      coverage.noteFields(of: reply)
      if comparison.hasMapOfStructs { noteLostStruct() }
      omissions.examine(isStep: true, among: tracker.stateCount) { UnsafePointer(tracker.current[$0]) }
    }
    coverage.maxStates = max(coverage.maxStates, tracker.stateCount)
    try requireStateWithinConstraint()
  }

  private func requireStateWithinConstraint() throws(Halt) {
    var isWithin = false
    try evaluate { [self] in
      isWithin = (0..<tracker.stateCount).contains { system.isWithinConstraint(tracker.current[$0]) }
    }
    if !isWithin { throw .outOfBounds("the state is outside the state constraint") }
  }

  /// Notes when a reply omits a struct from a map, although that struct no longer has its initial value. The
  /// implementation may have lost the entry, and the comparison would not notice.
  private func noteLostStruct() {
    guard coverage.unchecked == nil, reply.fields.partial == nil, let state = reply.fields.state else { return }
    var lost: String?
    for index in 0..<tracker.stateCount {
      lost = comparison.lostStruct(in: state, comparedWith: tracker.current[index])
      if lost == nil { return }
    }
    if let lost { coverage.noteLostKey(lost) }
  }

  // MARK: Refusals

  /// A refusal is correct if the step is disabled in some tracked state, and the state has not changed.
  ///
  /// - Parameter reason: The reply's `refused` member.
  private func followRefusal(of step: Step, action: Int, reason: Int) throws(Halt) {
    var disabled = stateAlone
    disabled.fields = [Self.stateField { [table] state in !table.isEnabled(step, in: state) }]
    guard try advance(disabled) else {
      let text = reply.kind(reason) == .boolean ? "" : ": \(reply.string(reason).prefix(300))"
      throw .found(Finding(.refused, "the code refuses \(step.title), which the specification enables\(text)"))
    }
    coverage.actions[action].refused += 1

    if mapping == nil, try !advance(stateAlone) { throw difference(after: "refusing \(step.title)", then: step) }
    let hasInputForMapping = reply.fields.lines != nil || reply.fields.state != nil || reply.fields.other != nil
    if let follower, hasInputForMapping { try followLines(by: follower, asked: [[]]) }
  }

  // MARK: Steps

  /// Usually, one observation checks both the step and the state. Otherwise, or if that observation does not fit, the
  /// step and the state are checked separately, so that a finding can say which of them is wrong.
  ///
  /// - Parameter named: The step that the implementation took instead of the requested step.
  private func followStep(_ action: Int, named: Step?) throws(Halt) {
    let taken = named ?? asked
    let hasResult = try results.expect(taken, asked: asked)
    let isUsual = named == nil && !hasHidden && !hasResult
    if isUsual, try advance(askedStepAndState[action]) { return }

    var stepAlone = Observation()
    stepAlone.alternatives = named == nil ? askedStepAndState[action].alternatives : try patterns(of: taken)
    if hasResult {
      try advance(by: stepAlone, checkingResultOf: taken)
    } else {
      guard try advance(stepAlone) else { throw forbidden(taken, matching: stepAlone) }
    }
    guard try advance(stateAlone) else { throw difference(after: taken.title) }
  }

  private func advance(by stepAlone: Observation, checkingResultOf taken: Step) throws(Halt) {
    var stepAndResult = stepAlone
    stepAndResult.fields = [
      StateField(name: "result", isBefore: false) { [results] question in
        guard case .agreement(let before, let after) = question else { return .text("") }
        return .agrees(results.agrees(before, after))
      }
    ]
    if try advance(stepAndResult) { return }

    // If the step fits by itself, the result is to blame.
    guard try advance(stepAlone) else { throw forbidden(taken, matching: stepAlone) }
    throw results.difference(after: taken, trace: trace(of: 0))
  }

  /// The pattern for a step that the reply names. The reply may omit trailing arguments, which then match any value.
  private func patterns(of taken: Step) throws(Halt) -> [[StepPattern]] {
    guard let action = table.action(of: taken) else {
      throw .malformed("the action \"\(taken.action)\" is not one of \(system.actionNames.joined(separator: ", "))")
    }
    var pattern = StepPattern(action: action)
    pattern.admits = { [arguments = system.actions[action].arguments] state, choice in
      arguments(state, choice.ordinal).starts(with: taken.arguments) { $0.agrees(with: $1) }
    }
    return [[pattern]]
  }
}
