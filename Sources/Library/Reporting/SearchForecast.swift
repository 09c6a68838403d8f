import DistCheckSystem

/// An estimate of the whole size of a breadth-first search that was stopped.
///
/// The levels of most searches first grow, by ever smaller factors, and then shrink. The estimate continues the trend
/// of those factors. There is none while the levels do not follow such a trend, or while their peak is far away.
package struct SearchForecast: Equatable, Sendable {
  package var states: Double
  package var secondsLeft: Double

  /// The trend comes from this many levels. Fewer would be at the mercy of one odd level.
  private static let fittedLevels: Int = 7

  /// - Parameters:
  ///   - levels: The sizes of the latest levels. The last one is being explored.
  ///   - unexplored: The states that are left in that level, and those that have been found of the next one.
  package init?(levels: [Int], depth: Int, states found: Int, unexplored: Int, seconds: Double) {
    let sizes: [Double] = levels.suffix(Self.fittedLevels).map(Double.init)
    guard sizes.count == Self.fittedLevels, sizes.allSatisfy({ $0 >= 100 }), found > unexplored else { return nil }

    let growth: [Double] = zip(sizes, sizes.dropFirst()).map { log($1 / $0) }
    let half: Int = growth.count / 2
    let earlier: Double = growth.prefix(half).reduce(0, +) / Double(half)
    let later: Double = growth.suffix(half).reduce(0, +) / Double(half)
    let decline: Double = (earlier - later) / Double(half)
    var rate: Double = later - decline * Double(half - 1) / 2
    guard decline > 0.002, rate / decline < Double(depth) * 0.75 else { return nil }

    var size: Double = sizes[sizes.count - 1]
    var coming: Double = 0
    while size >= 1 {
      rate -= decline
      size *= exp(rate)
      coming += size
    }

    // The search is taken to be halfway through its level.
    let explored: Double = Double(found - unexplored)
    let left: Double = max(Double(unexplored), coming + sizes[sizes.count - 1] / 2)
    states = explored + left
    secondsLeft = seconds * left / explored
  }

  var text: String {
    "judging by the last levels, there are roughly \(significant(states)) states in all, and the rest would take "
      + approximate(seconds: secondsLeft)
  }

  var json: JSON {
    .object(["distinctStates": .number(states.rounded()), "secondsLeft": .number(secondsLeft.rounded())])
  }
}

extension Report {
  package var forecast: SearchForecast? {
    guard verdict == .inconclusive, facts.networkSets?.isUsed != true, facts.growingField == nil else { return nil }
    return SearchForecast(
      levels: facts.lastLevels, depth: depth, states: distinctStates, unexplored: unexploredStates, seconds: seconds)
  }
}
