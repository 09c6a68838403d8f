import DistCheckCore
import DistCheckStateSpace

extension Checker {
  /// Explores all states and says what can become of them.
  ///
  /// - Parameter names: The properties that are goals: `sometimes`, and `temporal` ones that say that something comes true. Where
  ///   there are none, all of them; but the latter are then no outcomes that others could take the place of.
  /// - Throws: `OutcomesFailure`.
  public func outcomes(of names: [String], isStopped: () -> Bool) throws(OutcomesFailure) -> Outcomes {
    let analysis = OutcomeAnalysis(system, bounds: bounds) { system in
      var checker = self
      checker.system = system
      return checker.check()
    }
    return try analysis.outcomes(of: names, isStopped: isStopped)
  }
}
