/// The thresholds at which trace validation changes its search strategy. Tests use tiny values, so that short logs
/// reach them.
package struct VerificationThresholds: Sendable {
  /// The `auto` strategy switches to depth-first if a line tries more than `lineWork` instances, once the whole log has
  /// tried more than `totalWork`.
  package var lineWork = 5_000
  package var totalWork = 200_000
  /// If a line tries more instances than this, `auto` abandons the line and switches at once.
  package var maxLineWork = 500_000
  /// The number of states that each of the two short depth-first attempts may expand. The default is 10,000, plus 20
  /// for each line.
  package var shortAttempt: Int?

  /// The number of events that are read ahead, in all files together.
  package var lookahead = 40_000
  /// How many events the search over several processes can backtrack. Older search nodes are fully expanded and then
  /// freed.
  package var window = 8_192
  /// The number of states without progress after which a search has stalled; see `CutSearch`.
  package var patience = 500
  /// The number of states without progress after which a search that has dropped old nodes starts again, and keeps them.
  package var haste = 20_000
  /// The number of steps for each line, on average, beyond which a sweep of all orders gives up.
  package var sweepSteps: Int = 40
  package var rememberedSteps: Int = 4_096
  /// The number of states to spend on retrying skipped event orders before a log is rejected.
  package var confirmation = 200_000
  /// When an event is tested for commutativity, the minimum number of events to try from each other process.
  package var trialLength = 32
  /// The number of successful tests after which two kinds of events are assumed to commute. This applies only while old
  /// search levels are being freed.
  package var trust = 8

  /// Whether a search over several processes is frugal; see `CutSearch`. By default it is if states have pooled values.
  package var isFrugal: Bool?
  /// A frugal search stops retrying skipped orders after this many states, if they have all led to known states.
  package var frugalConfirmation = 2_000
  /// The number of tests after which a frugal search takes a pair of events without optional hidden steps.
  package var trustWithoutHiddenSteps = 16
  /// The number of tests after which a frugal search assumes that a pair of events commutes, if the pair is more than
  /// `distrust` events before the furthest point.
  package var frugalTrust = 100
  package var distrust = 256
  /// How much the pool may grow before its unused values are freed. Nil if other code in the process may be using it.
  package var poolBytes: Int?
  /// Tells a test which shortcuts each search over several processes has taken.
  package var noteSearch: (@Sendable ((repairs: Int, rememberedSteps: Int)) -> Void)?

  package init() {}
}
