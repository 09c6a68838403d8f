import DistCheckRuntime

/// The hashes of the states that a walk has visited.
///
/// Two states with the same 64-bit hash are treated as one. A collision can keep a walk from taking a step, which
/// another walk can still take. It cannot cause a false finding.
struct WalkMemory {
  private let mask: Int
  private let entries: UnsafeMutablePointer<Entry>
  private let walk: UnsafeMutablePointer<Int>

  /// An entry from an earlier walk counts as empty, so the table never has to be cleared.
  private struct Entry {
    var walk = 0
    var hash: UInt64 = 0
  }

  init(capacity: Int, in memory: ScratchMemory) {
    var size = 16
    while size < 2 * capacity { size *= 2 }
    mask = size - 1
    entries = memory.allocate(size)
    entries.initialize(repeating: Entry(), count: size)
    walk = memory.zeros(1)
  }

  func clear() { walk.pointee += 1 }

  func insert(_ hash: UInt64) {
    var slot = Int(truncatingIfNeeded: hash) & mask
    while entries[slot].walk == walk.pointee && entries[slot].hash != hash { slot = (slot &+ 1) & mask }
    entries[slot] = Entry(walk: walk.pointee, hash: hash)
  }

  @inline(__always)
  func contains(_ hash: UInt64) -> Bool {
    var slot = Int(truncatingIfNeeded: hash) & mask
    while entries[slot].walk == walk.pointee {
      if entries[slot].hash == hash { return true }
      slot = (slot &+ 1) & mask
    }
    return false
  }
}
