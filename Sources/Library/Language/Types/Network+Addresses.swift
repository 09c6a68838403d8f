import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

extension Network {
  /// Compares the links of two messages whose unused payload bytes are cleared. The result is negative if the left one
  /// comes first. For a ``Packet``, the optimiser reduces this to a comparison of the two numbers.
  @inlinable
  func compareLinks(_ left: Message, _ right: Message) -> Int {
    let first = left.link
    let second = right.link
    if first != second { return first < second ? -1 : 1 }
    guard first == Layout.Links.byAddress, Addresses<Message>.exist else { return 0 }
    return Addresses<Message>.compare(left, right)
  }

  /// Describes the links to the engine.
  ///
  /// - Parameter distance: The distance in bytes from the list of messages to the transport.
  static func links(transportAt distance: Int) -> Layout.Links {
    Layout.Links(
      keepsOrder: { ($0 + distance).load(as: Transport.self).isFIFO },
      link: { Message.loaded(from: $0).link },
      addressOrder: { Addresses<Message>.order?.pointee }, declaresLink: { declaresLink }, messageType: Message.self)
  }

  /// Whether the message type implements `link`. Swift cannot tell, so this asks a made-up message. Only the user's own
  /// implementation can fail on that message, and the failure is not a mistake that should be printed.
  private static var declaresLink: Bool {
    guard let codec = try? ImageCodec.validated(Message.self) else { return false }
    var image = [UInt8](repeating: 0, count: codec.stride)
    guard codec.writePlaceholder(to: &image) else { return false }
    let link = withoutErrorOutput { unlessFailing { [image] in codec.load(Message.self, from: image).link } }
    return link != Layout.Links.byAddress
  }
}

extension Transport {
  /// Tells the `NetworkWatch` about a network that is being created.
  @inlinable @inline(never)
  func watch() { if let watch = NetworkWatch.running { note(in: watch) } }

  @usableFromInline @inline(never)
  func note(in watch: NetworkWatch) {
    // A model may be set up again during its search, and its initial states have been examined already.
    if ValueCache.current.acceptsConstants { return }
    if isFIFO { watch.note(.fifo) }
    if loses { watch.note(.losing) }
    if duplicates { watch.note(.duplicating) }
  }
}

/// Looks up the order of the addresses of a message type. This type is the key in the engine's table of types.
@usableFromInline
enum Addresses<Message: NetworkMessage> {
  /// Whether some registered type has addresses. If not, a network need not look its own type up.
  @inlinable
  static var exist: Bool { ce_known_blanks() & 4 != 0 }

  /// Nil if no message has an address. The first call registers the type.
  @inlinable
  static var order: UnsafePointer<AddressOrder>? {
    guard let entry = ce_find_type(unsafeBitCast(Self.self, to: UnsafeRawPointer.self)) else {
      return discoverAddresses(of: Message.self, key: Self.self)
    }
    return entry.pointee.blanks?.assumingMemoryBound(to: AddressOrder.self)
  }

  @inlinable @inline(never)
  static func register() { _ = order }

  /// Tells the `NetworkWatch` about a message that is being sent.
  @inlinable @inline(never)
  static func watch(_ message: Message) {
    guard let watch = NetworkWatch.running, !watch.hasSeen(.selfLink), let order, order.pointee.hasNumbers else {
      return
    }
    let isToItself =
      _isPOD(Message.self) && !Message.holdsHandles
      ? withMemory(of: message) { order.pointee.isToSameNumber($0) }
      : withImage(of: message) { order.pointee.isToSameNumber($0) }
    if isToItself { watch.note(.selfLink) }
  }

  /// This is not inlined, because its size would stop whole effects from being inlined.
  @inlinable @inline(never)
  static func compare(_ left: Message, _ right: Message) -> Int {
    guard let order else { return 0 }
    if _slowPath(ce_has_link_overrides()), ce_link_override() != CE_NO_LINK_OVERRIDE { return Int(ce_link_override()) }
    guard _isPOD(Message.self), !Message.holdsHandles else {
      return withImage(of: left) { left in withImage(of: right) { order.pointee.compare(left, $0) } }
    }
    return withMemory(of: left) { left in withMemory(of: right) { order.pointee.compare(left, $0) } }
  }
}

@usableFromInline @inline(never)
func discoverAddresses(of message: Any.Type, key: Any.Type) -> UnsafePointer<AddressOrder>? {
  // A type without a layout is refused where it is stored.
  let order = (try? Layout.of(message)).flatMap { AddressOrder(MessageAddresses($0)) }
    .map { UnsafePointer(UnsafeMutablePointer.copying([$0])) }
  ce_add_type(unsafeBitCast(key, to: UnsafeRawPointer.self), order, order == nil ? 0 : UInt32(CE_SOME_ADDRESSED))
  return order
}
