import Foundation
import TestSupport
import Testing

/// A model whose steps can depend on more than its state does not hold.
@Suite(.timed) struct HiddenInputTests {
  /// A specification whose second step runs some code. No property notices what that code does.
  struct Use: CustomTestStringConvertible {
    var name: String
    var constants = ""
    var code: String
    var modifier = ""

    var testDescription: String { name }
    var source: String {
      """
      struct \(name): Specification {
        \(constants)
        struct State: Variables { var count = 0, isBad = false, items: Set = [1, 2, 3] }
        var actions: Actions<State> {
          Action("Begin") { s in s.count == 0 } then: { s in s.count = 1 }
          Action("Use") { s in s.count == 1 } then: { s in s.count = 2; \(code) }
        }
        static var models: Models { Model("\(name)", \(name)()).mayStopAnywhere()\(modifier) }
      }

      """
    }
  }

  private static let counter = "nonisolated(unsafe) static var calls = 0"

  /// With the kind of input that the report has to name. No run reaches the code behind `s.count > 9`.
  static let open: [(Use, String)] = [
    (Use(name: "Epoch", code: "s.isBad = Date().timeIntervalSince1970 < 1_000"), "clock"),
    (Use(name: "Uptime", code: "s.isBad = s.count > 9 && ProcessInfo.processInfo.systemUptime < 2"), "clock"),
    (Use(name: "CClock", code: "s.isBad = s.count > 9 && time(nil) < 0"), "clock"),
    (Use(name: "Draw", code: "if s.count > 9 && Bool.random() { s.isBad = true }"), "randomNumber"),
    (Use(name: "Seed", constants: "let seed = Int.random(in: 0...9)", code: "s.isBad = seed > 9"), "randomNumber"),
    (
      Use(
        name: "Derived", constants: "static let jitter = Int.random(in: 0...9), timeout = 10 + jitter",
        code: "s.isBad = Self.timeout > 99"), "randomNumber"
    ),
    (Use(name: "CDraw", code: "s.isBad = s.count > 9 && lrand48() == 0"), "externalCall"),
    (Use(name: "User", code: "s.isBad = s.count > 9 && getuid() == 0"), "externalCall"),
    (Use(name: "Hash", code: "s.isBad = s.count.hashValue == 5"), "hashValue"),
    (Use(name: "Global", constants: counter, code: "Self.calls += 1; s.isBad = Self.calls > 1_000_000"), "variable"),
    (
      Use(
        name: "Object", constants: "final class Box { var calls = 0 }; let box = Box()",
        code: "box.calls += 1; s.isBad = box.calls > 1_000_000"), "variable"
    ),
    (
      Use(
        name: "Path", constants: #"final class Cell { var calls = 0 }; let cell = Cell(), path = \Cell.calls"#,
        code: "cell[keyPath: path] += 1; s.isBad = cell[keyPath: path] > 1_000_000"), "variable"
    ),
    (
      Use(
        name: "PathWrite", constants: #"final class Slot { var calls = 0 }; let slot = Slot(), path = \Slot.calls"#,
        code: "slot[keyPath: path] = 7; s.isBad = slot.calls > 9"), "variable"
    ),
    (
      Use(
        name: "Captured", constants: "let next: () -> Int = { var calls = 0; return { calls += 1; return calls } }()",
        code: "s.isBad = next() > 1_000_000"), "variable"
    ),
  ]

  static let ordered: [Use] = [
    Use(name: "Temporary", code: "s.isBad = Array(Set(0..<8))[5] == 3"),
    Use(name: "TwoTemporaries", code: #"s.isBad = Set(["a", "b"]).first != Set(["a", "b"]).first"#),
    Use(name: "Initialiser", constants: "var order = Array(Set(0..<8))", code: "s.isBad = order[7] == 2"),
    Use(name: "Ring", constants: #"static let ring = Array(Set(["a", "b"]))"#, code: #"s.isBad = Self.ring[1] == "b""#),
    Use(
      name: "EqualHashes", constants: "struct Job: Hashable { var id: Int; func hash(into hasher: inout Hasher) {} }",
      code: "s.isBad = Set((0..<6).map(Job.init)).first?.id == 2"),
  ]

  static let harmless: [Use] = [
    Use(name: "Sorted", constants: "var order = Array(Set(0..<8))", code: "s.isBad = Set(order).sorted()[0] != 0"),
    Use(name: "Filled", code: "var now = timespec(); clock_gettime(CLOCK_REALTIME, &now); print(now.tv_sec)"),
    Use(name: "Root", code: "s.count += Int(Double(s.count).squareRoot() + pow(2, log(1.0)))"),
    Use(name: "Sum", code: "for item in s.items { s.count += item }"),
    Use(name: "Printed", code: #"print("at \(Date()), \(Int.random(in: 0...9)), \(s.count.hashValue)")"#),
    Use(name: "Counted", constants: counter, code: "Self.calls += 1; if Self.calls % 1_000 == 0 { print(Self.calls) }"),
    Use(name: "Unchanged", constants: counter, code: "s.isBad = Self.calls > 0"),
    Use(
      name: "Local", constants: "final class Box { var n = 0 }", code: "let box = Box(); box.n += 1; s.count += box.n"),
    Use(name: "Accepted", code: "s.isBad = time(nil) < 0", modifier: ".accepting(.realClock)"),
  ]

  private static let others: [Use] = [
    Use(name: "Expiry", constants: "let start = ContinuousClock.now", code: "s.isBad = .now > start + .seconds(3_600)"),
    Use(name: "Start", constants: "static let start = Date()", code: "s.isBad = Self.start == .distantPast"),
    Use(name: "Slow", code: "s.isBad = Array(Set(0..<8)) != Array(Set(0..<8)) && sleep(600) != 0"),
    Use(name: "Trap", constants: "static let table = [1][Int.bitWidth]", code: "s.count = Self.table"),
    Use(
      name: "Equality",
      constants: """
        struct Note: NetworkMessage, Equatable { var id = 0, age = 0; static func == (a: Note, b: Note) -> Bool { a.id == b.id } }
        """, code: "s.isBad = Network<1, Note>(.unordered).contains(Note())"),
  ]

  private static let source: String = """
    import DistCheck
    import Foundation

    \((open.map(\.0) + ordered + harmless + others).map(\.source).joined())
    struct Election: Specification {
      var leader = Set([0, 1, 2]).first!
      var rounds = 1
      struct State: Variables { var owner = -1 }
      var actions: Actions<State> { Action("Elect") { s in s.owner = leader } }
      var properties: Properties<State> { Always("a node") { s in s.owner < 3 } }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models {
        Model("first of a set", Election())
        Model("given leader", Election(leader: 1))
        Scenario("a scenario", Election()) { "Elect" }
      }
    }

    /// Each way to see an order has its own action, and shows in one of 6,000 states, which no sample has.
    struct Rare: Specification {
      protocol Group { associatedtype Members: Collection; var members: Members { get } }
      struct Team: Group { var members: Set = [1, 2] }
      func leader<G: Group>(of group: G) -> G.Members.Element? { group.members.first }
      var way = ""
      struct State: Variables { var load = [0, 0, 0], team = Team(), queue: [Int] = [] }
      func isDue(_ s: State, _ wanted: String) -> Bool { way == wanted && s.load == [16, 14, 15] }
      var actions: Actions<State> {
        Action("Load", for: 0..<3) { s, q in s.load[q] < 17 } then: { s, q in s.load[q] += 1 }
        Action("Store") { s in if isDue(s, "Store") { s.queue = Array(s.team.members) } }
        Action("Insert") { s in if isDue(s, "Insert") && s.queue == [] { s.queue.insert(contentsOf: s.team.members, at: 0) } }
        Action("Lead") { s in if isDue(s, "Lead") { s.queue = [leader(of: s.team)!] } }
      }
      static var models: Models {
        for way in ["Store", "Insert", "Lead"] { Model(way, Rare(way: way)).mayStopAnywhere() }
      }
    }

    struct Race: Specification {
      \(counter)
      var isLucky = false
      struct State: Variables { var count = 0, isBad = false }
      var actions: Actions<State> {
        Action("Count") { s in s.count == 0 } then: { s in s.count = 1; Self.calls += 1 }
        Action("Fail") { s in s.count == 0 } then: { s in s.count = 2; s.isBad = isLucky ? Self.calls > 0 : time(nil) > 0 }
      }
      var properties: Properties<State> { Always("good") { s in !s.isBad } }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models {
        Model("real violation", Race())
        Model("violation by another step", Race(isLucky: true))
      }
    }

    #if os(Linux)
      struct Header: Specification {
        var readsBitField = false
        struct State: Variables { var info = tcp_info() }
        var actions: Actions<State> {
          Action("Raise") { s in s.info.tcpi_backoff = readsBitField && s.info.tcpi_snd_wscale == 3 ? 2 : 1 }
        }
        func mayStop(_ s: State) -> Bool { true }
        static var models: Models {
          Model("bit field", Header(readsBitField: true)).accepting(.externalCalls)
          Model("padding", Header()).accepting(.externalCalls)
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
    if !options.contains("--json") {
      outcome.output = (outcome.output + outcome.errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
    return outcome
  }

  private func line(of text: String) throws -> Int {
    let lines = Self.source.split(separator: "\n", omittingEmptySubsequences: false)
    return try #require(lines.firstIndex { $0.contains(text) }) + 1
  }

  // MARK: Inputs in the compiled code

  @Test(arguments: open) func aReachableInputLeavesTheResultOpen(use: Use, input: String) async throws {
    let outcome = try await run(use.name, "--json")
    let found = try #require(JSON(parsing: outcome.output)?["hiddenInputs"].array.last)
    let first = try line(of: "struct \(use.name):")

    #expect(outcome.code == 20)
    #expect(found["input"].string == input)
    #expect([first + 1, first + 5].contains(found["line"].integer))
  }

  @Test(arguments: harmless) func aHarmlessUseHolds(use: Use) async throws {
    let outcome = try await run(use.name)
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func theReportNamesTheLineAndTheRemedy() async throws {
    let output = try await run("Hash").output

    #expect(
      output.contains("inconclusive: the result can depend on a hash value (inputs.swift:\(try line(of: "== 5")))"))
    #expect(output.contains("add `.accepting(.fixedHashValues)` to the model"))
  }

  @Test(arguments: ["graph", "outcomes", "simulate"]) func otherCommandsStopToo(command: String) async throws {
    let outcome =
      try await command == "simulate" ? run("Draw", command: command, "--walks", "3") : run("Draw", command: command)
    #expect(outcome.code == 20 && outcome.output.contains("can depend on a random number"), "\(outcome)")
  }

  @Test func aCounterexampleStandsIfItIsAnExecution() async throws {
    #expect(try await run("real violation").code == (Requirement.isLinux ? 12 : 20))
    #expect(try await run("violation by another step", "--threads", "1").code == 20)
  }

  @Test(.needs(.linux)) func aDependenceOnTheClockHasATrace() async throws {
    let outcome = try await run("Expiry")

    #expect(outcome.code == 75)
    #expect(
      outcome.output.contains(":\(try line(of: ".seconds(3_600)")): action Use: its result depends on the real clock"))
  }

  @Test(.needs(.linux)) func aStartingTimeIsAnAssumption() async throws {
    let outcome = try await run("Start")
    #expect(outcome.code == 0 && outcome.output.contains("the verdict assumes that any starting time would do"))
  }

  @Test func anOwnEqualityThatANetworkIgnoresIsRefused() async throws {
    let outcome = try await run("Equality")
    #expect(outcome.code == 75 && outcome.output.contains("Note has its own ==, but a Network compares"), "\(outcome)")
  }

  @Test(.needs(.linux)) func aTrapInAStaticConstantIsAnError() async throws {
    let outcome = try await run("Trap", "--threads", "2")
    #expect(outcome.code == 75 && outcome.output.contains("Index out of range"), "\(outcome)")
  }

  // MARK: Iteration order

  @Test(arguments: ordered) func aDependenceOnAnOrderIsAnError(use: Use) async throws {
    let outcome = try await run(use.name)

    #expect(outcome.code == 75)
    #expect(outcome.output.contains("\(try line(of: use.code)): action Use: its result depends on the iteration order"))
  }

  @Test(arguments: ["Store", "Insert", "Lead"]) func anOrderIsTestedInEveryState(action: String) async throws {
    let outcome = try await run(action)
    #expect(
      outcome.code == 75 && outcome.output.contains("action \(action): its result depends on the iteration order"))
  }

  @Test(.needs(.linux)) func otherCommandsTestOrdersToo() async throws {
    #expect(try await run("Temporary", command: "simulate", "--walks", "3").code == 75)
    #expect(try await run("Sum", command: "simulate", "--walks", "3").code == 0)
    #expect(try await run("Initialiser", command: "graph").code == 75)
    #expect(try await run("a scenario").output.contains("action Elect: its result depends on the iteration order"))
  }

  @Test(.needs(.z3)) func aProofTestsTheConstants() async throws {
    try await Self.compiled.value
    let outcome = try await Library.workspace.run("prove", "inputs.swift", "--model", "first of a set")

    #expect(outcome.code == 75)
    #expect(outcome.errors.contains("action Elect: its result depends on the iteration order"))
  }

  @Test(.needs(.linux)) func aChangedConstantAddsNoTable() async throws {
    let outcome = try await run("given leader", "-D", "rounds=2")
    #expect(outcome.code == 0 && !outcome.output.contains("iteration order"))
  }

  /// The step sleeps only if two equal sets have different orders, which happens in the test but not in the search.
  @Test func theTimeLimitStopsTheTests() async throws {
    let outcome = try await run("Slow", "--timeout", "3s")

    #expect(outcome.code == 20)
    #expect(outcome.output.contains("inconclusive: stopped by --timeout after all states had been explored"))
    #expect(outcome.output.contains("the test of iteration orders was stopped by the time limit"))
  }

  #if os(Linux)
    @Test(.needs(.linux)) func bitFieldsAreRefused() async throws {
      #expect(try await run("bit field").output.contains("action Raise: it reads a bit field of the field info"))
      #expect(try await run("bit fields in an array").code == 65)

      let padded = try await run("padding")
      #expect(padded.code == 0)
      #expect(padded.output.contains("the verdict assumes that it has no bit fields"))
    }
  #endif
}
