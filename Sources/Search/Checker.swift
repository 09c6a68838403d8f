internal import CDistCheckEngine
import DistCheckCluster
import DistCheckCore
import DistCheckRuntime
import DistCheckSystem
import DistCheckTables

/// Explores a transition system and says what holds.
public struct Checker {
  public var system: TransitionSystem
  public var bounds: Bounds
  public var options: SearchOptions
  /// The `sometimes` properties whose shortest witness is wanted.
  public var wantedWitnesses: Set<String>
  /// Called about twice a second.
  public var onProgress: ((Progress) -> Void)?
  /// The ranks that search together, of which this is rank 0. The others call `follow`.
  package var world: Communicator?
  /// The `behaviour` of the system that a sieve is made of, if that is not the one that is searched.
  package var behaviourOfSieve: (() -> UInt64)?
  /// Whether the caller has more to check where the search holds. The caller then removes the checkpoint.
  package var leavesCheckpoint = false
  /// Is told how to remove the checkpoint of a search that is over.
  private var onRemovable: ((@escaping () -> Void) -> Void)?

  public init(
    _ system: TransitionSystem, bounds: Bounds = Bounds(), options: SearchOptions = SearchOptions(),
    wantedWitnesses: Set<String> = [], onProgress: ((Progress) -> Void)? = nil
  ) {
    self.system = system
    self.bounds = bounds
    self.options = options
    self.wantedWitnesses = wantedWitnesses
    self.onProgress = onProgress
  }

  /// Searches from the initial states; breadth-first, unless the options say otherwise.
  ///
  /// Exact: no state is taken for another. Counterexamples are shortest, and are replayed through the specification
  /// before they are returned. An evaluation error in the specification is part of the result, not thrown. The result
  /// is the same for any number of threads, unless a bound on states or time, or the memory, ends the search.
  ///
  /// With `options.lossy` states may be omitted: the verdict is never `holds`, counterexamples are real but perhaps not
  /// shortest, and with several threads counts can differ from run to run.
  public func check() -> CheckResult { SystemThread.withLargeStack { check(taking: nil) } }

  /// - Parameter checkpoints: Of a folder that is taken already.
  private func check(taking checkpoints: CheckpointSchedule?) -> CheckResult {
    withFaultFindings { abstractly { checker, _ in checker.completed { $0.explore(taking: checkpoints) } } }
  }

  /// The result of a search, with what needs a search of its own. The checkpoint stays until that has its verdicts too.
  private func completed<Failure>(_ search: (Checker) throws(Failure) -> CheckResult) throws(Failure) -> CheckResult {
    var checker = self
    var removeCheckpoint: (() -> Void)?
    checker.onRemovable = { removeCheckpoint = $0 }
    var result = try search(checker)
    let hasHeld = result.verdict == .holds
    checkPossibilities(&result)
    let isOpen = result.verdict == .holds ? leavesCheckpoint : hasHeld && result.verdict == .inconclusive
    if !isOpen { removeCheckpoint?() }
    // That releases the folder's lock.
    removeCheckpoint = nil
    minimizeWithoutSymmetry(&result)
    return result
  }

  /// A result, with the reasons for its violations and what became of the budget for faults.
  private func withFaultFindings<Failure: Error>(
    _ search: () throws(Failure) -> CheckResult
  ) throws(Failure) -> CheckResult {
    var result = try search()
    addReasons(&result)
    result.faults = system.faultLimits.map { limits in
      FaultFindings(budget: limits.budget, isLimited: !limits.refusedKinds.isEmpty || result.isReduced)
    }
    return result
  }

  private func explore(taking taken: CheckpointSchedule? = nil) -> CheckResult {
    if let world { return lead(world, resumes: false, taking: taken) }
    let packing = system.packing
    if options.strategy != .breadthFirst { return checkDepthFirst(packing) }
    switch options.lossy {
    case .hashCompaction(let bits):
      let made = try? HashStore(
        width: packing.width, bits: bits, seed: options.hashSeed, workers: workers, mostBytes: bounds.memory)
      guard let store = made, let arena = try? FrontierArena(entryWords: store.frontierEntryWords) else {
        return CheckResult(noMemoryFor: system)
      }
      return search(packing, store, arena) { $0.run() }
    case .bitstate(let bytes):
      let made = try? BitStore(
        width: packing.width, bytes: bytes ?? min(1 << 28, bounds.memory / 4), seed: options.hashSeed,
        workers: workers)
      guard let store = made, let arena = try? FrontierArena(entryWords: store.frontierEntryWords) else {
        return CheckResult(noMemoryFor: system)
      }
      return search(packing, store, arena) { $0.run() }
    case nil: break
    }
    guard isCompact(packing) else {
      guard let (store, arena) = fullStore(packing) else { return CheckResult(noMemoryFor: system) }
      return search(packing, store, arena) { $0.run() }
    }
    var spill: Spill?
    var checkpoints: CheckpointSchedule?
    do throws(FileError) {
      if let checkpoint = options.checkpoint {
        checkpoints = if let taken { taken } else { try CheckpointSchedule(checkpoint, resumes: false) }
        checkpoints?.notes = checkpoint.notes
      }
      if let folder = options.spillFolder { spill = try Spill(folder: folder, isNameless: options.checkpoint == nil) }
      spill?.frontierShare = options.thresholds.itemShare
    } catch {
      var result = CheckResult(system, system.actions.map { _ in ActionCoverage() })
      result.stopReason = .disk
      result.diskFailure = error
      return result
    }
    // What is written to disk is trees, and stays that.
    let isReviewed = options.storage == .automatic && !options.needsCompactStorage
    guard let (store, arena) = compactStore(packing, isReviewed: isReviewed) else {
      return CheckResult(noMemoryFor: system)
    }
    let disk = Disk(store: store, spill: spill, checkpoints: checkpoints)
    return search(packing, store, arena, disk) { $0.run() }
  }

  /// Goes on with a search that was checkpointed, to the same counts as if it had never been interrupted.
  ///
  /// A checkpoint of format 1 can lack findings, so its states are rebuilt by a search from the initial states.
  ///
  /// - Throws: `FileError` when the checkpoint is torn, or does not belong to this system.
  public func resume(from folder: String) throws(FileError) -> CheckResult {
    guard CheckpointFile.isOurs(CheckpointFile.path(in: folder)) != nil else {
      throw FileError(folder, reason: "there is no checkpoint here")
    }
    // From before it is read on, nobody else is to go on from it.
    let checkpoints = try CheckpointSchedule(
      options.checkpoint ?? CheckpointOptions(folder: folder), resumes: true)
    defer { withExtendedLifetime(checkpoints) {} }
    var reader = try CheckpointReader(folder: folder)
    let notes = try reader.readNotes()
    if world != nil && !reader.isDistributed {
      throw FileError(
        folder, reason: "the checkpoint was not written with --distributed; resume it without", isRefusal: true)
    }
    if reader.isOfFirstFormat {
      try reader.removeSpillOfFirstFormat(in: options.spillFolder)
      return check(taking: checkpoints)
    }
    restoreErasure(from: notes)
    if reader.isDistributed {
      var checker = self
      let world = world ?? .alone()
      (checker.world, checker.options.checkpoint) = (world, options.checkpoint ?? CheckpointOptions(folder: folder))
      return withFaultFindings {
        checker.abstractly { checker, isFirst in
          checker.completed { $0.lead(world, resumes: isFirst, taking: checkpoints) }
        }
      }
    }
    return try withFaultFindings { () throws(FileError) in
      try abstractly { checker, isFirst throws(FileError) in
        // Once more is kept of a state, the stored ones are of no use.
        try checker.completed { checker throws(FileError) in
          isFirst ? try checker.goOn(&reader, checkpoints) : checker.explore(taking: checkpoints)
        }
      }
    }
  }

  private func goOn(_ reader: inout CheckpointReader, _ checkpoints: CheckpointSchedule) throws(FileError)
    -> CheckResult
  {
    let (packing, identity) = (system.packing, try reader.readWords())
    var checker = self
    checker.system.isRefinedOnly = identity != CheckpointIdentity(system, packing).words
    guard identity == CheckpointIdentity(checker.system, packing).words else {
      throw FileError(reader.path, reason: "the checkpoint belongs to another specification, or to other constants")
    }
    let spill = try reader.openSpill(orIn: options.spillFolder)
    spill?.frontierShare = options.thresholds.itemShare
    guard let (store, arena) = compactStore(packing, isReviewed: false) else { return CheckResult(noMemoryFor: system) }
    checkpoints.notes = options.checkpoint?.notes ?? []
    let disk = Disk(store: store, spill: spill, checkpoints: options.checkpoint == nil ? nil : checkpoints)
    return try checker.search(packing, store, arena, disk) { search throws(FileError) in
      try search.readCheckpoint(&reader)
      search.goOn()
    }
  }

  /// Searches once more for what a search under symmetry has found, to choose among the executions themselves.
  private func minimizeWithoutSymmetry(_ result: inout CheckResult) {
    guard options.minimizes, system.isSymmetric else { return }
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

  private func addReasons(_ result: inout CheckResult) {
    for index in result.properties.indices where result.properties[index].verdict == .violated {
      let name = result.properties[index].name
      result.properties[index].trace?.addReasons(against: [name], of: system)
    }
  }

  func search<Store: StateStore, Failure: Error>(
    _ packing: Packing, _ store: Store, _ arena: FrontierArena, _ disk: Disk? = nil,
    _ run: (BreadthFirstSearch<Store>) throws(Failure) -> Void
  ) throws(Failure) -> CheckResult {
    let search = BreadthFirstSearch(
      system, packing, store, arena, workers: workers, bounds: bounds, disk: disk,
      checksItself: options.checksItself, sumsSteps: options.sumsSteps, thresholds: options.searchThresholds,
      report: onProgress)
    search.check(Liveness(system, options))
    if system.admitsSieve && !options.checksItself && !options.sumsSteps {
      search.sieveFile = options.sieveFile.map { ($0, behaviourOfSieve ?? { system.behaviour }) }
    }
    search.isFollowedByChecks = leavesCheckpoint || system.properties.contains { $0.kind == .possible }
    if allowsTables && Store.self == CompactStore.self {
      search.tableTrial = TableTrial(options.tables, workers: workers)
    }
    let before = ce_work_for(search.watchdog.identity)
    defer { _ = ce_work_for(before) }
    // Of an orbit's representatives it is not known who acts.
    let comparedStates = options.minimizes && !system.isSymmetric ? options.comparedStates : nil
    func result(of search: BreadthFirstSearch<some StateStore>) -> CheckResult {
      let result = search.result(wantedWitnesses: wantedWitnesses, comparedStates: comparedStates)
      if let removal = search.checkpointRemoval(after: result) { onRemovable?(removal) }
      return result
    }
    try run(search)
    if search.needsMigration, let trees = search as? BreadthFirstSearch<CompactStore> {
      if let uncompressed = trees.withUncompressedStates() {
        uncompressed.goOn()
        return result(of: uncompressed)
      }
      trees.stayWithTrees()
    }
    return result(of: search)
  }

  func fullStore(_ packing: Packing) -> (store: FullStore, arena: FrontierArena)? {
    guard let arena = try? FrontierArena(entryWords: packing.width, options.thresholds),
      let store = try? FullStore(width: packing.width, arena: arena, workers: workers, options.thresholds)
    else { return nil }
    return (store, arena)
  }

  func compactStore(_ packing: Packing, isReviewed: Bool) -> (store: CompactStore, arena: FrontierArena)? {
    let made = try? CompactStore(
      width: packing.width, bits: packing.bits, workers: workers, isReviewed: isReviewed, options.thresholds)
    guard let store = made, let arena = try? FrontierArena(entryWords: store.frontierEntryWords, options.thresholds)
    else { return nil }
    return (store, arena)
  }

  var workers: Int { options.threads ?? Machine.processors }

  /// Keys that are made of the numbers of parts mean nothing on a disk or on another rank.
  private var allowsTables: Bool {
    options.tables.use != .never && !options.needsCompactStorage && world == nil && !options.checksItself
      && !options.sumsSteps && system.relation == nil && system.deadValues.isEmpty && system.abstractView == nil
  }

  func isCompact(_ packing: Packing) -> Bool {
    switch options.storage {
    case .full: false
    case .compact: true
    case .automatic:
      options.needsCompactStorage || options.tables.use == .always || packing.bits <= CompactStore.directBits
        || packing.width > 1
    }
  }

  private func checkDepthFirst(_ packing: Packing) -> CheckResult {
    precondition(options.threads ?? 1 == 1, "a depth-first search has one thread")
    precondition(options.storage == .automatic, "a depth-first search has its own store")
    do {
      let store = try DepthStore(width: packing.width, limit: bounds.maxStates)
      let search = DepthFirstSearch(
        system, packing, store, try FrontierArena(entryWords: store.frontierEntryWords), options: options,
        bounds: bounds,
        report: onProgress)
      let before = ce_work_for(search.watchdog.identity)
      defer { _ = ce_work_for(before) }
      search.run()
      return search.result(wantedWitnesses: wantedWitnesses)
    } catch {
      var result = CheckResult(noMemoryFor: system)
      result.strategy = options.strategy
      return result
    }
  }

  /// Replays a token.
  ///
  /// - Returns: The trace, and the names of the properties that its last state or step violates; or the evaluation
  ///   error that ended it.
  /// - Throws: `ReplayFailure` when the token does not fit the system.
  public func replay(_ token: ReplayToken) throws(ReplayFailure) -> Replay {
    guard system.accepts(token) else { throw .otherSystem }
    guard system.erasure != nil || system.abstractView != nil else { return try replayExactly(token) }
    if token.loop == nil, let replay = try? replayExactly(token) { return replay }
    return try replayAbstractly(token)
  }

  func replayExactly(_ token: ReplayToken) throws(ReplayFailure) -> Replay {
    if let loop = token.loop { return try replay(Lasso(path: token.path, loop: loop)) }
    var path = token.path
    var outcome: Result<Trace, ReplayFailure>?
    func attempt(_ path: Path, failing: Path.Choice?) -> SpecificationFault? {
      do {
        try catchingEvaluationErrors {
          do throws(ReplayFailure) {
            outcome = .success(try Trace(path, of: system, failing: failing))
          } catch {
            outcome = .failure(error)
          }
        }
        return nil
      } catch {
        return error
      }
    }
    guard let fault = attempt(path, failing: nil) else {
      var trace = try outcome!.get()
      let violated = violatedProperties(trace)
      trace.addReasons(against: violated, of: system)
      return Replay(trace: trace, violated: violated, fault: nil)
    }
    // The last step is the one that fails, or the token is of another build of the specification.
    guard let last = path.choices.popLast(), attempt(path, failing: last) == nil else {
      throw .notEnabled(step: path.choices.count + 1)
    }
    return Replay(trace: try outcome!.get(), violated: [], fault: fault)
  }

  /// Replays a lasso: which temporal properties does it violate? The fingerprint of its token says that it is fair.
  private func replay(_ lasso: Lasso) throws(ReplayFailure) -> Replay {
    var outcome: Result<Replay, ReplayFailure>?
    do {
      try catchingEvaluationErrors {
        do throws(ReplayFailure) {
          let check = try LassoCheck(lasso, of: system, FairnessConditions(system))
          let violated = system.properties.filter {
            if case .temporal(let property) = $0.predicate { check.violates(property) } else { false }
          }
          outcome = .success(Replay(trace: try Trace(check), violated: violated.map(\.name), fault: nil))
        } catch {
          outcome = .failure(error)
        }
      }
    } catch {
      throw .notEnabled(step: lasso.path.choices.count)
    }
    return try outcome!.get()
  }

  private func violatedProperties(_ trace: Trace) -> [String] {
    let before = trace.path.choices.isEmpty ? nil : try? trace.path.dropLast().states(in: system).last
    var violated: [String] = []
    for property in system.properties {
      var holds = true
      do {
        try catchingEvaluationErrors {
          switch property.predicate {
          case .always(let predicate): holds = predicate(trace.lastState)
          case .step(let predicate): holds = before.map { predicate($0, trace.lastState) } ?? true
          case .sometimes, .possible, .temporal: break
          }
        }
      } catch { holds = false }
      if !holds { violated.append(property.name) }
    }
    return violated.isEmpty && isDeadlock(trace.lastState) ? ["deadlock"] : violated
  }

  private func isDeadlock(_ state: [UInt64]) -> Bool {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    return scan.isDeadlock(state)
  }
}

public struct Replay {
  public var trace: Trace
  /// Invariants that are false in the last state, and step properties that its last step breaks; where there are none,
  /// `deadlock`, if the last state is one.
  public var violated: [String]
  public var fault: SpecificationFault?
}
