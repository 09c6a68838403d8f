import DistCheckSystem

/// The expected value of a small continuous-time Markov chain after a time that is very long compared with its fastest
/// rate.
///
/// The period that a `MatrixExponential` covers is doubled until it is close to the requested time, or until the runs
/// that are not yet absorbed behave the same whichever state they started in. From then on, those runs are absorbed at
/// an almost constant rate, and a formula gives the value at any later time.
final class StiffChain {
  /// The maximum number of states. Thirty matrices of this size take 1.5 GB.
  static let maxStates: Int = 2500

  private let exponential: MatrixExponential
  /// The transient states come first. Absorbing states with the same value are merged.
  private let rows: [MatrixExponential.Row]
  private let transientCount: Int
  private let values: [Double]
  /// For each state of the model, its row, or -1 if it is not reachable from a start.
  private let numbers: [Int]
  /// The number of matrix-vector products that have been computed with the last matrix, as an alternative to squaring
  /// that matrix again.
  private var repetitions = 0.0
  /// The cached tail bounds for the last matrix, keyed by whether they are for the complement.
  private var tails: [Bool: Tail] = [:]

  /// Bounds for times beyond the period that the last matrix covers.
  private struct Tail {
    /// For each start state, the probability that a run has not been absorbed yet.
    var alive: MatrixExponential.Column
    /// For each start state, the expected value contributed by runs that have already been absorbed.
    var absorbed: MatrixExponential.Column
    /// The mean value of the runs that have not been absorbed.
    var value: Enclosure
    var hazard: Enclosure
    /// The rate at which the expected value grows as the remaining runs are absorbed.
    var gain: Enclosure
    /// Whether the bounds differ only by rounding, so that a longer period cannot improve them.
    var isSettled: Bool
  }

  /// - Parameters:
  ///   - transient: The non-absorbing states that are reachable from the starts.
  ///   - given: The value of each state, from 0 to 1.
  ///   - leak: If given, each state gets a transition to a new absorbing state, at this rate times its value. Only the
  ///     new state then has a nonzero value.
  init(_ model: MarkovModel, transient: [Int], values given: [Double], leak: Double? = nil, threads: Int) {
    var numbers = [Int](repeating: -1, count: model.stateCount)
    var values = transient.map { leak == nil ? given[$0] : 0 }
    for (number, state) in transient.enumerated() { numbers[state] = number }
    func sink(_ value: Double) -> Int {
      if !values[transient.count...].contains(value) { values.append(value) }
      return values.lastIndex(of: value)!
    }

    let rows: [MatrixExponential.Row] = transient.map { state in
      let row: MatrixExponential.Row = model.edgeIndices(from: state).compactMap { index in
        let target = model.target(ofEdge: index)
        if numbers[target] < 0 { numbers[target] = sink(given[target]) }
        return target == state ? nil : (numbers[target], model.numbers[model.branches[index].weight])
      }
      return row + (leak.map { [(sink(1), Rational(exactly: $0 * given[state]))] } ?? [])
    }

    self.rows = rows + repeatElement([], count: values.count - rows.count)
    self.numbers = numbers
    self.values = values
    transientCount = rows.count
    exponential = MatrixExponential(self.rows, threads: threads)
  }

  /// - Parameters:
  ///   - start: One of the transient states.
  ///   - isComplement: Whether each value counts as 1 minus itself.
  func expected(from start: Int, time: Double, isComplement: Bool, _ effort: Effort) -> Enclosure {
    let start = numbers[start]
    let values = isComplement ? values.map { 1 - $0 } : values
    var found = Enclosure(lower: 0, upper: 1)

    while !effort.isStopped() {
      if exponential.longest > 0 {
        if time > 2 * exponential.longest {
          let tail = tails[isComplement] ?? tail(of: values)
          tails[isComplement] = tail
          found = found.intersection(extrapolated(tail, from: start, by: time - exponential.longest))
          // After 2⁷⁰ steps, rounding errors make further squaring useless.
          if found.isNarrow(effort.precision) || exponential.longest > 0x1p70 * exponential.step { break }
        }
        // Squaring costs about as much as n/8 matrix-vector products, for n states.
        if case let count = time / exponential.longest, count <= 2 || repetitions + count <= Double(rows.count / 8) {
          repetitions += count - 1
          return found.intersection(exponential.column(values, after: time)[start])
        }
        if tails[isComplement]?.isSettled == true { break }
      }

      exponential.double()
      tails = [:]
      repetitions = 0
    }
    return found
  }

  private func tail(of values: [Double]) -> Tail {
    func column(_ value: (Int) -> Double) -> MatrixExponential.Column {
      exponential.column(rows.indices.map(value), after: exponential.longest)
    }
    let alive = column { $0 < transientCount ? 1 : 0 }
    let survivals = (0..<transientCount).map { alive[$0] }
    let rounding = Rounding(count: rows.map(\.count).max()! + 8)
    var isSettled = true

    // Bounds the mean value of the runs that are not yet absorbed, by taking the minimum and the maximum over all
    // states in which a run could have been one period earlier.
    func mean(_ value: (Int) -> Double) -> Enclosure {
      let all = (0..<transientCount).map(value)
      guard let most = all.max(), most > 0 else { return Enclosure(0) }
      let later = column { $0 < transientCount ? all[$0] / most : 0 }
      let means = survivals.indices.map { later[$0] / survivals[$0] }
      let lowers = means.map(\.lower)
      let uppers = means.map(\.upper)
      isSettled = isSettled && lowers.max()! <= uppers.min()! && means.allSatisfy { $0.isNarrow(1e-3) }
      return Enclosure(lower: rounding.down(lowers.min()! * most), upper: rounding.up(min(1, uppers.max()!) * most))
    }

    func outflow(_ state: Int, _ weight: (Int) -> Double) -> Double {
      rows[state].reduce(0) { $1.target < transientCount ? $0 : $0 + $1.rate.bounds.upper * weight($1.target) }
    }

    return Tail(
      alive: alive, absorbed: column { $0 < transientCount ? 0 : values[$0] }, value: mean { values[$0] },
      hazard: mean { outflow($0) { _ in 1 } }, gain: mean { outflow($0) { values[$0] } }, isSettled: isSettled)
  }

  private func extrapolated(_ tail: Tail, from start: Int, by time: Double) -> Enclosure {
    func bound(_ side: (Enclosure) -> Double, hazard: Double) -> Double {
      let stay = hazard * time < 0x1p-60 ? time : -expm1(-hazard * time) / hazard
      return side(tail.absorbed[start]) + side(tail.alive[start])
        * (side(tail.gain) * stay + side(tail.value) * exp(-hazard * time))
    }
    let rounding = Rounding(count: 8192)
    return Enclosure(
      lower: rounding.down(bound(\.lower, hazard: tail.hazard.upper)),
      upper: rounding.up(bound(\.upper, hazard: tail.hazard.lower)))
  }
}
