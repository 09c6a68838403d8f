/// A chain in continuous time as one in discrete time, whose steps come at one rate in all states (Jensen 1953).
///
/// The number of steps until some time has a Poisson distribution. Its weights are wide numbers, so none has to be cut
/// off at the left, and what is cut off at the right is below a geometric series.
struct Uniformisation {
  private let model: MarkovModel
  /// By index of a rate, the probability of such a step.
  private let probabilities: [Double]
  /// By state, the probability that a step stays there; negative in a state that is never left.
  private let staying: [Double]
  let rate: Double
  /// By how many a step can be off.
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
    // With a thirty-second to spare, the subtraction below loses at most 5 bits.
    let rate = max(totals.max()! * 1.03125, 0x1p-200)
    roundings = 34 * (model.widestChoice + NumberTable.roundings + 2) + Int(incoming.max()!)
    (self.model, self.rate, probabilities) = (model, rate, model.numbers.approximate.map { $0 / rate })
    staying = totals.map { $0 < 0 ? -1 : 1 - $0 / rate }
  }

  /// The expected value of the state at a time, or the integral of that up to the time.
  ///
  /// - Parameter values: By state, none negative.
  func expected(_ values: [Double], from start: Int, time: Rational, accumulates: Bool, _ effort: Effort) -> Enclosure {
    let mean = rate * time.bounds.upper
    let ceiling = Rounding(count: 8).up(values.max()! * (accumulates ? time.bounds.upper : 1))
    var (shares, budget) = ([Double](repeating: 0, count: values.count), Budget(.max, effort))
    var (next, reached) = (shares, start + 1)
    shares[start] = 1
    // The Poisson weight of so many steps, and the sum of those so far, both without the factor e^−mean.
    var (steps, weight, weights) = (0, WideDouble(1), WideDouble.zero)
    var (sum, earlier) = (WideDouble.zero, 0.0)
    while true {
      let (value, further) = step(&shares, into: &next, among: reached, values)
      weights = weights + weight
      sum = sum + weight * WideDouble(accumulates ? earlier / rate : value)
      earlier += value
      let ratio = (mean / Double(steps + 1)).nextUp
      if ratio < 1 {
        // The share of all weights from this one on. It also bounds their share of the mean.
        let rounding = Rounding(count: (steps + 1) * (roundings + 16) + values.count)
        let (tail, value) = (rounding.up((weight / weights).rounded / (1 - ratio).nextDown), (sum / weights).rounded)
        let found = Enclosure(
          lower: rounding.down(value / (1 + tail)), upper: min(ceiling, rounding.up(value + tail * ceiling)))
        if tail * ceiling <= effort.precision / 4 * found.lower || tail < 0x1p-800 || effort.isStopped() {
          return found
        }
      }
      guard (try? budget.spend(4 * reached + 100)) != nil else { return Enclosure(lower: 0, upper: ceiling) }
      swap(&shares, &next)
      (steps, reached) = (steps + 1, further)
      weight = weight * WideDouble(mean / Double(steps))
    }
  }

  /// Moves a distribution on by one step, and leaves zeros behind. States are numbered breadth-first, so the first
  /// steps stay among the first states.
  ///
  /// - Returns: The expected value before the step, and among how many states the distribution lies after it.
  private func step(_ shares: inout [Double], into next: inout [Double], among count: Int, _ values: [Double])
    -> (value: Double, reached: Int)
  {
    let (firstBranches, branches, probabilities) = (model.firstBranches.span, model.branches.span, probabilities.span)
    var (value, last) = (0.0, count - 1)
    next.withUnsafeMutableBufferPointer { next in
      for state in 0..<count {
        let share = shares[state]
        shares[state] = 0
        // Far below what `Rounding` takes for tiny, and slow to multiply.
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
