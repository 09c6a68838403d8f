/// What the command has to know of the analysis for a reduced search. It is the first line of the analysis's file.
package struct ReductionSummary: Codable, Sendable {
  /// Whether a trial has shown that steps can wait, and that fields are dead.
  package var leavesOutSteps: Bool
  package var resetsFields: Bool
  /// What the analysis has given up, each as a sentence for the report.
  package var shortfalls: [String]
  /// False if Z3 was missing. A later command may have it, and so makes the analysis again.
  package var isFinal: Bool

  package static var symmetryNote: String { "dead fields are not reset in a search with symmetry" }

  package init(leavesOutSteps: Bool, resetsFields: Bool, shortfalls: [String], isFinal: Bool) {
    (self.leavesOutSteps, self.resetsFields) = (leavesOutSteps, resetsFields)
    (self.shortfalls, self.isFinal) = (shortfalls, isFinal)
  }
}
