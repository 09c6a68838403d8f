import DistCheckConformance
import DistCheckReporting
import DistCheck
import TestSupport
import Testing

/// Compares the search over two processes' logs with one that tries every order on plain values.
@Suite(.timed) struct FrugalSearchTests {
  private typealias Line = (event: ShopEvent, time: Int)

  private struct Node: Hashable {
    var shop = PlainShop()
    var cut = [0, 0]
  }

  private static let skew = 3

  /// Whether some order fits, with up to one hidden refusal before each line.
  private func fits(_ logs: [[Line]]) -> Bool {
    var nodes: Set<Node> = [Node()]
    for _ in logs.joined() {
      var next: Set<Node> = []
      for node in nodes {
        for own in 0..<2 where node.cut[own] < logs[own].count {
          let line = logs[own][node.cut[own]]
          guard logs[1 - own].dropFirst(node.cut[1 - own]).allSatisfy({ line.time - $0.time <= Self.skew }) else {
            continue
          }
          var cut = node.cut
          cut[own] += 1
          let shops = [node.shop] + node.shop.decisions("Refuse").compactMap(node.shop.after)
          next.formUnion(shops.compactMap { $0.after(line.event) }.map { Node(shop: $0, cut: cut) })
        }
      }
      nodes = next
    }
    return !nodes.isEmpty
  }

  private func tight(_ random: inout SplitMix64) -> VerificationThresholds {
    var thresholds = VerificationThresholds()
    let all: [WritableKeyPath<VerificationThresholds, Int>] = [
      \.window, \.haste, \.frugalConfirmation, \.trustWithoutHiddenSteps, \.frugalTrust, \.distrust, \.lookahead,
    ]
    for threshold in all where random.chance(0.6) {
      thresholds[keyPath: threshold] = .random(in: 1...3, using: &random)
    }
    if random.chance(0.5) { thresholds.patience = .random(in: 0...2, using: &random) }
    return thresholds
  }

  @Test(.needs(.fullSize)) func agreesWithEveryOrder() throws {
    var verify = try ValueLogVerifier()
    let mapping = ShopLog(hidden: HiddenActions("Refuse", atMost: 1), order: .partial(skew: Double(Self.skew) + 0.5))
    var counts: [String: Int] = [:]
    for seed in Scale.first(40, of: 0..<1_000) {
      var random = SplitMix64(seed: seed)
      var events = PlainShop.run(length: 30, using: &random).filter { $0.step != "Refuse" }
      if seed % 2 == 1 { PlainShop.damage(&events, using: &random) }
      // The warehouse's clock is wrong, so the order of the timestamps seldom fits.
      let offset = Int.random(in: -Self.skew...Self.skew, using: &random)
      let lines = events.enumerated().map { Line($1, $0 + ($1.isOfWarehouse ? offset : 0) + 10) }
      let logs = [lines.filter { !$0.event.isOfWarehouse }, lines.filter(\.event.isOfWarehouse)]
      guard !logs[1].isEmpty else { continue }

      let expected: VerificationReport.Verdict = fits(logs) ? .accepted : .rejected
      for thresholds in [VerificationThresholds(), tight(&random)] {
        verify.thresholds = thresholds
        let report = try verify(files: logs.map { $0.map { "time=\($0.time) \($0.event.text)" } }, by: mapping)
        // With a window of a few events, the search may have freed the node that would prove a rejection.
        let mayGiveUp = thresholds.window <= 3 && report.verdict == .inconclusive
        #expect(report.verdict == expected || mayGiveUp, "seed \(seed), \(thresholds)")
        counts[report.verdict.rawValue, default: 0] += 1
        if report.ordering.isReduced { counts["reduced", default: 0] += 1 }
      }
    }
    #expect(["accepted", "rejected", "reduced"].allSatisfy { counts[$0, default: 0] > 0 }, "\(counts)")
  }

  /// Three hidden steps must come before the last line, and only one may come before each line.
  struct Chain: Specification {
    struct State { var steps: [String] = [], counted = 0 }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Prepare") { s in
        s.steps.count < 3
      } then: { s in
        s.steps.append("done")
      }
      Action("Idle") { _ in }
      Action("Count") { s in s.counted = s.steps.count }
      Action("Report") { s in
        s.counted == 3
      } then: { _ in
      }
      Action("Finish") { s in
        s.steps.count == 3
      } then: { s in
        s.steps = []
      }
    }
  }

  struct ChainLog: LogMapping {
    typealias Spec = Chain

    var hidden: HiddenActions { HiddenActions("Prepare", atMost: 1) }
    var order: LogOrder { .partial(skew: 0.5) }

    func read(_ line: LogValue, _ event: inout LogEvent<Chain>) throws {
      event.time = try line["time"].number
      event.is(try line["step"].string)
    }
  }

  @Test(arguments: [1, 2, 3, 8_192]) func hiddenStepsAreTakenEarlyIfALineNeedsThem(window: Int) throws {
    var verify = try ValueLogVerifier()
    verify.thresholds.window = window
    verify.thresholds.frugalConfirmation = 0
    let finish = ["time=9 step=Finish"]
    #expect(try verify(["time=1 step=Idle", "time=2 step=Idle"], finish, by: ChainLog()).verdict == .accepted)
    // Here every line fits without hidden steps, until a much later one shows that they were taken.
    let counting = ["Idle", "Idle", "Count", "Idle", "Idle"].enumerated().map { "time=\($0) step=\($1)" }
    #expect(try verify(counting, ["time=9 step=Report"], by: ChainLog()).verdict == .accepted)
    #expect(try verify(["time=1 step=Idle"], finish, by: ChainLog()).verdict == .rejected)
  }
}
