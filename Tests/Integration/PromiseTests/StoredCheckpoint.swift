import Foundation

/// A checkpoint of any format, parsed only as far as its stored paths.
///
/// All formats begin with a magic word, the format number, the notes, the identity words and the spill folder,
/// and end with a checksum.
struct StoredCheckpoint {
  private let words: [UInt64]

  init(_ data: Data) {
    words = data.withUnsafeBytes { bytes in
      (0..<bytes.count / 8).map { bytes.loadUnaligned(fromByteOffset: $0 * 8, as: UInt64.self) }
    }
  }

  var format: UInt64 { words[1] }

  /// The file with the paths in its notes and its spill folder replaced, and its checksum updated.
  func data(replacing paths: [String: String]) -> Data {
    var rest = words.dropLast(format == 1 ? 1 : 2)
    var body: [UInt64] = []
    func copy(_ count: Int) {
      body += rest.prefix(count)
      rest.removeFirst(count)
    }
    func copyText() {
      let length = Int(rest.removeFirst())
      let count = (length + 7) / 8
      var text = rest.prefix(count).withUnsafeBytes { String(decoding: $0.prefix(length), as: UTF8.self) }
      rest.removeFirst(count)
      for (old, new) in paths { text = text.replacing(old, with: new) }
      body += Self.words(of: text)
    }
    copy(3)
    for _ in 0..<words[2] { copyText() }
    copy(1 + Int(rest[rest.startIndex]))
    copyText()
    copy(rest.count)
    return (body + seal(of: body)).withUnsafeBytes { Data($0) }
  }

  /// Encodes a string as its byte count, followed by its zero-padded bytes.
  private static func words(of text: String) -> [UInt64] {
    let bytes = Array(text.utf8)
    var words = [UInt64(bytes.count)]
    for start in stride(from: 0, to: bytes.count, by: 8) {
      words.append(bytes[start...].prefix(8).reversed().reduce(0) { $0 << 8 | UInt64($1) })
    }
    return words
  }

  private func seal(of body: [UInt64]) -> [UInt64] {
    var first: UInt64 = 0
    var second: UInt64 = 0x6A09_E667_F3BC_C908
    for word in body {
      let product = ((first &+ 0x9E37_79B9_7F4A_7C15) ^ word).multipliedFullWidth(by: 0xD6E8_FEB8_6659_FD93)
      first = product.high ^ product.low
      second = (second ^ word) &* 0x9FB2_1C65_1E98_DF25
      second ^= second >> 28
    }
    return format == 1 ? [first] : [second, first]
  }
}
