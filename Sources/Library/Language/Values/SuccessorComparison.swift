import DistCheckKernel

/// Compares an action's successors with the successors from running the action again.
final class SuccessorComparison {
  private let packing: Packing
  let ghosts: ErasedGhosts

  /// - Parameter layout: The layout of a state, including its program counters.
  init(_ layout: Layout, initial: [UInt64]) {
    packing = Packing(layout.withFreshCounters)
    ghosts = ErasedGhosts(layout, initial: initial)
  }

  /// Whether `expand` returns true, and writes the same successors that were written at the start of a buffer.
  func agrees(with start: SuccessorBuffer, count: Int, _ expand: (UnsafeMutablePointer<SuccessorBuffer>) -> Bool)
    -> Bool
  {
    let stride = 8 * packing.stateWords
    return withScratch((count + 1) * stride + 4 * count) { original in
      let states = original + stride
      let ordinals = (states + count * stride).bindMemory(to: UInt32.self, capacity: count + 1)
      var buffer = SuccessorBuffer(next: states, room: count, stride: stride, ordinals: ordinals)
      guard expand(&buffer), buffer.room == 0 else { return false }

      return (0..<count).allSatisfy { index in
        original.copyMemory(from: start.next + index * start.stride, byteCount: stride)
        return ordinals[index] == start.ordinals[index]
          && packing.haveSameBits(cleared(original), cleared(states + index * stride))
      }
    }
  }

  private func cleared(_ state: UnsafeMutableRawPointer) -> UnsafePointer<UInt64> {
    ghosts.fill(state)
    let words = state.assumingMemoryBound(to: UInt64.self)
    packing.clearUnusedPayloads(words)
    return UnsafePointer(words)
  }
}
