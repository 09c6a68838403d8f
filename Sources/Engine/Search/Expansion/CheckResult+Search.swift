import DistCheckKernel
import DistCheckRuntime

extension CheckResult {
  /// A search without a single state has shown nothing.
  mutating func noteWhetherAnythingWasChecked() {
    guard isComplete || stopReason == .lossy, distinctStates == 0 else { return }
    isComplete = false
    stopReason = .constraint
  }

  /// Keeps the verdicts of findings whose paths could not be read back from disk.
  mutating func noteNoTraces(_ failure: FileError, _ findings: Findings) {
    diskFailure = failure
    stopReason = .disk
    isComplete = false
    fault = nil
    verdict = .inconclusive
    for property in properties.indices {
      properties[property].trace = nil
      properties[property].verdict = .inconclusive
      let isFound =
        property < findings.properties.count ? findings.properties[property] != nil : findings.deadlock != nil
      guard isFound else { continue }
      properties[property].verdict = properties[property].kind == .sometimes ? .holds : .violated
      if properties[property].kind != .sometimes { verdict = .violated }
    }
  }

  /// The result of a specification that fails without a search, or whose search counts for nothing.
  init(_ system: TransitionSystem, failing fault: Fault) {
    self.init(system, system.actions.map { _ in ActionCoverage() })
    verdict = .specificationError
    self.fault = fault
  }

  /// The search could not even begin.
  init(_ system: TransitionSystem, stoppedBy reason: StopReason, _ failure: FileError? = nil) {
    self.init(system, system.actions.map { _ in ActionCoverage() })
    stopReason = reason
    diskFailure = failure
  }
}
