import DistCheckCluster
import DistCheckCore
import DistCheckRuntime

/// Rank 0 writes the report. The other ranks look for predecessors among their states when it asks them.
extension BreadthFirstSearch {
  /// A collective: turns the result of rank 0 into that of all ranks, but for the traces.
  func addOtherRanks(to result: inout CheckResult, _ rank: Rank) {
    if result.diskFailure == nil && rank.diskFailure == nil { result.diskFailure = rank.checkpoints?.failure }
    rank.gatherStatistics(states: storedStates, into: &result)
    var total = counters
    (total.storedStates, total.coverage) = (storedStates, coverage)
    total.add(rank.countersOfOthers)
    (result.distinctStates, result.generatedStates) = (total.storedStates, total.generatedStates)
    result.unexploredStates = total.storedStates - total.exploredStates
    result.statesOutsideConstraint = total.statesOutsideConstraint
    for action in total.coverage.indices { result.actions[action].coverage = total.coverage[action] }
    result.checkpoint = rank.checkpoints.map { .init(isWritten: $0.isWritten) }
  }

  /// On rank 0: the least predecessor of each target among the states of all ranks.
  func predecessors(of targets: [[UInt64]], depth: Int, _ finder: PathFinder, _ rank: Rank) -> [[UInt64]?] {
    rank.world.broadcast([UInt64(depth)] + targets.joined())
    return sharePredecessors(of: targets, depth: depth, finder, rank)
  }

  /// On the other ranks, until rank 0 broadcasts an empty message.
  func servePredecessors(_ finder: PathFinder, _ rank: Rank) {
    while case let words = rank.world.broadcast([]), let depth = words.first {
      let targets = stride(from: 1, to: words.count, by: packing.width).map { Array(words[$0..<$0 + packing.width]) }
      _ = sharePredecessors(of: targets, depth: Int(depth), finder, rank)
    }
  }

  private func sharePredecessors(of targets: [[UInt64]], depth: Int, _ finder: PathFinder, _ rank: Rank) -> [[UInt64]?]
  {
    var writer = WordWriter()
    for found in finder.predecessors(of: targets, depth: depth) { writer.put(found) { $0.put($1) } }
    writer.put(spiller?.readFailure) { $1.write(to: &$0, in: rank.world) }
    writer.put(control.pointee.isLeft)
    var least = [[UInt64]?](repeating: nil, count: targets.count)
    for var reader in rank.world.allGather(writer.words).map({ WordReader($0) }) {
      for target in targets.indices {
        guard let found = reader.optional({ $0.words() }) else { continue }
        if least[target].map({ found.lexicographicallyPrecedes($0) }) ?? true { least[target] = found }
      }
      if let failure = reader.optional({ FileError(&$0) }) { rank.readFailure = failure }
      // A predecessor that is missing then says nothing against the specification.
      if reader.flag() { control.pointee.leave() }
    }
    return least
  }
}
