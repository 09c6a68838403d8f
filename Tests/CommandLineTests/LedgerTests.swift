import DistCheckExports
import DistCheckReporting
import Foundation
import TestSupport
import Testing

/// Tests that the ledger's entries alone determine the exit code, the counts and the lists of skipped work.
@Suite(.timed) struct LedgerTests {
  private let ledger: Ledger = Ledger()

  /// Adds a file to the ledger, with one model for each outcome. A nil outcome leaves the model unfinished.
  @discardableResult
  private func open(_ path: String, _ outcomes: [Ledger.Outcome?]) -> Ledger.Entry {
    let file = ledger.open(.file, path, number: ledger.files.count)
    for (index, outcome) in outcomes.enumerated() {
      let model = file.part(.specification, "Spec").open(.model, "m\(index)")
      if let outcome { model.close(as: outcome) }
    }
    return file
  }

  private func exportedRun() -> Run {
    let recorder = RunRecorder()
    recorder.ledger = ledger
    recorder.record(ledger.ending)
    return recorder.run
  }

  /// The lines of a stored shard: four results and the closing line.
  private func storedLines(_ name: String) throws -> [JSON] {
    let file = Checkout.root.appending(path: "Tests/CommandLineTests/Reports/\(name).json")
    return try String(contentsOf: file, encoding: .utf8).split(separator: "\n").compactMap { JSON(parsing: String($0)) }
  }

  private func merge(_ lines: [JSON]) throws -> MergedShards {
    var reader = ShardReader()
    try reader.read(lines.map(\.description).joined(separator: "\n"), from: "shard")
    return try MergedShards(reader)
  }

  // MARK: Exit codes

  @Test func anEmptyLedgerIsInconclusive() { #expect(ledger.status == .inconclusive) }

  @Test(arguments: [Ledger.Entry.Kind.file, .specification, .model, .property, .deadlock, .task])
  func aForgottenEntryIsInconclusive(kind: Ledger.Entry.Kind) {
    let file = open("a.swift", [.checked])
    #expect(ledger.status == .success)

    let forgotten =
      switch kind {
      case .file, .task: ledger.open(kind, "x")
      case .specification, .model: file.open(kind, "x")
      case .property, .deadlock: file.models[0].open(kind, "x")
      }
    #expect(forgotten.outcome == .neverEvaluated(.forgotten))
    #expect(ledger.status == .inconclusive)
  }

  @Test(arguments: Ledger.Reason.allCases) func onlyFourReasonsForbidSuccess(reason: Ledger.Reason) {
    open("a.swift", [.checked, .skipped(reason)])

    let forbidding: [Ledger.Reason] = [.stopped, .interrupted, .nothingToCheck, .forgotten]
    #expect(ledger.status == (forbidding.contains(reason) ? .inconclusive : .success))
  }

  @Test func aFileWithOnlySkippedModelsFailsBesideOthers() {
    open("good.swift", [.checked])
    open("idle.swift", [.skipped(.nightly), .skipped(.onlyProved)])

    #expect(ledger.status == .inconclusive)
    #expect(ledger.gaps.filter { $0.reason == .nothingToCheck }.map(\.file) == ["idle.swift"])
    #expect(exportedRun().failures.map(\.specification) == ["idle.swift"])
  }

  @Test func aShardMayLeaveAWholeFileToOthers() {
    open("a.swift", [.skipped(.nightly), .skipped(.anotherShard)])
    #expect(ledger.status == .success)
  }

  @Test func aRevisionNeverLowersTheExitCode() {
    let model = open("a.swift", [.checked]).models[0]
    model.close(as: .violated(.safety))
    model.close(as: .checked)
    #expect(ledger.status == .safety)

    model.close(as: .violated(.evaluationError))
    #expect(ledger.status == .evaluationError)
  }

  @Test func countsFollowTheOutcomes() {
    open("a.swift", [.checked, .violated(.success), .violated(.deadlock), .failed(.assumption), .skipped(.notNamed)])
    open(
      "b.swift", [.partlyChecked(.safetyOnly), .skipped(.interrupted), nil, .skipped(.nightly), .skipped(.onlyProved)])
    open("c.swift", [nil, nil]).close(as: .failed(.usage), skippingRest: .afterFailure)

    let counts = ledger.counts
    let numbers: [Int] = [counts.passed, counts.failed, counts.open, counts.nightly, counts.onlyProved]
    #expect(numbers == [2, 3, 3, 1, 1])
    #expect(ledger.status == .usage)
  }

  // MARK: Reports

  @Test func aPropertyWithoutAVerdictIsInconclusive() throws {
    var report = try #require(Report(try storedLines("good")[0]))
    let file = open("good.swift", [nil])
    report.declaredProperties = ["bounded", "dropped"]
    file.models[0].close(with: report, nil)

    #expect(Status(of: report) == .success && ledger.status == .inconclusive)
    #expect(ledger.gaps.map(\.names) == [["dropped"]] && ledger.gaps.map(\.reason) == [.forgotten])
  }

  @Test func skippedPropertiesHaveTheirReasons() throws {
    var report = try #require(Report(try storedLines("safety")[0]))
    report.facts.start = "middle"
    report.facts.unselected = ["goal", "other"]
    var traits = ModelTraits(
      specification: "Spec", defaults: .null, checkedCount: 2, hasOtherFairness: false, mayStop: false)
    traits.checkedNames = ["bounded", "goal"]

    let model = open("good.swift", [nil]).models[0]
    model.close(with: report, traits)

    let outcomes = ["bounded", "node 0 counts", "goal", "other"].map { model.existingPart(.property, $0)?.outcome }
    #expect(outcomes == [.checked, .skipped(.safetyOnly), .skipped(.startsLater), .skipped(.notSelected)])
    #expect(ledger.status == .success)
  }

  @Test func anUnfinishedSearchDoesNotSayThatAPropertyHoldsInNoModel() throws {
    let broken = try #require(Report(try storedLines("good")[3]))
    let stopped = try #require(Report(try storedLines("stopped")[0]))

    var output = ""
    let summary = SummaryRecorder(paths: ["good.swift"], style: .plain, options: .init()) { output += $0 + "\n" }
    for report in [broken, stopped] { summary.record(.checked(report, .init(values: [], isChosen: false))) }
    summary.record(.ended(passed: 1, failed: 0))

    #expect(output.contains(/◆ bounded +unknown +"careless"/) && !output.contains("no model"), "\(output)")
  }

  @Test func aSearchThatNeverStartedDoesNotSayThatAPropertyHoldsInNoModel() throws {
    let broken = try #require(Report(try storedLines("good")[3]))
    let interrupted = RunEvent.NotChecked(
      specification: "good.swift", model: "small", constants: [], values: [], exitCode: 20, message: "interrupted")

    var output = ""
    let summary = SummaryRecorder(paths: ["good.swift"], style: .plain, options: .init()) { output += $0 + "\n" }
    summary.record(.checked(broken, .init(values: [], isChosen: false)))
    summary.record(.notChecked(interrupted))
    summary.record(.ended(passed: 1, failed: 0))

    #expect(output.contains(/◆ bounded +unknown +"careless"/) && !output.contains("no model"), "\(output)")
    #expect(output.contains(/\? small +inconclusive/), "\(output)")
  }

  // MARK: Exports

  @Test func everyExportShowsSkippedWork() {
    let file = open("a.swift", [.checked, .skipped(.nightly), .skipped(.nightly)])
    file.models[0].open(.property, "safe").close(as: .neverEvaluated(.notReached))
    let run = exportedRun()

    #expect(run.junit.contains(#"tests="3" failures="0" errors="0" skipped="3""#))
    #expect(run.junit.contains(/name="m2".*\n<skipped message="skipped: nightly models/))
    #expect(run.junit.contains(/name="property safe".*\n<skipped message="never evaluated: no process/))
    for text in [run.markdown(), HTMLPage(run).text, run.sarif(version: "1")] {
      #expect(text.contains(/Skipped models .*m1.*m2.*: nightly models are checked only with/))
      #expect(text.contains(/Never evaluated property .*safe.*: no process reaches the assertion/))
    }
  }

  // MARK: Shards

  @Test func aPlannedSearchWithoutAResultFailsTheMerge() throws {
    var lines = try storedLines("good")
    func plans(searches: Int) -> JSON {
      let models = (0..<searches).map {
        JSON.object(["specification": "S", "name": .string("m\($0)"), "search": .integer($0)])
      }
      return .array([.object(["file": 0, "path": "good.swift", "models": .array(models)])])
    }

    let closing = lines.removeLast()
    #expect(try merge(lines + [closing.with("plans", plans(searches: 4))]).status == .success)

    let merged = try merge(lines + [closing.with("plans", plans(searches: 5))])
    #expect(merged.status == .inconclusive && merged.ledger.gaps.map(\.names) == [["m4"]])
  }

  @Test func shardsWithoutPlansKeepTheirCountsAndMustCoverEveryFile() throws {
    var lines = try storedLines("good")
    let whole = try merge(lines)
    #expect(whole.status == .success && whole.ledger.counts.passed == 4 && whole.ledger.counts.nightly == 1)

    let closing = lines.removeLast()
    let job = closing["job"].replacing("specifications", by: .array(["first", "second"]))
    #expect(try merge(lines + [closing.replacing("job", by: job)]).status == .inconclusive)
  }
}
