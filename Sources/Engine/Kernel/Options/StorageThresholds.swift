/// The capacities of the state store's components, and the points at which the store is reorganised.
///
/// These numbers affect speed, but never a result. Tests set them to 1, 2 and 3, so that a system with a few hundred
/// states reaches every boundary case that would otherwise need millions of states.
@usableFromInline
package struct StorageThresholds: Equatable, Sendable {
  // MARK: Tables

  /// The initial number of slots in the state table. The table starts larger if one block from each worker would not
  /// fit.
  package var tableSlots = 1 << 12
  /// The maximum number of slots in the state table. States that do not fit are spilled to disk, if spilling is
  /// enabled.
  package var mostTableSlots = Int.max / 16
  /// The number of cache lines, from 1 to 8, that a table with 32-bit slots probes before it uses its overflow list.
  package var lineAttempts = 8
  /// The number of slots that a worker moves at a time while a table grows.
  package var stripeSlots = 1 << 16
  /// The number of words in a chunk of frontier entries. A chunk holds at least `leastChunkItems` entries.
  package var chunkWords = 8192
  package var leastChunkItems = 32

  // MARK: Trees

  @inlinable package static var nodeBits: Int { 28 }
  /// The initial number of slots in the node index. The index starts larger if one block from each worker would not
  /// fit.
  package var nodeSlots = 1 << 12
  /// How many node numbers a worker reserves at a time.
  package var nodeChunk = 64
  /// The maximum number of nodes, which can be at most 2 to the power of 28.
  package var nodeLimit = 1 << Self.nodeBits
  /// The state count at which tree compression is first tuned on a sample, and the factor by which that count then
  /// grows.
  package var firstReshape = 1 << 14
  package var reshapeFactor = 8
  /// The total size of the states in a sample, in bits.
  package var sampleBits = 1 << 22
  /// New split points are adopted if they reduce the store to at most this fraction of its memory.
  package var reshapeGain = 0.9
  /// The time budget for tuning tree compression: a fraction of the running time, and a fixed allowance.
  package var reshapeShare = 0.1
  package var reshapeGrace = Duration.milliseconds(100)
  /// The state count at which the store first checks whether tree compression saves memory.
  package var firstReview = 1 << 15
  /// The store switches to uncompressed states if trees take more than `reviewRatio` times as much memory overall, and
  /// more than `reviewRatioOfNew` times as much for the states added since the last comparison.
  package var reviewRatio = 1.1
  package var reviewRatioOfNew = 0.85
  /// The number of states that a worker converts to a new form at a time.
  package var conversionBlock = 512

  // MARK: Disk

  /// The divisor that gives the frontier's share of memory in a search that can spill to disk. For example, 4 gives the
  /// frontier entries a quarter of the memory. The store gets the rest.
  package var itemShare = 4

  @usableFromInline
  package init() {}
}
