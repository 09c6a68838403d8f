import DistCheckRuntime

/// The priorities of one walk in probabilistic concurrency testing.
///
/// Each action counts as one thread of control, and its instances are chosen uniformly. With one priority per instance,
/// none of eight five-second runs found the loss of a committed entry in `Specs/raft.swift`. With one per action, five
/// of eight did.
struct Priorities {
  private let actionCount: Int
  private let priorities: UnsafeMutablePointer<UInt64>
  private let changePoints: UnsafeMutablePointer<Int>
  private let changePointCount: Int
  private let depth: Int
  private let lowest: UnsafeMutablePointer<UInt64>

  init(actionCount: Int, changePoints count: Int, depth: Int, in memory: ScratchMemory) {
    self.actionCount = actionCount
    self.depth = depth
    changePointCount = count
    priorities = memory.allocate(actionCount)
    changePoints = memory.allocate(count)
    lowest = memory.allocate(1)
  }

  func begin(_ random: inout RandomSource) {
    lowest.pointee = 1 << 62
    for action in 0..<actionCount { priorities[action] = random.next() | 1 << 63 }
    for k in 0..<changePointCount { changePoints[k] = 1 + random.below(depth) }
  }

  @inline(__always)
  func priority(of action: Int) -> UInt64 {
    assert(action >= 0 && action < actionCount)
    return priorities[action]
  }

  /// At a change point, the action gets the lowest priority of all.
  func take(_ action: Int, depth: Int) {
    for k in 0..<changePointCount where changePoints[k] == depth {
      lowest.pointee -= 1
      priorities[action] = lowest.pointee
    }
  }
}
