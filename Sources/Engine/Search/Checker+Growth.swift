import DistCheckKernel
import DistCheckStateSpace

extension Checker {
  /// The state limit that applies if a collection seems to grow without bound. It is high enough to give the search
  /// time to find a counterexample.
  private static let statesDespiteGrowth: Int = 200_000

  /// Runs a search. If a collection seems to grow without bound and the user has set no limit, the search stops early.
  /// If the search is incomplete and has no verdict, its result includes a remark that names the growing collection.
  func limitingGrowth<Failure>(_ search: (Checker) throws(Failure) -> CheckResult) throws(Failure) -> CheckResult {
    guard system.hasPooledValues, let growth = GrowthProbe.run(on: system) else { return try search(self) }

    var checker = self
    var remark = growth.remark
    // The ranks of a distributed search must all have the same bounds.
    let stopsEarly = world == nil && bounds.extent.isUnbounded && bounds.timeout == nil
    if stopsEarly {
      checker.bounds.extent = SearchExtent(maxDepth: growth.safeDepth, maxStates: Self.statesDespiteGrowth)
      remark = "the search has stopped early (set --max-states to go further), because \(remark)"
    }

    var result = try search(checker)
    if result.verdict == .inconclusive && !result.isComplete {
      result.remarks.append((system.actions[growth.action].location, remark))
      result.facts.growingField = growth.field
      result.facts.isStoppedForGrowth = stopsEarly
    }
    return result
  }
}
