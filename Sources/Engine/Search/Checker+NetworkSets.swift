import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

extension Checker {
  /// How far network sets get in a short time, if the search goes without the features that have kept it explicit.
  package struct NetworkSetTrial {
    package let dropsSymmetry: Bool
    package let checksSafetyOnly: Bool
    package fileprivate(set) var isFinished: Bool = false
    package fileprivate(set) var states: Int = 0
    package fileprivate(set) var time: Duration = .zero
  }

  /// The same search without symmetry and temporal properties. Nil unless that would let it use network sets.
  private var freedForNetworkSets: Checker? {
    guard plan.reason(against: .networkSets) != nil else { return nil }
    var checker = self
    checker.system.isSymmetric = false
    checker.options.checksLiveness = false
    return checker.plan.isOn(.networkSets) ? checker : nil
  }

  package var mayFinishWithNetworkSets: Bool { freedForNetworkSets != nil }

  /// Returns nil if network sets cannot be used, or give up.
  package func tryNetworkSets(within time: Duration) -> NetworkSetTrial? {
    guard let checker = freedForNetworkSets else { return nil }
    let searched = AbstractionStack(of: checker.plan.restricting(checker.system)).searched
    var options = options.networkSets
    options.exactDepthLimit = 0

    let start = ContinuousClock.now
    return SideBudget.current.run(.size, atMost: time, fraction: 0.75) { limit in
      let made = try? NetworkSetSearch(
        searched, options, bounds.extent, limit.control, maxBytes: bounds.memory, reachedGoals: [], needsPaths: false)
      guard let search = made else { return nil }
      holdingTrapMessages {
        while search.status == .running && !limit.isReached { search.advance() }
      } isReported: { _ in
        false
      }
      if case .givenUp = search.status { return nil }

      var trial = NetworkSetTrial(
        dropsSymmetry: system.isSymmetric, checksSafetyOnly: plan.isOn(.temporalProperties) || plan.isOn(.quantities))
      trial.isFinished = search.status == .finished && !search.isCut
      trial.states = Int(clamping: search.stateCount)
      trial.time = .now - start
      return trial
    }
  }
}
