import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch
@testable import DistCheckTables

/// Temporal and `possible` properties must have the same verdicts with network sets as without them.
@Suite(.timed) struct SetLivenessTests {
  /// What has to agree. The two searches may choose different traces for a temporal property.
  private struct Outcome: Equatable {
    let verdict: CheckResult.Verdict
    let counts: [Int]
    let properties: [String]

    init(_ result: CheckResult) {
      verdict = result.verdict
      counts = [result.distinctStates, result.generatedStates, result.statesOutsideConstraint]
      properties = result.properties.map { property in
        let temporal = property.temporal.map { "\($0.isVacuous) \($0.needs ?? ["?"]) \($0.obstacle ?? "")" }
        let length = property.trace.map { property.kind == .temporal ? "a trace" : "\($0.steps.count) steps" }
        return "\(property.name): \(property.verdict), \(temporal ?? "") \(length ?? "")"
      }
    }
  }

  private func check(_ system: TransitionSystem, bounds: Bounds = Bounds(), _ adjust: (inout SearchOptions) -> Void)
    -> CheckResult
  {
    var system = system.withoutHiddenInputTest
    system.codeFacts = nil
    var options = SearchOptions(threads: 1)
    options.tables.use = .never
    options.networkSets.use = .always
    options.networkSets.depthPass = .never
    options.networkSets.leastWalkedSteps = 40
    options.looksAtLivenessOnTheWay = false
    options.searchThresholds.loopPairs = 0
    adjust(&options)
    return Checker(system, bounds: bounds, options: options).check()
  }

  private func randomSystem(seed: Int) throws -> TransitionSystem {
    var system = try RandomProgress(seed: seed).lowered()
    system.checksLivenessWithinConstraint = seed % 4 == 1
    return seed % 3 == 0 ? system.withFaults([.loss: seed % 2 == 0 ? 1 : .max, .duplication: 1, .delay: 1]) : system
  }

  @Test func randomProtocolsAgreeWithTheExplicitSearch() throws {
    let seeds = Scale.first(small: 3, ci: 100, of: 0..<1_400)
    var compared = 0
    var byFixpoint = 0
    var withCycle = 0
    var verdicts: Set<String> = []

    for seed in seeds {
      let bounds = Bounds(maxDepth: seed % 17 == 9 ? 4 : nil)
      let explains = seed % 4 == 0
      let system = try randomSystem(seed: seed)
      let sets = check(system, bounds: bounds) { options in
        options.networkSets.depthPass = [.never, .never, .auto, .always][seed / 2 % 4]
        options.networkSets.leastDepthWork = seed % 200
        options.networkSets.leastCollected = [1, 3, 1_000][seed / 5 % 3]
        options.networkSets.maxCandidates = [1, 256, 256][seed / 3 % 3]
        options.explains = explains
      }

      // The few large protocols would take most of the time.
      guard sets.distinctStates <= 600 else { continue }
      let explicit = check(try randomSystem(seed: seed), bounds: bounds) { $0.networkSets.use = .never }
      let statistics = try #require(sets.facts.networkSets, "seed \(seed)")
      #expect(Outcome(sets) == Outcome(explicit), "seed \(seed)")
      if let obstacle = statistics.obstacle {
        #expect(obstacle.reason.contains("is taken"), "seed \(seed): \(obstacle.reason)")
        continue
      }

      compared += 1
      if statistics.hasUsedFixpoint { byFixpoint += 1 }
      if sets.properties.contains(where: { $0.trace?.hasCycle == true }) { withCycle += 1 }
      verdicts.formUnion(sets.properties.dropLast().map { "\($0.name): \($0.verdict)" })
      for property in sets.violated where property.kind == .temporal {
        let token = try #require(property.trace?.token)
        #expect(try Checker(system).replay(token).violated.contains(property.name), "seed \(seed)")
      }
    }

    let summary =
      "\(compared) compared, \(byFixpoint) by the fixpoint, \(withCycle) with a cycle, \(verdicts.count) verdicts"
    if Scale.isNightly { print(summary) }
    #expect(
      Scale.isSmall || 7 * compared >= 5 * seeds.count && 5 * min(byFixpoint, withCycle) >= compared, "\(summary)")
    #expect(Scale.isSmall || verdicts.count == 7 * 3, "\(summary)")
  }

  /// A lasso among the explored states is real, and the greedy search for its path has to find one too.
  @Test func anEarlyLassoIsARealViolation() throws {
    var earlyEnds = 0
    for seed in Scale.first(small: 1, ci: 25, of: 2_000..<2_300) {
      let explicit = check(try randomSystem(seed: seed)) { $0.networkSets.use = .never }
      let sets = check(try randomSystem(seed: seed)) { options in
        options.looksAtLivenessOnTheWay = true
        options.networkSets.firstLassoSearch = 1
        options.networkSets.leastExplanationWork = 0
      }
      #expect(sets.facts.networkSets?.obstacle?.isFailedTest != true, "seed \(seed)")
      #expect(sets.verdict == explicit.verdict, "seed \(seed)")
      #expect(Set(sets.violated.map(\.name)).isSubset(of: explicit.violated.map(\.name)), "seed \(seed)")
      if !sets.isComplete { earlyEnds += 1 }
    }
    #expect(Scale.isSmall || earlyEnds >= 10)
  }

  private struct Resending: Specification {
    struct Request: NetworkMessage {}
    struct State {
      var isServed = false
      var network = Network<1, Request>(.unordered.losing)
    }

    var delivery = Fairness.weak

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Send", fairness: .weak, when: { s in s.network.isEmpty }, then: { s in s.network.send(Request()) })
      Action("Serve", receiving: \.network, fairness: delivery) { s, _ in s.isServed = true }
      Action("Lose", losing: \.network)
    }
    var properties: Properties<State> { Eventually("served") { s in s.isServed } }
    static var models: Models { [] }
  }

  /// Each loss disables the delivery for a moment, which excuses weak fairness, but not strong fairness.
  @Test(arguments: [false, true]) func aRequestCanBeLostForeverUnderWeakFairness(isStrong: Bool) throws {
    let result = check(try Resending(delivery: isStrong ? .strong : .weak).lowered()) { _ in }
    #expect(result.facts.networkSets?.isUsed == true && result.verdict == (isStrong ? .holds : .violated))
  }

  @Test(arguments: [NetworkSetSearch.Status.stopped, .outOfMemory])
  func aCheckThatIsCutShortHasNoVerdict(status: NetworkSetSearch.Status) throws {
    var system = try randomSystem(seed: 1)
    system.codeFacts = nil
    let control = UnsafeMutablePointer<SearchControl>.filled(with: SearchControl())
    defer { control.deallocate() }
    let conditions = FairnessConditions(system)
    let search = try NetworkSetSearch(
      system, NetworkSetOptions(), SearchExtent(), control, maxBytes: 1 << 28, reachedGoals: [], needsPaths: false,
      fairness: conditions.condition(of:_:in:))
    while search.status == .running { search.advance() }
    try #require(search.isComplete)

    if status == .stopped { control.pointee.request(.timeout) } else { search.maxBytes = 1 }
    let round = SetLivenessRound(system, Liveness(Checker(system).setup), conditions, NetworkSetOptions())
    #expect(throws: SetHalt.aborted(status)) { try round.run(on: search, maxWork: .max) { _ in } }
    #expect(round.outcomes.isEmpty && round.possibilities.isEmpty)
  }
}

extension Trace {
  fileprivate var hasCycle: Bool { loop.map { $0 < steps.count - 1 } ?? false }
}
