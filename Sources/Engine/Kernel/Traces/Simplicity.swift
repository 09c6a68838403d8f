/// Measures how easy an execution is to read, for choosing among executions of the same length.
package struct Simplicity: Equatable, Sendable {
  /// The number of processes that take a step.
  package var processes: Int
  /// The number of steps that are taken by a different process than the previous step.
  package var switches: Int
  /// The number of faults. An unnecessary fault would mislead the reader.
  package var faults: Int
  /// The number of changes to fields of the state, summed over all steps.
  package var changes: Int
  /// Whether no execution of this length is simpler. False means that there were too many to compare them all.
  package var isExact = true

  package init(processes: Int, switches: Int, faults: Int = 0, changes: Int, isExact: Bool = true) {
    self.processes = processes
    self.switches = switches
    self.faults = faults
    self.changes = changes
    self.isExact = isExact
  }
}
