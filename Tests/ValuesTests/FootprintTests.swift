import DistCheckSwift
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// Without a network, the step cache looks steps up by the collections that they read.
@Suite(.timed) struct FootprintTests {
  /// A symmetric specification whose actions read, change, move and overwrite collections, as a seed decides.
  private struct Shelves: Specification {
    typealias Owner = ID<Nodes, 2>
    struct Pair {
      var left: [Int] = []
      var right: [Int] = []
    }
    struct State {
      var owners: Set<Owner> = []
      var counts: [Owner: Int] = [:]
      var pair = Pair()
      var label = ""
      var isOn = false
      @Ghost var history: [Int] = []
    }

    var seed = 0

    private func draw(_ question: Int..., below limit: Int) -> Int {
      var random = SplitMix64(seed: question.reduce(seed) { $0 &* 31 &+ $1 })
      return Int(random.next() % UInt64(limit))
    }

    private func test(_ question: Int, _ s: State, _ owner: Owner) -> Bool {
      switch draw(1, question, below: 9) {
      case 0: !s.owners.contains(owner)
      case 1: s.counts[owner] != 1
      case 2: s.pair.left.isEmpty
      case 3: s.pair.left == s.pair.right
      // The second collection is first read deep in the search.
      case 4: s.pair.left.count < 2 || s.pair.right.isEmpty
      case 5: !s.isOn || s.counts.isEmpty
      case 6: s.label != "b"
      default: true
      }
    }

    private func change(_ question: Int, _ s: inout State, _ owner: Owner) {
      switch draw(2, question, below: 12) {
      case 0: s.owners.formSymmetricDifference([owner])
      case 1: s.counts[owner] = (s.counts[owner, default: 0] + 1) % 2
      case 2: s.pair.left = Array((s.pair.left + [s.isOn ? 1 : 0]).suffix(2))
      case 3: s.pair.right = s.pair.left
      case 4: s.pair = Pair(left: s.pair.right, right: s.pair.left)
      case 5: s.pair.left = []
      case 6: s.pair.right = [1]
      case 7: if s.isOn { s.owners = [owner] }
      case 8: s.label = s.label == "a" ? "b" : "a"
      case 9: s.$history.update { $0 = [question % 2] }
      default: s.isOn.toggle()
      }
    }

    var initial: Initial<State> { State() }
    var interchangeable: Interchangeable { Owner.self }

    var actions: Actions<State> {
      for number in 0..<6 {
        Action("Step \(number)", for: Owner.self, fairness: .weak, fault: number == 0 ? .crash : nil) { s, owner in
          test(number, s, owner)
        } then: { s, owner in
          change(number, &s, owner)
          change(number + 10, &s, owner)
        }
      }
      Action("Leave", each: \.owners) { s, owner in s.owners.remove(owner) }
      if draw(3, below: 8) == 0 { Action("Trap") { s in s.isOn = s.pair.right.count == 2 && s.pair.left[0] == 1 } }
    }

    private func holds(_ question: Int, _ s: State) -> Bool { Owner.all.contains { test(question, s, $0) } }

    var properties: Properties<State> {
      Always("safe") { s in (20..<26).contains { holds($0, s) } }
      Sometimes("on") { s in s.isOn || holds(26, s) }
      if draw(4, below: 3) == 0 { Eventually("settled") { s in !holds(27, s) || s.isOn } }
      if draw(5, below: 3) == 0 { Always("short") { s in s.history.count < 2 } }
    }
    func constraint(_ s: State) -> Bool { holds(28, s) || holds(29, s) || s.pair.left.isEmpty }
    func mayStop(_ s: State) -> Bool { holds(30, s) }
    static var models: Models { [] }
  }

  private func result(seed: Int, _ thresholds: TableThresholds) throws -> CheckResult {
    var system = try Shelves(seed: seed).lowered()
    system.findHiddenInputs = nil
    if seed % 4 == 1 { system = try system.symmetric() }
    if seed % 5 < 2 { system = system.withFaults([.crash: 1]) }

    var options = SearchOptions(threads: seed % 2 + 1)
    options.tables = thresholds
    options.searchThresholds.leastShared = 0
    guard seed % 7 == 3 else { return Checker(system, options: options).check() }

    let workspace = try Workspace()
    defer { withExtendedLifetime(workspace) {} }
    let folder = "\(workspace.folder.path)/saved"
    options.checkpoint = CheckpointOptions(folder: folder)
    let stopped = Checker(system, bounds: Bounds(maxDepth: 3), options: options).check()
    guard stopped.stopReason == .maxDepth, stopped.verdict == .inconclusive else { return stopped }
    return try Checker(system, options: options).resume(from: folder)
  }

  @Test func randomSpecificationsAgreeWithThePlainSearch() throws {
    var lookups = 0
    var misses = 0
    var verdicts: Set<CheckResult.Verdict> = []

    for seed in Scale.first(small: 1, ci: 35, of: 0..<500) {
      let plain = try result(seed: seed, .never)
      let cached = try result(seed: seed, TableThresholds(rows: [.max, 1, .max, 2, .max, 3][seed / 2 % 6]))
      #expect(cached.comparableParts == plain.comparableParts, "seed \(seed)")
      #expect(plain.facts.stepCache == nil)

      lookups += cached.facts.stepCache?.lookups ?? 0
      misses += cached.facts.stepCache?.rows ?? 0
      verdicts.insert(plain.verdict)
    }
    #expect(10 * (lookups - misses) > lookups && lookups > 0, "\(misses) of \(lookups) lookups failed")
    #expect(verdicts.count >= (Scale.isSmall ? 1 : 3))
  }

  private struct Lists {
    var first: [Int] = []
    var second: [Int] = []
  }

  @Test func aStepIsRememberedForAllValuesOfACollectionThatItDoesNotRead() throws {
    let lists = Machine(Lists()) {
      Action("first") { s in s.first = Array(repeating: 0, count: (s.first.count + 1) % 10) }
      Action("second") { s in s.second = Array(repeating: 0, count: (s.second.count + 1) % 10) }
    }
    var options = SearchOptions(threads: 1)
    options.tables = TableThresholds(rows: .max)
    let result = Checker(try lists.lowered(), options: options).check()

    // Each action reads a decoy once, and then runs for ten lengths. The constraint and `mayStop` run at most once.
    let statistics = try #require(result.facts.stepCache)
    #expect(result.distinctStates == 100)
    #expect((22...24).contains(statistics.rows) && statistics.lookups >= 200)
  }
}
