internal import CDistCheckEngine
import DistCheckRuntime

/// Gathers the outcomes, steps and edges of a row, and writes the row in the layout that `tables.h` describes. Each
/// thread has its own builder.
struct RowBuilder {
  /// The maximum number of outcomes in a cache row. The same limit applies to the action instances that it defers to
  /// child rows.
  static var capacity: Int { Int(CE_MOST_OUTCOMES) }
  /// The number of words that a worker reserves from the tables at a time.
  private static var chunk: Int { 1024 }
  /// The maximum number of words for a row's outcomes and their predicate lookups (`ce_question`).
  private static var maxWords: Int { 8 * capacity }

  /// For each projection, the change that the next outcome to be added makes to the projection's key.
  let questions = UnsafeMutablePointer<ce_question>.allocate(capacity: Int(CE_MOST_DIMENSIONS))
  private(set) var isUnfit = false
  private var header = ce_pattern()
  private let outcomes = UnsafeMutablePointer<UInt64>.allocate(capacity: maxWords)
  private let steps = UnsafeMutablePointer<ce_step>.allocate(capacity: capacity)
  private let deferred = UnsafeMutablePointer<(instances: Instances, dimension: Int)>.allocate(capacity: capacity)
  private var outcomeWords = 0
  private var deferredCount = 0
  /// A bit mask of the dimensions on which the row's outgoing edges branch.
  private var edges: UInt64 = 0
  /// A bit mask of the dimensions whose values are fixed by the path from the root of the decision tree to this row.
  private var known: UInt64 = 0
  /// The row's `RowPattern` as it is being built, without the tallies. `lists` has the offset of each edge's instances
  /// in it.
  private let pattern = UnsafeMutablePointer<UInt64>.allocate(capacity: maxWords + 2 * capacity)
  private let lists = UnsafeMutablePointer<Int>.allocate(capacity: Int(CE_MOST_DIMENSIONS))
  private var free = (patterns: 0..<0, bodies: 0..<0, entries: 0)
  /// The memory for the rows of actions that bypass the cache. It is reused for each batch of states.
  private var directMemory: Range<Int> = 0..<0

  func deallocate() {
    questions.deallocate()
    outcomes.deallocate()
    steps.deallocate()
    deferred.deallocate()
    pattern.deallocate()
    lists.deallocate()
  }

  /// Drops the reserved words and slots, after the tables were cleared.
  mutating func forgetMemory() {
    free = (0..<0, 0..<0, 0)
    directMemory = 0..<0
  }

  mutating func begin(known: UInt64) {
    self.known = known
    header = ce_pattern()
    outcomeWords = 0
    deferredCount = 0
    edges = 0
    isUnfit = false
  }

  mutating func discard() { isUnfit = true }

  mutating func add(_ instances: Instances, toEdge dimension: Int) {
    assert(dimension >= 0 && dimension < Int(CE_MOST_DIMENSIONS))

    // A path in the decision tree must not branch on the same dimension twice, or a lookup would never end.
    guard deferredCount < Self.capacity, known &>> dimension.word & 1 == 0 else { return isUnfit = true }
    deferred[deferredCount] = (instances, dimension)
    deferredCount &+= 1
    edges |= 1 &<< dimension.word
  }

  /// - Parameters:
  ///   - change: Nil for an outcome that leads outside the constraint.
  ///   - projections: A bit for each valid entry of `questions`. The outcome changes no other key.
  mutating func add(
    _ action: Int, _ ordinal: Int, reservoir: Int, change: ce_numbers?, projections: UInt64, firstStepProperty: Int
  ) {
    guard header.outcomeCount < Self.capacity, outcomeWords &+ 2 * Int(CE_MOST_DIMENSIONS) < Self.maxWords else {
      return isUnfit = true
    }

    if projections & 1 == 0 { questions[0] = ce_question() }
    let kind = change.map { $0.low | $0.high == 0 ? CE_UNCHANGED : CE_STEP } ?? CE_OUTSIDE
    var outcome = ce_outcome(
      ordinal: UInt32(truncatingIfNeeded: ordinal), action: UInt16(action), kind: UInt8(kind), questionCount: 0)
    var next = outcomeWords &+ 1
    for projection in (projections | 1).bits where projection == 0 ? change == nil : questions[projection].change != 0 {
      let shift = projection >= firstStepProperty ? Int(CE_STEP_PROJECTION_BITS) : 0
      outcomes[next] = ce_question.change(questions[projection].change &<< shift.word, of: projection)
      outcomes[next &+ 1] = questions[projection].owner
      next &+= 2
      outcome.questionCount &+= 1
    }

    assert(next <= Self.maxWords)
    outcomes[outcomeWords] = unsafeBitCast(outcome, to: UInt64.self)
    outcomeWords = next
    header.outcomeCount &+= 1
    if change == nil { header.outsideCount &+= 1 }

    guard let change, kind == CE_STEP else { return }
    steps[Int(header.stepCount)] = ce_step(
      change: change, constraintChange: UInt32(questions[0].change), action: UInt16(action),
      reservoir: UInt16(reservoir))
    header.stepCount &+= 1
  }

  /// Returns nil if the cache is full.
  mutating func write(to tables: TransitionTables) -> Row? {
    header.edgeCount = UInt32(edges.nonzeroBitCount)
    let edgeCount = Int(header.edgeCount)
    let stepWords = Int(header.stepCount) &* MemoryLayout<ce_step>.size / 8
    guard let pattern = share(describe(tables.shared), tables),
      let body = Self.take(edgeCount &+ stepWords, from: &free.bodies, tables)
    else { return nil }
    let row = Row(pattern: pattern, body: body)
    for edge in 0..<edgeCount {
      tables.shared.pointee.connect(edge: body &+ edge, toInstancesAt: pattern &+ lists[edge])
    }
    tables.shared.pointee.address(ofStep: 0, in: row).copyMemory(from: steps, byteCount: 8 &* stepWords)
    return row
  }

  /// Writes a temporary row for the uncached actions of one source state. The row has no edges. Its pattern would
  /// seldom recur, so the pattern is not shared and its changes are not classified.
  ///
  /// - Parameter used: The number of words occupied by direct rows that are still needed.
  mutating func writeDirect(to tables: TransitionTables, used: inout Int) -> Row? {
    let tallyWords = tables.shared.pointee.tallyCount &* ce_tally.words
    let patternWords = describe(tables.shared)
    let stepBytes = Int(header.stepCount) &* MemoryLayout<ce_step>.size
    let words = tallyWords &+ patternWords &+ stepBytes / 8
    if used &+ words > directMemory.count {
      // Allocate a larger block. The batch's earlier rows stay valid in the old block.
      let size = max(Self.chunk, (2 * (used + words) + 7) & -8)
      guard let first = tables.allocate(words: size) else { return nil }
      directMemory = first..<first + size
    }

    let start = directMemory.lowerBound &+ used
    used &+= words
    let row = Row(pattern: start &+ tallyWords, body: start &+ tallyWords &+ patternWords)
    (tables.shared.pointee.rows + start).update(repeating: 0, count: tallyWords)
    (tables.shared.pointee.rows + row.pattern).update(from: pattern, count: patternWords)
    tables.shared.pointee.pattern(of: row).tallyOutcomes { _ in ChangeClasses.unclassified }
    tables.shared.pointee.address(ofStep: 0, in: row).copyMemory(from: steps, byteCount: stepBytes)
    return row
  }

  mutating func publish(_ slot: ce_slot, in tables: TransitionTables) {
    if free.entries == 0 { free.entries = tables.reserveEntries() }
    guard free.entries > 0 else { return }
    free.entries -= 1
    ce_publish_row(tables.shared, slot)
  }

  // MARK: Patterns

  /// Writes `pattern` and `lists`, and returns the number of words.
  private func describe(_ tables: UnsafeMutablePointer<ce_tables>) -> Int {
    let draft = RowPattern(words: pattern)
    draft.words.storeBytes(of: header, as: ce_pattern.self)
    draft.outcomes.copyMemory(from: outcomes, byteCount: 8 &* outcomeWords)
    var next = (draft.outcomes - draft.words) / 8 &+ outcomeWords
    for (edge, dimension) in edges.bits.enumerated() {
      draft[edge: edge] = ce_edge(number: UInt32(edge), position: tables.pointee.position(of: dimension))
      lists[edge] = next
      let list = InstanceList(words: pattern + next)
      list.begin(known: known | 1 &<< dimension.word)
      for k in 0..<deferredCount where deferred[k].dimension == dimension { list.append(deferred[k].instances) }
      next &+= list.wordCount
    }
    assert(next <= Self.maxWords + 2 * Self.capacity)
    return next
  }

  /// Finds or adds a shared pattern that equals `pattern`, and returns its offset. Few rows have a new pattern, so
  /// patterns stay in the processor's cache.
  private mutating func share(_ count: Int, _ tables: TransitionTables) -> Int? {
    let rows = tables.shared.pointee.rows!
    let tallyCount = tables.shared.pointee.tallyCount
    let tag = RowTag(hashOfPattern: hash(pattern, width: count)).word
    let found = Int(ce_find_row(tables.shared, tag))
    if found != 0 && equal(rows + found, pattern, width: count) { return found }

    let tallyWords = tallyCount * ce_tally.words
    guard let start = Self.take((tallyWords + count + 7) & -8, from: &free.patterns, tables) else { return nil }
    (rows + start).update(repeating: 0, count: tallyWords)
    (rows + start + tallyWords).update(from: pattern, count: count)
    RowPattern(words: rows + start + tallyWords).tallyOutcomes(by: tables.classes.class(of:))
    if found == 0 { publish(ce_slot(tag: tag, row: (start + tallyWords).word), in: tables) }
    return start + tallyWords
  }

  private static func take(_ words: Int, from free: inout Range<Int>, _ tables: TransitionTables) -> Int? {
    if free.count < words {
      let size = max((words + 7) & -8, chunk)
      guard let first = tables.allocate(words: size) else { return nil }
      free = first..<first + size
    }
    free = free.lowerBound + words..<free.upperBound
    return free.lowerBound - words
  }
}
