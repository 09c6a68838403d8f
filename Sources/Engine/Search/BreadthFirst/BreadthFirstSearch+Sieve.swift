import DistCheckKernel

extension BreadthFirstSearch {
  /// Gives the workers the sieve, if another process has written it meanwhile.
  ///
  /// - Returns: How many states a block may have.
  func lookForSieve(levelSize: Int) -> Int {
    if let (path, behaviour) = sieveFile, levelSize >= thresholds.leastSieved,
      var sieve = Sieve(contentsOf: path, behaviour: behaviour)
    {
      sieveFile = nil
      // Whether a fault is a step at all depends on what is left of the budget.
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
