import DistCheckKernel
import DistCheckTables
import Testing

/// Tests when the transition cache is used, with a simulated clock. A unit of work takes 1 µs without the cache.
final class TableTrialTests {
  private var now = Duration.zero
  private var work = 0
  private var lookups = 0
  private var rows = 0
  private lazy var trial = TableTrial(TableThresholds(), workers: 1) { [unowned self] in now }

  /// Searches growing levels until the transition cache is tried.
  private func searchPlainly() {
    while !trial.beginLevel(size: 1000 + work, storedStates: work, work: work, isTypical: true) {
      now += .milliseconds(5)
      work += 5000
      trial.note(work: work)
    }
  }

  /// The time that the transition cache has wasted when it is abandoned, or nil if it is kept.
  private func loss(cost: (Int) -> Double, misses: Double) -> Duration? {
    let before = now - .microseconds(work)
    for round in 0..<5000 {
      now += .microseconds(500 * cost(round))
      work += 500
      lookups += 1000
      rows += Int(1000 * misses)
      if trial.isLost(work: work, lookups: lookups, rows: rows) { return now - .microseconds(work) - before }
    }
    return nil
  }

  @Test func onlyAFewActionsAreBlamedForTheMisses() {
    #expect(DirectCode.wastefulActions(traces: [10, 3000, 20, 900], sources: 1000) == [1, 3])
    #expect(DirectCode.wastefulActions(traces: [800, 3000, 20, 900], sources: 1000).isEmpty)
    #expect(DirectCode.wastefulActions(traces: [400, 3000, 400, 400], sources: 1000).isEmpty)
  }

  @Test func onlyALongSearchJudgesChangedTablesAfresh() {
    searchPlainly()
    #expect(loss(cost: { _ in 5 }, misses: 0.6) != nil)
    let isRestartedEarly = trial.restart { true }
    #expect(!isRestartedEarly)
    trial.end(work: work, lookups: lookups, rows: rows)
    searchPlainly()
    #expect(loss(cost: { _ in 5 }, misses: 0.6) != nil)
    let isRestarted = !trial.restart { false } && trial.restart { true }
    #expect(isRestarted && loss(cost: { $0 < 10 ? 5 : 0.5 }, misses: 0.6) == nil)
  }

  @Test func testsOfFirstFiringsDoNotCountAgainstTheCache() {
    searchPlainly()
    now += .seconds(1)
    trial.exclude(.seconds(1))
    #expect(loss(cost: { _ in 0.5 }, misses: 0.2) == nil)
  }

  @Test func tablesThatMostlyMissGoEarly() throws {
    searchPlainly()
    #expect(try #require(loss(cost: { _ in 5 }, misses: 0.6)) < .milliseconds(40))
  }

  @Test(arguments: [1.2, 2, 10], [0.01, 0.2]) func slowTablesLoseLittle(cost: Double, misses: Double) throws {
    searchPlainly()
    #expect(try #require(loss(cost: { _ in cost }, misses: misses)) < .milliseconds(110) + now / 10)
  }

  @Test func aSlowStartIsForgiven() {
    searchPlainly()
    #expect(loss(cost: { $0 < 25 ? 5 : 0.5 }, misses: 0.2) == nil)
  }

  @Test func costlyCheckpointsEndTheTables() {
    searchPlainly()
    trial.noteConversion(taking: .seconds(20), every: .seconds(60))
    #expect(loss(cost: { _ in 0.5 }, misses: 0) == nil)
    trial.noteConversion(taking: .seconds(40), every: .seconds(60))
    #expect(loss(cost: { _ in 0.5 }, misses: 0) != nil)
  }

  @Test func aResumedSearchConvertsItsStatesOnlyIfItIsLong() {
    work = 1_000_000
    searchPlainly()
    #expect(now > .seconds(10))
  }

  @Test func aLongSearchTriesAgainWithMorePatience() {
    searchPlainly()
    #expect(loss(cost: { $0 < 150 ? 5 : 0.5 }, misses: 0.2) != nil)
    trial.end(work: work, lookups: lookups, rows: rows)
    searchPlainly()
    #expect(now > .seconds(5) && loss(cost: { $0 < 150 ? 5 : 0.5 }, misses: 0.2) == nil)
  }
}
