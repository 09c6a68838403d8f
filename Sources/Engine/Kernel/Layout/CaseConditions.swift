import DistCheckRuntime

/// Describes how the bytes of an enum value identify its case. It is found by asking the Swift runtime for the cases of
/// sample values.
struct CaseConditions {
  /// For each case and byte, the bits that decide whether a value has that case.
  private(set) var tagBits: [[UInt8]] = []
  /// The bytes that identify cases. Under its mask, such a byte has a case's value exactly when the enum has that case.
  private(set) var bytes: [(byte: Int, mask: UInt8, values: [Int: UInt8])] = []

  init(_ enumeration: Layout.Enumeration, size: Int) {
    let samples = CaseSamples(enumeration, size: size)
    tagBits = enumeration.cases.indices.map { samples.tagBits(of: $0) }
    for byte in 0..<size {
      // Use only bits that some case sets, because an enclosing enum may keep its own tag in the others.
      let mask = samples.images.reduce(UInt8(0)) { $0 | $1[byte] }
      if mask == 0 { continue }
      let told = enumeration.cases.indices.filter { samples.tells(byte, mask: mask, $0) }
      if told.isEmpty { continue }
      bytes.append((byte, mask, Dictionary(uniqueKeysWithValues: told.map { ($0, samples.images[$0][byte]) })))
    }
  }

  /// The tag byte that distinguishes the most enum cases, counting only the cases for which `matters` is true.
  func best(where matters: (Int) -> Bool) -> (byte: Int, mask: UInt8, values: [Int: UInt8])? {
    bytes.max { $0.values.keys.count(where: matters) < $1.values.keys.count(where: matters) }
  }
}

extension Layout.Enumeration {
  /// For each case and byte, the bits that identify the case. `size` is the size of the enum's values.
  package func tagBits(size: Int) -> [[UInt8]] { CaseConditions(self, size: size).tagBits }
}

/// Sample values of all cases of an enum, with random bits in their payloads and everywhere else outside the tag.
private struct CaseSamples {
  private let enumeration: Layout.Enumeration
  private let size: Int
  private var samples: [(bytes: [UInt8], tag: Int)] = []
  /// For each case, its value with a payload of zeros.
  let images: [[UInt8]]
  /// The number of samples per case. A byte appears to identify a case by coincidence with probability 2^-count.
  private static let count = 64

  init(_ enumeration: Layout.Enumeration, size: Int) {
    self.enumeration = enumeration
    self.size = size
    let room = (size + 15) / 8 * 8
    images = enumeration.cases.indices.map { tag in
      var bytes = [UInt8](repeating: 0, count: room)
      bytes.withUnsafeMutableBytes { enumeration.inject($0.baseAddress!, tag) }
      return bytes
    }

    var random: UInt64 = 0
    for tag in enumeration.cases.indices {
      let told = tagBits(of: tag)
      var significant = [UInt8](repeating: 0, count: room)
      significant.withUnsafeMutableBytes { enumeration.cases[tag].payload?.markSignificantBits(in: $0.baseAddress!) }
      for number in 0..<Self.count {
        var bytes = images[tag]
        for k in 0..<size {
          random &+= 0x9E37_79B9_7F4A_7C15
          let noise = UInt8(truncatingIfNeeded: mix(random, 0xA076_1D64_78BD_642F))
          let anywhere = number % 2 == 0 ? ~significant[k] : 0
          bytes[k] ^= noise & ~told[k] & (significant[k] | anywhere)
        }
        samples.append((bytes, enumeration.tag(bytes)))
      }
    }
  }

  /// For each byte of a case's value, the bits that the case itself sets, and those that change the case when flipped
  /// individually.
  func tagBits(of tag: Int) -> [UInt8] {
    var bytes = images[tag]
    return (0..<size).map { byte in
      (0..<8).reduce(images[tag][byte]) { bits, bit in
        bytes[byte] ^= 1 << bit
        defer { bytes[byte] ^= 1 << bit }
        return enumeration.tag(bytes) == tag ? bits : bits | 1 << bit
      }
    }
  }

  /// Whether a masked byte identifies a case: it has the case's value in all samples of that case, and in no other
  /// sample.
  func tells(_ byte: Int, mask: UInt8, _ tag: Int) -> Bool {
    samples.allSatisfy { ($0.tag == tag) == ($0.bytes[byte] & mask == images[tag][byte]) }
  }
}
