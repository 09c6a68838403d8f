import DistCheckKernel

/// Converts a value of a finite type to the corresponding type with other sizes. An identity keeps its index, and a set
/// keeps its elements.
struct FiniteTransfer {
  let layout: Layout
  let source: UnsafeRawPointer

  private func part(_ layout: Layout, at offset: Int) -> Self { Self(layout: layout, source: source + offset) }

  /// - Parameter target: Zeroed memory.
  func write(to target: UnsafeMutableRawPointer, as other: Layout) throws(ValueTransfer.Failure) {
    switch (layout.kind, other.kind) {
    case (.integer, .integer) where layout.size == other.size:
      target.copyMemory(from: source, byteCount: layout.size)
    case (.ordinal(let values), .ordinal(let others)):
      let value = values[layout.integer(at: source, isSigned: false)]
      guard let ordinal = others.firstIndex(of: value) else {
        throw .init(reason: "\(value) is not a value of \(other.typeName)")
      }
      target.storeInteger(ordinal, size: other.size)
    case (.subset(let elements), .subset(let others)):
      let bits = source.loadUnaligned(as: UInt64.self)
      var result: UInt64 = 0
      for index in elements.indices where bits >> UInt64(index) & 1 == 1 {
        guard let ordinal = others.firstIndex(of: elements[index]) else {
          throw .init(reason: "its element \(elements[index]) does not exist in \(other.typeName)")
        }
        result |= 1 << UInt64(ordinal)
      }
      target.storeBytes(of: result, as: UInt64.self)
    case (.map(let keys, let value), .map(let others, let otherValue)):
      guard keys == others else {
        throw .init(reason: "its number of keys changes from \(keys.count) to \(others.count)")
      }
      for index in keys.indices {
        try part(value, at: index * value.stride).write(to: target + index * otherValue.stride, as: otherValue)
      }
    case (.list(let list), .list(let otherList)): try write(list, to: target, as: otherList)
    case (.record, .record) where layout.storedFields.map(\.name) == other.storedFields.map(\.name), (.packet, .packet),
      (.hidden, .hidden):
      for (old, new) in zip(layout.storedFields, other.storedFields) {
        try part(old.layout, at: old.offset).write(to: target + new.offset, as: new.layout)
      }
    case (.enumeration(let old), .enumeration(let new)):
      let own = old.cases[old.tag(source)]
      guard let tag = new.cases.firstIndex(where: { $0.name == own.name }) else {
        throw .init(reason: "the new type has no case \(own.name)")
      }
      if let payload = own.payload, let newPayload = new.cases[tag].payload {
        let result: Result<Void, ValueTransfer.Failure> = old.withPayload(at: source, size: layout.size) { copy in
          let value = Self(layout: payload, source: copy)
          return Result { () throws(ValueTransfer.Failure) in try value.write(to: target, as: newPayload) }
        }
        try result.get()
      }
      new.inject(target, tag)
    default: throw .init(reason: "a value of type \(layout.typeName) cannot be converted to \(other.typeName)")
    }
  }

  private func write(
    _ list: Layout.List, to target: UnsafeMutableRawPointer, as other: Layout.List
  ) throws(ValueTransfer.Failure) {
    let count = list.count(at: source)
    guard count <= other.capacity else {
      throw .init(reason: "it has \(count) elements, but the new capacity is \(other.capacity)")
    }
    (target + other.countOffset).storeInteger(count, size: 2)
    for index in 0..<count {
      let old = part(list.element, at: list.offset(of: index))
      let new = target + other.offset(of: index)
      try old.write(to: new, as: other.element)
      if list.isOrdered { continue }
      // Unordered elements are sorted by their bytes, so the conversion must not change those bytes.
      guard list.element.size == other.element.size, haveSameBytes(old.source, new, count: list.element.size) else {
        throw .init(reason: "its elements would change order when converted to \(other.element.typeName)")
      }
    }
  }
}
