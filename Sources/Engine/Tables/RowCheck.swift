internal import CDistCheckEngine
import DistCheckKernel

/// Checks that the index and the rows have the layout that `tables.h` describes, because the C code reads them without
/// bounds checks. All workers must be idle.
struct RowCheck {
  let tables: ce_tables
  let usedWords: Int
  let code: TracedSystem

  func checkIndex() {
    let index = UnsafeBufferPointer(start: tables.index, count: 1 << tables.indexBits)
    EngineBug.require(index.contains { $0.row == 0 }, "the transition cache's row index is full")
    for slot in index where slot.tag != 0 || slot.row != 0 {
      let found = withUnsafePointer(to: tables) { ce_find_row($0, slot.tag) }
      EngineBug.require(slot.tag != 0 && found != 0, "a cache row is missing from the row index")
      guard case let tag = RowTag(word: slot.tag), !tag.isOfPattern else { continue }
      let row = Row(word: slot.row)
      requireInUse(tables.pattern(of: row).words)
      checkEdges(of: row, known: instances(ofEdge: tag.edge).known)
      checkOutcomes(of: row)
    }
  }

  private func requireInUse(_ address: UnsafeRawPointer) {
    let offset = (address - UnsafeRawPointer(tables.rows)) / 8
    EngineBug.require(offset >= CE_FIRST_EDGE && offset < usedWords, "a cache row is outside the allocated memory")
  }

  private func instances(ofEdge edge: Int) -> InstanceList {
    requireInUse(tables.rows + edge)
    requireInUse(tables.instances(ofEdge: edge).words)
    return tables.instances(ofEdge: edge)
  }

  /// - Parameter known: The dimensions on the path to the row.
  private func checkEdges(of row: Row, known: UInt64) {
    for number in 0..<tables.pattern(of: row).edgeCount {
      let edge = tables.pattern(of: row)[edge: number]
      let list = instances(ofEdge: row.body + number)
      let dimension = (list.known & ~known).trailingZeroBitCount
      EngineBug.require(edge.number == number, "the edges of a cache row are out of order")
      EngineBug.require(
        dimension < tables.partCount + tables.usedProjectionCount, "a cache edge has an unknown dimension")
      EngineBug.require(list.known == known | 1 << dimension, "a cache edge has the wrong mask of known dimensions")
      EngineBug.require(edge.position == tables.position(of: dimension), "a cache edge reads the wrong dimension")
      EngineBug.require(
        !list.isEmpty && list.allSatisfy { $0.action < code.actions.count },
        "an edge has no action instances, or refers to an unknown action")
    }
  }

  private func checkOutcomes(of row: Row) {
    var stepCount = 0
    var outsideCount = 0
    tables.pattern(of: row).visit { outcome in
      EngineBug.require(outcome.action < code.actions.count && outcome.kind <= CE_OUTSIDE, "an outcome is malformed")
      if outcome.kind == CE_OUTSIDE { outsideCount += 1 }
      guard outcome.kind == CE_STEP else { return }
      requireInUse(tables.address(ofStep: stepCount, in: row))
      let step = tables.address(ofStep: stepCount, in: row).load(as: ce_step.self)
      EngineBug.require(
        step.action == outcome.action && step.change.count > 0, "a cached step is empty or belongs to the wrong action")
      stepCount += 1
    } question: {
      EngineBug.require($0.predicate < code.predicates.count, "a cache row refers to an unknown predicate")
    }
    let header = tables.pattern(of: row).header
    EngineBug.require(
      stepCount == header.stepCount && outsideCount == header.outsideCount,
      "the counts in a cache row's header do not match its contents")
  }
}
