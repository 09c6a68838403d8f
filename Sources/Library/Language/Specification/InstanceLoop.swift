import DistCheckKernel

/// The loop over an action's instances. It is shared by plain actions, program lines and servers.
@usableFromInline
enum InstanceLoop<State> {
  /// Writes the successor of each enabled instance. The guard and the effect are inlined into the loop.
  ///
  /// The function types here have no type parameters of their own; otherwise the optimiser leaves a call and a
  /// conversion at each instance.
  ///
  /// - Parameters:
  ///   - count: How many instances there are in this state.
  ///   - isEnabled: Whether the instance with this ordinal is enabled.
  ///   - effect: Applies the instance to a copy of the state. The original state remains readable.
  @inlinable @inline(__always)
  static func explore(
    _ source: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int, _ limit: Int,
    count: Int, isEnabled: (UnsafePointer<State>, Int) -> Bool,
    effect: (UnsafeMutablePointer<State>, UnsafePointer<State>, Int) -> Void
  ) -> Int {
    let state = source.assumingMemoryBound(to: State.self)
    let end = limit < count ? limit : count
    // Decoding an ordinal takes divisions, which are cheaper if the compiler knows that it is not negative.
    var ordinal = first > 0 ? first : 0
    while ordinal < end {
      if isEnabled(state, ordinal) {
        if buffer.pointee.room == 0 { return ordinal }
        let successor = buffer.pointee.next.assumingMemoryBound(to: State.self)
        if _isPOD(State.self) {
          successor.pointee = state.pointee
        } else {
          // Generic code may skip the unused payload bytes of an enum, which containers need to be zero.
          buffer.pointee.next.copyMemory(from: source, byteCount: MemoryLayout<State>.size)
          successor.initialize(to: state.pointee)
        }
        effect(successor, state, ordinal)
        buffer.pointee.commit(ordinal: ordinal)
      }
      ordinal &+= 1
    }
    return -1
  }

  @inlinable @inline(__always)
  static func maxSlots<A: Finite, Elements: Choosable>(
    _ source: UnsafeRawPointer, _ elements: (borrowing State, A) -> Elements
  ) -> Int {
    let state = source.assumingMemoryBound(to: State.self)
    var slots = 0
    for owner in 0..<A.count {
      slots = max(slots, elements(state.pointee, A(uncheckedOrdinal: owner)).choiceCount)
    }
    return slots
  }
}
