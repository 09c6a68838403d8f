package import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry
import Synchronization

/// Remembers what the steps of a system do to the parts of a state, so that each local step is computed once. All
/// workers share it, each through a `TableWorker`.
///
/// `Partition` divides a state into parts, and `PartNumbers` numbers their values. A *view* is what one predicate
/// reads, or one field of all identities. A *dimension* is the number of a part or the key of a view. The rows form a
/// decision tree over dimensions, which `RowFiller` fills on first use and `ce_find_successors` walks.
///
/// (Blom, van de Pol, Weber, "LTSmin: Distributed and Symbolic Reachability", 2010, caches transitions in this way.
/// There a static matrix says what each step reads; here each row is traced when it is filled.)
package final class TransitionTables {
  /// Atoms that some worker would like to have in one view.
  struct Wish: Hashable {
    /// Nil for a view that instances read.
    var predicate: Int?
    var atoms: Set<Int>
  }

  let code: TracedSystem
  let partition: Partition
  let numbers: PartNumbers
  let classes = ChangeClasses()
  let thresholds: TableThresholds
  /// The tables as the walk in C reads them.
  package let shared = UnsafeMutablePointer<ce_tables>.allocate(capacity: 1)
  /// By byte of a state, a bit for each dimension that it belongs to: the parts, and behind them the views.
  let dimensionsOfByte: UnsafeMutableBufferPointer<UInt64>
  /// By view, its atoms. The views of the predicates come first.
  private(set) var views: [Set<Int>]
  /// A bit for each property that reads so much that its answers are not remembered.
  private(set) var directPredicates: UInt64 = 0
  /// A bit for each part that had only one value when the rows were begun. All rows rely on that.
  private(set) var constantParts: UInt64 = 0
  private let elements: SplitList.Elements?
  private let writes: [Set<Int>]
  /// Whether successors outside the constraint get numbers, too. They have to if the constraint weighs parts against each other.
  private(set) var numbersAll = false
  private let wantsAllNumbered = Atomic(false)
  /// Changes whenever the workers have to forget what they know.
  private(set) var generation = 0
  private let wishes = Mutex(Set<Wish>())
  private let rows: PagedMemory
  private var index: PagedMemory
  private let usedWords = Atomic(0)
  private let rowCount = Atomic(0)
  /// The rows and shapes in the index.
  private let entryCount = Atomic(0)
  private var mostUsedWords = 0
  private var mostWords: Int
  private var clearedRows = 0
  private let workerCount: Int
  private let givesUp = Atomic(false)
  private let cause: Mutex<TableObstacle?> = Mutex(nil)
  package private(set) var workers: [TableWorker] = []

  private static let mostStateBytes = 1 << 13
  private static let leastIndexBytes = 1 << 17

  /// - Parameters:
  ///   - goals: The indices of the goals that have no witness yet.
  ///   - sample: States that are about to be explored.
  ///   - mostBytes: What the rows may take.
  package static func make(
    _ system: TransitionSystem, goals: [Int], sample: [[UInt64]], workers: Int, mostBytes: Int,
    _ thresholds: TableThresholds
  ) throws(TableObstacle) -> TransitionTables {
    guard system.layout.size <= mostStateBytes, (1...1024).contains(system.actions.count) else { throw .tooLarge }
    guard system.symmetry?.permutationCount ?? 1 <= Double(CE_MOST_IMAGES) else {
      throw TableObstacle("the symmetry has more than \(CE_MOST_IMAGES) permutations")
    }
    let code = try TracedSystem(system, goals: goals, isTracedByHand: thresholds.isTracedByHand)
    let writes = code.writes(in: sample)
    guard let tables = TransitionTables(code, [:], writes, workers: workers, mostBytes: mostBytes, thresholds) else {
      throw .tooLarge
    }
    return tables
  }

  /// New tables for ones that were given up: with the elements that these have met, or else without split lists. Nil if
  /// that would not help.
  package func replacement() -> TransitionTables? {
    guard let elements, !partition.splitLists.isEmpty else { return nil }
    let more = numbers.unknownElements.withLock { elements.merging($0) { $0.union($1) } }
    func tables(_ elements: SplitList.Elements?) -> TransitionTables? {
      TransitionTables(code, elements, writes, workers: workerCount, mostBytes: 8 * mostWords, thresholds)
    }
    return (more == elements ? nil : tables(more)) ?? tables(nil)
  }

  private init?(
    _ code: TracedSystem, _ elements: SplitList.Elements?, _ writes: [Set<Int>], workers: Int, mostBytes: Int,
    _ thresholds: TableThresholds
  ) {
    let system = code.system
    func groups(_ count: Int, of size: some BinaryInteger) -> Int { (count + Int(size) - 1) / Int(size) }
    guard let partition = Partition(system, elements, writes: writes),
      let counters = CounterSets(system.layout, partition),
      case let wantedViews = code.predicates.count + (partition.splitLists.isEmpty ? 2 : 4),
      case let viewCount = groups(wantedViews, of: CE_VIEW_GROUP) * Int(CE_VIEW_GROUP),
      partition.owners.count + viewCount < CE_MOST_DIMENSIONS,
      let numbers = try? PartNumbers(partition, system, counters, viewCount: viewCount, thresholds),
      let rows = PagedMemory.reserve(8 << CE_OFFSET_BITS)
    else { return nil }
    guard let index = PagedMemory(byteCount: Self.leastIndexBytes) else {
      rows.release()
      return nil
    }
    (self.code, self.partition, self.numbers, self.thresholds) = (code, partition, numbers, thresholds)
    (self.rows, self.index, mostWords, workerCount) = (rows, index, mostBytes / 8, workers)
    (views, self.elements, self.writes) = (code.predicates.map { _ in [] }, elements, writes)
    dimensionsOfByte = .copy(of: partition.labels.map { _ in 0 })
    shared.initialize(
      to: ce_tables(
        parts: numbers.parts, partCount: numbers.partCount, viewCount: viewCount, usedViewCount: 0,
        tallyCount: max(
          groups(code.predicates.count, of: CE_TALLIED_PREDICATES), groups(code.actions.count, of: CE_TALLIED_ACTIONS)),
        imageCount: numbers.imageCount, rankedPartCount: partition.owners.count(where: \.isIdentity),
        counterParts: counters.parts, leastCounters: counters.least, freshCounters: counters.fresh,
        askedPredicates: (1 << code.predicates.count - 1) & ~1, rows: rows.base.assumingMemoryBound(to: UInt64.self),
        index: nil, indexBits: 0))
    guard (try? grant([Wish(predicate: 0, atoms: partition.atoms(ofField: partition.totals))])) != nil else {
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
    shared.deallocate()
  }

  // MARK: What the search wants to know

  package var byteCount: Int {
    8 * max(mostUsedWords, usedWords.load(ordering: .relaxed)) + index.byteCount
      + numbers.byteCount.load(ordering: .relaxed) + classes.byteCount + workers.reduce(0) { $0 + $1.byteCount }
  }

  /// Rows that were ever filled.
  package var filledRows: Int { clearedRows + rowCount.load(ordering: .relaxed) }
  package var comparisonInterval: Int { thresholds.comparisonInterval }
  package var hasDirectPredicates: Bool { directPredicates != 0 }
  package var valueCount: Int { numbers.valueCount }

  /// Whether the tables can give no more successors. States can still be numbered, unless that `isExhausted`.
  package var isGivenUp: Bool {
    givesUp.load(ordering: .acquiring) || wideViews & ~(shared.pointee.askedPredicates) != 0 || isExhausted
  }
  /// Why the tables are given up.
  package var obstacle: TableObstacle { cause.withLock { $0 } ?? .noRoom }
  package var isExhausted: Bool { numbers.isExhausted.load(ordering: .acquiring) }

  /// Numbered states below 2 to this power are short enough to be keys of a store.
  package var directBits: Int { numbers.directBits }
  /// The bits of two groups of parts, fewer than 64 for each. They are known as soon as some numbered state is not that short.
  package var halves: UnsafePointer<(ce_numbers, ce_numbers)> { UnsafePointer(numbers.halves) }

  package var needsMaintenance: Bool {
    isFull || 5 * entryCount.load(ordering: .relaxed) > 2 * indexSlots || isGivenUp
  }

  private var indexSlots: Int { 1 << shared.pointee.indexBits }

  private var isFull: Bool {
    // The index takes at least five words an entry.
    usedWords.load(ordering: .relaxed) + 5 * entryCount.load(ordering: .relaxed) > min(mostWords, rows.byteCount / 9)
      || rowCount.load(ordering: .relaxed) > thresholds.mostRows
  }

  private var wideViews: UInt64 { numbers.wideViews.load(ordering: .acquiring) }

  /// Whether rows or answers can be wrong until the tables are maintained.
  var isOutdated: Bool {
    wideViews != 0 || constantParts.bits.contains { numbers.parts[$0].bits.count > 0 }
      || wantsAllNumbered.load(ordering: .relaxed) != numbersAll
  }

  // MARK: For the workers

  /// The limit on each worker's memo. All memos together take at most a quarter of the memory allowed for rows.
  var mostMemoSlots: Int { mostWords / 8 / workerCount }

  func giveUp(_ obstacle: TableObstacle = .tooLarge) {
    cause.withLock { $0 = $0 ?? obstacle }
    givesUp.store(true, ordering: .releasing)
  }

  func numberAllSuccessors() { wantsAllNumbered.store(true, ordering: .relaxed) }

  func add(_ wish: Wish) { wishes.withLock { _ = $0.insert(wish) } }

  /// The offset of unused words; nil if there are none. A level may go on for a while before it finds the tables full.
  func allocate(words: Int) -> Int? {
    guard usedWords.load(ordering: .relaxed) < 2 * mostWords + (1 << 16) else { return nil }
    let end = usedWords.add(words, ordering: .relaxed).newValue
    // The inner loop reads a little beyond the end of a row.
    return end + 64 < rows.byteCount / 8 ? end - words : nil
  }

  /// Lets others find a row or a shape, if there is room in the index.
  func publish(_ slot: ce_slot) {
    if entryCount.add(1, ordering: .relaxed).newValue <= indexSlots / 4 * 3 { ce_publish_row(shared, slot) }
  }

  func publish(row: UInt64, tag: UInt64) {
    if rowCount.add(1, ordering: .relaxed).newValue <= thresholds.mostRows { publish(ce_slot(tag: tag, row: row)) }
  }

  // MARK: While no worker is at work

  /// Grants the wishes, and makes room for more rows.
  ///
  /// - Parameter mostBytes: What the rows may take from now on.
  package func maintain(mostBytes: Int) {
    if thresholds.checksInvariants && !isGivenUp && !isOutdated {
      numbers.checkInvariants()
      RowCheck(tables: shared.pointee, usedWords: usedWords.load(ordering: .relaxed), code: code).checkIndex()
    }
    mostWords = mostBytes / 8
    let wishes = wishes.withLock { wishes in
      defer { wishes = [] }
      return wishes
    }
    do throws(OutOfMemory) {
      let (changesViews, wasOutdated) = (!wishes.isEmpty || wastefulPredicates != 0, isOutdated)
      if changesViews { try grant(wishes) }
      if changesViews || wasOutdated || isFull { return clear() }
      if needsMaintenance { try enlargeIndex() }
    } catch { giveUp(.noRoom) }
  }

  /// Forgets all rows, and gives their memory back.
  package func shrink() {
    rows.clear(0..<8 * min(rows.byteCount / 8, max(mostUsedWords, usedWords.load(ordering: .relaxed))))
    _ = index.replace(byteCount: Self.leastIndexBytes)
    clear()
    mostUsedWords = 0
    for worker in workers { worker.forgetAnswers(shrinking: true) }
  }

  /// Stops asking about all goals but these.
  package func keep(goals: [Int]) {
    for (number, predicate) in code.predicates.enumerated()
    where !predicate.isUsuallyTrue && !goals.contains(predicate.property ?? -1) {
      shared.pointee.askedPredicates &= ~(1 << number)
      directPredicates &= ~(1 << number)
      guard !views[number].isEmpty else { continue }
      views[number] = []
      try? numbers.define(view: number, atoms: [], keyBits: 0)
    }
  }

  /// The properties whose answers are too many, or are seldom used twice.
  private var wastefulPredicates: UInt64 {
    shared.pointee.askedPredicates.bits.reduce(wideViews & shared.pointee.askedPredicates) { all, predicate in
      let isWasteful = workers.contains { worker in
        let occasions = predicate < code.firstStepProperty ? worker.occasions.states : worker.occasions.steps
        return worker.filler.pointee.evaluations[predicate] > 1 << 13 + occasions / 2
      }
      return isWasteful ? all | 1 << predicate : all
    }
  }

  private func grant(_ wishes: Set<Wish>) throws(OutOfMemory) {
    let (before, first) = (views, code.predicates.count)
    var direct = wastefulPredicates
    for wish in wishes {
      if let predicate = wish.predicate {
        views[predicate].formUnion(wish.atoms)
        if wish.atoms.contains(where: { partition.atoms[$0].part < 0 }) { direct |= 1 << predicate }
      } else {
        let others = views[first...].filter { $0.isDisjoint(with: wish.atoms) }
        let joined = views[first...].filter { !$0.isDisjoint(with: wish.atoms) }.reduce(wish.atoms) { $0.union($1) }
        views = views[..<first] + others + [joined]
      }
    }
    guard direct & 1 == 0 else { return giveUp() }
    views = Array(views.prefix(numbers.viewCount))
    for predicate in direct.bits { views[predicate] = [] }
    directPredicates |= direct & shared.pointee.askedPredicates
    shared.pointee.askedPredicates &= ~direct
    shared.pointee.usedViewCount = views.count
    for view in 0..<max(views.count, before.count) where views.dropFirst(view).first != before.dropFirst(view).first {
      let isStep = (code.firstStepProperty..<first).contains(view)
      let bits =
        view == 0
        ? CE_CONSTRAINT_VIEW_BITS : isStep ? CE_STEP_VIEW_BITS : view < first ? CE_PREDICATE_SHIFT : CE_KEY_BITS
      try numbers.define(view: view, atoms: views.dropFirst(view).first ?? [], keyBits: Int(bits))
    }
    for (byte, label) in partition.labels.enumerated() where label != 0 && partition.atoms[Int(label) - 1].part >= 0 {
      dimensionsOfByte[byte] = views.indices.reduce(1 << partition.atoms[Int(label) - 1].part) {
        views[$1].contains(Int(label) - 1) ? $0 | 1 << (numbers.partCount + $1) : $0
      }
    }
    classes.reset(parts: views.map { $0.reduce(0) { $0 | 1 << partition.atoms[$1].part } })
    for worker in workers { worker.forgetAnswers() }
  }

  /// Leaves only the first edge, which has all instances of all actions.
  private func clear() {
    generation += 1
    numbersAll = wantsAllNumbered.load(ordering: .relaxed)
    entryCount.store(0, ordering: .relaxed)
    clearedRows += rowCount.exchange(0, ordering: .relaxed)
    mostUsedWords = max(mostUsedWords, usedWords.load(ordering: .relaxed))
    index.base.initializeMemory(as: UInt8.self, repeating: 0, count: index.byteCount)
    useIndex()
    constantParts = (0..<numbers.partCount).reduce(0) { $0 | (numbers.parts[$1].bits.count == 0 ? 1 << $1 : 0) }
    let (first, actionCount) = (Int(CE_FIRST_EDGE), code.actions.count)
    let edge = shared.pointee.rows + first
    (edge[0], edge[1], edge[2]) = ((first + 1).word, constantParts, actionCount.word)
    for action in 0..<actionCount { edge[3 + action] = Instances(action: action, first: 0, isOpen: true).word }
    usedWords.store((first + 3 + actionCount + 7) & -8, ordering: .relaxed)
  }

  private func enlargeIndex() throws(OutOfMemory) {
    var slots = indexSlots
    // Moving the entries takes time, so a small index grows fast.
    while slots < (slots < 1 << 17 ? 6 : 4) * entryCount.load(ordering: .relaxed) { slots *= 2 }
    guard let larger = PagedMemory(byteCount: slots * MemoryLayout<ce_slot>.size) else { throw OutOfMemory() }
    let (old, oldSlots) = (index, indexSlots)
    defer { old.release() }
    index = larger
    useIndex()
    ce_publish_rows(shared, old.base.assumingMemoryBound(to: ce_slot.self), oldSlots)
  }

  private func useIndex() {
    shared.pointee.index = index.base.assumingMemoryBound(to: ce_slot.self)
    shared.pointee.indexBits = (index.byteCount / MemoryLayout<ce_slot>.size).trailingZeroBitCount
  }
}

/// One instance of an action, or all from one ordinal on. The list of an edge has a word for the known dimensions,
/// a count, and then that many `Instances`.
struct Instances {
  let word: UInt64

  init(word: UInt64) { self.word = word }

  init(action: Int, first: Int, isOpen: Bool = false) { word = first.word | action.word << 32 | (isOpen ? 1 << 48 : 0) }

  var first: Int { Int(UInt32(truncatingIfNeeded: word)) }
  var action: Int { Int(UInt16(truncatingIfNeeded: word >> 32)) }
  var isOpen: Bool { word >> 48 != 0 }
}
