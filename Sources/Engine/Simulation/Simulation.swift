internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Random walks through a transition system. They find violations in systems that are too large to explore, but prove
/// nothing.
///
/// Properties, deadlocks, the state constraint and faults mean the same as in the exhaustive search. A finding is
/// replayed through the specification before it is returned.
package struct Simulation {
  package var system: TransitionSystem
  package var options: SimulationOptions
  /// Called about twice a second with the numbers of walks and steps so far, and the elapsed time.
  package var onProgress: ((_ walks: Int, _ steps: Int, _ elapsed: Duration) -> Void)?
  /// Looks for lassos. Without it, temporal properties are not checked.
  package var lassoSearch: SearchFunction?
  /// The number of steps that the paths to rare states may have in total. Tests lower it.
  package var rareStateCapacity: Int = 1 << 21
  /// If this is set, the pooled values of finished walks are freed whenever they take more than this many bytes. Set it
  /// only if nothing else in the process uses the pool during the simulation.
  package var maxPoolBytes: Int?

  package init(
    _ system: TransitionSystem, _ options: SimulationOptions = SimulationOptions(),
    onProgress: ((_ walks: Int, _ steps: Int, _ elapsed: Duration) -> Void)? = nil
  ) {
    self.system = system
    self.options = options
    self.onProgress = onProgress
  }

  /// Walks until there is a finding, all walks are done, or a timeout or a signal stops the simulation.
  ///
  /// If several walks have findings, the one with the lowest number is reported.
  package func run() -> SimulationResult { SystemThread.withLargeStack(walk) }

  private func walk() -> SimulationResult {
    let start = ContinuousClock.now
    guard !system.initialStates.isEmpty else {
      return SimulationResult(system, options, WalkStatistics(system))
    }

    // Only swarm walks restart. Restarts would distort the probabilities that the other strategies guarantee.
    let rare = options.restarts && options.strategy == .swarm ? RareStates(capacity: rareStateCapacity) : nil
    let ledger = WalkLedger(system, walks: options.walks, hasRounds: rare != nil)
    let clock = SimulationClock(start: start, timeout: options.timeout)
    var nextReport = start + .milliseconds(500)

    let pool = WorkerPool(count: options.threads)
    let walkers = pool.map { _ in
      CheckingWalker(
        system, options, walked: WalkedStates(system, search: options.checksLiveness ? lassoSearch : nil),
        guide: rare.map { RestartGuide(system, $0) })
    }
    defer { for walker in walkers { walker.deallocate() } }

    var sweeper = maxPoolBytes.flatMap { PoolSweeper(system, maxBytes: $0) }

    func runBatches(on thread: Int) {
      while sweeper?.isDue != true, let (number, walks) = ledger.claim() {
        if runBatch(walks, batch: number, walkers[thread], ledger, clock) { break }
        if thread == 0, let onProgress, ContinuousClock.now >= nextReport {
          nextReport = ContinuousClock.now + .milliseconds(500)
          let (walks, steps) = ledger.progress
          onProgress(walks, steps, ContinuousClock.now - start)
        }
      }
    }

    func runRound() {
      pool.run(runBatches)
      while let usage = sweeper?.usage, sweeper?.isDue == true, !clock.isOver {
        // Walks pass only paths and hashes on to each other, so they need no value any longer.
        pool.run { _ in
          usage.forgetDecodedValues()
          usage.collect()
        }
        sweeper?.sweep()
        pool.run(runBatches)
      }
    }

    runRound()
    while !clock.isOver, let sightings = ledger.beginRound() {
      rare?.add(sightings)
      runRound()
    }

    let (statistics, finding) = ledger.outcome
    var result = SimulationResult(system, options, statistics)
    result.checksLiveness = options.checksLiveness && lassoSearch != nil && system.admitsWalkedLassos
    result.elapsed = ContinuousClock.now - start
    if let finding {
      add(finding, to: &result)
    } else {
      result.stopReason = clock.stop
    }
    result.peakMemory = MachineMemory.peak
    return result
  }

  /// Returns whether the batch was cut short, for example by a timeout or a signal.
  private func runBatch(
    _ walks: Range<Int>, batch: Int, _ walker: CheckingWalker, _ ledger: WalkLedger, _ clock: SimulationClock
  ) -> Bool {
    let isOver = { clock.isOver || ledger.isObsolete(batch) }
    var finding: WalkFinding?
    var aside: WalkFinding?
    var isCutShort = false

    for walk in walks where finding == nil && !isCutShort {
      if isOver() {
        isCutShort = true
      } else {
        let found = walker.walk(walk, isOver: isOver)
        if let found, !isAwaited(found) { aside = aside ?? found } else { finding = found }
      }
    }

    let lassos = finding == nil && !isCutShort ? walker.walked?.takeFindings(timeout: clock.remaining) : nil
    for found in lassos ?? [] where finding == nil {
      if isAwaited(found) { finding = found } else { aside = aside ?? found }
    }

    isCutShort = isCutShort || clock.isOver
    let result = WalkLedger.Batch(
      statistics: walker.takeStatistics(), finding: finding, aside: aside, sightings: walker.guide?.takeSightings())
    ledger.add(result, as: batch)
    return isCutShort
  }

  private func isAwaited(_ finding: WalkFinding) -> Bool {
    switch (finding.kind, options.awaited) {
    case (_, nil), (.fault, _), (.deadlock, .deadlock): true
    case (.violation(let index, _), .violation(let property)), (.lasso(let index, _), .violation(let property)):
      system.properties[index].name == property
    default: false
    }
  }
}

/// The clock is immutable, so all threads can read it.
private struct SimulationClock {
  let start: ContinuousClock.Instant
  let timeout: Duration?

  var stop: StopReason? {
    if ce_interrupted() { return .interrupt }
    if let timeout, ContinuousClock.now - start >= timeout { return .timeout }
    return nil
  }
  var isOver: Bool { stop != nil }
  var remaining: Duration? { timeout.map { max(.milliseconds(1), $0 - (.now - start)) } }
}
