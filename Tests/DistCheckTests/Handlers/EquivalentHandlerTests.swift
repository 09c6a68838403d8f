import DistCheck
import DistCheckKernel
import DistCheckSearch
import Foundation
import TestSupport
import Testing

/// Equivalent ways to write a server must give the same verdict.
@Suite(.timed) struct EquivalentHandlerTests {
  private enum Outcome: Hashable {
    case holds, violated
    /// The search has reported a race with an unnamed condition.
    case race
    case other(String)
  }

  /// The number of pairs to compare. `DISTCHECK_HANDLER_PAIRS` overrides it.
  private static var pairCount: Int {
    let given = ProcessInfo.processInfo.environment["DISTCHECK_HANDLER_PAIRS"].flatMap { Int($0) }
    return given ?? min(Scale.size(small: 18, ci: 72) * Scale.factor, 1_000)
  }

  private func search(_ design: HandlerDesign, _ form: HandlerDesign.Form) throws -> CheckResult {
    let model = HandlerSpecification(design: design, form: form).model
    if design.kind == .name && design.reference == .scenario { return try check(model) }
    let system = try model.lowered().withoutHiddenInputTest
    return Checker(system, options: SearchOptions(threads: 1)).check()
  }

  private func outcome(of result: CheckResult) -> Outcome {
    switch result.verdict {
    case .holds: .holds
    case .violated: .violated
    case _ where result.fault?.fault.message.contains("another thread tests") == true: .race
    default: .other(result.fault?.fault.message ?? "\(result.verdict)")
    }
  }

  @Test func randomPairsAgree() throws {
    var counts: [HandlerDesign.Kind: [Outcome: Int]] = [:]
    var designs: [HandlerDesign] = []
    for seed in 0..<Self.pairCount {
      let design = HandlerDesign(seed: seed)
      let outcomes = try design.forms.map { outcome(of: try search(design, $0)) }
      designs.append(design)
      counts[design.kind, default: [:]][outcomes[0], default: 0] += 1

      // The second form names its condition. The first may be refused instead, but only if there is a race.
      let isRefused = outcomes[0] == .race && design.condition.isRacy && design.threads > 1
      #expect(isRefused || outcomes[0] == outcomes[1], "seed \(seed), \(design.kind): \(design.forms) give \(outcomes)")
      #expect([.holds, .violated].contains(outcomes[1]), "seed \(seed): \(outcomes[1])")
    }

    if Scale.isSmall {
      // The small sample cannot cover every feature, but it must contain both verdicts.
      let seen: Set<Outcome> = Set(counts.values.flatMap { $0.keys })
      #expect(seen.contains(.holds) && seen.contains(.violated), "\(counts)")
    } else {
      expectEveryFeature(in: designs, counts: counts)
    }
  }

  /// Checks that the random designs cover every feature, and that each kind has had every possible outcome.
  private func expectEveryFeature(in designs: [HandlerDesign], counts: [HandlerDesign.Kind: [Outcome: Int]]) {
    let least = max(1, Self.pairCount / 100)
    for kind in HandlerDesign.Kind.allCases {
      for outcome in [.holds, .violated] + (kind == .race ? [Outcome.race] : []) {
        #expect(counts[kind]?[outcome] ?? 0 >= least, "too few pairs of the kind \(kind) are \(outcome): \(counts)")
      }
    }
    #expect(Set(designs.map(\.threshold)) == [1, 2, 3] && Set(designs.map(\.threads)) == [1, 2, 3])
    #expect(Set(designs.filter { $0.kind == .name }.map(\.reference)) == Set(HandlerDesign.Reference.allCases))
    #expect(Set(designs.map(\.condition)) == Set(HandlerDesign.Condition.allCases))
    #expect(designs.contains { $0.isFaulty } && designs.contains { $0.threads > 1 && $0.crashes != .never })
  }

  /// Treating a handler's threads as interchangeable reduces the state count. Strong fairness distinguishes the
  /// threads, so the count is then the same as for separate copies of the handler.
  @Test(arguments: [false, true])
  func anyIdleThreadTakesARequestOnlyUnderStrongFairness(isStrong: Bool) throws {
    var design = HandlerDesign()
    design.threads = 2
    design.calls = 2
    design.threshold = 3
    design.fairness = isStrong ? .strong : .weak

    let concurrent = try search(design, .concurrent)
    let repeated = try search(design, .repeated)
    #expect(concurrent.holds && repeated.holds)
    #expect((concurrent.distinctStates == repeated.distinctStates) == isStrong)
  }

  /// The second reply comes first only if the server crashes while a duplicate stays in flight.
  @Test func aCrashWithADuplicateCountsAsTwoFaults() throws {
    var design = HandlerDesign()
    design.kind = .duplicate
    design.transport = .fifo.duplicating
    design.crashes = .restarting

    let budgets: [(budget: FaultBudget, holds: Bool)] = [
      (.atMost(1), true), (.atMost(2), false), ([.crash: .max], true), ([.duplication: 1], true),
      ([.crash: 1, .duplication: 1], false),
    ]
    let forms: [HandlerDesign.Form] = [.oneStep, .effectThenReply, .effectInReply]
    for form in Scale.first(small: 1, ci: 3, of: forms) {
      for (budget, holds) in budgets {
        let result = try check(HandlerSpecification(design: design, form: form).model.faults(budget))
        #expect(result.verdict == (holds ? .holds : .violated), "\(form), \(budget)")
      }
    }
  }
}
