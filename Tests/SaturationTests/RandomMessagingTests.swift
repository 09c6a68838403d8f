import DistCheck
import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

/// Compares the search that allows any number of messages in flight with the plain search and with a naive reference.
@Suite(.timed) struct RandomMessagingTests {
  private struct Tally {
    var refused = 0
    var uncut = 0
    var replayed = 0
  }

  @Test func randomProtocolsReachTheSameCores() throws {
    let count = Scale.size(small: 8, ci: 60, nightly: 500)
    var tally = Tally()
    for seed in 0..<count {
      if seed % 3 == 0 {
        try compare(RandomMessaging<3>(seed: seed), &tally)
      } else {
        try compare(RandomMessaging<2>(seed: seed), &tally)
      }
    }

    print("\(count) random protocols: \(tally)")
    #expect(tally.refused <= count / 2 && tally.refused >= count / 20)
    #expect(tally.uncut >= count / 8 && tally.replayed >= count / 4)
  }

  private func compare<let nodes: Int>(_ given: RandomMessaging<nodes>, _ tally: inout Tally) throws {
    var random = SplitMix64(seed: given.seed)
    var specification = given
    let isExact = random.chance(0.65)
    if !isExact {
      specification.transport = [.unordered, .unordered.losing, .fifo, .growing].randomElement(using: &random)!
    }
    if random.chance(0.25) { specification.misuse = Misuse.allCases.randomElement(using: &random)! }
    if nodes > 2 { specification.maxMessages = 2 }
    specification.crashes = random.chance(0.3)
    specification.drops = given.seed % 5 >= 3
    if specification.drops { specification.maxMessages = min(4, specification.maxMessages) }

    var system = try specification.lowered()
    if specification.crashes { system = system.withFaults(FaultBudget(limits: [.crash: 1], others: .max, total: .max)) }
    let isSymmetric = random.chance(0.5)
    let searched = isSymmetric ? try system.symmetric() : system
    func core(_ state: UnsafeRawPointer) -> MessagingCore {
      let s = state.load(as: RandomMessaging<nodes>.State.self)
      let core = MessagingCore(phases: (0..<nodes).map { s.phase[.init($0)].value }, flag: s.flag)
      return isSymmetric ? core.orbit : core
    }

    var options = SearchOptions(threads: 1)
    options.anyMessages = true
    options.searchThresholds.saturationChunk = [1, 2, 3, 32].randomElement(using: &random)!
    options.searchThresholds.learningEffort = [1, 2, 3, 1_000].randomElement(using: &random)!
    let comment = Comment(rawValue: "\(specification), symmetric: \(isSymmetric)")

    let naive = MessagingCore.reachable(
      nodes: nodes, seed: given.seed, crashes: specification.crashes ? 1 : 0, drops: specification.drops)
    let (result, reached) = cores(of: Checker(searched, options: options), core)
    if specification.misuse != .none && naive.contains(where: { $0.phases.contains(2) }) {
      #expect(result.isRefused && result.fault?.place == "action Misuse", comment)
      tally.refused += 1
      return
    }
    try #require(result.holds, "\(comment): \(result)")
    #expect(reached == Set(naive.map { isSymmetric ? $0.orbit : $0 }), comment)

    let bounds = Bounds(maxStates: Scale.size(small: 200, ci: 500, nightly: 3_000))
    let (plain, plainlyReached) = cores(of: Checker(system, bounds: bounds, options: SearchOptions(threads: 1)), core)
    #expect(plain.fault == nil && plainlyReached.isSubset(of: reached), comment)
    if isExact && plain.isComplete && plain.statesOutsideConstraint == 0 {
      #expect(plainlyReached == reached, comment)
      tally.uncut += 1
    }

    options.threads = 2
    let parallel = Checker(searched, options: options).check()
    #expect(parallel.holds && parallel.distinctStates == result.distinctStates, comment)
    #expect(parallel.generatedStates == result.generatedStates, comment)

    guard isExact else { return }
    let target = reached.sorted { "\($0)" < "\($1)" }.randomElement(using: &random)!
    var failing = searched
    failing.properties[0].predicate = .always { core($0) != target }
    let trace = try #require(Checker(failing, options: options).check().counterexample, comment)
    #expect(try Checker(failing).replay(trace.token).violated == ["placeholder"], comment)
    tally.replayed += 1
  }

  /// Runs a search on one thread, and collects the cores in which it evaluates its invariant.
  private func cores(of given: Checker, _ core: @escaping (UnsafeRawPointer) -> MessagingCore) -> (
    CheckResult, Set<MessagingCore>
  ) {
    var reached: Set<MessagingCore> = []
    var checker = given
    checker.system.properties[0].predicate = .always {
      reached.insert(core($0))
      return true
    }

    let result = checker.check()
    return (result, reached)
  }
}
