internal import CDistCheckEngine
import DistCheckKernel

/// Checks that the index and the rows are as `tables.h` describes them, because the walk reads them without bounds. No worker is at work.
struct RowCheck {
  let tables: ce_tables
  let usedWords: Int
  let code: TracedSystem

  func checkIndex() {
    let index = UnsafeBufferPointer(start: tables.index, count: 1 << tables.indexBits)
    EngineBug.require(index.contains { $0.row == 0 }, "the index of rows is full")
    for slot in index where slot.tag != 0 || slot.row != 0 {
      let found = withUnsafePointer(to: tables) { ce_find_row($0, slot.tag) }
      EngineBug.require(slot.tag != 0 && found != 0, "a row cannot be found in the index")
      let edge = slot.tag >> CE_KEY_BITS
      guard edge != RowBuilder.shapeEdge else { continue }
      let shape = Int(UInt32(truncatingIfNeeded: slot.row))
      checkEdges(shape: shape, body: Int(slot.row >> 32), known: load(at: load(at: Int(edge))))
      checkOutcomes(shape: shape, body: Int(slot.row >> 32))
    }
  }

  private static func words<Value>(_: Value.Type) -> Int { MemoryLayout<Value>.size / 8 }

  private func load<Value: BitwiseCopyable>(at offset: Int) -> Value {
    EngineBug.require(
      offset >= CE_FIRST_EDGE && offset <= usedWords - Self.words(Value.self), "a row lies in unused memory")
    return UnsafeRawPointer(tables.rows + offset).load(as: Value.self)
  }

  /// - Parameter known: The dimensions on the path to the row.
  private func checkEdges(shape: Int, body: Int, known: UInt64) {
    for edge in 0..<Int((load(at: shape) as ce_shape).edgeCount) {
      let word: Int = load(at: shape + Self.words(ce_shape.self) + edge)
      let position = word >> 32 - tables.tallyCount * ce_tally.words
      let dimension = position < tables.viewCount ? tables.partCount + position : position - tables.viewCount
      let list: Int = load(at: body + edge)
      EngineBug.require(word & 0xFFFF_FFFF == edge, "the edges of a row are out of order")
      EngineBug.require(dimension < tables.partCount + tables.usedViewCount, "an edge asks for an unused view")
      EngineBug.require(
        known >> dimension & 1 == 0 && load(at: list) == known | 1 << dimension, "an edge does not add its dimension")
      let count: Int = load(at: list + 1)
      EngineBug.require(
        count > 0 && (0..<count).allSatisfy { Instances(word: load(at: list + 2 + $0)).action < code.actions.count },
        "an edge lists no instances of actions")
    }
  }

  private func checkOutcomes(shape: Int, body: Int) {
    let header: ce_shape = load(at: shape)
    var offset = shape + Self.words(ce_shape.self) + Int(header.edgeCount)
    var stepCount = 0
    var outsideCount = 0
    for _ in 0..<header.outcomeCount {
      let outcome: ce_outcome = load(at: offset)
      EngineBug.require(outcome.action < code.actions.count && outcome.kind <= CE_OUTSIDE, "an outcome is malformed")
      offset += 1
      for _ in 0..<outcome.questionCount {
        let question: ce_question = load(at: offset)
        EngineBug.require(question.change >> CE_PREDICATE_SHIFT < code.predicates.count, "a question has no predicate")
        offset += Self.words(ce_question.self)
      }
      if outcome.kind == CE_OUTSIDE { outsideCount += 1 }
      guard outcome.kind == CE_STEP else { continue }
      let step: ce_step = load(at: body + Int(header.edgeCount) + stepCount * Self.words(ce_step.self))
      EngineBug.require(step.action == outcome.action && step.change.count > 0, "a step does not belong to its outcome")
      stepCount += 1
    }
    EngineBug.require(
      stepCount == header.stepCount && outsideCount == header.outsideCount, "a row miscounts its outcomes")
  }
}
