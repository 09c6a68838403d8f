internal import CDistCheckEngine
import DistCheckCluster
import DistCheckCore
import DistCheckRuntime

/// The search of one rank: it explores the states that it owns, and all ranks end each level together.
///
/// So the levels are those of one machine, and with them the counts and the findings.
extension BreadthFirstSearch {
  /// From the initial states on, or from a checkpoint.
  func run(as rank: Rank) {
    self.rank = rank
    for (workerState, courier) in zip(workerStates, rank.couriers) {
      workerState.pointee.courier = courier
      // What these would tell is of use only to the liveness check of one machine.
      (workerState.pointee.isAcyclicSoFar, workerState.pointee.changes) = (false, nil)
    }
    if rank.restoration == nil {
      storeInitialStates()
      // Every rank has gone through all of them.
      if rank.world.rank > 0 {
        earlier.generatedStates = -counters.generatedStates
        earlier.statesOutsideConstraint = -counters.statesOutsideConstraint
      }
    }
    goOn()
  }

  /// Returns in the midst of a level where the store is to be replaced.
  func goOn(as rank: Rank) {
    repeat {
      if let restoration = rank.restoration {
        restoreLevel(restoration, rank)
      } else if !rank.exchange.isEnding {
        exploreLevel()
      }
      if !needsMigration && !isStopped {
        for courier in rank.couriers { courier.router.postAll() }
        rank.exchange.announceEnd()
        storeBatches()
      }
      if needsMigration { return }
    } while endLevel(rank)
    finish(rank)
  }

  /// Has all workers store what has arrived; after `announceEnd`, until the level is over.
  private func storeBatches() {
    let nothing = FrontierBlocks([], workers: 1, most: 1)
    repeat { pool.run { work(expanders[$0], nothing, isFirst: $0 == 0) } } while rendezvous()
  }

  /// Gives a worker states from other ranks, or has it wait.
  ///
  /// - Returns: False where it is to take a block of the frontier.
  func receive(_ expander: Expander<Store>, _ rank: Rank, isFirst: Bool) -> Bool {
    var backoff = Backoff()
    var start: ContinuousClock.Instant?
    defer { if let start { rank.world.noteWaiting((.now - start) / pool.count) } }
    let goesOn = expander.receive(from: rank.exchange, depth: depth) {
      start = start ?? .now
      backoff.pause()
      if isFirst { pause() }
      return !control.pointee.wantsRendezvous && !isStopped
    }
    // A pause can ask for a rendezvous again and again, so a worker that is done makes none.
    if goesOn && isFirst { pause() }
    return goesOn
  }

  // MARK: The end of a level

  /// - Returns: Whether there is another level to explore. All ranks decide the same.
  private func endLevel(_ rank: Rank) -> Bool {
    if let stopReason {
      for expander in expanders where expander.isBusy { expander.leaveBlock() }
      rank.exchange.abandonLevel(stopReason, unfinished: rank.couriers.compactMap(\.batch))
    }
    let isCut = isStopped
    rank.exchange.endLevel()
    if stopReason != .disk && spiller?.failure == nil { _ = settleNextLevel() }
    if !isCut && depth & (depth - 1) == 0 { checkDeterminismAgain() }
    compareBehaviour(rank)
    let total = exchangeSummaries(rank)
    if total.stopReason != nil {
      if total.hasNextLevel && !findings.endSearch(system) { depth += 1 }
      return false
    }
    beginWriting(depth: depth + 2)
    (frontier, next) = (next, Frontier())
    if total.hasNextLevel { depth += 1 }
    checkInvariants()
    sampleLevel(for: rank)
    keepFrontier()
    if rebuilder?.isDue ?? false { rebuild() }
    if let restoration = rank.restoration {
      guard restoration.endLevel() else { return true }
      return endRestoration(restoration, rank)
    }
    if !findings.endSearch(system) { saveLevel(rank, total) }
    setGoals()
    return goesOn(after: total)
  }

  /// A collective.
  private func exchangeSummaries(_ rank: Rank) -> LevelSummary {
    gatherFindings()
    var own = LevelSummary(counters: counters, findings: findings)
    (own.counters.storedStates, own.counters.coverage) = (storedStates, coverage)
    (own.hasNextLevel, own.stopReason) = (!next.isEmpty, stopReason)
    own.refusedFaults = system.faultLimits?.refusedBits ?? 0
    own.isCheckpointDue = rank.checkpoints?.isDue ?? false
    let total = rank.summarize(own)
    findings = total.findings
    system.faultLimits?.refuse(bits: total.refusedFaults)
    if let reason = total.stopReason { control.pointee.request(reason) }
    return total
  }

  private func goesOn(after total: LevelSummary) -> Bool {
    guard total.hasNextLevel, !findings.endSearch(system) else {
      isExplored = true
      return false
    }
    if depth >= bounds.maxDepth ?? .max { control.pointee.request(.maxDepth) }
    if total.counters.storedStates > bounds.maxStates ?? .max { control.pointee.request(.maxStates) }
    rank?.isAtBound = depth >= bounds.maxDepth ?? .max || total.counters.storedStates > bounds.maxStates ?? .max
    return rank?.isAtBound == false
  }

  private func finish(_ rank: Rank) {
    if isExplored {
      checkDeterminismAgain()
      _ = exchangeSummaries(rank)
    }
    // Within a bound there may be a lasso all the same.
    if (isExplored || rank.isAtBound) && !findings.endSearch(system) { checkLiveness(on: rank) }
    if findings.evaluationError != nil && system.erasure != nil { findings.evaluationError?.reproduce(in: system) }
    let isFound = findings.endSearch(system) || liveness?.isViolated ?? false
    let obstacles = liveness?.outcomes.values.compactMap(\.obstacle) ?? []
    // More ranks can check what has not fitted, and need not explore again for that.
    if !isFound && isExplored && obstacles.contains(.memory) && rank.checkpoints != nil {
      control.pointee.request(.memory)
    }
    if !isFound && (!isExplored || isFollowedByChecks || obstacles.contains(.stopped) || obstacles.contains(.memory)) {
      writeCheckpoint(rank)
    }
  }

  // MARK: Checkpoints

  private func saveLevel(_ rank: Rank, _ total: LevelSummary) {
    guard let checkpoints = rank.checkpoints else { return }
    var counters = total.counters
    counters.elapsed = elapsed
    checkpoints.append(
      CheckpointTotals(counters: counters, witnesses: findings.properties, refusedFaults: total.refusedFaults), pool
    ) { part, body in forEachState(of: frontier, part: part, of: pool.count, body) }
    if let failure = spiller?.readFailure { checkpoints.fail(failure) }
    if checkpoints.hasFailed { control.pointee.request(.disk) }
    if total.isCheckpointDue && total.hasNextLevel { writeCheckpoint(rank) }
  }

  /// A collective. A search that cannot be saved is stopped: on many machines, it would not last long enough.
  private func writeCheckpoint(_ rank: Rank) {
    do { try rank.checkpoints?.commit() } catch {
      rank.diskFailure = rank.diskFailure ?? error
      control.pointee.request(.disk)
    }
  }

  /// Stores the states of the next level of a checkpoint, as if they had been sent.
  private func restoreLevel(_ restoration: CheckpointRestoration, _ rank: Rank) {
    if !isFrontierKept { arena.recycle(frontier.runs) }
    frontier = Frontier()
    while !isStopped && !needsMigration {
      var batches: [[UInt64]] = []
      do {
        batches = try restoration.batches(count: 8 * pool.count, states: thresholds.batchStates(width: packing.width))
      } catch {
        rank.checkpoints?.fail(error)
        control.pointee.request(.disk)
      }
      if batches.isEmpty { return }
      batches.forEach(rank.exchange.deliver)
      storeBatches()
    }
  }

  /// - Returns: As `endLevel`.
  private func endRestoration(_ restoration: CheckpointRestoration, _ rank: Rank) -> Bool {
    rank.restoration = nil
    let saved = restoration.manifest.totals
    let hasNextLevel = rank.total!.hasNextLevel
    if rank.total!.counters.storedStates != saved.counters.storedStates {
      rank.diskFailure = restoration.damaged("it does not hold \(saved.counters.storedStates) states")
      control.pointee.request(.disk)
      return false
    }
    if rank.world.rank == 0 { earlier = saved.counters }
    (earlier.storedStates, earlier.elapsed) = (0, saved.counters.elapsed)
    for case (let property, let position?) in saved.witnesses.enumerated() {
      findings.note(property: property, position)
    }
    system.faultLimits?.refuse(bits: saved.refusedFaults)
    var total = exchangeSummaries(rank)
    total.hasNextLevel = hasNextLevel
    setGoals()
    return total.stopReason == nil && goesOn(after: total)
  }
}
