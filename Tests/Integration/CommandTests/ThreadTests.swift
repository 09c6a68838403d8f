import TestSupport
import Testing

/// The output must depend only on the specification, and not on the number of threads.
@Suite(.timed) struct ThreadTests {
  /// These fixtures cover violations, deadlocks, evaluation errors and traces.
  @Test(arguments: ["verdicts", "constants", "values", "faults"])
  func sameOutput(name: String) async throws {
    let fixture: Fixture =
      switch name {
      case "verdicts": .verdicts
      case "constants": .constants
      case "values": .values
      default: .faults
      }

    // `--coverage` needs the optimised build. `sameViolation` compares the counts of actions without it.
    var options: [String] = Scale.factor > 1 ? ["--coverage"] : []
    if name == "faults" {
      // These models cover each place where an evaluation error can occur, and a stack overflow in a worker thread.
      let models = ["guardOverflow", "effect", "always", "step", "sometimes", "constraint", "mayStop", "recursion"]
      options += models.map { "--model=\($0)" }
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

  /// The last level has hundreds or thousands of violations, and every thread count must report the same one.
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

  /// The output without times and memory use. Replay tokens are kept, because they identify the counterexample.
  private func withoutCosts(_ outcome: Outcome) -> String {
    outcome.output.replacing(/\d+\.\d+ s, +\d+\.\d+ MB/, with: "TIME, MEMORY")
      .replacing(/, \d+\.\d+ s\)/, with: ", TIME)")
  }
}
