extension Solver {
  /// The long-run ratio of two rewards: how much of the first a run earns for each unit of the second. If runs differ,
  /// the result is the expected ratio.
  ///
  /// - Parameter per: The denominator. The default is the number of steps or, in continuous time, the elapsed time.
  package func average(of rewards: Rewards, per: Rewards? = nil, _ optimum: Optimum) throws(Refusal) -> Enclosure {
    let per = per ?? Rewards(NumberTable.one, in: model)
    let attractors = attractors
    var isStart = [Bool](repeating: false, count: model.stateCount)
    for start in starts { isStart[start] = true }
    let isReached = model.reachable(from: isStart)
    let isIdle = attractors.canAvoid(isReached.map { !$0 }, by: per.isZero).contains
    guard !isIdle.contains(true), !per.hasLosses else { throw .undefinedRatio }

    let components = EndComponents(attractors) { isReached[Int(attractors.owners[$0])] }
    let inside = model.restricted { components.isInside[$0] }
    let members = components.members
    let origins = components.isInside.indices.filter { components.isInside[$0] }
    var places = [Int32](repeating: -1, count: model.stateCount)
    for component in 0..<components.count {
      for (place, state) in members[component].enumerated() { places[Int(state)] = Int32(place) }
    }

    return try bySign(rewards, optimum) { rewards, optimum in
      let isFree = attractors.canAvoid(isReached.map { !$0 }) { components.isInside[$0] && rewards.isZero($0) }.contains
      var budget = Budget(effort.exactWork, effort)
      let gains = (0..<components.count).map { component in
        if optimum == .least && members[component].contains(where: { isFree[Int($0)] }) { return Enclosure(0) }
        return Gain(
          members: members[component], places: places, model: inside, origins: origins, earned: rewards, per: per
        )
        .solve(optimum, effort, exact: &budget)
      }
      return Solution(value: mixture(of: gains, components, isReached, optimum), start: starts[0], scheduler: [])
    }.value
  }

  /// The optimal expected gain, where each run gets the gain of the end component that it ends up in.
  private func mixture(of gains: [Enclosure], _ components: EndComponents, _ isReached: [Bool], _ optimum: Optimum)
    -> Enclosure
  {
    if gains.count == 1 { return gains[0] }
    func value(_ gains: [Rational]) -> Enclosure {
      let problem = PathProblem(
        model, nil, known: { isReached[$0] ? nil : PathProblem.zero }, collapsing: components, staying: gains)
      return solve(problem, optimum, ceiling: gains.max()!.bounds.upper).value
    }
    if gains.allSatisfy({ $0.exact != nil }) { return value(gains.map { $0.exact! }) }
    let lower = value(gains.map { Rational(exactly: $0.lower) }).lower
    if gains.contains(where: { $0.upper == .infinity }) { return Enclosure(lower: lower, upper: .infinity) }
    return Enclosure(lower: lower, upper: value(gains.map { Rational(exactly: $0.upper) }).upper)
  }
}
