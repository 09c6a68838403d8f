import DistCheckRuntime

/// A message's place in a diagram. Lists are sorted by queue, and within a queue from old to new.
struct MessageKey: Comparable, BitwiseCopyable {
  let raw: UInt32

  static var messageLimit: Int { 1 << 14 - 1 }
  static var last: MessageKey { MessageKey(raw: .max) }

  /// The rank of the message's queue.
  var queue: UInt32 { raw &>> 14 }
  var message: UInt16 { UInt16(truncatingIfNeeded: raw & 0x3FFF) }

  static func < (left: MessageKey, right: MessageKey) -> Bool { left.raw < right.raw }
}

/// Ranks the queues as the search meets them. The order decides the size of the diagrams, but not their meaning.
///
/// A reply is in flight only if its request no longer is. A diagram has to remember such a dependence for as long as it
/// is between the two, so a reply is placed next to its request. Any other queue begins a new group at the top, because
/// most steps receive and send recent messages, and then rebuild only a few nodes.
struct MessageOrder {
  struct Placement: BitwiseCopyable {
    let message: UInt16
    let neighbour: UInt16?
  }

  private static var groupSize: UInt32 { 16 }

  private let messages: MessageNumbers
  /// For each queue, its rank, or 0 if it has none yet. Smaller ranks are nearer to the top.
  private let ranks: UnsafeMutablePointer<UInt32> = .filled(with: 0, count: MessageKey.messageLimit)
  /// The number of queues in each group.
  private let groups: FlatList<UInt32> = FlatList()

  /// The first message of each ranked queue, from the earliest. The elements never move.
  let placements: FlatList<Placement> = FlatList()

  init(_ messages: MessageNumbers) {
    self.messages = messages
    _ = placements.extend(by: MessageKey.messageLimit)
    placements.removeAll()
  }

  func deallocate() {
    ranks.deallocate()
    groups.deallocate()
    placements.deallocate()
  }

  @inline(__always)
  subscript(message: UInt16) -> MessageKey {
    let rank = rank(of: message)
    if rank.pointee == 0 { place(message, near: nil) }
    return MessageKey(raw: rank.pointee &<< 14 | UInt32(message))
  }

  @inline(__always)
  private func rank(of message: UInt16) -> UnsafeMutablePointer<UInt32> {
    ranks + Int(messages.facts[Int(message)].queue)
  }

  /// Ranks the messages that a step sends, unless their queues have ranks.
  func note(sending sent: UnsafeBufferPointer<UInt16>, after received: UInt16?) {
    for message in sent { note(message, near: sent.count == 1 ? received : nil) }
  }

  /// Ranks a message, unless its queue has a rank.
  @inline(__always)
  func note(_ message: UInt16, near other: UInt16?) {
    if rank(of: message).pointee == 0 { place(message, near: other) }
  }

  @inline(never)
  private func place(_ message: UInt16, near other: UInt16?) {
    let highest = UInt32(MessageKey.messageLimit) * Self.groupSize
    var group = other.map { Int((highest - self[$0].queue) / Self.groupSize) } ?? groups.count
    if group == groups.count || groups[group] == Self.groupSize {
      group = groups.count
      groups.append(0)
    }
    rank(of: message).pointee = highest - UInt32(group) * Self.groupSize - groups[group]
    groups[group] += 1
    placements.append(Placement(message: message, neighbour: other))
  }
}
