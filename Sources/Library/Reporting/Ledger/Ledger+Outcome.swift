extension Ledger {
  package enum Outcome: Hashable, Sendable {
    case checked
    /// A property is violated, or a model's result differs from its expectation. The status is `success` for a
    /// violation that the model expects.
    case violated(Status)
    /// The work was begun and found nothing wrong, but was not completed.
    case partlyChecked(Reason)
    /// The work was deliberately not begun.
    case skipped(Reason)
    /// The work should have been done, but nothing was evaluated.
    case neverEvaluated(Reason)
    /// An error prevented the work, for example a file that does not compile.
    case failed(Status)

    package init(_ status: Status) {
      switch status {
      case .success: self = .checked
      case .inconclusive: self = .partlyChecked(.stopped)
      case .unnoticed, .assumption, .deadlock, .safety, .liveness: self = .violated(status)
      case .usage, .notASpecification, .internalError, .evaluationError: self = .failed(status)
      }
    }

    package var status: Status {
      switch self {
      case .checked: .success
      case .violated(let status), .failed(let status): status
      case .partlyChecked(let reason), .skipped(let reason), .neverEvaluated(let reason):
        reason.permitsSuccess ? .success : .inconclusive
      }
    }

    package var skipReason: Reason? {
      if case .skipped(let reason) = self { reason } else { nil }
    }
  }

  /// Why a piece of work was not fully checked. The raw values appear in shard output, so they must not change.
  package enum Reason: String, CaseIterable, Sendable {
    case nightly
    case onlyProved
    case notNamed
    case firstModelOnly
    case notSwept
    case anotherShard
    case anotherRank
    case notSimulated
    case noModels

    case safetyOnly
    case anyMessages
    case fewestFaults
    case startsLater
    case notSelected
    case scenario
    case notReached
    case sideWork

    case endedByViolation
    case afterFailure

    case stopped
    case interrupted
    case nothingToCheck
    case forgotten

    /// Whether the output says that work was skipped for this reason, because the user may not expect it.
    package var isSurprising: Bool { self == .firstModelOnly || self == .noModels }

    /// Whether a run can still exit with code 0. This is the only place that decides it.
    package var permitsSuccess: Bool {
      switch self {
      // The command line or the specification says that this work is not wanted here.
      case .nightly, .onlyProved, .notNamed, .firstModelOnly, .notSwept, .anotherShard, .anotherRank, .notSimulated:
        true
      case .safetyOnly, .anyMessages, .fewestFaults, .startsLater, .notSelected, .scenario: true
      // A file can have a specification that is only a building block of others.
      case .noModels: true
      // An assertion that no process reaches is vacuously true.
      case .notReached: true
      // Side work has a limited share of a run, and the report says what it has left undone.
      case .sideWork: true
      // The violation or the failure has an entry of its own, which decides the exit code.
      case .endedByViolation, .afterFailure: true
      case .stopped, .interrupted, .nothingToCheck, .forgotten: false
      }
    }

    /// Whether another process or a later run is expected to do the work. If so, the file does not count as having
    /// nothing to check.
    var leavesWorkToOthers: Bool { [.anotherShard, .anotherRank, .interrupted].contains(self) }

    /// A clause that explains the reason, for one entry or for several.
    package var explanation: String {
      switch self {
      case .nightly: "nightly models are checked only with --nightly"
      case .onlyProved: "models marked .onlyProved() are for distcheck prove"
      case .notNamed: "--model selects other models"
      case .firstModelOnly: "without --model, -D applies only to the first model"
      case .notSwept: "an open sweep checks only one model"
      case .anotherShard: "another shard does this part of the job"
      case .anotherRank: "the first rank reports the results"
      case .notSimulated: "distcheck simulate does not run scenarios"
      case .noModels: "it has no models"
      case .safetyOnly: "--safety checks only safety properties"
      case .anyMessages:
        "with any number of messages, only Always, Step and Sometimes properties that do not read the network are checked"
      case .fewestFaults: "--fewest-faults does not check Sometimes properties"
      case .startsLater: "--from does not check Sometimes properties"
      case .notSelected: "the model's .checking(…) selects other properties"
      case .scenario: "a scenario is only a single execution"
      case .notReached: "no process reaches the assertion"
      case .sideWork: "side work has a limited share of a run"
      case .endedByViolation: "the search ended at a violation"
      case .afterFailure: "an earlier error stopped the run"
      case .stopped: "the search stopped early"
      case .interrupted: "the run was interrupted"
      case .nothingToCheck: "every model was skipped"
      case .forgotten: "no result was recorded, which is a bug in distcheck"
      }
    }
  }
}
