import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

/// A flat collection is trivially copyable, but its bytes are only a handle. Library code that works on the bytes of
/// trivial values has to use the images of such values instead.
@usableFromInline
enum Handles {
  /// Whether a trivial type has a flat collection in it.
  @usableFromInline @inline(never)
  static func occur(in type: Any.Type) -> Bool {
    guard FlatCode.isLinked else { return false }
    // The address of the type itself is the key for its unused bytes. No type has an odd address.
    let key = unsafeBitCast(type, to: UnsafeRawPointer.self) + 1
    if let entry = ce_find_type(key) { return entry.pointee.blanks != nil }

    let occur = (try? Layout.of(type))?.holdsFlatCollections ?? false
    ce_add_type(key, occur ? key : nil, 0)
    return occur
  }
}

extension NetworkMessage {
  /// This is a constant false outside flat code, so the optimiser removes all code that depends on it.
  @inlinable @inline(__always)
  static var holdsHandles: Bool {
    _isFlat && _isPOD(Self.self) && MemoryLayout<Self>.alignment == 8 && Handles.occur(in: Self.self)
  }

  @inlinable @inline(__always)
  static func loaded(from image: UnsafeRawPointer) -> Self {
    holdsHandles ? Images.loadPooled(image) : loadImage(image)
  }
}

// The operations of a network that depend on the bytes of its messages.
extension Network {
  @inlinable @inline(__always)
  static func noMessages() -> Elements<capacity, Message> {
    Message.holdsHandles ? Elements(filler: Filler<Message>.discovered) : Elements()
  }

  @inlinable @inline(__always)
  static func cleared(_ message: Message) -> Message {
    Message.holdsHandles ? withImage(of: message) { Images.loadPooled($0) } : UnusedBytes.cleared(message)
  }

  @inlinable
  static func compareImages(_ left: Message, _ right: Message) -> Int {
    withMemory(of: left) { left in withMemory(of: right) { Images.compare(left, $0, Message.self) } }
  }

  @inlinable @inline(__always)
  func position(of message: Message) -> (index: Int, isPresent: Bool) {
    guard Message.holdsHandles else { return elements.position(of: message) }
    for index in 0..<elements.count {
      let order = Self.compareImages(elements[index], message)
      if order >= 0 { return (index, order == 0) }
    }
    return (elements.count, false)
  }

  @inlinable @inline(__always)
  func slot(of message: Message) -> Int? {
    guard Message.holdsHandles else { return elements.firstIndex(of: message) }
    return (0..<elements.count).first { Self.compareImages(elements[$0], message) == 0 }
  }

  @inlinable @inline(__always)
  func areSame(_ first: Int, _ second: Int) -> Bool {
    Message.holdsHandles ? Self.compareImages(elements[first], elements[second]) == 0 : elements.areSame(first, second)
  }

  @inlinable @inline(__always)
  mutating func removeMessage(at index: Int) {
    elements.remove(at: index)
    if Message.holdsHandles { elements.put(Filler<Message>.discovered, at: elements.count) }
  }
}
