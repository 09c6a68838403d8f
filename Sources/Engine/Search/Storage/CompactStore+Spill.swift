import DistCheckRuntime

extension CompactStore: SpillableStore {
  /// Marks the states in the table that seemed new at the depth `label`, but were found at an earlier depth and are
  /// already on disk.
  ///
  /// - Returns: The number of marked states.
  func markDuplicates(_ spill: Spill, label: UInt64, _ work: StoreWork) throws(FileError) -> Int {
    let results = work.pool.map { worker -> (count: Int, failure: FileError?) in
      let probe = probe(worker: worker)
      var count = 0
      do throws(FileError) {
        try spill.states.forEach(part: worker, of: work.pool.count) { entries in
          count += probe.markDuplicates(entries, label: label)
          if worker == 0 { _ = work.shouldAbort() }
        }
      } catch { return (count, error) }
      return (count, nil)
    }
    if let failure = results.compactMap({ $0.failure }).first { throw failure }
    return results.reduce(0) { $0 + $1.count }
  }

  func withoutDuplicates(_ run: FrontierRun) -> FrontierRun {
    let probe = probe(worker: 0)
    var run = run
    var kept = 0
    for k in 0..<run.count where !probe.isDuplicate(run.entries[k]) {
      run.entries[kept] = run.entries[k]
      kept += 1
    }
    run.count = kept
    return run
  }

  /// Always runs to completion, because stopping halfway would leave states both in the table and on disk.
  func moveStates(to spill: Spill, _ work: StoreWork) throws(FileError) {
    let stripe = thresholds.stripeSlots
    for first in stride(from: 0, to: table.count, by: stripe) {
      for entry in table.entries(in: first..<min(first + stripe, table.count))
      where entry &>> 56 != DepthLabel.duplicate {
        try spill.states.append(entry)
      }
      _ = work.shouldAbort()
    }
    try spill.states.flush()
    table.clear(0..<table.count)
    shared.pointee.claims = Claims()
  }

  func forEachState(
    label: UInt64, part: Int, of parts: Int, in spill: Spill, _ body: (UnsafePointer<UInt64>) -> Void
  ) throws(FileError) {
    let probe = probe(worker: part)
    try spill.states.forEach(part: part, of: parts) { entries in
      probe.forEachState(entries) { entry, packed in
        if entry &>> 56 == label { body(packed()) }
      }
    }
  }
}
