import CDistCheckEngine
import DistCheck
import Foundation
import TestSupport

@testable import DistCheckKernel
@testable import DistCheckSearch

/// A search of `Climbers` with a given set of features.
///
/// The command gets the tracing and the analyses of `--reduce` from the compiler's output, which a
/// test in this process does not have. So they are written by hand here. The random tests of the executable cover the
/// analyses themselves.
struct FeatureRun: Hashable {
  var features: Set<SearchFeature>
  var bug = ClimbersBug.none
  /// Whether this is the reference run, which uses only the features that change what is checked.
  var isPlain = false

  /// These features decide what is checked. No other feature may change the verdict.
  private static let questions: Set<SearchFeature> = [
    .faultBudget, .chance, .laterStart, .temporalProperties, .quantities, .witnesses,
  ]
  private static let budget = FaultBudget(limits: [.crash: 1], others: 1, total: 1)

  func uses(_ feature: SearchFeature) -> Bool {
    features.contains(feature) && (!isPlain || Self.questions.contains(feature))
  }

  /// Whether the specification has a client that calls a server.
  var hasCalls: Bool { !features.isDisjoint(with: [.lateRequests, .mergedCalls, .covering]) }

  /// The reference run, which checks the same properties of the same specification with all other features off.
  var plain: FeatureRun {
    let shapingTheState: Set<SearchFeature> = [
      .erasure, .pooledValues, .lateRequests, .mergedCalls, .covering, .spilling, .stepCache,
    ]
    return FeatureRun(features: features.intersection(Self.questions.union(shapingTheState)), bug: bug, isPlain: true)
  }

  // MARK: The system

  func system() throws -> TransitionSystem {
    func addingActions<Fields: ClimbersExtra>(to fields: Fields.Type) throws -> TransitionSystem {
      if hasCalls { return try system(CallExtra<Fields>.self) }
      if features.contains(.stepCache) { return try system(WideExtra<Fields>.self) }
      return try features.contains(.chance) ? system(ChanceExtra<Fields>.self) : system(fields)
    }

    switch (features.contains(.pooledValues), features.contains(.erasure) || hasCalls) {
    case (true, true): return try addingActions(to: PooledExtra<GhostExtra>.self)
    case (true, false): return try addingActions(to: PooledExtra<NoExtra>.self)
    case (false, true): return try addingActions(to: GhostExtra.self)
    case (false, false): return try addingActions(to: NoExtra.self)
    }
  }

  private func system<Extra: ClimbersExtra>(_ extra: Extra.Type) throws -> TransitionSystem {
    typealias State = ClimbersState<Extra>
    // The smallest store holds more than 1,600 states for each thread, and only a full store spills.
    let top = features.contains(.spilling) ? 60 : 5
    let climbers = Climbers<Extra>(
      top: top, bug: bug, hasTemporalProperty: uses(.temporalProperties), hasQuantity: uses(.quantities),
      hasView: uses(.view))
    var system = try Model("", climbers).livenessWithinConstraint().lowered()

    if isPlain { system.reductions.erasure = nil }
    if uses(.symmetry) { system = try system.symmetric() }
    if uses(.tables) { traceByHand(&system) }
    // A search for the fewest faults sets its own fault budgets.
    if uses(.faultBudget) && !uses(.fewestFaults) { system = system.withFaults(Self.budget) }

    if uses(.laterStart) {
      let climb = Path.Choice(action: 2, ordinal: 0)
      system.initialStates = [try Path(initial: 0, choices: [climb, climb]).states(in: system)[2]]
      system.start = "two steps up"
    }

    let never = BitCondition(tests: [], first: 0)
    if uses(.partialOrder) { system.relation = relation(of: system) }
    if uses(.deadFields) {
      let offset = MemoryLayout<State>.offset(of: \.scratch)!
      system.reductions.deadFields.all = [
        DeadField(name: "scratch", offset: offset, change: .reset([0]), isLive: never)
      ]
    }
    return system
  }

  /// "Prepare" commutes with every other step, and nothing enables it.
  private func relation(of system: TransitionSystem) -> StepRelation {
    let count = system.actions.count
    var relation = StepRelation(actions: (0..<count).map { StepRelation.Action(first: $0, .none) }, count: count)
    relation.conflicts[0] = StepRelation.Steps(of: count)
    relation.conflicts[0].insert(0)
    relation.enablers[0] = StepRelation.Steps(of: count)
    relation.accesses = StateAccesses()
    return relation
  }

  /// Declares that every function reads the whole state.
  private func traceByHand(_ system: inout TransitionSystem) {
    let size = system.layout.size
    func traced(_ holds: @escaping (UnsafeRawPointer) -> Bool) -> (UnsafeRawPointer) -> Bool {
      { state in
        ce_touch(state, size)
        return holds(state)
      }
    }

    for (index, action) in system.actions.enumerated() {
      system.actions[index].expand = { state, buffer, first, limit in
        ce_touch(state, size)
        return action.expand(state, buffer, first, limit)
      }
    }
    system.isWithinConstraint = traced(system.isWithinConstraint)
    for (index, property) in system.properties.enumerated() {
      if case .always(let holds) = property.predicate { system.properties[index].predicate = .always(traced(holds)) }
      if case .sometimes(let holds) = property.predicate {
        system.properties[index].predicate = .sometimes(traced(holds))
      }
    }
  }

  // MARK: The search

  private func options(in folder: String) -> SearchOptions {
    var options = SearchOptions(threads: uses(.threads) ? 2 : 1)
    options.searchThresholds.sources = 3
    options.searchThresholds.leastShared = 0
    options.searchThresholds.saturationChunk = 1
    options.anyMessages = uses(.anyMessages)
    options.checksItself = uses(.selfCheck)
    options.minimizes = uses(.minimization)
    options.dropsLateRequests = uses(.lateRequests)
    options.mergesCalls = uses(.mergedCalls)
    options.coversStates = uses(.covering)

    if uses(.depthFirst) { options.strategy = .depthFirst }
    if uses(.lossyStorage) { options.lossy = .hashCompaction(bits: 32) }
    if uses(.fullStorage) || isPlain { options.storage = .full }
    if uses(.compactStorage) { options.storage = .compact }
    if uses(.checkpoints) { options.checkpoint = CheckpointOptions(folder: "\(folder)/saved") }
    if uses(.spilling) {
      options.spillFolder = "\(folder)/disk"
      options.thresholds.tableSlots = 1
      options.thresholds.mostTableSlots = uses(.threads) ? 4_096 : 2_048
    }

    options.networkSets.use = uses(.networkSets) ? .auto : .never
    options.networkSets.leastExplicitWork = uses(.stepCache) ? 800 : 120
    options.networkSets.leastTrial = 100_000_000

    options.tables.use = .never
    if uses(.tables) || uses(.stepCache) { options.tables = TableThresholds(rows: 1_000) }
    if uses(.tables) {
      options.tables.isTracedByHand = true
      // A fault budget makes undeclared reads past the end of the state, so "Slip" must bypass the transition cache.
      options.tables.directInterval = 4
    }
    if options.tables.use == .always && uses(.networkSets) {
      // Each of the two features handles some of the levels.
      options.tables.use = .auto
      options.tables.leastStates = 30
      options.tables.leastLevel = 2
      options.tables.grace = .seconds(1_000)
    }
    return options
  }

  /// Caches results, because many feature pairs are compared with the same reference runs.
  nonisolated(unsafe) private static var results: [FeatureRun: CheckResult] = [:]
  private static let lock = NSLock()

  func result() throws -> CheckResult {
    if let known = Self.lock.withLock({ Self.results[self] }) { return known }
    let result = try run()
    Self.lock.withLock { Self.results[self] = result }
    return result
  }

  /// Runs the search. With checkpoints, it is stopped at depth 4 and then resumed.
  private func run() throws -> CheckResult {
    let workspace = try Workspace()
    defer { withExtendedLifetime(workspace) {} }
    var options = options(in: workspace.folder.path)
    guard let saved = options.checkpoint?.folder else { return try search(options, Bounds(), resuming: nil) }

    let stopped = try search(options, Bounds(maxDepth: 4), resuming: nil)
    guard stopped.stopReason == .maxDepth else { return stopped }
    // A resumed search gives half of the work to single states, which is enough to finish so small a model.
    if uses(.networkSets) { options.networkSets.use = .always }
    return try search(options, Bounds(), resuming: saved)
  }

  private func search(_ options: SearchOptions, _ bounds: Bounds, resuming folder: String?) throws -> CheckResult {
    func adjust(_ checker: inout Checker) {
      if uses(.witnesses) { checker.wantedWitnesses = ["at the top"] }
    }

    if uses(.distribution) {
      var ranks = Ranks(2, batch: 3, credits: 2)
      ranks.options = options
      ranks.bounds = bounds
      return try ranks.check(resuming: folder, adjust: { checker, _ in adjust(&checker) }, system)
    }

    var checker = Checker(try system(), bounds: bounds, options: options)
    adjust(&checker)
    if let folder { return try checker.resume(from: folder) }
    guard uses(.fewestFaults) else { return checker.check() }
    return checker.checkWithFewestFaults(limit: 2, within: uses(.faultBudget) ? Self.budget : .unlimited)
  }
}
