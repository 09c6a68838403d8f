import DistCheck
import Foundation
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// Searches random systems on 1 to 5 ranks, and compares the results with the naive search and with a single machine.
@Suite(.timed) struct DistributedSearchTests {
  private struct Sample {
    var table: TableSystem
    let encoding: RandomEncoding
    let instanceCounts: [Int]

    init(states: ClosedRange<Int>, fields: ClosedRange<Int> = 1...8, using generator: inout SplitMix64) {
      encoding = RandomEncoding(
        count: Int.random(in: states, using: &generator), fieldCount: Int.random(in: fields, using: &generator),
        using: &generator)
      instanceCounts = [Int.random(in: 1...6, using: &generator), 2]
      table = .random(stateCount: encoding.words.count, instanceCounts: instanceCounts, using: &generator)
    }

    /// Removes all violations, so that the search visits every reachable state.
    mutating func makeWhole() {
      table.broken = [[]]
      table.brokenSteps = []
      table.mayStop = table.mayStop.map { _ in true }
      table.isOutside = table.isOutside.map { _ in false }
      for state in 0..<table.stateCount { table.actions[1][state][0] = (state + 1) % table.stateCount }
    }

    func system() -> TransitionSystem { TransitionSystem(table, encoding) }
    var onOneMachine: CheckResult { Checker(system(), options: SearchOptions(threads: 1, storage: .full)).check() }

    func expectNaive(_ result: CheckResult, seed: Int) {
      expectAgreement(result, table, radices: instanceCounts.map { [$0] }, seed: seed) {
        encoding.layout.value(at: encoding.words[$0])
      }
    }
  }

  @Test(arguments: Scale.first(small: 8, ci: 24, of: 0..<1500)) func agreesWithTheNaiveSearch(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    var sample = Sample(states: 2...200, using: &generator)
    if seed % 4 == 0 { sample.makeWhole() }
    let ranks = Ranks.random(using: &generator)
    let result = try ranks.check(sample.system)
    sample.expectNaive(result, seed: seed)
    expectSame(result, sample.onOneMachine, "seed \(seed), \(ranks.label)")
    ranks.expectShares(result, "seed \(seed), \(ranks.label)")
  }

  /// The system has more levels than a depth label can distinguish, with a violation at the end.
  @Test(arguments: Scale.first(1, of: 0..<40)) func deepLevels(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    // A plain `swift test` reaches the depth with half the states, because no step skips a state.
    let longestStep = Scale.size(small: 1, ci: 2)
    var sample = Sample(states: Scale.isSmall ? 280...300 : 600...700, fields: 3...8, using: &generator)
    sample.makeWhole()
    let count = sample.table.stateCount
    for state in 0..<count {
      sample.table.actions[0][state] = sample.table.actions[0][state].map {
        $0.map { $0 < state ? $0 : min(state + longestStep, count - 1) }
      }
      sample.table.actions[1][state][1] = nil
    }
    sample.table.initial = [0]
    sample.table.broken = [[count - 1]]
    let ranks = Scale.isSmall ? Ranks(2, batch: 3, credits: 2) : Ranks.random(using: &generator)
    let result = try ranks.check(sample.system)
    #expect(result.depth > 2 * DepthLabel.exact && result.verdict == .violated)
    expectSame(result, sample.onOneMachine, "seed \(seed), \(ranks.label)")
  }

  /// Combines symmetry reduction with a fault budget.
  @Test(arguments: Scale.first(small: 2, ci: 4, of: 0..<200)) func symmetry(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    let specification = RuledNodes(rules: .random(using: &generator))
    func system() throws -> TransitionSystem {
      var system = try specification.lowered()
      system.isSymmetric = true
      system.actions[0].fault = .loss
      return seed % 2 == 0 ? system : system.withFaults(FaultBudget(limits: [:], others: 1, total: .max))
    }
    let ranks = Ranks.random(using: &generator)
    let result = try ranks.check(system)
    let alone = Checker(try system()).check()
    if seed % 2 == 0 { #expect(result.distinctStates == specification.orbits(levels: alone.depth), "seed \(seed)") }
    expectSame(result, alone, "seed \(seed), \(ranks.label)")
    #expect(result.faults == alone.faults, "seed \(seed)")
    ranks.expectShares(result, "seed \(seed), \(ranks.label)")
  }

  /// An evaluation error in an action, a property, the constraint or `mayStop` is reported, whichever rank finds it.
  @Test(arguments: Scale.first(4, of: 0..<200)) func evaluationErrors(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    var sample = Sample(states: 50...150, using: &generator)
    sample.makeWhole()
    let failing = Set((0..<3).map { _ in Int.random(in: 0..<sample.table.stateCount, using: &generator) })
    if seed % 4 == 3 {
      for state in failing { for action in 0..<2 { sample.table.actions[action][state].replace(with: nil) } }
    }
    let encoding = sample.encoding
    func look(at state: UnsafeRawPointer) -> Bool {
      if failing.contains(encoding.number(at: state)) { specificationFailure("it fails here") }
      return true
    }
    func system() -> TransitionSystem {
      var system = sample.system()
      let expand = system.actions[0].expand
      switch seed % 4 {
      case 0: system.actions[0].expand = { look(at: $0) ? expand($0, $1, $2, $3) : -1 }
      case 1: system.properties[0].predicate = .always(look)
      case 2: system.isWithinConstraint = look
      default: system.mayStop = look
      }
      return system
    }
    let ranks = Ranks.random(using: &generator)
    let result = try ranks.check(system)
    #expect(result.fault?.fault.message == "it fails here", "seed \(seed)")
    expectSame(result, Checker(system(), options: SearchOptions(threads: 1)).check(), "seed \(seed), \(ranks.label)")
  }

  /// Each rank independently reshapes its trees, switches to uncompressed states, runs out of node
  /// numbers, or spills to disk.
  @Test(arguments: Scale.first(small: 1, ci: 4, of: 0..<48)) func storesThatChange(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    var sample = Sample(states: Scale.isSmall ? 800...1000 : 5000...6000, fields: 6...8, using: &generator)
    sample.makeWhole()
    if seed % 8 >= 4 { sample.table.broken = [[(sample.table.initial[0] + 2500) % sample.table.stateCount]] }
    let workspace = try Workspace()
    defer { withExtendedLifetime(workspace) {} }
    let small = 1 + seed / 4 % 3
    var ranks = Ranks(2, batch: 40 * small, credits: small, threads: seed % 4 == 3 ? 1 : small)
    ranks.options.searchThresholds.successors = 512
    ranks.options.thresholds =
      [.tiny(small), .goingOver(at: 300, small), .runningOut(at: 4096 * small, small), .tiny(small)][seed % 4]
    if seed % 2 == 0 { ranks.options.storage = .compact }
    if seed % 4 == 3 {
      ranks.options.spillFolder = workspace.folder.path
      ranks.options.thresholds.itemShare = 1 << 22
      ranks.options.thresholds.mostTableSlots = 2048
    }
    var result = try ranks.check(sample.system)
    var alone = sample.onOneMachine
    if seed % 4 == 3 {
      #expect(result.spilledBytes > 0 || result.distinctStates < 4000, "seed \(seed)")
      #expect(workspace.names().isEmpty)
      // A state that is found again after it was spilled to disk counts twice in `newStates`.
      for k in result.actions.indices {
        result.actions[k].coverage.newStates = 0
        alone.actions[k].coverage.newStates = 0
      }
    }
    expectSame(result, alone, "seed \(seed), \(ranks.label)")
    ranks.expectShares(result, "seed \(seed), \(ranks.label)")
  }

  // MARK: Stops and checkpoints

  @Test func oneRankWithoutMemoryStopsAll() throws {
    var generator = SplitMix64(seed: 1)
    var sample = Sample(states: 400...400, using: &generator)
    sample.makeWhole()
    let result = try Ranks(3, batch: 2, credits: 1).check(
      adjust: { if $1 == 2 { $0.bounds.memory = 1 } }, sample.system)
    #expect(result.verdict == .inconclusive && result.stopReason == .memory)
  }

  @Test func boundsAreThoseOfAllRanks() throws {
    var generator = SplitMix64(seed: 2)
    var sample = Sample(states: 300...300, fields: 4...4, using: &generator)
    sample.makeWhole()
    var ranks = Ranks(3, batch: 3, credits: 2)
    ranks.bounds.maxDepth = 4
    expectSame(try ranks.check(sample.system), Checker(sample.system(), bounds: ranks.bounds).check(), "depth")
    for (most, verdict) in [
      (sample.table.stateCount, CheckResult.Verdict.holds), (sample.table.stateCount - 1, .inconclusive),
    ] {
      ranks.bounds = Bounds(maxStates: most)
      sample.table.goals = []
      #expect(try ranks.check(sample.system).verdict == verdict)
    }
  }

  /// Each run uses a different number of ranks. It stops between levels, or times out within a level.
  @Test(arguments: Scale.first(small: 1, ci: 3, of: 0..<200)) func resumesOnAnyNumberOfRanks(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    var sample = Sample(states: 100...300, using: &generator)
    if seed % 3 != 2 { sample.makeWhole() }
    let workspace = try Workspace()
    let folder = workspace.folder.path
    for run in 1... {
      var ranks = Ranks.random(using: &generator)
      ranks.options.checkpoint = CheckpointOptions(folder: folder, interval: seed % 2 == 0 ? .zero : .seconds(1000))
      ranks.bounds.maxDepth = run < 4 ? 2 * run : nil
      ranks.bounds.timeout = run == 4 ? .milliseconds(20) : nil
      let resumes = workspace.names().contains("checkpoint")
      let isAlone = resumes && ranks.size == 1
      let result =
        try isAlone
        ? Checker(sample.system(), bounds: ranks.bounds, options: ranks.options).resume(from: folder)
        : ranks.check(resuming: resumes ? folder : nil, sample.system)
      if [.maxDepth, .timeout].contains(result.stopReason) {
        #expect(result.checkpoint?.isWritten == true, "seed \(seed)")
        continue
      }
      #expect(run > 1 || seed % 3 == 2, "seed \(seed)")
      sample.expectNaive(result, seed: seed)
      expectSame(result, sample.onOneMachine, "seed \(seed), run \(run), \(ranks.label)")
      ranks.expectShares(result, "seed \(seed), run \(run)")
      #expect(workspace.names() == [], "seed \(seed)")
      break
    }
  }

  @Test func damagedPartsAndOtherFoldersAreRefused() throws {
    var generator = SplitMix64(seed: 3)
    var sample = Sample(states: 200...200, fields: 4...4, using: &generator)
    sample.makeWhole()
    let workspace = try Workspace()
    let other = try Workspace()
    var ranks = Ranks(2, batch: 3, credits: 3)
    ranks.options.checkpoint = CheckpointOptions(folder: workspace.folder.path)
    ranks.bounds.maxDepth = 5
    let unshared = try ranks.check(
      adjust: { if $1 == 1 { $0.options.checkpoint?.folder = other.folder.path } }, sample.system)
    #expect(
      unshared.diskFailure?.reason == "rank 1 does not see the same folder; checkpoints need a shared file system")
    #expect(workspace.names() == [] && other.names() == [])

    #expect(try ranks.check(sample.system).checkpoint?.isWritten == true)
    let part = workspace.folder.appending(path: try #require(workspace.names().last))
    var bytes = try Data(contentsOf: part)
    bytes[bytes.count - 1] ^= 1
    try bytes.write(to: part)
    let damaged = try ranks.check(resuming: workspace.folder.path, sample.system)
    #expect(
      damaged.verdict == .inconclusive
        && damaged.diskFailure?.reason == "has changed since it was written: its checksum is wrong")
    #expect(workspace.names().count == 3)
  }
}

extension Array {
  fileprivate mutating func replace(with element: Element) { self = map { _ in element } }
}
