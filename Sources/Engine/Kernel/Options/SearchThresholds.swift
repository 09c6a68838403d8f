/// Sizes that affect the speed of a search, but never its verdict. Tests make them small to reach every boundary case,
/// and use them to stop searches midway.
@usableFromInline
package struct SearchThresholds: Equatable, Sendable {
  /// The maximum number of source states that a worker expands in one block.
  @inlinable package static var maxSources: Int { 512 }
  @inlinable package static var maxSuccessors: Int { 512 }

  /// The number of source states that an expander takes at a time, and the number of successors that it gathers before
  /// looking them up.
  package var sources = 64
  package var successors = Self.maxSuccessors
  /// In a deep search, levels with at most this many states skip the usual bookkeeping between levels.
  package var narrowLevel = 24
  /// In a deep search, a single worker explores any level that is expected to take less time than this.
  package var leastSharedWork = Duration.microseconds(150)
  /// The number of stored states at which the first periodic liveness check runs, and the factor by which that number
  /// grows.
  package var firstPeriodicCheck = 1 << 14
  package var periodicCheckFactor = 8
  /// The number of stored states at which several workers start to share a temporal property, and the tests of the
  /// sampled steps.
  package var leastShared = 1 << 12
  /// The work limit for finding a counterexample's shortest loop, counted in visited (node, mark set) pairs. Beyond
  /// this limit, the loop is built greedily.
  package var loopPairs = 1 << 20
  /// The number of explored states after which a reduced search checks whether the reduction pays off.
  package var reductionTrial = 4096
  /// For tests. `rendezvousPerCheckpoint` forces a rendezvous after every block, and a checkpoint after that many
  /// rendezvous. `rendezvousBeforeDeath` abandons the search at that rendezvous, as if the process had been killed.
  package var rendezvousPerCheckpoint: Int?
  package var rendezvousBeforeDeath: Int?

  // MARK: Searches with any number of messages

  package var saturationChunk: Int = 32
  /// The budget for learning which messages are equivalent, as the number of trial deliveries per expanded state.
  package var learningEffort: Int = 8

  // MARK: Distributed searches

  /// The size of a batch of states for another rank.
  package var batchBytes = 64 << 10
  /// The number of batches that can be in flight from one rank to another. If nil, it depends on the numbers of ranks
  /// and threads.
  package var credits: Int?
  /// The size of each worker's cache of the states that it has sent.
  package var sentCacheBytes = 1 << 19
  /// The number of words that a rank sends in one round of the liveness check.
  package var roundWords = 1 << 19

  /// The number of states per level that all ranks evaluate, to check that the specification behaves the same
  /// everywhere.
  package var statesOnAllRanks = 128

  package init() {}

  package func batchStates(width: Int) -> Int { max(1, batchBytes / 8 / width) }

  /// The default keeps all workers of the other rank busy.
  package func credits(workers: Int, ranks: Int) -> Int { credits ?? max(8, 4 * workers / ranks) }

  /// Shrinks the batches and caches until they fit into the given memory, or hold only one state each.
  ///
  /// - Returns: The bytes that they take on one rank if all batches are open and all credits are used.
  package mutating func fitBatches(into memory: Int, workers: Int, ranks: Int, width: Int) -> Int {
    // For each state, the sender also records four steps and an index. Both ranks hold a copy of a batch in flight.
    let kept = 8 * width + 36
    let inFlight = credits(workers: workers, ranks: ranks) * (kept + 16 * width)
    let bytesPerState = (ranks - 1) * (workers * (kept + 8 * width) + inFlight)
    sentCacheBytes = min(sentCacheBytes, memory / 2 / workers)
    batchBytes = min(batchBytes, memory / 2 / max(1, bytesPerState) * 8 * width)
    return workers * sentCacheBytes + batchStates(width: width) * bytesPerState
  }
}
