// Values without single elements, for trying what depends on these.
extension Layout {
  /// Whether a value consists of elements that can be left out: that of a set, a bag or a network.
  var hasElements: Bool {
    switch kind {
    case .subset: true
    case .list(let list): !list.isOrdered
    case .hidden(_, let shown): shown.layout.hasElements
    case .integer, .ordinal, .enumeration, .record, .map, .packet: false
    }
  }

  /// How many elements there are to leave out; their order is that of `Value.elements`.
  func elementCount(of value: [UInt8]) -> Int {
    hasElements ? value.withUnsafeBytes { self.value(at: $0.baseAddress!).elements.count } : 0
  }

  func removing(_ index: Int, from value: [UInt8]) -> [UInt8] {
    var value = value
    value.withUnsafeMutableBytes { remove(index, at: $0.baseAddress!) }
    return value
  }

  private func remove(_ index: Int, at address: UnsafeMutableRawPointer) {
    switch kind {
    case .subset:
      var bits = address.loadUnaligned(as: UInt64.self)
      var others = bits
      for _ in 0..<index { others &= others - 1 }
      bits ^= others & (~others &+ 1)
      address.storeBytes(of: bits, as: UInt64.self)
    case .list(let list):
      let (count, stride) = (list.count(at: address), list.element.stride)
      let slot = address + list.elementsOffset + index * stride
      slot.copyMemory(from: slot + stride, byteCount: (count - index - 1) * stride)
      (address + list.elementsOffset + (count - 1) * stride).initializeMemory(
        as: UInt8.self, repeating: 0, count: stride)
      address.storeBytes(of: UInt16(count - 1), toByteOffset: list.countOffset, as: UInt16.self)
    case .hidden(_, let shown): shown.layout.remove(index, at: address + shown.offset)
    case .integer, .ordinal, .enumeration, .record, .map, .packet: break
    }
  }

  /// All values of a type that has few, and the whole set of one that has subsets.
  var fewValues: [[UInt8]] {
    switch kind {
    case .ordinal(let values) where values.count <= 16 && size > 0:
      values.indices.map { [UInt8($0)] + Array(repeating: 0, count: size - 1) }
    case .subset(let elements) where !elements.isEmpty:
      [withUnsafeBytes(of: UInt64.max >> UInt64(64 - elements.count)) { Array($0) }]
    default: []
    }
  }
}
