/// The long-run ratio of two rewards in a chain, computed as the ratio of their sums between two visits to one state.
///
/// Value iteration bounds both sums. It is fast if the state is visited often, so a random walk chooses that state.
struct Regeneration {
  private let state: Int
  private var iterations: [ValueIteration]
  private var sums: [Enclosure] = []

  /// - Parameters:
  ///   - whole: A strongly connected block with one choice in each state and no exits.
  ///   - cut: Returns the same block with the branches to one state replaced by exits.
  init(
    _ whole: Block<Double>, cut: (_ state: Int) -> Block<Double>, earned: [Double], per: [Double], roundings: Int,
    precision: Double
  ) {
    state = Self.frequentState(of: whole)
    let block = cut(state)
    iterations = [earned, per].map {
      ValueIteration(block, constants: $0, .greatest, roundings: roundings, precision: precision)
    }
  }

  /// Computes the ratio, resuming where the previous call ran out of budget.
  mutating func ratio(_ budget: inout Budget) throws(Budget.Spent) -> Enclosure {
    for index in sums.count..<iterations.count {
      let upper = try iterations[index].upper(&budget)[state]
      sums.append(Enclosure(lower: iterations[index].lower[state], upper: upper))
    }
    return sums[0] / sums[1]
  }

  private static func frequentState(of block: Block<Double>) -> Int {
    var visits = [Int32](repeating: 0, count: block.stateCount)
    var state = 0
    var random = 1 as UInt64
    for _ in 0..<min(1000 + 2 * block.stateCount, 1_000_000) {
      // Knuth's linear congruential generator.
      random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      var rest = Double(random >> 11) * 0x1p-53 * block.total(of: state)
      for entry in block.entries(of: state) where rest >= 0 {
        rest -= block.weights[entry]
        state = Int(block.targets[entry])
      }
      visits[state] += 1
    }
    return visits.indices.max { visits[$0] < visits[$1] } ?? 0
  }
}
