import Foundation
import TestSupport
import Testing

/// Tests sweeps with open ranges.
@Suite(.timed) struct OpenSweepTests {
  let workspace = try! Workspace()

  init() throws {
    try workspace.write(
      "switches.swift",
      """
      import DistCheck

      struct Switches: Specification {
        var switches = 2
        var most = 100
        var goal = 0
        var needsEven = false
        var exactly = 0
        var room = 100
        var hangsAt = 100

        struct State: Variables { var on = 0, queue = Queue<1, Bool>() }

        var assumptions: Assumptions { Assume("even") { !needsEven || switches % 2 == 0 } }
        var actions: Actions<State> {
          Action("Turn on", for: 0..<switches) { s, n in
            s.on |= 1 << n
            if n >= room { s.queue.enqueue(true) }
            while n >= hangsAt { s.on ^= 1 }
          }
          Action("Crash", fault: .crash) { s in s.on & 1 == 1 && s.on & 1 << 40 == 0 } then: { s in s.on |= 1 << 40 }
        }
        var properties: Properties<State> {
          Always("few") { s in s.on.nonzeroBitCount <= most }
          Sometimes("enough") { s in s.on.nonzeroBitCount >= goal }
          Sometimes("all") { s in exactly == 0 || exactly == switches }
        }
        static var models: Models {
          Model("small", Switches()).faults(.none).mayStopAnywhere()
          Model("large", Switches(switches: 30)).faults([.crash: 1]).mayStopAnywhere().nightly()
          Model("buggy", Switches(most: 1)).faults(.none).mayStopAnywhere().expects(.violates("few"))
        }
      }
      """)
  }

  private func run(_ options: String) async throws -> Outcome {
    try await workspace.run(arguments: ["switches.swift"] + options.split(separator: " ").map(String.init))
  }

  @Test func reportsTheLargestCombinationsAndClaimsNoMore() async throws {
    let outcome = try await run("-D switches=3... --faults crash=0... --max-states 50 --json")
    let lines = outcome.output.split(separator: "\n").compactMap { JSON(parsing: String($0)) }
    let sweep = try #require(lines.last)["openSweep"]
    #expect(outcome.code == 0 && sweep["ending"].string == "exhausted", "\(outcome)")

    // There are 2^n states, and half as many again with the only crash that can happen.
    let checked = lines.dropLast().map { "\($0["distinctStates"].integer ?? 0) \($0["verdict"].string ?? "")" }
    #expect(checked.sorted() == [12, 12, 16, 24, 24, 32, 48, 48, 8].map { "\($0) holds" })
    let largest = try #require(sweep["largest"].array.first)
    #expect(largest["values"]["switches"].integer == 5 && largest["distinctStates"].integer == 48)
    #expect(largest["next"].array.map { $0["value"] } == [6, 3])
    #expect(largest["next"].array.map { $0["estimatedSeconds"] == .null } == [false, true])
    #expect(sweep["unfinished"].array.map { $0["values"]["switches"] } == [6])
  }

  @Test func stopsAtTheSmallestViolation() async throws {
    let outcome = try await run("-D switches=1... -D most=3")
    #expect(outcome.code == 12 && outcome.output.contains("3 combinations hold; the sweep has stopped"), "\(outcome)")
    let command = try #require(outcome.output.firstMatch(of: /replay: distcheck switches.swift (.*)/)).1
    #expect(command.contains("-D switches=4 "))
    #expect(try await run(String(command)).output.contains("violates \"few\""))
  }

  @Test func endsWhenTheTimeIsUp() async throws {
    let outcome = try await run("-D switches=12... --timeout 30s --max-states 9000")
    #expect(outcome.code == 0 && outcome.output.contains("switches=13: holds without faults"), "\(outcome)")
    #expect(outcome.output.contains("not checked: switches=14 about"), "\(outcome)")

    let tooLarge = try await run("-D switches=30... --timeout 2s")
    #expect(tooLarge.code == 20 && tooLarge.output.contains("0 combinations hold"), "\(tooLarge)")
  }

  @Test func smallCombinationsMayMissAGoalOrAnAssumption() async throws {
    let outcome = try await run("-D switches=1... -D goal=3 -D needsEven=true --max-states 20")
    #expect(outcome.code == 0 && outcome.output.contains("switches=4: holds"), "\(outcome)")
    #expect(
      outcome.output.contains("goal: switches=2\n") && outcome.output.contains("is false: switches=1; switches=3"))

    let never = try await run("-D switches=1... -D goal=9 --max-states 20")
    #expect(never.code == 12 && never.output.contains("never reached: \"enough\""), "\(never)")
  }

  @Test func aGoalThatASmallerCombinationReachesMustBeReached() async throws {
    let outcome = try await run("-D switches=1... -D goal=3 -D exactly=1 --max-states 20")
    #expect(outcome.code == 12 && outcome.output.contains("switches=2"), "\(outcome)")
    #expect(!outcome.output.contains("switches=3"))
  }

  @Test func eachValueOfAListMustShowTheExpectedViolation() async throws {
    #expect(try await run("--model buggy -D switches=1... -D most=1,2").code == 0)
    let outcome = try await run("--model buggy -D switches=1... -D most=1,100 --max-states 20 --junit report.xml")
    #expect(outcome.code == 20 && outcome.errors.contains("every combination that was checked holds"), "\(outcome)")
    #expect(try workspace.contents(of: "report.xml").contains("errors=\"1\""))
  }

  @Test func aFullContainerEndsItsDirectionButAnEndlessLoopEndsTheSweep() async throws {
    let full = try await run("-D switches=1... -D room=2")
    #expect(full.code == 0 && full.output.contains("no verdict for switches=3: a queue of capacity 1"), "\(full)")
    let endless = try await run("-D switches=1... -D hangsAt=1 --timeout 5s")
    #expect(endless.code == 20 && endless.output.contains("was still running"), "\(endless)")
  }

  @Test func aStoppedSearchSuggestsASweepAndEstimatesTheRest() async throws {
    let large = try await run("--model large --max-states 2000")
    let sweep = "distcheck switches.swift --model small -D switches=2... --faults crash=0... --timeout 5m"
    #expect(large.output.contains(sweep) && !large.output.contains("roughly"), "\(large)")

    let nearlyDone = try await run("-D switches=14 --max-depth 11 --json")
    let estimate = try #require(JSON(parsing: nearlyDone.output)?["estimate"]["distinctStates"].integer)
    #expect((1 << 13...1 << 15).contains(estimate))
  }

  @Test(arguments: [
    "-D switches=1... --shard 1/2", "-D switches=1,2...", "--faults crash=0...2", "-D switches=1... --checkpoint c",
    "-D switches=1... --model small --model large",
  ])
  func refusesWhatCannotBeOpen(options: String) async throws {
    let outcome = try await run(options)
    #expect(outcome.code == 64 && outcome.errors.contains("open"), "\(outcome)")
  }
}
