import DistCheckCluster
import DistCheckKernel

/// Synchronises the ranks in rounds. In each round, every rank gathers a bounded number of words for the others, and
/// then all ranks exchange them.
final class Rounds {
  let world: Communicator
  let outgoing: UnsafeMutableBufferPointer<[UInt64]>
  private let maxWords: Int
  private let control: UnsafeMutablePointer<SearchControl>
  /// Given the bytes in use, returns the reason why this rank has to give up, if any.
  private let obstacle: (_ bytes: Int) -> LivenessOutcome.Obstacle?

  private enum Flag { static let busy: UInt64 = 1, done: UInt64 = 2, memory: UInt64 = 4, stopShift: UInt64 = 3 }

  init(
    _ world: Communicator, maxWords: Int, _ control: UnsafeMutablePointer<SearchControl>,
    obstacle: @escaping (_ bytes: Int) -> LivenessOutcome.Obstacle?
  ) {
    self.world = world
    self.maxWords = maxWords
    self.control = control
    self.obstacle = obstacle
    outgoing = .copy(of: Array(repeating: [], count: world.size))
  }

  deinit {
    outgoing.deinitialize()
    outgoing.deallocate()
  }

  func share(ofWords words: Int) -> Int { max(1, maxWords / words) }

  /// Ends a round by exchanging the gathered words. This is a collective operation.
  ///
  /// - Parameters:
  ///   - isBusy: Whether this rank needs another round.
  ///   - isDone: Whether this rank knows that no rank needs another round.
  /// - Returns: Whether there is another round.
  /// - Throws: An obstacle on all ranks, if any rank gives up.
  func exchange(
    isBusy: Bool, isDone: Bool = false, bytes: Int, _ receive: (UnsafeBufferPointer<UInt64>, _ source: Int) -> Void
  ) throws(LivenessOutcome.Obstacle) -> Bool {
    var own = (isBusy ? Flag.busy : 0) | (isDone ? Flag.done : 0)
    switch obstacle(bytes) {
    case .memory: own |= Flag.memory
    case nil: break
    default: own |= (control.pointee.stopReason ?? .interrupt).code << Flag.stopShift
    }

    for rank in outgoing.indices { outgoing[rank].append(own) }
    let messages = world.allToAll(Array(outgoing))
    for rank in outgoing.indices { outgoing[rank] = [] }

    if let reason = messages.lazy.compactMap({ StopReason(code: $0.last! >> Flag.stopShift) }).first {
      control.pointee.request(reason)
      throw .stopped
    }
    let flags = messages.reduce(0) { $0 | $1.last! }
    if flags & Flag.memory != 0 { throw .memory }

    for (source, message) in messages.enumerated() {
      message.withUnsafeBufferPointer { receive(UnsafeBufferPointer(rebasing: $0.dropLast()), source) }
    }
    return flags & (Flag.busy | Flag.done) == Flag.busy
  }
}
