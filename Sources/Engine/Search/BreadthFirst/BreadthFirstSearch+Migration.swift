extension BreadthFirstSearch where Store == CompactStore {
  /// Converts this search to one that stores uncompressed states, for when tree compression does not pay off. Returns
  /// nil, and leaves this search unchanged, if the two stores do not fit in memory together, or if the search is
  /// stopped during the conversion.
  ///
  /// The new search takes over the workers, including any unfinished blocks.
  func withUncompressedStates() -> BreadthFirstSearch<FullStore>? {
    let rest = frontier.runs
    let found = next.runs + writtenRuns
    let move = StateMove(store, depth: depth, rest: rest, next: found, kept: kept.map(\.runs))

    guard byteCount + move.bytes <= bounds.memory,
      let arena = try? FrontierArena(entryWords: packing.width, store.thresholds)
    else { return nil }
    guard let uncompressed = try? FullStore(width: packing.width, arena: arena, workers: pool.count, store.thresholds)
    else {
      arena.deallocate()
      return nil
    }

    guard let moved = during(.goingOver, { move.run(to: uncompressed, arena, $0) }) else {
      uncompressed.deallocate()
      arena.deallocate()
      return nil
    }
    return BreadthFirstSearch<FullStore>(
      takingOver: self, uncompressed, arena,
      kept: KeptLevels(moved.levels.map { Frontier(runs: $0) }, entryWords: arena.entryWords),
      frontier: Frontier(runs: moved.rest), next: Frontier(runs: moved.next))
  }
}
