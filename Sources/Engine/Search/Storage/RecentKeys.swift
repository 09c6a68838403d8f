internal import CDistCheckEngine
import DistCheckRuntime

/// A cache of the keys that one worker has seen recently, with their labels.
///
/// Many steps commute, so most successors are generated several times in quick succession. This cache fits in the CPU
/// cache, unlike the state table. It must be cleared when the store's keys change.
struct RecentKeys {
  private let entries: UnsafeMutablePointer<UInt64> = .filled(with: 0, count: Int(CE_RECENT_KEYS))
  private let positions: UnsafeMutablePointer<UInt16> = .filled(with: 0, count: Int(CE_RECENT_KEYS))

  func deallocate() {
    entries.deallocate()
    positions.deallocate()
  }

  func clear() { entries.initialize(repeating: 0, count: Int(CE_RECENT_KEYS)) }

  /// Does nothing if the label is 0, which means that the key is unknown.
  @inline(__always)
  func remember(_ key: UInt64, label: UInt64) {
    let entry = entries + ce_recent_slot(key)
    entry.pointee = ce_choose(label == 0, entry.pointee, label &<< 56 | key)
  }

  /// Fills in the labels of the block's successors that are in the cache. Lists each other successor either as a repeat
  /// of an earlier one, or as unknown and to be looked up in the store.
  func sort(_ block: SuccessorBlock, count: Int) -> (unknownCount: Int, repeatCount: Int) {
    assert(count >= 0 && count <= block.capacity)
    var unknownCount = 0
    var repeatCount = 0
    ce_sort_keys(
      block.keys, count, entries, positions, block.labels, block.unknown, &unknownCount, block.repeats, &repeatCount)
    return (unknownCount, repeatCount)
  }
}
