internal import CDistCheckEngine
import DistCheckRuntime

/// Gathers the outcomes, steps and edges of a row, and writes the row as `tables.h` describes it. For one thread.
struct RowBuilder {
  /// The most outcomes of a row, and the most instances that it passes on to its edges.
  static var capacity: Int { Int(CE_MOST_OUTCOMES) }
  /// Words that a worker takes from the tables at a time.
  private static var chunk: Int { 1024 }
  /// Words of outcomes and their questions.
  private static var mostWords: Int { 8 * capacity }
  /// No row has this edge. The index keeps shapes under it, by their hashes.
  static var shapeEdge: UInt64 { 1 }

  /// By view, what the outcome that is added next does to its key.
  let questions = UnsafeMutablePointer<ce_question>.allocate(capacity: Int(CE_MOST_DIMENSIONS))
  private(set) var isUnfit = false
  private var header = ce_shape()
  private let outcomes = UnsafeMutablePointer<UInt64>.allocate(capacity: mostWords)
  private let steps = UnsafeMutablePointer<ce_step>.allocate(capacity: capacity)
  private let deferred = UnsafeMutablePointer<(instances: Instances, dimension: Int)>.allocate(capacity: capacity)
  private var (outcomeWords, deferredCount) = (0, 0)
  /// A bit for the dimension of each edge.
  private var edges: UInt64 = 0
  /// The same for the dimensions on the path to the row.
  private var known: UInt64 = 0
  /// The shape without its tallies, and where in it the instances of each edge begin.
  private let shape = UnsafeMutablePointer<UInt64>.allocate(capacity: mostWords + 2 * capacity)
  private let lists = UnsafeMutablePointer<Int>.allocate(capacity: Int(CE_MOST_DIMENSIONS))
  private var free = (shapes: 0..<0, bodies: 0..<0)

  func deallocate() {
    questions.deallocate()
    outcomes.deallocate()
    steps.deallocate()
    deferred.deallocate()
    shape.deallocate()
    lists.deallocate()
  }

  /// The tables were cleared.
  mutating func forgetMemory() { free = (0..<0, 0..<0) }

  mutating func begin(known: UInt64) {
    (self.known, header, outcomeWords, deferredCount, edges, isUnfit) = (known, ce_shape(), 0, 0, 0, false)
  }

  mutating func discard() { isUnfit = true }

  mutating func add(_ instances: Instances, toEdge dimension: Int) {
    // A path with the same dimension twice would have no end.
    guard deferredCount < Self.capacity, known &>> dimension.word & 1 == 0 else { return isUnfit = true }
    deferred[deferredCount] = (instances, dimension)
    deferredCount &+= 1
    edges |= 1 &<< dimension.word
  }

  /// - Parameters:
  ///   - change: Nil for an outcome that leads outside the constraint.
  ///   - views: Those of `questions` that are valid. The others do not change.
  mutating func add(_ action: Int, _ ordinal: Int, change: ce_numbers?, views: UInt64, firstStepProperty: Int) {
    guard header.outcomeCount < Self.capacity, outcomeWords &+ 2 * Int(CE_MOST_DIMENSIONS) < Self.mostWords else {
      return isUnfit = true
    }
    if views & 1 == 0 { questions[0] = ce_question() }
    let kind = change.map { $0.low | $0.high == 0 ? CE_UNCHANGED : CE_STEP } ?? CE_OUTSIDE
    var outcome = ce_outcome(
      ordinal: UInt32(truncatingIfNeeded: ordinal), action: UInt16(action), kind: UInt8(kind), questionCount: 0)
    var next = outcomeWords &+ 1
    for view in (views | 1).bits where view == 0 ? change == nil : questions[view].change != 0 {
      let shift = view >= firstStepProperty ? Int(CE_STEP_VIEW_BITS) : 0
      outcomes[next] = view.word << CE_PREDICATE_SHIFT | questions[view].change &<< shift.word
      outcomes[next &+ 1] = questions[view].owner
      next &+= 2
      outcome.questionCount &+= 1
    }
    outcomes[outcomeWords] = unsafeBitCast(outcome, to: UInt64.self)
    outcomeWords = next
    header.outcomeCount &+= 1
    if change == nil { header.outsideCount &+= 1 }
    guard let change, kind == CE_STEP else { return }
    steps[Int(header.stepCount)] = ce_step(
      change: change, constraintChange: UInt32(questions[0].change), action: UInt32(action))
    header.stepCount &+= 1
  }

  /// - Returns: The row; nil if the tables have no room.
  mutating func write(to tables: TransitionTables) -> UInt64? {
    header.edgeCount = UInt32(edges.nonzeroBitCount)
    let (edgeCount, stepWords) = (Int(header.edgeCount), Int(header.stepCount) &* MemoryLayout<ce_step>.size / 8)
    guard let shape = share(describe(tables.shared), tables),
      let body = Self.take(edgeCount &+ stepWords, from: &free.bodies, tables)
    else { return nil }
    let words = tables.shared.pointee.rows + body
    for edge in 0..<edgeCount { words[edge] = (shape &+ lists[edge]).word }
    UnsafeMutableRawPointer(words + edgeCount).copyMemory(from: steps, byteCount: 8 &* stepWords)
    return body.word << 32 | shape.word
  }

  // MARK: Shapes

  /// Writes `shape` and `lists`, and returns the number of words.
  private func describe(_ tables: UnsafeMutablePointer<ce_tables>) -> Int {
    UnsafeMutableRawPointer(shape).storeBytes(of: header, as: ce_shape.self)
    var next = 2 &+ Int(header.edgeCount)
    (shape + next).update(from: outcomes, count: outcomeWords)
    next &+= outcomeWords
    let (partCount, views) = (tables.pointee.partCount, tables.pointee.tallyCount &* ce_tally.words)
    for (edge, dimension) in edges.bits.enumerated() {
      // A record has the views before the parts.
      let place = views &+ (dimension < partCount ? tables.pointee.viewCount &+ dimension : dimension &- partCount)
      (shape[2 &+ edge], lists[edge]) = (place.word << 32 | edge.word, next)
      next &+= 2
      for k in 0..<deferredCount where deferred[k].dimension == dimension {
        shape[next] = deferred[k].instances.word
        next &+= 1
      }
      (shape[lists[edge]], shape[lists[edge] &+ 1]) = (known | 1 &<< dimension.word, (next &- lists[edge] &- 2).word)
    }
    return next
  }

  /// The offset of a shape that equals `shape`. Few rows have a new one, so shapes stay in the processor's cache.
  private mutating func share(_ count: Int, _ tables: TransitionTables) -> Int? {
    let (rows, tallyCount) = (tables.shared.pointee.rows!, tables.shared.pointee.tallyCount)
    let tag = Self.shapeEdge << CE_KEY_BITS | hash(shape, width: count) >> CE_OFFSET_BITS
    let found = Int(ce_find_row(tables.shared, tag))
    if found != 0 && equal(rows + found, shape, width: count) { return found }
    let tallyWords = tallyCount * ce_tally.words
    guard let start = Self.take((tallyWords + count + 7) & -8, from: &free.shapes, tables) else { return nil }
    (rows + start).update(repeating: 0, count: tallyWords)
    (rows + start + tallyWords).update(from: shape, count: count)
    tables.classes.tally(
      outcomes: UnsafeBufferPointer(start: outcomes, count: outcomeWords), before: rows + start + tallyWords)
    if found == 0 { tables.publish(ce_slot(tag: tag, row: (start + tallyWords).word)) }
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

extension ce_tally {
  static var words: Int { MemoryLayout<ce_tally>.size / 8 }
}

/// The positions of the bits that are set in a word, from the lowest on.
struct SetBits: Sequence, IteratorProtocol {
  fileprivate var rest: UInt64

  @inline(__always)
  mutating func next() -> Int? {
    guard rest != 0 else { return nil }
    defer { rest &= rest &- 1 }
    return rest.trailingZeroBitCount
  }
}

extension UInt64 {
  @inline(__always)
  var bits: SetBits { SetBits(rest: self) }
}
