import DistCheckCore
import DistCheckRuntime

extension BreadthFirstSearch {
  /// Turns what the search has come to into a report, with every counterexample replayed.
  ///
  /// - Parameter comparedStates: As in `SearchOptions`; nil where any shortest counterexample will do.
  func result(wantedWitnesses: Set<String>, comparedStates: Int?) -> CheckResult {
    var result = CheckResult(system, coverage)
    control.pointee.beginPhase()
    result.elapsed = elapsed
    result.unfinished = unfinished.map { StateEvaluation.name(of: $0, in: system) }
    result.isAbandoned = isAbandoned
    if isAbandoned { return result }
    result.distinctStates = storedStates
    result.generatedStates = counters.generatedStates
    result.depth = depth
    result.unexploredStates = storedStates - counters.exploredStates
    result.statesOutsideConstraint = counters.statesOutsideConstraint
    result.spilledBytes = spiller?.spill.byteCount ?? 0
    result.diskFailure = spiller?.failure
    result.checkpoint = checkpointer.map { .init(isWritten: $0.schedule.isWritten, failure: $0.schedule.failure) }
    result.stateBits = packing.bits
    result.threads = pool.count
    result.contention = contention
    result.sievedStates = workerStates.reduce(0) { $0 + $1.pointee.sievedStates }
    result.tables = tableStatistics
    result.searchMemory = byteCount
    let lossy = store as? any LossyStore
    result.loss = lossy?.loss
    result.sums = sums
    if let failure = lossy?.log.failure { result.diskFailure = failure }
    var finder = PathFinder(system: system, packing: packing, pool: pool, control: control) { [self] in
      forEachCandidate(before: $0, depth: $1, part: $2, $3)
    }
    if let rank {
      addOtherRanks(to: &result, rank)
      guard rank.world.rank == 0 else {
        servePredecessors(finder, rank)
        return result
      }
      finder.predecessorsOnAllRanks = { [self, finder] in predecessors(of: $0, depth: $1, finder, rank) }
    }
    // The other ranks look for predecessors until they are told to stop.
    defer { rank?.world.broadcast([]) }
    result.isComplete = isExplored && !findings.endSearch(system) && frontier.isEmpty && !Store.isLossy
    result.stopReason = findings.endSearch(system) ? nil : stopReason ?? (Store.isLossy ? .lossy : nil)
    result.noteWhetherAnythingWasChecked()
    if result.isComplete { for k in result.properties.indices { result.properties[k].verdict = .holds } }
    liveness?.add(to: &result, system, control)
    let simplest = comparedStates.map {
      SimplestPathFinder(system: system, packing: packing, pool: pool, control: control, mostStates: $0) { [self] in
        forEachState(depth: $0, part: $1, of: $2, $3)
      }
    }
    let report = FindingsReport(
      system: system, findings: findings, wantedWitnesses: wantedWitnesses, control: control,
      simplest: simplest
    ) { [self] in
      lossy?.log.paths(to: $0, of: system, packing) ?? finder.paths(to: $0)
    }
    report.add(to: &result)
    if liveness?.outcomes.values.contains(where: \.isNoExecution) ?? false {
      report.refuse(report.noExecution, at: nil, in: &result)
    }
    if let failure = rank?.readFailure ?? spiller?.readFailure { result.noteNoTraces(failure, findings) }
    // A signal can come when nothing is left to do.
    if result.verdict == .holds { result.stopReason = nil }
    result.peakMemory = result.ranks.dropFirst().reduce(MachineMemory.peak) { $0 + $1.peakMemoryBytes }
    return result
  }

  /// Removes the checkpoint. Nil unless the search is done, or has found what it was to find.
  func checkpointRemoval(after result: CheckResult) -> (() -> Void)? {
    guard result.checkpoint != nil, result.diskFailure == nil,
      result.stopReason == nil || !isStopped || findings.endSearch(system)
    else { return nil }
    return { [schedule = checkpointer?.schedule, parts = rank?.checkpoints, spill = spiller?.spill] in
      schedule?.remove()
      parts?.remove()
      spill?.remove()
    }
  }
}
