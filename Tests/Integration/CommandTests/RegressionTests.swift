import Foundation
import TestSupport
import Testing

/// Regression tests for earlier bugs.
@Suite(.timed) struct RegressionTests {
  let workspace = try! Workspace()

  /// If one combination in a parameter sweep cannot be checked, the results of the others are still shown.
  @Test func sweepOverAFalseAssumption() async throws {
    let outcome = try await Library.run(.constants, "-D", "limit=9...11")
    #expect(outcome.code == 10)
    #expect(outcome.output.contains(/9 +holds +80/))
    #expect(outcome.output.hasSuffix("models: 1 passed, 2 failed\n"))
  }

  @Test(arguments: ["transport=invalid", "transport=invalid.losing"])
  func noSuchTransport(setting: String) async throws {
    let outcome = try await Library.run(.constants, "-D", setting)
    #expect(outcome.code == 64)
  }

  @Test func bounded() async throws {
    let outcome = try await Library.run(.faults, "--model", "bounded")
    #expect(outcome.output.contains("faults.swift:46: action Bounded: 6 is above 5, the upper end of a Bounded\n"))
  }

  @Test(arguments: Scale.first(1, of: ["ID<Never, 300>", "Bounded<0, 70000>"]))
  func parameterThatIsTooLarge(type: String) async throws {
    let action = "    Action(\"Wide\", for: \(type).self) { s, _ in s.n == 0 } then: { s, _ in s.n = 1 }\n"
    try workspace.write(
      "wide.swift", Fixture.counter().replacing("    Action(\"Up\")", with: action + "    Action(\"Up\")"))
    let outcome = try await workspace.run("wide.swift")
    #expect(outcome.code == 65)
    #expect(outcome.errors.contains("wide.swift:10: model \"counter\": action Wide: "))
  }

  @Test func specificationCalledMain() async throws {
    try workspace.write("main.swift", Fixture.counter())
    let outcome = try await workspace.run("main.swift")
    #expect(outcome.code == 0)
  }

  @Test func otherFileNames() async throws {
    try workspace.write("counter.txt", Fixture.counter())
    let outcome = try await workspace.run("counter.txt")
    #expect(outcome.code == 65)
    #expect(outcome.errors == "distcheck: counter.txt: not a Swift file; the name must end in .swift\n")
  }

  @Test(arguments: ["not a program", "#!/bin/sh\nkill -9 $$\n", "#!/bin/sh\nexit 1\n"])
  func brokenCompiler(script: String) async throws {
    try workspace.write("counter.swift", Fixture.counter())
    try workspace.write("bin/swiftc", script, isExecutable: true)
    let outcome = try await workspace.run(
      "counter.swift", environment: ["PATH": workspace.folder.appending(path: "bin").path + ":/usr/bin:/bin"])
    #expect(outcome.code == 70)
    #expect(outcome.errors.split(separator: "\n").count == 1)
    #expect(outcome.errors.contains("bin/swiftc"))
  }
}
