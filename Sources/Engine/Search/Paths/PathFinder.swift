import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Finds shortest paths to positions by recomputation. Working backwards from the last level, it expands the states of
/// the previous level, and picks the least one that leads to the target.
///
/// This takes at most about as long as the search did, and needs no extra memory. All positions share the same passes.
struct PathFinder {
  let system: TransitionSystem
  let pool: WorkerPool
  /// If the search is stopped, no paths are found.
  let control: UnsafeMutablePointer<SearchControl>
  /// Replaces `predecessors` in a distributed search.
  var predecessorsOnAllRanks: ((_ targets: [[UInt64]], _ depth: Int) -> [[UInt64]?])?
  /// Calls a body with the packed form of each state in a worker's part of a level that may lead to one of the targets.
  let forEachCandidate: (_ targets: [[UInt64]], _ depth: Int, _ part: Int, (UnsafePointer<UInt64>) -> Void) -> Void

  /// A path to each position, or nil if there is none; see `Path.init(through:)`.
  func paths(to positions: [Position]) -> [Path?] {
    var chains = positions.map { [$0.source.state] }
    let depths = positions.map { $0.source.depth }
    for depth in (1..<(depths.max() ?? 1)).reversed() {
      let sought = positions.indices.filter { depths[$0] > depth && !chains[$0].isEmpty }
      if sought.isEmpty { continue }  // after a stop, avoid reading the level from disk
      let found = (predecessorsOnAllRanks ?? predecessors)(sought.map { chains[$0].last! }, depth)
      for (index, predecessor) in zip(sought, found) {
        // A predecessor can be missing if the specification is not deterministic.
        if let predecessor { chains[index].append(predecessor) } else { chains[index] = [] }
      }
    }
    return zip(chains, positions).map { chain, position in
      chain.isEmpty
        ? nil : Path(through: chain.reversed(), of: system, control: control)?.extended(to: position)
    }
  }

  /// For each target, the least state of a level that leads to it.
  func predecessors(of targets: [[UInt64]], depth: Int) -> [[UInt64]?] {
    let symmetry = system.symmetry
    let results = pool.map { part -> [[UInt64]?] in
      var found = [[UInt64]?](repeating: nil, count: targets.count)
      let search = EdgeSearch(system, symmetry, control, where: { targets.contains($2) }) { edge in
        let state = edge.source
        for index in targets.indices where targets[index] == edge.target {
          if found[index].map({ state.lexicographicallyPrecedes($0) }) ?? true { found[index] = state }
        }
      }
      forEachCandidate(targets, depth, part) { search.visit($0) }
      search.finish()
      return found
    }
    return targets.indices.map { target in results.compactMap { $0[target] }.min { $0.lexicographicallyPrecedes($1) } }
  }
}
