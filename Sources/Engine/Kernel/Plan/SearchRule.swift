/// A reason why some features cannot be used together with others.
///
/// `SearchRule.all` is the only place that says which features combine. Plans, the refusals of the command and
/// `--verbose` all come from it. Documentation/Combinations.md shows the rules `forUsers`.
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

  init(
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

  init(_ features: [SearchFeature], in circumstance: SearchCircumstance, _ reason: String) {
    self.features = features
    self.circumstance = circumstance
    self.effect = .turnsOff
    self.reason = reason
  }

  package static let all: [SearchRule] = forUsers + AutomaticOptimization.rules

  package static let forUsers: [SearchRule] = anyMessages + strategies + storage + reductions + checks + calls

  private static let anyMessages: [SearchRule] = [
    SearchRule(
      [.anyMessages], with: [.chance], .refuses, "network access cannot be analysed in code that uses random draws"),
    SearchRule(
      [.fewestFaults, .distribution, .depthFirst, .selfCheck, .minimization] + SearchFeature.reductions,
      with: [.anyMessages], .refuses,
      "a search with any number of messages has its own way of selecting and caching steps"),
    SearchRule(
      [.lossyStorage, .spilling, .checkpoints], with: [.anyMessages], .refuses,
      "a search with any number of messages uses its own in-memory state store"),
    SearchRule(
      [.view, .temporalProperties, .quantities], with: [.anyMessages], .turnsOff,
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
      [.lossyStorage, .spilling, .checkpoints], with: [.depthFirst], .refuses,
      "a depth-first search has its own store, which keeps the depth of each state"),
    SearchRule(
      [.selfCheck, .minimization] + SearchFeature.reductions, with: [.depthFirst], .refuses,
      "a depth-first search does not work level by level"),
  ]

  private static let storage: [SearchRule] = [
    SearchRule(
      [.spilling, .checkpoints], with: [.lossyStorage], .refuses, "a lossy search keeps only hashes of states"),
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
      [.mergedCalls, .covering], with: [.view] + SearchFeature.reductions, .turnsOff,
      "the other reductions assume that no step of a call is skipped"),
    SearchRule(
      [.mergedCalls, .covering], with: [.chance, .pooledValues], .turnsOff,
      "steps with random draws or Swift collections cannot be analysed for merging"),
    SearchRule(
      [.mergedCalls, .covering],
      with: [
        .anyMessages, .fewestFaults, .distribution, .depthFirst, .spilling, .checkpoints, .selfCheck, .minimization,
      ], .refuses, "reducing calls skips executions, and needs a single breadth-first search in memory"),
    SearchRule(
      [.mergedCalls, .covering], with: [.temporalProperties, .quantities], .turnsOff,
      "fairness and probabilities depend on every execution"),
    SearchRule([.mergedCalls, .covering], in: .possibility, "the property has to be checked from every state"),
    SearchRule(
      [.mergedCalls, .covering], in: .expectedError, "a reduced search might miss the expected overflow of a Method"),
    SearchRule(
      [.covering], with: [.lossyStorage], .turnsOff, "skipping covered states needs full states, not just their hashes"),
  ]
}
