import DistCheckRuntime

/// Levels that are needed after they were explored: those that hold the states themselves, and deep ones, for traces.
extension BreadthFirstSearch {
  /// Whether the items of a level are needed after it is explored.
  func keeps(_ depth: Int) -> Bool {
    store.keepsItems || depth > DepthLabel.exact && !Store.isLossy
  }

  /// Adds the level that is explored next to `kept`.
  ///
  /// With a disk, each level has chunks of its own, so that it can go there by itself. These chunks may be nearly empty. So
  /// copies of the levels are kept side by side instead, until they take a quarter of the memory for items.
  func keepFrontier() {
    isFrontierKept = keeps(depth) && spill == nil
    guard keeps(depth), let spill else { return kept.append(isFrontierKept ? frontier : Frontier()) }
    copies.count += frontier.runs.reduce(0) { $0 + $1.count }
    if copies.count * 8 <= itemMemory / 4, let copy = copyOfFrontier() { return kept.append(copy) }
    do throws(FileError) {
      try moveKeptLevels(to: spill)
    } catch {
      giveUp(error)
      kept.append(frontier)  // for traces; it is not explored any more
    }
  }

  /// Nil where the arena is used up.
  private func copyOfFrontier() -> Frontier? {
    var cursor = ItemCursor(after: copies.cursor, depth: depth, sharesChunks: true)
    for run in frontier.runs {
      for k in 0..<run.count {
        guard cursor.ensurePlace(arena) else { return nil }
        cursor.place.pointee = run.items[k]
        cursor.commit()
      }
    }
    copies.cursor = cursor
    return Frontier(runs: cursor.runs, spilled: frontier.spilled)
  }

  /// Writes all copies and the frontier to disk, and keeps where they are. Changes nothing if the disk fails.
  private func moveKeptLevels(to spill: Spill) throws(FileError) {
    var moved = KeptLevels([], itemWords: arena.itemWords)
    var chunks: [ItemRun] = []
    for level in kept {
      moved.append(try spill.write(level))
      chunks += level.runs.filter(arena.beginsChunk)
    }
    moved.append(try spill.write(frontier))
    try spill.items.flush()
    kept = moved
    arena.recycle(chunks)
    copies = (ItemCursor(arena), 0)
  }
}
