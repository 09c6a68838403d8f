/// Turns a continuous-time Markov chain into a discrete-time one whose steps occur at the same rate in all states
/// (Jensen 1953).
///
/// The number of steps up to a given time has a Poisson distribution. Its weights are `WideDouble`s, so the left tail
/// need not be truncated. The truncated right tail is bounded by a geometric series.
struct Uniformisation {
  private let model: MarkovModel
  /// For the index of each rate, the probability of a step with that rate.
  private let probabilities: [Double]
  /// For each state, the probability that a step stays in it. The entry is negative for an absorbing state.
  private let staying: [Double]
  let rate: Double
  /// A bound on the error of one step, as a number of floating-point rounding steps.
  private let roundings: Int

  init(_ model: MarkovModel, isAbsorbing: (Int) -> Bool) {
    var incoming = [Int32](repeating: 0, count: model.stateCount)
    let totals = (0..<model.stateCount).map { state -> Double in
      guard !isAbsorbing(state) else { return -1 }
      var total = 0.0
      for index in model.edgeIndices(from: state) where model.target(ofEdge: index) != state {
        total += model.numbers.approximate[Int(model.branches[index].weight)]
        incoming[model.target(ofEdge: index)] += 1
      }
      return total
    }

    // With a margin of 1/32, the subtraction below loses at most 5 bits.
    let rate = max(totals.max()! * 1.03125, 0x1p-200)
    roundings = 34 * (model.widestChoice + NumberTable.roundings + 2) + Int(incoming.max()!)
    self.model = model
    self.rate = rate
    probabilities = model.numbers.approximate.map { $0 / rate }
    staying = totals.map { $0 < 0 ? -1 : 1 - $0 / rate }
  }

  /// The expected value of the state at a time, or its integral up to that time.
  ///
  /// - Parameter values: The value of each state. No value may be negative.
  func expected(_ values: [Double], from start: Int, time: Rational, accumulates: Bool, _ effort: Effort) -> Enclosure {
    let mean = rate * time.bounds.upper
    let ceiling = Rounding(count: 8).up(values.max()! * (accumulates ? time.bounds.upper : 1))
    var shares = [Double](repeating: 0, count: values.count)
    var budget = Budget(.max, effort)
    var next = shares
    var reached = start + 1
    shares[start] = 1

    // `weight` is the Poisson weight of this number of steps, and `weights` is the sum so far. Both omit the factor
    // e^−mean.
    var steps = 0
    var weight = WideDouble(1)
    var weights = WideDouble.zero
    var sum = WideDouble.zero
    var earlier = 0.0
    while true {
      let (value, further) = step(&shares, into: &next, among: reached, values)
      weights = weights + weight
      sum = sum + weight * WideDouble(accumulates ? earlier / rate : value)
      earlier += value

      let ratio = (mean / Double(steps + 1)).nextUp
      if ratio < 1 {
        // `tail` bounds the fraction of the total Poisson weight that belongs to this and all later steps. It also
        // bounds their fraction of the mean.
        let rounding = Rounding(count: (steps + 1) * (roundings + 16) + values.count)
        let tail = rounding.up((weight / weights).rounded / (1 - ratio).nextDown)
        let value = (sum / weights).rounded
        let found = Enclosure(
          lower: rounding.down(value / (1 + tail)), upper: min(ceiling, rounding.up(value + tail * ceiling)))
        if tail * ceiling <= effort.precision / 4 * found.lower || tail < 0x1p-800 || effort.isStopped() {
          return found
        }
      }

      guard (try? budget.spend(4 * reached + 100)) != nil else { return Enclosure(lower: 0, upper: ceiling) }
      swap(&shares, &next)
      steps += 1
      reached = further
      weight = weight * WideDouble(mean / Double(steps))
    }
  }

  /// Advances a distribution by one step, and resets `shares` to zero. States are numbered breadth-first, so the early
  /// steps only touch the first states.
  ///
  /// - Returns: The expected value before the step, and the number of leading states that the distribution covers after
  ///   it.
  private func step(_ shares: inout [Double], into next: inout [Double], among count: Int, _ values: [Double])
    -> (value: Double, reached: Int)
  {
    assert(count <= model.stateCount)
    let firstBranches = model.firstBranches.span
    let branches = model.branches.span
    let probabilities = probabilities.span
    var value = 0.0
    var last = count - 1

    next.withUnsafeMutableBufferPointer { next in
      for state in 0..<count {
        let share = shares[state]
        shares[state] = 0
        // Skip negligible probabilities. They are far below `Rounding.tiny`, and multiplying them is slow.
        guard share > 0x1p-1000 else { continue }
        value += share * values[state]
        next[state] += share * abs(staying[state])
        guard staying[state] >= 0 else { continue }
        for index in Int(firstBranches[unchecked: state])..<Int(firstBranches[unchecked: state &+ 1]) {
          let target = Int(branches[unchecked: index].target)
          if target != state {
            next[target] += share * probabilities[unchecked: Int(branches[unchecked: index].weight)]
          }
          last = max(last, target)
        }
      }
    }
    return (value, last + 1)
  }
}
