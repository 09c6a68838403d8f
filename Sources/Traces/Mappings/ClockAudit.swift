/// Uses vector clocks to detect events that are missing from the log.
struct ClockAudit {
  /// For each process, the values of its own vector clock entry that appear in its log lines.
  private var logged: [String: RangeSet<Int>] = [:]
  /// For each process, its highest vector clock entry in the lines of other processes.
  private var mentioned: [String: Int] = [:]

  mutating func noteLine(of process: String, clock: [String: Int]) {
    guard let tick = clock[process], tick >= 0, tick < .max else { return }
    logged[process, default: RangeSet()].insert(contentsOf: tick..<tick + 1)
  }

  mutating func noteMention(of process: String, tick: Int) { mentioned[process] = max(mentioned[process] ?? 0, tick) }

  func hasMentioned(_ clock: [String: Int]) -> Bool { clock.allSatisfy { $1 <= mentioned[$0] ?? -1 } }

  /// Whether the end of a process's log is missing, because another vector clock refers to a later event of that
  /// process.
  func lacksEnd(of process: String) -> Bool {
    mentioned[process, default: 0] >= logged[process]?.ranges.last?.upperBound ?? .max
  }

  /// Describes the first missing event of each process, or returns nil if no event is missing.
  ///
  /// - Parameter includesStart: Whether the log should begin with the first event of each process.
  func gap(includesStart: Bool) -> String? {
    let missing = logged.sorted { $0.key < $1.key }.compactMap { process, ticks -> String? in
      let first = ticks.ranges[0]
      if includesStart, first.lowerBound > 1 { return "event 1 of \(process)" }
      guard ticks.ranges.count > 1 || mentioned[process, default: 0] >= first.upperBound else { return nil }
      return "event \(first.upperBound) of \(process)"
    }
    guard !missing.isEmpty else { return nil }
    return
      "the vector clocks refer to events that are not in the log, "
      + "such as \(missing.prefix(3).joined(separator: ", ")); "
      + "if the mapping skips those lines, set event.process and event.clock before event.skip()"
  }
}
