internal import CDistCheckEngine
import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Explores the states of a transition system and checks its properties.
package struct Checker {
  package var system: TransitionSystem
  package var bounds: Bounds
  package var options: SearchOptions
  /// The names of the `sometimes` properties for which the result should include a shortest witness.
  package var wantedWitnesses: Set<String>
  /// Called about twice a second.
  package var onProgress: ((Progress) -> Void)?
  /// The ranks of a distributed search. This checker runs on rank 0, and the other ranks call `follow`.
  package var world: Communicator?
  /// Whether the caller runs more checks after a successful search. If so, the caller removes the checkpoint.
  package var leavesCheckpoint = false
  /// Facts about the run that affect the plan, but cannot be derived from the options or the system.
  package var circumstances: Set<SearchCircumstance> = []
  package var seeksFewestFaults: Bool = false
  /// Whether the checker decides for itself which late requests (those whose callers have stopped waiting) to drop.
  /// This is false in a resumed search, which must drop exactly those that its checkpoint names.
  var choosesLateRequests: Bool = true
  private var onRemovable: ((@escaping () -> Void) -> Void)?

  package init(
    _ system: TransitionSystem, bounds: Bounds = Bounds(), options: SearchOptions = SearchOptions(),
    wantedWitnesses: Set<String> = [], onProgress: ((Progress) -> Void)? = nil
  ) {
    self.system = system
    self.bounds = bounds
    self.options = options
    self.wantedWitnesses = wantedWitnesses
    self.onProgress = onProgress
  }

  package var requestedFeatures: RequestedFeatures {
    var requestedFeatures = RequestedFeatures(options, system)
    requestedFeatures.demand(.distribution, if: world != nil)
    requestedFeatures.demand(.fewestFaults, if: seeksFewestFaults)
    requestedFeatures.demand(.witnesses, if: !wantedWitnesses.isEmpty)
    requestedFeatures.circumstances.formUnion(circumstances)
    if bounds.maxStates != nil { requestedFeatures.circumstances.insert(.stateLimit) }
    return requestedFeatures
  }

  /// If two options conflict, the search goes without one of them.
  package var plan: SearchPlan { SearchPlan(requestedFeatures) }

  /// Searches from the initial states. The search is breadth-first unless the options say otherwise.
  ///
  /// The search is exact: it never confuses two states. Counterexamples are as short as possible, and are replayed
  /// through the specification before they are returned. An evaluation error in the specification is reported in the
  /// result, not thrown. The result is the same for any number of threads, unless a limit on states, time or memory
  /// stops the search.
  ///
  /// With `options.lossy`, the search may miss states. The verdict is then never `holds`, counterexamples are real but
  /// may not be the shortest, and counts can vary between runs with several threads.
  package func check() -> CheckResult {
    // A check can start further searches, which need not repeat the test for hidden inputs.
    var checker = self
    checker.system = system.withoutHiddenInputTest
    let budget = SideBudget(timeout: bounds.timeout)
    return AmbientReads.recording {
      var result = SystemThread.withLargeStack { checker.check(taking: nil) }
      if let test = system.findHiddenInputs { result.check(test, within: budget) }
      return result
    }
  }

  /// - Parameter checkpoints: The schedule of a checkpoint folder that is locked already.
  func check(taking checkpoints: CheckpointSchedule?) -> CheckResult {
    runPlan { checker, _ in checker.explore(taking: checkpoints) }
  }

  /// Runs a search under the plan, with its abstractions and the checks that follow it.
  ///
  /// - Parameter search: Gets the checker of the abstract system, and whether this is the first attempt.
  func runPlan<Failure>(_ search: (Checker, _ isFirst: Bool) throws(Failure) -> CheckResult) throws(Failure)
    -> CheckResult
  {
    let plan = plan
    var result = try following(plan).abstractly { checker, isFirst throws(Failure) in
      try checker.limitingGrowth { checker throws(Failure) in
        try checker.completed { checker throws(Failure) in try search(checker, isFirst) }
      }
    }

    if result.fault?.fault.signal != nil { result.isEngineFault = true }
    result.facts.plan = plan.entries
    if options.networkSets.use == .always, let reason = plan.reason(against: .networkSets) {
      result.facts.networkSets = NetworkSetStatistics(obstacle: .init(reason: reason))
    }
    if result.isComplete && !plan.isOn(.anyMessages) && system.codeFacts?.orders != nil {
      result.searched = .reachable(in: systemWithAllSteps)
    }
    if options.tables.use == .always, !plan.isOn(.stepCache), let reason = plan.reason(against: .tables) {
      result.facts.tables = TableStatistics(obstacle: reason)
    }
    for index in result.properties.indices where result.properties[index].verdict == .violated {
      let name = result.properties[index].name
      result.properties[index].trace?.addReasons(against: [name], of: system)
    }
    if let remark = remarkOnEarlyTimeouts(in: result) { result.remarks.append(remark) }
    result.faults = system.faultLimits.map { limits in
      FaultFindings(
        budget: limits.budget,
        isLimited: !limits.refusedKinds.isEmpty || result.isReduced || result.facts.hasReducedCalls)
    }
    // A search with any number of messages delivers them in every order.
    result.facts.links = result.facts.coreCount == nil ? system.presentation.links : []
    result.facts.assumesConstraint =
      system.checksLivenessWithinConstraint && result.statesOutsideConstraint > 0
      && result.properties.contains { [.temporal, .possible].contains($0.kind) && $0.verdict == .holds }
    return result
  }

  func following(_ plan: SearchPlan) -> Checker {
    var checker = self
    checker.system = plan.restricting(system)
    if plan.isOn(.anyMessages) { checker.options.checksLiveness = false }
    if plan.isOn(.mergedCalls) || plan.isOn(.covering) {
      checker.system.reductions.callReduction = system.reductions.makeCallReduction?(plan)
      if bounds.maxDepth != nil { checker.system.reductions.callReduction?.keepPathsShort() }
    }
    if !plan.isOn(.witnesses) { checker.wantedWitnesses = [] }
    return checker
  }

  /// Runs a search and the checks that follow it. The checkpoint is kept until those checks have finished too.
  private func completed<Failure>(_ search: (Checker) throws(Failure) -> CheckResult) throws(Failure) -> CheckResult {
    var checker = self
    var removeCheckpoint: (() -> Void)?
    checker.onRemovable = { removeCheckpoint = $0 }
    var result = try search(checker)

    let hasHeld = result.verdict == .holds
    if !plan.isOn(.anyMessages) { checkPossibilities(&result) }
    let isOpen =
      result.verdict == .holds
      ? leavesCheckpoint : hasHeld && result.verdict == .inconclusive && result.stopReason != nil
    if !isOpen { removeCheckpoint?() }
    // Dropping the closure releases the lock on the checkpoint folder.
    removeCheckpoint = nil

    minimizeWithoutSymmetry(&result)
    return result
  }

  func explore(taking taken: CheckpointSchedule? = nil) -> CheckResult {
    let plan = plan
    if options.anyMessages {
      return AnyMessagesCheck.result(setup, wantedWitnesses: wantedWitnesses, plainSearch: Self.search)
    }
    if plan.isOn(.distribution), let world { return lead(world, resumes: false, taking: taken) }
    if plan.isOn(.depthFirst) { return searchDepthFirst() }
    if plan.isOn(.lossyStorage), let lossy = options.lossy { return searchLossily(lossy) }
    if plan.isOn(.fullStorage) { return search(fullStore()) { $0.begin() } }

    var spill: Spill?
    var checkpoints: CheckpointSchedule?
    do throws(FileError) {
      if plan.isOn(.checkpoints), let checkpoint = options.checkpoint {
        checkpoints = if let taken { taken } else { try CheckpointSchedule(checkpoint, resumes: false) }
        checkpoints?.options.notes = checkpoint.notes
      }
      if plan.isOn(.spilling), let folder = options.spillFolder {
        spill = try Spill(folder: folder, isNameless: checkpoints == nil)
        spill?.frontierShare = options.thresholds.itemShare
      }
    } catch {
      return CheckResult(system, stoppedBy: .disk, error)
    }

    // Spill files and checkpoints hold compressed states, so a search that writes either never migrates to uncompressed
    // states.
    let isReviewed = options.storage == .automatic && spill == nil && checkpoints == nil
    return search(compactStore(isReviewed: isReviewed), spill: spill, schedule: checkpoints) { $0.begin() }
  }

  var setup: SearchSetup {
    var system = system
    system.sample = StepSample(system)
    return SearchSetup(
      system: system, plan: plan, options: options, bounds: bounds, workerCount: workers,
      isFollowedByChecks: leavesCheckpoint || system.properties.contains { $0.kind == .possible },
      onProgress: onProgress, coverIndex: CoverIndex(of: system, maxBytes: bounds.memory / 8))
  }

  // MARK: Breadth-first

  /// Runs a breadth-first search to its end, in the given store or in the one that replaces it.
  ///
  /// - Parameters:
  ///   - made: Nil if there was no memory for the store.
  ///   - connect: In a distributed search, connects the workers with the other ranks.
  ///   - begin: Fills the first frontier.
  func search<Store: StateStore, Failure: Error>(
    _ made: (store: Store, arena: FrontierArena)?, spill: Spill? = nil, schedule: CheckpointSchedule? = nil,
    connect: (([SearchWorker]) -> any SearchPeers)? = nil,
    begin: (BreadthFirstSearch<Store>) throws(Failure) -> Void
  ) throws(Failure) -> CheckResult {
    guard let (store, arena) = made else { return CheckResult(system, stoppedBy: .memory) }
    let search = BreadthFirstSearch(setup, store, arena, spill: spill, schedule: schedule, connect: connect)
    let before = ce_work_for(search.watchdog.identity)
    defer { _ = ce_work_for(before) }

    try begin(search)
    exploreLevels(search)
    guard search.needsMigration, let trees = search as? BreadthFirstSearch<CompactStore> else {
      return result(of: search)
    }

    guard let uncompressed = trees.withUncompressedStates() else {
      trees.cancelMigration()
      exploreLevels(trees)
      return result(of: trees)
    }
    exploreLevels(uncompressed)
    var migrated = result(of: uncompressed)
    migrated.facts.tables = trees.tableSupervisor?.earlierStatistics
    migrated.facts.stepCache = trees.stepCacheSupervisor?.statistics
    return migrated
  }

  private func exploreLevels(_ search: BreadthFirstSearch<some StateStore>) {
    if let rank = search.peers as? Rank { rank.exploreLevels(search) } else { search.exploreLevels() }
  }

  private func result(of search: BreadthFirstSearch<some StateStore>) -> CheckResult {
    if let sets = search.finishedSets, let supervisor = search.networkSetSupervisor {
      let result = search.result(of: sets, supervisor, wantedWitnesses: wantedWitnesses)
      if result.stopReason == nil, let removal = search.checkpointRemoval(after: result) { onRemovable?(removal) }
      return result
    }

    // Under symmetry, a step between orbit representatives does not show which process acts. Minimisation is then left
    // to `minimizeWithoutSymmetry`.
    let minimizes = search.plan.isOn(.minimization) && !search.plan.isOn(.symmetry)
    let result = search.result(
      wantedWitnesses: wantedWitnesses, comparedStates: minimizes ? options.comparedStates : nil)
    if let removal = search.checkpointRemoval(after: result) { onRemovable?(removal) }
    return result
  }

  /// Repeats a symmetry-reduced search without symmetry, so that minimisation can choose among real executions.
  private func minimizeWithoutSymmetry(_ result: inout CheckResult) {
    guard plan.isOn(.minimization), system.isSymmetric else { return }
    for (index, property) in result.properties.enumerated() where property.verdict == .violated {
      guard property.trace != nil, property.kind != .temporal, property.kind != .possible else { continue }

      var checker = self
      checker.system.isSymmetric = false
      checker.system.properties.removeAll { $0.name != property.name }
      if property.kind != .deadlock { checker.system.mayStop = { _ in true } }
      checker.options.checksLiveness = false
      checker.options.checkpoint = nil
      checker.bounds.timeout = bounds.timeout.map { max(.milliseconds(1), $0 - result.elapsed) }

      guard let found = checker.explore().properties.first(where: { $0.name == property.name && $0.trace != nil })
      else { continue }
      result.properties[index].trace = found.trace
      result.properties[index].image = found.image
    }
  }

  // MARK: Stores

  var workers: Int { options.threads ?? Machine.processors }

  func fullStore() -> (store: FullStore, arena: FrontierArena)? {
    guard let arena = try? FrontierArena(entryWords: system.packing.width, options.thresholds),
      let store = try? FullStore(width: system.packing.width, arena: arena, workers: workers, options.thresholds)
    else { return nil }
    return (store, arena)
  }

  func compactStore(isReviewed: Bool) -> (store: CompactStore, arena: FrontierArena)? {
    let made = try? CompactStore(
      width: system.packing.width, bits: system.packing.bits, workers: workers, isReviewed: isReviewed,
      options.thresholds)
    guard let store = made, let arena = try? FrontierArena(entryWords: store.frontierEntryWords, options.thresholds)
    else { return nil }
    return (store, arena)
  }

  private func searchLossily(_ lossy: SearchOptions.Lossy) -> CheckResult {
    func search(in store: (some StateStore)?) -> CheckResult {
      guard let store, let arena = try? FrontierArena(entryWords: store.frontierEntryWords) else {
        return CheckResult(system, stoppedBy: .memory)
      }
      return self.search((store: store, arena: arena)) { $0.begin() }
    }

    let width = system.packing.width
    switch lossy {
    case .hashCompaction(let bits):
      return search(
        in: try? HashStore(width: width, bits: bits, seed: options.hashSeed, workers: workers, maxBytes: bounds.memory)
      )
    case .bitstate(let wanted):
      let bytes = wanted ?? min(1 << 28, bounds.memory / 4)
      return search(in: try? BitStore(width: width, bytes: bytes, seed: options.hashSeed, workers: workers))
    }
  }

  private func searchDepthFirst() -> CheckResult {
    do {
      let store = try DepthStore(width: system.packing.width, limit: bounds.maxStates)
      let search = DepthFirstSearch(setup, store, try FrontierArena(entryWords: store.frontierEntryWords))
      let before = ce_work_for(search.watchdog.identity)
      defer { _ = ce_work_for(before) }

      search.run()
      return search.result(wantedWitnesses: wantedWitnesses)
    } catch {
      var result = CheckResult(system, stoppedBy: .memory)
      result.strategy = options.strategy
      return result
    }
  }
}
