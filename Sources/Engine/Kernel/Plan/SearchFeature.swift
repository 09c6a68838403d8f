/// An optional search technique, or a model trait that affects the search. A `SearchPlan` turns each feature on or off.
///
/// The order of the cases is the order in which a plan decides. A feature can only be turned off by earlier ones.
package enum SearchFeature: Int, CaseIterable, Sendable {
  // Features that the model determines. They are never turned off.
  case faultBudget, chance, laterStart, symmetry, erasure, pooledValues

  // How states are explored and stored.
  case anyMessages
  case fewestFaults, distribution, depthFirst, threads, lossyStorage, spilling, checkpoints, fullStorage, compactStorage
  case selfCheck

  // Reductions of the state space.
  case partialOrder, view, deadFields

  // Checks other than safety, and extra output.
  case temporalProperties, quantities, witnesses, minimization

  // The reductions that `--reduce` applies to a program with calls.
  case mergedCalls, covering

  // Optimisations that the search applies automatically.
  case lateRequests, tables, stepCache, networkSets

  /// The two reductions of `--reduce` that need an analysis of the compiled code.
  package static let reductions: [SearchFeature] = [.partialOrder, .deadFields]

  package var title: String {
    switch self {
    case .faultBudget: "fault budget"
    case .chance: "random draws"
    case .laterStart: "start at a given state"
    case .symmetry: "symmetry"
    case .erasure: "omission of ghosts and unused locals"
    case .pooledValues: "Swift collections in the state"
    case .anyMessages: "any number of messages"
    case .fewestFaults: "search for the fewest faults"
    case .distribution: "distributed search"
    case .depthFirst: "depth-first search"
    case .threads: "parallel search"
    case .lossyStorage: "lossy storage"
    case .spilling: "spilling to disk"
    case .checkpoints: "checkpoints"
    case .fullStorage: "uncompressed storage"
    case .compactStorage: "compact storage"
    case .selfCheck: "self-check"
    case .partialOrder: "partial-order reduction"
    case .view: "view"
    case .deadFields: "resetting of dead fields"
    case .temporalProperties: "temporal properties"
    case .quantities: "quantities"
    case .witnesses: "witnesses"
    case .minimization: "simplest counterexample"
    case .mergedCalls: "merged calls"
    case .covering: "covering"
    case .lateRequests: "dropping of late requests"
    case .tables: "transition cache"
    case .stepCache: "step cache"
    case .networkSets: "network sets"
    }
  }

  /// The option of `distcheck check` that asks for the feature, if there is one.
  package var option: String? {
    switch self {
    case .faultBudget: "--faults"
    case .laterStart: "--from"
    case .symmetry: "--symmetry"
    case .anyMessages: "--any-messages"
    case .fewestFaults: "--fewest-faults"
    case .distribution: "--distributed"
    case .depthFirst: "--strategy"
    case .threads: "--threads"
    case .lossyStorage: "--lossy"
    case .spilling: "--spill"
    case .checkpoints: "--checkpoint"
    case .fullStorage: "--storage full"
    case .compactStorage: "--storage compact"
    case .selfCheck: "--self-check"
    case .partialOrder, .deadFields, .mergedCalls, .covering: "--reduce"
    case .witnesses: "--witness"
    case .minimization: "--minimize"
    case .tables: "--tables always"
    case .networkSets: "--network-sets always"
    case .chance, .erasure, .pooledValues, .view, .temporalProperties, .quantities, .lateRequests, .stepCache: nil
    }
  }
}

/// A fact about a run that is not a feature itself, but can turn one off.
package enum SearchCircumstance: Sendable {
  /// The model expects certain counts, or an evaluation error.
  case exactExpectation
  /// `--reduce` was given, although its analysis may not have finished yet.
  case reductionRequested
  /// All steps are hashed, to compare two versions of a specification.
  case versionComparison
  /// The model checks an `AlwaysPossible` property.
  case possibility
  /// The model expects an evaluation error.
  case expectedError
  /// The search has to stop at a certain number of states.
  case stateLimit
  /// The model has no network, or some of its code works on the bytes of one.
  case unsealableNetworks
  /// The toolchain cannot rewrite compiled code, as on macOS.
  case missingLLVMTools
}
