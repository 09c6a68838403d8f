/// The thresholds at which the verification of a log changes its method. Tests set them to 1, 2 and 3.
package struct VerificationThresholds: Sendable {
  /// The `auto` strategy switches to depth-first if a line tries more than `lineWork` instances, once the whole log has
  /// tried more than `totalWork`.
  package var lineWork = 5_000
  package var totalWork = 200_000
  /// If a line tries more instances than this, `auto` abandons the line and switches at once.
  package var mostLineWork = 500_000
  /// The number of states that each of the two short depth-first attempts may expand. The default is 10,000, plus 20
  /// for each line.
  package var shortAttempt: Int?

  /// The number of events that are read ahead, in all files together.
  package var lookahead = 40_000
  /// The number of events that the search over several processes may backtrack. It settles the open nodes that lie
  /// further back.
  package var window = 8_192
  /// The number of states to spend on the orders that commutation trials have left out, before a log is rejected.
  package var confirmation = 200_000
  /// The minimum number of events of another process against which a trial tests an event.
  package var trialLength = 32
  /// The number of successful trials after which two kinds of events are assumed to commute in the levels that are
  /// being settled.
  package var trust = 8

  package init() {}
}
