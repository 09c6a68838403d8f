/// Controls when a search treats all networks of a core as one set. No verdict and no count depends on these numbers.
package struct NetworkSetOptions: Equatable, Sendable {
  package var use: ShortcutUse = .auto
  /// A search with at most this many states has to give the exact depth, which takes a slower pass by levels.
  package var exactDepthLimit: Int = 1_000_000_000
  /// The work of the explicit search before `auto` tries network sets, and the work that they then get in any case. One
  /// unit takes a few dozen nanoseconds.
  package var leastExplicitWork: Int = 100_000
  package var leastTrial: Int = 20_000

  // Tests make the following numbers small.

  /// The number of nodes below which no garbage is collected.
  package var leastCollected: Int = 1 << 16
  /// A predicate is evaluated on all known messages if there are no more than this.
  package var maxCandidates: Int = 256
  package var maxCores: Int = 1 << 27
  /// The total length of the random walks that test a small search.
  package var leastWalkedSteps: Int = 400

  package init() {}
}
