internal import CDistCheckEngine

/// Gathers the outcomes, questions and edges of a row, and writes the row. For one thread.
struct RowBuilder {
  /// Of each of its lists.
  static var capacity: Int { 2048 }
  /// Words that a worker takes from the tables at a time.
  private static var chunk: Int { 1024 }

  /// By view, what the outcome that is added next does to its key.
  let viewChanges = UnsafeMutablePointer<UInt64>.allocate(capacity: 64)
  private(set) var isTooLarge = false
  private let outcomes = UnsafeMutablePointer<ce_outcome>.allocate(capacity: capacity)
  private let questions = UnsafeMutablePointer<(question: UInt64, outcome: Int)>.allocate(capacity: capacity)
  private let deferred = UnsafeMutablePointer<(instances: Instances, dimension: Int)>.allocate(capacity: capacity)
  private var (outcomeCount, questionCount, deferredCount) = (0, 0, 0)
  /// A bit for the dimension of each edge.
  private var edges: UInt64 = 0
  private var free = 0..<0

  func deallocate() {
    viewChanges.deallocate()
    outcomes.deallocate()
    questions.deallocate()
    deferred.deallocate()
  }

  /// The tables were cleared.
  mutating func forgetMemory() { free = 0..<0 }

  mutating func begin() { (outcomeCount, questionCount, deferredCount, edges, isTooLarge) = (0, 0, 0, 0, false) }

  mutating func add(_ instances: Instances, toEdge dimension: Int) {
    guard deferredCount < Self.capacity else { return isTooLarge = true }
    deferred[deferredCount] = (instances, dimension)
    deferredCount &+= 1
    edges |= 1 << dimension
  }

  /// - Parameter views: Those of `viewChanges` that are valid. The others do not change.
  mutating func add(_ outcome: ce_outcome, views: UInt64) {
    guard outcomeCount < Self.capacity, questionCount + 64 < Self.capacity else { return isTooLarge = true }
    outcomes[outcomeCount] = outcome
    outcomes[outcomeCount].constraintChange = views & 1 == 1 ? viewChanges[0] : 0
    for view in (views & ~1).bits where viewChanges[view] != 0 {
      let question = view.word << CE_PREDICATE_SHIFT | viewChanges[view]
      if (0..<questionCount).contains(where: { questions[$0].question == question }) { continue }
      questions[questionCount] = (question, outcomeCount)
      questionCount &+= 1
    }
    outcomeCount &+= 1
  }

  /// - Returns: The offset of the row; nil if the tables have no room.
  mutating func write(edge: UInt32, key: UInt64, known: UInt64, to tables: TransitionTables) -> UInt32? {
    let edgeCount = edges.nonzeroBitCount
    let size = 2 + edgeCount + 4 * outcomeCount + questionCount + 2 * edgeCount + deferredCount
    if free.count < size {
      let words = max(size, Self.chunk)
      guard let first = tables.allocate(words: words) else { return nil }
      free = first..<first + words
    }
    let (rows, start) = (tables.shared.pointee.rows!, free.lowerBound)
    free = start + size..<free.upperBound
    let counts = UInt32(edgeCount | outcomeCount << 6 | questionCount << 18)
    UnsafeMutableRawPointer(rows + start).storeBytes(of: ce_row(key: key, edge: edge, counts: counts), as: ce_row.self)
    let firstOutcome = start + 2 + edgeCount
    UnsafeMutableRawPointer(rows + firstOutcome).copyMemory(from: outcomes, byteCount: 32 * outcomeCount)
    var next = firstOutcome + 4 * outcomeCount
    for k in 0..<questionCount {
      rows[next] = questions[k].question | (next - firstOutcome - 4 * questions[k].outcome).word << CE_VIEW_BITS
      next += 1
    }
    for (number, dimension) in edges.bits.enumerated() {
      UnsafeMutableRawPointer(rows + start + 2 + number).storeBytes(
        of: ce_edge(dimension: UInt32(dimension), instances: UInt32(next)), as: ce_edge.self)
      let list = rows + next
      (list[0], list[1]) = (known, 0)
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
