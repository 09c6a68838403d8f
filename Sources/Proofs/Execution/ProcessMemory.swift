#if canImport(Glibc)
  import Glibc
#else
  import Darwin
#endif

/// The memory of this process, which may not be there: the system is asked to copy it, and refuses where it is not.
enum ProcessMemory {
  private static let pipe: (read: Int32, write: Int32) = {
    var ends: [Int32] = [0, 0]
    _ = ends.withUnsafeMutableBufferPointer { Self.open($0.baseAddress!) }
    return (ends[0], ends[1])
  }()

  private static func open(_ ends: UnsafeMutablePointer<Int32>) -> Int32 {
    #if canImport(Glibc)
      Glibc.pipe(ends)
    #else
      Darwin.pipe(ends)
    #endif
  }

  /// Where a function of a library lies that this process has loaded.
  static func address(of symbol: String) -> UInt64? {
    dlsym(nil, symbol).map { UInt64(UInt(bitPattern: $0)) }
  }

  /// Up to 4,096 bytes.
  static func read(_ count: Int, at address: UInt64) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: count)
    guard write(pipe.write, UnsafeRawPointer(bitPattern: UInt(address)), count) == count else { return nil }
    let received = bytes.withUnsafeMutableBytes { unistd_read(pipe.read, $0.baseAddress!, count) }
    return received == count ? bytes : nil
  }

  private static func unistd_read(_ file: Int32, _ buffer: UnsafeMutableRawPointer, _ count: Int) -> Int {
    #if canImport(Glibc)
      Glibc.read(file, buffer, count)
    #else
      Darwin.read(file, buffer, count)
    #endif
  }
}
