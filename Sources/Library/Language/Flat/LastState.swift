import DistCheckSystem

/// The decoded form of the state on which a thread keeps running flat code. The liveness check, the step cache and a
/// simulation run all actions on one state in a row. The search itself changes states for each call, and keeps none.
struct LastState {
  /// The address of the latest image, and of the one that is kept.
  private var latest: UnsafeRawPointer?
  private var kept: UnsafeRawPointer?
  /// The address of the kept state's codec, or nil if no state is kept.
  private var owner: UnsafeMutableRawPointer?
  /// The decoded state in the first half, and a copy of its image in the second.
  private var memory: UnsafeMutableRawBufferPointer = .init(start: nil, count: 0)

  func deallocate() { memory.deallocate() }

  /// The values that the state refers to are about to be freed.
  mutating func forget() { owner = nil }

  @inline(__always)
  func state(for image: UnsafeRawPointer, _ codec: ImageCodec) -> UnsafeRawPointer? {
    guard image == kept, owner == codec.address, let state = memory.baseAddress else { return nil }
    return memcmp(state + memory.count / 2, image, codec.size) == 0 ? UnsafeRawPointer(state) : nil
  }

  /// Returns memory for the decoded state if it is worth keeping. The caller must then fill it, and call `keep`.
  @inline(__always)
  mutating func room(for image: UnsafeRawPointer, size: Int) -> UnsafeMutableRawPointer? {
    defer { latest = image }
    guard image == latest || image == kept else { return nil }
    forget()
    if memory.count < 2 &* size {
      memory.deallocate()
      memory = .allocate(byteCount: 2 * size, alignment: 16)
    }
    return memory.baseAddress
  }

  mutating func keep(_ image: UnsafeRawPointer, _ codec: ImageCodec) {
    (memory.baseAddress.unsafelyUnwrapped + memory.count / 2).copyMemory(from: image, byteCount: codec.size)
    kept = image
    owner = codec.address
  }
}
