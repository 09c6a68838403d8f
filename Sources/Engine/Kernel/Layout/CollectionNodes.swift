internal import CDistCheckEngine
import DistCheckRuntime

extension Receivers {
  /// The part of a Swift collection that belongs to one node: an element of an array, an entry of a dictionary, or the
  /// node's membership of a set.
  package struct Element {
    let offset: Int
    let stride: Int
    /// The node's address, as an index or as the first word of a key.
    let address: UInt64
    /// The significant bits of a key. Nil for an array.
    let keyBits: UInt64?

    package func hash(in state: UnsafeRawPointer, seed: UInt64) -> UInt64 {
      guard let content = PooledContent(at: state + offset) else { return seed }
      return content.withBytes { bytes in
        let start =
          if let keyBits {
            Swift.stride(from: 0, to: content.size, by: stride).first {
              CollectionNodes.word(at: bytes + $0, bits: keyBits) == address
            }
          } else {
            // A key of a set can be any number, even a negative one.
            address < UInt64(content.size / stride) ? Int(address) * stride : nil
          }
        return start.map { ce_hash_bytes(seed, bytes + $0, stride) } ?? DistCheckRuntime.hash(seed)
      }
    }
  }
}

/// The receivers of one network, if they keep their state in arrays, dictionaries and sets that are indexed by the
/// messages' `to`.
///
/// Nothing declares which collections these are, so this is a guess from the types and the first initial state. A wrong
/// guess costs only time.
struct CollectionNodes {
  private typealias Collection = (offset: Int, type: PooledType, element: Layout, content: PooledContent)

  /// One receiver for each node, and a last one for all other messages.
  private(set) var receivers: [Receivers.Receiver] = []
  private(set) var dividedBits: [UInt64]
  private let forms: [MessageAddresses.Form]
  private let addressBits: UInt64
  private let addresses: [UInt64]

  /// Returns nil if no collection seems to be indexed by the receivers of these messages.
  init?(receiving message: Layout, in system: TransitionSystem) {
    let all = MessageAddresses(message).forms
    guard system.hasPooledValues, let address = all.compactMap(\.receiver).first?.layout,
      case let bits = Packing.significantBits(address), bits.dropFirst().allSatisfy({ $0 == 0 }),
      address.identity != nil || !system.isSymmetric || !address.contains(anyOf: system.interchangeable)
    else { return nil }

    forms = all.filter { $0.receiver?.layout.typeName == address.typeName }
    addressBits = bits[0]
    let collections = Self.collections(in: system)
    let keyed = collections.filter { Self.key(of: $0)?.typeName == address.typeName }
    let arrays = address.typeName == "Int" ? Self.arraysOfNodes(among: collections) : []
    addresses = Self.addresses(ofType: address, bits: bits[0], arrays: arrays, keyed: keyed)
    guard !(arrays + keyed).isEmpty, (1...Receivers.nodeLimit).contains(addresses.count) else { return nil }

    let words = system.layout.words
    dividedBits = [UInt64](repeating: 0, count: words)
    for collection in arrays + keyed { dividedBits[collection.offset / 8] = .max }

    let maps = Receivers.variables(indexedBy: address, in: system.layout, at: 0)
    for (number, node) in addresses.enumerated() {
      let elements = (arrays + keyed).map {
        Receivers.Element(
          offset: $0.offset, stride: $0.element.stride, address: node, keyBits: $0.type.isSorted ? bits[0] : nil)
      }
      receivers.append(
        Receivers.Receiver(
          bits: Receivers.bits(of: number, in: maps, words: words), identity: address.identity.map { ($0, number) },
          elements: elements))
    }
    // A message without an address may concern any part of the state.
    receivers.append(Receivers.Receiver(bits: [UInt64](repeating: forms.count == all.count ? 0 : .max, count: words)))
  }

  func receiver(of message: UnsafeRawPointer) -> Int {
    for form in forms {
      var base = message
      guard form.conditions.allSatisfy({ $0.passes(&base) }), let field = form.receiver else { continue }
      return addresses.firstIndex(of: Self.word(at: base + field.offset, bits: addressBits)) ?? addresses.count
    }
    return addresses.count
  }

  /// Reads only the bytes that have significant bits, because an address can be the last byte of its memory.
  static func word(at address: UnsafeRawPointer, bits: UInt64) -> UInt64 {
    var word: UInt64 = 0
    withUnsafeMutableBytes(of: &word) {
      $0.copyMemory(from: UnsafeRawBufferPointer(start: address, count: 8 - bits.leadingZeroBitCount / 8))
    }
    return word & bits
  }

  private static func collections(in system: TransitionSystem) -> [Collection] {
    system.initialStates[0].withUnsafeBytes { state in
      system.layout.sites(where: \.isPooled).compactMap { site in
        guard site.isFixed, let type = site.layout.pooled, type.isCollection, let element = type.element(),
          let content = PooledContent(at: state.baseAddress! + site.offset)
        else { return nil }
        return (site.offset, type, element, content)
      }
    }
  }

  private static func key(of collection: Collection) -> Layout? {
    switch collection.type.form {
    case .set: collection.element
    case .dictionary: collection.element.storedFields.first?.layout
    default: nil
    }
  }

  /// The arrays that start with the most common length, if that can be a number of nodes.
  private static func arraysOfNodes(among collections: [Collection]) -> [Collection] {
    func length(_ array: Collection) -> Int { array.content.size / array.element.stride }
    let arrays = collections.filter { $0.type.form == .sequence && (2...Receivers.nodeLimit).contains(length($0)) }
    return arrays.map { array in arrays.filter { length($0) == length(array) } }.max { $0.count < $1.count } ?? []
  }

  private static func addresses(ofType type: Layout, bits: UInt64, arrays: [Collection], keyed: [Collection])
    -> [UInt64]
  {
    if case .ordinal(let values) = type.kind { return values.indices.map { UInt64($0) } }
    let indices = arrays.first.map { 0..<$0.content.size / $0.element.stride } ?? 0..<0
    let keys = keyed.flatMap { $0.type.addresses(in: $0.content) }.map { word(at: $0, bits: bits) }
    return (indices.map { UInt64($0) } + keys).withoutRepetitions
  }
}
