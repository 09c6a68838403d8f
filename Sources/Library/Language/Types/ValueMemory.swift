// In Swift 6.3, values that carry no information take no memory. Examples are an enum with one case, and arrays of such
// an enum. For these values, `withUnsafeBytes(of:)` and `withUnsafePointer(to:)` give an undefined address, and so an
// undefined buffer count. The library therefore avoids those functions for types that the user chooses.

/// The library calls this without knowing `T`. Unless it is inlined, each call looks up the metadata of its result.
@inlinable @inline(__always)
package func withMemory<T, Result, Failure: Error>(
  of value: T, _ body: (UnsafePointer<T>) throws(Failure) -> Result
) throws(Failure) -> Result {
  // A temporary allocation has room for at least one stride, so its address is valid.
  var result: Swift.Result<Result, Failure>?
  withUnsafeTemporaryAllocation(of: T.self, capacity: 1) { buffer in
    let pointer = buffer.baseAddress!
    pointer.initialize(to: value)
    do throws(Failure) { result = .success(try body(UnsafePointer(pointer))) } catch { result = .failure(error) }
    pointer.deinitialize(count: 1)
  }
  return try result!.get()
}

/// The bytes of a value of at most eight bytes, as an integer. The value must have no references.
@inlinable
func firstWord<T>(_ value: T) -> UInt64 {
  var word: UInt64 = 0
  return withUnsafeMutableBytes(of: &word) { bytes in
    bytes.baseAddress!.initializeMemory(as: T.self, to: value)
    return bytes.baseAddress!.loadUnaligned(as: UInt64.self)
  }
}

/// Compares two values by their bytes. The result is negative if the left one comes first. The type must not be empty.
@inlinable
func compareBytes<T>(_ left: T, _ right: T) -> Int {
  guard _isPOD(T.self) else {
    return withMemory(of: left) { left in withMemory(of: right) { Images.compare(left, $0, T.self) } }
  }
  if MemoryLayout<T>.size <= 8 {
    let left = firstWord(left)
    let right = firstWord(right)
    return left == right ? 0 : left < right ? -1 : 1
  }
  return withUnsafeBytes(of: left) { left in
    withUnsafeBytes(of: right) { right in
      for index in 0..<MemoryLayout<T>.size where left[index] != right[index] {
        return left[index] < right[index] ? -1 : 1
      }
      return 0
    }
  }
}

func haveSameBytes(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer, count: Int) -> Bool {
  UnsafeRawBufferPointer(start: left, count: count).elementsEqual(UnsafeRawBufferPointer(start: right, count: count))
}

extension UnsafeMutableRawPointer {
  func storeInteger(_ value: Int, size: Int) {
    withUnsafeBytes(of: value.littleEndian) { copyMemory(from: $0.baseAddress!, byteCount: size) }
  }
}
