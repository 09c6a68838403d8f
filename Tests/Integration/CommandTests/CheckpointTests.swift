import Foundation
import TestSupport
import Testing

/// Tests `--checkpoint` and `distcheck resume`. A search must give the same counts however often it is interrupted.
@Suite(.timed) struct CheckpointTests {
  private let workspace: Workspace

  init() async throws {
    try await Library.compiled.wait(for: .long)
    workspace = try Workspace(in: Library.workspace)
  }

  /// Runs the command on arguments that need no quoting.
  private func run(_ arguments: String) async throws -> Outcome {
    try await workspace.search(arguments)
  }

  /// Runs a search until it times out, leaving a checkpoint in the folder `saved`.
  private func stop(_ search: String) async throws {
    let outcome = try await workspace.searchUntilTimeout("\(search) --checkpoint saved")
    try #require(outcome.code == 20 && isThere("saved/checkpoint"), "\(outcome.output)\(outcome.errors)")
  }

  private func isThere(_ name: String) -> Bool {
    FileManager.default.fileExists(atPath: workspace.folder.appending(path: name).path)
  }

  // MARK: Same results after resuming

  private static let searches: [String] = {
    let wide = "-D limit=\(Scale.size(5, nightly: 15))"
    return [
      Long.narrow, "--model wide \(wide)", Long.wrong, "\(Long.narrow) --spill disk",
      "--model 'narrow constrained' -D limit=\(Long.limit) -D most=\(Long.limit * 5 / 2)",
      "\(Long.narrow) --witness early --witness late",
      "--model narrow \(Scale.isNightly ? "-D nodes=8" : "") -D limit=10 --symmetry",
      "--model 'wide wrong' \(wide) -D wrong=\(Scale.size(15, nightly: 45))",
      "--model narrow -D limit=\(Scale.size(6, nightly: 35)) --spill disk --memory 16M",
    ]
  }()

  @Test(.needs(.deep), arguments: searches)
  func interruptedAgainAndAgain(search: String) async throws {
    let whole = try #require(Numbers(try await run("../long.swift --json \(search)")))

    // The first two runs always time out. The result must not depend on how many more runs are needed.
    try await stop("../long.swift \(search)")
    var outcome = try await workspace.searchUntilTimeout("resume saved --json --threads 3")
    #expect(outcome.code == 20)

    var interruptions = 0
    while outcome.code == 20 {
      try #require(interruptions < 30)
      #expect(isThere("saved/checkpoint"))
      #expect(!isThere("saved/checkpoint.new"))
      let limit = 60 << (Scale.isNightly ? interruptions / 2 : interruptions + 3)
      let threads = [2, 1, 3][interruptions % 3]
      outcome = try await run("resume saved --json --threads \(threads) --timeout \(limit)ms")
      interruptions += 1
    }
    #expect([0, 12].contains(outcome.code))
    #expect(outcome.errors.isEmpty)

    // The level with the violation may be incomplete, but the counterexample is still a shortest one.
    let numbers = try #require(Numbers(outcome))
    if numbers.verdict == "holds" {
      let ignoresDepths = search.contains("--memory")
      // After a timeout, there is no time left to build witnesses.
      let ignoresTraces = search.contains("--witness")
      #expect(
        numbers.ignoringDepths(ignoresDepths).ignoringTraces(ignoresTraces)
          == whole.ignoringDepths(ignoresDepths).ignoringTraces(ignoresTraces))
    }
    #expect(numbers.verdict == whole.verdict)

    #expect(workspace.names(in: "saved") == [])
    #expect(workspace.names(in: "disk") == [])
  }

  /// A fully explored level has a unique least violation, so a resumed search reports the same one.
  @Test func violationAfterTheResumption() async throws {
    let whole = try await run("../long.swift \(Long.wrong)")
    try await stop("../long.swift \(Long.wrong)")
    let resumed = try await run("resume saved")
    #expect(resumed.code == 12)
    #expect(resumed.token != nil)
    #expect(resumed.token == whole.token)
  }

  /// With n nodes and limit m, there are (m+1)^n distinct states and n·(m+1)^n+1 generated states. The depth is n·m+1.
  @Test func numbersAreThoseThatWereComputedByHand() async throws {
    try await stop("../long.swift \(Long.narrow)")
    // `--coverage` needs the optimised build.
    let numbers = try #require(Numbers(try await run("resume saved --json \(Scale.factor > 1 ? "--coverage" : "")")))
    #expect(numbers.distinct == Long.states)
    #expect(numbers.generated == Long.generated)
    #expect(numbers.depth == Long.depth)
    #expect(numbers.coverage == Long.coverage)
  }

  // MARK: Stopping

  @Test func timeout() async throws {
    let outcome = try await workspace.searchUntilTimeout(
      "../long.swift --model narrow -D limit=40 --checkpoint 'my search'")
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(
      outcome.output.contains(
        "  narrow: inconclusive: stopped by --timeout; no problems found in the explored states\n"))
    #expect(outcome.output.hasSuffix("\n    continue with: distcheck resume 'my search'\n"))
    let json = try await workspace.searchUntilTimeout("resume 'my search' --json")
    #expect(json.code == 20)
    #expect((json.report?["checkpoint"] as? [String: Any])?["written"] as? Bool == true)
    #expect((json.report?["checkpoint"] as? [String: Any])?["failure"] is NSNull)
  }

  @Test(arguments: [SIGINT, SIGTERM])
  func signal(number: Int32) async throws {
    try await Library.compiled.wait(for: .large)
    let outcome = try await workspace.interrupt("../large.swift --checkpoint saved", with: number)
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output.contains("  large: inconclusive: interrupted; no problems found in the explored states\n"))
    #expect(outcome.output.hasSuffix("\n    continue with: distcheck resume saved\n"))
    let resumed = try await workspace.interrupt("resume saved --json", with: number)
    #expect(resumed.code == 20)
    #expect(resumed.report?["stopReason"] as? String == "interrupt")
    #expect(workspace.names(in: "saved") == ["checkpoint"])
  }

  /// A resumed search keeps its bounds, so it gives the same counts as an uninterrupted bounded search.
  @Test func boundsAreKept() async throws {
    let search = "../long.swift \(Long.narrow) --max-depth \(3 * Long.limit)"
    let whole = try #require(Numbers(try await run("\(search) --json")))
    try await stop(search)
    let resumed = try await run("resume saved --json")
    #expect(resumed.code == 20)
    #expect(resumed.report?["stopReason"] as? String == "max-depth")
    #expect(Numbers(resumed) == whole)
  }

  /// If a bound made the search skip some successors, resuming it must not report a complete search.
  @Test(arguments: [1, 2, 3, 100, 12_345])
  func stoppedInTheMidstOfAState(most: Int) async throws {
    let outcome = try await run("../long.swift --model narrow -D limit=24 --max-states \(most) --checkpoint saved")
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    if isThere("saved/checkpoint") {
      let resumed = try await run("resume saved --json")
      #expect(resumed.code == 20)
      #expect(resumed.report?["stopReason"] as? String == "max-states")
    } else {
      #expect(!outcome.output.contains("continue with"))
      #expect(outcome.output.contains("    no checkpoint could be written: saved: the search reached a bound "))
    }
  }

  /// A search that ran out of memory can be resumed.
  @Test(.needs(.nightly), arguments: ["--model narrow -D limit=45", "--model wide -D limit=40"])
  func resumedWithMoreMemory(search: String) async throws {
    let outcome = try await run("../long.swift \(search) --memory 16M --checkpoint saved --checkpoint-every 200ms")
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output.hasSuffix("\n    continue with: distcheck resume saved\n"))
    let resumed = try await run("resume saved --json --memory 2G")
    #expect(resumed.code == 0)
    let whole = try await run("../long.swift \(search) --json")
    #expect(Numbers(resumed) == Numbers(whole))
  }

  /// Relative paths are resolved against the folder in which the search was started.
  @Test func resumedFromAnotherFolder() async throws {
    try await stop("../long.swift \(Long.narrow) --spill disk --memory 16M")
    let resumed = try await workspace.shell(
      "mkdir other && cd other && exec \"$distcheck\" resume ../saved --json", environment: Fixture.long.environment)
    #expect(resumed.code == 0)
    #expect(resumed.errors.isEmpty)
    #expect(Numbers(resumed)?.distinct == Long.states)
    #expect(workspace.names(in: "other") == [])
    #expect(workspace.names(in: "disk") == [])
  }

  // MARK: Killed

  /// Kills the command and its search process together, at a random point in the search.
  @Test(.needs(.tool("setsid")), arguments: ["", "--spill disk --memory 16M"])
  func killed(options: String) async throws {
    let isSpilling = options.contains("--spill")
    var command = "../long.swift \(Long.narrow) \(options) --checkpoint saved --checkpoint-every 50ms"
    var generator = SplitMix64(seed: 1)
    // The search waits in its last state, so it never ends before it is killed. A small search also pauses, so that
    // checkpoints become due.
    let environment = Fixture.long.environment + Hooks.waiting + (Scale.isNightly ? [:] : Hooks.pausing)

    for round in Scale.first(2, of: 0..<5) {
      let steps = Int.random(in: 1...Long.states, using: &generator)
      try await workspace.killSearch(command, afterSteps: steps, environment: environment)
      #expect(try workspace.contents(of: "errors").isEmpty)
      if isThere("saved/checkpoint") {
        command = "resume saved"
      } else {
        let outcome = try await run("resume saved")
        #expect(outcome.code == 64)
        #expect(outcome.errors == "distcheck: saved: there is no checkpoint here\n")
        #expect(command != "resume saved", "round \(round): the checkpoint is gone")
      }
    }

    let outcome = try await run(command + " --json")
    #expect(outcome.code == 0)
    #expect(outcome.errors.isEmpty)
    let numbers = try #require(Numbers(outcome))
    #expect(numbers.distinct == Long.states)
    #expect(numbers.generated == Long.generated)
    #expect(numbers.depth == Long.depth)
    #expect(numbers.coverage[0] == Long.coverage[0])
    #expect(numbers.ignoringDepths(isSpilling).coverage[1] == Long.coverage[1])

    #expect(workspace.names(in: "saved") == [])
    if isSpilling { #expect(workspace.names(in: "disk") == []) }
  }

  /// Simulates a search that was killed after creating its files, but before writing to them.
  @Test func killedBeforeTheFirstWord() async throws {
    for name in ["saved/checkpoint.new", "disk/states", "disk/items"] { try workspace.write(name, "") }
    let outcome = try await run(
      "../long.swift \(Long.narrow) --spill disk --memory 16M --checkpoint saved --checkpoint-every 50ms --json"
    )
    #expect(outcome.code == 0)
    #expect(outcome.errors.isEmpty)
    #expect(Numbers(outcome)?.distinct == Long.states)
    #expect(workspace.names(in: "saved") == [])
    #expect(workspace.names(in: "disk") == [])
  }

  // MARK: Refusals

  /// A damaged checkpoint is refused, and can be resumed once the damage is undone.
  @Test func damaged() async throws {
    try await stop("../long.swift \(Long.narrow)")
    let file = workspace.folder.appending(path: "saved/checkpoint")
    let intact = try Data(contentsOf: file)

    var format = intact
    format[8] = 200
    var magic = intact
    magic[0] ^= 1
    var cases: [(Data, String)] = [
      (intact.prefix(intact.count - 8), "the checkpoint is incomplete or damaged: its checksum is wrong"),
      (intact.prefix(intact.count / 2 / 8 * 8), "the checkpoint is incomplete or damaged: its checksum is wrong"),
      (intact.prefix(intact.count - 3), "the checkpoint is incomplete or damaged"),
      (intact.prefix(16), "the checkpoint is incomplete or damaged"),
      (Data(), "the checkpoint is incomplete or damaged"),
      (intact + Data(count: 8), "the checkpoint is incomplete or damaged: its checksum is wrong"),
      (format, "the checkpoint was written by another version of distcheck (format \(format[8]))"),
      (magic, "is not a checkpoint"), (Data("this is a text, and no checkpoint at all".utf8), "is not a checkpoint"),
    ]

    var generator = SplitMix64(seed: 1)
    for _ in 0..<4 {
      var flipped = intact
      flipped[Int.random(in: 16..<intact.count, using: &generator)] ^=
        UInt8(1) << UInt8.random(in: 0..<8, using: &generator)
      cases.append((flipped, "the checkpoint is incomplete or damaged: its checksum is wrong"))
    }

    for (data, message) in cases {
      try data.write(to: file)
      let outcome = try await run("resume saved")
      #expect(outcome.code == 64)
      #expect(outcome.errors == "distcheck: saved/checkpoint: \(message)\n")
      #expect(outcome.output.isEmpty)
      #expect(try Data(contentsOf: file) == data)
    }

    try intact.write(to: file)
    #expect(Numbers(try await run("resume saved --json"))?.distinct == Long.states)
  }

  @Test func anEditedSpecificationResumesOnRequest() async throws {
    try workspace.write("long.swift", Fixture.long.source)
    try await stop("long.swift \(Long.narrow)")

    try workspace.write("long.swift", Fixture.long.source.replacing("\"right\"", with: "\"correct\""))
    let other = try await run("resume saved --edited")
    #expect(other.code == 64 && other.errors.contains("written for a different specification"), "\(other)")

    try workspace.write("long.swift", Fixture.long.source + "// changed\n")
    let same = try await run("resume saved --edited --json")
    #expect(Numbers(same)?.distinct == Long.states && same.errors.contains("the verdict assumes that the edit"))
  }

  @Test func otherSpecification() async throws {
    try workspace.write("long.swift", Fixture.long.source)
    try await stop("long.swift \(Long.narrow)")
    let path = workspace.folder.appending(path: "long.swift").path
    try workspace.write("long.swift", Fixture.long.source + "// changed\n")
    let changed = try await run("resume saved")
    #expect(changed.code == 64)
    #expect(changed.errors.hasPrefix("distcheck: saved: the checkpoint belongs to another version of \(path); "))
    try FileManager.default.removeItem(atPath: path)
    let gone = try await run("resume saved")
    #expect(gone.code == 64)
    #expect(gone.errors == "distcheck: saved: the checkpoint belongs to \(path), which cannot be read\n")
    try workspace.write("long.swift", Fixture.long.source)
    let again = try await run("long.swift --model narrow --checkpoint saved")
    #expect(again.code == 64)
    #expect(again.errors == "distcheck: saved: already contains a checkpoint; continue with: distcheck resume saved\n")
    #expect(Numbers(try await run("resume saved --json"))?.distinct == Long.states)
  }

  @Test(.needs(.nightly)) func disk() async throws {
    try await stop("../long.swift --model narrow -D limit=45 --spill disk --memory 16M")
    let file = workspace.folder.appending(path: "disk/states")
    // The pauses limit each run to at most ten of the search's 181 levels.
    while try Data(contentsOf: file).count < 1 << 16 {
      let outcome = try await workspace.search("resume saved --timeout 1s", environment: Hooks.pausing)
      try #require(outcome.code == 20)
    }
    let intact = try Data(contentsOf: file)
    let path = file.path
    try intact.prefix(intact.count - 8).write(to: file)
    let short = try await run("resume saved")
    #expect(short.code == 64)
    #expect(
      short.errors.hasPrefix("distcheck: \(path): has been truncated: it has \(intact.count - 8) bytes instead of "))
    #expect(short.errors.split(separator: "\n").count == 1)
    try FileManager.default.removeItem(at: file)
    let gone = try await run("resume saved")
    #expect(gone.code == 64)
    #expect(gone.errors == "distcheck: \(path): No such file or directory\n")
    var flipped = intact
    flipped[intact.count / 2] ^= 16
    try flipped.write(to: file)
    let changed = try await run("resume saved")
    #expect(changed.code == 64)
    #expect(changed.errors == "distcheck: \(path): has changed since it was written: its checksum is wrong\n")
    #expect(changed.output.isEmpty)
    try intact.write(to: file)
    #expect(Numbers(try await run("resume saved --json"))?.distinct == 4_477_456)
    #expect(workspace.names(in: "disk") == [])
  }

  @Test(arguments: [
    ("resume empty", 64, "empty: there is no checkpoint here"),
    ("resume missing", 64, "missing: there is no checkpoint here"),
    ("../long.swift --checkpoint saved", 64, "--checkpoint: ../long.swift has 6 models; name one with --model"),
    (
      "../long.swift --model narrow -D limit=3...4 --checkpoint saved", 64,
      "--checkpoint and a sweep cannot be used together; give each -D constant a single value"
    ),
    ("../long.swift --model narrow --checkpoint ../long.swift", 70, "../long.swift: is not a folder"),
    ("../long.swift --model narrow --spill ../long.swift/disk", 70, "../long.swift/disk: Not a directory"),
    ("../long.swift --model narrow --checkpoint /proc/saved", 70, "/proc: No such file or directory"),
  ])
  func refused(arguments: String, code: Int32, message: String) async throws {
    try workspace.write("empty/.keep", "")
    let outcome = try await run(arguments)
    #expect(outcome.code == code)
    // The reason why nothing can be created in /proc differs between systems.
    if arguments.contains("/proc") {
      #expect(outcome.errors.hasPrefix("distcheck: /proc"))
      #expect(outcome.errors.split(separator: "\n").count == 1)
    } else {
      #expect(outcome.errors == "distcheck: \(message)\n")
    }
    #expect(outcome.output.isEmpty)
    #expect(!isThere("saved"))
  }

  /// This test cannot run as root, because root ignores the folder's permissions.
  @Test(.needs(.notRoot)) func folderThatCannotBeWritten() async throws {
    try workspace.write("closed/.keep", "")
    let path = workspace.folder.appending(path: "closed").path
    try FileManager.default.setAttributes([.posixPermissions: 0o555], ofItemAtPath: path)
    let outcome = try await run("../long.swift --model narrow --checkpoint closed")
    #expect(outcome.code == 70)
    #expect(outcome.errors == "distcheck: closed: Permission denied\n")
  }
}
