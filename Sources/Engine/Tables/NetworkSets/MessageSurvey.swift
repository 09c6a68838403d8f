import DistCheckRuntime

/// Knows which messages the lists of one set have, and which of them all its lists have.
///
/// In an industrial specification, most messages of a core are in all its states. A question about those, or about
/// messages that no state has, needs no operation on the diagram.
final class MessageSurvey {
  private struct Marks {
    /// The last survey in which the message occurred, was the oldest of its queue, and was in every list.
    var isPresent: UInt32 = 0
    var isHead: UInt32 = 0
    var isCertain: UInt32 = 0
    /// The message's bit during the search for certain messages, or 0.
    var bit: UInt64 = 0
  }

  private(set) var set: Diagram = .empty
  let present: FlatList<UInt16> = FlatList()
  let heads: FlatList<UInt16> = FlatList()
  /// A measure of the time spent here, in the unit of `Diagrams.work`.
  private(set) var work: Int = 0

  private let diagrams: Diagrams
  private let facts: UnsafePointer<MessageNumbers.Facts>
  private let marks: UnsafeMutablePointer<Marks> = .filled(with: Marks(), count: MessageKey.messageLimit)
  private var number: UInt32 = 1
  private let shortestList: FlatList<UInt16> = FlatList()
  /// For each visited node, the bits of the messages that all its lists have.
  private let common: FlatList<UInt64> = FlatList()

  init(_ diagrams: Diagrams) {
    self.diagrams = diagrams
    facts = UnsafePointer(diagrams.messages.facts)
  }

  deinit {
    for list in [present, heads, shortestList] { list.deallocate() }
    common.deallocate()
    marks.deallocate()
  }

  @inline(__always)
  func isHead(_ message: UInt16) -> Bool { marks[Int(message)].isHead == number }

  /// True only of a message in a growing network, and only of 64 at a time.
  @inline(__always)
  func isCertain(_ message: UInt16) -> Bool { marks[Int(message)].isCertain == number }

  /// The diagrams have been renumbered.
  func forget() { set = .empty }

  /// The set must not be empty.
  func take(of set: Diagram) {
    guard set != self.set else { return }
    self.set = set
    if number == .max {
      marks.update(repeating: Marks(), count: MessageKey.messageLimit)
      number = 0
    }
    number += 1
    present.removeAll()
    heads.removeAll()

    var nodeCount = 0
    diagrams.forEachMessage(in: set) { [marks, present, heads, number] message, isHead in
      nodeCount &+= 1
      let own = marks + Int(message)
      if exchange(&own.pointee.isPresent, with: number) != number { present.append(message) }
      if isHead && exchange(&own.pointee.isHead, with: number) != number { heads.append(message) }
    }
    work &+= 1 &+ nodeCount / 4
    if diagrams[set].shortest > 0 { findCertainMessages() }
  }

  private func findCertainMessages() {
    diagrams.pickShortest(of: set, into: shortestList)
    var bit: UInt64 = 1
    for message in shortestList.elements where facts[Int(message)].order == .growing {
      marks[Int(message)].bit = bit
      bit <<= 1
    }
    guard bit != 1 else { return }

    common.removeAll()
    let firstMark = diagrams.beginTraversal()
    let certain = commonMessages(of: set, firstMark)
    diagrams.endTraversal(at: firstMark + UInt32(common.count))
    work &+= common.count / 4
    for message in shortestList.elements where exchange(&marks[Int(message)].bit, with: 0) & certain != 0 {
      marks[Int(message)].isCertain = number
    }
  }

  private func commonMessages(of set: Diagram, _ firstMark: UInt32) -> UInt64 {
    if set.isLeaf { return set.isEmpty ? .max : 0 }
    let node = diagrams.nodes.base + Int(set.node)
    if node.pointee.mark >= firstMark { return common.base[Int(node.pointee.mark &- firstMark)] }

    let withKey = marks[Int(node.pointee.key.message)].bit | commonMessages(of: node.pointee.tails, firstMark)
    let bits = node.pointee.others.isEmpty ? withKey : withKey & commonMessages(of: node.pointee.others, firstMark)
    node.pointee.mark = firstMark &+ UInt32(truncatingIfNeeded: common.count)
    common.append(bits)
    return bits
  }

  /// Bounds on the number of a filter's messages in any list of the set, once a message has been received from it.
  func counts(of filter: MessageFilter, without received: UInt16?) -> ClosedRange<UInt16> {
    var least: UInt16 = 0
    var most: UInt16 = 0
    var hasCopies = false
    for message in present.elements where filter.contains(message) {
      if facts[Int(message)].order != .growing {
        hasCopies = true
      } else if message != received {
        most &+= 1
        if isCertain(message) { least &+= 1 }
      }
    }
    return least...(hasCopies ? .max : most)
  }
}
