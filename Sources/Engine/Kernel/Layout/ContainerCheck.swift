extension Layout {
  /// Checks that a state produced by an effect can be stored without losing information. Returns the problem, if any.
  package func flaw(of state: [UInt64], _ packing: Packing) -> Flaw? {
    var canonical = state
    canonical.withUnsafeMutableBytes { bytes in
      canonicalize(bytes.baseAddress!)
      for k in size..<bytes.count { bytes[k] = 0 }
    }
    let restored = packing.unpack(packing.pack(packing.canonical(state)))
    if canonical != restored {
      // Packing truncates an invalid value to the bits that its type needs.
      let changes = Value.changes(from: value(at: canonical), to: value(at: restored), path: "State")
      return changes.first.map(Flaw.noValue) ?? .notCanonical
    }
    return canonical.withUnsafeBytes { ContainerCheck(layout: self, address: $0.baseAddress!).flaw { "State" } }
  }
}

/// Checks the sets, bags and networks in a canonical value. Their elements must be sorted by their bytes, a set must
/// have no duplicates, and elements must be equal by `==` exactly when their bytes are.
private struct ContainerCheck {
  let layout: Layout
  let address: UnsafeRawPointer

  private var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: address, count: layout.size) }
  private var value: Value { layout.value(at: address) }

  private func part(_ layout: Layout, at offset: Int) -> Self { Self(layout: layout, address: address + offset) }

  /// - Parameter path: The path of the value in the state. It is only computed for a flaw.
  func flaw(_ path: () -> String) -> Flaw? {
    switch layout.kind {
    case .integer, .ordinal, .subset: break
    case .enumeration(let enumeration):
      let tag = enumeration.tag(address)
      guard enumeration.cases.indices.contains(tag), let payload = enumeration.cases[tag].payload else { return nil }
      return enumeration.withPayload(at: address, size: layout.size) { Self(layout: payload, address: $0).flaw(path) }
    case .record, .packet:
      for field in layout.storedFields {
        if let flaw = part(field.layout, at: field.offset).flaw({ "\(path()).\(field.name)" }) { return flaw }
      }
    case .hidden(_, let shown): return part(shown.layout, at: shown.offset).flaw(path)
    case .map(let keys, let value):
      for k in keys.indices {
        if let flaw = part(value, at: k * value.stride).flaw({ "\(path())[\(keys[k])]" }) { return flaw }
      }
    case .list(let list): return flaw(in: list, path)
    }
    return nil
  }

  private func flaw(in list: Layout.List, _ path: () -> String) -> Flaw? {
    let elements = (0..<list.count(at: address)).map { part(list.element, at: list.offset(of: $0)) }
    for (index, element) in elements.enumerated() {
      if let flaw = element.flaw({ "\(path())[\(index)]" }) { return flaw }
    }

    if list.isOrdered { return nil }
    let keepsOrder = list.links?.keepsOrder(address) ?? false
    for (index, second) in elements.enumerated() {
      for first in elements[..<index] {
        let isSame = first.bytes.elementsEqual(second.bytes)
        if isSame && list.isSet(address) { return .notCanonical }
        if !keepsOrder && second.bytes.precedesInContainers(first.bytes) { return .notCanonical }
        guard let areEqual = list.areEqual, areEqual(first.address, second.address) != isSame else { continue }
        let reason =
          isSame
          ? "is not equal to itself according to the == of \(list.element.typeName)"
          : "and \(second.value) are equal according to the == of \(list.element.typeName), but containers compare "
            + "elements field by field; remove the custom == and let Swift synthesise it"
        return Flaw(place: "state", message: "\(path()): \(first.value) \(reason)")
      }
    }
    return nil
  }
}

extension BidirectionalCollection where Element == UInt8 {
  /// The order of `compareBytes`, which takes up to eight bytes as one little-endian integer.
  package func precedesInContainers(_ other: Self) -> Bool {
    count > 8 ? lexicographicallyPrecedes(other) : reversed().lexicographicallyPrecedes(other.reversed())
  }
}
