import Foundation
import TestSupport
import Testing

/// Tests `--distributed` with MPICH's real launcher. `Tests/Scripts/Systems/cluster` covers other MPI implementations,
/// other networks and randomly killed processes.
@Suite(.timed, .needs(.tool("mpirun.mpich", isMandatoryInCI: true))) struct DistributedTests {
  private let workspace: Workspace

  init() async throws {
    try await Library.compiled.wait(for: .long)
    try await Library.compiled.wait(for: .verdicts)
    workspace = try Workspace(in: Library.workspace)
    for fixture in [Fixture.long, .verdicts] { try workspace.write(fixture.name, fixture.source) }
  }

  private func shell(_ line: String, environment: [String: String?] = [:]) async throws -> Outcome {
    let line = "ranks() { n=$1; shift; mpirun.mpich -n $n \"$distcheck\" \"$@\" --distributed; }\n" + line
    return try await workspace.shell(
      line, environment: ["DISTCHECK_MPI": "mpicc.mpich"] + environment, limit: .seconds(100))
  }

  private func json(_ line: Substring) throws -> [String: Any] {
    try #require(try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
  }

  private func expectOneLine(_ outcome: Outcome, code: Int32, _ text: String) {
    let lines = outcome.errors.split(separator: "\n").filter { $0.hasPrefix("distcheck: ") }
    #expect(outcome.code == code, "\(outcome.errors)")
    #expect(lines.count == 1 && lines[0].contains(text), "\(outcome.errors)")
    #expect(!outcome.output.contains("holds"))
  }

  @Test func allModelsOfAFileHaveTheReportsOfOneMachine() async throws {
    let alone = try await shell("\"$distcheck\" verdicts.swift --verbose")
    let together = try await shell("ranks 3 verdicts.swift")
    #expect(together.output.contains(" on 3 ranks\n"))
    #expect(together.stableOutput.replacing(" on 3 ranks", with: "") == alone.stableOutput)
    #expect(together.errors == alone.errors)
    #expect(together.code == 12)
  }

  /// A search on a single machine refutes the claim, so the distributed search must not say that it holds.
  @Test func aQuantityThatIsNotComputedDoesNotHold() async throws {
    try workspace.write(
      "coin.swift",
      """
      import DistCheck
      struct Coin: Specification {
        struct State: Variables {
          var chance = Chance()
          var isHeads = false
        }
        var actions: Actions<State> { Action("Flip") { s in s.isHeads = s.chance.flip() } }
        var properties: Properties<State> { Probability("heads") { s in s.isHeads }.atMost(0.5) }
        static var models: Models { Model("coin", Coin()) }
      }
      """)
    #expect(try await shell("ranks 2 coin.swift").code == 20)
    #expect(try await shell("ranks 2 coin.swift --safety").code == 0)
    #expect(try await shell("ranks 2 coin.swift --checkpoint saved; \"$distcheck\" resume saved").code == 12)
    #expect(workspace.names(in: "saved").isEmpty)
  }

  @Test func theJSONIsThatOfOneMachine() async throws {
    func reports(_ command: String) async throws -> [[String: Any]] {
      try await shell("\(command) verdicts.swift --json").output.split(separator: "\n").map(json)
    }
    let alone = try await reports("\"$distcheck\"")
    let together = try await reports("ranks 2")
    #expect(alone.count > 2 && alone.count == together.count)
    let costs = ["seconds", "peakMemoryBytes", "searchMemoryBytes", "threads", "ranks", "contention"]
    for (one, many) in zip(alone, together) {
      for key in Set(one.keys).union(many.keys).subtracting(costs) {
        let texts = try [one, many].map { try JSONSerialization.data(withJSONObject: [$0[key]], options: .sortedKeys) }
        #expect(texts[0] == texts[1], "\(key): \(texts.map { String(decoding: $0, as: UTF8.self) })")
      }
    }
  }

  @Test func aCheckpointStaysForAlwaysPossible() async throws {
    try workspace.write(
      "torus.swift",
      """
      import DistCheck
      struct Torus: Specification {
        struct State: Variables {
          var x = 0, y = 0
          var ballast = InlineArray<200, Int>(repeating: 0)
        }
        var actions: Actions<State> {
          Action("X") { s in s.x = (s.x + 1) % 120 }
          Action("Y") { s in s.y = (s.y + 1) % 120 }
        }
        var properties: Properties<State> { AlwaysPossible("home") { s in s.x == 0 } }
        static var models: Models { Model("torus", Torus()) }
      }
      """)
    for command in ["ranks 2", "\"$distcheck\""] {
      let stopped = try await shell("\(command) torus.swift --memory 16M --threads 1 --checkpoint saved --json")
      #expect(stopped.code == 20 && stopped.output.contains(#""complete":true"#), "\(stopped)")
      let resumed = try await shell("\"$distcheck\" resume saved --memory 1G")
      #expect(resumed.code == 0 && resumed.output.contains("14,400 distinct") && workspace.names(in: "saved").isEmpty)
    }
  }

  /// The search is large and optimised, because a smaller one would not try to use the transition cache anyway.
  @Test func noRankUsesTables() async throws {
    try await Library.compiled.wait(for: .running)
    let outcome = try await shell(
      "ranks 2 ../running.swift --model long --max-depth 14 --no-self-check --threads 1",
      environment: Workspace.optimized)

    // Eight counters whose sum is at most 13 have C(21, 8) states.
    #expect(outcome.code == 20 && outcome.output.contains("203,490 distinct"), "\(outcome)")
  }

  @Test func theRankComesFromMPI() async throws {
    let outcome = try await shell(
      "mpirun.mpich -pmi-port -n 2 \"$distcheck\" verdicts.swift --model holds --distributed",
      environment: ["SLURM_PROCID": "0", "SLURM_STEP_NUM_TASKS": "1"])
    #expect(outcome.code == 0 && outcome.output.ranges(of: "on 2 ranks").count == 1, "\(outcome)")
  }

  @Test func theLauncherTellsOfAnInterruption() async throws {
    let outcome = try await shell(
      """
      for attempt in 1 2; do
        mpirun.mpich -n 2 "$distcheck" long.swift \(Long.narrow) --distributed > /dev/null &
        \(Hooks.until("[ -e waits ]"))
        kill $!
        wait $! && exit 1
        rmdir waits
      done
      """, environment: Hooks.waiting)
    #expect(outcome.code == 0, "\(outcome)")
  }

  /// A rank runs all its models in one process, whereas an ordinary check starts a process for each model.
  @Test func aModelDoesNotDependOnTheOneBefore() async throws {
    try workspace.write(
      "shop.swift",
      """
      import DistCheck
      struct Shop: Specification {
        var waits = false
        struct Locals: Variables { var seen = 0 }
        struct State: Variables {
          var sold = 0
          var clients = ID<Shop, 2>.Processes<Locals>()
        }
        var actions: Actions<State> {
          Role(\\.clients) {
            if waits { Line("wait") { _, _ in } }
            Line("read") { s, me in me.seen = s.sold }
            Line("write") { s, me in s.sold = me.seen + 1 }
          }
        }
        var properties: Properties<State> { Always("none is lost") { s in s.sold == s.clients.done.count } }
        static var models: Models {
          Model("hasty", Shop())
          Model("patient", Shop(waits: true))
        }
      }
      """)

    let alone = try await shell("\"$distcheck\" shop.swift --verbose")
    let together = try await shell("ranks 2 shop.swift")
    #expect(alone.output.ranges(of: "--replay").count == 2, "\(alone.errors)")
    #expect(together.stableOutput.replacing(" on 2 ranks", with: "") == alone.stableOutput)
  }

  @Test func aCheckpointGoesOnWithOtherRanks() async throws {
    let search = "long.swift \(Long.narrow) --checkpoint saved --continue --json"
    let outcome = try await shell(
      """
      TEST_PAUSES=1 ranks 3 \(search) --timeout 1; echo $? > code
      cp -R saved copy
      ranks 2 \(search) && "$distcheck" resume copy --json
      """)
    let reports = try outcome.output.split(separator: "\n").map(json)
    try #require(reports.count == 3, "\(outcome.errors)")
    #expect(try workspace.contents(of: "code") == "20\n")
    #expect(reports[0]["stopReason"] as? String == "timeout")
    #expect(outcome.errors.contains("resuming the search from the checkpoint"))
    for (report, size) in zip(reports.dropFirst(), [2, 1]) {
      #expect(report["verdict"] as? String == "holds")
      #expect(
        ["distinctStates", "generatedStates", "depth"].map { report[$0] as? Int } == [
          Long.states, Long.generated, Long.depth,
        ])
      let shares = try #require(report["ranks"] as? [[String: Any]]).compactMap { $0["states"] as? Int }
      #expect(shares.count == size && shares.allSatisfy { $0 > Long.states / size * 9 / 10 }, "\(shares)")
    }
    #expect(workspace.names(in: "saved").isEmpty)
  }

  @Test func ranksThatDoNotFit() async throws {
    try workspace.write("other/verdicts.swift", Fixture.verdicts.source + "// another\n")
    try workspace.write("empty/none", "")
    func apart(_ folder: String, _ options: String = "") -> String {
      let command = "\"$distcheck\" verdicts.swift --model holds --distributed"
      return "mpirun.mpich -n 1 \(command) : -n 1 -wdir \"$PWD/\(folder)\" \(command) \(options)"
    }
    expectOneLine(try await shell(apart("other")), code: 64, "have different specifications")
    expectOneLine(try await shell(apart(".", "--max-depth 3")), code: 64, "have different options")
    expectOneLine(try await shell(apart("empty")), code: 64, "verdicts.swift: no such file")
    expectOneLine(
      try await shell("ranks 2 verdicts.swift --reduce"), code: 64, "--distributed and --reduce cannot be used together"
    )
  }

  @Test func withoutTheRightMPI() async throws {
    let command = "\"$distcheck\" verdicts.swift --model holds --distributed"
    // Open MPI's launcher sets these variables for its ranks. MPICH ignores them.
    let foreign: [String: String?] = ["OMPI_COMM_WORLD_RANK": "0", "OMPI_COMM_WORLD_SIZE": "4"]
    expectOneLine(try await shell(command, environment: foreign), code: 70, "has started 4 ranks, but MPICH")
    expectOneLine(
      try await shell(command, environment: ["DISTCHECK_MPI": "libnone.so"]), code: 70, "MPI cannot be loaded")
    #expect(try await shell("\"$distcheck\" doctor").output.contains(/✓ MPI +MPICH .*through a shim/))
  }

  /// To the other ranks, a suspended rank looks like a failed machine. The launcher does not react, so distcheck must.
  @Test func aSilentRankEndsTheSearch() async throws {
    let command = "\"$distcheck\" long.swift \(Long.narrow) --distributed"
    let outcome = try await shell(
      """
      mpirun.mpich -n 1 \(command) : -n 1 sh -c 'echo $$ > pid; exec "$@"' - \(command) &
      \(Hooks.until("[ -e waits ]"))
      kill -STOP $(cat /proc/$(cat pid)/task/*/children)
      touch go
      wait $!
      """, environment: Hooks.waiting + ["DISTCHECK_MPI_PATIENCE": "4"])
    #expect(outcome.code != 0 && !outcome.output.contains("holds"))
    #expect(outcome.errors.contains("rank 1 has not answered for 4 s"), "\(outcome.errors)")
  }
}
