internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

extension TabledExpansion {
  /// Explores the block with the step cache, or hands it over to the compiled code. Counters change only if the block
  /// was explored.
  func advance(_ expander: Expander<some StateStore>, _ contents: ContentKeys) {
    let cache = contents.worker
    let count = sourceCount
    guard succeeds(cache, expander, { [self] in cache.explore(sources, count: count, workspace.canonicalizer) })
    else { return }

    let claim = cache.keys.count
    guard reserve(claim, expander) else { return }
    var inserted = 0
    defer { expander.store.settle(claim, inserted: inserted, worker: expander.worker.number) }

    guard succeeds(cache, expander, { [self] in judgeNewStates(contents) && checkStopping(cache) }) else { return }
    noteFindings(cache)
    for source in scratch.stalls.elements { confirmStall(source, expander) }
    sampled.removeAll()
    for source in 0..<count where cache.sources.base[source].isSampled { sampled.append(source) }
    compareWithCode(expander, isSampled: { cache.sources.base[$0].isSampled(action: $1) }) { source in
      let fact = cache.contradiction(inSource: source, key: sources[source], workspace.canonicalizer)
      return fact.map { .contradicts(.tablesDisagree(about: $0.rawValue, cache: .stepCache)) } ?? .agrees
    }

    removeOutsideStates(cache)
    let label = DepthLabel.label(depth: workerState.pointee.depth &+ 1)
    let labels = scratch.labels(count: cache.keys.count)
    inserted = insert(cache.keys.base, count: cache.keys.count, labels: labels, label: label, contents.table, expander)

    var deeper = 0
    let coverage = workerState.pointee.coverage
    let actions = cache.actions.base
    for index in 0..<cache.keys.count {
      let isDeeper = ce_one_if(labels[index] == 0) | ce_one_if(UInt64(labels[index]) == label)
      coverage[Int(actions[index])].newStates &+= isDeeper
      deeper &+= isDeeper
    }
    for (action, tally) in cache.tallies.enumerated() {
      coverage[action].enabled &+= tally.enabled
      coverage[action].taken &+= tally.taken
    }
    // Under symmetry, a step from one member of an orbit to another also leads back to its source.
    if deeper + (workspace.canonicalizer == nil ? cache.unchangedCount : 0) < claim {
      expander.worker.cycleHints.pointee.isAcyclicSoFar = false
    }

    cache.exploredStates &+= count
    finishBlock(inserted: inserted, generated: claim, outside: scratch.outside.count)
  }

  /// Runs code that uses the cache. If that code fails, the block is handed over or abandoned.
  private func succeeds(_ cache: StepCacheWorker, _ expander: Expander<some StateStore>, _ body: @escaping () -> Bool)
    -> Bool
  {
    let isDone = unlessFailing(body) ?? false
    if control.pointee.isLeft {
      abandonBlock(unfinished: isDone ? nil : cache.lastPart)
      return false
    }
    if !isDone { handOver(to: expander) }
    return isDone
  }

  private func judgeNewStates(_ contents: ContentKeys) -> Bool {
    let cache = contents.worker
    let keys = cache.keys.base
    scratch.outside.removeAll()
    cache.predicates.beginBlock(goals: workerState.pointee.goals)
    cache.predicates.listDoubtful(among: cache.keys, in: scratch.doubtful)

    for index in scratch.doubtful.elements { contents.table.prefetch(keys[index]) }
    for index in scratch.doubtful.elements where contents.table.find(keys[index]).label == 0 {
      guard let isWithinConstraint = cache.predicates.judge(keys[index]) else { return false }
      if !isWithinConstraint { scratch.outside.append(index) }
    }
    return true
  }

  /// The equivalent of `Expander.checkStopping`. Returns false if the block has a deadlock.
  private func checkStopping(_ cache: StepCacheWorker) -> Bool {
    scratch.stalls.removeAll()
    for (index, source) in cache.sources.elements.enumerated() {
      let isIdle = !source.hasStep || !source.leadsElsewhere
      guard isIdle || !workerState.pointee.stopping.isRestricted else { continue }
      guard let mayStop = cache.predicates.mayStop(sources[index]) else { return false }
      if mayStop { continue }

      workerState.pointee.stopping.isRestricted = true
      if !source.hasStep { return false }
      if isIdle { scratch.stalls.append(index) }
    }
    return true
  }

  private func noteFindings(_ cache: StepCacheWorker) {
    for finding in cache.predicates.findings.elements {
      var packed = [UInt64](repeating: 0, count: workspace.packing.width)
      cache.restore(finding.key, into: &packed)
      workerState.pointee.findings.note(
        property: finding.property, .state(packed, depth: workerState.pointee.depth + 1, nil))
    }
  }

  private func removeOutsideStates(_ cache: StepCacheWorker) {
    let outside = scratch.outside.elements
    guard let first = outside.first else { return }
    let keys = cache.keys.base
    let actions = cache.actions.base

    var removed = 0
    for index in first..<cache.keys.count {
      if removed < outside.count && outside[removed] == index {
        removed &+= 1
      } else {
        keys[index &- removed] = keys[index]
        actions[index &- removed] = actions[index]
      }
    }
    cache.keys.truncate(to: cache.keys.count - removed)
  }

  struct Scratch {
    /// The indices of the successors that have to be judged, and of those that the constraint excludes.
    let doubtful: FlatList<Int> = FlatList()
    let outside: FlatList<Int> = FlatList()
    /// The source states that may be deadlocks although they have steps.
    let stalls: FlatList<Int> = FlatList()
    private let foundLabels: FlatList<UInt8> = FlatList()

    func labels(count: Int) -> UnsafeMutablePointer<UInt8> {
      foundLabels.removeAll()
      return foundLabels.extend(by: count)
    }

    func deallocate() {
      for list in [doubtful, outside, stalls] { list.deallocate() }
      foundLabels.deallocate()
    }
  }
}
