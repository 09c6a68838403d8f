import DistCheckKernel
import DistCheckRuntime

/// Turns a layout into a program with one operation for each field that holds identities.
struct SymmetryCompiler {
  /// All kinds that are permuted. `active` has those that this program covers.
  let kinds: [Layout.IdentityKind]
  let bases: [Int]
  let active: [Layout.IdentityKind]
  /// Whether the program is for signatures, which also need the plain data next to the identities.
  let isSignature: Bool
  let tables: SymmetryTables
  private(set) var operations: [SymmetryOperation] = []
  private(set) var elementSize = 1
  private(set) var pooledTypes: [ObjectIdentifier: Int] = [:]

  mutating func emit(_ layout: Layout, at offset: Int) {
    guard layout.contains(anyOf: active) else { return }
    if let identity = layout.identity {
      add(makeOperation(.identity, identity, at: offset))
      return
    }
    if let pooled = layout.pooled { return emitPooled(pooled, layout, at: offset) }

    switch layout.kind {
    case .integer, .ordinal: break
    case .record, .packet, .hidden: for field in layout.storedFields { emit(field.layout, at: offset + field.offset) }
    case .subset: emitSubset(layout, at: offset)
    case .map(let keys, let value): emitMap(layout, count: keys.count, value: value, at: offset)
    case .list(let list): emitList(list, at: offset)
    case .enumeration(let enumeration): emitEnumeration(enumeration, layout, at: offset)
    }
  }

  private mutating func emitPooled(_ type: PooledType, _ layout: Layout, at offset: Int) {
    var operation = SymmetryOperation(code: .pooled, offset: Int32(offset))
    operation.table = Int32(pooledTypes[type.identifier] ?? compileElements(of: type))
    for kind in kinds.indices where layout.contains(anyOf: [kinds[kind]]) { operation.mask |= 1 << UInt64(kind) }
    add(operation)
  }

  /// Adds the programs for the elements of a pooled type to the tables, and returns their index. They are separate
  /// from the program of the state, because a type can contain itself.
  private mutating func compileElements(of type: PooledType) -> Int {
    let index = tables.pooled.count
    pooledTypes[type.identifier] = index
    tables.pooled.append(Array(repeating: .init(), count: type.tags.count + 1))

    let outer = operations
    for tag in type.tags {
      guard let element = type.element(tag: tag), element.contains(anyOf: active) else { continue }
      operations = []
      emitPart(element)
      tables.pooled[index][Int(tag)] = .init(
        operations: .init(start: .copying(operations), count: operations.count), stride: element.stride,
        isSorted: type.isSorted)
    }
    operations = outer
    return index
  }

  private mutating func emitSubset(_ layout: Layout, at offset: Int) {
    guard let domain = layout.domain else { return }
    if let identity = domain.layout.identity {
      add(makeOperation(.subset, identity, at: offset))
    } else {
      var operation = SymmetryOperation(code: .domainSubset, offset: Int32(offset), count: Int32(domain.count))
      operation.table = Int32(tables.add(domain))
      add(operation) { $0.emitPart(domain.layout) }
    }
  }

  private mutating func emitMap(_ layout: Layout, count: Int, value: Layout, at offset: Int) {
    guard let domain = layout.domain, domain.layout.contains(anyOf: active) else {
      // The keys contain no interchangeable identities, so each value is permuted in place.
      if count <= 64 {
        for k in 0..<count { emit(value, at: offset + k * value.stride) }
      } else {
        emitList(
          Layout.List(capacity: count, countOffset: 0, elementsOffset: 0, element: value, isOrdered: true),
          at: offset, isFull: true)
      }
      return
    }

    if let identity = domain.layout.identity {
      var operation = makeOperation(.map, identity, at: offset)
      operation.stride = Int32(value.stride)
      operation.size = Int32(value.size)
      operation.isNested = value.contains(anyOf: active)
      add(operation) { $0.emitPart(value) }
    } else {
      var operation = SymmetryOperation(code: .domainMap, offset: Int32(offset), count: Int32(domain.count))
      operation.stride = Int32(value.stride)
      operation.size = Int32(value.size)
      operation.table = Int32(tables.add(domain))
      let index = operations.count
      add(operation) {
        $0.emitPart(domain.layout)
        $0.operations[index].middle = Int32($0.operations.count)
        $0.emitPart(value)
      }
    }
  }

  private mutating func emitList(_ list: Layout.List, at offset: Int, isFull: Bool = false) {
    var operation = SymmetryOperation(code: .list, offset: Int32(offset), count: Int32(list.capacity))
    operation.isOrdered = list.isOrdered
    operation.isFull = isFull
    operation.stride = Int32(list.element.stride)
    operation.size = Int32(list.element.size)
    operation.countOffset = Int32(list.countOffset)
    operation.elementsOffset = Int32(list.elementsOffset)
    if let links = list.links {
      operation.table = Int32(tables.links.count)
      tables.links.append(links)
    }
    elementSize = max(elementSize, list.element.stride)
    add(operation) { $0.emitPart(list.element) }
  }

  private mutating func emitEnumeration(_ enumeration: Layout.Enumeration, _ layout: Layout, at offset: Int) {
    let conditions = EnumerationConditions(enumeration, size: layout.size)
    let touched = isSignature ? touchedBytes(of: layout) : []
    for (tag, alternative) in enumeration.cases.enumerated() {
      guard let payload = alternative.payload, payload.contains(anyOf: active) else { continue }
      if let condition = conditions.byCase[tag], isSignature || keepsTag(tag, around: payload, conditions) {
        var operation = SymmetryOperation(code: .when, offset: Int32(offset + condition.offset))
        operation.mask = UInt64(condition.mask)
        operation.value = condition.value
        add(operation) {
          $0.emit(payload, at: offset)
          // A signature also needs this case's ordinary data in the bytes where other cases store identities.
          if $0.isSignature { $0.emitPlain(payload, at: offset, within: touched) }
        }
      } else {
        var operation = SymmetryOperation(code: .enumeration, offset: Int32(offset), count: Int32(tag))
        operation.size = Int32(layout.size)
        operation.table = Int32(tables.enumerations.count)
        tables.enumerations.append((enumeration, layout.size))
        add(operation) { $0.emitPart(payload) }
      }
    }
  }

  /// Whether permuting the payload of a case in place leaves its tag intact. Swift may store the tag in the spare bits
  /// of a map's element, and those bits would move with the element.
  private func keepsTag(_ tag: Int, around payload: Layout, _ conditions: EnumerationConditions) -> Bool {
    conditions.tagOffsets[tag]?.allSatisfy { keepsSpareBits(at: $0, of: payload) } ?? false
  }

  private func keepsSpareBits(at offset: Int, of layout: Layout) -> Bool {
    guard 0..<layout.size ~= offset, layout.contains(anyOf: active) else { return true }

    switch layout.kind {
    case .integer, .ordinal, .subset: return false
    case .record, .packet, .hidden:
      return layout.storedFields.allSatisfy { keepsSpareBits(at: offset - $0.offset, of: $0.layout) }
    case .map(_, let value):
      let movesValues = layout.domain?.layout.contains(anyOf: active) ?? false
      return !movesValues && keepsSpareBits(at: offset % value.stride, of: value)
    case .list(let list):
      return list.isOrdered
        && keepsSpareBits(at: (offset - list.elementsOffset) % list.element.stride, of: list.element)
    case .enumeration(let enumeration):
      let conditions = EnumerationConditions(enumeration, size: layout.size)
      return enumeration.cases.enumerated().allSatisfy { tag, alternative in
        guard let payload = alternative.payload, payload.contains(anyOf: active) else { return true }
        return keepsTag(tag, around: payload, conditions) && keepsSpareBits(at: offset, of: payload)
      }
    }
  }

  // MARK: Parts

  /// Emits the program for a part with its own base offset: its identities and, for signatures, the plain data next to
  /// them.
  private mutating func emitPart(_ layout: Layout) {
    emit(layout, at: 0)
    if isSignature { emitPlain(layout, at: 0, within: nil) }
  }

  /// Emits loads of the bits that do not depend on identities. If `wanted` is given, only those bits are loaded.
  private mutating func emitPlain(_ layout: Layout, at offset: Int, within wanted: [UInt8]?) {
    var bytes: [UInt8] = Packing.significantBits(layout).withUnsafeBytes(Array.init)
    for (k, touched) in touchedBytes(of: layout).enumerated() {
      bytes[k] &= ~touched
      if let wanted { bytes[k] &= k < wanted.count ? wanted[k] : 0 }
    }

    var first = 0
    while first < layout.size {
      guard bytes[first] != 0 else {
        first += 1
        continue
      }
      // The widest load that stays within the value.
      let width = [8, 4, 2, 1].first { first + $0 <= layout.size }!
      var operation = SymmetryOperation(code: .plain, offset: Int32(offset + first), count: Int32(width))
      for k in 0..<width { operation.mask |= UInt64(bytes[first + k]) << UInt64(8 * k) }
      add(operation)
      first += width
    }
  }

  private func makeOperation(
    _ code: SymmetryOperation.Code, _ identity: Layout.IdentityKind, at offset: Int
  ) -> SymmetryOperation {
    let kind = kinds.firstIndex(of: identity)!
    return SymmetryOperation(
      code: code, kind: UInt8(kind), offset: Int32(offset), count: Int32(identity.count), base: Int32(bases[kind]))
  }

  private mutating func add(_ operation: SymmetryOperation, _ parts: (inout SymmetryCompiler) -> Void = { _ in }) {
    let index = operations.count
    operations.append(operation)
    operations[index].salt = mix(0x9E37_79B9_7F4A_7C15, UInt64(index + 1))
    parts(&self)
    operations[index].end = Int32(operations.count)
  }

  /// The bits of a value that depend on identities.
  private func touchedBytes(of layout: Layout) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: layout.words * 8)
    func mark(_ layout: Layout, at offset: Int) {
      guard layout.contains(anyOf: active) else { return }
      let fields: [Layout.Field]
      switch layout.kind {
      case .record, .packet: fields = layout.storedFields
      case .hidden where layout.pooled == nil: fields = layout.storedFields
      case .map(let keys, let value) where !(layout.domain?.layout.contains(anyOf: active) ?? false):
        fields = keys.indices.map { .init(name: "", offset: $0 * value.stride, layout: value) }
      case .enumeration(let enumeration)
      where EnumerationConditions(enumeration, size: layout.size).fit(active):
        fields = enumeration.cases.compactMap { $0.payload.map { .init(name: "", offset: 0, layout: $0) } }
      default:
        let part: [UInt8] = Packing.significantBits(layout).withUnsafeBytes(Array.init)
        for k in 0..<layout.size { bytes[offset + k] |= part[k] }
        return
      }
      for field in fields { mark(field.layout, at: offset + field.offset) }
    }
    mark(layout, at: 0)
    return bytes
  }
}

/// Finds the byte by which each case of an enum can be recognised without a call to the Swift runtime.
///
/// The byte is found by experiment: each case is built with a payload of all zeros and of all ones. A case qualifies if
/// its payload stays in place, and some byte has a value that is unique to the case in the bits that no payload uses.
struct EnumerationConditions {
  private(set) var byCase: [Int: (offset: Int, mask: UInt8, value: UInt8)] = [:]
  /// For each case that is recognised, the offsets of the bytes in which its tag sets bits.
  private(set) var tagOffsets: [Int: [Int]] = [:]
  private let cases: [Layout.Enumeration.Case]

  init(_ enumeration: Layout.Enumeration, size: Int) {
    cases = enumeration.cases
    let room = (size + 15) / 8 * 8
    func image(_ payload: [UInt8], _ tag: Int) -> [UInt8] {
      var bytes = payload
      bytes.withUnsafeMutableBytes { enumeration.inject($0.baseAddress!, tag) }
      return bytes
    }

    let zero = [UInt8](repeating: 0, count: room)
    let payloads = cases.map { alternative in
      var bytes = zero
      bytes.withUnsafeMutableBytes { alternative.payload?.markSignificantBits(in: $0.baseAddress!) }
      return bytes
    }
    let images = cases.indices.map { image(zero, $0) }
    let used = (0..<size).map { k in payloads.reduce(UInt8(0)) { $0 | $1[k] } }

    for tag in cases.indices where cases[tag].payload != nil {
      let ones = image(payloads[tag], tag)
      let staysInPlace = (0..<size).allSatisfy { (byte: Int) -> Bool in
        let image = images[tag][byte]
        return ones[byte] == image | payloads[tag][byte] && image & used[byte] == 0
      }
      guard staysInPlace else { continue }
      let byte = (0..<size).first { k in
        cases.indices.allSatisfy { $0 == tag || (images[$0][k] ^ images[tag][k]) & ~used[k] != 0 }
      }
      if let byte {
        // Test no other bits, because an enclosing enum may keep its own tag in them.
        let mask = images.reduce(UInt8(0)) { $0 | $1[byte] } & ~used[byte]
        byCase[tag] = (byte, mask, images[tag][byte] & mask)
        tagOffsets[tag] = (0..<size).filter { images[tag][$0] != 0 }
      }
    }
  }

  /// Whether every enum case that contains identities can be recognised from a single byte.
  func fit(_ kinds: [Layout.IdentityKind]) -> Bool {
    cases.indices.allSatisfy { !(cases[$0].payload?.contains(anyOf: kinds) ?? false) || byCase[$0] != nil }
  }
}
