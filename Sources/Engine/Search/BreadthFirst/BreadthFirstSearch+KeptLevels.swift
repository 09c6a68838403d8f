import DistCheckKernel
import DistCheckRuntime

// The states of the levels that have been explored.
extension BreadthFirstSearch {
  /// Whether a level's frontier entries are needed after it is explored, either because they hold the states or to
  /// build traces.
  func keeps(_ depth: Int) -> Bool {
    store.keepsFrontiers || depth > DepthLabel.exact && !Store.isLossy
  }

  func keepFrontier() {
    isFrontierKept = keeps(depth) && spiller == nil
    guard keeps(depth), let spiller else { return kept.append(isFrontierKept ? frontier : Frontier()) }
    do throws(FileError) {
      try spiller.keep(frontier, depth: depth, in: &kept)
    } catch {
      giveUp(error)
      kept.append(frontier)  // for traces; it is not explored any more
    }
  }

  /// Calls the body with the packed form of each state in one part of a level. A lossy store has forgotten its states,
  /// so the body is then never called.
  func forEachState(depth: Int, part: Int, of parts: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    if !keeps(depth), let store = store as? any RestorableStore {
      let label = DepthLabel.label(depth: depth)
      store.forEachState(label: label, part: part, of: parts, body)
      spiller?.forEachState(label: label, part: part, of: parts, body)
      return
    }
    if depth < kept.count { forEachState(of: kept[depth], part: part, of: parts, body) }
  }

  func forEachState(of level: Frontier, part: Int, of parts: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    let probe = store.probe(worker: part)
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: packing.width) { packed in
      withUnsafeTemporaryAllocation(of: UInt32.self, capacity: store.memoWidth + 1) { memo in
        func visit(_ frontierEntry: UnsafePointer<UInt64>) {
          probe.load(frontierEntry, into: packed.baseAddress!, memo: memo.baseAddress!)
          body(packed.baseAddress!)
        }
        for (number, run) in level.runs.enumerated() where number % parts == part {
          for k in 0..<run.count { visit(run.entries + k * store.frontierEntryWords) }
        }
        for run in level.spilled where part == 0 { spiller!.forEachFrontierEntry(in: run, visit) }
      }
    }
  }
}
