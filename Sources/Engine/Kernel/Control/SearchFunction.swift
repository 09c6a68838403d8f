/// A breadth-first search, for modules that do not import the one that implements it.
///
/// `threads` is nil for one thread on each processor.
package typealias SearchFunction = (TransitionSystem, Bounds, _ threads: Int?) -> CheckResult

extension TransitionSystem {
  /// Whether some execution violates a property, or nil if a search within these bounds is inconclusive.
  package func isViolated(_ name: String, maxStates: Int, timeout: Duration, search: SearchFunction) -> Bool? {
    var system = self
    system.properties.removeAll { $0.name != name }
    system.mayStop = { _ in true }
    let result = search(system, Bounds(maxStates: maxStates, timeout: timeout), nil)
    if result.properties.contains(where: { $0.name == name && $0.verdict == .violated }) { return true }
    return result.isComplete && result.fault == nil ? false : nil
  }
}
