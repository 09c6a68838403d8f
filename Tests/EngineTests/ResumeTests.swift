import DistCheck
import DistCheckTemporal
import Foundation
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch
import TestSupport

/// Aborts searches as if the process had been killed, and resumes them from the last checkpoint until they finish.
/// Their results must match those of an uninterrupted search.
@Suite(.timed) struct ResumeTests {
  private let workspace: Workspace

  init() throws { workspace = try Workspace() }

  @Test(arguments: Scale.first(1, of: 0..<6)) func tables(batch: Int) throws {
    var rounds = 0
    for seed in Scale.first(small: 4, ci: 25, of: (batch * 25)..<(batch * 25 + 25)) {
      var generator = SplitMix64(seed: seed)
      let encoding = RandomEncoding(
        count: Int.random(in: 100...600, using: &generator), fieldCount: 3, using: &generator)
      let table = TableSystem.random(stateCount: encoding.words.count, instanceCounts: [3, 2, 4], using: &generator)
      rounds += try expectResumable(TransitionSystem(table, encoding), "seed \(seed)", using: &generator)
    }
    if !Scale.isSmall { #expect(rounds > 60, "searches are hardly ever resumed") }
  }

  /// The search is aborted in a level with many witnesses, before or after it finds the least witness.
  @Test func witnesses() throws {
    for seed in Scale.first(small: 3, ci: 10, of: 0..<40) {
      var generator = SplitMix64(seed: seed)
      let encoding = RandomEncoding(count: 400, fieldCount: 3, using: &generator)
      var table = TableSystem.random(stateCount: encoding.words.count, instanceCounts: [3, 3], using: &generator)
      table.broken = []
      table.brokenSteps = []
      table.mayStop = table.mayStop.map { _ in true }
      table.isOutside = table.isOutside.map { _ in false }
      table.goals = [Set(table.widestLevel.filter { _ in generator.chance(0.7) })]
      _ = try expectResumable(TransitionSystem(table, encoding), "seed \(seed)", using: &generator)
    }
  }

  /// There are more levels than depth labels, so the search records each level. With a spill folder, some are spilled.
  @Test(arguments: [nil, 1 << 30]) func deepLevels(memory: Int?) throws {
    var thresholds = StorageThresholds()
    thresholds.itemShare = 1 << 18
    thresholds.chunkWords = 32
    var rounds = 0
    for seed in Scale.first(1, of: 0..<8) {
      var generator = SplitMix64(seed: seed)
      let encoding = RandomEncoding(count: Scale.size(600, nightly: 1200), fieldCount: 2 + seed % 3, using: &generator)
      let table = TableSystem.deep(stateCount: encoding.words.count, using: &generator)
      rounds += try expectResumable(
        TransitionSystem(table, encoding), "seed \(seed)", thresholds, memory: memory, using: &generator)
    }
    #expect(rounds > Scale.share(of: 40), "searches are hardly ever gone on with")
  }

  /// One search combines deep levels, tree reshaping, and spilled frontier entries and states. A plain `swift test`
  /// spills only frontier entries.
  @Test(arguments: Scale.first(1, of: 0..<4)) func allBordersAtOnce(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    let stateCount = Scale.size(small: 800, ci: 6000)
    let encoding = RandomEncoding(count: stateCount, fieldCount: 2 + seed % 6, using: &generator)
    let table = TableSystem.deep(stateCount: encoding.words.count, using: &generator)
    var thresholds = StorageThresholds.tiny([1, 3, 16].randomElement(using: &generator)!)
    thresholds.itemShare = [4, 1 << 14, 1 << 18, 1 << 28].randomElement(using: &generator)!
    thresholds.mostTableSlots = 4 * 3 * 512
    _ = try expectResumable(
      TransitionSystem(table, encoding), "seed \(seed)", thresholds, memory: 1 << 30, using: &generator)
  }

  /// The trees are reshaped in the deep level in which the search was aborted.
  @Test func newCutsInDeepLevels() throws {
    // The graph is a chain of 130 states, followed by levels of 30 and 600 states.
    let steps: [[Int?]] = (0..<760).map { state in
      let targets =
        switch state {
        case ..<129: [state + 1]
        case 129: Array(130..<160)
        case ..<160: (0..<20).map { 160 + (state - 130) * 20 + $0 }
        default: [Int]()
        }
      return (0..<30).map { $0 < targets.count ? targets[$0] : nil }
    }
    let table = TableSystem(
      stateCount: 760, initial: [0], actions: [steps], broken: [], brokenSteps: [], goals: [[759]],
      isOutside: steps.map { _ in false }, mayStop: steps.map { _ in true })
    for seed in Scale.first(small: 1, ci: 2, of: 0..<12) {
      var generator = SplitMix64(seed: seed)
      let encoding = RandomEncoding(count: 760, fieldCount: 8, using: &generator)
      var thresholds = StorageThresholds.tiny(3)
      thresholds.firstReshape = Int.random(in: 400...700, using: &generator)
      _ = try expectResumable(TransitionSystem(table, encoding), "seed \(seed)", thresholds, using: &generator)
    }
  }

  /// Resumes searches that use temporal properties and symmetry reduction.
  @Test(.needs(.fullSize), arguments: Scale.first(1, of: (0..<6).reversed())) func ruledNodes(batch: Int) throws {
    var rounds = 0
    for seed in (batch * 12)..<(batch * 12 + 12) {
      var generator = SplitMix64(seed: seed)
      var specification = RuledNodes(rules: .random(using: &generator))
      if generator.chance(0.7) {
        specification.fairness = (0..<6).map { _ in
          [.none, .weak, .weak, .strong].randomElement(using: &generator)!
        }
        specification.temporal = .plain(nodes: Int.random(in: 2...5, using: &generator), atoms: 7, using: &generator)
      }
      var system = try specification.lowered()
      system.isSymmetric = generator.chance(0.5)
      rounds += try expectResumable(
        system, "seed \(seed), symmetry \(system.isSymmetric)", using: &generator)
    }
    #expect(rounds > 20, "searches are hardly ever gone on with")
  }

  /// A resumed search sees only part of a cycle. In that part, some bits seem to change in only one direction.
  @Test func cycleAcrossCheckpoints() throws {
    struct Ring: Specification {
      struct State: BitwiseCopyable { var place: Bounded<0, 11> = 0 }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Next", fairness: .weak) { _ in
          true
        } then: { s in
          s.place = Bounded((s.place.value + 1) % 12)
        }
      }
      var properties: Properties<State> { EventuallyAlways("away") { s in s.place.value > 0 } }
    }
    for seed in 0..<5 {
      var generator = SplitMix64(seed: seed)
      #expect(try expectResumable(Ring().lowered(), "seed \(seed)", using: &generator) > 1)
    }
  }

  /// Resumes searches whose states do not fit in memory.
  @Test func onDisk() throws {
    var rounds = 0
    for seed in Scale.first(2, of: 0..<8) {
      var generator = SplitMix64(seed: seed)
      // Random states share no tree nodes, and tree nodes cannot be spilled. So this uses only states
      // of fewer than 56 bits.
      var system: TransitionSystem
      repeat {
        let encoding = RandomEncoding(count: 8000, fieldCount: 2, using: &generator)
        var table = TableSystem.random(stateCount: encoding.words.count, instanceCounts: [3, 2], using: &generator)
        table.broken = []
        table.brokenSteps = []
        if seed > 0 { table.mayStop = table.mayStop.map { _ in true } }
        system = TransitionSystem(table, encoding)
      } while system.packing.bits > 56
      rounds += try expectResumable(system, "seed \(seed), on disk", memory: 120_000, using: &generator)
    }
    #expect(rounds > Scale.share(of: 12), "searches are hardly ever gone on with")
  }

  /// The spilled states are tree-compressed, even if the search resumes without checkpoints or a spill folder.
  @Test(.needs(.fullSize), arguments: Scale.first(1, of: 0..<4)) func treesStayTrees(seed: Int) throws {
    let folder = workspace.folder.path
    var generator = SplitMix64(seed: seed)
    let encoding = RandomEncoding(count: 2000, fieldCount: 8, using: &generator)
    let system = TransitionSystem(.deep(stateCount: 2000, using: &generator), encoding)
    var first = SearchOptions(threads: 1, spillFolder: "\(folder)/disk")
    first.checkpoint = CheckpointOptions(folder: "\(folder)/saved")
    first.thresholds.itemShare = 1 << 40
    first.searchThresholds.rendezvousPerCheckpoint = 200
    first.searchThresholds.rendezvousBeforeDeath = 200
    try #require(Checker(system, options: first).check().isAbandoned)
    var second = SearchOptions(threads: 1)
    second.thresholds = .goingOver(at: 1, 3)
    let whole = Checker(system, options: second).check()
    expectSame(try Checker(system, options: second).resume(from: "\(folder)/saved"), whole, "seed \(seed)")
  }

  /// No checkpoint is written until all initial states are stored. An earlier checkpoint could not be resumed, and
  /// would prevent a new search from using the folder.
  @Test func stoppedAmongInitialStates() throws {
    let folder = workspace.folder.path
    // The initial states take at least two seconds, so the timeout expires while they are being checked.
    var sketch = chain(to: 0) { Always("slow") { s in usleep(100) <= 0 } }
    sketch.initial = Array(0..<20_000)
    var options = SearchOptions(threads: 1)
    options.checkpoint = CheckpointOptions(folder: folder)
    let result = Checker(try sketch.lowered(), bounds: Bounds(timeout: .milliseconds(1)), options: options).check()
    #expect(result.stopReason == .timeout)
    #expect(FileManager.default.fileExists(atPath: "\(folder)/checkpoint") == (result.distinctStates == 20_000))
  }

  /// - Returns: How many times the search was started or resumed.
  private func expectResumable(
    _ system: TransitionSystem, _ label: String, _ thresholds: StorageThresholds = StorageThresholds(),
    memory: Int? = nil, using generator: inout SplitMix64
  ) throws -> Int {
    let folder = workspace.folder.appending(path: "\(UUID())").path
    let witnesses = Set(system.properties.map(\.name))
    var options = SearchOptions(threads: 1, storage: .full)
    options.searchThresholds.firstPeriodicCheck = 16
    options.searchThresholds.periodicCheckFactor = 2
    let whole = Checker(system, options: options, wantedWitnesses: witnesses).check()

    options.storage = .automatic
    options.thresholds = thresholds
    options.thresholds.lineAttempts = 1
    options.searchThresholds.leastSharedWork = .zero
    options.checkpoint = CheckpointOptions(folder: "\(folder)/saved")
    if memory != nil { options.spillFolder = "\(folder)/disk" }
    var result: CheckResult?
    var rounds = 0
    while result?.isAbandoned ?? true {
      options.threads = Int.random(in: 1...3, using: &generator)
      options.searchThresholds.sources = [1, 1, 2, 3, 64].randomElement(using: &generator)!
      options.searchThresholds.successors = [1, 2, 3, 512].randomElement(using: &generator)!
      let rests = memory == nil ? 1...3 : 1...20
      options.searchThresholds.rendezvousPerCheckpoint = Int.random(in: rests, using: &generator)
      // A finding that ends the search is not saved, so a search that is always aborted within a level would never
      // finish.
      options.searchThresholds.rendezvousBeforeDeath =
        rounds > 40
        ? nil
        : options.searchThresholds.rendezvousPerCheckpoint! * Int.random(in: 1...3, using: &generator) + rounds / 4
      let checker = Checker(
        system, bounds: memory.map { Bounds(memory: $0) } ?? Bounds(), options: options, wantedWitnesses: witnesses)
      let isThere = FileManager.default.fileExists(atPath: "\(folder)/saved/checkpoint")
      result = isThere ? try checker.resume(from: "\(folder)/saved") : checker.check()
      rounds += 1
    }
    if var result {
      if memory != nil {
        // With spilling, a state that is found again counts twice in `newStates`, and temporal properties are not
        // checked.
        for k in result.actions.indices { result.actions[k].coverage.newStates = whole.actions[k].coverage.newStates }
      }
      expectSame(result, whole, "\(label), \(rounds) rounds")
      #expect(result.properties.map(\.temporal) == whole.properties.map(\.temporal), "\(label)")
    }
    #expect(!FileManager.default.fileExists(atPath: "\(folder)/saved/checkpoint"), "\(label)")
    return rounds
  }
}

extension TableSystem {
  /// The states of the widest level, not counting the initial level.
  fileprivate var widestLevel: Set<Int> {
    var seen = Set(initial)
    var level = Set(initial)
    var widest = Set<Int>()
    while !level.isEmpty {
      level = Set(level.flatMap { state in actions.flatMap { $0[state].compactMap { $0 } } }).subtracting(seen)
      seen.formUnion(level)
      if level.count > widest.count { widest = level }
    }
    return widest
  }
}
