import Foundation
import TestSupport
import Testing

/// Tests `--memory` and `--spill` on searches that do not fit in memory.
@Suite(.timed) struct MemoryTests {
  private let workspace: Workspace

  init() async throws {
    try await Library.compiled.wait(for: .long)
    workspace = try Workspace(in: Library.workspace)
  }

  /// Searches that fill the memory need the optimised build.
  private func run(_ arguments: String, environment: [String: String?] = Workspace.optimized) async throws -> Outcome {
    try await workspace.search("../long.swift \(arguments)", environment: environment)
  }

  /// The models have 46^4 and 41^4 states, and each state takes at least four bytes.
  @Test(.needs(.nightly), arguments: ["--model narrow -D limit=45", "--model wide -D limit=40"])
  func memoryIsUsedUp(search: String) async throws {
    let outcome = try await run("\(search) --memory 16M")
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(
      outcome.output.contains(
        ": inconclusive: ran out of memory (raise --memory, or use the disk with --spill); "
          + "no problems found in the explored states\n"))
    #expect(outcome.output.contains(/, [\d,]+ not explored\n/))
    let json = try await run("\(search) --memory 16M --json")
    #expect(json.code == 20)
    let report = try #require(json.report)
    #expect(report["stopReason"] as? String == "memory")
    #expect(report["complete"] as? Bool == false)
    #expect(try #require(report["unexploredStates"] as? Int) > 0)
    #expect(try #require(report["searchMemoryBytes"] as? Int) <= 20 << 20)
    #expect(try #require(report["peakMemoryBytes"] as? Int) < (16 + 40) << 20)
  }

  /// 46^4 states of four bytes each do not fit in 16 MB, so the search has to spill to disk.
  @Test(.needs(.nightly)) func goesOnOnDisk() async throws {
    let whole = try #require(Numbers(try await run("--model narrow -D limit=45 --json")))
    let outcome = try await run("--model narrow -D limit=45 --memory 16M --spill disk --json")
    #expect(outcome.code == 0)
    #expect(outcome.errors.isEmpty)
    let numbers = try #require(Numbers(outcome))
    #expect(numbers.ignoringDepths() == whole.ignoringDepths())
    #expect(numbers.distinct == 4_477_456)
    #expect(numbers.generated == 17_909_825)
    #expect(numbers.depth == 181)
    let report = try #require(outcome.report)
    #expect(try #require(report["peakMemoryBytes"] as? Int) < (16 + 40) << 20)
    #expect(try #require(report["spilledBytes"] as? Int) > 0)
    #expect(report["diskFailure"] is NSNull)
    #expect(workspace.names() == ["disk"])
    #expect(workspace.names(in: "disk") == [])
  }

  /// A small state takes four bytes, and the hash table is at least 60% full, so each state costs
  /// less than seven bytes.
  @Test(.needs(.nightly)) func smallStatesAndContention() async throws {
    let report = try #require(try await run("--model narrow -D limit=30 --threads 2 --json").report)
    let states: Int = 31 * 31 * 31 * 31
    #expect(report["distinctStates"] as? Int == states)
    #expect(try #require(report["searchMemoryBytes"] as? Int) < 7 * states)
    let contention = try #require(report["contention"] as? [String: Any])
    #expect(contention.keys.sorted() == ["idleSeconds", "lostExchanges", "meetings", "serialSeconds"])
    #expect(try #require(contention["meetings"] as? Int) > 100)
  }

  /// The search finds the same violation when some earlier states are on disk.
  @Test(.needs(.nightly)) func violationOnDisk() async throws {
    let search = "--model 'narrow wrong' -D limit=45 -D wrong=100 --json"
    let whole = try #require(Numbers(try await run(search)))
    let outcome = try await run("\(search) --memory 16M --spill disk")
    #expect(outcome.code == 12)
    #expect(Numbers(outcome)?.ignoringDepths() == whole.ignoringDepths())
    #expect(try #require(outcome.report?["spilledBytes"] as? Int) > 0)
    #expect(workspace.names(in: "disk") == [])
  }

  /// Frontier entries are spilled before states. Their encoding depends on the tree's shape, so the shape must not
  /// change afterwards.
  @Test(.needs(.nightly)) func cutsStayOnceItemsAreOnDisk() async throws {
    try workspace.write("cuts.swift", Self.cuts)
    let outcome = try await workspace.shell(
      "exec \"$distcheck\" cuts.swift --memory 16M --spill disk --json", environment: Workspace.optimized)
    #expect(outcome.errors.isEmpty)
    let numbers = try #require(Numbers(outcome))
    // There are 1 + 600 + 600 × 600 states, plus the violating state.
    #expect(numbers.distinct == 360_602)
    #expect(outcome.code == 0)
    #expect(try #require(outcome.report?["spilledBytes"] as? Int) > 0)
  }

  private static let cuts = """
    import DistCheck

    struct Cuts: Specification {
      typealias Row = Bounded<0, 599>
      struct State: BitwiseCopyable {
        var row = Row(0)
        var mark: UInt32 = 0x5EED_CAFE
        var column = Row(0)
        var level = Bounded<0, 3>(0)
        var tail: UInt32 = 0
        var end = Bounded<0, 1023>(0)
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Row", for: Row.self) { s, r in s.level == 0 && s.mark == 0x5EED_CAFE } then: { s, r in
          s.level = 1
          s.row = r
        }
        Action("Column", for: Row.self) { s, r in s.level == 1 && s.mark == 0x5EED_CAFE } then: { s, r in
          s.level = 2
          s.column = r
        }
        Action("Last") { s in s.level == 2 && s.row == 3 && s.column == 4 } then: { s in s.level = 3 }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { Always("no last level") { s in s.level < 3 } }
      static var models: Models { Model("cuts", Cuts()).expects(.violates("no last level")) }
    }
    """

  /// A file size limit simulates a full disk.
  @Test(.needs(.deep)) func diskIsFull() async throws {
    try workspace.write("disk/.keep", "")
    // Compile first, because the file size limit would also stop the linker.
    try #require(try await workspace.run("../long.swift", "--list", environment: Workspace.optimized).code == 0)
    let outcome = try await workspace.shell(
      "ulimit -f 4096; exec \"$distcheck\" ../long.swift --model narrow -D limit=45 --memory 16M --spill disk",
      environment: Workspace.optimized)
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(
      outcome.output.contains(
        /narrow: inconclusive: stopped because of a disk error \(disk\/(states|items)-\d+-\d+: File too large\); no problems found/
      ))
    #expect(workspace.names(in: "disk") == [".keep"])
  }

  /// If a checkpoint cannot be written, the previous checkpoint survives.
  @Test func diskIsFullForACheckpoint() async throws {
    let outcome = try await workspace.shell(
      """
      "$distcheck" ../long.swift --model narrow -D limit=30 --checkpoint saved --max-depth 20 > /dev/null
      cp saved/checkpoint before
      ulimit -f 64; exec "$distcheck" resume saved
      """)
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output.contains(": inconclusive: stopped "))
    let first = try await workspace.shell(
      """
      ulimit -f 64; exec "$distcheck" ../long.swift --model narrow -D limit=40 --checkpoint other --max-depth 22
      """)
    #expect(first.code == 20)
    #expect(first.errors.isEmpty)
    #expect(first.output.contains("    no checkpoint could be written: other/checkpoint.new: File too large\n"))
    #expect(!first.output.contains("continue with"))
    #expect(!workspace.names(in: "other").contains("checkpoint"))
  }

  /// `OptionTests` covers the other ways to write a memory limit.
  @Test func theSmallestAmountIsEnoughForASmallModel() async throws {
    let outcome = try await run("--model narrow -D limit=2 --memory 16M", environment: [:])
    #expect(outcome.code == 0)
    #expect(outcome.errors.isEmpty)
  }
}
