/// An event in a run of the command. Recorders learn everything from these events.
package indirect enum RunEvent {
  /// The models of a file, if only their list was requested.
  case listed([Listing], of: String)
  /// A sweep begins: until `endedSweep`, one model is checked with each combination of constants.
  case beganSweep(of: String, in: String, over: [String])
  case endedSweep
  /// Takes the place of `endedSweep` in a sweep with open ends. The combination that has ended it, if any, comes next.
  case endedOpenSweep(OpenSweepReport)
  case checked(Report, Context)
  case simulated(SimulationReport, Context)
  /// A log was validated. `replayCommand` shows the longest behaviour that matches the log, or the one that violates a
  /// property.
  case verified(VerificationReport, replayCommand: String?)
  /// Which goals the states of a model can reach. `replayCommand` replays a behaviour in which the outcome is never
  /// decided.
  case outcomes(OutcomesReport, replayCommand: String?)
  /// Which invariants hold for any number of steps.
  case proved(ProofReport)
  /// Whether formulas and compiled code agree.
  case agreement(AgreementReport)
  /// An explanation of why an action is disabled or a property is false, or of what each guard does.
  case explained([ExplanationReport], of: String)
  /// Which of the fallacies of distributed computing break a model.
  case fallacies(FallaciesReport)
  /// The result of mutation testing: which small changes to a specification are caught by its properties.
  case mutated(MutationReport)
  /// An execution was replayed.
  case replayed(Replay)
  case notChecked(NotChecked)
  /// The verdict on a model is withdrawn, because another build disagrees.
  case revised(Report)
  /// The last event. It counts the models that passed, the models that failed, and the nightly models that were left
  /// out. A model without a verdict is in none of these counts.
  case ended(passed: Int, failed: Int, leftOut: Int = 0)

  /// The description of one model that `--list` prints.
  package struct Listing {
    package var model: String
    package var constants: [JSON.Member]
    package var expectation: String
    package var isSymmetric: Bool
    package var isNightly: Bool
    package var isOnlyProved: Bool = false

    package init(model: String, constants: [JSON.Member], expectation: String, isSymmetric: Bool, isNightly: Bool) {
      self.model = model
      self.constants = constants
      self.expectation = expectation
      self.isSymmetric = isSymmetric
      self.isNightly = isNightly
    }
  }

  /// The information that recorders need in addition to a model's report.
  package struct Context {
    /// The overridden constants and their values. In a sweep, these are the values of the current combination.
    package var values: [(name: String, value: String)]
    /// Whether the user chose this model, instead of all models of the file.
    package var isChosen: Bool
    /// The commands that replay the counterexample, and that resume a stopped search.
    package var replayCommand: String?
    package var resumeCommand: String?
    /// The start of a replay command. Appending a replay token completes it.
    package var replayPrefix = ""
    /// The settings of the model. Nil in shard output from earlier releases.
    package var traits: ModelTraits?
    /// The entry of this run in the ledger, if the command keeps one.
    package var entry: Ledger.Entry?

    package init(
      values: [(name: String, value: String)], isChosen: Bool, replayCommand: String? = nil,
      resumeCommand: String? = nil
    ) {
      self.values = values
      self.isChosen = isChosen
      self.replayCommand = replayCommand
      self.resumeCommand = resumeCommand
    }
  }

  package struct Replay {
    package var specification: String
    package var model: String
    package var trace: Report.Trace
    /// The properties that the execution violates, and the evaluation error at its end.
    package var violated: [String]
    package var fault: String?
    /// The file and line of the evaluation error, such as `raft.swift:12`.
    package var faultLocation: String?

    package init(specification: String, model: String, trace: Report.Trace, violated: [String], fault: String?) {
      self.specification = specification
      self.model = model
      self.trace = trace
      self.violated = violated
      self.fault = fault
    }
  }

  /// A model that could not be checked, or a whole file if its models are not known.
  package struct NotChecked {
    package var specification: String
    package var model: String?
    package var constants: [JSON.Member]
    /// Constants that were set, and their values.
    package var values: [(name: String, value: String)]
    package var exitCode: Int
    package var message: String
    /// The line of `specification` that the message is about.
    package var line: Int?
    package var compileErrors: [CompileError] = []

    package init(
      specification: String, model: String?, constants: [JSON.Member], values: [(name: String, value: String)],
      exitCode: Int, message: String
    ) {
      self.specification = specification
      self.model = model
      self.constants = constants
      self.values = values
      self.exitCode = exitCode
      self.message = message
    }
  }
}

/// Records the events of a run in one format, such as text for a terminal or JSON.
package protocol Recorder: AnyObject {
  func record(_ event: RunEvent)
}

extension [any Recorder] {
  /// Sends the event to each recorder.
  package func record(_ event: RunEvent) {
    for recorder in self { recorder.record(event) }
  }
}
