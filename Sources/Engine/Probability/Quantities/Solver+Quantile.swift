extension Solver {
  /// The least number of steps within which the goal is reached with a probability of at least `level`.
  ///
  /// - Parameter counted: The choices that count as steps, or nil for all choices.
  package func quantile(_ level: Rational, ofChoices counted: Rewards?, to goal: [Bool], _ optimum: Optimum)
    -> Enclosure
  {
    let likeliest = optimum.opposite
    let ever = probability(of: goal, likeliest).value
    if ever.isBelow(level) { return .infinite }

    // If `level` equals the probability of ever reaching the goal, it is attained within `stateCount` steps or never.
    // This does not hold for the minimum over schedulers, because a scheduler with a higher final probability can be
    // slower.
    let isDecidedSoon = ever.exact == level && (model.isChain || likeliest == .greatest)
    let most = isDecidedSoon ? model.stateCount : 1 << 24

    var limit: Int = counted == nil ? most : min(8, most)
    var found: [Enclosure] = []
    while true {
      if let counted {
        guard let more = distribution(ofChoices: counted, to: goal, upTo: limit, likeliest) else { break }
        found = more
      } else {
        // Stop once the bounds can no longer distinguish the probability from its limit.
        found = distribution(ofStepsTo: goal, upTo: limit, likeliest) {
          $0.isAtLeast(level) || $0.exact == nil && $0.upper >= ever.lower && !$0.isBelow(level)
        }
      }
      if counted == nil || limit == most || effort.isStopped()
        || !found[limit].isBelow(level) && found[limit].upper >= ever.lower
        || found[limit].isAtLeast(level)
      {
        break
      }
      limit = min(2 * limit, most)
    }

    let first = found.firstIndex { !$0.isBelow(level) } ?? found.count
    guard let last = found.firstIndex(where: { $0.isAtLeast(level) }) else {
      return first > most && isDecidedSoon ? .infinite : Enclosure(lower: Double(first), upper: .infinity)
    }
    return first == last ? Enclosure(Rational(first)) : Enclosure(lower: Double(first), upper: Double(last))
  }

  /// The least time within which the goal is reached with a probability of at least `level`, found by bisection.
  package func quantile(_ level: Rational, ofTimeTo goal: [Bool], _ optimum: Optimum) throws(Refusal) -> Enclosure {
    var solver = self
    solver.effort.precision /= 1024
    let distribution = try solver.distribution(ofTimeTo: goal, optimum.opposite)
    func chance(_ time: Double) -> Enclosure { distribution(Rational(exactly: time)) }

    if chance(0).isAtLeast(level) { return Enclosure(0) }
    let ever = probability(of: goal, optimum.opposite).value
    if ever.isBelow(level) || ever.exact == level { return .infinite }

    // Start at the shortest mean time spent in a state.
    var lower = 0.0
    var upper = 1 / model.numbers.approximate.max()!.binade
    while case let found = chance(upper), !found.isAtLeast(level) {
      if found.isBelow(level) { lower = upper }
      if effort.isStopped() || upper > 0x1p900 || found.upper >= ever.lower && !found.isBelow(level) {
        return Enclosure(lower: lower, upper: .infinity)
      }
      upper *= 2
    }

    // If the midpoint is too close to the quantile to tell which side it is on, try the quarter points.
    search: while upper - lower > effort.precision * lower && !effort.isStopped() {
      for share in [0.5, 0.25, 0.75] {
        let middle = lower + share * (upper - lower)
        let found = chance(middle)
        if found.isAtLeast(level) { upper = middle } else if found.isBelow(level) { lower = middle } else { continue }
        continue search
      }
      break
    }
    return Enclosure(lower: lower, upper: upper)
  }
}
