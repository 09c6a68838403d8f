extension TransitionSystem {
  /// One step from any state, be it reachable or not; nil if it is not enabled there.
  public func trace(from state: [UInt64], action: Int, ordinal: Int) -> Trace? {
    var system = self
    system.initialStates = [state]
    let path = Path(initial: 0, choices: [Path.Choice(action: action, ordinal: ordinal)])
    return try? Trace(path, of: system)
  }

  /// Whether some run violates a property; nil where a search of this size does not tell.
  public func isViolated(_ name: String, maxStates: Int, timeout: Duration) -> Bool? {
    var system = self
    system.properties.removeAll { $0.name != name }
    system.mayStop = { _ in true }
    let result = Checker(system, bounds: Bounds(maxStates: maxStates, timeout: timeout)).check()
    if result.properties.contains(where: { $0.name == name && $0.verdict == .violated }) { return true }
    return result.isComplete && result.fault == nil ? false : nil
  }
}
