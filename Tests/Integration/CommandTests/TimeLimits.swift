import TestSupport

/// Runs a long command with a `--timeout` that adapts to the machine's speed.
///
/// If the timeout expires before the command reaches the point under test, it is doubled, up to seven times.
///
/// - Parameters:
///   - milliseconds: The initial timeout.
///   - isLateEnough: Whether the command reached the point under test. By default, any output is enough.
///   - run: Runs the command with the given value for `--timeout`.
func withGrowingTimeout(
  from milliseconds: Int, until isLateEnough: (Outcome) -> Bool = { !$0.output.isEmpty },
  run: (String) async throws -> Outcome
) async throws -> Outcome {
  var outcome = try await run("\(milliseconds)ms")
  for doublings in 1...7 where [0, 20].contains(outcome.code) && !isLateEnough(outcome) {
    outcome = try await run("\(milliseconds << doublings)ms")
  }
  return outcome
}
