import DistCheckKernel

/// Gives access to the replies of a service or a method in the raw bytes of a state.
struct ReplyList {
  /// The offsets in the state of the first reply, the transport and the number of replies.
  let first: Int
  let transport: Int
  private let countOffset: Int
  let stride: Int
  /// The offsets in a reply of its target, its caller and its port, in that order.
  private let connection: ClosedRange<Int>

  init?(_ service: LoweredService) {
    let network = service.site.layout.storedFields[1]
    guard case .hidden(let transport, let messages) = network.layout.kind, case .list(let list) = messages.layout.kind
    else { return nil }

    let start = service.site.offset + network.offset
    first = start + messages.offset + list.elementsOffset
    countOffset = start + messages.offset + list.countOffset
    self.transport = start + transport.offset
    stride = list.element.stride
    connection = list.element.storedFields[1].offset...list.element.storedFields[2].offset
  }

  func reply(_ index: Int, in state: UnsafeRawPointer) -> UnsafeMutablePointer<UInt8> {
    UnsafeMutableRawPointer(mutating: state + first + index * stride).assumingMemoryBound(to: UInt8.self)
  }

  func receiver(of index: Int, in state: UnsafeRawPointer) -> (process: Int, port: Int) {
    let port = reply(index, in: state) + connection.upperBound
    return (Int(port[-1]), Int(port[0]))
  }

  /// The index of the reply that a step has added to a connection which had no replies before.
  ///
  /// Bodies cannot be compared, because the step may have renumbered their counters.
  func added(from before: UnsafeRawPointer, to after: UnsafeRawPointer) -> Int? {
    guard count(in: after) > count(in: before) else { return nil }
    return (0..<count(in: after)).first { new in
      !(0..<count(in: before)).contains { old in
        connection.allSatisfy { reply(old, in: before)[$0] == reply(new, in: after)[$0] }
      }
    }
  }

  func count(in state: UnsafeRawPointer) -> Int {
    Int(state.loadUnaligned(fromByteOffset: countOffset, as: UInt16.self))
  }
}
