import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

/// Tests fault budgets on random systems. The reference tables have a separate state for each fault count.
@Suite(.timed) struct FaultBudgetTests {
  private static let kinds = [FaultKind("a"), FaultKind("b")]

  /// Marks some or all instances of an action as faults of one kind.
  private struct Mark {
    var kind: Int
    var ordinals: Set<Int>?

    func covers(_ ordinal: Int) -> Bool { ordinals?.contains(ordinal) ?? true }
  }

  private struct Case {
    var table: TableSystem
    var marks: [Mark?]
    var system: TransitionSystem

    init(seed: Int) {
      var generator = SplitMix64(seed: 1_000_000 + seed)
      let encoding = RandomEncoding(
        count: Int.random(in: 1...60, using: &generator), fieldCount: Int.random(in: 1...3, using: &generator),
        using: &generator)
      let counts = (0..<Int.random(in: 1...4, using: &generator)).map { _ in Int.random(in: 1...5, using: &generator) }
      table = TableSystem.random(stateCount: encoding.words.count, instanceCounts: counts, using: &generator)
      marks = counts.map { count in
        guard generator.chance(0.6) else { return nil }
        let ordinals = (0..<count).filter { _ in generator.chance(0.5) }
        return Mark(
          kind: Int.random(in: 0...1, using: &generator), ordinals: generator.chance(0.5) ? nil : Set(ordinals))
      }
      system = TransitionSystem(table, encoding)
      for case let (action, mark?) in zip(system.actions.indices, marks) {
        system.actions[action].fault = FaultBudgetTests.kinds[mark.kind]
        if mark.ordinals != nil { system.actions[action].isFaulty = { _, ordinal in mark.covers(ordinal) } }
      }
    }

    /// The same system with fault counters in its state: one for each limited kind, and one for the total.
    func limited(_ limits: [Int], total: Int) -> TableSystem {
      let isCounted = limits.map { $0 > 0 && $0 < .max }
      let sizes = [isCounted[0] ? limits[0] + 1 : 1, isCounted[1] ? limits[1] + 1 : 1, total < .max ? total + 1 : 1]
      let count = table.stateCount
      let copies = sizes.reduce(1, *)

      func taking(_ kind: Int, _ copy: Int) -> Int? {
        var counts = [copy % sizes[0], copy / sizes[0] % sizes[1], copy / sizes[0] / sizes[1]]
        if limits[kind] == 0 || total < .max && counts[2] == total || isCounted[kind] && counts[kind] == limits[kind] {
          return nil
        }
        if isCounted[kind] { counts[kind] += 1 }
        if total < .max { counts[2] += 1 }
        return counts[0] + sizes[0] * (counts[1] + sizes[1] * counts[2])
      }

      func copied(_ states: Set<Int>) -> Set<Int> {
        Set((0..<copies).flatMap { copy in states.map { $0 + copy * count } })
      }

      var result = table
      result.stateCount = count * copies
      result.actions = zip(table.actions, marks).map { rows, mark in
        (0..<copies).flatMap { copy in
          rows.map { successors in
            successors.enumerated().map { ordinal, successor in
              guard let successor else { return nil }
              guard let mark, mark.covers(ordinal) else { return successor + copy * count }
              return taking(mark.kind, copy).map { successor + $0 * count }
            }
          }
        }
      }

      result.broken = table.broken.map(copied)
      result.goals = table.goals.map(copied)
      result.isOutside = (0..<copies).flatMap { _ in table.isOutside }
      result.mayStop = (0..<copies).flatMap { _ in table.mayStop }
      result.brokenSteps = table.brokenSteps.map { pairs in
        var steps: Set<Int> = []
        for rows in result.actions {
          for (state, successors) in rows.enumerated() {
            for case let successor? in successors where pairs.contains(state % count * count + successor % count) {
              steps.insert(state * result.stateCount + successor)
            }
          }
        }
        return steps
      }

      return result
    }
  }

  @Test func randomSystems() {
    var verdicts: [CheckResult.Verdict: Int] = [:]
    for seed in Scale.first(small: 12, ci: 40, of: 0..<800) {
      let random = Case(seed: seed)
      var generator = SplitMix64(seed: seed)
      let limits = (0..<2).map { _ in [0, 1, 2, 3, Int.max].randomElement(using: &generator)! }
      let total = [0, 1, 2, 4, Int.max, Int.max].randomElement(using: &generator)!
      let budget = FaultBudget(
        limits: Dictionary(uniqueKeysWithValues: zip(Self.kinds, limits)), others: 0, total: total)
      let system = random.system.withFaults(budget)
      guard system.faultLimits != nil else { continue }

      let reference = random.limited(limits, total: total).explore()
      for search in searches.prefix(4) {
        let result = Checker(system, options: search.options).check()
        let label: Comment = "seed \(seed), \(budget), total \(total), \(search.label)"
        #expect(result.distinctStates == reference.distinct, label)
        #expect(result.generatedStates == reference.generated, label)
        #expect(result.depth == reference.depth, label)
        let lengths = result.properties.filter { $0.kind != .sometimes }.map { $0.trace?.steps.count }
        #expect(lengths == reference.invariants + reference.steps + [reference.deadlock], label)
        verdicts[result.verdict, default: 0] += 1

        for property in result.properties {
          guard let trace = property.trace else { continue }
          let taken = trace.steps.compactMap(\.fault)
          #expect(
            taken.count <= total
              && zip(Self.kinds, limits).allSatisfy { kind, limit in
                taken.count { $0 == kind } <= limit
              }, label)
          // The trace must also replay on the system without a fault budget.
          #expect((try? Checker(random.system).replay(trace.token))?.trace.steps.count == trace.steps.count, label)
        }
      }
    }

    let threshold = Scale.size(small: 0, ci: Scale.share(of: 200))
    #expect(verdicts[.holds, default: 0] > threshold && verdicts[.violated, default: 0] > threshold, "\(verdicts)")
  }

  /// Compares the minimal fault counts that cause a violation with a search under every budget.
  @Test func fewestFaults() {
    var broken = 0
    var unbroken = 0
    for seed in Scale.first(20, of: 0..<300) {
      let random = Case(seed: 5_000 + seed)
      guard !random.system.faultKinds.isEmpty else { continue }
      let limit = 3
      let vectors = (0...limit).flatMap { (sum: Int) -> [[Int]] in (0...sum).map { [$0, sum - $0] } }
      var expected: Set<[Int]> = []
      for vector in vectors where !expected.contains(where: { $0[0] <= vector[0] && $0[1] <= vector[1] }) {
        if random.limited(vector, total: .max).explore().isViolated { expected.insert(vector) }
      }
      let result = Checker(random.system).checkWithFewestFaults(limit: limit)
      let found = (result.faults?.fewest ?? []).map { count in
        Self.kinds.map { kind in count.counts.first { $0.kind == kind }?.count ?? 0 }
      }
      // Skip systems whose initial states are all outside the state constraint, because the search
      // checks nothing there.
      guard result.stopReason != .constraint else { continue }
      #expect(Set(found) == expected && found.count == expected.count, "seed \(seed): \(found), not \(expected)")
      #expect(found.map { $0[0] + $0[1] } == found.map { $0[0] + $0[1] }.sorted(), "seed \(seed)")
      if expected.isEmpty { unbroken += 1 } else { broken += 1 }
    }
    #expect(broken > Scale.share(of: 50) && unbroken > Scale.share(of: 50), "\(broken), \(unbroken)")
  }

  /// If the search for the fewest faults reports that a budget is safe, a plain search with that budget must agree.
  @Test(arguments: ["a=1", "b=any", "a=any,b=1", "none", "1"])
  func fewestFaultsClaimNoMore(text: String) throws {
    let budget = try #require(FaultBudget(text))
    for seed in Scale.first(small: 6, ci: 20, of: 0..<300) {
      var system = Case(seed: 5_000 + seed).system
      system.properties.removeAll { if case .sometimes = $0.predicate { true } else { false } }
      let result = Checker(system).checkWithFewestFaults(limit: 2, within: budget)
      let claimed = try #require(result.faults?.budget)
      #expect((FaultBudget(claimed.description) ?? .unlimited).phrase == claimed.phrase, "seed \(seed)")
      #expect(!result.holds || Checker(system.withFaults(claimed)).check().holds, "seed \(seed): \(claimed)")
    }
  }

  @Test(
    arguments: [
      ("none", "none"), ("2", "2"), ("crash=1,loss=2", "crash=1,loss=2"), ("loss=any", "loss=any"), ("", nil),
      ("crash", nil), ("crash=", nil), ("crash=1,", nil), ("crash=1,crash=2", nil), ("-1", nil), ("255", nil),
      ("loss=-1", nil), ("3,crash=1", "crash=1,3"), ("*=any,crash=0", "crash=0,*=any"), ("*=2", "*=2"),
      ("crash=1,2,3", nil), ("*=1,*=2", nil),
    ] as [(String, String?)])
  func text(text: String, expected: String?) {
    #expect(FaultBudget(text)?.description == expected)
  }

  @Test func phrases() {
    func phrase(_ budget: FaultBudget) -> String { budget.phrase }
    #expect(phrase([.crash: 1, .loss: 2]) == "with at most one crash and two losses")
    #expect(phrase([.crash: .max, .loss: 1]) == "with at most one loss and any number of crashes")
    #expect(phrase([.crash: .max]) == "with any number of crashes")
    #expect(phrase(FaultBudget("crash=2,3")!) == "with at most two crashes, and at most three faults in all")
    #expect(phrase(FaultBudget("crash=0,*=any")!) == "with no crashes and any number of other faults")
    #expect(phrase(FaultBudget("*=1")!) == "with at most one fault of each kind")
    #expect(phrase(.none) == "without faults")
    #expect(phrase(.atMost(1)) == "with at most one fault")
    #expect(phrase([.forgery: 3, .byzantine: 2]) == "with at most two Byzantine steps and three forgeries")
  }
}
