import DistCheckKernel

extension BreadthFirstSearch {
  /// Checks between two levels that the frontier, the store and the counters agree. Does nothing in a release build.
  func checkInvariants() {
    #if DEBUG
      guard !isStopped else { return }
      assert(!isAnyWorkerBusy, "a worker has a block of the last level")
      arena.checkInvariants(inUse: frontier.runs)
      assert(frontier.runs.allSatisfy { $0.depth == depth }, "the frontier has states of another level")
      // A spilling search counts states that are on disk, and a lossy search forgets the states themselves.
      guard spiller == nil, !Store.isLossy else { return }
      let waiting = frontier.runs.reduce(0) { $0 + $1.count }
      assert(
        peers != nil || storedStates == counters.exploredStates + waiting, "a state is neither explored nor waiting")
      store.checkInvariants(states: storedStates, frontier: frontier.sample(16, entryWords: arena.entryWords).runs)
      forEachState(of: frontier.sample(2, entryWords: arena.entryWords), part: 0, of: 1) { packed in
        let state = Array(UnsafeBufferPointer(start: packed, count: packing.width))
        assert(packing.pack(packing.unpack(state)) == state, "a stored state has bits that mean nothing")
      }
    #endif
  }
}
