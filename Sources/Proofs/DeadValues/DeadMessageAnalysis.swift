import DistCheckCore

/// Finds out which messages are dead in which states: they can be received, that changes nothing, and no steps lead to a state
/// where it is otherwise. Stale terms and answered requests are such messages.
///
/// The state without the message is a successor of the one with it, and can take all of its other steps. So a search misses
/// nothing if it receives the message at once. (Confluent silent steps: Groote and van de Pol, "State Space Reduction Using
/// Partial τ-Confluence", 2000.)
enum DeadMessageAnalysis {
  private static let mostSteps = 50_000_000

  /// - Returns: Nil if it is given up.
  static func liveMessages(
    _ isIdle: Circuit.Literal, _ system: SystemCircuit, _ bounds: GateBounds, isStopped: () -> Bool
  ) -> DecisionDiagrams.Diagram? {
    let diagrams = bounds.diagrams
    let limit = diagrams.steps + mostSteps
    func isExhausted() -> Bool { diagrams.steps > limit || diagrams.isFull || isStopped() }
    let matters = bounds.projection(of: bounds.truth(of: !isIdle), onto: diagrams.variables(Set(system.places.keys)))
    let isTaken = system.steps.map { bounds.truth(of: $0.isEnabled) }
    let live = system.closure(of: matters, by: isTaken, bounds, givesUp: isExhausted)
    return isExhausted() || diagrams.parts(of: live).count > SystemCircuit.mostTests ? nil : live
  }
}
