import DistCheck
import DistCheckKernel
import DistCheckRuntime
import DistCheckSearch
import TestSupport
import Testing

/// Lossy searches report only real violations, and say how much they may have missed.
@Suite(.timed) struct LossyTests {
  enum Item {}

  /// Stores with ample room: 32-bit hashes, and a bit array that stays nearly empty.
  static let roomy: [SearchOptions.Lossy] = [.hashCompaction(bits: 32), .bitstate(bytes: 1 << 16)]
  static let tight: [SearchOptions.Lossy] = [.hashCompaction(bits: 8), .bitstate(bytes: 16)]

  /// Every violation and trace agrees with the reference, whichever states are omitted.
  @Test(arguments: roomy + tight, [1, 2]) func randomSystems(lossy: SearchOptions.Lossy, threads: Int) {
    var violated = 0
    var omitted = 0
    var known = 0
    let seeds = Scale.first(small: 4, ci: 15, of: 0..<300)
    for seed in seeds {
      var generator = SplitMix64(seed: seed)
      let encoding = RandomEncoding(
        count: Int.random(in: 1...120, using: &generator), fieldCount: Int.random(in: 1...5, using: &generator),
        using: &generator)
      let instanceCounts = (0..<Int.random(in: 1...4, using: &generator)).map { _ in
        Int.random(in: 1...5, using: &generator)
      }
      let table = TableSystem.random(
        stateCount: encoding.words.count, instanceCounts: instanceCounts, using: &generator)
      let system = TransitionSystem(table, encoding)
      let exact = Checker(system).check()
      let options = SearchOptions(threads: threads, lossy: lossy)
      let result = Checker(system, options: options).check()
      let label = "seed \(seed)"
      #expect(result.verdict != .holds && !result.isComplete, "\(label)")
      let reason: StopReason = result.distinctStates == 0 ? .constraint : .lossy
      #expect(result.verdict == .violated || result.stopReason == reason, "\(label)")
      #expect(result.loss != nil && result.fault == nil, "\(label)")
      if result.verdict == .violated { #expect(exact.verdict == .violated, "\(label)") }
      let shortest = exact.properties.filter { $0.verdict == .violated }.compactMap { $0.trace?.steps.count }.min()
      for (property, other) in zip(result.properties, exact.properties) {
        if property.kind != .sometimes {
          #expect(property.verdict != .holds, "\(label)")
          guard let trace = property.trace else { continue }
          #expect(property.verdict == .violated, "\(label)")
          #expect(trace.steps.count >= shortest!, "\(label): \(property.name)")
          expectExecution(trace, table, radices: instanceCounts.map { [$0] }, seed: seed) { number in
            encoding.layout.value(at: encoding.words[number])
          }
          violated += 1
        } else if property.verdict == .holds {
          #expect(other.verdict == .holds || exact.verdict == .violated, "\(label)")
        }
      }
      let isExact = exact.properties.map(\.verdict).contains(.violated) == (result.verdict == .violated)
      if exact.isComplete { #expect(result.distinctStates <= exact.distinctStates, "\(label)") }
      if Self.roomy.contains(lossy) {
        known += 1
        #expect(isExact || result.stopReason == .lossy, "\(label)")
        #expect(result.distinctStates == exact.distinctStates, "\(label)")
        #expect(result.generatedStates == exact.generatedStates, "\(label)")
        #expect(result.depth == exact.depth, "\(label)")
        #expect(result.loss!.expectedOmissions < 0.01, "\(label)")
      } else if exact.isComplete && result.distinctStates < exact.distinctStates {
        omitted += 1
      }
    }
    if !Scale.isSmall { #expect(violated > Scale.share(of: 50)) }
    if Self.roomy.contains(lossy) { #expect(known == seeds.count) }
    // Only the bit array must omit states. Even 8-bit hashes rarely collide in a nearly empty table.
    if case .bitstate(16) = lossy, Scale.isNightly { #expect(omitted > 5, "\(omitted)") }
  }

  /// All subsets of up to 17 elements, each of which is reached in many ways.
  private func hypercube(dimensions: Int) throws -> TransitionSystem {
    typealias Corner = ID<Item, 17>.Set
    let cube = Sketch(Corner()) {
      Action("Flip", for: ID<Item, 17>.self) { _, k in
        k.index < dimensions
      } then: { s, k in
        if s.contains(k) { s.remove(k) } else { s.insert(k) }
      }
    }
    return try cube.lowered()
  }

  /// Stores that omit enough of the hypercube's states for a statistical test. A small cube leaves a hash table nearly
  /// empty, so below the nightly scale the only store is a bit array with four bits per state.
  static let crowded: [SearchOptions.Lossy] =
    Scale.isNightly
    ? [
      .hashCompaction(bits: 8), .hashCompaction(bits: 10), .hashCompaction(bits: 12),
      .bitstate(bytes: 65_536), .bitstate(bytes: 131_072), .bitstate(bytes: 524_288),
    ] : [.bitstate(bytes: 1_024)]

  /// Hardly any state of the hypercube is reachable only through omitted states, so the missing states are the omitted
  /// ones.
  @Test(arguments: crowded) func expectationIsMet(lossy: SearchOptions.Lossy) throws {
    let dimensions = Scale.size(11, nightly: 17)
    let corners: Int = 1 << dimensions
    let system = try hypercube(dimensions: dimensions)

    var expected = 0.0
    var missing = 0
    for seed in 0..<Scale.size(2, nightly: 8) {
      for threads in [1, 2] {
        var options = SearchOptions(threads: threads, lossy: lossy)
        options.hashSeed = UInt64(2 * seed + threads)
        let result = Checker(system, options: options).check()
        #expect(result.verdict == .inconclusive && result.stopReason == .lossy)
        #expect(result.distinctStates <= corners)
        #expect(result.actions[0].coverage.newStates == result.distinctStates - 1)
        #expect((0...1).contains(result.loss!.fill) && (0...1).contains(result.loss!.omissionProbability))
        expected += result.loss!.expectedOmissions
        missing += corners - result.distinctStates
      }
    }

    #expect(
      missing > 20 && Double(missing) / expected > 0.6 && Double(missing) / expected < 1.6, "\(missing), \(expected)")
  }

  @Test func nothingIsMissingWith32Bits() throws {
    let dimensions = Scale.size(small: 10, ci: 17)
    let corners: Int = 1 << dimensions
    let generated: Int = 1 + dimensions * corners

    for threads in [1, 3] {
      let options = SearchOptions(threads: threads, lossy: .hashCompaction(bits: 32))
      let result = Checker(try hypercube(dimensions: dimensions), options: options).check()
      #expect(result.loss!.kind == .hashCompaction && result.loss!.bits == 32)
      #expect(result.distinctStates == corners)
      #expect(result.generatedStates == generated)
      #expect(result.depth == dimensions + 1)
      #expect(result.loss!.expectedOmissions < 0.01)
      // At the small scale the table is nearly empty, so the expected number of omissions can be exactly zero.
      if !Scale.isSmall { #expect(result.loss!.expectedOmissions > 0) }
    }
  }

  /// At the nightly scale, the table grows several times, and the log is long enough to be read from disk.
  @Test(arguments: [SearchOptions.Lossy.hashCompaction(bits: 31), .bitstate(bytes: 1 << 26)])
  func longWay(lossy: SearchOptions.Lossy) throws {
    let depth = Scale.size(300, nightly: 3_000)
    let system = try chain(to: 3_000_000) { Always("less") { s in s < 2_900_000 } }.lowered()
    let result = Checker(system, bounds: Bounds(maxDepth: depth), options: SearchOptions(lossy: lossy)).check()
    #expect(result.verdict == .inconclusive && result.stopReason == .maxDepth && result.distinctStates == depth)

    typealias Corner = ID<Item, 21>.Set
    let dimensions = Scale.size(10, nightly: 21)
    let lattice = Sketch(Corner()) {
      Action("Insert", for: ID<Item, 21>.self) { s, k in
        k.index < dimensions && !s.contains(k)
      } then: { s, k in
        s.insert(k)
      }
    } properties: {
      Always("not all") { s in s.count < dimensions }
    }

    let found = Checker(try lattice.lowered(), options: SearchOptions(threads: 2, lossy: lossy)).check()
    let omitted: Int = (1 << dimensions) - found.distinctStates
    #expect(found.verdict == .violated && found.stopReason == nil)
    #expect(found.counterexample?.steps.count == dimensions + 1)
    #expect(omitted >= 0)
    #expect(omitted < Scale.size(2, nightly: 1000))
  }

  @Test func memory() throws {
    let bounds = Bounds(memory: 1 << 20)
    let options = SearchOptions(threads: 1, lossy: .hashCompaction(bits: 32))
    let result = Checker(try hypercube(dimensions: 17), bounds: bounds, options: options).check()
    #expect(result.verdict == .inconclusive && result.stopReason == .memory)
  }
}
