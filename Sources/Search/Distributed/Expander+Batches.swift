internal import CDistCheckEngine
import DistCheckCluster
import DistCheckCore

/// What a worker of a distributed search has beside its expander.
final class Courier {
  let router: Router
  /// The batch that it is storing, how many states of it were taken up, and how many of those the block has.
  fileprivate(set) var batch: Envelope?
  fileprivate var taken = 0
  fileprivate var inBlock = 0
  /// The answer so far.
  fileprivate var bits: [UInt64] = []

  init(_ router: Router) { self.router = router }
}

/// The states that other ranks send.
extension Expander {
  /// Puts the next states that have arrived into the block; `advance` then stores them. No block is in work.
  ///
  /// - Parameter whileWaiting: Is called while there is nothing to do, and the worker must not go on. False ends the wait.
  /// - Returns: False where the worker is to go on with the frontier.
  func receive(from exchange: BatchExchange, depth: Int, whileWaiting: () -> Bool) -> Bool {
    guard let courier = workerState.pointee.courier else { return false }
    answerBlock(courier, exchange)
    while courier.batch == nil {
      let work = exchange.work(for: worker)
      for answer in work.answers { courier.router.settle(answer, depth: depth, coverage: workerState.pointee.coverage) }
      (courier.batch, courier.taken, courier.bits) = (work.batch, 0, [])
      if work.batch != nil { break }
      guard work.waits else { return false }
      guard whileWaiting() else { return true }
    }
    courier.batch?.words.withUnsafeBufferPointer { words in
      let states = (words.count - BatchExchange.headerWords) / packing.width
      courier.inBlock = min(block.capacity, states - courier.taken)
      let first = words.baseAddress! + BatchExchange.headerWords + courier.taken * packing.width
      beginReceived(first, count: courier.inBlock, depth: depth)
    }
    return true
  }

  /// Each state is a run of its own, which then says whether the state belongs to the next level.
  private func beginReceived(_ states: UnsafePointer<UInt64>, count: Int, depth: Int) {
    block.packed.update(from: states, count: count * packing.width)
    for k in 0..<count {
      block.runs[k] = SuccessorRun(end: k &+ 1, source: -1, action: -1)
      block.runOf[k] = UInt16(truncatingIfNeeded: k)
    }
    block.isExcluded.update(repeating: false, count: count)
    (workerState.pointee.count, workerState.pointee.runCount) = (count, count)
    (workerState.pointee.depth, workerState.pointee.sourceCount) = (depth, 0)
    (workerState.pointee.isPrepared, workerState.pointee.knowsExcluded) = (true, true)
    workerState.pointee.isReceived = true
  }

  private func answerBlock(_ courier: Courier, _ exchange: BatchExchange) {
    guard let batch = courier.batch, courier.inBlock > 0 else { return }
    let (first, count) = (courier.taken, courier.inBlock)
    courier.bits += repeatElement(0, count: (first + count + 63) / 64 - courier.bits.count)
    courier.bits.withUnsafeMutableBufferPointer { bits in
      for k in 0..<count {
        bits[(first &+ k) &>> 6] |= UInt64(truncatingIfNeeded: block.runs[k].deeper) &<< UInt64(first &+ k)
      }
    }
    (courier.taken, courier.inBlock) = (first + count, 0)
    guard BatchExchange.headerWords + courier.taken * packing.width == batch.words.count else { return }
    exchange.answer(batch, bits: courier.bits)
    courier.batch = nil
  }

  /// Only the new ones of the states that were received are shown to the specification.
  func unpackNewStates(_ newCount: Int) {
    for k in UnsafeBufferPointer(start: block.newStates, count: newCount) {
      packing.unpack(block.packed + k &* packing.width, into: block.successors + k &* packing.stateWords)
    }
  }
}
