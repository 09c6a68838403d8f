/// The members that the engine's `CheckResult` and the `Report` made of it have in common. `HasSearchFacts` describes the public ones.
public struct SearchFacts: Equatable, Sendable {
  var strategy: SearchOptions.Strategy = .breadthFirst
  var verdict: CheckResult.Verdict = .inconclusive
  var isComplete: Bool = false
  var stopReason: StopReason?
  var unfinished: String?
  var distinctStates: Int = 0
  var generatedStates: Int = 0
  var depth: Int = 0
  var unexploredStates: Int = 0
  var statesOutsideConstraint: Int = 0
  var peakMemory: Int = 0
  var searchMemory: Int = 0
  var loss: Loss?
  var spilledBytes: Int = 0
  var threads: Int = 1
  var contention: Contention?
  var ranks: [RankStatistics] = []
  var stateBits: Int = 0
  var faults: FaultFindings?

  package var statistics: SearchStatistics = SearchStatistics()
  /// Nil if the search has not tried tables of transitions.
  package var tables: TableStatistics?
  /// The fields that the search has reset where they were dead.
  package var deadFields: [String] = []
  /// The networks whose dead messages it has received at once.
  package var deadMessages: [String] = []
  package var ghosts: [GhostField] = []
  /// Whether draws were treated as choices, or rates left out.
  package var hasChance: Bool = false
  /// The view on which the verdict rests.
  package var view: String?
  /// The scenario or the token at whose end the search began.
  package var start: String?
  /// The fields that make the state space large, if that was looked into.
  package var size: SizeAnalysis?

  package init() {}
}

/// A `CheckResult` or a `Report`. Both were released with these members; a new member belongs in `SearchFacts` alone.
public protocol HasSearchFacts {
  var facts: SearchFacts { get set }
}

extension HasSearchFacts {
  public var strategy: SearchOptions.Strategy {
    get { facts.strategy }
    set { facts.strategy = newValue }
  }
  public var verdict: CheckResult.Verdict {
    get { facts.verdict }
    set { facts.verdict = newValue }
  }
  /// Whether every reachable state (within the state constraint) was explored; never known after a lossy search.
  public var isComplete: Bool {
    get { facts.isComplete }
    set { facts.isComplete = newValue }
  }
  /// The bound or signal that stopped the search, if any.
  public var stopReason: StopReason? {
    get { facts.stopReason }
    set { facts.stopReason = newValue }
  }
  /// The evaluation that was still running when the search was stopped, and was given up: `action Up`, `property "calm"`.
  public var unfinished: String? {
    get { facts.unfinished }
    set { facts.unfinished = newValue }
  }
  public var distinctStates: Int {
    get { facts.distinctStates }
    set { facts.distinctStates = newValue }
  }
  /// Initial states plus one for every enabled instance of an action in every explored state.
  public var generatedStates: Int {
    get { facts.generatedStates }
    set { facts.generatedStates = newValue }
  }
  /// The number of states on a shortest path to the state that is farthest from the start, the initial state included.
  /// In a depth-first search, on the longest path that was taken.
  public var depth: Int {
    get { facts.depth }
    set { facts.depth = newValue }
  }
  /// States that were found but not explored.
  public var unexploredStates: Int {
    get { facts.unexploredStates }
    set { facts.unexploredStates = newValue }
  }
  /// Transitions into states that the state constraint excludes.
  public var statesOutsideConstraint: Int {
    get { facts.statesOutsideConstraint }
    set { facts.statesOutsideConstraint = newValue }
  }
  /// The most memory the process had in use, in bytes.
  public var peakMemory: Int {
    get { facts.peakMemory }
    set { facts.peakMemory = newValue }
  }
  /// The memory that the search itself had in use for states when it ended, in bytes.
  public var searchMemory: Int {
    get { facts.searchMemory }
    set { facts.searchMemory = newValue }
  }
  /// For a lossy search: how states were stored, and how many were probably omitted.
  public var loss: Loss? {
    get { facts.loss }
    set { facts.loss = newValue }
  }
  /// The bytes that were moved to disk.
  public var spilledBytes: Int {
    get { facts.spilledBytes }
    set { facts.spilledBytes = newValue }
  }
  /// Threads that took part.
  public var threads: Int {
    get { facts.threads }
    set { facts.threads = newValue }
  }
  /// How much the threads were in each other's way; nil if there was only one.
  public var contention: Contention? {
    get { facts.contention }
    set { facts.contention = newValue }
  }
  /// Of a distributed search; empty otherwise.
  public var ranks: [RankStatistics] {
    get { facts.ranks }
    set { facts.ranks = newValue }
  }
  /// Bits of a state that can differ between states.
  public var stateBits: Int {
    get { facts.stateBits }
    set { facts.stateBits = newValue }
  }
  /// How often faults were allowed, and the fewest that break something. Nil without a budget.
  public var faults: FaultFindings? {
    get { facts.faults }
    set { facts.faults = newValue }
  }
  /// Explored states for which a sieve chose the instances to run.
  public var sievedStates: Int {
    get { facts.statistics.sievedStates }
    set { facts.statistics.sievedStates = newValue }
  }
}
