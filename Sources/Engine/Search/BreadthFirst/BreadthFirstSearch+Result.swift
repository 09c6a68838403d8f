import DistCheckKernel
import DistCheckRuntime

extension BreadthFirstSearch {
  /// The result of the search, with every counterexample replayed.
  ///
  /// - Parameter comparedStates: See `SearchOptions`. Nil if any shortest counterexample will do.
  func result(wantedWitnesses: Set<String>, comparedStates: Int?) -> CheckResult {
    var total = totals
    if let peers { total.add(peers.countersOfOthers) }
    var result = CheckResult(system, total.coverage)
    control.pointee.beginPhase()
    result.elapsed = elapsed
    result.unfinished = workerStates.compactMap { $0.pointee.unfinished }.first
    result.isAbandoned = isAbandoned
    if isAbandoned { return result }

    result.distinctStates = total.storedStates
    result.generatedStates = total.generatedStates
    result.depth = depth
    result.unexploredStates = total.storedStates - total.exploredStates
    result.statesOutsideConstraint = total.statesOutsideConstraint
    addResources(to: &result)
    result.facts.networkSets = networkSetSupervisor?.unusedStatistics
    let lossy = store as? any LossyStore
    result.loss = lossy?.loss
    result.sums = sums
    if let failure = lossy?.log.failure { result.diskFailure = failure }

    var finder = PathFinder(system: system, pool: pool, control: control) { [self] in
      guard let activeCache else { return forEachState(depth: $1, part: $2, of: pool.count, $3) }
      activeCache.forEachCandidate(before: $0, depth: $1, part: $2, $3)
    }
    if let peers {
      peers.gatherStatistics(states: storedStates, into: &result)
      guard peers.isLeader else {
        peers.servePredecessors(finder, spiller)
        return result
      }
      finder.predecessorsOnAllRanks = { [spiller, finder] in peers.predecessors(of: $0, depth: $1, finder, spiller) }
    }
    defer { peers?.endTraces() }

    result.isComplete = isExplored && !hasFinalFinding && frontier.isEmpty && !Store.isLossy
    result.stopReason = hasFinalFinding ? nil : stopReason ?? (Store.isLossy ? .lossy : nil)
    result.noteWhetherAnythingWasChecked()
    if result.stopReason != nil, !isExplored, peers == nil, depth <= DepthLabel.exact {
      result.facts.lastLevels = zip(statesUpToLevels.dropFirst(), statesUpToLevels).map(-)
    }
    if result.isComplete { for k in result.properties.indices { result.properties[k].verdict = .holds } }
    liveness?.add(to: &result, system, control)

    let simplest = comparedStates.map {
      SimplestPathFinder(system: system, pool: pool, control: control, maxStates: $0) { [self] in
        forEachState(depth: $0, part: $1, of: $2, $3)
      }
    }
    let report = FindingsReport(
      system: system, findings: findings, wantedWitnesses: wantedWitnesses, control: control,
      simplest: simplest
    ) { [self] in
      lossy?.log.paths(to: $0, of: system) ?? finder.paths(to: $0)
    }
    report.add(to: &result)
    if liveness?.outcomes.values.contains(where: \.hasFailedReplay) ?? false {
      report.refuse(report.noExecution, at: nil, in: &result)
    }

    if let failure = peers?.readFailure ?? spiller?.readFailure { result.noteNoTraces(failure, findings) }
    total.stopping.add(to: &result, system)
    // Ignore a stop request that arrived after the search had finished.
    if result.verdict == .holds { result.stopReason = nil }
    result.peakMemory = result.ranks.dropFirst().reduce(MachineMemory.peak) { $0 + $1.peakMemoryBytes }
    return result
  }

  /// Adds what the search has used: threads, memory, files and caches.
  func addResources(to result: inout CheckResult) {
    result.spilledBytes = spiller.map { $0.spill.byteCount + $0.values.spilledBytes } ?? 0
    result.diskFailure = spiller?.failure
    result.checkpoint = checkpointer.map { .init(isWritten: $0.schedule.isWritten, failure: $0.schedule.failure) }
    result.stateBits = packing.bits
    result.threads = pool.count
    result.contention = contention
    result.facts.tables = tableSupervisor?.tableStatistics
    result.facts.stepCache = stepCacheSupervisor?.statistics
    result.searchMemory = byteCount
  }

  /// Returns a closure that removes the checkpoint, provided that the search has finished or has made a finding that
  /// ends it. Otherwise returns nil.
  func checkpointRemoval(after result: CheckResult) -> (() -> Void)? {
    guard result.checkpoint != nil, result.diskFailure == nil,
      result.stopReason == nil || !isStopped || hasFinalFinding
    else { return nil }
    return { [schedule = checkpointer?.schedule ?? peers?.checkpointSchedule, spill = spiller?.spill] in
      schedule?.remove()
      spill?.remove()
    }
  }
}
