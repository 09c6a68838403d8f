internal import CDistCheckEngine
import DistCheckCore
import DistCheckTables

/// Explores a block by `TransitionTables`. They serve only a block in which nothing happens that a report would name. Every
/// other block goes to the compiled code as a whole, so all findings come from there.
extension Expander {
  func beginByTables(_ entries: UnsafePointer<UInt64>, count: Int, depth: Int) {
    // These tests need the same sample as without tables.
    if determinism.wantsNext(depth: depth) || samplesSymmetryOften || workerState.pointee.canonicalSamples < 256 {
      begin(entries, count: count, depth: depth)
      checkSymmetry()
      checkDeterminism()
      for source in 0..<count where workerState.pointee.canonicalSamples < 256 { checkCanonical(source: source) }
      dropSources()
    }
    workerState.pointee.tabledKeys.update(from: entries, count: count)
    workerState.pointee.tabledCount = count
    workerState.pointee.depth = depth
  }

  private func checkCanonical(source: Int) {
    checkCanonical(block.sources + source * packing.stateWords, at: position(ofSource: source))
  }

  private func dropSources() {
    workerState.pointee.sourceCount = 0
    workerState.pointee.isSieved = false
  }

  /// Leaves the block to the compiled code.
  func handOverTabledBlock() {
    let count = workerState.pointee.tabledCount
    workerState.pointee.tabledCount = 0
    if count > 0 { begin(workerState.pointee.tabledKeys, count: count, depth: workerState.pointee.depth) }
  }

  /// Explores the block, hands it over, or keeps it and asks for a rendezvous. Nothing is counted unless it is explored.
  func advanceByTables() {
    guard let keys = probe.pointee.partKeys else { return }
    let count = workerState.pointee.tabledCount
    keys.load(workerState.pointee.tabledKeys, count: count)
    let outcome = keys.worker.explore(count)
    if keys.tables.needsMaintenance { ce_store(&control.pointee.rendezvous, 1) }
    if control.pointee.isLeft {
      workerState.pointee.tabledCount = 0
      return leaveBlock(unfinished: keys.worker.failedPart.map(number(of:)))
    }
    let (walk, isBounded) = (keys.worker.walk, control.pointee.maxStates != UInt64.max)
    let claim = walk.pointee.successorCount
    switch outcome {
    case .needsMaintenance: return workerState.pointee.wantsRoom = true
    case .needsCode: return handOverTabledBlock()
    case .done: break
    }
    // The compiled code counts the last states before the bound one by one.
    if isBounded && ce_load(&control.pointee.takenStates) + UInt64(claim) > control.pointee.maxStates {
      return handOverTabledBlock()
    }
    guard store.claim(claim) else {
      workerState.pointee.tabledClaim = claim
      return workerState.pointee.wantsRoom = true
    }
    compareWithCode(keys)
    keys.makeKeys(walk.pointee.successors, count: claim)
    let inserted = insertSuccessors(keys, isBounded: isBounded)
    store.settle(claim, inserted: inserted, worker: worker)
    for action in system.actions.indices {
      workerState.pointee.coverage[action].enabled &+= Int(walk.pointee.coverage[action] &>> 32)
      workerState.pointee.coverage[action].taken &+= Int(walk.pointee.coverage[action] & 0xFFFF_FFFF)
    }
    if walk.pointee.outsideCount > 0 { workerState.pointee.isAcyclicSoFar = false }
    workerState.pointee.storedStates &+= inserted
    workerState.pointee.generatedStates &+= walk.pointee.outcomeCount
    workerState.pointee.statesOutsideConstraint &+= walk.pointee.outsideCount
    workerState.pointee.skippedStates &+= walk.pointee.outsideCount
    workerState.pointee.exploredStates &+= count
    workerState.pointee.tabledStates &+= count
    workerState.pointee.tabledCount = 0
  }

  /// - Returns: How many of the successors were new.
  private func insertSuccessors(_ keys: PartKeys, isBounded: Bool) -> Int {
    let (walk, table, coverage) = (keys.worker.walk.pointee, keys.table, workerState.pointee.coverage)
    let (successors, steps, rows) = (walk.successors!, walk.steps!, walk.tables.pointee.rows!)
    let label = DepthLabel.label(depth: workerState.pointee.depth &+ 1)
    var (inserted, deeper) = (0, 0)
    for first in stride(from: 0, to: walk.successorCount, by: block.capacity) {
      let count = min(block.capacity, walk.successorCount - first)
      for k in 0..<count { block.keys[k] = successors[first &+ k].low }
      let newCount = findNewKeys(count: count)
      for index in 0..<newCount {
        let key = block.keys[block.newStates[index]]
        guard workerState.pointee.cursor.ensureRoom(arena), !isBounded || takeOne() else {
          control.pointee.request(.memory)
          workerState.pointee.hasOmitted = true
          return inserted
        }
        // Another worker can have been faster.
        if table.insert(key, label: label) == 0 {
          workerState.pointee.cursor.address[0] = key
          workerState.pointee.cursor.commit()
          recent.remember(key, label: label)
          inserted &+= 1
        } else if isBounded {
          _ = ce_add(&control.pointee.takenStates, UInt64.max)
        }
      }
      for k in 0..<count {
        let outcome = UnsafeRawPointer(rows + Int(UInt32(truncatingIfNeeded: steps[first &+ k])))
        let isDeeper = ce_one_if(block.labels[k] == 0) | ce_one_if(UInt64(block.labels[k]) == label)
        coverage[Int(outcome.assumingMemoryBound(to: ce_outcome.self).pointee.action)].newStates &+= isDeeper
        deeper &+= isDeeper
      }
    }
    if deeper < walk.successorCount { workerState.pointee.isAcyclicSoFar = false }
    return inserted
  }

  /// Runs the compiled code on a sample of the sources, and tests these as a search without tables tests its sample.
  private func compareWithCode(_ keys: PartKeys) {
    let first = workerState.pointee.tabledStates
    while workerState.pointee.nextComparison < first + workerState.pointee.tabledCount {
      let source = workerState.pointee.nextComparison - first
      workerState.pointee.nextComparison += keys.tables.comparisonInterval
      begin(workerState.pointee.tabledKeys + source, count: 1, depth: workerState.pointee.depth)
      if !samplesSymmetryOften { checkSymmetry(isSample: true) }
      checkCanonical(source: 0)
      // A specification that is not deterministic disagrees with any table, and is to hear the real reason.
      var flaw = determinism.examine(block.packedSources, position(ofSource: 0))
      if flaw == nil && !keys.worker.agreesWithCode(at: source) && !control.pointee.isStopped {
        flaw = asymmetry(of: 0, isThorough: true, seed: 0) ?? .tablesDisagree
      }
      if let flaw { workerState.pointee.findings.note(flaw, at: position(ofSource: 0)) }
      dropSources()
    }
  }

  /// As `StateEvaluation` numbers the parts of a specification.
  private func number(of part: SpecificationPart) -> Int {
    switch part {
    case .action(let action): action
    case .property(let property): system.actions.count + property
    case .constraint: determinism.constraintPart
    case .mayStop: determinism.mayStopPart
    }
  }
}
