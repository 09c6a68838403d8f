/// A reason why some features cannot be used together with others.
///
/// `SearchRule.all` is the only place that says which features combine. Plans, the refusals of the command, `--verbose`
/// and Documentation/Combinations.md all come from it.
package struct SearchRule: Sendable {
  package enum Effect: Sendable {
    case turnsOff
    /// Like `turnsOff`, but the command refuses to search if both conflicting features were requested explicitly.
    case refuses
    /// Like `refuses`, but the rule applies only if the conflicting feature was requested explicitly.
    case refusesExplicitRequests
    /// The features stay on, but the search may have to give them up.
    case limits
  }

  package let features: [SearchFeature]
  /// The rule applies if any of these features is on, or if its circumstance holds.
  package private(set) var causes: [SearchFeature] = []
  package private(set) var circumstance: SearchCircumstance?
  /// A further feature that has to be on for the rule to apply.
  package private(set) var condition: SearchFeature?
  package let effect: Effect
  /// The explanation for the user, phrased so that it can follow "because" or a colon.
  package let reason: String
  /// Advice to show with a refusal. Nil if the only remedy is to drop one of the two options.
  package private(set) var advice: String?

  private init(
    _ features: [SearchFeature], with causes: [SearchFeature], if condition: SearchFeature? = nil,
    _ effect: Effect, _ reason: String, advice: String? = nil
  ) {
    self.features = features
    self.causes = causes
    self.condition = condition
    self.effect = effect
    self.reason = reason
    self.advice = advice
  }

  private init(_ features: [SearchFeature], in circumstance: SearchCircumstance, _ reason: String) {
    self.features = features
    self.circumstance = circumstance
    self.effect = .turnsOff
    self.reason = reason
  }

  package static let all: [SearchRule] =
    anyMessages + strategies + storage + reductions + checks + calls + shortcuts + stepCache + networkSets

  private static let anyMessages: [SearchRule] = [
    SearchRule(
      [.anyMessages], with: [.chance], .refuses, "network access cannot be analysed in code that uses random draws"),
    SearchRule(
      [.fewestFaults, .distribution, .depthFirst, .selfCheck, .minimization, .tables]
        + SearchFeature.reductions,
      with: [.anyMessages], .refuses,
      "a search with any number of messages has its own way of selecting and caching steps"),
    SearchRule(
      [.lossyStorage, .spilling, .checkpoints, .fullStorage, .compactStorage], with: [.anyMessages], .refuses,
      "a search with any number of messages uses its own in-memory state store"),
    SearchRule(
      [.view, .temporalProperties, .quantities, .lateRequests], with: [.anyMessages], .turnsOff,
      "a search with any number of messages only determines which states are reachable"),
  ]

  private static let strategies: [SearchRule] = [
    SearchRule(
      [.distribution, .lossyStorage, .spilling, .checkpoints, .selfCheck, .witnesses], with: [.fewestFaults], .refuses,
      "finding the fewest faults takes many separate searches"),
    SearchRule(
      [.depthFirst], with: [.distribution], .refuses, "the ranks of a distributed search work level by level"),
    SearchRule(
      [.lossyStorage, .selfCheck, .minimization] + SearchFeature.reductions, with: [.distribution], .refuses,
      "each process in a distributed search sees only some of the states"),
    SearchRule([.threads], with: [.depthFirst], .refuses, "a depth-first search is single-threaded"),
    SearchRule(
      [.lossyStorage, .spilling, .checkpoints, .fullStorage, .compactStorage], with: [.depthFirst], .refuses,
      "a depth-first search has its own store, which keeps the depth of each state"),
    SearchRule(
      [.selfCheck, .minimization] + SearchFeature.reductions, with: [.depthFirst], .refuses,
      "a depth-first search does not work level by level"),
  ]

  private static let storage: [SearchRule] = [
    SearchRule(
      [.spilling, .checkpoints, .fullStorage, .compactStorage], with: [.lossyStorage], .refuses,
      "a lossy search keeps only hashes of states"),
    SearchRule([.fullStorage], with: [.spilling], .refuses, "spilled states are compressed"),
    SearchRule([.fullStorage], with: [.checkpoints], .refuses, "a checkpoint holds compressed states"),
    SearchRule([.compactStorage], with: [.fullStorage], .turnsOff, "states are stored uncompressed"),
    SearchRule(
      [.selfCheck], with: [.lossyStorage, .spilling, .checkpoints], .refuses,
      "the self-check compares two complete searches in memory"),
  ]

  private static let reductions: [SearchRule] = [
    SearchRule(SearchFeature.reductions, with: [.chance], .refuses, "random draws cannot be translated into formulas"),
    SearchRule(
      SearchFeature.reductions, with: [.pooledValues], .refuses, "Swift collections cannot be translated into formulas"),
    SearchRule(
      SearchFeature.reductions, with: [.fewestFaults], .refuses,
      "a reduced search may skip executions with fewer faults"),
    SearchRule(
      SearchFeature.reductions, with: [.spilling, .checkpoints], .refuses,
      "a reduced search keeps all states in memory"),
    SearchRule(
      SearchFeature.reductions, with: [.selfCheck], .refuses,
      "the self-check has to run every step, but a reduced search skips some"),
    // The step relation is valid only for values that are reachable from the start state. The representative of an
    // orbit can contain other values.
    SearchRule(
      [.partialOrder], with: [.symmetry], if: .laterStart, .turnsOff,
      "symmetry and --from can lead to states that the analysis has not covered"),
    // Resetting a dead field for one process but not for another would give symmetric states different successors.
    SearchRule(
      [.deadFields], with: [.symmetry], .turnsOff, "resetting dead fields could break the symmetry"),
    SearchRule(
      [.view], with: [.partialOrder], .turnsOff, "partial-order reduction analyses the steps without the view"),
    SearchRule([.deadFields], with: [.view], .turnsOff, "the view decides which states are equal"),
  ]

  private static let checks: [SearchRule] = [
    SearchRule(
      [.temporalProperties], with: SearchFeature.reductions, .refuses,
      "a reduced search cannot check temporal properties",
      advice: "add --safety to leave them out, or drop --reduce"),
    SearchRule(
      [.temporalProperties], with: [.depthFirst], .turnsOff, "a depth-first search cannot check temporal properties"),
    SearchRule(
      [.temporalProperties], with: [.lossyStorage], .turnsOff, "a lossy search cannot check temporal properties"),
    SearchRule(
      [.temporalProperties], with: [.spilling], .limits,
      "temporal properties are checked only while all states are in memory"),
    SearchRule([.quantities], with: [.fewestFaults], .refuses, "--fewest-faults cannot compute quantities"),
    SearchRule([.quantities], with: [.distribution], .refuses, "--distributed cannot compute quantities"),
    SearchRule(
      [.minimization], with: [.lossyStorage] + SearchFeature.reductions, .refuses,
      "the simplest counterexample may be among the paths that the search leaves out"),
  ]

  private static let calls: [SearchRule] = [
    SearchRule(
      [.mergedCalls, .covering], with: [.anyMessages, .view] + SearchFeature.reductions, .turnsOff,
      "the other reductions assume that no step of a call is skipped"),
    SearchRule(
      [.mergedCalls, .covering], with: [.chance, .pooledValues], .turnsOff,
      "steps with random draws or Swift collections cannot be analysed for merging"),
    SearchRule(
      [.mergedCalls, .covering], with: [.distribution, .depthFirst, .spilling, .checkpoints], .turnsOff,
      "reducing calls needs an in-memory, breadth-first search in a single process"),
    SearchRule(
      [.mergedCalls, .covering], with: [.fewestFaults, .selfCheck, .temporalProperties, .quantities, .minimization],
      .turnsOff, "the requested check has to explore every execution"),
    SearchRule([.mergedCalls, .covering], in: .possibility, "the property has to be checked from every state"),
    SearchRule(
      [.mergedCalls, .covering], in: .expectedError, "a reduced search might miss the expected overflow of a Method"),
    SearchRule(
      [.covering], with: [.lossyStorage], .turnsOff, "skipping covered states needs full states, not just their hashes"),
    SearchRule(
      [.tables], with: [.mergedCalls, .covering], .turnsOff, "call reduction changes a state's successors"
    ),
  ]

  private static let shortcuts: [SearchRule] = [
    SearchRule(
      [.lateRequests], with: [.temporalProperties, .chance, .quantities], .turnsOff,
      "fairness and probabilities depend on whether a late request is served"),
    SearchRule(
      [.lateRequests], with: [.view] + SearchFeature.reductions, .turnsOff,
      "the other reductions assume that no request is dropped"),
    SearchRule(
      [.lateRequests], in: .reductionRequested, "the analysis for --reduce assumes that no request is dropped"),
    SearchRule([.lateRequests], with: [.fewestFaults], .turnsOff, "the fault budget changes from search to search"),
    SearchRule(
      [.lateRequests], in: .exactExpectation,
      "the model expects exact counts or an evaluation error, and dropping requests could change either"
    ),

    SearchRule(
      [.tables], in: .missingLLVMTools,
      "it needs the LLVM tools of a Linux toolchain, as does the extra optimisation pass"),
    SearchRule(
      [.tables], with: [.depthFirst], .refuses, "a depth-first search does not work level by level"),
    SearchRule([.tables], with: [.selfCheck], .refuses, "the self-check runs every step"),
    SearchRule([.tables], in: .versionComparison, "a comparison of two versions runs every step"),
    SearchRule(
      [.tables], with: [.partialOrder], .refuses,
      "partial-order reduction already decides which steps to run"),
    SearchRule(
      [.tables], with: [.pooledValues], .turnsOff, "the code of Swift collections cannot be analysed"),
    SearchRule(
      [.tables], with: [.view], .turnsOff, "the view has to be applied to every successor state"),
    SearchRule(
      [.tables], with: [.deadFields], .turnsOff,
      "dead fields have to be reset in every successor state"),
    SearchRule(
      [.tables], with: [.lossyStorage, .fullStorage], .refuses, "the transition cache needs compact storage"),
    SearchRule(
      [.tables], with: [.spilling, .distribution], .refuses,
      "the transition cache's encoding of states cannot be written to disk or sent to other processes"),
    SearchRule(
      [.tables], with: [.symmetry], if: .temporalProperties, .turnsOff,
      "checking temporal properties under symmetry needs the permutation of each step"),
  ]

  private static let stepCache: [SearchRule] = [
    SearchRule(
      [.stepCache], with: [.anyMessages, .depthFirst, .lossyStorage, .fullStorage], .turnsOff,
      "the step cache needs a breadth-first search with compact storage"),
    SearchRule(
      [.stepCache], with: [.spilling, .distribution], .turnsOff,
      "the step cache's encoding of states cannot be written to disk or sent to other processes"),
    SearchRule([.stepCache], with: [.selfCheck], .turnsOff, "the self-check runs every step"),
    SearchRule([.stepCache], in: .versionComparison, "a comparison of two versions runs every step"),
    SearchRule(
      [.stepCache], with: [.view] + SearchFeature.reductions, .turnsOff,
      "the other reductions have to see the messages of every state"),
    SearchRule(
      [.stepCache], with: [.mergedCalls, .covering, .lateRequests], .turnsOff,
      "the step cache cannot handle the networks of services"),
    SearchRule([.stepCache], with: [.tables], .limits, "the step cache is used only while the transition cache is off"),
    SearchRule([.stepCache], with: [.chance], .turnsOff, "the step cache cannot remember random draws"),
  ]

  private static let networkSets: [SearchRule] = [
    SearchRule(
      [.networkSets], in: .unsealableNetworks,
      "they need one to seven networks that are fields of the state, and no services, counters, refinements or "
        + "existentials"),
    SearchRule(
      [.networkSets], with: [.anyMessages, .depthFirst, .lossyStorage, .distribution, .checkpoints], .refuses,
      "network sets have their own in-memory store and their own order"),
    SearchRule(
      [.networkSets], with: [.symmetry, .view, .mergedCalls, .covering, .lateRequests] + SearchFeature.reductions,
      .turnsOff, "the reductions have to see the messages of every state"),
    SearchRule(
      [.networkSets], with: [.temporalProperties, .quantities, .chance], .turnsOff,
      "temporal properties and probabilities need the steps of single states"),
    SearchRule([.networkSets], in: .possibility, "an AlwaysPossible property needs the steps of single states"),
    SearchRule(
      [.networkSets], with: [.selfCheck, .minimization], .refuses, "the requested check has to run every step"),
    SearchRule([.networkSets], in: .versionComparison, "a comparison of two versions runs every step"),
    SearchRule([.networkSets], in: .stateLimit, "network sets cannot stop at a given number of states"),
    SearchRule(
      [.networkSets], with: [.tables], .refusesExplicitRequests,
      "the caches work on single states"),
  ]
}
