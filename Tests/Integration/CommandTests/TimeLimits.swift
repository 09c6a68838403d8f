import TestSupport

/// Runs a command that can never finish under a time limit, however slow the machine is.
///
/// If the limit expires before the command reaches the point under test, it is doubled, up to seven times.
///
/// - Parameters:
///   - milliseconds: The first limit.
///   - isLateEnough: Whether the command had come to that point. By default it has begun its search, and so has a report.
///   - run: Is given the value for `--timeout`.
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
