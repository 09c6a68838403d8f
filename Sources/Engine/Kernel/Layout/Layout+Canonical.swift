extension Layout {
  /// Rewrites the value at an address with its canonical bytes, in which padding and unused payload bytes are zero.
  ///
  /// This goes part by part through the Swift runtime, which is slow. A search uses `Blanks` instead, and compares a
  /// sample of its states with the result of this function.
  func canonicalize(_ address: UnsafeMutableRawPointer) {
    switch kind {
    case .integer, .ordinal, .subset: break
    case .record(let fields): canonicalize(fields, at: address)
    case .packet(let from, let to, let body): canonicalize([from, to, body], at: address)
    case .hidden(let hidden, let shown): canonicalize([hidden, shown], at: address)
    case .enumeration(let enumeration):
      let tag = enumeration.tag(address)
      guard enumeration.cases.indices.contains(tag) else { return }
      withoutPadding(address) { copy in
        guard let payload = enumeration.cases[tag].payload else { return }
        enumeration.project(copy)
        payload.moveCanonical(at: 0, from: copy, to: address)
      }
      enumeration.inject(address, tag)
    case .map(let keys, let value):
      withoutPadding(address) { copy in
        for k in keys.indices { value.moveCanonical(at: k * value.stride, from: copy, to: address) }
      }
    case .list(let list):
      withoutPadding(address) { copy in
        (address + list.countOffset).copyMemory(from: copy + list.countOffset, byteCount: 2)
        for k in 0..<list.count(at: copy) {
          list.element.moveCanonical(at: list.offset(of: k), from: copy, to: address)
        }
      }
    }
  }

  private func canonicalize(_ fields: [Field], at address: UnsafeMutableRawPointer) {
    withoutPadding(address) { copy in
      for field in fields { field.layout.moveCanonical(at: field.offset, from: copy, to: address) }
    }
  }

  private func withoutPadding(_ address: UnsafeMutableRawPointer, _ body: (UnsafeMutableRawPointer) -> Void) {
    withUnsafeTemporaryAllocation(byteCount: max(size, 1), alignment: 16) { copy in
      copy.copyMemory(from: UnsafeRawBufferPointer(start: address, count: size))
      address.initializeMemory(as: UInt8.self, repeating: 0, count: size)
      body(copy.baseAddress!)
    }
  }

  private func moveCanonical(at offset: Int, from source: UnsafeMutableRawPointer, to target: UnsafeMutableRawPointer) {
    canonicalize(source + offset)
    (target + offset).copyMemory(from: source + offset, byteCount: size)
  }
}
