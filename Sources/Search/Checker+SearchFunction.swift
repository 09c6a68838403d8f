import DistCheckCore

extension Checker {
  /// The `SearchFunction` that other modules are given.
  package static func search(_ system: TransitionSystem, _ bounds: Bounds, threads: Int?) -> CheckResult {
    Checker(system, bounds: bounds, options: SearchOptions(threads: threads)).check()
  }
}

extension TransitionSystem {
  /// Whether some run violates a property; nil where a search of this size does not tell.
  public func isViolated(_ name: String, maxStates: Int, timeout: Duration) -> Bool? {
    isViolated(name, maxStates: maxStates, timeout: timeout, search: Checker.search)
  }
}
