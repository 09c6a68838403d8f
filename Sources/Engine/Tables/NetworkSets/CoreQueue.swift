import DistCheckRuntime

/// The cores that wait to be explored. They are taken in rounds, and in each round by their numbers.
///
/// Cores are numbered as they are discovered, so most of them get the lists of all their predecessors before their turn.
/// A model can have new cores forever, so a round ends at a limit, which grows from round to round.
struct CoreQueue {
  private(set) var count: Int = 0
  /// A bit for each core.
  private let waiting: FlatList<UInt64> = FlatList()
  private var cursor: Int = 0
  private var endOfRound: Int = 256

  func deallocate() { waiting.deallocate() }

  mutating func insert(_ core: Int) {
    if core >> 6 >= waiting.count { waiting.append(repeating: 0, count: core >> 6 + 1 - waiting.count) }
    let bit: UInt64 = 1 &<< UInt64(core & 63)
    if waiting[core >> 6] & bit == 0 { count &+= 1 }
    waiting[core >> 6] |= bit
  }

  /// The queue must not be empty.
  mutating func take() -> Int {
    while true {
      if cursor >= endOfRound {
        endOfRound += endOfRound / 2
        cursor = 0
      }
      if cursor >> 6 >= waiting.count { cursor = 0 }
      let later = waiting[cursor >> 6] &>> UInt64(cursor & 63)
      guard later != 0 else {
        cursor = (cursor | 63) + 1
        continue
      }
      let core = cursor + later.trailingZeroBitCount
      waiting[core >> 6] &= ~(1 &<< UInt64(core & 63))
      count -= 1
      cursor = core + 1
      return core
    }
  }
}
