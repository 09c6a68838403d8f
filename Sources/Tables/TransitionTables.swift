package import CDistCheckEngine
import DistCheckCore
import DistCheckRuntime
import DistCheckSymmetry
import Synchronization

/// Remembers what the steps of a system do to the parts of a state, so that each local step is computed once. All workers share
/// it, each through a `TableWorker`.
///
/// `Partition` divides a state into parts, and `PartNumbers` numbers their values. A *view* is what one predicate reads, or one
/// field of all identities. A *dimension* is the number of a part or the key of a view. The rows form a decision tree over
/// dimensions, which `RowFiller` fills on first use and `ce_walk_tables` walks.
///
/// Tables are experimental: no test compares them with an independent search yet. A search has them only where the command runs
/// with `DISTCHECK_EXPERIMENTAL_TABLES=1`. The hidden options are `--tables auto|always|never` and `--table-rows N`.
///
/// (Blom, van de Pol, Weber, "LTSmin: Distributed and Symbolic Reachability", 2010, caches transitions in this way. There a
/// static matrix says what each step reads; here each row is traced when it is filled.)
package final class TransitionTables {
  /// A view that some worker would like to have, or to have widened by a field.
  struct Wish: Hashable {
    /// Nil for a view of this field alone.
    var predicate: Int?
    var field: Int
  }

  let code: TracedSystem
  let partition: Partition
  let numbers: PartNumbers
  let thresholds: TableThresholds
  /// What the inner loop reads.
  package let shared = UnsafeMutablePointer<ce_tables>.allocate(capacity: 1)
  /// By byte of a state, a bit for each dimension that it belongs to: the parts, and behind them the views.
  let dimensionsOfByte: UnsafeMutableBufferPointer<UInt64>
  /// By view, its fields. Those behind the views of the predicates have one each.
  private(set) var views: [Set<Int>]
  /// Changes whenever the workers have to forget what they know.
  private(set) var generation = 0
  private let wishes = Mutex(Set<Wish>())
  private let rows: PagedMemory
  private var index: PagedMemory
  private let usedWords = Atomic(0)
  private let rowCount = Atomic(0)
  private var mostUsedWords = 0
  private var mostWords: Int
  private var clearedRows = 0
  private let workerCount: Int
  private let givesUp = Atomic(false)
  package private(set) var workers: [TableWorker] = []

  private static let mostStateBytes = 1 << 13
  private static let mostPermutations = 24.0
  private static let leastSlots = 1 << 12

  /// Nil where the system cannot be traced, or is too large.
  ///
  /// - Parameters:
  ///   - goals: The indices of the goals that have no witness yet.
  ///   - mostBytes: What the rows may take.
  package init?(
    _ system: TransitionSystem, goals: [Int], workers: Int, mostBytes: Int, _ thresholds: TableThresholds
  ) {
    guard system.layout.size <= Self.mostStateBytes, system.actions.count <= 1024,
      system.symmetry?.permutationCount ?? 1 <= Self.mostPermutations, let code = TracedSystem(system, goals: goals),
      let partition = Partition(system), case let viewCount = (code.predicates.count + 5) / 4 * 4,
      partition.owners.count + viewCount <= 64,
      let numbers = try? PartNumbers(partition, system, viewCount: viewCount, thresholds),
      let rows = PagedMemory.reserve(8 << 32)
    else { return nil }
    guard let index = PagedMemory(byteCount: 4 * Self.leastSlots) else {
      rows.release()
      return nil
    }
    (self.code, self.partition, self.numbers, self.thresholds) = (code, partition, numbers, thresholds)
    (self.rows, self.index, mostWords, workerCount) = (rows, index, mostBytes / 8, workers)
    views = code.predicates.map { _ in [] }
    dimensionsOfByte = .copy(of: partition.labels.map { $0 == 0 ? 0 : 1 << partition.atoms[Int($0) - 1].part })
    shared.initialize(
      to: ce_tables(
        parts: numbers.parts, partCount: numbers.partCount, viewCount: viewCount, imageCount: numbers.imageCount,
        firstStepProperty: code.firstStepProperty, openPredicates: (1 << code.predicates.count - 1) & ~1,
        rows: rows.base.assumingMemoryBound(to: UInt64.self), index: nil, indexMask: 0))
    clear()
    self.workers = (0..<workers).compactMap { _ in TableWorker(self) }
    guard self.workers.count == workers else { return nil }
  }

  deinit {
    workers = []
    rows.release()
    index.release()
    dimensionsOfByte.deallocate()
    shared.deallocate()
  }

  // MARK: What the search wants to know

  package var byteCount: Int {
    8 * max(mostUsedWords, usedWords.load(ordering: .relaxed)) + index.byteCount + numbers.byteCount
      + workers.reduce(0) { $0 + $1.byteCount }
  }

  /// Rows that were ever filled.
  package var filledRows: Int { clearedRows + rowCount.load(ordering: .relaxed) }
  package var comparisonInterval: Int { thresholds.comparisonInterval }
  package var valueCount: Int { numbers.valueCount }

  /// Whether the tables can give no more successors. States can still be numbered, unless that `isExhausted`.
  package var isGivenUp: Bool {
    givesUp.load(ordering: .acquiring) || numbers.hasWideView.load(ordering: .acquiring) || isExhausted
  }
  package var isExhausted: Bool { numbers.isExhausted.load(ordering: .acquiring) }

  /// Numbered states below 2 to this power are short enough to be keys of a store.
  package var directBits: Int { numbers.directBits }
  /// The bits of two groups of parts, fewer than 64 for each. They are known as soon as some numbered state is not that short.
  package var halves: UnsafePointer<(ce_numbers, ce_numbers)> { UnsafePointer(numbers.halves) }

  package var needsMaintenance: Bool {
    isFull || 4 * rowCount.load(ordering: .relaxed) > shared.pointee.indexMask || isGivenUp
  }

  private var isFull: Bool {
    usedWords.load(ordering: .relaxed) > mostWords || rowCount.load(ordering: .relaxed) > thresholds.mostRows
  }

  // MARK: For the workers

  /// Of each worker. All together take at most a quarter of what the rows may take.
  var mostAnswerSlots: Int { mostWords / 8 / workerCount }

  func giveUp() { givesUp.store(true, ordering: .releasing) }

  func add(_ wish: Wish) { wishes.withLock { _ = $0.insert(wish) } }

  /// The offset of unused words; nil if there are none. A level may go on for a while before it finds the tables full.
  func allocate(words: Int) -> Int? {
    guard usedWords.load(ordering: .relaxed) < 2 * mostWords + (1 << 16) else { return nil }
    let end = usedWords.add(words, ordering: .relaxed).newValue
    // The inner loop reads a little beyond the end of a row.
    return end + 64 < rows.byteCount / 8 ? end - words : nil
  }

  /// Lets others find a row, if there is room in the index.
  ///
  /// - Returns: The row, or an equal one that another worker has published before.
  func publish(_ row: UInt32) -> UInt32 {
    let count = rowCount.add(1, ordering: .relaxed).newValue
    return count <= min(thresholds.mostRows, shared.pointee.indexMask / 4 * 3) ? ce_publish_row(shared, row) : row
  }

  // MARK: While no worker is at work

  /// Grants the wishes, and makes room for more rows.
  ///
  /// - Parameter mostBytes: What the rows may take from now on.
  package func maintain(mostBytes: Int) {
    mostWords = mostBytes / 8
    let wishes = wishes.withLock { wishes in
      defer { wishes = [] }
      return wishes
    }
    do throws(OutOfMemory) {
      if !wishes.isEmpty { try grant(wishes) }
      if !wishes.isEmpty || isFull { return clear() }
      if needsMaintenance { try enlargeIndex() }
    } catch { giveUp() }
  }

  /// Forgets all rows, and gives their memory back.
  package func shrink() {
    rows.clear(0..<8 * min(rows.byteCount / 8, max(mostUsedWords, usedWords.load(ordering: .relaxed))))
    _ = index.replace(byteCount: 4 * Self.leastSlots)
    clear()
    mostUsedWords = 0
    for worker in workers { worker.forgetAnswers(shrinking: true) }
  }

  /// Stops asking about all goals but these.
  package func keep(goals: [Int]) {
    let before = shared.pointee.openPredicates
    for (number, predicate) in code.predicates.enumerated() where !predicate.isUsuallyTrue {
      if !goals.contains(predicate.property ?? -1) { shared.pointee.openPredicates &= ~(1 << number) }
    }
    if shared.pointee.openPredicates != before { for worker in workers { worker.forgetAnswers() } }
  }

  private func grant(_ wishes: Set<Wish>) throws(OutOfMemory) {
    let before = views
    for wish in wishes.sorted(by: { $0.field < $1.field }) {
      if let predicate = wish.predicate {
        views[predicate].insert(wish.field)
      } else if views.count < numbers.viewCount {
        views.append([wish.field])
      }
    }
    for (view, fields) in views.enumerated() where view >= before.count || fields != before[view] {
      try numbers.define(view: view) { fields.contains($0.field) }
      for (byte, label) in partition.labels.enumerated() where label != 0 {
        if fields.contains(partition.atoms[Int(label) - 1].field) {
          dimensionsOfByte[byte] |= 1 << (numbers.partCount + view)
        }
      }
    }
    for worker in workers { worker.forgetAnswers() }
  }

  /// Leaves only the first edge, which has all instances of all actions and depends on the constants.
  private func clear() {
    generation += 1
    clearedRows += rowCount.exchange(0, ordering: .relaxed)
    mostUsedWords = max(mostUsedWords, usedWords.load(ordering: .relaxed))
    index.base.initializeMemory(as: UInt8.self, repeating: 0, count: index.byteCount)
    useIndex()
    let (words, actionCount) = (shared.pointee.rows!, code.actions.count)
    UnsafeMutableRawPointer(words + 1).storeBytes(
      of: ce_edge(dimension: UInt32(numbers.partCount - 1), instances: 2), as: ce_edge.self)
    (words[2], words[3]) = (0, UInt64(actionCount))
    for action in 0..<actionCount { words[4 + action] = Instances(action: action, first: 0, isOpen: true).word }
    usedWords.store(4 + actionCount, ordering: .relaxed)
  }

  private func enlargeIndex() throws(OutOfMemory) {
    var slots = index.byteCount / 4
    while slots < 6 * rowCount.load(ordering: .relaxed) { slots *= 2 }
    guard let larger = PagedMemory(byteCount: 4 * slots) else { throw OutOfMemory() }
    let old = index
    defer { old.release() }
    index = larger
    useIndex()
    let offsets = UnsafeBufferPointer(start: old.base.assumingMemoryBound(to: UInt32.self), count: old.byteCount / 4)
    for slot in offsets.indices {
      if slot + 64 < offsets.count { ce_prefetch(shared.pointee.rows + Int(offsets[slot + 64])) }
      if offsets[slot] != 0 { ce_publish_row(shared, offsets[slot]) }
    }
  }

  private func useIndex() {
    shared.pointee.index = index.base.assumingMemoryBound(to: UInt32.self)
    shared.pointee.indexMask = index.byteCount / 4 - 1
  }
}

/// One instance of an action, or all from one ordinal on. An edge lists the dimensions that are known, the number of these, and
/// then these.
struct Instances {
  let word: UInt64

  init(word: UInt64) { self.word = word }

  init(action: Int, first: Int, isOpen: Bool = false) { word = first.word | action.word << 32 | (isOpen ? 1 << 48 : 0) }

  var first: Int { Int(UInt32(truncatingIfNeeded: word)) }
  var action: Int { Int(UInt16(truncatingIfNeeded: word >> 32)) }
  var isOpen: Bool { word >> 48 != 0 }
}
