internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Copies the states of a compact store to a store of uncompressed states, in which each level is contiguous.
///
/// The table of a compact store records depths up to `DepthLabel.exact`. Deeper levels come from the frontier entries
/// that the search keeps. The compact store is not changed.
struct StateMove {
  /// The locations of the copied states: the levels, the unexplored rest of the current level, and the next level.
  struct Moved {
    var levels: [[FrontierRun]]
    var rest: [FrontierRun]
    var next: [FrontierRun]
  }

  private let source: CompactStore
  private let depth: Int
  private let rest: [FrontierRun]
  /// The frontier entries at each depth, if the search keeps them.
  private let keptRuns: [[FrontierRun]]
  private let counts: [Int]

  /// - Parameters:
  ///   - depth: The depth of the level that is being explored.
  ///   - rest: The frontier entries of that level that no worker has taken yet.
  ///   - next: The frontier entries found for the next level.
  ///   - kept: The frontier entries at each depth, starting at 0, if the search keeps them.
  init(_ source: CompactStore, depth: Int, rest: [FrontierRun], next: [FrontierRun], kept: [[FrontierRun]]) {
    self.source = source
    self.depth = depth
    self.rest = rest
    keptRuns = (0...depth + 1).map { level in
      if level <= DepthLabel.exact { return [] }
      return level <= depth ? kept[level] : next
    }
    var counts = keptRuns.map { $0.reduce(0) { $0 + $1.count } }
    for entry in source.table where entry != 0 && entry &>> 56 <= DepthLabel.exact { counts[Int(entry &>> 56)] += 1 }
    self.counts = counts
  }

  private var stateCount: Int { counts.reduce(0, +) }

  var bytes: Int { stateCount * source.width * 8 + FullStore.tableBytes(states: stateCount) }

  /// - Returns: Nil if the move was abandoned. The target's contents are then meaningless.
  func run(to target: FullStore, _ arena: FrontierArena, _ work: StoreWork) -> Moved? {
    guard (try? target.reserve(stateCount)) != nil, let base = arena.takeChunks(entries: stateCount) else { return nil }

    // Where the next state of each level goes.
    let nextIndices = UnsafeMutablePointer<UInt64>.allocate(capacity: counts.count)
    defer { nextIndices.deallocate() }
    var first: [Int] = []
    for level in counts.indices {
      first.append(level == 0 ? 0 : first[level - 1] + counts[level - 1])
      nextIndices[level] = UInt64(first[level])
    }

    let restCount = rest.reduce(0) { $0 + $1.count }
    let copy = StateCopy(source: source, target: target, base: base, nextIndices: nextIndices, work: work)
    // Copy the unexplored states first. Any state of that level that is still missing afterwards must be an explored
    // one.
    guard copy.frontierEntries(rest, depth: depth, arePartlyCopied: false) else { return nil }
    guard copy.table(labels: 1..<min(counts.count, DepthLabel.exact + 1), checking: depth) else { return nil }
    for level in keptRuns.indices where !keptRuns[level].isEmpty {
      guard copy.frontierEntries(keptRuns[level], depth: level, arePartlyCopied: level == depth) else { return nil }
    }

    func runs(_ level: Int, from offset: Int, count: Int) -> [FrontierRun] {
      stride(from: 0, to: count, by: arena.entriesPerChunk).map { done in
        FrontierRun(
          entries: base + (first[level] + offset + done) * source.width,
          count: min(arena.entriesPerChunk, count - done),
          depth: level)
      }
    }

    let restRuns = runs(depth, from: 0, count: restCount)
    var levels = (0...depth).map { $0 == depth ? [] : runs($0, from: 0, count: counts[$0]) }
    levels[depth] = restRuns + runs(depth, from: restCount, count: counts[depth] - restCount)
    return Moved(levels: levels, rest: restRuns, next: runs(depth + 1, from: 0, count: counts[depth + 1]))
  }
}

/// Copies states from a compact store to a full one, with all workers.
private struct StateCopy {
  let source: CompactStore
  let target: FullStore
  let base: UnsafeMutablePointer<UInt64>
  let nextIndices: UnsafeMutablePointer<UInt64>
  let work: StoreWork

  /// - Parameter arePartlyCopied: Whether some of these states have been copied already.
  func frontierEntries(_ runs: [FrontierRun], depth: Int, arePartlyCopied: Bool) -> Bool {
    let blocks = runs.flatMap { run in
      stride(from: 0, to: run.count, by: source.thresholds.conversionBlock).map { first in
        FrontierRun(
          entries: run.entries + first, count: min(source.thresholds.conversionBlock, run.count - first), depth: depth)
      }
    }
    return work.pool.forEachRange(of: blocks.count, by: 1) { worker, range in
      let probe = source.probe(worker: worker)
      let targetProbe = target.probe(worker: worker)
      let block = blocks[range.lowerBound]
      probe.forEachFrontierEntry(block.entries, count: block.count) { _, packed in
        put(packed, depth: depth, checking: arePartlyCopied, targetProbe)
      }
      return worker > 0 || !work.shouldAbort()
    }
  }

  /// Copies the states in the source's table whose depth labels are in `labels`.
  ///
  /// - Parameter level: The depth at which some states have been copied already.
  func table(labels: Range<Int>, checking level: Int) -> Bool {
    work.pool.forEachRange(of: source.table.count, by: source.thresholds.conversionBlock) { worker, range in
      let probe = source.probe(worker: worker)
      let targetProbe = target.probe(worker: worker)
      probe.forEachState(slots: range) { entry, packed in
        let depth = Int(entry &>> 56)
        if labels.contains(depth) { put(packed(), depth: depth, checking: depth == level, targetProbe) }
      }
      return worker > 0 || !work.shouldAbort()
    }
  }

  private func put(_ packed: UnsafePointer<UInt64>, depth: Int, checking: Bool, _ probe: FullProbe) {
    let key = hash(packed, width: source.width)
    if checking && probe.find(key: key, packed) != 0 { return }
    let frontierEntry = base + Int(ce_add(nextIndices + depth, 1)) * source.width
    frontierEntry.update(from: packed, count: source.width)
    probe.enter(key: key, label: DepthLabel.label(depth: depth), frontierEntry: frontierEntry)
  }
}
