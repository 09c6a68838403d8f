import DistCheckRuntime

/// Levels that are needed after they were explored: those that hold the states themselves, and deep ones, for traces.
extension BreadthFirstSearch {
  /// Whether the frontier entries of a level are needed after it is explored.
  func keeps(_ depth: Int) -> Bool {
    store.keepsFrontiers || depth > DepthLabel.exact && !Store.isLossy
  }

  /// Adds the level that is explored next to `kept`.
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
}
