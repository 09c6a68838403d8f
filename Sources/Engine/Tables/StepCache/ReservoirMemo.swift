import DistCheckRuntime

/// Remembers the reservoirs of recent instances in the `StepSample`. Finding one encodes the instance's arguments, which
/// takes longer than most steps.
struct ReservoirMemo {
  private static var slotCount: Int { 4_096 }

  private let keys: UnsafeMutablePointer<UInt64> = .filled(with: .max, count: slotCount)
  private let reservoirs: UnsafeMutablePointer<UInt16> = .filled(with: 0, count: slotCount)

  func deallocate() {
    keys.deallocate()
    reservoirs.deallocate()
  }

  /// Instances with the same ordinal and the same message may share a reservoir.
  @inline(__always)
  func reservoir(ofAction action: Int, ordinal: Int, receiving message: UInt16?, _ find: () -> UInt16) -> UInt16 {
    let key = UInt64(truncatingIfNeeded: ordinal &<< 32 | action &<< 16 | Int(message ?? .max))
    let position = slot(hash: hash(key), of: Self.slotCount)
    if keys[position] != key {
      reservoirs[position] = find()
      keys[position] = key
    }
    return reservoirs[position]
  }
}
