/// Optimistic value iteration (Hartmanns and Kaminski 2020), in Gauss-Seidel order and with outward rounding.
///
/// Iterating from 0 gives lower bounds. When they have settled, we guess upper bounds a little above them. A guess is
/// proved by a sweep that raises none of its values. The equations have one solution, so a guess of lower bounds is
/// proved in the same way. Where values settle slowly, both guesses come from an extrapolation.
struct ValueIteration {
  private let block: Block<Double>
  private let constants: [Double]
  private let reciprocals: [Double]
  private let optimum: Optimum
  private let rounding: Rounding
  private let precision: Double
  /// The lower bounds count as settled when no sweep raises any of them by more than this fraction.
  private var threshold: Double
  private var sweeps = 0
  private(set) var lower: [Double]
  /// Nil before the extrapolation starts.
  private var shortcut: Shortcut?

  private struct Shortcut {
    var guess: [Double]
    /// The guess is tested once no sweep changes a value by more than this fraction.
    var threshold: Double
    var extrapolation = Extrapolation()
    var leastChange = Double.infinity
    /// The number of iterations since the change was last halved.
    var stalls = 0

    var isAbandoned: Bool { stalls > 60 || threshold < 1e-16 }
  }

  /// - Parameter roundings: A bound on the error in a choice's coefficients, as a number of rounding steps.
  init(_ block: Block<Double>, constants: [Double], _ optimum: Optimum, roundings: Int, precision: Double) {
    self.block = block
    self.constants = constants
    self.optimum = optimum
    self.precision = precision
    reciprocals = block.exits.indices.map { 1 / block.total(of: $0) }
    rounding = Rounding(count: 4 * roundings)
    threshold = precision / 4
    lower = Array(repeating: 0, count: block.stateCount)
  }

  private var sweepWork: Int { block.targets.count + 2 * block.exits.count }

  /// Computes upper bounds, resuming where the previous call ran out of budget.
  mutating func upper(_ budget: inout Budget) throws(Budget.Spent) -> [Double] {
    while true {
      var change = Double.infinity
      var before = Double.infinity
      // Iterate until the remaining error, estimated as a geometric series, is below the threshold.
      while change > 0 && !(change < before && change <= threshold * (1 - change / before)) {
        if sweeps >= 16, shortcut != nil || change > 0.6 * before, let upper = try extrapolate(&budget) { return upper }
        try budget.spend(sweepWork)
        before = change
        change = raiseLower()
        sweeps += 1
      }
      if let upper = try proved(above: lower, by: precision, within: sweeps / 2 + 8, &budget) { return upper }
      threshold /= 16
    }
  }

  var policy: [Int] {
    (0..<block.stateCount).map { state in
      let choices = block.choices(of: state)
      guard choices.count > 1 else { return choices.lowerBound }
      var best = (choice: choices.lowerBound, value: optimum == .least ? Double.infinity : -1)
      for choice in choices {
        let sum = block.entries(of: choice).reduce(constants[choice]) {
          $0 + block.weights[$1] * lower[Int(block.targets[$1])]
        }
        if optimum.prefers(sum * reciprocals[choice], to: best.value) { best = (choice, sum * reciprocals[choice]) }
      }
      return best.choice
    }
  }

  /// - Returns: The largest relative growth of any bound.
  private mutating func raiseLower() -> Double {
    var values = [Double]()
    var change = 0.0
    let rounding = rounding
    swap(&values, &lower)
    sweep(&values) { old, new in
      let value = rounding.down(new)
      if value - old > change * value { change = (value - old) / value }
      return max(old, value)
    }
    lower = values
    return change
  }

  /// Returns upper bounds and updates the lower bounds, or returns nil if the extrapolation does not settle.
  private mutating func extrapolate(_ budget: inout Budget) throws(Budget.Spent) -> [Double]? {
    var own = shortcut ?? Shortcut(guess: lower, threshold: precision / 256)
    shortcut = nil
    defer { shortcut = own }

    while !own.isAbandoned {
      try budget.spend(4 * sweepWork + 10 * block.stateCount)
      var result = own.guess
      var change = 0.0
      for _ in 0..<3 { sweep(&result) { _, new in new < Rounding.tiny ? 0 : new } }
      sweep(&result) { old, new in
        if new < Rounding.tiny { return 0 }
        if abs(new - old) > change * new { change = abs(new - old) / new }
        return new
      }
      sweeps += 4

      if change < own.leastChange / 2 {
        own.leastChange = change
        own.stalls = 0
      } else {
        own.stalls += 1
      }
      if change <= own.threshold {
        if let upper = try proved(above: result, by: precision / 2, within: sweeps, &budget),
          let bounds = try proved(below: result, within: sweeps, &budget)
        {
          lower = bounds
          return upper
        }
        own.threshold /= 64
      }
      own.guess = own.extrapolation.next(after: own.guess, result)
    }

    own.extrapolation = Extrapolation()
    return nil
  }

  private func proved(above guess: [Double], by share: Double, within count: Int, _ budget: inout Budget)
    throws(Budget.Spent) -> [Double]?
  {
    var upper = guess.map { $0 * (1 + share) + 0x1p40 * Rounding.tiny }
    let rounding = rounding
    for _ in 0..<count {
      try budget.spend(sweepWork)
      var isProved = true
      sweep(&upper) { old, new in
        let value = rounding.up(new)
        if !(value <= old) { isProved = false }
        return min(old, value)
      }
      if isProved { return upper }
    }
    return nil
  }

  private func proved(below guess: [Double], within count: Int, _ budget: inout Budget) throws(Budget.Spent)
    -> [Double]?
  {
    var bounds = guess.map { max(0, $0 * (1 - precision / 2) - 0x1p40 * Rounding.tiny) }
    let rounding = rounding
    for _ in 0..<count {
      try budget.spend(sweepWork)
      var isProved = true
      sweep(&bounds) { old, new in
        let value = rounding.down(new)
        if !(value >= old) { isProved = false }
        return max(old, value)
      }
      if isProved { return bounds }
    }
    return nil
  }

  /// Replaces the value of each state in turn with the result of `update`, which receives the state's old value and the
  /// value of its best choice.
  @inline(__always)
  private func sweep(_ values: inout [Double], _ update: (_ old: Double, _ new: Double) -> Double) {
    let sign: Double = optimum == .least ? -1 : 1
    assert(values.count == block.stateCount)
    let firstChoices = block.firstChoices.span
    let firstEntries = block.firstEntries.span
    let targets = block.targets.span
    let weights = block.weights.span
    let constants = constants.span
    let reciprocals = reciprocals.span

    values.withUnsafeMutableBufferPointer { values in
      var choice = 0
      var entry = 0
      for state in values.indices {
        var best = -Double.infinity
        while choice < firstChoices[unchecked: state &+ 1] {
          var sum = constants[unchecked: choice]
          let end = Int(firstEntries[unchecked: choice &+ 1])
          while entry < end {
            sum += weights[unchecked: entry] * values[Int(targets[unchecked: entry])]
            entry &+= 1
          }
          let value = sign * sum * reciprocals[unchecked: choice]
          best = value > best ? value : best
          choice &+= 1
        }
        values[state] = update(values[state], sign * best)
      }
    }
  }
}
