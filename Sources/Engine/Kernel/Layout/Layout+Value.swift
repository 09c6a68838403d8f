extension Layout {
  /// Reads the value at an address.
  @usableFromInline
  package func value(at address: UnsafeRawPointer) -> Value {
    if let pooled { return pooled.value(at: address) }

    return switch kind {
    case .integer where feature == .floatingPoint:
      size == 4 ? .double(address.loadUnaligned(as: Float.self)) : .double(address.loadUnaligned(as: Double.self))
    case .record where feature == .duration: .name("\(address.loadUnaligned(as: Duration.self))")
    case .integer(let isSigned):
      switch integer(at: address, isSigned: isSigned) {
      case let value where value < 0 && !isSigned: .name("\(UInt(bitPattern: value))")
      case let value: .integer(value)
      }
    case .ordinal(let values):
      switch integer(at: address, isSigned: false) {
      case let ordinal where values.indices.contains(ordinal): values[ordinal]
      case let ordinal: .name("invalid(\(ordinal))")
      }
    case .enumeration(let enumeration):
      switch enumeration.value(at: address, size: size) {
      case .variant(_, let payload) where feature == .untagged: payload
      case let value: value
      }
    case .record where feature == .fraction: Value(address.loadUnaligned(as: Fraction.self))
    case .record(let fields):
      .record(fields.map { .init(name: $0.name, value: $0.value(in: address)) })
    case .subset(let elements):
      .set(
        elements.indices.filter { address.loadUnaligned(as: UInt64.self) >> UInt64($0) & 1 == 1 }.map { elements[$0] })
    case .map(let keys, let value):
      .map(keys.indices.map { .init(key: keys[$0], value: value.value(at: address + $0 * value.stride)) })
    case .list(let list): list.value(at: address)
    case .packet(let from, let to, let body):
      .packet(from: from.value(in: address), to: to.value(in: address), body: body.value(in: address))
    case .hidden(_, let shown):
      switch (feature, shown.value(in: address)) {
      case (.named(let name)?, .record([])): .name(name)
      case (.named(let name)?, let value): .variant(name, value)
      case (_, let value): value
      }
    }
  }

  /// The list element that begins at an offset in a value. The list may be a field, or a nested field.
  package func element(at offset: Int, in address: UnsafeRawPointer) -> Value? {
    let fields: [Field]
    switch kind {
    case .list(let list): return list.element.value(at: address + offset)
    case .record(let all): fields = all
    case .hidden(_, let shown): fields = [shown]
    default: return nil
    }
    let field = fields.first { ($0.offset..<$0.offset + $0.layout.size).contains(offset) }
    return field.flatMap { $0.layout.element(at: offset - $0.offset, in: address + $0.offset) }
  }

  /// The number of changes that `Value.changes` finds between two values whose padding is cleared.
  package func changeCount(from before: UnsafeRawPointer, to after: UnsafeRawPointer) -> Int {
    switch kind {
    case .record(let fields):
      return fields.reduce(0) { $0 + $1.layout.changeCount(from: before + $1.offset, to: after + $1.offset) }
    case .map(let keys, let value):
      return keys.indices.reduce(0) {
        $0 + value.changeCount(from: before + $1 * value.stride, to: after + $1 * value.stride)
      }
    default:
      let bytes = [before, after].map { UnsafeRawBufferPointer(start: $0, count: size) }
      return bytes[0].elementsEqual(bytes[1]) ? 0 : Value.changes(from: value(at: before), to: value(at: after)).count
    }
  }

  package func integer(at address: UnsafeRawPointer, isSigned: Bool) -> Int {
    switch (size, isSigned) {
    case (0, _): 0
    case (1, false): Int(address.load(as: UInt8.self))
    case (1, true): Int(address.load(as: Int8.self))
    case (2, false): Int(address.loadUnaligned(as: UInt16.self))
    case (2, true): Int(address.loadUnaligned(as: Int16.self))
    case (4, false): Int(address.loadUnaligned(as: UInt32.self))
    case (4, true): Int(address.loadUnaligned(as: Int32.self))
    default: address.loadUnaligned(as: Int.self)
    }
  }
}

extension Value {
  fileprivate init(_ fraction: Fraction) {
    self = fraction.denominator == 1 ? .integer(fraction.numerator) : .name("\(fraction)")
  }
}

extension Layout.Field {
  func value(in address: UnsafeRawPointer) -> Value { layout.value(at: address + offset) }
}

extension Layout.Enumeration {
  /// Calls the body with a copy of a value's payload. `size` is the size of the enum's values.
  package func withPayload<T>(at address: UnsafeRawPointer, size: Int, _ body: (UnsafeRawPointer) -> T) -> T {
    withUnsafeTemporaryAllocation(byteCount: max(size, 1), alignment: 16) { copy in
      copy.copyMemory(from: UnsafeRawBufferPointer(start: address, count: size))
      project(copy.baseAddress!)
      return body(UnsafeRawPointer(copy.baseAddress!))
    }
  }

  func value(at address: UnsafeRawPointer, size: Int) -> Value {
    let tag = tag(address)
    guard cases.indices.contains(tag) else { return .name("invalid(\(tag))") }
    guard let payload = cases[tag].payload else { return .name(isOptional ? "nil" : cases[tag].name) }
    let value = withPayload(at: address, size: size) { payload.value(at: $0) }
    // Show `.some(nil)` with its case name, so that it can be told apart from `nil`.
    return isOptional && value != .absent ? value : .variant(cases[tag].name, value)
  }
}

extension Layout.List {
  package func offset(of slot: Int) -> Int { elementsOffset + slot * element.stride }

  package func count(at address: UnsafeRawPointer) -> Int {
    min(Int(address.loadUnaligned(fromByteOffset: countOffset, as: UInt16.self)), capacity)
  }

  func value(at address: UnsafeRawPointer) -> Value {
    let elements = (0..<count(at: address)).map { element.value(at: address + offset(of: $0)) }
    guard let links, links.keepsOrder(address) else { return isOrdered ? .sequence(elements) : .set(elements) }
    // The messages of each link are adjacent.
    var result: [[Value]] = []
    for (index, message) in elements.enumerated() {
      if index == 0 || links.compare(address + offset(of: index - 1), address + offset(of: index)) != 0 {
        result.append([])
      }
      result[result.count - 1].append(message)
    }
    return .links(result)
  }
}
