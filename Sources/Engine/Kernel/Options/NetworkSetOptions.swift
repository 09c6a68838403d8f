/// Controls when a search treats all networks of a core as one set. No verdict and no count depends on these numbers.
package struct NetworkSetOptions: Equatable, Sendable {
  package var use: ShortcutUse = .auto
  /// Whether the search gives the exact depth, which takes a slower pass by levels. With `auto`, it tries that pass for
  /// a quarter of the work that it has done so far, or for `leastDepthWork`.
  package var depthPass: ShortcutUse = .auto
  package var leastDepthWork: Int = 5_000_000
  /// The work of the explicit search before `auto` tries network sets, and the work that they then get in any case. One
  /// unit takes a few dozen nanoseconds.
  package var leastExplicitWork: Int = 100_000
  package var leastTrial: Int = 20_000
  /// The work after which the sets first look for a lasso among the states that they have explored.
  package var firstLassoSearch: Int = 4_000_000
  /// The work that is always allowed for finding a shortest path to a lasso, and for finding the needed fairness.
  package var leastExplanationWork: Int = 2_000_000
  /// A sweep uses several threads only if a core takes no more work than this.
  package var maxWorkPerSharedCore: Int = 5_000

  // Tests make the following numbers small.

  /// The number of cores from which a sweep uses several threads, and the work of each between two exchanges.
  package var leastSharedCores: Int = 2_048
  package var workPerRound: Int = 100_000
  /// The number of nodes below which no garbage is collected.
  package var leastCollected: Int = 1 << 16
  /// A predicate is evaluated on all known messages if there are no more than this.
  package var maxCandidates: Int = 256
  package var maxCores: Int = 1 << 27
  /// The total length of the random walks that test a small search.
  package var leastWalkedSteps: Int = 400

  package init() {}
}
