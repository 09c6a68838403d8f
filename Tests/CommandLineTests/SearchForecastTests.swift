import DistCheckReporting
import TestSupport
import Testing

@Suite(.timed) struct SearchForecastTests {
  /// The forecast halfway through a level, as a multiple of the true number of states.
  private func forecast(_ levels: [Int], depth: Int) -> Double? {
    let forecast = SearchForecast(
      levels: Array(levels.prefix(depth)), depth: depth, states: levels.prefix(depth).reduce(0, +) + levels[depth] / 2,
      unexplored: (levels[depth - 1] + levels[depth]) / 2, seconds: 1)
    return forecast.map { $0.states / Double(levels.reduce(0, +)) }
  }

  /// Forty switches that are turned on one at a time have binomial levels.
  @Test(arguments: [15, 18, 21, 26]) func levelsWithAPeakGiveTheSize(depth: Int) throws {
    let levels = (1...40).reduce(into: [1]) { $0.append($0[$0.count - 1] * (41 - $1) / $1) }
    #expect((0.5...2).contains(try #require(forecast(levels, depth: depth))))
  }

  @Test func endlessGrowthGivesNone() {
    #expect(forecast((0..<30).map { 1 << $0 }, depth: 25) == nil)
    #expect(forecast((1..<60).map { $0 * $0 * $0 }, depth: 40) == nil)
    #expect(forecast(Array(repeating: 500, count: 30), depth: 25) == nil)
  }
}
