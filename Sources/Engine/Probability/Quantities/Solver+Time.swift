// Time-bounded questions about a continuous-time Markov chain.
extension Solver {
  package func probability(of goal: [Bool], within time: Rational, _ optimum: Optimum) throws(Refusal) -> Enclosure {
    try distribution(ofTimeTo: goal, optimum)(time)
  }

  /// The probability of reaching the goal as a function of time. Calls of that function share their work.
  package func distribution(ofTimeTo goal: [Bool], _ optimum: Optimum) throws(Refusal) -> (Rational) -> Enclosure {
    guard model.isChain else { throw .choicesInContinuousTime }

    let isPossible = attractors.canReach(goal).contains
    let isOver = goal.indices.map { goal[$0] || !isPossible[$0] }
    let analysis = TransientAnalysis(model, starts: starts, values: goal.map { $0 ? 1 : 0 }, effort) { isOver[$0] }
    func within(_ time: Rational) -> Enclosure {
      optimum.best(
        of: starts.map { isOver[$0] || time.isZero ? Enclosure(goal[$0] ? 1 : 0) : analysis.value(from: $0, at: time) }
      ).value
    }
    if analysis.isSmall { return within }

    var ever: Enclosure?
    return { time in
      // Try much shorter times first. If the probability has already converged by then, the full time need not be
      // solved.
      var shorter = Double(Self.manySteps) / model.numbers.approximate.max()!
      while 16 * shorter < time.bounds.lower {
        let early = within(Rational(exactly: shorter))
        let limit = ever ?? probability(of: goal, optimum).value
        let found = Enclosure(lower: early.lower, upper: limit.upper).refined {
          Enclosure(lower: limit.complement.lower, upper: early.complement.upper)
        }
        if found.isNarrow(2 * effort.precision) || effort.isStopped() { return found }
        shorter *= 16
        ever = limit
      }
      return within(time)
    }
  }

  package func expected(_ rewards: Rewards, at time: Rational, _ optimum: Optimum) throws(Refusal) -> Enclosure {
    try transient(rewards, time, optimum, accumulates: false)
  }

  package func expected(_ rewards: Rewards, until time: Rational, _ optimum: Optimum) throws(Refusal) -> Enclosure {
    try transient(rewards, time, optimum, accumulates: true)
  }

  private func transient(_ rewards: Rewards, _ time: Rational, _ optimum: Optimum, accumulates: Bool) throws(Refusal)
    -> Enclosure
  {
    try bySign(rewards, optimum) { rewards, optimum throws(Refusal) in
      if time.isZero {
        let value = optimum.best(of: starts.map { Enclosure(accumulates ? 0 : rewards[$0]) }).value
        return Solution(value: value, start: starts[0], scheduler: [])
      }

      guard model.isChain else { throw .choicesInContinuousTime }
      let values = rewards.indices.indices.map(rewards.approximate)
      if values.allSatisfy({ $0 == 0 }) { return Solution(value: Enclosure(0), start: starts[0], scheduler: []) }
      let analysis = TransientAnalysis(model, starts: starts, values: values, effort) { _ in false }
      let isTruth = rewards.values.allSatisfy { $0 == 0 || $0 == 1 }
      let found = starts.map {
        accumulates ? analysis.sum(from: $0, until: time) : analysis.value(from: $0, at: time, isProbability: isTruth)
      }
      return Solution(value: optimum.best(of: found).value, start: starts[0], scheduler: [])
    }.value
  }
}
