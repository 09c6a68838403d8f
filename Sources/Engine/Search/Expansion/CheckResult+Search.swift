import DistCheckKernel
import DistCheckRuntime

extension CheckResult {
  /// A search that stored no states has checked nothing, so its result is marked as incomplete.
  mutating func noteWhetherAnythingWasChecked() {
    guard isComplete || stopReason == .lossy, distinctStates == 0 else { return }
    isComplete = false
    stopReason = .constraint
  }

  /// Reports the verdicts without traces, because the states on their paths could not be read from disk.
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

  init(_ system: TransitionSystem, failing fault: Fault) {
    self.init(system, system.actions.map { _ in ActionCoverage() })
    verdict = .specificationError
    self.fault = fault
  }

  init(_ system: TransitionSystem, stoppedBy reason: StopReason, _ failure: FileError? = nil) {
    self.init(system, system.actions.map { _ in ActionCoverage() })
    stopReason = reason
    diskFailure = failure
  }
}
