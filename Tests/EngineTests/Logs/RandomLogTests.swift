import DistCheckConformance
import DistCheckMessages
import DistCheckReporting
import TestSupport
import Testing

@testable import DistCheck
@testable import DistCheckMappings

/// Compares trace validation with `LogOracle` on random log files, using every strategy and thresholds of 1, 2 and 3.
@Suite(.timed) struct RandomLogTests {
  @Test func agreeWithTheOracle() throws {
    let workspace = try Workspace()
    var counts: [String: Int] = [:]
    for seed in Scale.first(small: 10, ci: 100, of: 0..<2000) {
      var generator = SplitMix64(seed: 1_200_000 + seed)
      let log = RandomLog(using: &generator)
      let paths = try files(of: log, in: workspace, &generator)
      guard !paths.isEmpty else { continue }
      let oracle = LogOracle(log)
      for strategy in [Request.Verification.Strategy.automatic, .breadth, .depth] {
        for isTight in [false, true] {
          var request = Request.Verification(log: .init(paths: paths, names: paths, configurations: []), mapping: "m")
          request.strategy = strategy
          request.triesAllOrders = generator.chance(0.3)
          request.wantsTimeline = generator.chance(0.2)
          request.countsCoverage = generator.chance(0.2)
          // Some lines receive a message that no line sends.
          request.allowedGaps = [.missingLines]
          request.explains = strategy == .breadth && generator.chance(0.3)
          if isTight, generator.chance(0.3) { request.maxStates = Int.random(in: 1...30, using: &generator) }
          let thresholds = isTight ? Self.tight(&generator) : VerificationThresholds()
          let report = try verify(log, request, thresholds, isSymmetric: generator.chance(0.5))
          compare(report, log, oracle, request, isTight: isTight, "seed \(seed), \(strategy), \(thresholds)", &counts)
        }
      }
    }

    #expect(counts["total accepted", default: 0] + counts["partial accepted", default: 0] > 0, "\(counts)")
    if !Scale.isSmall { expectEveryOutcome(in: counts) }
    // The reduction relies on sampling, which is limited here to at most three events, so it may
    // rarely miss a behaviour.
    #expect(counts["missed by trials", default: 0] * 100 <= counts["reduced", default: 0], "\(counts)")
    print("random logs: \(counts.sorted { $0.key < $1.key })")
  }

  private func expectEveryOutcome(in counts: [String: Int]) {
    for kind in ["accepted", "rejected", "violated", "inconclusive"] + (Scale.isNightly ? ["spec-error"] : []) {
      for order in ["total", "partial"] {
        #expect(counts["\(order) \(kind)", default: 0] > 0, "\(order) \(kind): \(counts)")
      }
    }
    for kind in ["reduced", "changed to depth", "ruled out"] { #expect(counts[kind, default: 0] > 0, "\(counts)") }
  }

  private static func tight(_ generator: inout SplitMix64) -> VerificationThresholds {
    var thresholds = VerificationThresholds()
    let all: [WritableKeyPath<VerificationThresholds, Int>] = [
      \.lineWork, \.totalWork, \.maxLineWork, \.lookahead, \.window, \.confirmation, \.trialLength,
    ]
    for threshold in all where generator.chance(0.7) {
      thresholds[keyPath: threshold] = Int.random(in: 1...3, using: &generator)
    }
    if generator.chance(0.3) { thresholds.trust = Int.random(in: 1...3, using: &generator) }
    if generator.chance(0.7) { thresholds.shortAttempt = Int.random(in: 1...3, using: &generator) }
    thresholds.isFrugal = generator.chance(0.5)
    let frugal: [WritableKeyPath<VerificationThresholds, Int>] = [
      \.haste, \.frugalConfirmation, \.trustWithoutHiddenSteps, \.frugalTrust, \.distrust,
    ]
    for threshold in frugal where generator.chance(0.5) {
      thresholds[keyPath: threshold] = Int.random(in: 1...3, using: &generator)
    }
    if generator.chance(0.6) { thresholds.patience = Int.random(in: 0...2, using: &generator) }
    return thresholds
  }

  /// Writes the log as one file per process, as one file in chronological order, or as one file grouped by process.
  private func files(of log: RandomLog, in workspace: Workspace, _ generator: inout SplitMix64) throws -> [String] {
    let own = (0..<3).map { process in log.lines.filter { $0.process == process } }.filter { !$0.isEmpty }
    let parts =
      log.isTotal ? [log.lines] : [own, own, [log.lines], [own.flatMap { $0 }]].randomElement(using: &generator)!
    // A file without any checked line would cause an unrelated error.
    guard parts.allSatisfy({ $0.contains { $0.action != nil } }) else { return [] }
    return try parts.enumerated().map { try workspace.write("log-\($0)", log.text(of: $1)).path }
  }

  private func verify(
    _ log: RandomLog, _ request: Request.Verification, _ thresholds: VerificationThresholds, isSymmetric: Bool
  ) throws -> VerificationReport {
    let mapping = RandomNodesLog(
      specification: RandomNodes(rules: log.rules), hidden: HiddenActions("A0", atMost: log.hiddenLimit),
      order: log.isTotal ? .file : .partial(skew: log.skew), identitiesComeFromLines: isSymmetric)
    return try LogVerification.report(
      of: try mapping.specification.lowered(), request, specification: "s", pattern: nil, thresholds: thresholds
    ) {
      let interpreter = MappedLog(mapping)
      try interpreter.begin(
        LogPreview(configuration: LogConfiguration(records: []), isComplete: true, context: interpreter.context) { _ in
        })
      return interpreter
    }
  }

  private func compare(
    _ report: VerificationReport, _ log: RandomLog, _ oracle: LogOracle, _ request: Request.Verification, isTight: Bool,
    _ label: String, _ counts: inout [String: Int]
  ) {
    let label = Comment(
      rawValue: "\(label): \(report.verdict), \(oracle.mostWhole) and \(oracle.most) of \(oracle.count)")

    counts["\(log.isTotal ? "total" : "partial") \(report.verdict.rawValue)", default: 0] += 1
    if report.notes.contains(where: { $0.contains("rule out") }) { counts["ruled out", default: 0] += 1 }
    if report.ordering.isReduced { counts["reduced", default: 0] += 1 }
    if log.isTotal, request.strategy == .automatic, report.strategy == "depth" {
      counts["changed to depth", default: 0] += 1
    }

    #expect(!report.ordering.isReduced || isTight && !request.triesAllOrders, label)
    let isAccepted = oracle.mostWhole == oracle.count
    switch report.verdict {
    case .accepted: return #expect(isAccepted, label)
    case .inconclusive:
      // A behaviour that has ended in an overflow might have fitted the log.
      let mayFit = oracle.hasOverflow && !isAccepted
      return #expect(request.maxStates != nil || report.stopReason == "orders" && isTight || mayFit, label)
    case .violated: #expect(oracle.most > oracle.mostWhole || !log.isTotal, label)
    case .specificationError: #expect(oracle.hasOverflow, label)
    case .rejected: #expect(oracle.most < oracle.count || isTight && !log.isTotal, label)
    }

    if isAccepted, report.ordering.isReduced { return counts["missed by trials", default: 0] += 1 }
    #expect(!isAccepted, label)
    let place = report.rejection?.place ?? report.broken?.place ?? report.fault?.place
    if log.isTotal {
      #expect(place?.line == oracle.mostWhole + 1, label)
      #expect((report.verdict == .violated) == (oracle.most > oracle.mostWhole), label)
    } else if let order = report.rejection?.order, !report.ordering.isReduced {
      #expect(order.followed == oracle.mostWhole && order.total == oracle.count, label)
    }
  }
}
