/// A feature that a search chooses by itself, and that never changes a verdict.
///
/// It is off with every feature that a plan decides earlier, unless it lists that feature. So a new feature turns it
/// off, until somebody has made sure that the two work together.
struct AutomaticOptimization {
  let feature: SearchFeature
  let supported: Set<SearchFeature>

  private static let modelTraits: Set<SearchFeature> = [
    .faultBudget, .chance, .laterStart, .symmetry, .erasure, .pooledValues,
  ]

  static let all: [AutomaticOptimization] = [
    AutomaticOptimization(
      feature: .fullStorage, supported: modelTraits.union([.fewestFaults, .distribution, .threads])),
    AutomaticOptimization(
      feature: .compactStorage,
      supported: modelTraits.union([.fewestFaults, .distribution, .threads, .spilling, .checkpoints])),
    AutomaticOptimization(
      feature: .lateRequests,
      supported: [
        .faultBudget, .laterStart, .symmetry, .erasure, .pooledValues, .distribution, .depthFirst, .threads,
        .lossyStorage, .spilling, .checkpoints, .fullStorage, .compactStorage, .selfCheck, .witnesses, .minimization,
        .mergedCalls, .covering,
      ]),
    AutomaticOptimization(
      feature: .tables,
      supported: [
        .faultBudget, .chance, .laterStart, .symmetry, .erasure, .fewestFaults, .threads, .checkpoints, .compactStorage,
        .temporalProperties, .quantities, .witnesses, .minimization, .lateRequests,
      ]),
    AutomaticOptimization(
      feature: .stepCache,
      supported: [
        .faultBudget, .laterStart, .symmetry, .erasure, .pooledValues, .fewestFaults, .threads, .checkpoints,
        .compactStorage, .temporalProperties, .quantities, .witnesses, .minimization, .tables,
      ]),
    AutomaticOptimization(
      feature: .networkSets,
      supported: [
        .faultBudget, .laterStart, .erasure, .pooledValues, .fewestFaults, .threads, .spilling, .checkpoints,
        .fullStorage, .compactStorage, .temporalProperties, .witnesses, .tables, .stepCache,
      ]),
  ]

  static let rules: [SearchRule] = exceptions + all.flatMap(\.rules)

  private var rules: [SearchRule] {
    SearchFeature.allCases.filter { $0.rawValue < feature.rawValue && !supported.contains($0) }.map { cause in
      // Two options contradict each other. But one command line checks many models, which need not all suit its options.
      let isOption = cause.option != nil && !Self.modelTraits.contains(cause)
      let reason = "there is no support for \(cause.title)"
      return SearchRule([feature], with: [cause], isOption ? .refuses : .turnsOff, reason)
    }
  }

  /// The obstacles that are not a single feature.
  private static let exceptions: [SearchRule] = [
    SearchRule(
      [.lateRequests], in: .reductionRequested, "the analysis for --reduce assumes that no request is dropped"),
    SearchRule(
      [.lateRequests], in: .exactExpectation,
      "the model expects exact counts or an evaluation error, and dropping requests could change either"),
    SearchRule(
      [.tables], in: .missingLLVMTools,
      "it needs the LLVM tools of a Linux toolchain, as does the extra optimisation pass"),
    SearchRule(
      [.tables], with: [.symmetry], if: .temporalProperties, .turnsOff,
      "checking temporal properties under symmetry needs the permutation of each step"),
    SearchRule(
      [.tables, .stepCache, .networkSets], in: .versionComparison, "a comparison of two versions runs every step"),
    SearchRule(
      [.networkSets], in: .unsealableNetworks,
      "they need one to seven networks that are fields of the state, or a Set of messages in a flat build, and no "
        + "services, counters, refinements or existentials"),
    SearchRule([.networkSets], in: .stateLimit, "network sets cannot stop at a given number of states"),
    SearchRule([.networkSets], with: [.tables], .refusesExplicitRequests, "the caches work on single states"),
  ]
}
