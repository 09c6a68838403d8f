/// Gives access to the requests of a service or a method in the raw bytes of a state.
@frozen @usableFromInline
package struct RequestList {
  /// The byte offsets in the state of the first request, the request count and the transport.
  @usableFromInline package let first: Int
  @usableFromInline package let countOffset: Int
  @usableFromInline package let transport: Int
  @usableFromInline package let stride: Int
  /// The size of a request's body. The body is followed by the connection, and then by one byte of marks.
  @usableFromInline package let bodySize: Int
  @usableFromInline package let marks: Int

  @inlinable package static var lateMark: UInt8 { 1 }
  @inlinable package static var endMark: UInt8 { 2 }

  /// Returns nil if the service is unused, and so has no request list.
  package init?(_ service: Layout.Site) {
    guard case .hidden(let transport, let messages) = service.layout.storedFields[0].layout.kind,
      case .list(let list) = messages.layout.kind, case .packet(let caller, _, let body) = list.element.kind
    else { return nil }
    first = service.offset + messages.offset + list.elementsOffset
    countOffset = service.offset + messages.offset + list.countOffset
    self.transport = service.offset + transport.offset
    stride = list.element.stride
    bodySize = body.layout.size
    marks = caller.offset + caller.layout.size - 1
  }

  @inlinable @inline(__always)
  package func count(in state: UnsafeRawPointer) -> Int {
    Int(state.loadUnaligned(fromByteOffset: countOffset, as: UInt16.self))
  }

  @inlinable @inline(__always)
  package func request(_ index: Int, in state: UnsafeRawPointer) -> UnsafeMutablePointer<UInt8> {
    UnsafeMutableRawPointer(mutating: state + (first &+ index &* stride)).assumingMemoryBound(to: UInt8.self)
  }

  /// Removes some of the late requests. The others keep their order and their connections.
  @inlinable @inline(__always)
  package func removeLate(in state: UnsafeMutableRawPointer, where isRemoved: (UnsafePointer<UInt8>) -> Bool) {
    var index = count(in: state)
    while index > 0 {
      index &-= 1
      let own = request(index, in: state)
      guard own[marks] & Self.lateMark != 0, isRemoved(own) else { continue }
      if index > 0 && own[marks] & Self.endMark != 0 {
        var byte = bodySize
        while byte < marks && own[byte] == own[byte &- stride] { byte &+= 1 }
        if byte == marks { own[marks &- stride] |= Self.endMark }
      }
      let last = count(in: state) &- 1
      own.update(from: own + stride, count: (last &- index) &* stride)
      request(last, in: state).update(repeating: 0, count: stride)
      state.storeBytes(of: UInt16(truncatingIfNeeded: last), toByteOffset: countOffset, as: UInt16.self)
    }
  }
}
