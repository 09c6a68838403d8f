import CDistCheckEngine
import DistCheckKernel

/// A message that a network can carry. It is usually your own enum with payloads, or a ``Packet``.
///
/// On a `.fifo` ``Network``, messages keep their order if they have the same `from` and `to`, or if the type declares
/// `var link: Int` and they have the same `link`.
public protocol NetworkMessage {
  /// Messages with the same link keep their order on a first-in, first-out network.
  ///
  /// If you do not declare this property, there is one link for each pair of `from` and `to`. These are stored
  /// properties of the message, or labels in its cases. The default value only stands for that rule.
  var link: Int { get }

  /// Whether the type is declared in code that the command has rewritten for flat collections.
  @_documentation(visibility: internal) static var _isFlat: Bool { get }
}

extension NetworkMessage {
  @inlinable
  public var link: Int { Layout.Links.byAddress }

  @_documentation(visibility: internal) @inlinable @inline(__always)
  public static var _isFlat: Bool { false }
}

/// A network, which holds the messages that are in flight.
///
/// The ``Transport`` says whether messages arrive in order, get lost or are duplicated. The actions that send and
/// receive are the same for every transport. Having more than `capacity` messages in flight is an evaluation error. A
/// network takes three bytes plus the memory of `capacity` messages. Operations are O(capacity).
///
/// A `.fifo` network keeps the order of messages on each *link*, and messages on different links can overtake each
/// other. By default, there is one link for each pair of `from` and `to`, which are fields of the message or labels in
/// its cases. To choose the links yourself, declare `var link: Int { … }` in the message type. For example,
/// `var link: Int { 0 }` puts all messages into one queue. You have to declare `link` if two different messages can be
/// on a link that lacks `from` or `to`, or on which both are the same number.
@frozen
public struct Network<let capacity: Int, Message: NetworkMessage> {
  @usableFromInline var elements: Elements<capacity, Message>
  @usableFromInline var markedTransport: MarkedTransport

  /// Creates a network with no messages in flight.
  @inlinable
  public init(_ transport: Transport) {
    elements = Self.noMessages()
    markedTransport = MarkedTransport(transport)
    if transport.isFIFO { Addresses<Message>.register() }
    if transport.isFIFO || transport.loses || transport.duplicates { transport.watch() }
  }

  /// The network's guarantees about order, loss and duplication.
  @_alwaysEmitIntoClient  // With `@inlinable`, a key path to this property crashes Swift 6.3.
  public var transport: Transport { @inline(__always) get { markedTransport.unmarked } }

  /// The number of messages in flight.
  @inlinable
  public var count: Int {
    guard _slowPath(markedTransport.isSealed) else { return elements.count }

    // On a sealed network, the search supplies the number of other messages. A negative answer makes the count at most
    // 0, which disables any upper bound on it.
    let others = ce_query_network(markedTransport.raw, nil, elements.count)
    return others < 0 ? others &+ 1 : others &+ elements.count
  }

  @inlinable
  public var isEmpty: Bool { count == 0 }

  @inlinable
  public var isFull: Bool { count == capacity }

  /// The maximum number of messages in flight.
  @inlinable
  public var capacity: Int { Self.capacity }

  /// Whether this message is in flight, even if it cannot be delivered yet.
  @inlinable
  public func contains(_ message: Message) -> Bool {
    let message = Self.cleared(message)
    if _slowPath(markedTransport.isSealed), isAmongOtherMessages(message) { return true }
    return markedTransport.isFIFO || Message.holdsHandles ? slot(of: message) != nil : elements.has(message)
  }

  /// Asks the search about the messages that a sealed network does not show.
  @inlinable
  func isAmongOtherMessages(_ message: Message) -> Bool {
    if _isPOD(Message.self) && !Message.holdsHandles {
      return withUnsafePointer(to: message) { ce_query_network(markedTransport.raw, $0, 0) } != 0
    }
    return withImage(of: message) { ce_query_network(markedTransport.raw, $0, 0) } != 0
  }

  /// Lets the search apply a predicate to the messages that a sealed network does not show.
  @inlinable @inline(__always)
  func filterOtherMessages(_ call: ce_filter_call, by predicate: (Message) -> Bool) -> Int {
    // The code that reads compiled specifications stops at this call, and so never meets the loop.
    _ = ce_filter_network(CE_FILTER_BEGIN, markedTransport.raw, 0)
    return withUnsafePointer(to: self) { Self.filter(otherMessagesOf: $0, call, by: predicate) }
  }

  /// This takes a pointer, so that the optimiser cannot read the count on a path on which the network is not sealed. The
  /// transition cache would take that for a read of all messages.
  @inlinable @inline(never)
  static func filter(
    otherMessagesOf network: UnsafePointer<Self>, _ call: ce_filter_call, by predicate: (Message) -> Bool
  ) -> Int {
    let transport = network.pointee.markedTransport.raw
    let holdsHandles = Message.holdsHandles
    var isMatch = false
    while let image = UnsafeRawPointer(bitPattern: ce_filter_network(CE_FILTER_NEXT, transport, isMatch ? 1 : 0)) {
      isMatch = predicate(holdsHandles ? Images.loadPooled(image) : loadImage(image))
    }
    let answer = ce_filter_network(call, transport, network.pointee.elements.count)
    // In a whole network, the predicate may meet one of the shown messages before the first match, and fail on it.
    if call == CE_FILTER_CONTAINS { _fixLifetime(network.pointee.elements.count(where: predicate)) }
    return answer
  }

  @inlinable
  public func contains(where predicate: (Message) -> Bool) -> Bool {
    if _slowPath(markedTransport.isSealed), filterOtherMessages(CE_FILTER_CONTAINS, by: predicate) != 0 { return true }
    return elements.contains(where: predicate)
  }

  @inlinable
  public func allSatisfy(_ predicate: (Message) -> Bool) -> Bool { !contains { !predicate($0) } }

  @inlinable
  public func count(where predicate: (Message) -> Bool) -> Int {
    let others = _slowPath(markedTransport.isSealed) ? filterOtherMessages(CE_FILTER_COUNT, by: predicate) : 0
    return others &+ elements.count(where: predicate)
  }

  /// Adds a message to the network.
  @inlinable
  public mutating func send(_ message: Message) {
    let message = Self.cleared(message)
    if Elements<capacity, Message>.canBeSplit && markedTransport.isGrowing && !Message.holdsHandles {
      return elements.add(message, isSet: true, full: .network)
    }
    var index: Int
    if markedTransport.isFIFO {
      if message.link == Layout.Links.byAddress && Addresses<Message>.exist { Addresses<Message>.watch(message) }
      index = elements.count
      while index > 0, compareLinks(elements[index &- 1], message) > 0 { index &-= 1 }
    } else {
      let position = self.position(of: message)
      if position.isPresent && markedTransport.isGrowing { return }
      index = position.index
    }
    elements.insert(message, at: index, full: .network)
  }

  /// Removes one copy of a message from the network. If there are several, it removes the oldest on the link.
  ///
  /// An action that is declared with `receiving:` does this automatically.
  @inlinable
  public mutating func remove(_ message: Message) {
    markedTransport.allowLooking()
    guard let index = slot(of: Self.cleared(message)) else {
      specificationFailure("cannot remove a message that is not in the network")
    }
    removeMessage(at: index)
  }

  /// Drops every message that satisfies the predicate, for example those in the buffers of a crashed node.
  @inlinable
  public mutating func removeAll(where predicate: (Message) -> Bool) {
    if _slowPath(markedTransport.isSealed) {
      let marks = filterOtherMessages(CE_FILTER_REMOVE, by: predicate)
      markedTransport = MarkedTransport(raw: UInt8(truncatingIfNeeded: marks))
    }
    guard Message.holdsHandles else { return elements.removeAll(where: predicate) }
    let old = elements
    elements = Self.noMessages()
    for index in 0..<old.count where !predicate(old[index]) { elements.appendWithinCapacity(old[index]) }
  }

  /// Whether the message at an index can be received next. On a FIFO network, only the oldest message of each link can.
  /// Among identical copies, only the first counts.
  @inlinable
  func isDeliverable(at index: Int) -> Bool {
    if index == 0 { return true }
    if markedTransport.isFIFO { return compareLinks(elements[index &- 1], elements[index]) != 0 }
    return markedTransport.isGrowing || !areSame(index &- 1, index)
  }

  @inlinable
  func deliverable(at index: Int) -> Message? { isDeliverable(at: index) ? elements[index] : nil }

  /// The same for a role's `Receive`.
  @inlinable
  func receivable(at index: Int) -> Message? {
    markedTransport.allowReceiving()
    return deliverable(at: index)
  }
}

/// A ``Network`` for which you need not choose a capacity.
///
/// ```swift
/// var network = UnboundedNetwork<Message>(.unordered.losing)
/// ```
/// It starts with room for 32 messages. If that is not enough, `distcheck check` and `distcheck simulate` compile the file
/// again with room for 128, and then for 512. Everywhere else, and with `--checkpoint` or `--distributed`, a 33rd message
/// is an evaluation error, unless you pass `-D networkCapacity=N`. `prove` needs that option or `--any-size`. `diff`,
/// `mutate` and the function `check` in your own package do not have it, so use a ``Network`` if they need more room.
///
/// Do not use `isFull`, `capacity` or the ready-made eavesdropper, which would make the capacity a bound of your model.
/// The command reports them as errors, but a package's own build cannot.
public typealias UnboundedNetwork<Message: NetworkMessage> = Network<32, Message>

extension Network: BitwiseCopyable where Message: BitwiseCopyable {}

extension Network: Choosable {
  @inlinable
  public var choiceCount: Int {
    markedTransport.allowLooking()
    return elements.count
  }

  /// The messages that can be received next, each once.
  @inlinable
  public func choice(at index: Int) -> Message? {
    markedTransport.allowLooking()
    return deliverable(at: index)
  }

  @inlinable
  public var _instanceCount: Int {
    markedTransport.allowChoosing()
    return elements.count
  }

  @inlinable
  public func _argument(of instance: Int) -> Message? { deliverable(at: instance) }

  @inlinable
  public static var _isNetwork: Bool { true }
}

extension Network: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    let distance = MemoryLayout<Self>.offset(of: \.markedTransport)! - MemoryLayout<Self>.offset(of: \.elements)!
    let list = try Elements<capacity, Message>.layout(
      isOrdered: false, links: links(transportAt: distance),
      isSet: { ($0 + distance).load(as: Transport.self).isGrowing })
    let messages = Layout.Field(name: "messages", offset: MemoryLayout<Self>.offset(of: \.elements)!, layout: list)
    return Layout(Self.self, .hidden(try Layout.Field("transport", \Self.markedTransport), behind: messages))
  }
}
