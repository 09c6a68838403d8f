import DistCheckCore

extension Layout {
  typealias Ordering = (UnsafeMutableRawPointer) -> Void

  /// Puts the elements of lists without an order of their own where containers put them. Nil where there are none.
  var ordering: Ordering? {
    switch kind {
    case .integer, .ordinal, .subset: nil
    case .record(let fields): Self.ordering(of: fields)
    case .packet(let from, let to, let body): Self.ordering(of: [from, to, body])
    case .hidden(_, let shown): Self.ordering(of: [shown])
    case .map(let keys, let value):
      value.ordering.map { order in
        { address in for index in keys.indices { order(address + index * value.stride) } }
      }
    case .enumeration(let enumeration): enumeration.ordering(size: size)
    case .list(let list): list.ordering
    }
  }

  private static func ordering(of fields: [Field]) -> Ordering? {
    let parts = fields.compactMap { field in field.layout.ordering.map { (field.offset, $0) } }
    if parts.isEmpty { return nil }
    return { address in for (offset, order) in parts { order(address + offset) } }
  }
}

extension Layout.Enumeration {
  fileprivate func ordering(size: Int) -> Layout.Ordering? {
    let payloads = cases.map { $0.payload?.ordering }
    if payloads.allSatisfy({ $0 == nil }) { return nil }
    return { address in
      let tag = tag(address)
      guard let order = payloads[tag] else { return }
      withUnsafeTemporaryAllocation(byteCount: size + 16, alignment: 16) { copy in
        copy.initializeMemory(as: UInt8.self, repeating: 0)
        copy.baseAddress!.copyMemory(from: address, byteCount: size)
        project(copy.baseAddress!)
        order(copy.baseAddress!)
        inject(copy.baseAddress!, tag)
        address.copyMemory(from: copy.baseAddress!, byteCount: size)
      }
    }
  }
}

extension Layout.List {
  fileprivate var ordering: Layout.Ordering? {
    let inner = element.ordering
    if isOrdered && inner == nil { return nil }
    let unusedBytes = Blanks(element)
    return { address in
      let count = Int(address.loadUnaligned(fromByteOffset: countOffset, as: UInt16.self))
      let slots = address + elementsOffset
      if let inner { for index in 0..<count { inner(slots + index * element.stride) } }
      if !isOrdered { order(address, count, unusedBytes) }
    }
  }

  private func order(_ address: UnsafeMutableRawPointer, _ count: Int, _ unusedBytes: Blanks) {
    let slots = address + elementsOffset
    let stride = element.stride
    for index in 0..<count { unusedBytes.clearAll(slots + index * stride) }
    func isBefore(_ left: Int, _ right: Int) -> Bool {
      unusedBytes.compare(slots + left * stride, slots + right * stride) < 0
    }
    // Where a run keeps the order, elements are numbered: they lie by their numbers.
    let keepsOrder = links?.keepsOrder(address) ?? false
    var order = Array(0..<count)
    if keepsOrder, let links {
      let numbers = order.map { links.link(slots + $0 * stride) }
      order.sort { (numbers[$0], $0) < (numbers[$1], $1) }
    } else {
      if (1..<max(1, count)).allSatisfy({ isBefore($0 - 1, $0) }) { return }
      order.sort(by: isBefore)
      // Also in bags: a second copy of a message is no instance of an action, and coverage would blame its guard for that.
      order = order.indices.filter { $0 == 0 || isBefore(order[$0 - 1], order[$0]) }.map { order[$0] }
    }
    withUnsafeTemporaryAllocation(byteCount: max(1, count * stride), alignment: 16) { copy in
      copy.baseAddress!.copyMemory(from: slots, byteCount: count * stride)
      slots.initializeMemory(as: UInt8.self, repeating: 0, count: count * stride)
      for (slot, index) in order.enumerated() {
        (slots + slot * stride).copyMemory(from: copy.baseAddress! + index * stride, byteCount: stride)
      }
    }
    address.storeBytes(of: UInt16(order.count), toByteOffset: countOffset, as: UInt16.self)
  }
}
