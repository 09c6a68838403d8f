import Foundation
import TestSupport
import Testing

/// The command refuses models that depend on more than their state, in ways that only it can test.
@Suite(.timed) struct HiddenInputTests {
  private static let source: String = """
    import DistCheckSwift
    import Foundation

    nonisolated(unsafe) private var isRegistered = false
    nonisolated(unsafe) var calls = 0
    nonisolated(unsafe) var turn = 0
    final class Flag: @unchecked Sendable { var isOn = false }
    let flag = Flag()
    struct Pod: Hashable {
      var id = 0, phase = 0
      static func == (left: Pod, right: Pod) -> Bool { left.id == right.id }
    }
    struct Job: Hashable {
      var id: Int
      func hash(into hasher: inout Hasher) {}
    }

    struct Hidden: Specification {
      enum Input: Enumeration {
        case none, temporary, twoTemporaries, initialiser, staticConstant, hashValue, global, object, captured, counter
        case equalHashes, clock, date, uptime, timer, startingTime, cRandom, turns, thread, threadAndClock, slow
      }
      static let start = ContinuousClock.now
      static let ring = Array(Set(["a", "b", "c"]))

      var input = Input.none
      var order = Array(Set(0..<8))

      struct State: Variables {
        var log: [String] = []
        var rest: Substring = "a"
        var isBad = false
      }

      var actions: Actions<State> {
        var isCaptured = false
        Action("Register") { s in s.log.isEmpty } then: { s in
          s.log = ["registered"]
          if input == .global { isRegistered = true }
          if input == .counter { calls += 1 }
          flag.isOn = true
          isCaptured = true
        }
        Action("Use") { s in !s.log.contains("used") } then: { s in
          s.log.append("used")
          s.isBad =
            switch input {
            case .none, .counter: Set(order).sorted()[0] != 0 || Self.ring.count != 3
            case .temporary: Array(Set(0..<8))[5] == 3
            case .twoTemporaries: Set(["a", "b"]).first != Set(["a", "b"]).first
            case .equalHashes: Set((0..<6).map(Job.init)).first?.id == 2
            case .initialiser: order[7] == 2
            case .staticConstant: Self.ring[1] == "c"
            case .hashValue: s.log.count.hashValue & 7 == 5
            case .global: !isRegistered
            case .object: !flag.isOn
            case .captured: !isCaptured
            case .clock: time(nil) > 0 && Self.hasExpired()
            case .date: Self.isNearEpoch()
            case .uptime: ProcessInfo.processInfo.systemUptime < 2
            case .timer: Self.waitForTimer() && Self.isNearEpoch()
            case .startingTime: (Self.start - ContinuousClock().systemEpoch).components.seconds % 2 == 0
            case .cRandom: Self.number % 2 == 0
            case .turns, .thread: false
            case .threadAndClock: time(nil) < 0
            case .slow: Array(Set(0..<8)) != Array(Set(0..<8)) && sleep(600) != 0
            }
        }
        Action("Route", for: 0..<2) { s, _ in input == .turns } then: { s, route in
          turn += 1
          s.isBad = route == 0 && turn % 2 == 0
        }
        Action("Log") { s in input == .thread || input == .threadAndClock } then: { s in Self.queue.async { calls += 1 } }
      }
      static let number = lrand48()
      static let queue = DispatchQueue(label: "log")
      static func hasExpired() -> Bool { ContinuousClock.now > start + .seconds(3_600) }
      static func waitForTimer() -> Bool {
        let done = DispatchSemaphore(value: 0)
        queue.asyncAfter(deadline: .now() + .microseconds(100)) { done.signal() }
        return done.wait(timeout: .distantFuture) == .success
      }
      static func isNearEpoch() -> Bool { Date().timeIntervalSince1970 < 1_000 }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models {
        for input in Input.allCases { Model("\\(input)", Hidden(input: input)) }
        Scenario("a scenario", Hidden(input: .temporary)) { "Use" }
      }
    }

    struct Election: Specification {
      var leader = Set([0, 1, 2]).first!
      var rounds = 1
      struct State: Variables { var owner = -1 }
      var actions: Actions<State> { Action("Elect") { s in s.owner = leader } }
      var properties: Properties<State> { Always("a node") { s in s.owner < 3 } }
      static var models: Models {
        Model("first of a set", Election())
        Model("given leader", Election(leader: 1))
      }
    }

    struct Long: Specification {
      struct State: Variables { var count = 0 }
      var actions: Actions<State> { Action("Count") { s in s.count = (s.count + 1) % 17_000 } }
      static var models: Models { Model("long", Long()) }
    }

    #if os(Linux)
      struct Header: Specification {
        var readsBitField = false
        struct State: Variables { var info = tcp_info() }
        var actions: Actions<State> {
          Action("Raise") { s in s.info.tcpi_backoff = readsBitField && s.info.tcpi_snd_wscale == 3 ? 2 : 1 }
        }
        static var models: Models {
          Model("bit field", Header(readsBitField: true))
          Model("padding", Header())
        }
      }

      struct Headers: Specification {
        struct State: Variables { var all = [tcp_info()] }
        var actions: Actions<State> { Action("Stay") { _ in } }
        static var models: Models { Model("bit fields in an array", Headers()) }
      }
    #endif

    """

  private static let compiled: Task<Void, any Error> = Task {
    try Library.workspace.write("inputs.swift", source)
    _ = try await Library.workspace.run("inputs.swift", "--list", "--optimize", "never")
  }

  private func run(_ model: String, command: String = "check", _ options: String...) async throws -> Outcome {
    try await Self.compiled.value
    var outcome = try await Library.workspace.run(
      arguments: [command, "inputs.swift", "--model", model, "--optimize", "never"] + options)
    outcome.output = (outcome.output + outcome.errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    return outcome
  }

  private func line(of text: String) throws -> Int {
    let lines = Self.source.split(separator: "\n", omittingEmptySubsequences: false)
    return try #require(lines.firstIndex { $0.contains(text) }) + 1
  }

  @Test(arguments: [
    ("temporary", "the iteration order"), ("twoTemporaries", "the iteration order"),
    ("equalHashes", "the iteration order"),
    ("initialiser", "the iteration order"), ("staticConstant", "the iteration order"), ("hashValue", "a hash value"),
    ("global", "the variable isRegistered outside"), ("object", "a variable or an object outside"),
    ("captured", "a variable or an object outside"),
  ])
  func aDependenceIsAnError(model: String, cause: String) async throws {
    let outcome = try await run(model)

    #expect(outcome.code == 75)
    #expect(
      outcome.output.contains(
        "inputs.swift:\(try line(of: "Action(\"Use\")")): action Use: its result depends on \(cause)"))
  }

  @Test func aPartialTestOfHashValuesIsMentioned() async throws {
    let remark = "`hashValue` was tested only in the first states"
    #expect(try await run("long").output.contains(remark))
    #expect(try await !run("none").output.contains(remark))
  }

  @Test func anEqualityWithoutAHashIsMentioned() async throws {
    #expect(try await run("temporary").output.contains("needs a `hash(into:)` that ignores it too"))
  }

  @Test(.needs(.linux)) func harmlessUsesHold() async throws {
    let outcome = try await run("none")

    #expect(outcome.code == 0)
    #expect(!outcome.output.contains("iteration order"))
    #expect(outcome.output.contains("loses its base string after each step (inputs.swift:\(try line(of: "var rest")))"))
  }

  @Test(.needs(.linux)) func aCounterIsNamed() async throws {
    let outcome = try await run("counter")

    #expect(outcome.code == 0)
    #expect(outcome.output.contains("steps change the variable calls"))
    #expect(outcome.output.contains("affect the behaviour (inputs.swift:\(try line(of: "var calls")))"))
  }

  @Test(.needs(.linux)) func otherCommandsTestToo() async throws {
    #expect(try await run("temporary", command: "simulate", "--walks", "3").code == 75)
    #expect(try await run("none", command: "simulate", "--walks", "3").code == 0)
    #expect(try await run("initialiser", command: "graph").code == 75)
    #expect(try await run("a scenario").output.contains("action Use: its result depends on the iteration order"))
  }

  @Test(.needs(.z3)) func aProofTestsTheConstants() async throws {
    try await Self.compiled.value
    let outcome = try await Library.workspace.run("prove", "inputs.swift", "--model", "first of a set")

    #expect(outcome.code == 75)
    #expect(outcome.errors.contains("action Elect: its result depends on the iteration order"))
  }

  @Test(.needs(.linux)) func aChangedConstantAddsNoTable() async throws {
    let outcome = try await run("given leader", "-D", "rounds=2")

    #expect(outcome.code == 0)
    #expect(!outcome.output.contains("iteration order"))
  }

  @Test func instancesThatTakeTurnsAreRefused() async throws {
    #expect(try await run("turns").code == 75)
  }

  @Test func anUnknownCauseIsNotBlamedOnAKnownOne() async throws {
    let outcome = try await run("cRandom")

    #expect(outcome.code == 75)
    #expect(outcome.output.contains("its result changed when the model was set up and evaluated again"))
  }

  /// The step sleeps only if two equal sets have different orders, which happens in the test but not in the search.
  @Test func theTimeLimitStopsTheTests() async throws {
    let outcome = try await run("slow", "--timeout", "3s")

    #expect(outcome.code == 20)
    #expect(outcome.output.contains("inconclusive: stopped by --timeout after all states had been explored"))
    #expect(outcome.output.contains("the test of iteration orders was stopped by --timeout"))
  }

  #if os(Linux)
    @Test(.needs(.linux)) func theReadOfTheClockThatMattersIsNamed() async throws {
      let outcome = try await run("clock")

      #expect(outcome.code == 75)
      let place = "inputs.swift:\(try line(of: "func hasExpired")): action Use"
      #expect(outcome.output.contains("\(place): its result depends on the real clock"))
    }

    /// These commands test the model before they have taken any step.
    @Test(.needs(.linux), arguments: ["graph", "outcomes"])
    func aClockIsRefusedBeforeTheRun(command: String) async throws {
      let outcome = try await run("clock", command: command)
      #expect(outcome.code == 75 && outcome.output.contains("its result depends on the real clock"), "\(outcome)")
    }

    /// The function behind `Date()` has no unwind tables.
    @Test(.needs(.linux)) func theLineOfADateIsNamed() async throws {
      let place = "inputs.swift:\(try line(of: "func isNearEpoch")): action Use"
      #expect(try await run("date").output.contains("\(place): its result depends on the real clock"))
    }

    /// A timer whose deadline had been moved would stall the test before it reached the time that matters.
    @Test(.needs(.linux), arguments: ["uptime", "timer"]) func anEarlyTimeIsTried(model: String) async throws {
      #expect(try await run(model).output.contains("action Use: its result depends on the real clock"))
    }

    @Test(.needs(.linux)) func aStartingTimeIsAnAssumption() async throws {
      let outcome = try await run("startingTime")

      #expect(outcome.code == 0)
      #expect(outcome.output.contains("the verdict assumes that any starting time would do"))
    }

    @Test(.needs(.linux)) func globalsAreLeftAloneBesideAThread() async throws {
      let outcome = try await run("thread")

      #expect(outcome.code == 0)
      #expect(outcome.output.contains("were not tested, because the specification starts threads"))
      #expect(outcome.output.contains("`DispatchTime` and their reads of the clock were not tested"))
    }

    /// For `graph`, the thread starts only while the sample is being taken.
    @Test(.needs(.linux)) func globalsAreLeftAloneBesideALateThread() async throws {
      let outcome = try await run("threadAndClock", command: "graph")
      let text = outcome.output + outcome.errors
      #expect(outcome.code == 0 && text.contains("because the specification starts threads"), "\(outcome)")
    }

    @Test(.needs(.linux)) func bitFieldsAreRefused() async throws {
      #expect(try await run("bit field").output.contains("action Raise: it reads a bit field of the field info"))
      #expect(try await run("bit fields in an array").code == 65)

      let padded = try await run("padding")
      #expect(padded.code == 0)
      #expect(padded.output.contains("the verdict assumes that it has no bit fields"))
    }
  #endif
}
