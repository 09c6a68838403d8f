import Foundation
import TestSupport
import Testing

/// Tests methods, handlers, stores and control flow in roles. `RandomProgramTests` checks their state counts.
@Suite(.timed, .serialized) struct CallTests {
  let workspace = try! Workspace()

  private func path(_ name: String) -> String { Checkout.root.appending(path: name + ".swift").path }

  /// Each model declares its expected verdict.
  @Test func verdicts() async throws {
    let outcome = try await workspace.run(path("Tests/Integration/CommandTests/Calls/verdicts"), "--optimize", "never")
    #expect(outcome.code == 0 && outcome.output.contains("all as expected"), "\(outcome.output)\(outcome.errors)")
    for remark in [
      "lost messages on put", "more than one request at a time in add", "a crash resets node.number",
      "ask: timeout never happens",
    ] {
      #expect(outcome.output.contains(remark))
    }
  }

  @Test func aTransportThatLosesNothingDoesNotTestLosses() async throws {
    let outcome = try await workspace.run(
      "fallacies", path("Tests/Integration/CommandTests/Calls/verdicts"), "--model", "one connection", "--optimize",
      "never")
    #expect(outcome.output.contains(/the network is reliable +not modelled/), "\(outcome.output)\(outcome.errors)")
  }

  @Test(.needs(.linux)) func misusesAreReportedWithTheirLines() async throws {
    let expected: [(code: Int, text: String, line: Int)] = [
      (75, "is not inside a loop", 17), (75, "tests on line 18", 29), (75, "tests on line 19", 29),
      (65, "several targets", 20),
      (65, "of type Bool", 21), (65, "waits for 3 replies", 22), (65, "Handle of the same method", 23),
      (65, "top level of its Role", 24), (65, "Branch", 25), (65, "Processes type", 26), (75, "already replied", 30),
      (75, "isDone is both", 34), (0, "OnCrash has no effect", 16), (0, "receives none", 37),
      (65, "outside its ForEach", 38), (65, "enclosing ForEach", 41), (65, "would overwrite", 43),
    ]
    for (index, (code, text, line)) in expected.enumerated() {
      let outcome = try await workspace.run(
        path("Tests/Integration/CommandTests/Calls/misuses"), "-D", "slip=\(index + 1)", "--optimize", "never")
      let words = (outcome.output + outcome.errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
      #expect(outcome.code == code && words.contains(text) && words.contains("misuses.swift:\(line)"), "\(words)")
    }
  }

  @Test(arguments: ["two-phase-commit", "abd", "raft-election"])
  func anExampleHasAModelThatFails(name: String) async throws {
    let file = path("Examples/Programs/\(name)")
    let outcome = try await workspace.run(file, "--no-self-check")
    #expect(outcome.code == 0 && outcome.output.contains("fails, as it should"), "\(outcome.output)\(outcome.errors)")
  }
}
