import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime

/// The search on one rank. Each rank explores the states that it owns, and all ranks finish each level together.
///
/// The levels, counts and findings are therefore the same as on a single machine.
extension Rank {
  func begin(_ search: BreadthFirstSearch<some StateStore>) {
    guard restoration == nil else { return }
    search.storeInitialStates()

    // Every rank has gone through all initial states, but they must be counted only once.
    if world.rank > 0 {
      search.earlier.generatedStates = -search.counters.generatedStates
      search.earlier.statesOutsideConstraint = -search.counters.statesOutsideConstraint
    }
  }

  /// Continues the search from the current frontier. Returns in the middle of a level if the store has to be replaced.
  func exploreLevels(_ search: BreadthFirstSearch<some StateStore>) {
    search.setGoals()
    repeat {
      if let restoration {
        restoreLevel(restoration, search)
      } else if !exchange.isEnding {
        search.exploreLevel()
      }
      if !search.needsMigration && !search.isStopped {
        for worker in search.workers { worker.courier?.router.postAll() }
        exchange.announceEnd()
        storeBatches(search)
      }
      if search.needsMigration { return }
    } while endLevel(search)
    finish(search)
  }

  /// Lets all workers store the batches that have arrived. After `announceEnd`, they keep doing so until the level is
  /// over.
  private func storeBatches(_ search: BreadthFirstSearch<some StateStore>) {
    let nothing = FrontierBlocks([], workers: 1, maxEntries: 1)
    repeat { search.pool.run { search.work(search.expanders[$0], nothing) } } while search.rendezvous()
  }

  // MARK: The end of a level

  /// - Returns: Whether there is another level to explore. All ranks reach the same decision.
  private func endLevel(_ search: BreadthFirstSearch<some StateStore>) -> Bool {
    if let reason = search.stopReason {
      for expander in search.expanders where expander.isBusy { expander.worker.workspace.abandonBlock() }
      exchange.abandonLevel(reason, unfinished: search.workers.compactMap { $0.courier?.batch })
    }

    let isCut = search.isStopped
    exchange.endLevel()
    if search.stopReason != .disk && search.spiller?.failure == nil { _ = search.settleNextLevel() }
    if !isCut { search.checkSamplesOfLevel() }

    if let refusal = behaviour.disagreement(search, world) {
      diskFailure = refusal
      search.control.pointee.request(.disk)
    }

    let total = exchangeSummaries(search)
    if total.stopReason != nil {
      if total.hasNextLevel && !search.hasFinalFinding { search.depth += 1 }
      return false
    }

    search.beginWriting(depth: search.depth + 2)
    search.frontier = search.next
    search.next = Frontier()
    if total.hasNextLevel { search.depth += 1 }
    search.checkInvariants()
    behaviour.sampleLevel(search, world)
    search.keepFrontier()
    if search.rebuilder?.isDue ?? false { search.rebuild() }

    if let restoration {
      guard restoration.endLevel() else { return true }
      return endRestoration(restoration, search)
    }
    if !search.hasFinalFinding { saveLevel(search, total) }
    search.setGoals()
    return shouldContinue(search, after: total)
  }

  /// Exchanges the summaries of a level, and adopts the combined findings. This is a collective operation.
  private func exchangeSummaries(_ search: BreadthFirstSearch<some StateStore>) -> LevelSummary {
    search.gatherFindings()
    world.shareValues(of: search.findings.states, in: search.system)
    let total = summarize(
      LevelSummary(
        counters: search.totals, hasNextLevel: !search.next.isEmpty, findings: search.findings,
        refusedFaults: search.system.faultLimits?.refusedBits ?? 0, stopReason: search.stopReason,
        isCheckpointDue: checkpoints?.isDue ?? false))
    search.findings = total.findings
    search.system.faultLimits?.refuse(bits: total.refusedFaults)
    if let reason = total.stopReason { search.control.pointee.request(reason) }
    return total
  }

  private func shouldContinue(_ search: BreadthFirstSearch<some StateStore>, after total: LevelSummary) -> Bool {
    guard total.hasNextLevel, !search.hasFinalFinding else {
      search.isExplored = true
      return false
    }
    let bound = search.bounds.extent.exceededBound(depth: search.depth + 1, states: total.counters.storedStates)
    isAtBound = bound != nil
    if let bound { search.control.pointee.request(bound) }
    return !isAtBound
  }

  private func finish(_ search: BreadthFirstSearch<some StateStore>) {
    if search.isExplored {
      search.checkSamplesAtEnd()
      gatherSample(of: search)
      _ = exchangeSummaries(search)
    }
    // Even a search that stopped at a bound may contain a lasso.
    if (search.isExplored || isAtBound) && !search.hasFinalFinding { checkLiveness(search) }
    if search.system.reductions.erasure != nil { search.findings.evaluationError?.reproduce(in: search.system) }

    if search.hasFinalFinding || search.liveness?.isViolated ?? false { return }
    let obstacles = search.liveness?.outcomes.values.compactMap(\.obstacle) ?? []
    // If liveness ran out of memory, keep a checkpoint, so that more ranks can check it without exploring again.
    if search.isExplored && obstacles.contains(.memory) && checkpoints != nil {
      search.control.pointee.request(.memory)
    }
    let isOpen = search.isFollowedByChecks || obstacles.contains(.stopped) || obstacles.contains(.memory)
    if !search.isExplored || isOpen { writeCheckpoint(search) }
  }

  /// Adds the firings that the other ranks have sampled to the sample of rank 0, which tests them for hidden inputs. This
  /// is a collective operation.
  private func gatherSample(of search: BreadthFirstSearch<some StateStore>) {
    let sample = search.workers[0].workspace.sample
    let contents = sample.contents
    let firings = (contents.ofRareActions + contents.ofRareInstances).joined().prefix(1_024)
    world.shareValues(of: firings.flatMap { search.packing.pack($0.state) }, in: search.system)

    let own = firings.flatMap { [$0.choice.action.word, $0.choice.ordinal.word, $0.hash] + $0.state }
    let size = 3 + search.packing.stateWords
    for words in world.allGather(own).dropFirst() where world.rank == 0 {
      for start in stride(from: 0, to: words.count, by: size) {
        let choice = Path.Choice(action: Int(words[start]), ordinal: Int(words[start + 1]))
        let state = Array(words[start + 3..<start + size])
        ignoringTraps { sample.offer(choice, in: state, hash: words[start + 2]) }
      }
    }
  }

  private func checkLiveness(_ search: BreadthFirstSearch<some StateStore>) {
    guard let properties = search.liveness, properties.isWanted else { return }
    let rounds = Rounds(world, maxWords: search.thresholds.roundWords, search.control) { bytes in
      guard search.livenessPause(bytes, reports: true) else { return nil }
      return search.byteCount + bytes > search.bounds.memory ? .memory : .stopped
    }
    var check = DistributedLivenessCheck(
      system: search.system, liveness: properties, rounds: rounds, lastLevel: search.isExplored ? nil : search.depth,
      isConstrained: total!.counters.statesOutsideConstraint > 0)
    check.run(search.pool)
    search.findings.merge(check.findings)
  }

  // MARK: Checkpoints

  private func saveLevel(_ search: BreadthFirstSearch<some StateStore>, _ total: LevelSummary) {
    guard let checkpoints else { return }
    var counters = total.counters
    counters.elapsed = search.elapsed
    checkpoints.append(
      CheckpointTotals(counters: counters, witnesses: search.findings.properties, refusedFaults: total.refusedFaults),
      search.pool
    ) { part, body in search.forEachState(of: search.frontier, part: part, of: search.pool.count, body) }
    if let failure = search.spiller?.readFailure { checkpoints.fail(failure) }
    if checkpoints.failure != nil { search.control.pointee.request(.disk) }
    if total.isCheckpointDue && total.hasNextLevel { writeCheckpoint(search) }
  }

  /// This is a collective operation. If saving fails, the search is stopped, because a run on many machines is unlikely
  /// to survive to its end without checkpoints.
  private func writeCheckpoint(_ search: BreadthFirstSearch<some StateStore>) {
    do { try checkpoints?.commit() } catch {
      diskFailure = diskFailure ?? error
      search.control.pointee.request(.disk)
    }
  }

  /// Stores the states of the next level of a checkpoint, as if they had been sent.
  private func restoreLevel(_ restoration: CheckpointRestoration, _ search: BreadthFirstSearch<some StateStore>) {
    if !search.isFrontierKept { search.arena.recycle(search.frontier.runs) }
    search.frontier = Frontier()
    while !search.isStopped && !search.needsMigration {
      var batches: [[UInt64]] = []
      do {
        batches = try restoration.batches(
          count: 8 * search.pool.count, states: search.thresholds.batchStates(width: search.packing.width))
      } catch {
        checkpoints?.fail(error)
        search.control.pointee.request(.disk)
      }
      if batches.isEmpty { return }
      batches.forEach(exchange.deliver)
      storeBatches(search)
    }
  }

  /// - Returns: Whether there is another level to explore, as for `endLevel`.
  private func endRestoration(_ restoration: CheckpointRestoration, _ search: BreadthFirstSearch<some StateStore>)
    -> Bool
  {
    self.restoration = nil
    let saved = restoration.manifest.totals
    let hasNextLevel = self.total!.hasNextLevel
    if self.total!.counters.storedStates != saved.counters.storedStates {
      diskFailure = restoration.damaged("it does not contain the expected \(saved.counters.storedStates) states")
      search.control.pointee.request(.disk)
      return false
    }

    if world.rank == 0 { search.earlier = saved.counters }
    search.earlier.storedStates = 0
    search.earlier.elapsed = saved.counters.elapsed
    for case (let property, let position?) in saved.witnesses.enumerated() {
      search.findings.note(property: property, position)
    }
    search.system.faultLimits?.refuse(bits: saved.refusedFaults)

    var total = exchangeSummaries(search)
    total.hasNextLevel = hasNextLevel
    search.setGoals()
    return total.stopReason == nil && shouldContinue(search, after: total)
  }
}
