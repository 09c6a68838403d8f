import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime

/// Drives one rank's search through the levels, in step with the other ranks. The same object stays in use when the
/// search migrates to another store.
final class Rank: SearchPeers {
  let world: Communicator
  let exchange: BatchExchange
  let behaviour: BehaviourComparison
  let checkpoints: DistributedCheckpointer?
  /// The checkpoint that is being restored. Nil once all of its levels have been read.
  var restoration: CheckpointRestoration?
  /// The combined summary of all ranks at the end of the last level.
  var total: LevelSummary?
  var countersOfOthers = SearchCounters()
  /// `diskFailure` is the checkpoint failure that all ranks know about. `readFailure` says why some rank could not read
  /// its states back for a trace.
  var diskFailure: FileError?
  var readFailure: FileError?
  /// Whether a bound on depth or states has ended the search. Unlike `stopReason`, it is the same on all ranks.
  var isAtBound = false
  private let start: (bytesSent: Int, timeWaited: Duration)

  private let workerCount: Int

  init(
    _ world: Communicator, _ workers: [SearchWorker], _ thresholds: SearchThresholds,
    checkpoints: DistributedCheckpointer?, restoration: CheckpointRestoration?
  ) {
    self.world = world
    self.checkpoints = checkpoints
    self.restoration = restoration
    workerCount = workers.count
    start = (world.bytesSent, world.timeWaited)

    let workspace = workers[0].workspace
    let credits = thresholds.credits(workers: workers.count, ranks: world.size)
    exchange = BatchExchange(world, workspace.system, workers: workers.count, credits: credits, workspace.control)
    behaviour = BehaviourComparison(workspace.system)

    let ownership = Ownership(rank: world.rank, size: world.size)
    for worker in workers {
      let router = Router(exchange, worker: worker.number, ownership, width: workspace.packing.width, thresholds)
      worker.courier = Courier(worker.workspace, router)
    }
  }

  var totalStoredStates: Int? { total?.counters.storedStates }
  var isLeader: Bool { world.rank == 0 }
  var checkpointSchedule: CheckpointSchedule? { checkpoints?.schedule }

  func receive(_ worker: SearchWorker, depth: Int, pause: () -> Void) -> Bool {
    guard let courier = worker.courier else { return false }
    let control = worker.workspace.control
    var backoff = Backoff()
    var start: ContinuousClock.Instant?
    defer { if let start { world.noteWaiting((.now - start) / workerCount) } }

    let continues = courier.receive(from: exchange, depth: depth) {
      start = start ?? .now
      backoff.pause()
      if worker.number == 0 { pause() }
      return !control.pointee.wantsRendezvous && !control.pointee.isStopped
    }
    // A finished worker does not pause, because pausing could keep requesting new rendezvous.
    if continues && worker.number == 0 { pause() }
    return continues
  }

  /// This is a collective operation.
  func summarize(_ own: LevelSummary) -> LevelSummary {
    let all = world.allGather(own.words).map { LevelSummary($0) }
    countersOfOthers = world.others.reduce(into: SearchCounters()) { $0.add(all[$1].counters) }
    let total = all.dropFirst().reduce(into: all[0]) { $0.add($1) }
    self.total = total
    // If the search was stopped during this level, discard the remaining messages. They can only be requests to stop.
    if total.stopReason != nil { _ = world.takeMessages() }
    return total
  }

  /// This is a collective operation.
  func gatherStatistics(states: Int, into result: inout CheckResult) {
    if result.diskFailure == nil && diskFailure == nil { result.diskFailure = checkpoints?.failure }
    result.checkpoint = checkpoints.map { .init(isWritten: $0.isWritten) }

    var writer = WordWriter()
    let numbers = [
      states, world.bytesSent - start.bytesSent, Int((world.timeWaited - start.timeWaited) / .microseconds(1)),
      MachineMemory.peak, result.threads, exchange.largestInbox, result.searchMemory, result.spilledBytes,
    ]
    for number in numbers { writer.put(number) }
    writer.put(result.unfinished) { $0.put($1) }
    writer.put(result.diskFailure) { $1.write(to: &$0, in: world) }

    result.searchMemory = 0
    result.spilledBytes = 0
    result.diskFailure = diskFailure
    for var reader in world.allGather(writer.words).map({ WordReader($0) }) {
      result.ranks.append(
        RankStatistics(
          states: reader.number(), bytesSent: reader.number(), secondsWaited: Double(reader.number()) / 1e6,
          peakMemoryBytes: reader.number(), threads: reader.number(), mostBatchesWaiting: reader.number()))
      result.searchMemory += reader.number()
      result.spilledBytes += reader.number()
      let unfinished = reader.optional { $0.text() }
      let failure = reader.optional { FileError(&$0) }
      result.unfinished = result.unfinished ?? unfinished
      result.diskFailure = result.diskFailure ?? failure
    }

    result.threads = result.ranks.reduce(0) { $0 + $1.threads }
  }

  /// Only rank 0 calls this.
  func predecessors(of targets: [[UInt64]], depth: Int, _ finder: PathFinder, _ spiller: Spiller?) -> [[UInt64]?] {
    world.broadcast([UInt64(depth)] + targets.joined())
    return sharePredecessors(of: targets, depth: depth, finder, spiller)
  }

  /// Finds predecessors on behalf of rank 0, until rank 0 broadcasts an empty message. All other ranks call this.
  func servePredecessors(_ finder: PathFinder, _ spiller: Spiller?) {
    let width = finder.system.packing.width
    while case let words = world.broadcast([]), let depth = words.first {
      let targets = stride(from: 1, to: words.count, by: width).map { Array(words[$0..<$0 + width]) }
      _ = sharePredecessors(of: targets, depth: Int(depth), finder, spiller)
    }
  }

  func endTraces() { world.broadcast([]) }

  private func sharePredecessors(of targets: [[UInt64]], depth: Int, _ finder: PathFinder, _ spiller: Spiller?)
    -> [[UInt64]?]
  {
    var writer = WordWriter()
    for found in finder.predecessors(of: targets, depth: depth) { writer.put(found) { $0.put($1) } }
    writer.put(spiller?.readFailure) { $1.write(to: &$0, in: world) }
    writer.put(finder.control.pointee.isLeft)

    var least = [[UInt64]?](repeating: nil, count: targets.count)
    for var reader in world.allGather(writer.words).map({ WordReader($0) }) {
      for target in targets.indices {
        guard let found = reader.optional({ $0.words() }) else { continue }
        if least[target].map({ found.lexicographicallyPrecedes($0) }) ?? true { least[target] = found }
      }
      if let failure = reader.optional({ FileError(&$0) }) { readFailure = failure }
      // If a rank was stopped, a missing predecessor is not evidence of an error in the specification.
      if reader.flag() { finder.control.pointee.leave() }
    }
    return least
  }
}

extension Progress {
  /// The combined progress of all ranks, based on the latest status that rank 0 has received from each.
  func summed(over world: Communicator) -> Progress {
    let own = [distinctStates, generatedStates, queued, memory].map { UInt64(truncatingIfNeeded: $0) }
    let all = world.publish(status: own).filter { !$0.isEmpty }.map { $0.map { Int(truncatingIfNeeded: $0) } }
    func sum(_ index: Int) -> Int { all.reduce(0) { $0 + $1[index] } }
    var total = self
    total.distinctStates = sum(0)
    total.generatedStates = sum(1)
    total.queued = sum(2)
    total.memory = sum(3)
    total.statesOfRanks = all.map { $0[0] }
    return total
  }
}
