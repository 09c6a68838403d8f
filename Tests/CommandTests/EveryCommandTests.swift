import Foundation
import TestSupport
import Testing

/// One run of each command whose own suite is too slow for a plain `swift test`.
@Suite(.timed) struct EveryCommandTests {
  private func run(_ line: String) async throws -> Outcome {
    try await Library.compiled.wait(for: .verdicts)
    let workspace = try Workspace()
    try workspace.write(Fixture.verdicts.name, Fixture.verdicts.source)
    return try await workspace.shell(
      #"run() { "$distcheck" "$@"; }; \#(line) 2>&1"#, environment: ["examples": Checkout.root.path + "/Examples"])
  }

  @Test(arguments: [
    ("run new lock && run lock.swift", 0, "as expected"),
    ("run simulate verdicts.swift --model always --seed 1", 12, "violates \"below\""),
    ("run outcomes verdicts.swift --model holds", 0, "there"),
    ("run fallacies verdicts.swift --model holds", 0, "with up to two faults"),
    ("run mutate verdicts.swift --model holds", 0, " 0 unnoticed"),
    (
      "run log verdicts.swift --model holds --length 3 > log && run verify verdicts.swift --model holds log", 0,
      "accepted"
    ),
    (#"run history "$examples/Histories/write-skew.ndjson" --model serializable"#, 12, "serializable"),
    ("run verdicts.swift --model holds --checkpoint saved --max-depth 2 > first; run resume saved", 20, "2 distinct"),
    (
      "for k in 1 2; do run verdicts.swift --model holds --model step --shard $k/2 --json > $k; done; run merge 1 2",
      12, "steady"
    ),
    ("run verdicts.swift --for-ever", 64, "--for-ever"),
  ])
  func runs(line: String, code: Int32, text: String) async throws {
    let outcome = try await run(line)
    #expect(outcome.code == code && outcome.output.contains(text), "\(outcome)")
  }

  @Test(.needs(.python)) func drive() async throws {
    let outcome = try await run(
      #"run drive "$examples/Logs/lock-server.swift" --seed 1 -- python3 "$examples/Drivers/lock/driver.py""#)
    #expect(outcome.code == 12 && outcome.output.contains("Release"), "\(outcome)")
  }
}
