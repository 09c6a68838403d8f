import DistCheckKernel

/// A table of the requests to one service that are dropped once their caller stops waiting for the reply.
/// `LateRequests` fills in the table.
@frozen @usableFromInline
struct InertRequests {
  @usableFromInline var list: RequestList?
  /// The bodies of these requests, stored consecutively. `mask` has the significant bits of a body.
  @usableFromInline var bodies: UnsafeBufferPointer<UInt8> = .init(start: nil, count: 0)
  @usableFromInline var mask: UnsafeBufferPointer<UInt8> = .init(start: nil, count: 0)
  @usableFromInline var count: Int = 0

  /// The position of the bits in the request transport that turn dropping on. They hold the service's number, or 0 if
  /// dropping is off. The setting is in the state because both modes share the same compiled actions.
  @inlinable static var markShift: UInt8 { 5 }

  @_alwaysEmitIntoClient @inline(never)
  static func drop(_ table: UnsafePointer<InertRequests>, in state: UnsafeMutableRawPointer) {
    guard let list = table.pointee.list, state.load(fromByteOffset: list.transport, as: UInt8.self) &>> markShift != 0
    else { return }
    list.removeLate(in: state) { request in
      for index in 0..<table.pointee.count {
        var byte = 0
        while byte < list.bodySize
          && request[byte] & table.pointee.mask[byte] == table.pointee.bodies[index &* list.bodySize &+ byte]
        {
          byte &+= 1
        }
        if byte == list.bodySize { return true }
      }
      return false
    }
  }
}

/// A copy of a state on the stack, padded so that it can be read in whole words.
@frozen @usableFromInline
struct StateRoom<State> {
  @usableFromInline var state: State
  @usableFromInline var end: UInt64 = 0

  @inlinable @inline(__always)
  init(_ state: UnsafeRawPointer) { self.state = state.assumingMemoryBound(to: State.self).pointee }

  /// An invariant that passes two copies of each state to a test. It is compiled with the specification, because the
  /// transition cache needs an instrumented copy of it.
  @inlinable
  static func invariant(_ test: Unmanaged<InertnessTest>) -> (UnsafeRawPointer) -> Bool {
    { state in
      guard _isPOD(State.self) else {
        test._withUnsafeGuaranteedRef { $0.run(onCopiesOf: state) }
        return true
      }

      var first = StateRoom(state)
      var second = StateRoom(state)
      withUnsafeMutablePointer(to: &first) { first in
        withUnsafeMutablePointer(to: &second) { second in test._withUnsafeGuaranteedRef { $0.run(state, first, second) }
        }
      }
      return true
    }
  }
}

extension StateRoom: BitwiseCopyable where State: BitwiseCopyable {}
