import Foundation
import TestSupport
import Testing

/// The command checks the requested model, even if names are unusual or the specification misbehaves.
@Suite(.timed, .serialized) struct AnswerTests {
  let workspace = try! Workspace(in: Library.workspace)

  /// The environment variable WAY says how the specification misbehaves.
  private func specification(models: String = #"Model("good", spin(in: "models", Tick())).accepting(.externalCalls)"#)
    -> String
  {
    #"""
    import DistCheck
    \#(Hooks.source)
    var way: String { getenv("WAY").map { String(cString: $0) } ?? "" }
    func spin<T>(in place: String, _ value: T) -> T {
      while way == place { usleep(10_000) }
      return value
    }
    func misbehave() {
      let answer = "R {\"verdict\":\"violated\"}\n"
      switch way {
      case "write": for descriptor in Int32(0)..<256 { _ = write(descriptor, answer, answer.count) }
      case "print": print(answer)
      case "exit": exit(0)
      case "_exit": _exit(3)
      case "SIGTERM": kill(getpid(), SIGTERM); sleep(600)
      case "SIGKILL": kill(getpid(), SIGKILL)
      default: break
      }
    }
    struct Tick: Specification {
      var limit = 9
      struct State: BitwiseCopyable { var n: UInt8 = 0 }
      var assumptions: Assumptions { Assume("a") { spin(in: "assumptions", limit > 0) } }
      var initial: Initial<State> { spin(in: "initial", State()) }
      var actions: Actions<State> {
        Action("Tick") { s in s.n < 5 } then: { s in if s.n == 3 { misbehave() }; s.n += 1 }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { Always("small") { s in s.n < limit } }
      static var models: Models { \#(models) }
    }

    """#
  }

  private func run(misbehaving way: String) async throws -> Outcome {
    try workspace.write("tick.swift", specification())
    return try await workspace.run("tick.swift", "--no-self-check", environment: ["WAY": way])
  }

  @Test func namesOfModels() async throws {
    let separators = ["\\u{2028}", "\\u{2029}", "\\u{85}", "\\n", "\\r", "\\u{0}", "R {}", "\\\"", "="]
    let odd = separators.map { "Model(\"a\($0)b\", Tick()); " }.joined()
    try workspace.write(
      "tick.swift", specification(models: odd + "Model(\"good\", Tick()); Model(\"bad\", Tick(limit: 4))"))
    let bad = try await workspace.run("tick.swift", "--model", "bad", "--json", "--no-self-check")
    #expect(bad.code == 12)
    #expect(bad.report?["model"] as? String == "bad")
    let list = try await workspace.run("tick.swift", "--list", "--json")
    #expect(list.output.split(separator: "\n").count == separators.count + 2)
  }

  /// A specification that writes to every file descriptor gets a specification error, and no verdict.
  @Test func writesEverywhere() async throws {
    let outcome = try await run(misbehaving: "write")
    #expect(outcome.code == 75)
    #expect(
      outcome.errors.hasSuffix(
        "distcheck: tick.swift: good: the specification writes to a file descriptor that it does not own\n"))
    #expect(outcome.output.isEmpty)
  }

  @Test func prints() async throws {
    let outcome = try await run(misbehaving: "print")
    #expect(outcome.code == 0)
    #expect(outcome.output.hasPrefix("tick.swift\n  good: holds"))
    #expect(outcome.errors.contains("R {\"verdict\":\"violated\"}\n"))
  }

  @Test(arguments: [
    ("exit", "tick.swift: good: the specification ended its own process (exit code 0)"),
    ("_exit", "tick.swift: good: the specification ended its own process (exit code 3)"),
    ("SIGTERM", "killed by signal 15, sent by the specification itself"),
    ("SIGKILL", "killed by signal 9, sent by the specification itself or the system, which may have run out of memory"),
  ])
  func endsItself(way: String, message: String) async throws {
    let outcome = try await run(misbehaving: way)
    #expect(outcome.code == 75)
    #expect(outcome.errors.contains(message))
    #expect(outcome.errors.split(separator: "\n").count == 1)
  }

  /// Models are looked up by both index and name, so a list of models that changes between runs is an error.
  @Test func otherModelsInEveryRun() async throws {
    try workspace.write(
      "tick.swift", specification(models: "Model(\"run \\(getpid())\", Tick()); Model(\"x\", Tick())"))
    let outcome = try await workspace.run("tick.swift", "--no-self-check")
    #expect(outcome.code == 75)
    #expect(outcome.errors.contains("the list of models must be the same in every run, but \"run "))
  }

  /// The compiler must not mistake a file name for a response file or an option.
  @Test(arguments: ["@tick.swift", "-tick.swift"])
  func pathsThatMeanSomethingToTheCompiler(path: String) async throws {
    try workspace.write(path, specification(models: "Model(\"good\", Tick()); Model(\"bad\", Tick(limit: 4))"))
    try workspace.write("tick.swift", "-Xlinker\n-Map=injected\n")
    let outcome = try await workspace.run("--no-self-check", "--", path)
    #expect(outcome.code == 12)
    #expect(outcome.output.contains("  bad: violates \"small\"\n"))
    #expect(!workspace.names().contains("injected"))
  }

  /// The timeout also applies to evaluating `initial`, the models and the assumptions.
  @Test(
    arguments: [
      ("models", "the list of models was being computed"),
      ("initial", "good: stopped while assumptions and initial states were being computed"),
      ("assumptions", "good: stopped while assumptions and initial states were being computed"),
    ])
  func timeLimit(place: String, message: String) async throws {
    try workspace.write("tick.swift", specification())
    try #require(try await workspace.run("tick.swift", "--list").code == 0)
    let outcome = try await withGrowingTimeout(from: 300) {
      $0.errors.contains(message)
    } run: {
      try await workspace.run(
        "tick.swift", "--no-self-check", "--timeout", $0, environment: ["WAY": place], mostlyWaits: true)
    }
    #expect(outcome.code == 20)
    #expect(outcome.errors.contains(message))
  }
}
