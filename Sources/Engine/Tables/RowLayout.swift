package import CDistCheckEngine
import DistCheckRuntime

// Typed access to the raw memory of the transition cache. `tables.h` has a diagram of the layout.

/// A row's entry in the index, which consists of two offsets into the array of words.
struct Row {
  let word: UInt64
  var pattern: Int { Int(UInt32(truncatingIfNeeded: word)) }
  var body: Int { Int(word >> 32) }
}

extension Row {
  init(pattern: Int, body: Int) { word = body.word << 32 | pattern.word }
}

/// The key of a row in the index: an edge, and the value of that edge's dimension.
struct RowTag {
  let word: UInt64
  /// The offset of the word that represents the edge in the body of its parent row.
  var edge: Int { Int(word >> CE_KEY_BITS) }
  /// Whether this tag identifies a pattern instead of a row. Patterns are indexed by their hashes under the reserved
  /// edge 1.
  var isOfPattern: Bool { edge == 1 }
}

extension RowTag {
  init(hashOfPattern hash: UInt64) { word = 1 << CE_KEY_BITS | hash >> CE_OFFSET_BITS }
}

/// One instance of an action or, if `isOpen` is true, all instances from `first` onwards.
struct Instances {
  let word: UInt64
  var first: Int { Int(UInt32(truncatingIfNeeded: word)) }
  var action: Int { Int(UInt16(truncatingIfNeeded: word >> 32)) }
  var isOpen: Bool { word >> 48 != 0 }
}

extension Instances {
  init(action: Int, first: Int, isOpen: Bool = false) { word = first.word | action.word << 32 | (isOpen ? 1 << 48 : 0) }
}

/// The action instances that a cache row defers to the child rows along one edge.
struct InstanceList: RandomAccessCollection {
  let words: UnsafeMutablePointer<UInt64>
  /// A bit for each dimension whose value is fixed in the rows of this edge.
  var known: UInt64 { words[0] }
  var startIndex: Int { 0 }
  var endIndex: Int { Int(words[1]) }
  var wordCount: Int { 2 &+ endIndex }

  subscript(index: Int) -> Instances {
    assert(index >= 0 && index < endIndex)
    return Instances(word: words[2 &+ index])
  }

  func begin(known: UInt64) {
    words[0] = known
    words[1] = 0
  }

  func append(_ instances: Instances) {
    words[wordCount] = instances.word
    words[1] &+= 1
  }
}

/// The part of a cache row that is stored only once, and shared by similar rows.
struct RowPattern {
  let words: UnsafeMutableRawPointer
  var header: ce_pattern { words.load(as: ce_pattern.self) }
  var edgeCount: Int { Int(header.edgeCount) }
  private var edges: UnsafeMutableRawPointer { words + MemoryLayout<ce_pattern>.size }
  var outcomes: UnsafeMutableRawPointer { edges + 8 &* edgeCount }

  private func address(ofEdge number: Int) -> UnsafeMutableRawPointer {
    assert(number >= 0 && number < edgeCount)
    return edges + 8 &* number
  }

  subscript(edge number: Int) -> ce_edge {
    get { address(ofEdge: number).load(as: ce_edge.self) }
    nonmutating set { address(ofEdge: number).storeBytes(of: newValue, as: ce_edge.self) }
  }

  func visit(outcome take: (ce_outcome) -> Void, question ask: (ce_question) -> Void) {
    var next = outcomes
    func read<Value>() -> Value { exchange(&next, with: next + MemoryLayout<Value>.size).load(as: Value.self) }
    for _ in 0..<header.outcomeCount {
      let outcome: ce_outcome = read()
      take(outcome)
      for _ in 0..<outcome.questionCount { ask(read()) }
    }
  }

  /// Fills in the summary (the tallies) of a new pattern: the number of steps of each action, and the classes of their
  /// changes.
  func tallyOutcomes(by classify: (ce_question) -> Int) {
    visit(outcome: { tally(action: Int($0.action)) }, question: { tally(class: classify($0), of: $0.predicate) })
  }

  private func tally(class number: Int, of predicate: Int) {
    let classes = tally(predicate / Int(CE_TALLIED_PREDICATES)) + 8 * (predicate % Int(CE_TALLIED_PREDICATES))
    classes.storeBytes(of: classes.load(as: UInt64.self) | 1 << number, as: UInt64.self)
  }

  private func tally(action: Int) {
    let counts = tally(action / Int(CE_TALLIED_ACTIONS)) + 8 * Int(CE_TALLIED_PREDICATES)
    let count = counts + 2 * (action % Int(CE_TALLIED_ACTIONS))
    count.storeBytes(of: count.load(as: UInt16.self) + 1, as: UInt16.self)
  }

  private func tally(_ number: Int) -> UnsafeMutableRawPointer { words - (number + 1) * MemoryLayout<ce_tally>.size }
}

extension ce_tables {
  func pattern(of row: Row) -> RowPattern { RowPattern(words: rows + row.pattern) }
  func instances(ofEdge edge: Int) -> InstanceList { InstanceList(words: rows + Int(rows[edge])) }
  func connect(edge: Int, toInstancesAt offset: Int) { rows[edge] = offset.word }

  func address(ofStep number: Int, in row: Row) -> UnsafeMutableRawPointer {
    UnsafeMutableRawPointer(rows + row.body + pattern(of: row).edgeCount) + number &* MemoryLayout<ce_step>.size
  }

  /// The position of a dimension's value in the record of a source state.
  func position(of dimension: Int) -> UInt32 {
    UInt32(
      tallyCount &* ce_tally.words &+ (dimension < partCount ? projectionCount &+ dimension : dimension &- partCount))
  }
}

extension ce_descent {
  @inline(__always)
  package func outcome(at offset: UInt32) -> ce_outcome {
    UnsafeRawPointer(tables.pointee.rows + Int(offset)).load(as: ce_outcome.self)
  }

  func source(ofStep step: Int) -> Int {
    assert(step >= 0 && step < stepCount)
    return Int(steps[step] >> 16)
  }

  func action(ofStep step: Int) -> Int {
    assert(step >= 0 && step < stepCount)
    return Int(steps[step] & 0xFFFF)
  }
}

extension ce_question {
  var predicate: Int { Int(change >> CE_PREDICATE_SHIFT) }
  var ownerPart: Int { Int(owner >> CE_PREDICATE_SHIFT) }
  static func change(_ change: UInt64, of predicate: Int) -> UInt64 { predicate.word << CE_PREDICATE_SHIFT | change }
  static func owner(_ part: Int, key: UInt64) -> UInt64 { part.word << CE_PREDICATE_SHIFT | key }
}

extension ce_tally {
  static var words: Int { MemoryLayout<ce_tally>.size / 8 }
}
