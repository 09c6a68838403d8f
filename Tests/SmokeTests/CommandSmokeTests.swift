import Foundation
import TestSupport
import Testing

/// Tests every command and every exit code once, with the real executable. `Tests/Integration` tests the details.
///
/// The tests run one at a time, so that only the first one compiles the shared specification.
@Suite(.timed, .serialized) struct CommandSmokeTests {
  private let workspace: Workspace
  private let runner: Runner

  init() throws {
    workspace = try Workspace()
    runner = Runner(folder: workspace.folder)
    try workspace.write("inbox.swift", Inbox.source)
  }

  /// Runs a command on one model of `Inbox`.
  private func run(
    _ command: String, model: String = "three letters", _ options: [String] = []
  ) async throws -> Outcome {
    try await runner.run([command, "inbox.swift", "--model", model] + options)
  }

  /// Checks the exit code, and returns the first JSON object of the output.
  private func json(
    _ outcome: Outcome, code: Int32, sourceLocation: SourceLocation = #_sourceLocation
  ) throws -> JSONObject {
    #expect(outcome.code == code, "\(outcome)", sourceLocation: sourceLocation)
    return try #require(outcome.objects.first, "\(outcome)", sourceLocation: sourceLocation)
  }

  // MARK: Exit codes

  @Test(
    arguments: [
      ("three letters", 0, "holds"), ("waits for more", 11, "violated"), ("too small", 12, "violated"),
      ("no fairness", 13, "violated"), ("overflow", 75, "spec-error"),
    ] as [(String, Int32, String)])
  func eachVerdictHasItsExitCode(model: String, code: Int32, verdict: String) async throws {
    let report = try json(await run("check", model: model, ["--json"]), code: code)
    #expect(report.string("verdict") == verdict)
  }

  @Test func aFalseAssumptionExitsWith10() async throws {
    let outcome = try await run("check", model: "nothing sent")
    #expect(outcome.code == 10, "\(outcome)")
    #expect(outcome.errors.contains("something is sent"))
  }

  @Test func aBoundedSearchExitsWith20() async throws {
    let report = try json(await run("check", ["--max-depth", "2", "--json"]), code: 20)
    #expect(report.string("verdict") == "inconclusive")
    #expect(report.string("stopReason") == "max-depth")
  }

  @Test func anUnknownOptionExitsWith64() async throws {
    let outcome = try await run("check", ["--no-such-option"])
    #expect(outcome.code == 64, "\(outcome)")
    #expect(outcome.errors.contains("--no-such-option"))
  }

  @Test func aCompileErrorExitsWith65() async throws {
    try workspace.write("typo.swift", Inbox.source.replacing("<= room", with: "<= rooom"))

    let outcome = try await runner.run(["typo.swift"])
    #expect(outcome.code == 65, "\(outcome)")
    #expect(outcome.errors.contains("rooom"))
  }

  @Test func anUnusableFolderExitsWith70() async throws {
    try workspace.write("plain-file", "")

    let outcome = try await run("check", ["--checkpoint", "plain-file"])
    #expect(outcome.code == 70, "\(outcome)")
    #expect(outcome.errors.contains("plain-file"))
  }

  // MARK: Design

  @Test func checkIsTheDefaultCommand() async throws {
    let outcome = try await runner.run(["inbox.swift", "--model", "three letters"])
    #expect(outcome.code == 0, "\(outcome)")
    #expect(outcome.output.contains("three letters: holds"))
    #expect(outcome.output.contains("4 distinct, 4 generated, depth 4"))
  }

  @Test func newWritesASpecificationThatPasses() async throws {
    let written = try await runner.run(["new", "lock"])
    #expect(written.code == 0, "\(written)")

    let checked = try await runner.run(["lock.swift", "--json"])
    let verdicts = checked.objects.compactMap { $0.string("verdict") }
    #expect(checked.code == 0, "\(checked)")
    #expect(Set(verdicts) == ["holds", "violated"])
  }

  @Test func watchChecksASavedFileAgain() async throws {
    try workspace.write("broken.swift", Inbox.brokenSource)

    let outcome = try await runner.shell(
      """
      : > output
      "$distcheck" watch inbox.swift --model 'three letters' > output & watcher=$!
      wait_for() { until grep -q "$1" output; do kill -0 $watcher || exit 1; sleep 0.1; done; }
      wait_for holds
      mv broken.swift inbox.swift
      wait_for violates
      kill -INT $watcher
      wait $watcher
      cat output
      """)
    #expect(outcome.output.contains("three letters: holds"), "\(outcome)")
    #expect(outcome.output.contains("violates \"fits\""), "\(outcome)")
  }

  @Test func simulateFindsAViolation() async throws {
    let outcome = try await run("simulate", model: "too small", ["--walks", "10", "--seed", "1", "--json"])
    let report = try json(outcome, code: 12)
    #expect(report.string("kind") == "simulation")
    #expect(report.string("verdict") == "violated")
  }

  // `prove` needs an optimised build, so it shares one in `GeneratedSpecificationTests`.

  // MARK: Insight

  @Test func exploreTakesStepsInTheTerminal() async throws {
    let outcome = try await runner.shell(
      #"printf '1\nq\n' | "$distcheck" explore inbox.swift --model 'three letters' --terminal"#)
    #expect(outcome.code == 0, "\(outcome)")
    // The second step is offered only once the first has been taken.
    #expect(outcome.output.contains("received: 1 → 2"), "\(outcome)")
  }

  @Test func graphDrawsEveryState() async throws {
    let outcome = try await run("graph")
    let nodes = outcome.output.matches(of: /\n  s\d+ \[/)
    #expect(outcome.code == 0, "\(outcome)")
    #expect(nodes.count == 4)
  }

  @Test func diffShowsAChangedVerdict() async throws {
    try workspace.write("broken.swift", Inbox.brokenSource)

    let outcome = try await runner.run(["diff", "inbox.swift", "broken.swift", "--model", "three letters"])
    #expect(outcome.code == 0, "\(outcome)")
    #expect(outcome.output.contains("holds → violates \"fits\""), "\(outcome)")
  }

  @Test func outcomesFindsTheDepthOfAGoal() async throws {
    let report = try json(await run("outcomes", ["--json"]), code: 0)
    let depths = report.objects("goals").compactMap { $0.integer("depth") }
    #expect(report.integer("states") == 4)
    #expect(depths == [4])
  }

  @Test func fallaciesFindsTheFaultThatBreaksAProperty() async throws {
    let report = try json(await run("fallacies", model: "duplicates", ["--json"]), code: 12)
    let fallacies = report.objects("fallacies")
    let broken = fallacies.filter { $0.string("verdict") == "breaks" }.compactMap { $0.string("property") }
    #expect(fallacies.count == 8)
    #expect(broken == ["fits"])
  }

  /// With room for four letters, no property notices a mutant that receives one letter too many.
  @Test func mutateTriesChanges() async throws {
    let report = try json(await run("mutate", model: "spare room", ["--json", "--strict"]), code: 1)
    let verdicts = report.objects("mutants").compactMap { $0.string("verdict") }
    #expect(verdicts.contains("noticed"))
  }

  // MARK: Real systems

  /// The driver counts each letter `increment` times.
  @Test(arguments: [(1, 0, "agrees"), (2, 12, "differs")] as [(Int, Int32, String)])
  func driveComparesAProgram(increment: Int, code: Int32, verdict: String) async throws {
    try workspace.write(
      "driver.sh",
      """
      while read -r request; do
        case $request in
          *reset*) received=0 ;;
          *) received=$((received + \(increment))) ;;
        esac
        printf '{"state": {"received": %d}}\\n' "$received"
      done

      """)

    let options = ["--walks", "2", "--seed", "1", "--reply-timeout", "5m", "--json"]
    let report = try json(await run("drive", options + ["--", "sh", "driver.sh"]), code: code)
    #expect(report.string("verdict") == verdict)
  }

  @Test func verifyAcceptsWhatLogWritesAndNothingMore() async throws {
    let log = try await run("log", ["--length", "3", "--seed", "1"])
    #expect(log.code == 0, "\(log)")
    let lastLine = try #require(log.output.split(separator: "\n").last)
    try workspace.write("good.ndjson", log.output)
    try workspace.write("bad.ndjson", "\(log.output)\(lastLine)\n")

    let good = try json(await run("verify", ["--json", "good.ndjson"]), code: 0)
    let bad = try json(await run("verify", ["--json", "bad.ndjson"]), code: 12)
    #expect(good.string("verdict") == "accepted")
    #expect(bad.string("verdict") == "rejected")
  }

  @Test(arguments: [("sequential", 0, "holds"), ("linearizable", 12, "violated")] as [(String, Int32, String)])
  func historyJudgesAStaleRead(model: String, code: Int32, verdict: String) async throws {
    let history = Checkout.root.appending(path: "Examples/Histories/stale-read.edn").path
    let report = try json(await runner.run(["history", history, "--model", model, "--json"]), code: code)
    #expect(report.string("verdict") == verdict)
  }

  @Test func serveRefusesAFourthLetter() async throws {
    let begin = #"{"jsonrpc": "2.0", "id": 1, "method": "begin", "params": {}}"#
    let take = #"{"jsonrpc": "2.0", "id": 2, "method": "take", "params": {"action": "Receive"}}"#
    try workspace.write("requests", [begin, take, take, take, take, ""].joined(separator: "\n"))

    let outcome = try await runner.shell(#""$distcheck" serve inbox.swift --model 'three letters' < requests"#)
    let errorCodes = outcome.objects.map { $0.object("error")?.integer("code") ?? 0 }
    #expect(outcome.code == 0, "\(outcome)")
    #expect(errorCodes == [0, 0, 0, 0, 12], "\(outcome)")
  }

  // MARK: Other commands

  @Test func resumeRestoresTheCountsAndBounds() async throws {
    let stopped = try await run("check", ["--max-depth", "3", "--checkpoint", "saved"])
    #expect(stopped.code == 20, "\(stopped)")
    #expect(!stopped.output.contains("continue with"))

    let resumed = try json(await runner.run(["resume", "saved", "--json"]), code: 20)
    #expect(resumed.string("stopReason") == "max-depth")
    #expect(resumed.integer("distinctStates") == 3)
  }

  @Test func mergeJoinsShards() async throws {
    for shard in 1...2 {
      let outcome = try await run("check", ["--model", "too small", "--shard", "\(shard)/2", "--json"])
      try workspace.write("\(shard).json", outcome.output)
    }

    let merged = try await runner.run(["merge", "1.json", "2.json", "--json"])
    #expect(merged.code == 12, "\(merged)")
    #expect(merged.report(of: "three letters")?.string("verdict") == "holds")
    #expect(merged.report(of: "too small")?.string("verdict") == "violated")
  }

  /// With a compiler, `doctor` would try an optimised build. The integration tests cover that.
  @Test func doctorReportsAMissingCompiler() async throws {
    let outcome = try await runner.shell(#"PATH=/nowhere "$distcheck" doctor"#)
    #expect(outcome.code == 70, "\(outcome)")
    #expect(outcome.output.contains("✗ compiler"), "\(outcome)")
  }

  @Test func helpShowsATopic() async throws {
    let outcome = try await runner.run(["help", "exit-codes"])
    #expect(outcome.code == 0, "\(outcome)")
    #expect(outcome.output.hasPrefix("# Exit codes"))
  }
}
