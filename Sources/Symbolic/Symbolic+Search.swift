import DistCheckCore
@_exported import DistCheckProofs
import DistCheckSearch

// DistCheckProofs does not import the search. This module imports both, and joins them.

extension Prover {
  /// Proves the invariants of a system.
  ///
  /// - Parameter isStopped: Asked all the time.
  public static func prove(
    _ system: TransitionSystem, _ program: ProgramCode, _ options: Options = Options(),
    isStopped: @escaping () -> Bool
  ) throws(Stop) -> Result {
    try prove(system, program, options, search: Checker.search, isStopped: isStopped)
  }
}

extension Explainer {
  /// Whether everything still holds when a condition of a guard is left out; nil where a search of this size does not tell.
  public func holds(without reason: Reason, of action: Int, bounds: Bounds) -> Bool? {
    holds(without: reason, of: action, bounds: bounds, search: Checker.search)
  }
}
