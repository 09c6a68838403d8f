func hexadecimalDigit(_ byte: UInt8) -> UInt32? {
  switch byte {
  case UInt8(ascii: "0")...UInt8(ascii: "9"): UInt32(byte - UInt8(ascii: "0"))
  case UInt8(ascii: "a")...UInt8(ascii: "f"): UInt32(byte - UInt8(ascii: "a") + 10)
  case UInt8(ascii: "A")...UInt8(ascii: "F"): UInt32(byte - UInt8(ascii: "A") + 10)
  default: nil
  }
}

/// Decodes the content of a string that has escapes. A parser must have validated them.
package func unescaped(_ bytes: UnsafeRawBufferPointer) -> String {
  // Decoding an escape never makes the text longer.
  String(unsafeUninitializedCapacity: bytes.count) { plain in
    var offset = 0
    var count = 0

    func add(_ byte: UInt8) {
      plain[count] = byte
      count += 1
    }

    while offset < bytes.count {
      guard bytes[offset] == UInt8(ascii: "\\") else {
        add(bytes[offset])
        offset += 1
        continue
      }

      switch bytes[offset + 1] {
      case UInt8(ascii: "b"): add(8)
      case UInt8(ascii: "f"): add(12)
      case UInt8(ascii: "n"): add(10)
      case UInt8(ascii: "r"): add(13)
      case UInt8(ascii: "t"): add(9)
      case UInt8(ascii: "u"):
        var units: [UInt16] = []
        while bytes[offset...].starts(with: "\\u".utf8) {
          units.append(bytes[offset + 2..<offset + 6].reduce(0) { $0 << 4 | UInt16(hexadecimalDigit($1) ?? 0) })
          offset += 6
        }
        String(decoding: units, as: UTF16.self).utf8.forEach(add)
        continue
      case let other: add(other)
      }
      offset += 2
    }
    return count
  }
}
