extension TransitionSystem {
  /// One step from any state, be it reachable or not; nil if it is not enabled there.
  public func trace(from state: [UInt64], action: Int, ordinal: Int) -> Trace? {
    var system = self
    system.initialStates = [state]
    let path = Path(initial: 0, choices: [Path.Choice(action: action, ordinal: ordinal)])
    return try? Trace(path, of: system)
  }
}
