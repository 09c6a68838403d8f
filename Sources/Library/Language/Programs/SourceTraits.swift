/// Records whether the source of a specification contains certain calls, which lowering cannot see inside closures.
///
/// These calls need extra values in a state. A specification without them keeps the layout of its replay tokens and
/// checkpoints, and its proofs need not rule out those values. The command sets these flags before it lowers anything.
package enum SourceTraits {
  /// Whether the source calls `me.exit()`, `me.break()` or `me.continue()`, which can end an otherwise endless thread.
  nonisolated(unsafe) package static var leavesLines: Bool = false
  nonisolated(unsafe) package static var disconnects: Bool = true
}
