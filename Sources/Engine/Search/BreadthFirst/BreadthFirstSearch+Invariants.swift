import DistCheckKernel

extension BreadthFirstSearch {
  /// Checks between two levels that the frontier, the store and the counters agree. Does nothing in a release build.
  func checkInvariants() {
    #if DEBUG
      guard !isStopped else { return }
      assert(!isAnyWorkerBusy, "a worker is still exploring the previous level")
      arena.checkInvariants(inUse: frontier.runs)
      assert(frontier.runs.allSatisfy { $0.depth == depth }, "the frontier contains states at the wrong depth")
      // A spilling search counts states that are on disk, and a lossy search forgets the states themselves.
      guard spiller == nil, !Store.isLossy else { return }
      let waiting = frontier.runs.reduce(0) { $0 + $1.count }
      assert(
        peers != nil || storedStates == counters.exploredStates + waiting,
        "a stored state is neither explored nor in the frontier")
      store.checkInvariants(states: storedStates, frontier: frontier.sample(16, entryWords: arena.entryWords).runs)
      forEachState(of: frontier.sample(2, entryWords: arena.entryWords), part: 0, of: 1) { packed in
        let state = Array(UnsafeBufferPointer(start: packed, count: packing.width))
        assert(packing.pack(packing.unpack(state)) == state, "a stored state has nonzero unused bits")
      }
    #endif
  }
}
