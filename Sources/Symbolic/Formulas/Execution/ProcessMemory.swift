import DistCheckSystem

/// Reads this process's memory at addresses that may be unmapped. The operating system copies the bytes through a pipe,
/// and reports an error instead of crashing if the address is invalid.
enum ProcessMemory {
  private static let ends: (read: Int32, write: Int32) = {
    var ends: [Int32] = [0, 0]
    _ = pipe(&ends)
    return (ends[0], ends[1])
  }()

  /// The address of a symbol in a library that this process has loaded.
  static func address(of symbol: String) -> UInt64? {
    loadedSymbol(symbol).map { UInt64(UInt(bitPattern: $0)) }
  }

  /// Reads up to 4,096 bytes. Returns nil if the memory is not readable.
  static func read(_ count: Int, at address: UInt64) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: count)
    guard write(ends.write, UnsafeRawPointer(bitPattern: UInt(address)), count) == count else { return nil }
    return DistCheckSystem.read(ends.read, &bytes, count) == count ? bytes : nil
  }
}
