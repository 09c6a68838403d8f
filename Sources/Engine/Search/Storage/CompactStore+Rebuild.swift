import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// Records when the split points of the trees are next chosen, and how much time those choices have taken.
struct TreeChoice {
  private(set) var next: Int
  private let factor: Int
  var spent = Duration.zero
  /// The time per state that the last conversion took.
  var timePerState = Duration.zero

  init(_ thresholds: StorageThresholds) {
    next = thresholds.firstReshape
    factor = max(2, thresholds.reshapeFactor)
  }

  mutating func skip(to states: Int) { while next <= states { next *= factor } }

  /// Postpones the choice until the number of states has doubled, when the time budget will be larger.
  mutating func postpone(at states: Int) { next = 2 * states }
}

extension CompactStore: AdaptableStore {
  var wantsRebuild: Bool { hasTrees && shared.pointee.claims.count >= shared.pointee.choice.next }
  var hasTrees: Bool { shared.pointee.nodes != nil && encoding.isPlain }

  /// Chooses new split points from a sample of the stored states, and converts all keys, using all workers.
  ///
  /// The old and the new table are both in memory during the conversion. The store does not change until every key has
  /// been converted, so the conversion can be abandoned at any time.
  func rebuild(frontierRuns: [FrontierRun], _ work: StoreWork) {
    guard let nodes = shared.pointee.nodes, wantsRebuild else { return }
    let states = shared.pointee.claims.count
    let start = ContinuousClock.now
    let share = work.elapsed * thresholds.reshapeShare
    let time = max(thresholds.reshapeGrace, share) - shared.pointee.choice.spent
    defer { shared.pointee.choice.spent += ContinuousClock.now - start }
    shared.pointee.choice.skip(to: states)
    guard byteCount * 2 < work.maxBytes else { return }
    let all = states + frontierRuns.reduce(0) { $0 + $1.count }
    guard shared.pointee.choice.timePerState * all < time else { return shared.pointee.choice.postpone(at: states) }

    let sample = sample(work.pool)
    let shape = TreeShape(width: width, bits: bits, sample: sample, work.pool)
    let nodesBefore = sample.nodeCount(bits: bits, splitPoints: shapeSplitPoints)
    let nodesAfter = sample.nodeCount(bits: bits, splitPoints: shape.splitPoints)
    // Estimate the number of nodes after the conversion. If the current trees already have few nodes, the saving is too
    // small to be worth the time.
    let expected = Int(Double(nodes.count) * Double(nodesAfter) / Double(max(1, nodesBefore)))
    let bytes = TreeCost.bytes(states: states, nodes: nodes.count)
    let expectedBytes = TreeCost.bytes(states: states, nodes: expected)
    guard shape.splitPoints != shapeSplitPoints, Double(expectedBytes) < thresholds.reshapeGain * Double(bytes),
      let conversion = try? KeyConversion(self, to: shape, frontierRuns, expectedNodes: expected, work)
    else { return shape.deallocate() }

    let begin = ContinuousClock.now
    let isDone = conversion.run(until: start + time)
    let converted = max(1, conversion.convertedStates)
    shared.pointee.choice.timePerState = (ContinuousClock.now - begin) / converted
    guard isDone else {
      conversion.release()
      return shared.pointee.choice.postpone(at: states)
    }
    adopt(conversion)
  }

  /// Converts every state to its key in another encoding. No worker may be running.
  ///
  /// - Returns: False, with nothing changed, if both forms do not fit in memory at once or the search has to stop.
  func changeKeys(to encoding: KeyEncoding, frontierRuns: [FrontierRun], _ work: StoreWork) -> Bool {
    guard let conversion = convertKeys(to: encoding, frontierRuns: frontierRuns, work) else { return false }
    if encoding.isPlain { shared.pointee.choice.skip(to: shared.pointee.claims.count) }
    adopt(conversion)
    return true
  }

  func convertKeys(to encoding: KeyEncoding, frontierRuns: [FrontierRun], _ work: StoreWork) -> KeyConversion? {
    guard byteCount + table.byteCount < work.maxBytes else { return nil }
    let needsSample = encoding.isPlain && shared.pointee.claims.count >= shared.pointee.choice.next
    let shape =
      if bits <= Self.directBits {
        TreeShape(directWidth: width)
      } else if needsSample {
        TreeShape(width: width, bits: bits, sample: sample(work.pool), work.pool)
      } else {
        TreeShape(width: width, bits: bits, splitPoints: shapeSplitPoints)
      }

    let conversion = try? KeyConversion(self, to: shape, encoding: encoding, frontierRuns, expectedNodes: 0, work)
    guard let conversion, conversion.run(until: nil) else {
      if let conversion { conversion.release() } else { shape.deallocate() }
      return nil
    }
    return conversion
  }

  private func adopt(_ conversion: KeyConversion) {
    conversion.exchange()
    conversion.release()
    shared.pointee.review?.begin(states: shared.pointee.claims.count, nodes: nodes?.count ?? 0)
  }

  private func sample(_ pool: WorkerPool) -> TreeSample {
    let count = max(1, thresholds.sampleBits / bits)
    let states = max(1, shared.pointee.claims.count)
    let slotCount = table.count
    // Sample runs of consecutive slots. The more states the table holds, the further apart the runs are.
    let runSlots = 64
    let stride = max(runSlots, slotCount / states * runSlots, runSlots * (states / count))
    let samples = pool.map { worker in
      var sample: [UInt64] = []
      sample.reserveCapacity(2 * min(states, count) * width / pool.count)
      let probe = probe(worker: worker)
      for first in Swift.stride(from: worker * stride, to: slotCount, by: pool.count * stride) {
        probe.forEachState(slots: first..<min(first + runSlots, slotCount)) { _, packed in
          sample += UnsafeBufferPointer(start: packed(), count: width)
        }
      }
      return sample
    }
    return TreeSample(width: width, states: samples.reduce(into: [], +=))
  }
}
