import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// A store that keeps only a 56-bit key and the depth of each state, in four or eight bytes of a `KeyTable`. The state
/// can be restored from its key.
///
/// A packed state of at most 56 bits is its own key. A larger state becomes a tree: a `NodeTable` numbers its parts,
/// then numbers pairs of those numbers, and so on until two numbers are left, which form the key (Laarman, van de Pol,
/// Weber: "Parallel Recursive State Compression for Free", 2011). States share most of their nodes, so there are few
/// nodes. A successor differs from its source in a few leaves, and only the nodes above those are looked up again.
/// `rebuild` chooses new split points as the store grows.
///
/// While a search uses a cache, that cache's numbers take the place of the trees; see `KeyEncoding`.
///
/// The table grows by a third when it is four fifths full. Slots are ordered by hash, so the larger table is filled in
/// the order of the smaller one, whose pages are released along the way. Both together never take much more memory than
/// the larger one alone.
///
/// Insertion and lookup take O(1) expected time. A state takes 5 to 6.7 or 10 to 13.4 bytes, and a node 16 to 24.
struct CompactStore: NumberedStore, RestorableStore {
  /// The largest state size, in bits, that can be used directly as a key.
  static let directBits: Int = SearchOptions.Storage.compactKeyBits

  let width: Int
  let bits: Int
  let workers: Int
  let thresholds: StorageThresholds
  let shared: UnsafeMutablePointer<Shared>

  struct Shared {
    var table: KeyTable
    /// The old table, if resizing was interrupted. It holds the states that were not moved.
    var unmoved: KeyTable?
    var claims = Claims()
    var shape: TreeShape
    var nodes: NodeTable?
    var choice: TreeChoice
    /// Nil if the store never switches to uncompressed states.
    var review: TreeReview?
    /// Only plain keys use `shape`. `PartKeys` use `nodes` too.
    var encoding: KeyEncoding = .plain
    /// The largest number of table slots that a worker has reserved at once.
    var largestClaim = SuccessorBlock.capacity
  }

  /// - Parameters:
  ///   - width: The number of words in a packed state.
  ///   - bits: The number of significant bits in a packed state.
  ///   - isReviewed: Whether to find out if uncompressed states would take less memory than trees.
  init(
    width: Int, bits: Int, workers: Int, isReviewed: Bool = false,
    _ thresholds: StorageThresholds = StorageThresholds()
  ) throws(OutOfMemory) {
    self.width = width
    self.bits = bits
    self.workers = workers
    self.thresholds = thresholds
    let isDirect = bits <= Self.directBits
    let shape = isDirect ? TreeShape(directWidth: width) : TreeShape(width: width, bits: bits)
    let nodes = isDirect ? nil : try Self.nodes(for: shape, workers: workers, thresholds)
    let slots = max(thresholds.tableSlots, 4 * workers * SuccessorBlock.capacity)
    let table = try KeyTable(KeyTable.Size(keyBits: min(bits, Self.directBits), slots: slots), thresholds)
    shared = .filled(
      with: Shared(
        table: table, shape: shape, nodes: nodes, choice: TreeChoice(thresholds),
        review: isReviewed && !isDirect ? TreeReview(thresholds) : nil))
  }

  static func nodes(
    for shape: TreeShape, workers: Int, _ thresholds: StorageThresholds
  ) throws(OutOfMemory) -> NodeTable {
    try NodeTable(workers: workers, room: SuccessorBlock.capacity * shape.nodeCount, thresholds)
  }

  func deallocate() {
    shared.pointee.table.release()
    shared.pointee.unmoved?.release()
    shared.pointee.nodes?.deallocate()
    shared.pointee.shape.deallocate()
    shared.deinitialize(count: 1).deallocate()
  }

  var encoding: KeyEncoding { shared.pointee.encoding }
  var frontierEntryWords: Int { 1 }
  var keepsFrontiers: Bool { false }
  var memoWidth: Int { bits <= Self.directBits ? 0 : TreeShape.nodeLimit(width: width) }
  var byteCount: Int { shared.pointee.table.byteCount + (shared.pointee.nodes?.byteCount ?? 0) + tableBytes }
  private var tableBytes: Int { encoding.byteCount }
  private var nodesPerState: Int { encoding.isPlain ? shared.pointee.shape.nodeCount : PartKeys.nodeCount }

  func probe(worker: Int) -> CompactProbe {
    CompactProbe(
      shape: shared.pointee.shape, nodes: shared.pointee.nodes?.probe(worker: worker), table: shared.pointee.table,
      memoWidth: memoWidth, encoding: encoding, worker: worker)
  }

  func checkInvariants(states: Int, frontier: [FrontierRun]) {
    assert(shared.pointee.claims.count == states, "a worker did not release its unused table reservation")
    assert(states <= table.size.capacity, "the state table exceeds its capacity")
    for run in frontier {
      let label = probe(worker: 0).find(key: run.entries[0], run.entries)
      assert(label == DepthLabel.label(depth: run.depth), "a frontier state is stored with the wrong depth")
    }
  }

  // MARK: Growth

  func claim(_ states: Int) -> Bool {
    // Refuse the claim if a cache cannot encode any more values, because some states may then have no key.
    if encoding.isExhausted { return false }
    guard shared.pointee.claims.claim(states, limit: table.size.capacity) else { return false }
    if shared.pointee.nodes?.claim(states * nodesPerState) ?? true { return true }
    shared.pointee.claims.giveBack(states)
    return false
  }

  func settle(_ claimed: Int, inserted: Int, worker: Int) {
    shared.pointee.claims.giveBack(claimed - inserted)
    shared.pointee.nodes?.settle(claimed * nodesPerState, worker: worker)
  }

  func grow(frontierRuns: [FrontierRun], _ work: StoreWork) throws(OutOfMemory) {
    guard !encoding.isExhausted else { throw OutOfMemory() }
    let stripe = thresholds.stripeSlots
    let maxBytes = work.maxBytes - tableBytes
    try shared.pointee.nodes?.grow(
      claim: shared.pointee.largestClaim * nodesPerState, maxBytes: maxBytes - table.byteCount, stripe: stripe, work)

    let wanted = shared.pointee.claims.count + workers * shared.pointee.largestClaim
    let old = table
    guard wanted > old.size.capacity else { return }
    // With a cache, moving entries takes a large share of the search time. So the hash table grows in
    // larger steps while memory is plentiful.
    let isAmple = !encoding.isPlain && old.byteCount < maxBytes / 16
    let room =
      if !isAmple {
        0
      } else if old.byteCount < 8 << 20 {
        wanted
      } else {
        wanted / 2
      }
    // If the preferred size exceeds the memory limit, grow only as far as the limit allows.
    let size = old.size.holding(wanted + room).limited(
      toBytes: maxBytes - (nodes?.byteCount ?? 0), slots: thresholds.mostTableSlots)
    guard size.capacity >= wanted else { throw OutOfMemory() }

    let larger = try KeyTable(size, thresholds)
    shared.pointee.table = larger
    // Clear the moved entries, so that no state is in both tables if resizing is interrupted.
    let isDone = work.pool.forEachRange(of: old.count, by: stripe) { worker, range in
      larger.enter(range, of: old)
      old.clear(range)
      return worker > 0 || !work.shouldAbort()
    }
    guard isDone else {
      shared.pointee.unmoved = old
      throw OutOfMemory()
    }
    old.release()
  }

  // MARK: States

  func forEachState(label: UInt64, part: Int, of parts: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    let probe = probe(worker: part)
    for table in [shared.pointee.table, shared.pointee.unmoved].compactMap({ $0 }) {
      let slots: Range<Int> = table.count * part / parts..<table.count * (part + 1) / parts
      probe.forEachState(table.entries(in: slots)) { entry, packed in
        if entry &>> 56 == label { body(packed()) }
      }
    }
  }

  // MARK: Numbers

  /// This store numbers states by their table slots.
  var numberLimit: Int { table.count }

  func forEachNumber(frontierRuns: [FrontierRun], slice: Int, of slices: Int, _ body: (Int) -> Bool) {
    let table = table
    let slots = table.count * slice / slices..<table.count * (slice + 1) / slices
    for slot in slots where !table.isFree(slot) {
      if !body(slot) { return }
    }
  }

  // MARK: Checkpoints

  var shapeSplitPoints: [Int] { shared.pointee.shape.splitPoints }
  var nodes: NodeTable? { shared.pointee.nodes }
  var table: KeyTable { shared.pointee.table }
  var entryCount: Int { table.entries.count { _ in true } }

  /// This store must be empty.
  func adopt(splitPoints: [Int]) throws(OutOfMemory) {
    if splitPoints == shapeSplitPoints { return }
    let shape = TreeShape(width: width, bits: bits, splitPoints: splitPoints)
    let nodes = try Self.nodes(for: shape, workers: workers, thresholds)
    shared.pointee.nodes?.deallocate()
    shared.pointee.shape.deallocate()
    shared.pointee.nodes = nodes
    shared.pointee.shape = shape
  }

  /// The store must be empty.
  func adopt(_ cache: StepCache) {
    shared.pointee.nodes?.deallocate()
    shared.pointee.nodes = nil
    shared.pointee.encoding = .contents(cache)
  }

  /// The store must be empty.
  func reserve(_ states: Int) throws(OutOfMemory) {
    let larger = try KeyTable(table.size.holding(states + workers * SuccessorBlock.capacity), thresholds)
    table.release()
    shared.pointee.table = larger
    shared.pointee.claims = Claims(states)
    shared.pointee.choice.skip(to: states)
  }
}
