import DistCheck
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch
import TestSupport

/// Checks small random specifications under every combination of strategy, threads, symmetry and storage.
///
/// They are symmetric by construction: each rule applies to every node, and can only count the other nodes.
@Suite(.timed) struct CombinationTests {
  @Test(arguments: Scale.first(small: 1, ci: 12, of: 0..<240)) func everyCombination(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    try compare(RuledNodes(rules: .random(using: &generator)), "seed \(seed)")
  }

  private func compare(_ specification: RuledNodes, _ label: String) throws {
    var system = try specification.lowered()
    let plain = Checker(system, options: SearchOptions(threads: 1, storage: .full)).check()
    for search in searches {
      expectSame(Checker(system, options: search.options).check(), plain, "\(label), \(search.label)")
    }
    compareDepthFirst(system, plain, label)

    system.isSymmetric = true
    let orbits = Checker(system, options: SearchOptions(threads: 1, storage: .full)).check()
    #expect(orbits.fault == nil, "\(label): \(orbits.fault?.fault.message ?? "")")
    #expect(orbits.verdict == plain.verdict, "\(label), symmetry")
    #expect(orbits.properties.map(\.verdict) == plain.properties.map(\.verdict), "\(label), symmetry")
    #expect(orbits.depth == plain.depth, "\(label), symmetry")
    #expect(
      orbits.properties.map { $0.trace?.steps.count } == plain.properties.map { $0.trace?.steps.count },
      "\(label), symmetry")
    #expect(orbits.distinctStates == specification.orbits(levels: plain.depth), "\(label), symmetry")
    for search in searches {
      expectSame(Checker(system, options: search.options).check(), orbits, "\(label), symmetry, \(search.label)")
    }
    compareDepthFirst(system, orbits, label)
    for property in orbits.properties where property.verdict == .violated {
      guard let trace = property.trace else { continue }
      let replay = try Checker(system).replay(trace.token)
      #expect(replay.violated.contains(property.name), "\(label), symmetry: \(property.name)")
    }
  }

  private func compareDepthFirst(_ system: TransitionSystem, _ result: CheckResult, _ label: String) {
    for strategy in [SearchOptions.Strategy.depthFirst, .iterativeDeepening] {
      let label = "\(label), \(strategy.rawValue)\(system.isSymmetric ? ", symmetry" : "")"
      let other = Checker(system, options: SearchOptions(strategy: strategy)).check()
      #expect(other.verdict == result.verdict, "\(label)")
      if result.isComplete { #expect(other.distinctStates == result.distinctStates, "\(label)") }
      guard let violated = other.properties.first(where: { $0.verdict == .violated }), let trace = violated.trace else {
        continue
      }
      let replayed = try? Checker(system).replay(trace.token)
      #expect(replayed?.violated.contains(violated.name) == true, "\(label): \(violated.name)")
      if strategy == .iterativeDeepening,
        let shortest = result.properties.first(where: { $0.name == violated.name })?.trace
      {
        #expect(trace.steps.count == shortest.steps.count, "\(label): \(violated.name)")
      }
    }
  }

  /// Searches systems with thousands of states, with enough memory for only hundreds.
  @Test(arguments: Scale.first(1, of: 0..<6)) func statesOnDisk(seed: Int) throws {
    let stateCount = Scale.size(small: 6_000, ci: 30_000)
    let fieldCount = Scale.size(small: 2, ci: 4)
    let tableSlots = Scale.size(small: 4_096, ci: 15_000)

    var generator = SplitMix64(seed: seed)
    // Random states share no tree nodes, and tree nodes cannot be spilled. The integration tests cover spilled trees.
    var encoding: RandomEncoding
    repeat {
      encoding = RandomEncoding(count: stateCount, fieldCount: fieldCount, using: &generator)
    } while Packing(encoding.layout).bits > 56
    var table = TableSystem.random(stateCount: encoding.words.count, instanceCounts: [3, 2], using: &generator)
    if Scale.isSmall {
      // A violation would end the search before it has filled the table.
      table.broken = []
      table.brokenSteps = []
      table.mayStop = table.mayStop.map { _ in true }
    }

    let system = TransitionSystem(table, encoding)
    let workspace = try Workspace()
    defer { withExtendedLifetime(workspace) {} }
    let folder = workspace.folder.path
    let inMemory = Checker(system, options: SearchOptions(threads: 1)).check()
    for threads in 1...Scale.size(small: 1, ci: 3) {
      var options = SearchOptions(threads: threads, spillFolder: folder)
      options.thresholds.mostTableSlots = tableSlots  // also limits half-word slots
      var result = Checker(system, bounds: Bounds(memory: 160_000), options: options).check()
      if inMemory.distinctStates > tableSlots { #expect(result.spilledBytes > 0, "seed \(seed)") }
      // A state that is found again after it was spilled to disk counts twice in `newStates`.
      for k in result.actions.indices { result.actions[k].coverage.newStates = inMemory.actions[k].coverage.newStates }
      expectSame(result, inMemory, "seed \(seed), \(threads) threads, on disk")
    }
  }
}
