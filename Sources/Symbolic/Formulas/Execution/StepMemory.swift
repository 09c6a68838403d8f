import DistCheckKernel

/// The memory for running a step: the source state, and the successors of one or more instances of an action.
///
/// Everything is stored behind pointers, since an evaluation error exits the step with a non-local jump.
package final class StepMemory {
  package let source: UnsafeMutableRawPointer
  package let successor: UnsafeMutableRawPointer
  package let buffer: UnsafeMutablePointer<SuccessorBuffer>
  /// For each successor, the ordinal of the instance that leads to it.
  let ordinals: UnsafeMutablePointer<UInt32>
  /// The size of a state in bytes.
  package let size: Int
  /// The capacity of the successor buffer, in states.
  let room: Int

  package init(_ system: TransitionSystem, room: Int = 1) {
    size = system.layout.words * 8
    self.room = room
    source = .allocate(byteCount: size + 64, alignment: 16)
    successor = .allocate(byteCount: size * room + 64, alignment: 16)
    successor.initializeMemory(as: UInt8.self, repeating: 0, count: size * room)
    buffer = .allocate(capacity: 1)
    ordinals = .allocate(capacity: room)
  }

  deinit {
    source.deallocate()
    successor.deallocate()
    buffer.deallocate()
    ordinals.deallocate()
  }

  package func begin(from state: [UInt64]) {
    assert(8 * state.count >= size)
    source.copyMemory(from: state, byteCount: size)
    buffer.initialize(to: SuccessorBuffer(next: successor, room: room, stride: size, ordinals: ordinals))
  }

  /// How many instances were enabled.
  var count: Int { room - buffer.pointee.room }

  package var isTaken: Bool { count > 0 }

  /// The words of a successor, exactly as the action's effect left them.
  func words(_ index: Int) -> [UInt64] {
    assert(index >= 0 && index < room)
    let start = (successor + index * size).assumingMemoryBound(to: UInt64.self)
    return Array(UnsafeBufferPointer(start: start, count: size / 8))
  }
}
