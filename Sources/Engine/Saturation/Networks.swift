internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Splits a state into its messages and its *core*, which is the state with empty networks.
///
/// Outside a state, a message is a *record*: one word with the number of its network, and then its canonical bytes.
package struct Networks {
  /// The offsets and sizes of one network, in bytes.
  struct Site {
    var elements: Int
    var count: Int
    var transport: Int
    var messageSize: Int
    var messageStride: Int
    var capacity: Int
    var significantBits: UnsafeMutableBufferPointer<UInt64>
  }

  let sites: UnsafeMutableBufferPointer<Site>
  let stateWords: Int
  let recordWords: Int
  let coreBits: UnsafeMutableBufferPointer<UInt64>

  @_optimize(none)
  init(_ layout: Layout, in memory: ScratchMemory) {
    var sites: [Site] = []
    var messageWords = 1
    coreBits = memory.copy(of: Packing.significantBits(layout))
    for network in layout.networks {
      let start = network.bytes.lowerBound
      let list = network.list
      sites.append(
        Site(
          elements: start + list.elementsOffset, count: start + list.countOffset, transport: network.transport,
          messageSize: list.element.size, messageStride: list.element.stride, capacity: list.capacity,
          significantBits: memory.copy(of: Packing.significantBits(list.element))))
      messageWords = max(messageWords, list.element.words)
      for byte in network.bytes { UnsafeMutableRawBufferPointer(coreBits)[byte] = 0 }
    }

    self.sites = memory.copy(of: sites)
    stateWords = layout.words
    recordWords = 1 + messageWords
  }

  // MARK: Seals

  /// Copies a state with empty networks, and marks the networks as sealed, so that any read by the specification is
  /// detected.
  func seal(_ core: UnsafePointer<UInt64>, into state: UnsafeMutablePointer<UInt64>) {
    state.update(from: core, count: stateWords)
    let bytes = UnsafeMutableRawPointer(state).assumingMemoryBound(to: UInt8.self)
    for network in sites.indices { bytes[sites[network].transport] |= Layout.NetworkSite.seal(number: network) }
  }

  /// The number with which a network is sealed, or -1.
  func seal(of network: Int, in state: UnsafeRawPointer) -> Int {
    Layout.NetworkSite.number(sealedAs: state.load(fromByteOffset: sites[network].transport, as: UInt8.self))
  }

  // MARK: Messages

  func count(of network: Int, in state: UnsafeRawPointer) -> Int {
    Int(state.loadUnaligned(fromByteOffset: sites[network].count, as: UInt16.self))
  }

  func address(ofMessage index: Int, of network: Int, in state: UnsafeRawPointer) -> UnsafeRawPointer {
    assert(index >= 0 && index < sites[network].capacity)
    return state + (sites[network].elements &+ index &* sites[network].messageStride)
  }

  @inline(never)
  func writeRecord(of message: UnsafeRawPointer, in network: Int, to record: UnsafeMutablePointer<UInt64>) {
    let site = sites[network]
    record.update(repeating: 0, count: recordWords)
    record[0] = network.word
    UnsafeMutableRawPointer(record + 1).copyMemory(from: message, byteCount: site.messageSize)
    for word in site.significantBits.indices { record[1 &+ word] &= site.significantBits[word] }
  }

  /// The network must be empty.
  package func insert(_ record: UnsafePointer<UInt64>, into core: UnsafeMutableRawPointer) {
    let site = sites[Int(record[0])]
    (core + site.elements).copyMemory(from: record + 1, byteCount: site.messageSize)
    core.storeBytes(of: 1, toByteOffset: site.count, as: UInt16.self)
  }

  func remove(_ record: UnsafePointer<UInt64>, from state: UnsafeMutableRawPointer) {
    let site = sites[Int(record[0])]
    (state + site.elements).initializeMemory(as: UInt8.self, repeating: 0, count: site.messageSize)
    state.storeBytes(of: 0, toByteOffset: site.count, as: UInt16.self)
  }

  /// The records of the messages in a state, in the order of the networks and their slots.
  @inline(never)
  package func messages(in state: UnsafePointer<UInt64>) -> [[UInt64]] {
    var records: [[UInt64]] = []
    for network in sites.indices {
      for index in 0..<count(of: network, in: state) {
        var record = [UInt64](repeating: 0, count: recordWords)
        writeRecord(of: address(ofMessage: index, of: network, in: state), in: network, to: &record)
        records.append(record)
      }
    }
    return records
  }

  @inline(never)
  package func core(of state: [UInt64]) -> [UInt64] {
    var core = state
    for word in 0..<stateWords { core[word] &= coreBits[word] }
    return core
  }
}

/// Packs selected bits of a state into a key.
struct Projection {
  let width: Int
  private let fields: UnsafeMutableBufferPointer<ce_field>

  @_optimize(none)
  init(keeping bits: [UInt64], in memory: ScratchMemory) {
    width = max(1, (bits.reduce(0) { $0 + $1.nonzeroBitCount } + 63) / 64)
    fields = memory.copy(of: Packing.fields(keeping: bits))
  }

  func pack(_ state: UnsafePointer<UInt64>, into key: UnsafeMutablePointer<UInt64>) {
    ce_pack(fields.baseAddress, state, fields.count, key, width, 1, nil)
  }

  func unpack(_ key: UnsafePointer<UInt64>, into state: UnsafeMutablePointer<UInt64>) {
    ce_unpack(fields.baseAddress, key, width, state, fields.count, 1)
  }
}
