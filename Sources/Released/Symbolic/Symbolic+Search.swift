import DistCheckKernel
@_exported import DistCheckProofs
import DistCheckSearch

// The modules for proofs and explanations do not import the search module. This module connects them to it.

extension Prover {
  /// Proves the invariants of a system.
  ///
  /// - Parameter isStopped: Polled frequently. Return true to stop the proof.
  public static func prove(
    _ system: TransitionSystem, _ program: ProgramCode, _ options: Options = Options(),
    isStopped: @escaping () -> Bool
  ) throws(Stop) -> Result {
    try prove(system, program, options, search: Checker.search, isStopped: isStopped)
  }
}

extension Explainer {
  /// Whether all properties hold without one condition of a guard; nil if a search within the bounds cannot tell.
  public func holds(without reason: Reason, of action: Int, bounds: Bounds) -> Bool? {
    holds(without: reason, of: action, bounds: bounds, search: Checker.search)
  }
}
