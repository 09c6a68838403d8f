import CDistCheckEngine
import DistCheckKernel

extension Network: Sequence {
  @inlinable
  public func makeIterator() -> ElementIterator<capacity, Message> {
    guard _slowPath(markedTransport.isSealed) else { return ElementIterator(elements) }
    _ = ce_filter_network(CE_FILTER_LIST_ALL, markedTransport.raw, 0)
    return ElementIterator(withUnsafePointer(to: self) { Self.unsealed($0) }.elements)
  }

  /// The messages that satisfy a predicate. With network sets, this is much faster than a loop that tests each message.
  @inlinable
  public func filter(_ isIncluded: (Message) -> Bool) -> [Message] {
    var matches: [Message] = []
    for message in narrowed(to: isIncluded) where isIncluded(message) { matches.append(message) }
    return matches
  }

  /// A network that has at least the matching messages of this one, and is not sealed.
  @inlinable @inline(__always)
  package func narrowed(to isIncluded: (Message) -> Bool) -> Self {
    guard _slowPath(markedTransport.isSealed) else { return self }
    _ = filterOtherMessages(CE_FILTER_LIST, by: isIncluded)
    return withUnsafePointer(to: self) { Self.unsealed($0) }
  }

  /// A copy that has the messages which the search has just listed, besides those that the sealed network shows.
  @inlinable @inline(never)
  static func unsealed(_ network: UnsafePointer<Self>) -> Self {
    let transport = network.pointee.markedTransport
    var copy = network.pointee
    copy.markedTransport = MarkedTransport(transport.unmarked)
    while let image = UnsafeRawPointer(bitPattern: ce_filter_network(CE_FILTER_NEXT_LISTED, transport.raw, 0)) {
      copy.send(Message.loaded(from: image))
    }
    return copy
  }
}
