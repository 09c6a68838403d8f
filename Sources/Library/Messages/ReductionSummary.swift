/// The summary of the analysis for a reduced search, for the command. It is the first line of the analysis's file.
package struct ReductionSummary: ReflectedCodable, Sendable {
  /// Whether a trial has shown that steps can wait, and that fields or messages are dead.
  package var leavesOutSteps: Bool
  package var leavesOutValues: Bool
  /// The parts that the analysis has given up, each as a sentence for the report.
  package var shortfalls: [String]
  /// False if Z3 was missing. A later command may have it, and so makes the analysis again.
  package var isFinal: Bool

  package init(leavesOutSteps: Bool, leavesOutValues: Bool, shortfalls: [String], isFinal: Bool) {
    self.leavesOutSteps = leavesOutSteps
    self.leavesOutValues = leavesOutValues
    self.shortfalls = shortfalls
    self.isFinal = isFinal
  }
}
