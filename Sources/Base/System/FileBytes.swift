/// The bytes of an executable file, which may be damaged.
struct FileBytes {
  let contents: UnsafeRawBufferPointer

  init(_ contents: UnsafeRawBufferPointer) { self.contents = contents }

  /// Reads an unsigned little-endian number. Returns nil outside the file, or if the number is so large that a sum could
  /// overflow.
  func number(at offset: Int, size: Int) -> Int? {
    guard offset + size <= contents.count else { return nil }
    var value: UInt64 = 0
    memcpy(&value, contents.baseAddress! + offset, size)
    value = UInt64(littleEndian: value)
    return value < 1 << 48 ? Int(value) : nil
  }
}
