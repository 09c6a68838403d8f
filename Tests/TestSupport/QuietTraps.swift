import CDistCheckEngine

/// Drops the runtime's "Fatal error" lines for the traps that the engine catches. A real crash still prints its line.
///
/// Tests whose specifications trap on purpose would otherwise print thousands of them.
package enum QuietTraps {
  private static let once: Void = ce_silence_guards()

  package static func enable() { once }
}
