/// Scratch memory for finding out whether an action leads from one state to another. It holds both states and a few
/// successors of the first.
///
/// The memory is on the stack, unless a state is larger than a few hundred bytes.
struct StepMatch {
  private let packing: Packing
  private let transports: [Int]
  private let states: UnsafeMutablePointer<UInt64>
  private let ordinals: UnsafeMutablePointer<UInt32>
  private let room: Int

  /// - Parameter transports: The offsets of the transports of those networks that may be sealed.
  static func with(_ packing: Packing, transports: [Int] = [], _ body: (StepMatch) -> Bool) -> Bool {
    let words = packing.stateWords
    // Limit the buffer to 1,024 bytes if possible, because Swift allocates larger temporary buffers on the heap.
    let room = max(1, min(8, 128 / words - 2))
    return withUnsafeTemporaryAllocation(of: UInt64.self, capacity: (2 + room) * words) { states in
      withUnsafeTemporaryAllocation(of: UInt32.self, capacity: room) { ordinals in
        states.initialize(repeating: 0)
        guard let states = states.baseAddress, let ordinals = ordinals.baseAddress else { return false }
        return body(StepMatch(packing: packing, transports: transports, states: states, ordinals: ordinals, room: room))
      }
    }
  }

  var before: UnsafeMutablePointer<UInt64> { states }
  var after: UnsafeMutablePointer<UInt64> { states + packing.stateWords }

  /// Makes both states canonical. Call this after writing them.
  func begin() { canonicalize(0, 2) }

  private func canonicalize(_ first: Int, _ count: Int) {
    assert(count >= 0 && first + count <= 2 + room)
    packing.clearUnusedPayloads(states + first * packing.stateWords, count: count)
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: transports.count + 1) { seals in
      for number in first..<first + count {
        // The seal of a network is in the padding of its transport, and says which messages `removeAll` has dropped.
        let state = states + number * packing.stateWords
        let bytes = UnsafeMutableRawPointer(state).assumingMemoryBound(to: UInt8.self)
        for network in transports.indices { seals[network] = bytes[transports[network]] }
        packing.clearPadding(state, count: 1)
        for network in transports.indices { bytes[transports[network]] = seals[network] }
      }
    }
  }

  private func isAfter(_ number: Int) -> Bool {
    let state = states + number * packing.stateWords
    for word in 0..<packing.stateWords where state[word] != after[word] { return false }
    return true
  }

  var isChange: Bool { !isAfter(0) }

  /// Whether an instance with an ordinal in `first..<limit` leads from `before` to `after`.
  ///
  /// - Parameter source: The state before the step, in the form that the action should see.
  func isStep(_ expand: ActionTable.Expand, from source: UnsafeRawPointer, _ first: Int, _ limit: Int) -> Bool {
    var next = first
    while next >= 0 {
      var buffer = SuccessorBuffer(
        next: states + 2 * packing.stateWords, room: room, stride: packing.stateWords * 8, ordinals: ordinals)
      next = expand(source, &buffer, next, limit)
      let count = room - buffer.room
      canonicalize(2, count)
      for number in 2..<2 + count where isAfter(number) { return true }
    }
    return false
  }
}
