import TestSupport
import Testing

/// What is printed depends on the specification alone, not on how many threads explore it.
@Suite(.timed) struct ThreadTests {
  /// Violations, deadlocks, faults, traces and coverage.
  @Test(arguments: ["verdicts", "constants", "values", "counter", "faults"])
  func sameOutput(name: String) async throws {
    let fixture: Fixture =
      switch name {
      case "verdicts": .verdicts
      case "constants": .constants
      case "values": .values
      case "counter": .counter
      default: .faults
      }
    // `--coverage` needs the optimised build. One of the faults is a loop that does not end: that model is left out.
    var options = name == "constants" || Scale.factor > 1 ? ["--coverage"] : []
    if name == "faults" {
      let models = try await Library.run(fixture, "--list", "--json").output.matches(of: /"model":"(\w+)"/)
      try #require(models.count > 20)
      options += models.map { "--model=\($0.output.1)" }.filter { $0 != "--model=endless" }
    }
    var outcomes: [Outcome] = []
    for threads in ["1", "2"] {
      try await Library.compiled.wait(for: fixture)
      outcomes.append(
        try await Library.workspace.shell(
          "exec \"$distcheck\" \(fixture.name) --threads \(threads) \(options.joined(separator: " "))",
          environment: fixture.environment))
    }
    #expect(outcomes[0].code == outcomes[1].code)
    #expect(outcomes[0].errors == outcomes[1].errors)
    #expect(withoutCosts(outcomes[0]) == withoutCosts(outcomes[1]))
  }

  /// Levels of hundreds or thousands of states, and as many violations in the last one.
  @Test(arguments: ["narrow wrong", "wide wrong"])
  func sameViolation(model: String) async throws {
    var numbers: [Numbers?] = []
    for threads in ["1", "2", "5"] {
      numbers.append(
        Numbers(
          try await Library.run(
            .long, "--model", model, "--threads", threads, "--json", "-D", "limit=\(Scale.size(6, nightly: 14))", "-D",
            "wrong=\(Scale.size(13, nightly: 35))")))
    }
    #expect(numbers[0] != nil)
    #expect(numbers[1] == numbers[0])
    #expect(numbers[2] == numbers[0])
  }

  /// Tokens stay: they say which of several counterexamples it is.
  private func withoutCosts(_ outcome: Outcome) -> String {
    outcome.output.replacing(/\d+\.\d+ s, +\d+\.\d+ MB/, with: "TIME, MEMORY")
      .replacing(/, \d+\.\d+ s\)/, with: ", TIME)")
  }
}
