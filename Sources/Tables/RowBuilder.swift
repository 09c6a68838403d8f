internal import CDistCheckEngine

/// Gathers the outcomes, questions and edges of a row, and writes the row. For one thread.
struct RowBuilder {
  /// Of each of its lists.
  static var capacity: Int { Int(CE_MOST_OUTCOMES) }
  /// Words that a worker takes from the tables at a time.
  private static var chunk: Int { 1024 }

  /// By view, what the outcome that is added next does to its key.
  let viewChanges = UnsafeMutablePointer<UInt64>.allocate(capacity: 64)
  private(set) var isUnfit = false
  private let outcomes = UnsafeMutablePointer<ce_outcome>.allocate(capacity: capacity)
  private let questions = UnsafeMutablePointer<UInt64>.allocate(capacity: capacity)
  private let deferred = UnsafeMutablePointer<(instances: Instances, dimension: Int)>.allocate(capacity: capacity)
  private var (outcomeCount, questionCount, deferredCount) = (0, 0, 0)
  /// A bit for the dimension of each edge.
  private var edges: UInt64 = 0
  /// The lists of instances are seldom read, so they lie apart from the rows.
  private var free = (rows: 0..<0, lists: 0..<0)

  func deallocate() {
    viewChanges.deallocate()
    outcomes.deallocate()
    questions.deallocate()
    deferred.deallocate()
  }

  /// The tables were cleared.
  mutating func forgetMemory() { free = (0..<0, 0..<0) }

  mutating func begin() { (outcomeCount, questionCount, deferredCount, edges, isUnfit) = (0, 0, 0, 0, false) }

  mutating func discard() { isUnfit = true }

  mutating func add(_ instances: Instances, toEdge dimension: Int) {
    guard deferredCount < Self.capacity else { return isUnfit = true }
    deferred[deferredCount] = (instances, dimension)
    deferredCount &+= 1
    edges |= 1 << dimension
  }

  /// - Parameter views: Those of `viewChanges` that are valid. The others do not change.
  mutating func add(_ outcome: ce_outcome, views: UInt64, firstStepProperty: Int) {
    guard outcomeCount < Self.capacity, questionCount + 64 < Self.capacity else { return isUnfit = true }
    let (added, first, steps) = (outcomes + outcomeCount, questionCount, UInt64.max << firstStepProperty)
    added.pointee = outcome
    added.pointee.constraintChange = views & 1 == 1 ? UInt32(viewChanges[0]) : 0
    added.pointee.questions = UInt16(first)
    addQuestions(about: views & steps, shift: Int(CE_STEP_VIEW_BITS))
    added.pointee.questionCounts.0 = UInt8(questionCount - first)
    addQuestions(about: views & ~steps & ~1, shift: 0)
    added.pointee.questionCounts.1 = UInt8(questionCount - first)
    // The offset of the outcome will stand there.
    if questionCount > first { questionCount &+= 1 }
    outcomeCount &+= 1
  }

  private mutating func addQuestions(about views: UInt64, shift: Int) {
    for view in views.bits where viewChanges[view] != 0 {
      questions[questionCount] = view.word << CE_PREDICATE_SHIFT | viewChanges[view] << shift
      questionCount &+= 1
    }
  }

  private static func take(_ words: Int, from free: inout Range<Int>, _ tables: TransitionTables) -> Int? {
    let size = (words + 1) & -2
    if free.count < size {
      guard let first = tables.allocate(words: max(size, chunk)) else { return nil }
      free = first..<first + max(size, chunk)
    }
    free = free.lowerBound + size..<free.upperBound
    return free.lowerBound - size
  }

  /// - Returns: The offset of the row; nil if the tables have no room.
  mutating func write(edge: UInt32, key: UInt64, known: UInt64, to tables: TransitionTables) -> UInt32? {
    let (edgeCount, rows) = (edges.nonzeroBitCount, tables.shared.pointee.rows!)
    guard let start = Self.take(2 + edgeCount + 4 * outcomeCount + questionCount, from: &free.rows, tables),
      var next = Self.take(2 * edgeCount + deferredCount, from: &free.lists, tables)
    else { return nil }
    let row = ce_row(key: key, edge: edge, edgeCount: UInt16(edgeCount), outcomeCount: UInt16(outcomeCount))
    UnsafeMutableRawPointer(rows + start).storeBytes(of: row, as: ce_row.self)
    let firstOutcome = start + 2 + edgeCount
    for k in 0..<outcomeCount {
      let count = Int(outcomes[k].questionCounts.1)
      if count > 0 { questions[Int(outcomes[k].questions) + count] = (firstOutcome + 4 * k).word }
      outcomes[k].questions += UInt16(4 * (outcomeCount - k))
    }
    UnsafeMutableRawPointer(rows + firstOutcome).copyMemory(from: outcomes, byteCount: 32 * outcomeCount)
    (rows + firstOutcome + 4 * outcomeCount).update(from: questions, count: questionCount)
    let (partCount, viewCount) = (tables.shared.pointee.partCount, tables.shared.pointee.viewCount)
    for (number, dimension) in edges.bits.enumerated() {
      // A walk has the views before the parts.
      let index = dimension < partCount ? viewCount + dimension : dimension - partCount
      UnsafeMutableRawPointer(rows + start + 2 + number).storeBytes(
        of: ce_edge(instances: UInt32(next), dimension: UInt32(index)), as: ce_edge.self)
      let list = rows + next
      (list[0], list[1]) = (known | 1 << dimension, 0)
      for k in 0..<deferredCount where deferred[k].dimension == dimension {
        list[2 + Int(list[1])] = deferred[k].instances.word
        list[1] += 1
      }
      next += 2 + Int(list[1])
    }
    return UInt32(start)
  }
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
