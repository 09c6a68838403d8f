import CDistCheckEngine

/// Drops the runtime's "Fatal error" lines for traps in states that the engine only tries out, as the command does.
///
/// Tests whose specifications trap on purpose would otherwise print thousands of them.
package enum QuietTrials {
  private static let once: Void = ce_silence_trials()

  package static func enable() { once }
}
