import DistCheckReporting

/// The results of one run of the command, from which all exported files are made.
package struct Run {
  /// The models, in the order in which they were checked.
  package var models: [ModelRun] = []
  /// The work that was skipped or never evaluated without failing the run. Missing work that does fail the run is
  /// listed in `models`.
  package var gaps: [Ledger.Gap] = []

  /// Makes the HTML page, for results that `HTMLPage` cannot show, such as the events of a log.
  package var makePage: (() -> String)?

  package init() {}

  /// The models that did not pass.
  package var failures: [ModelRun] { models.filter { $0.status != .passed } }

  /// The counterexample to use in formats that hold only one. It belongs to the first unexpected result, or else to the
  /// first model that has one. A scenario is used only if there is no other trace.
  package var trace: Exhibit? {
    let firsts = (failures + models).compactMap(\.exhibits.first)
    return firsts.first { !$0.isScenario } ?? firsts.first
  }
}

/// The outcome of one model, whether it was searched, simulated, or could not be checked.
package struct ModelRun {
  package enum Status: String {
    /// Everything is as expected. This includes an expected violation.
    case passed
    case failed
    /// The search was stopped before it found anything wrong.
    case inconclusive
    case notChecked = "not checked"
  }

  package struct Property {
    package var name: String
    package var kind: String
    package var verdict: String
    package var line: Int?
    /// The file that contains `line`, or nil if that is the specification's main file.
    package var file: String?
  }

  package struct Action {
    package var name: String
    package var line: Int
    /// The kind of fault, if the action is a fault.
    package var fault: String?
    /// How often the action was enabled. `taken` counts how often it was taken, and `newStates` how often it led to a
    /// new state, if that is known.
    package var enabled: Int
    package var taken: Int
    package var newStates: Int?
    /// Whether the action was never enabled, although it should have been.
    package var isIdle: Bool
    /// The file that contains `line`, or nil if that is the specification's main file.
    package var file: String?
  }

  /// The path of the file, as it was given.
  package var specification: String
  /// The model's name, or nil if the whole file could not be checked.
  package var model: String?
  package var constants: [JSON.Member] = []
  /// In a sweep, the constants that differ from those of the model: `servers=5`.
  package var variation = ""
  var settings: [(name: String, value: String)] = []
  var quantities: [Quantity] = []
  /// The data for the table of properties. It is set only for a search.
  var result: FileResults.Model?
  package var status: Status
  /// Whether the model passed because it has the violation that it expects. A tick would wrongly suggest "holds".
  var failsAsExpected = false
  /// Whether a signal caused the model to be skipped, or an option skipped the property that it is expected to violate.
  var isOpen = false
  /// The verdict as text, such as `violates "consistent" (as expected)`.
  package var verdict: String
  /// The statistics, and further remarks.
  package var remarks: [String] = []
  package var seconds = 0.0
  /// The number of distinct states, for a search.
  package var states: Int?
  package var properties: [Property] = []
  package var actions: [Action] = []
  package var findings: [Finding] = []
  package var exhibits: [Exhibit] = []

  /// The model's name, followed by its constants in a sweep: `two terms`, or `two terms, servers=5`.
  package var label: String? { model.map { variation.isEmpty ? $0 : "\($0), \(variation)" } }

  /// The file and the label, such as `Specs/raft.swift: two terms`.
  package var title: String { label.map { "\(specification): \($0)" } ?? specification }

  func path(of companion: String?) -> String { String((companion ?? specification).trimmingPrefix("./")) }

  var constantLines: [String] { constants.map { "\($0.key) = \($0.value.string ?? $0.value.description)" } }
}

/// A problem, with a source location at which an editor can show it.
package struct Finding {
  /// The kind of problem: `always`, `deadlock`, `temporal`, `fault`, `expectation`, `driver`, `log`, `history`,
  /// `inconclusive`, `not-checked`.
  package var rule: String
  package var message: String
  package var line: Int?
  package var trace: Report.Trace?
  /// Lines that follow the trace.
  var details: [String] = []
  /// The file that contains `line`, or nil if that is the specification's main file.
  package var file: String?
  /// The number of earlier findings of the model that have the same message, which keeps their fingerprints apart.
  var repetition: Int = 0

  /// Whether the check found no violation, but was incomplete or may have missed a deadlock.
  package var isWarning: Bool { rule == "inconclusive" }
  var level: String { isWarning ? "warning" : "error" }

  func source(in model: ModelRun) -> String { file ?? model.specification }

  func text(in model: ModelRun) -> String { model.label.map { "\($0): \(message)" } ?? message }
}

/// An execution to show in a report: a counterexample, a witness that the user asked for, or a scenario that ran as
/// written.
package struct Exhibit {
  /// What the execution shows, such as `violates "consistent"`.
  package var title: String
  package var specification: String
  package var model: String
  package var trace: Report.Trace
  /// Remarks below the trace: why the last step fails, and which fairness would exclude the behaviour.
  package var remarks: [String] = []
  /// The command that replays the execution.
  package var replayCommand: String?
  /// The expectation of a scenario with these steps, as Swift source: `.deadlocks`.
  var outcome: String?
  var isScenario = false
  /// The values on which the code under test differs from the specification, as a table with a heading row.
  var comparison: [[String]] = []
}
