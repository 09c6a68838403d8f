// Re-exported so that programs can also use JSON coding through this module.
@_exported import DistCheckJSON
import DistCheckReporting

/// The wire format of requests and events. A frame has a 16-byte header, followed by the message as JSON. The header
/// holds a magic number, the length of the JSON and a seal, all little-endian. Long arrays are sent ahead of their
/// message in pieces, which are frames with a different magic number.
///
/// The seal is a hash of the key, the number of the message and the text. Only the request contains the key, so the
/// output of a specification is never mistaken for an event. This guards against accidents and against output that
/// imitates an answer. It does not guard against code that reads the key from memory.
package enum Frame {
  static let headerBytes = 16
  static let magic: UInt32 = 0x6B63_6864  // "dhck"
  static let pieceMagic: UInt32 = 0x7063_6864  // "dhcp"
  static let lengthLimit = 1 << 30

  /// Encodes a message. `number` is the number of messages that were sent before this one.
  package static func bytes(of message: some Encodable, number: UInt64, key: UInt64) throws -> [UInt8] {
    var bytes: [UInt8] = []
    try write(message, number: number, key: key) { bytes += $0 }
    return bytes
  }

  /// Encodes a message one frame at a time, so that the whole text of a long message is never in memory.
  package static func write(_ message: some Encodable, number: UInt64, key: UInt64, to output: ([UInt8]) -> Void) throws
  {
    func write(_ json: JSON, _ magic: UInt32) {
      let text = Array(json.description.utf8)
      var bytes: [UInt8] = []
      bytes.reserveCapacity(headerBytes + text.count)
      append(magic, to: &bytes)
      append(UInt32(text.count), to: &bytes)
      append(seal(text[...], number: number, key: key), to: &bytes)
      bytes += text
      output(bytes)
    }
    let (rest, arrays) = LongArray.split(try JSON(encoding: message))
    for array in arrays { array.forEachPiece { write($0, pieceMagic) } }
    write(rest, magic)
  }

  private static func append<T: FixedWidthInteger>(_ number: T, to bytes: inout [UInt8]) {
    withUnsafeBytes(of: number.littleEndian) { bytes += $0 }
  }

  static func seal(_ text: ArraySlice<UInt8>, number: UInt64, key: UInt64) -> UInt64 {
    func mix(_ a: UInt64, _ b: UInt64) -> UInt64 {
      let product = (a ^ key).multipliedFullWidth(by: (b ^ 0xD6E8_FEB8_6659_FD93) | 1)
      return product.high ^ product.low
    }
    var hash = mix(number &+ 0x9E37_79B9_7F4A_7C15, 0xA076_1D64_78BD_642F)
    text.withUnsafeBytes { bytes in
      for offset in stride(from: 0, to: bytes.count - 7, by: 8) {
        hash = mix(
          hash &+ 0x9E37_79B9_7F4A_7C15, bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self).bigEndian)
      }
    }
    let word: UInt64 = text.suffix(text.count % 8).reduce(0) { $0 << 8 | UInt64($1) }
    return mix(mix(hash, word), UInt64(text.count))
  }
}

/// Decodes messages from bytes that arrive in pieces.
package struct FrameReader {
  private let key: UInt64
  private var number: UInt64 = 0
  private var bytes: [UInt8] = []
  private var first = 0
  /// The long arrays that have arrived for the next message.
  private var arrays: [LongArray] = []

  /// The bytes are not a frame: something else has written to the stream.
  package struct ForeignBytes: Error {}

  package init(key: UInt64) { self.key = key }

  package mutating func append(_ more: some Sequence<UInt8>) {
    if first > 1 << 16 && first > bytes.count / 2 {
      bytes.removeFirst(first)
      first = 0
    }
    bytes += more
  }

  /// Whether an incomplete frame is pending.
  package var isInFrame: Bool { first < bytes.count || !arrays.isEmpty }

  /// The next message, or nil if it is still incomplete.
  ///
  /// - Throws: `ForeignBytes`, after which nothing more can be read.
  package mutating func next<Message: Decodable>(_ type: Message.Type) throws(ForeignBytes) -> Message? {
    while let (json, isPiece) = try nextFrame() {
      if isPiece {
        LongArray.receive(json, into: &arrays)
        continue
      }
      let whole = arrays.reduce(json) { $1.inserted(into: $0) }
      guard let message = try? whole.decoded(as: type) else { throw ForeignBytes() }
      arrays = []
      number += 1
      return message
    }
    return nil
  }

  private mutating func nextFrame() throws(ForeignBytes) -> (json: JSON, isPiece: Bool)? {
    guard bytes.count - first >= Frame.headerBytes else { return nil }
    let magic = load(UInt32.self, at: 0)
    let length = Int(load(UInt32.self, at: 4))
    guard magic == Frame.magic || magic == Frame.pieceMagic, length <= Frame.lengthLimit else { throw ForeignBytes() }
    let begin = first + Frame.headerBytes
    guard bytes.count - begin >= length else { return nil }
    let text = bytes[begin..<begin + length]
    guard load(UInt64.self, at: 8) == Frame.seal(text, number: number, key: key),
      let json = JSON(parsing: String(decoding: text, as: UTF8.self))
    else { throw ForeignBytes() }
    first = begin + length
    return (json, magic == Frame.pieceMagic)
  }

  private func load<T: FixedWidthInteger>(_ type: T.Type, at offset: Int) -> T {
    bytes.withUnsafeBytes { T(littleEndian: $0.loadUnaligned(fromByteOffset: first + offset, as: type)) }
  }
}
