import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

extension BreadthFirstSearch {
  /// Gives the network sets their turn between two levels. If they end the search, they become its `finishedSets`.
  func tryNetworkSets() {
    guard let supervisor = networkSetSupervisor, next.isEmpty, !isAnyWorkerBusy else { return }
    let explicit = NetworkSetSupervisor.ExplicitSearch(
      counters: counters, byteCount: byteCount,
      reachedGoals: Set(system.properties.indices.filter { findings.properties[$0] != nil }),
      resumed: checkpointer != nil && earlier.exploredStates > 0 ? earlier : nil)

    // A checkpoint has only the explicit search, which does not change during the turn.
    var isSaved = false
    let hasEnded = supervisor.takeTurn(after: explicit) { [self] sets, check in
      if !isSaved && checkpointer?.schedule.isDue == true {
        isSaved = true
        writeCheckpoint()
      }
      reportProgress { progress in
        progress.property = check.map { system.properties[$0.property].name }
        progress.visits = check?.visits ?? 0
        progress.distinctStates = max(progress.distinctStates, Int(clamping: sets.knownStateCount ?? sets.stateCount))
        progress.depth = sets.depth ?? 0
        progress.coreCount = sets.coreCount
        progress.hardlyRunsCode = false
      }
    }
    tableSupervisor?.trial.skipTime()
    stepCacheSupervisor?.trial.skipTime()
    guard hasEnded, let sets = supervisor.search else { return }
    finishedSets = sets

    // The tests for determinism and hidden inputs need the steps that only the sets have taken.
    guard sets.status == .finished || liveness?.isViolated == true && !isStopped else { return }
    for firing in sets.sampledSteps { workers[0].sampler.offerSteps(of: firing.choice.action, in: firing.state) }
    checkSamplesAtEnd()
    gatherFindings()
  }

  /// The result of a search that the network sets have ended.
  func result(of sets: NetworkSetSearch, _ supervisor: NetworkSetSupervisor, wantedWitnesses: Set<String>)
    -> CheckResult
  {
    let isFinished = sets.status == .finished
    let explicit = totals
    var result = CheckResult(system, isFinished ? sets.coverage : explicit.coverage)
    var statistics = NetworkSetStatistics()
    statistics.cores = sets.coreCount
    statistics.threads = sets.threadCount
    statistics.hasExactDepth = isFinished && sets.depth != nil
    statistics.hasCountedSteps = isFinished
    statistics.hasUsedFixpoint = supervisor.round?.hasUsedFixpoint ?? false
    statistics.suspicion = isFinished ? nil : sets.suspicion.map(description)
    result.facts.networkSets = statistics

    control.pointee.beginPhase()
    result.elapsed = elapsed
    result.unfinished = sets.unfinished?.name(in: system)
    result.distinctStates = max(explicit.storedStates, Int(clamping: sets.knownStateCount ?? sets.stateCount))
    // Each distinct state has been generated at least once.
    result.generatedStates = isFinished ? sets.generatedCount : max(explicit.generatedStates, result.distinctStates)
    result.depth = max(depth, sets.depth ?? 0)
    result.unexploredStates = Int(clamping: sets.unexploredCount)
    result.statesOutsideConstraint = isFinished ? sets.excludedCount : explicit.statesOutsideConstraint
    result.isComplete = isFinished && sets.isComplete
    result.stopReason = isFinished ? (sets.isCut ? .maxDepth : supervisor.stopOfRound) : stopReason
    if result.stopReason != nil { writeCheckpoint() }
    addResources(to: &result)
    result.searchMemory += sets.byteCount

    if result.isComplete { for index in result.properties.indices { result.properties[index].verdict = .holds } }
    liveness?.add(to: &result, system, control)
    supervisor.round?.addPossibilities(to: &result)

    var found = supervisor.findings
    found.merge(findings)
    // The tests on the sample do not know the depth of a state that only the sets have reached.
    if var flaw = found.flaw?.0, flaw.namesState, let position = found.flaw?.at {
      flaw.namesState = false
      flaw.message += " (\(system.text(position.source.state)))"
      found.flaw = (flaw, position)
    }
    let report = FindingsReport(system: system, findings: found, wantedWitnesses: wantedWitnesses, control: control) {
      [system, control] positions in
      positions.map { position in
        sets.path(to: system.packing.unpack(position.source.state), depth: position.source.depth)
          .flatMap { Path(through: $0.map(system.packing.pack), of: system, control: control) }?
          .extended(to: position)
      }
    }
    report.add(to: &result)

    var stopping = explicit.stopping
    stopping.add(StoppingFacts(isRestricted: !sets.mayStopEverywhere))
    stopping.add(to: &result, system)
    // A stop may have cut short only the search for the needed fairness assumptions.
    if result.verdict == .holds { result.stopReason = nil }
    result.peakMemory = MachineMemory.peak
    return result
  }

  private func description(of finding: SetFinding.Kind) -> String {
    switch finding {
    case .deadlock: "a deadlock"
    case .property(let index): "a violation of \(SpecificationPart.property(index).name(in: system))"
    case .step(let part, isError: false): "a violation of \(part.name(in: system))"
    case .error(let part), .step(let part, isError: true): "an evaluation error in \(part.name(in: system))"
    }
  }
}
