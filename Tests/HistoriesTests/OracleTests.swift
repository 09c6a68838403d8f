import DistCheckHistories
import Foundation
import TestSupport
import Testing

/// Compares verdicts on random histories with `Tests/Oracles/consistency.py`, which tries every order.
///
/// `Tests/Scripts/Comparisons/histories` runs this suite on many more histories. `DISTCHECK_HISTORIES` sets the number
/// per kind, `DISTCHECK_HISTORIES_SEED` sets the seed, and `DISTCHECK_HISTORIES_KIND` selects a single kind.
@Suite(.timed, .needs(.python))
struct OracleTests {
  private static let kinds =
    ProcessInfo.processInfo.environment["DISTCHECK_HISTORIES_KIND"].map { [$0] } ?? [
      "register", "kv", "repeated", "cas-register", "set", "queue", "stack", "mutex", "counter", "text",
      "rw-register", "list-append",
    ]

  @Test(arguments: kinds)
  func verdicts(kind: String) async throws {
    let environment = ProcessInfo.processInfo.environment
    let count = environment["DISTCHECK_HISTORIES"] ?? "\(Scale.size(small: 1, ci: 10 * Scale.factor, nightly: 400))"
    let seed = environment["DISTCHECK_HISTORIES_SEED"] ?? "1"
    let output = try await Python.oracle(["--random", seed, count, "--kind", kind])
    let lines = output.split(separator: "\n")
    #expect(lines.count == Int(count))
    var wrong = 0
    for line in lines {
      let differences = OracleHistory(line: line).differences()
      guard !differences.isEmpty else { continue }
      wrong += 1
      if wrong <= 3 { Issue.record("\(differences.joined(separator: "; ")): \(line)") }
    }
    if Int(count)! > 1000 { print("histories: \(kind): \(lines.count), of which \(wrong) differ") }
    #expect(wrong == 0)
  }
}

extension Python {
  /// Runs the oracle and returns its output.
  static func oracle(_ arguments: [String]) async throws -> String {
    let tests = URL(filePath: #filePath).resolvingSymlinksInPath().deletingLastPathComponent()
      .deletingLastPathComponent()
    let outcome = try await Outcome.of(
      URL(filePath: "/usr/bin/env"), ["python3", "Oracles/consistency.py"] + arguments, in: tests,
      limit: .seconds(36_000))
    #expect(outcome.code == 0, "\(outcome.errors)")
    return outcome.output
  }
}
