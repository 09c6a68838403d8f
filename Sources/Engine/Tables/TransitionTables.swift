package import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry
import Synchronization

/// The transition cache. It remembers what the steps of a system do to the parts of a state, so that each local step is
/// computed only once. All workers share the cache, each through a `TableWorker`.
///
/// `Partition` divides a state into parts, and `PartNumbers` numbers their values. A *projection* is what one predicate
/// reads, or one field of all identities. A *dimension* is the number of a part or the key of a projection. The rows
/// form a decision tree over dimensions, which `RowFiller` fills on first use and `ce_find_successors` descends.
///
/// LTSmin caches transitions in the same way (Blom, van de Pol, Weber, "LTSmin: Distributed and Symbolic Reachability",
/// 2010). It uses a static matrix of what each step reads, whereas here each row is traced when it is filled.
package final class TransitionTables {
  /// A change to the tables that a worker requests, to be made at the next maintenance.
  enum ChangeRequest: Hashable {
    /// A predicate has read these atoms (groups of bytes), so they must be added to its projection.
    case predicate(Int, reads: Set<Int>)
    /// Action instances read these atoms (groups of bytes) together, so they should form one projection.
    case instancesRead(Set<Int>)
    case untraced(function: Int)
  }

  let code: TracedSystem
  let partition: Partition
  let numbers: PartNumbers
  let classes = ChangeClasses()
  let thresholds: TableThresholds
  package let shared = UnsafeMutablePointer<ce_tables>.allocate(capacity: 1)
  /// For each byte of a state, a bit for each dimension that includes the byte: first the parts, then the projections.
  let dimensionsOfByte: UnsafeMutableBufferPointer<UInt64>
  /// The atoms of each projection. The projections of the predicates come first.
  private(set) var projections: [Set<Int>]
  /// A bit for each property that reads so much of the state that its results are not cached.
  private(set) var directPredicates: UInt64 = 0
  private var directCode: DirectCode
  /// A bit for each part that had only one value when the rows were last cleared. All rows assume that value.
  private(set) var constantParts: UInt64 = 0
  private let elements: SplitList.Elements?
  private let writes: [Set<Int>]
  /// Whether successors outside the constraint get numbers too. Rows need these numbers if a step leaves the constraint
  /// from only some of its source states.
  private(set) var numbersAll = false
  private let wantsAllNumbered = Atomic(false)
  private(set) var generation = 0
  private let changeRequests = Mutex(Set<ChangeRequest>())
  private let rows: PagedMemory
  private var index: PagedMemory
  private let usedWords = Atomic(0)
  /// The number of rows. It is counted only if `maxRows` sets a limit.
  private let rowCount = Atomic(0)
  /// The number of rows and patterns in the index, plus the slots that workers have reserved.
  private let entryCount = Atomic(0)
  private var maxUsedWords = 0
  private var maxWords: Int
  private let workerCount: Int
  private let givesUp = Atomic(false)
  private let cause: Mutex<TableObstacle?> = Mutex(nil)
  package private(set) var workers: [TableWorker] = []

  private static let maxStateBytes = 1 << 13
  private static let leastIndexBytes = 1 << 17

  /// - Parameters:
  ///   - goals: The indices of the goals that have no witness yet.
  ///   - sample: States that are about to be explored.
  ///   - maxBytes: The memory that the rows may take.
  package static func make(
    _ system: TransitionSystem, goals: [Int], sample: [[UInt64]], workers: Int, maxBytes: Int,
    _ thresholds: TableThresholds
  ) throws(TableObstacle) -> TransitionTables {
    guard system.layout.size <= maxStateBytes, (1...1024).contains(system.actions.count) else { throw .tooLarge }
    guard system.symmetry?.permutationCount ?? 1 <= Double(CE_MOST_IMAGES) else {
      throw TableObstacle("the symmetry has more than \(CE_MOST_IMAGES) permutations")
    }

    let code = try TracedSystem(system, goals: goals, isTracedByHand: thresholds.isTracedByHand)
    let writes = code.writes(in: sample)
    let direct = DirectCode(wasteful: Set(code.actions.indices.filter { ($0 + 1) % thresholds.directInterval == 0 }))
    guard let tables = TransitionTables(code, direct, [:], writes, workers: workers, maxBytes: maxBytes, thresholds)
    else {
      throw .tooLarge
    }
    return tables
  }

  /// Creates a new cache after this one has been abandoned. The new cache either counts the list elements that were
  /// discovered in the meantime, or splits no lists. Returns nil if this cache has no split list.
  package func replacement() -> TransitionTables? {
    guard let elements, !partition.splitLists.isEmpty else { return nil }
    let more = numbers.unknownElements.withLock { elements.merging($0) { $0.union($1) } }
    func tables(_ elements: SplitList.Elements?) -> TransitionTables? {
      TransitionTables(code, directCode, elements, writes, workers: workerCount, maxBytes: 8 * maxWords, thresholds)
    }
    return (more == elements ? nil : tables(more)) ?? tables(nil)
  }

  private init?(
    _ code: TracedSystem, _ directCode: DirectCode, _ elements: SplitList.Elements?, _ writes: [Set<Int>], workers: Int,
    maxBytes: Int,
    _ thresholds: TableThresholds
  ) {
    let system = code.system
    func groups(_ count: Int, of size: some BinaryInteger) -> Int { (count + Int(size) - 1) / Int(size) }
    guard let partition = Partition(system, elements, writes: writes),
      let counters = CounterSets(system.layout, partition),
      case let wantedProjections = code.predicates.count + (partition.splitLists.isEmpty ? 2 : 4),
      case let projectionCount = groups(wantedProjections, of: CE_PROJECTION_GROUP) * Int(CE_PROJECTION_GROUP),
      partition.owners.count + projectionCount < CE_MOST_DIMENSIONS,
      let numbers = try? PartNumbers(partition, system, counters, projectionCount: projectionCount, thresholds),
      let rows = PagedMemory.reserve(8 << CE_OFFSET_BITS)
    else { return nil }
    guard let index = PagedMemory(byteCount: Self.leastIndexBytes) else {
      rows.release()
      return nil
    }

    self.code = code
    self.partition = partition
    self.numbers = numbers
    self.thresholds = thresholds
    self.rows = rows
    self.index = index
    maxWords = maxBytes / 8
    workerCount = workers
    projections = code.predicates.map { _ in [] }
    self.elements = elements
    self.writes = writes
    self.directCode = directCode
    dimensionsOfByte = .copy(of: partition.taints.map { _ in 0 })

    shared.initialize(
      to: ce_tables(
        parts: numbers.parts, partCount: numbers.partCount, projectionCount: projectionCount, usedProjectionCount: 0,
        tallyCount: max(
          groups(code.predicates.count, of: CE_TALLIED_PREDICATES), groups(code.actions.count, of: CE_TALLIED_ACTIONS)),
        imageCount: numbers.imageCount, rankedPartCount: partition.owners.count(where: \.isIdentity),
        counterParts: counters.parts, leastCounters: counters.least, freshCounters: counters.fresh,
        askedPredicates: (1 << code.predicates.count - 1) & ~1, rows: rows.base.assumingMemoryBound(to: UInt64.self),
        index: nil, indexBits: 0, hasDirectActions: false,
        sharedAnswers: workers > 1 ? .allocate(capacity: 1 << CE_SHARED_ANSWER_BITS) : nil))

    guard (try? grant([.predicate(0, reads: partition.atoms(ofField: partition.totals))])) != nil else {
      return nil
    }
    clear()
    self.workers = (0..<workers).compactMap { _ in TableWorker(self) }
    guard self.workers.count == workers else { return nil }
  }

  deinit {
    workers = []
    rows.release()
    index.release()
    dimensionsOfByte.deallocate()
    shared.pointee.sharedAnswers?.deallocate()
    shared.deallocate()
  }

  // MARK: For the search

  package var byteCount: Int {
    8 * max(maxUsedWords, usedWords.load(ordering: .relaxed)) + index.byteCount
      + numbers.byteCount.load(ordering: .relaxed) + classes.byteCount + workers.reduce(0) { $0 + $1.byteCount }
      + sharedAnswerBytes
  }

  private var sharedAnswerBytes: Int { workerCount > 1 ? 8 << CE_SHARED_ANSWER_BITS : 0 }

  /// The count includes rows that have since been cleared.
  package var filledRows: Int { workers.reduce(0) { $0 + $1.filler.pointee.filledRows } }
  package var comparisonInterval: Int { thresholds.comparisonInterval }
  package var hasDirectPredicates: Bool { directPredicates != 0 }
  package var directNames: [String] { directCode.names(in: code) }
  package var valueCount: Int { numbers.valueCount }

  /// Whether the tables can no longer produce successors. States can still be numbered, unless the numbers have run
  /// out.
  package var isGivenUp: Bool {
    givesUp.load(ordering: .acquiring) || wideProjections & ~(shared.pointee.askedPredicates) != 0 || isExhausted
  }
  package var obstacle: TableObstacle { cause.withLock { $0 } ?? .noRoom }
  package var isExhausted: Bool { numbers.isExhausted.load(ordering: .acquiring) }

  package var directBits: Int { numbers.directBits }
  /// Two masks that split a numbered state into halves of fewer than 64 bits each. They are chosen once a numbered
  /// state exceeds `directBits`.
  package var halves: UnsafePointer<(ce_numbers, ce_numbers)> { UnsafePointer(numbers.halves) }

  package var needsMaintenance: Bool {
    isFull || 5 * entryCount.load(ordering: .relaxed) > 2 * indexSlots || isGivenUp
  }

  private var indexSlots: Int { 1 << shared.pointee.indexBits }

  private var isFull: Bool {
    // The index takes at least five words per entry.
    usedWords.load(ordering: .relaxed) + 5 * entryCount.load(ordering: .relaxed) > min(maxWords, rows.byteCount / 9)
      || rowCount.load(ordering: .relaxed) > thresholds.maxRows
  }

  private var wideProjections: UInt64 { numbers.wideProjections.load(ordering: .acquiring) }

  /// Whether cached steps or predicate results may be wrong until `maintain` is called.
  var isOutdated: Bool {
    wideProjections != 0 || constantParts.bits.contains { numbers.parts[$0].bits.count > 0 }
      || wantsAllNumbered.load(ordering: .relaxed) != numbersAll
  }

  // MARK: For the workers

  /// The limit on each worker's memo. All memos together take at most a quarter of the memory allowed for rows.
  var maxMemoSlots: Int { maxWords / 8 / workerCount }

  func giveUp(_ obstacle: TableObstacle = .tooLarge) {
    cause.withLock { $0 = $0 ?? obstacle }
    givesUp.store(true, ordering: .releasing)
  }

  func numberAllSuccessors() { wantsAllNumbered.store(true, ordering: .relaxed) }

  func add(_ changeRequest: ChangeRequest) { changeRequests.withLock { _ = $0.insert(changeRequest) } }

  /// Allocates words and returns their offset, or nil if none are left. Allocation may exceed the limit, because a
  /// level can continue for a while before it notices that the tables are full.
  func allocate(words: Int) -> Int? {
    guard usedWords.load(ordering: .relaxed) < 2 * maxWords + (1 << 16) else { return nil }
    let end = usedWords.add(words, ordering: .relaxed).newValue
    // The inner loop reads a little beyond the end of a row.
    return end + 64 < rows.byteCount / 8 ? end - words : nil
  }

  /// Reserves several slots of the index at once, so that workers seldom write to its counter. Returns the number
  /// reserved.
  func reserveEntries() -> Int {
    let count = min(32, max(1, indexSlots / 16 / workerCount))
    return entryCount.add(count, ordering: .relaxed).newValue <= indexSlots / 4 * 3 ? count : 0
  }

  func admitsRow() -> Bool {
    thresholds.maxRows == .max || rowCount.add(1, ordering: .relaxed).newValue <= thresholds.maxRows
  }

  // MARK: Called while all workers are idle

  /// - Parameter maxBytes: The memory that the rows may take from now on.
  package func maintain(maxBytes: Int, _ pool: WorkerPool) {
    if thresholds.checksInvariants && !isGivenUp && !isOutdated {
      numbers.checkInvariants()
      RowCheck(tables: shared.pointee, usedWords: usedWords.load(ordering: .relaxed), code: code).checkIndex()
    }

    maxWords = maxBytes / 8
    let changeRequests = changeRequests.withLock { changeRequests in
      defer { changeRequests = [] }
      return changeRequests
    }

    do throws(OutOfMemory) {
      let changesProjections = !changeRequests.isEmpty || wastefulPredicates != 0
      let wasOutdated = isOutdated
      if changesProjections { try grant(changeRequests) }
      if changesProjections || wasOutdated || isFull { return clear() }
      if needsMaintenance { try enlargeIndex(pool) }
    } catch { giveUp(.noRoom) }
  }

  /// Stops caching the actions that cause nearly all cache misses. Returns false if there are no such actions.
  package func dropWastefulActions() -> Bool {
    let traces = code.actions.indices.map { action in workers.reduce(0) { $0 + $1.filler.pointee.traceCounts[action] } }
    let wasteful = DirectCode.wastefulActions(traces: traces, sources: workers.reduce(0) { $0 + $1.sourceCount })
    let leavesSome = !wasteful.union(directCode.untraceable).isSuperset(of: code.actions.indices)
    guard !wasteful.isEmpty, leavesSome, directCode.wasteful.isEmpty, !isGivenUp else { return false }
    directCode.wasteful = wasteful
    clear()
    return true
  }

  package func shrink() {
    rows.clear(0..<8 * min(rows.byteCount / 8, max(maxUsedWords, usedWords.load(ordering: .relaxed))))
    _ = index.replace(byteCount: Self.leastIndexBytes)
    clear()
    maxUsedWords = 0
    for worker in workers { worker.forgetAnswers(shrinking: true) }
  }

  package func keep(goals: [Int]) {
    for (number, predicate) in code.predicates.enumerated()
    where !predicate.isUsuallyTrue && !goals.contains(predicate.property ?? -1) {
      shared.pointee.askedPredicates &= ~(1 << number)
      directPredicates &= ~(1 << number)
      guard !projections[number].isEmpty else { continue }
      projections[number] = []
      try? numbers.define(projection: number, atoms: [], keyBits: 0)
    }
  }

  /// A bit for each property that has too many distinct answers, or whose cached answers are seldom reused.
  private var wastefulPredicates: UInt64 {
    shared.pointee.askedPredicates.bits.reduce(wideProjections & shared.pointee.askedPredicates) { all, predicate in
      let isWasteful = workers.contains { worker in
        let occasions = predicate < code.firstStepProperty ? worker.occasions.states : worker.occasions.steps
        return worker.filler.pointee.evaluations[predicate] > 1 << 13 + occasions / 2
      }
      return isWasteful ? all | 1 << predicate : all
    }
  }

  private func grant(_ changeRequests: Set<ChangeRequest>) throws(OutOfMemory) {
    let before = projections
    let first = code.predicates.count
    var direct = wastefulPredicates
    for changeRequest in changeRequests {
      switch changeRequest {
      case .predicate(let predicate, let atoms):
        projections[predicate].formUnion(atoms)
        if atoms.contains(where: { partition.atoms[$0].part < 0 }) { direct |= 1 << predicate }
      case .instancesRead(let atoms):
        let others = projections[first...].filter { $0.isDisjoint(with: atoms) }
        let joined = projections[first...].filter { !$0.isDisjoint(with: atoms) }.reduce(atoms) { $0.union($1) }
        projections = projections[..<first] + others + [joined]
      case .untraced(let function): directCode.untraceable.insert(function)
      }
    }

    if let obstacle = directCode.obstacle(in: code) { return giveUp(obstacle) }
    for predicate in 0..<first where directCode.contains(code.actions.count + predicate) { direct |= 1 << predicate }
    guard direct & 1 == 0 else { return giveUp() }
    projections = Array(projections.prefix(numbers.projectionCount))
    for predicate in direct.bits { projections[predicate] = [] }
    directPredicates |= direct & shared.pointee.askedPredicates
    shared.pointee.askedPredicates &= ~direct
    shared.pointee.usedProjectionCount = projections.count

    for projection in 0..<max(projections.count, before.count)
    where projections.dropFirst(projection).first != before.dropFirst(projection).first {
      let isStep = (code.firstStepProperty..<first).contains(projection)
      let bits =
        projection == 0
        ? CE_CONSTRAINT_PROJECTION_BITS
        : isStep ? CE_STEP_PROJECTION_BITS : projection < first ? CE_PREDICATE_SHIFT : CE_KEY_BITS
      try numbers.define(
        projection: projection, atoms: projections.dropFirst(projection).first ?? [], keyBits: Int(bits))
    }

    for (byte, taint) in partition.taints.enumerated() where taint != 0 && partition.atoms[Int(taint) - 1].part >= 0 {
      dimensionsOfByte[byte] = projections.indices.reduce(1 << partition.atoms[Int(taint) - 1].part) {
        projections[$1].contains(Int(taint) - 1) ? $0 | 1 << (numbers.partCount + $1) : $0
      }
    }

    classes.reset(parts: projections.map { $0.reduce(0) { $0 | 1 << partition.atoms[$1].part } })
    shared.pointee.sharedAnswers?.update(repeating: 0, count: 1 << CE_SHARED_ANSWER_BITS)
    for worker in workers { worker.forgetAnswers() }
  }

  /// Removes all cached rows. Only the two root edges remain: one for the cached actions, and one for those that bypass
  /// the cache.
  private func clear() {
    generation += 1
    numbersAll = wantsAllNumbered.load(ordering: .relaxed)
    entryCount.store(0, ordering: .relaxed)
    rowCount.store(0, ordering: .relaxed)
    maxUsedWords = max(maxUsedWords, usedWords.load(ordering: .relaxed))
    index.base.initializeMemory(as: UInt8.self, repeating: 0, count: index.byteCount)
    useIndex()

    constantParts = (0..<numbers.partCount).reduce(0) { $0 | (numbers.parts[$1].bits.count == 0 ? 1 << $1 : 0) }
    var end = Int(CE_FIRST_EDGE) + 1
    for edge in [Int(CE_FIRST_EDGE), Int(CE_DIRECT_EDGE)] {
      shared.pointee.connect(edge: edge, toInstancesAt: end)
      let list = shared.pointee.instances(ofEdge: edge)
      list.begin(known: constantParts)
      for action in code.actions.indices where directCode.contains(action) == (edge == CE_DIRECT_EDGE) {
        list.append(Instances(action: action, first: 0, isOpen: true))
      }
      end += list.wordCount
    }

    shared.pointee.hasDirectActions = code.actions.indices.contains(where: directCode.contains)
    usedWords.store((end + 7) & -8, ordering: .relaxed)
    for worker in workers { worker.forgetCounts() }
  }

  private func enlargeIndex(_ pool: WorkerPool) throws(OutOfMemory) {
    var slots = indexSlots
    // Rehashing takes time, so a small index grows by a larger factor.
    while slots < (slots < 1 << 17 ? 6 : 4) * entryCount.load(ordering: .relaxed) { slots *= 2 }
    guard let larger = PagedMemory(byteCount: slots * MemoryLayout<ce_slot>.size) else { throw OutOfMemory() }

    let old = index
    let oldSlots = indexSlots
    defer { old.release() }
    index = larger
    useIndex()
    pool.forEachRange(of: oldSlots, by: 1 << 11) { _, range in
      ce_publish_rows(shared, old.base.assumingMemoryBound(to: ce_slot.self) + range.lowerBound, range.count)
      return true
    }
  }

  private func useIndex() {
    shared.pointee.index = index.base.assumingMemoryBound(to: ce_slot.self)
    shared.pointee.indexBits = (index.byteCount / MemoryLayout<ce_slot>.size).trailingZeroBitCount
  }
}
