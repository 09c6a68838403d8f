import DistCheckKernel

extension BreadthFirstSearch {
  /// Gives the workers the guard filter, if another process has finished writing it.
  ///
  /// - Returns: The maximum number of source states in a block.
  func lookForSieve(levelSize: Int) -> Int {
    if let (path, behaviour) = sieveFile, levelSize >= thresholds.leastSieved,
      var sieve = Sieve(contentsOf: path, behaviour: behaviour)
    {
      sieveFile = nil
      // Whether a fault action is enabled depends on the remaining fault budget, so such actions are not filtered.
      if system.faultLimits != nil {
        for index in sieve.actions.indices where system.actions[index].fault != nil { sieve.leaveOut(action: index) }
      }
      if sieve.actions.count == system.actions.count {
        let least = thresholds.leastSieved
        for worker in workers { worker.sieve = SourceSieve(sieve, worker.workspace, leastSources: least) }
      }
    }
    return workers[0].sieve == nil ? thresholds.sources : Sieve.capacity
  }
}
