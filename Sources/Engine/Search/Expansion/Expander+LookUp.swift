internal import CDistCheckEngine

extension Expander {
  /// Looks up the successors in a store whose keys identify states exactly.
  ///
  /// Most successors were seen recently or occur twice in the block, so only the rest are looked up in the table.
  /// Successors that the constraint excludes need no special handling, because the table never contains them.
  ///
  /// - Returns: The number of new states. Their duplicates are listed as repeats.
  func lookUpKeys(_ label: UInt64) -> Int {
    let block = block
    let labels = block.labels
    let newCount = findNewKeys(count: workerState.pointee.count)
    // Count each run's successors at the next depth: first store running totals, and then take their differences.
    var deeper = 0
    var before = 0
    for k in 0..<workerState.pointee.count {
      deeper &+= UInt64(labels[k]) == label ? 1 : 0
      block.runs[Int(block.runOf[k])].deeper = deeper
    }
    for run in 0..<workerState.pointee.runCount {
      let total = block.runs[run].deeper
      block.runs[run].deeper = total &- before
      before = total
    }
    return newCount
  }

  @inline(__always)
  func findNewKeys(count: Int) -> Int {
    let block = block
    let recent = recent
    let labels = block.labels
    let (listed, repeatCount) = recent.sort(block, count: count)
    let unknownCount = dropRemote(block.unknown, count: listed)
    probe.pointee.findUnknown(block, count: unknownCount)

    // To avoid branches, every index is written to the end of the list, and the list grows only if the state is new.
    var newCount = 0
    for index in 0..<unknownCount {
      let k = block.unknown[index]
      let found = UInt64(block.foundLabels[index])
      labels[k] = UInt8(truncatingIfNeeded: found)
      block.numbers[k] = Int32(truncatingIfNeeded: newCount)
      block.newStates[newCount] = k
      newCount &+= ce_one_if(found == 0)
      recent.remember(block.keys[k], label: found)
    }

    var newRepeats = 0
    for index in 0..<repeatCount {
      let position = block.repeats[index].place
      let first = Int(block.repeats[index].first)
      let found = labels[first]
      labels[Int(position)] = found
      block.repeats[newRepeats] = ce_repeat(place: position, first: UInt32(bitPattern: block.numbers[first]))
      newRepeats &+= ce_one_if(found == 0)
    }
    workerState.pointee.repeatCount = newRepeats
    return newCount
  }

  /// Counts each repeated successor in the same way as the new state that it duplicates.
  ///
  /// - Returns: The number of repeats that the state constraint excludes.
  func settleRepeats(isSelecting: Bool) -> Int {
    var outside = 0
    for index in 0..<workerState.pointee.repeatCount {
      let run = Int(block.runOf[Int(block.repeats[index].place)])
      if block.isOutside[Int(block.repeats[index].first)] {
        outside &+= 1
      } else {
        block.runs[run].deeper &+= 1
        if isSelecting { block.reachesNextLevel[block.runs[run].source] = true }
      }
    }
    return outside
  }

  /// Looks up the successors in a store that compares whole states. Returns the number of new states.
  func lookUpStates(_ excluded: UnsafeMutablePointer<Bool>?, _ label: UInt64) -> Int {
    let width = packing.width
    let packed = block.packed
    let keys = block.keys
    let probe = probe.pointee
    let stateDistance = SuccessorBlock.slotDistance / 2
    for k in 0..<SuccessorBlock.slotDistance { probe.prefetch(key: keys[k]) }
    for k in 0..<stateDistance { probe.prefetchState(key: keys[k]) }

    var newCount = 0
    var k = 0
    for run in 0..<workerState.pointee.runCount {
      let end = block.runs[run].end
      var deeper = 0
      while k < end {
        probe.prefetch(key: keys[k &+ SuccessorBlock.slotDistance])
        probe.prefetchState(key: keys[k &+ stateDistance])
        let isExcluded = if let excluded { excluded[k] } else { false }
        let found = isExcluded ? 0 : probe.find(key: keys[k], packed + k &* width)
        if found == 0 {
          block.newStates[newCount] = k
          newCount &+= 1
        } else if found == label {
          deeper &+= 1
        }
        k &+= 1
      }
      block.runs[run].deeper = deeper
    }
    return dropRemote(block.newStates, count: newCount)
  }

  /// Returns the number of successors that remain in the list.
  private func dropRemote(_ list: UnsafeMutablePointer<Int>, count: Int) -> Int {
    guard let courier = worker.courier, !courier.isReceiving else { return count }
    var kept = 0
    for index in 0..<count {
      list[kept] = list[index]
      kept &+= ce_one_if(!block.isRemote[list[index]])
    }
    return kept
  }
}
