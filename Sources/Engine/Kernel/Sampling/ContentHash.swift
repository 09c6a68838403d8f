import DistCheckRuntime

/// Hashes a state as a sum, with one term for each message in flight and one for everything else. A search that stores
/// messages apart from the rest of a state can therefore compute the hash without restoring the state.
///
/// The hash ignores padding. Its memory is never released.
package struct ContentHash: @unchecked Sendable {
  private struct Network {
    let bytes: Range<Int>
    let elements: Int
    let count: Int
    let transport: Int
    let messageSize: Int
    let messageStride: Int
  }

  private let size: Int
  private let significantBits: UnsafeMutableBufferPointer<UInt64>
  private let networks: UnsafeMutableBufferPointer<Network>

  package init(_ state: Layout) {
    size = state.size
    significantBits = .copy(of: Packing.significantBits(state))
    networks = .copy(
      of: state.networks.sorted { $0.bytes.lowerBound < $1.bytes.lowerBound }.map { site in
        Network(
          bytes: site.bytes, elements: site.bytes.lowerBound + site.list.elementsOffset,
          count: site.bytes.lowerBound + site.list.countOffset, transport: site.transport,
          messageSize: site.list.element.size, messageStride: site.list.element.stride)
      })
  }

  /// Returns nil if a network is sealed, because such a state is not a real one.
  package func of(state: UnsafeRawPointer) -> UInt64? {
    var core: UInt64 = 0
    var messages: UInt64 = 0
    var start = 0
    for network in networks {
      if state.load(fromByteOffset: network.transport, as: UInt8.self) & Layout.NetworkSite.seal != 0 { return nil }
      core = Self.hash(core, state + start, mask(at: start), size: network.bytes.lowerBound &- start)
      start = network.bytes.upperBound

      for index in 0..<Int(state.loadUnaligned(fromByteOffset: network.count, as: UInt16.self)) {
        let offset = network.elements &+ index &* network.messageStride
        messages &+= Self.hash(
          network.bytes.lowerBound.word, state + offset, mask(at: offset), size: network.messageSize)
      }
    }
    return Self.hash(core, state + start, mask(at: start), size: size &- start) &+ messages
  }

  /// - Parameter message: A message whose padding is zero.
  package static func of(message: UnsafeRawPointer, size: Int, inNetworkAt offset: Int) -> UInt64 {
    hash(offset.word, message, message, size: size)
  }

  func significantWords(of state: UnsafeRawPointer) -> [UInt64] {
    var words = [UInt64](repeating: 0, count: significantBits.count)
    words.withUnsafeMutableBytes { $0.copyMemory(from: UnsafeRawBufferPointer(start: state, count: size)) }
    for index in words.indices { words[index] &= significantBits[index] }
    return words
  }

  private func mask(at offset: Int) -> UnsafeRawPointer {
    UnsafeRawPointer(significantBits.baseAddress.unsafelyUnwrapped) + offset
  }

  private static func hash(_ seed: UInt64, _ bytes: UnsafeRawPointer, _ mask: UnsafeRawPointer, size: Int) -> UInt64 {
    var hash = mix(seed, 0x9E37_79B9_7F4A_7C15)
    var offset = 0
    while offset &+ 8 <= size {
      let word = bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
      hash = mix(hash, word & mask.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
      offset &+= 8
    }

    var rest: UInt64 = 0
    while offset < size {
      let byte = bytes.load(fromByteOffset: offset, as: UInt8.self) & mask.load(fromByteOffset: offset, as: UInt8.self)
      rest = rest &<< 8 | UInt64(byte)
      offset &+= 1
    }
    return mix(hash, rest)
  }
}
