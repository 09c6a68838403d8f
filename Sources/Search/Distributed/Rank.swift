import DistCheckCluster
import DistCheckCore
import DistCheckRuntime

/// What a distributed search has on each rank beside the search of one machine. It outlives a change of the store.
final class Rank {
  let world: Communicator
  let exchange: BatchExchange
  let couriers: [Courier]
  let checkpoints: DistributedCheckpointer?
  /// While the levels of a checkpoint are read.
  var restoration: CheckpointRestoration?
  /// Of all ranks, at the end of the last level.
  var total: LevelSummary?
  /// Of all other ranks, then.
  var countersOfOthers = SearchCounters()
  /// Why checkpoints have failed, which all ranks know; and why some rank could not read its states back for a trace.
  var diskFailure: FileError?
  var readFailure: FileError?
  /// Whether a bound on depth or states has ended the search. Unlike the reason for a stop, it is the same on all ranks.
  var isAtBound = false
  /// Some packed states of the level in work, side by side.
  var sample: [UInt64] = []
  private let start: (bytesSent: Int, timeWaited: Duration)

  init(
    _ world: Communicator, workers: Int, width: Int, _ control: UnsafeMutablePointer<SearchControl>,
    _ thresholds: SearchThresholds, checkpoints: DistributedCheckpointer?, restoration: CheckpointRestoration?
  ) {
    (self.world, self.checkpoints, self.restoration) = (world, checkpoints, restoration)
    let credits = thresholds.credits(workers: workers, ranks: world.size)
    let exchange = BatchExchange(world, workers: workers, credits: credits, control)
    self.exchange = exchange
    let ownership = Ownership(rank: world.rank, size: world.size)
    couriers = (0..<workers).map { Courier(Router(exchange, worker: $0, ownership, width: width, thresholds)) }
    start = (world.bytesSent, world.timeWaited)
  }

  /// A collective: adds up what the ranks have come to.
  func summarize(_ own: LevelSummary) -> LevelSummary {
    let all = world.allGather(own.words).map { LevelSummary($0) }
    countersOfOthers = world.others.reduce(into: SearchCounters()) { $0.add(all[$1].counters) }
    let total = all.dropFirst().reduce(into: all[0]) { $0.add($1) }
    self.total = total
    // What is left of a level that was stopped are other wishes to stop.
    if total.stopReason != nil { _ = world.takeMessages() }
    return total
  }

  /// A collective: adds what the other ranks have measured to a result.
  func gatherStatistics(states: Int, into result: inout CheckResult) {
    var writer = WordWriter()
    let numbers = [
      states, world.bytesSent - start.bytesSent, Int((world.timeWaited - start.timeWaited) / .microseconds(1)),
      MachineMemory.peak, result.threads, exchange.largestInbox, result.searchMemory, result.spilledBytes,
      result.sievedStates,
    ]
    for number in numbers { writer.put(number) }
    writer.put(result.unfinished) { $0.put($1) }
    writer.put(result.diskFailure) { $1.write(to: &$0, in: world) }
    (result.searchMemory, result.spilledBytes, result.sievedStates, result.diskFailure) = (0, 0, 0, diskFailure)
    for var reader in world.allGather(writer.words).map({ WordReader($0) }) {
      result.ranks.append(
        RankStatistics(
          states: reader.number(), bytesSent: reader.number(), secondsWaited: Double(reader.number()) / 1e6,
          peakMemoryBytes: reader.number(), threads: reader.number(), mostBatchesWaiting: reader.number()))
      result.searchMemory += reader.number()
      result.spilledBytes += reader.number()
      result.sievedStates += reader.number()
      let (unfinished, failure) = (reader.optional { $0.text() }, reader.optional { FileError(&$0) })
      (result.unfinished, result.diskFailure) = (result.unfinished ?? unfinished, result.diskFailure ?? failure)
    }
    result.threads = result.ranks.reduce(0) { $0 + $1.threads }
  }
}

extension Progress {
  /// Of all ranks, as far as rank 0 has heard from them.
  func summed(over world: Communicator) -> Progress {
    let own = [distinctStates, generatedStates, queued, memory].map { UInt64(truncatingIfNeeded: $0) }
    let all = world.publish(status: own).filter { !$0.isEmpty }.map { $0.map { Int(truncatingIfNeeded: $0) } }
    func sum(_ index: Int) -> Int { all.reduce(0) { $0 + $1[index] } }
    var total = self
    (total.distinctStates, total.generatedStates, total.queued, total.memory) = (sum(0), sum(1), sum(2), sum(3))
    total.statesOfRanks = all.map { $0[0] }
    return total
  }
}
