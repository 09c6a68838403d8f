/// Turns a limit on processor time into a timeout for Z3, which measures only wall-clock time.
struct TimeLimit {
  let processorTime: Duration
  /// The ratio of wall-clock time to processor time. It is above 1 on a busy machine.
  var slowdown: Double

  var timeout: Duration { processorTime * slowdown * 1.5 }

  /// Updates the slowdown after a query.
  ///
  /// - Returns: Whether the timeout ended the query before its processor time was used up, so that it must be repeated.
  mutating func adjust(elapsed: Duration, used: Duration) -> Bool {
    let wasCutShort = elapsed >= timeout && used < processorTime
    if wasCutShort || used > .milliseconds(50) { slowdown = min(1000, max(1, elapsed / max(used, .milliseconds(1)))) }
    return wasCutShort
  }
}
