// Variations of values, such as a set with one element more or fewer, for finding out what a predicate depends on.
extension Layout {
  package var hasElements: Bool {
    if let pooled { return pooled.form == .set }
    return switch kind {
    case .subset: true
    case .list(let list): !list.isOrdered
    case .hidden(_, let shown): shown.layout.hasElements
    case .integer, .ordinal, .enumeration, .record, .map, .packet: false
    }
  }

  /// The number of removable elements. Their order is that of `Value.elements`.
  func elementCount(of value: [UInt8]) -> Int {
    hasElements ? value.withUnsafeBytes { self.value(at: $0.baseAddress!).elements.count } : 0
  }

  package func removing(_ index: Int, from value: [UInt8]) -> [UInt8] {
    var value = value
    value.withUnsafeMutableBytes { remove(index, at: $0.baseAddress!) }
    return value
  }

  private func remove(_ index: Int, at address: UnsafeMutableRawPointer) {
    if let pooled, let element = pooled.element(), let content = PooledContent(at: address) {
      let removed = value(at: address).elements[index]
      let others = pooled.addresses(in: content).filter { element.value(at: $0) != removed }
      let bytes = others.map { Array(UnsafeRawBufferPointer(start: $0, count: element.size)) }
      return pooled.content(elements: bytes).store(at: address, size: size)
    }

    switch kind {
    case .subset:
      var bits = address.loadUnaligned(as: UInt64.self)
      var others = bits
      for _ in 0..<index { others &= others - 1 }
      bits ^= others & (~others &+ 1)
      address.storeBytes(of: bits, as: UInt64.self)
    case .list(let list):
      let count = list.count(at: address)
      let stride = list.element.stride
      let slot = address + list.offset(of: index)
      slot.copyMemory(from: slot + stride, byteCount: (count - index - 1) * stride)
      (address + list.offset(of: count - 1)).initializeMemory(as: UInt8.self, repeating: 0, count: stride)
      address.storeBytes(of: UInt16(count - 1), toByteOffset: list.countOffset, as: UInt16.self)
    case .hidden(_, let shown): shown.layout.remove(index, at: address + shown.offset)
    case .integer, .ordinal, .enumeration, .record, .map, .packet: break
    }
  }

  /// The values that result from adding one missing element to a set or bag. The result is empty for a network, or if
  /// there are too many elements to try.
  func additions(to value: [UInt8]) -> [[UInt8]] {
    switch kind {
    case .subset(let elements):
      let bits = value.withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) }
      return elements.indices.map { bits | 1 << UInt64($0) }.filter { $0 != bits }.map {
        withUnsafeBytes(of: $0) { Array($0) }
      }
    case .list(let list) where !list.isOrdered && list.links == nil:
      let count = elementCount(of: value)
      let own = (0..<count).map { Array(value[list.offset(of: $0)...].prefix(list.element.size)) }
      guard count < list.capacity else { return [] }
      return (list.element.allValues ?? []).filter { !own.contains($0) }.map { element in
        var larger = value
        let sorted = (own + [element]).sorted { $0.precedesInContainers($1) }
        for (index, bytes) in sorted.enumerated() { larger = larger.writing(bytes, at: list.offset(of: index)) }
        return larger.writing(withUnsafeBytes(of: UInt16(count + 1)) { Array($0) }, at: list.countOffset)
      }
    default: return []
    }
  }

  /// Values to try: all values if there are few, and for an integer some small values and a large one.
  var samples: [[UInt8]] {
    if case .enumeration(let enumeration) = kind, size > 0 { return values(of: enumeration) { $0.samples } ?? [] }
    guard case .integer = kind else { return allValues ?? fewValues }
    return (Array(0...16) + [1 << (4 * size + 2)]).map { (number: Int) in
      withUnsafeBytes(of: number) { Array($0.prefix(size)) }
    }
  }

  /// All values of the type, or nil if there are more than 256.
  private var allValues: [[UInt8]]? {
    let zero = [UInt8](repeating: 0, count: size)
    var values: [[UInt8]] = []
    switch kind {
    case .ordinal(let all) where all.count <= 256:
      values = all.indices.map { size == 0 ? [] : zero.writing([UInt8($0)], at: 0) }
    case .record, .packet:
      values = [zero]
      for field in storedFields {
        guard let parts = field.layout.allValues, values.count * parts.count <= 256 else { return nil }
        values = values.flatMap { value in parts.map { value.writing($0, at: field.offset) } }
      }
    case .enumeration(let enumeration) where size > 0:
      guard let all = self.values(of: enumeration, \.allValues) else { return nil }
      values = all
    default: return nil
    }
    return values.count <= 256 ? values : nil
  }

  private func values(of enumeration: Enumeration, _ valuesOfPayload: (Layout) -> [[UInt8]]?) -> [[UInt8]]? {
    var values: [[UInt8]] = []
    for (tag, alternative) in enumeration.cases.enumerated() {
      guard let payloads = alternative.payload.map(valuesOfPayload) ?? [[]], !payloads.isEmpty else { return nil }
      values += payloads.map { payload in
        var value = [UInt8](repeating: 0, count: size).writing(payload, at: 0)
        value.withUnsafeMutableBytes { enumeration.inject($0.baseAddress!, tag) }
        return value
      }
    }
    return values
  }

  /// All values of a type that has few, or the full set for a subset type.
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

extension [UInt8] {
  fileprivate func writing(_ bytes: [UInt8], at offset: Int) -> [UInt8] {
    var result = self
    result.replaceSubrange(offset..<offset + bytes.count, with: bytes)
    return result
  }
}
