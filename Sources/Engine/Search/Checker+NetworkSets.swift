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

  /// The same search without symmetry and quantities. Nil unless that would let it use network sets.
  private var freedForNetworkSets: Checker? {
    guard plan.reason(against: .networkSets) != nil else { return nil }
    var checker = self
    checker.system.isSymmetric = false
    if plan.isOn(.quantities) { checker.options.checksLiveness = false }
    return checker.plan.isOn(.networkSets) ? checker : nil
  }

  package var mayFinishWithNetworkSets: Bool { freedForNetworkSets != nil }

  /// Returns nil if network sets cannot be used, or give up.
  package func tryNetworkSets(within time: Duration) -> NetworkSetTrial? {
    guard let checker = freedForNetworkSets else { return nil }
    let searched = AbstractionStack(of: checker.plan.restricting(checker.system)).searched
    var options = options.networkSets
    options.depthPass = .never
    var trialChecker = checker
    trialChecker.system = searched
    let liveness = checker.plan.isOn(.temporalProperties) ? Liveness(trialChecker.setup) : nil
    let conditions = FairnessConditions(searched)

    let start = ContinuousClock.now
    return SideBudget.current.run(.size, atMost: time, fraction: 0.75) { limit in
      let made = try? NetworkSetSearch(
        searched, options, bounds.extent, limit.control, maxBytes: bounds.memory, reachedGoals: [], needsPaths: false,
        fairness: liveness.map { _ in conditions.condition(of:_:in:) })
      guard let search = made else { return nil }
      let status: NetworkSetSearch.Status = holdingTrapMessages {
        while search.status == .running && !limit.isReached { search.advance() }
        guard search.status == .finished && search.isComplete else { return search.status }
        do throws(SetHalt) {
          let round = SetLivenessRound(searched, liveness, conditions, options)
          try round.run(on: search, maxWork: .max) { _ in }
          return .finished
        } catch {
          return if case .aborted(let status) = error { status } else { .stopped }
        }
      } isReported: { _ in
        false
      }
      if case .givenUp = status { return nil }

      var trial = NetworkSetTrial(
        dropsSymmetry: system.isSymmetric, checksSafetyOnly: plan.isOn(.quantities))
      trial.isFinished = status == .finished && !search.isCut
      trial.states = Int(clamping: search.stateCount)
      trial.time = .now - start
      return trial
    }
  }
}
