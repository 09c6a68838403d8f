import DistCheckKernel

/// The totals of a search. They are saved in checkpoints, and exchanged between ranks after each level.
struct SearchCounters {
  var storedStates = 0
  var exploredStates = 0
  var generatedStates = 0
  var statesOutsideConstraint = 0
  var coverage: [ActionCoverage] = []
  var elapsed = Duration.zero
  /// Whether every step led to the next level, or changed nothing.
  var isAcyclicSoFar = true
  var stopping: StoppingFacts = StoppingFacts()

  /// The collections of a successor stay in the pool unless it is excluded early, so such a successor counts this often
  /// in `excludesMany`.
  static var weightOfExcludedCollections: Int { 8 }

  /// Whether the state constraint excludes enough successors to make it worth evaluating before they are looked up.
  @inline(__always)
  static func excludesMany(_ excluded: Int, of generated: Int) -> Bool { excluded &* 4 > generated }

  /// Adds the counts and the `StoppingFacts` of `other`. Leaves `elapsed` and `isAcyclicSoFar` unchanged.
  mutating func add(_ other: SearchCounters) {
    storedStates += other.storedStates
    exploredStates += other.exploredStates
    generatedStates += other.generatedStates
    statesOutsideConstraint += other.statesOutsideConstraint
    stopping.add(other.stopping)
    if coverage.isEmpty { coverage = other.coverage.map { _ in ActionCoverage() } }
    for action in other.coverage.indices { coverage[action] += other.coverage[action] }
  }
}
