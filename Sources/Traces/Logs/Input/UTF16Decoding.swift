/// Converts a source from UTF-16 to UTF-8. Windows PowerShell writes UTF-16 when output is redirected.
final class UTF16Decoding: ByteSource {
  /// Whether a text with these first bytes is big-endian UTF-16, or nil if it is not UTF-16. Without a byte order mark,
  /// the byte order is inferred from the positions of the zero bytes in ASCII characters.
  static func isBigEndian(_ beginning: [UInt8]) throws(LogError) -> Bool? {
    if beginning.starts(with: [0xFF, 0xFE, 0, 0]) || beginning.starts(with: [0, 0, 0xFE, 0xFF]) {
      throw LogError("the file is encoded in UTF-32; convert it to UTF-8")
    }
    let zeros = beginning.prefix(4).map { $0 == 0 }
    if beginning.starts(with: [0xFF, 0xFE]) || zeros == [false, true, false, true] { return false }
    return beginning.starts(with: [0xFE, 0xFF]) || zeros == [true, false, true, false] ? true : nil
  }

  private let source: any ByteSource
  private let isBigEndian: Bool
  /// The bytes of a character that has not been read completely.
  private var rest: [UInt8] = []
  private var decoded: ArraySlice<UInt8> = []

  init(_ source: any ByteSource, isBigEndian: Bool) {
    self.source = source
    self.isBigEndian = isBigEndian
  }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws(LogError) -> Int? {
    while decoded.isEmpty {
      guard let count = try source.read(into: buffer) else { return nil }
      if count == 0 { return 0 }
      rest += buffer[..<count]
      var units = stride(from: 0, to: rest.count - 1, by: 2).map { index in
        let unit: UInt16 = UInt16(rest[index]) << 8 | UInt16(rest[index + 1])
        return isBigEndian ? unit : unit.byteSwapped
      }
      if let last = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
      rest.removeFirst(2 * units.count)
      decoded = ArraySlice(String(decoding: units, as: UTF16.self).utf8)
    }
    let count = min(decoded.count, buffer.count)
    buffer.copyBytes(from: decoded.prefix(count))
    decoded = decoded.dropFirst(count)
    return count
  }
}
