/// A summary that tells the command what the analysis for a reduced search has found. It is stored in the first line of
/// the analysis file.
package struct ReductionSummary: ReflectedCodable, Sendable {
  /// Whether a trial has shown that partial-order reduction is worthwhile. `leavesOutValues` says the same about
  /// resetting dead fields.
  package var leavesOutSteps: Bool
  package var leavesOutValues: Bool
  /// The parts that the analysis gave up on, each as a sentence for the report.
  package var shortfalls: [String]
  /// False if Z3 was missing. A later command then repeats the analysis, because Z3 may be available by then.
  package var isFinal: Bool

  package init(leavesOutSteps: Bool, leavesOutValues: Bool, shortfalls: [String], isFinal: Bool) {
    self.leavesOutSteps = leavesOutSteps
    self.leavesOutValues = leavesOutValues
    self.shortfalls = shortfalls
    self.isFinal = isFinal
  }
}
