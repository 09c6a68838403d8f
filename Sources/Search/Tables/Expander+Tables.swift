internal import CDistCheckEngine
import DistCheckCore
import DistCheckTables

/// Explores a block by `TransitionTables`. A block with a deadlock, an evaluation error or a violated step property goes to the
/// compiled code as a whole.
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
    guard goesOn(after: keys.worker.explore(), keys) else { return }
    let (walk, label) = (keys.worker.walk, DepthLabel.label(depth: workerState.pointee.depth &+ 1))
    let claim = walk.pointee.stepCount
    // The compiled code counts the last states before the bound one by one.
    if ce_load(&control.pointee.takenStates) + UInt64(claim) > control.pointee.maxStates {
      return handOverTabledBlock()
    }
    guard store.claim(claim) else {
      workerState.pointee.tabledClaim = claim
      return workerState.pointee.wantsRoom = true
    }
    var inserted = 0
    defer { store.settle(claim, inserted: inserted, worker: worker) }
    keys.makeKeys()
    if keys.tables.hasDirectPredicates {
      keys.table.find(walk.pointee.keys, count: claim, labels: walk.pointee.labels)
      guard goesOn(after: keys.worker.checkDirectly(), keys) else { return }
    }
    for (property, var state) in keys.worker.findings {
      canonicalizer?.canonicalize(&state)
      let position = Position.state(packing.pack(state), depth: workerState.pointee.depth + 1, nil)
      workerState.pointee.findings.note(property: property, position)
    }
    inserted = insertSuccessors(keys, label: label)
    ce_count_deeper_steps(walk, UInt8(label))
    compareWithCode(keys)
    var deeper = 0
    for action in system.actions.indices {
      workerState.pointee.coverage[action].enabled &+= Int(walk.pointee.enabled[action])
      workerState.pointee.coverage[action].taken &+= Int(walk.pointee.taken[action])
      workerState.pointee.coverage[action].newStates &+= Int(walk.pointee.deeper[action])
      deeper &+= Int(walk.pointee.deeper[action])
    }
    if walk.pointee.outsideCount > 0 || deeper < walk.pointee.stepCount { workerState.pointee.isAcyclicSoFar = false }
    workerState.pointee.storedStates &+= inserted
    workerState.pointee.generatedStates &+= walk.pointee.outcomeCount
    workerState.pointee.statesOutsideConstraint &+= walk.pointee.outsideCount
    workerState.pointee.skippedStates &+= walk.pointee.outsideCount
    workerState.pointee.exploredStates &+= count
    workerState.pointee.tabledStates &+= count
    workerState.pointee.tabledCount = 0
  }

  private func goesOn(after outcome: TableWorker.Outcome, _ keys: PartKeys) -> Bool {
    if keys.tables.needsMaintenance { ce_store(&control.pointee.rendezvous, 1) }
    if control.pointee.isLeft {
      workerState.pointee.tabledCount = 0
      leaveBlock(unfinished: keys.worker.failedPart.map(number(of:)))
      return false
    }
    if outcome == .needsMaintenance { workerState.pointee.wantsRoom = true }
    if outcome == .needsCode { handOverTabledBlock() }
    return outcome == .done
  }

  /// - Returns: How many of the successors were new. Another worker can have been faster.
  private func insertSuccessors(_ keys: PartKeys, label: UInt64) -> Int {
    let (walk, isBounded) = (keys.worker.walk, control.pointee.maxStates != UInt64.max)
    let (count, labels) = (walk.pointee.stepCount, walk.pointee.labels!)
    if isBounded { keys.table.find(walk.pointee.keys, count: count, labels: labels) }
    var (first, inserted) = (0, 0)
    while first < count {
      // Under a bound, new states are counted one by one.
      if isBounded && labels[first] != 0 {
        first += 1
        continue
      }
      guard workerState.pointee.cursor.ensureRoom(arena), !isBounded || takeOne() else {
        control.pointee.request(.memory)
        workerState.pointee.hasOmitted = true
        (labels + first).update(repeating: 0, count: count - first)
        break
      }
      let size = isBounded ? 1 : min(count - first, workerState.pointee.cursor.room)
      let added = keys.table.insert(
        walk.pointee.keys + first, count: size, labels: labels + first, label: label,
        new: workerState.pointee.cursor.address)
      workerState.pointee.cursor.commit(added)
      if isBounded && added == 0 { _ = ce_add(&control.pointee.takenStates, UInt64.max) }
      (first, inserted) = (first + size, inserted + added)
    }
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
      let agrees = flaw == nil ? keys.worker.agreesWithCode(at: source) : true
      // Where the tables cannot list the outcomes at present, the next state takes the place of this one.
      if agrees == nil { workerState.pointee.nextComparison = first + source + 1 }
      if agrees == false && !control.pointee.isStopped {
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
