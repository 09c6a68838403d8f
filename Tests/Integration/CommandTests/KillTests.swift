import Foundation
import TestSupport
import Testing

/// Kills searches at up to fifty random points while they write checkpoints, spill to disk and check temporal
/// properties. Every search that finishes must give the known result.
@Suite(.timed, .needs(.tool("setsid"))) struct KillTests {
  private static let kills = Scale.first(3, of: 0..<50).count
  private static let limit = Scale.size(4, nightly: 30)

  /// Each of four nodes counts to a limit and resets to zero. Each step changes the sum by one or by the limit, which
  /// is even. So the sum is odd infinitely often.
  private static let source = """
    import DistCheck
    \(Hooks.source)

    struct Counters: Specification {
      enum Kind {}
      typealias Node = ID<Kind, 4>
      var limit = \(limit)
      struct State: BitwiseCopyable {
        var counts = Node.Map<Bounded<0, 63>>(0)
        var sum: Int { Node.all.reduce(0) { $0 + counts[$1].value } }
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Up", for: Node.self, fairness: .weak) { s, n in s.counts[n].value < limit } then: { s, n in
          noteStep()
          s.counts[n] += 1
        }
        Action("Back", for: Node.self, fairness: .weak) { s, n in s.counts[n].value == limit } then: { s, n in
          s.counts[n] = 0
        }
      }
      var properties: Properties<State> {
        Always("noted") { s in noteLevel(s.sum, last: 4 * limit) }
        Sometimes("late") { s in s.sum == 4 * limit }
        AlwaysEventually("odd") { s in s.sum % 2 == 1 }
      }
      static var models: Models { Model("counters", Counters()) }
    }

    """

  @Test(arguments: ["", "--spill disk --memory 64M"])
  func killedAgainAndAgain(options: String) async throws {
    let workspace = try Workspace(in: Library.workspace)
    try workspace.write("counters.swift", Self.source)
    let build = Scale.isNightly ? Workspace.optimized : [:]
    var generator = SplitMix64(seed: options.count)
    let checkpoint = workspace.folder.appending(path: "saved/checkpoint").path
    let begin = "counters.swift --no-self-check \(options) --checkpoint saved --checkpoint-every 30ms"

    var kills = 0
    var ends = 0
    while kills < Self.kills || ends == 0 {
      try #require(kills + ends < 10 * Self.kills)
      let resumes = FileManager.default.fileExists(atPath: checkpoint)
      let command = resumes ? "resume saved" : begin
      // A kill can leave the spill files behind after the finished checkpoint has been removed.
      if !resumes { try? FileManager.default.removeItem(at: workspace.folder.appending(path: "disk")) }

      if kills < Self.kills {
        // Every second run waits in the last state, so some are certain to be killed. A small search pauses, so that
        // checkpoints become due.
        let waiting = (kills + ends) % 2 == 0 ? Hooks.waiting : [:]
        try await workspace.killSearch(
          "\(command) --json", afterSteps: Int.random(in: 1...2 * Self.states, using: &generator),
          environment: build + waiting + (Scale.isNightly ? [:] : Hooks.pausing))
      } else {
        _ = try await workspace.shell("exec \"$distcheck\" \(command) --json > out 2> errors", environment: build)
      }

      #expect(try workspace.contents(of: "errors").isEmpty, "\(command)")
      let output = try workspace.contents(of: "out")
      guard output.contains("\"verdict\""), let report = Outcome(code: 0, output: output, errors: "").report
      else {
        kills += 1
        continue
      }

      ends += 1
      #expect(report["verdict"] as? String == "holds")
      #expect(report["distinctStates"] as? Int == Self.states)
      #expect(report["generatedStates"] as? Int == 4 * Self.states + 1)
      #expect(report["depth"] as? Int == 4 * Self.limit + 1)
      #expect(workspace.names(in: "saved") == [])
    }
  }

  private static var states: Int { (limit + 1) * (limit + 1) * (limit + 1) * (limit + 1) }
}
