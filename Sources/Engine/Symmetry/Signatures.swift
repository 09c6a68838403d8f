internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Distinguishes identities by how they occur in a state, using colour refinement.
///
/// The colour of an identity is a hash of every part of the state that contains it, with the other identities replaced
/// by their colours. Colours are the same for all states of an orbit, up to the permutation. Two different identities
/// can have the same colour, by chance or because refinement is incomplete, and the subsequent search allows for that.
/// Within a map's value, the identity that is its key is marked, so that a server that votes for itself differs from
/// one that votes for another.
struct Signatures {
  private let tables: SymmetryTables
  private let pooledPrograms: ElementPrograms
  private let entrySums: EntrySums?
  private let program: UnsafeMutablePointer<SymmetryOperation>
  private let programCount: Int
  private let kindCount: Int
  private let counts: UnsafeMutablePointer<Int>
  private let bases: UnsafeMutablePointer<Int>
  /// For each kind, whether it is ordered by signatures.
  private let isActive: UnsafeMutablePointer<Bool>
  private let identityCount: Int
  /// The colours, indexed by search level and identity.
  private let colours: UnsafeMutablePointer<UInt64>
  /// For each search level, the identities of each kind in the order of their colours.
  private let order: UnsafeMutablePointer<UInt8>
  private let sums: UnsafeMutablePointer<UInt64>

  init(_ symmetry: Symmetry, in memory: ScratchMemory) {
    tables = symmetry.tables
    pooledPrograms = ElementPrograms(tables, in: memory)
    entrySums = EntrySums(symmetry, in: memory)
    programCount = symmetry.signature.count
    program = memory.copy(of: symmetry.signature).baseAddress!
    kindCount = symmetry.kinds.count
    counts = memory.copy(of: symmetry.kinds.map(\.count)).baseAddress!
    bases = memory.copy(of: symmetry.bases).baseAddress!
    isActive = memory.copy(of: symmetry.keys.map { $0 == nil }).baseAddress!
    identityCount = symmetry.identityCount
    colours = memory.zeros((identityCount + 1) * identityCount)
    order = memory.zeros((identityCount + 1) * identityCount)
    sums = memory.zeros(identityCount)
  }

  // MARK: Classes

  func begin() {
    for kind in 0..<kindCount {
      let colour = mix(0xA076_1D64_78BD_642F, UInt64(truncatingIfNeeded: kind))
      for k in 0..<counts[kind] { colours[bases[kind] &+ k] = colour }
    }
  }

  func identity(at position: Int, level: Int) -> Int {
    assert(position >= 0 && position < identityCount)
    assert(level >= 0 && level <= identityCount)
    return Int(order[level &* identityCount &+ position])
  }

  func areAlike(_ first: Int, _ second: Int, level: Int) -> Bool {
    assert(first < identityCount && second < identityCount)
    assert(level >= 0 && level <= identityCount)
    return colours[level &* identityCount &+ first] == colours[level &* identityCount &+ second]
  }

  func isDiscrete(level: Int) -> Bool {
    assert(level >= 0 && level <= identityCount)
    let colours = colours + level &* identityCount
    let order = order + level &* identityCount
    for kind in 0..<kindCount where isActive[kind] {
      let base = bases[kind]
      for k in 1..<counts[kind]
      where colours[base &+ Int(order[base &+ k])] == colours[base &+ Int(order[base &+ k &- 1])] { return false }
    }
    return true
  }

  /// The first colour class whose members are not all interchangeable, given by its kind and its positions in the
  /// order.
  func ambiguousClass(level: Int, _ group: UnsafeMutablePointer<UInt8>) -> (kind: Int, positions: Range<Int>)? {
    assert(level >= 0 && level <= identityCount)
    let colours = colours + level &* identityCount
    let order = order + level &* identityCount
    for kind in 0..<kindCount where isActive[kind] {
      let base = bases[kind]
      let end = base &+ counts[kind]
      var first = base
      while first < end {
        let colour = colours[base &+ Int(order[first])]
        let member = group[base &+ Int(order[first])]
        var next = first &+ 1
        var isMixed = false
        while next < end && colours[base &+ Int(order[next])] == colour {
          isMixed = isMixed || group[base &+ Int(order[next])] != member
          next &+= 1
        }
        if isMixed { return (kind, first..<next) }
        first = next
      }
    }
    return nil
  }

  func isSettled(level: Int, _ group: UnsafeMutablePointer<UInt8>) -> Bool {
    ambiguousClass(level: level, group) == nil
  }

  /// Creates the next level as a copy of this one in which one identity has a new colour.
  func setApart(_ identity: Int, from level: Int) {
    assert(identity >= 0 && identity < identityCount)
    assert(level >= 0 && level < identityCount)
    let old = colours + level &* identityCount
    let new = colours + (level &+ 1) &* identityCount
    new.update(from: old, count: identityCount)
    new[identity] = mix(new[identity], 0x8EBC_6AF0_9C88_C6E3)
    sort(level: level &+ 1)
  }

  /// Refines until no class is split any more.
  func refine(_ state: UnsafePointer<UInt64>, level: Int) {
    var count = classCount(level: level)
    var isFirst = level == 0
    while count < identityCount {
      refineOnce(state, level: level, isShallow: false, remembersEntries: isFirst)
      isFirst = false
      let newCount = classCount(level: level)
      if newCount == count { return }
      count = newCount
    }
  }

  /// - Parameter isShallow: Whether to skip lists, and identities within the values of maps. That is cheap, and often
  ///   enough.
  func refineOnce(_ state: UnsafePointer<UInt64>, level: Int, isShallow: Bool, remembersEntries: Bool = false) {
    assert(level >= 0 && level <= identityCount)
    for k in 0..<identityCount { sums[k] = 0 }
    let colours = colours + level &* identityCount
    var known = remembersEntries ? entrySums : nil
    known?.colours = hash(colours, width: identityCount)
    let walk = SignatureWalk(
      program: program, tables: .passUnretained(tables), pooledPrograms: pooledPrograms, colours: colours, sums: sums,
      isShallow: isShallow)
    walk.distribute(0, programCount, UnsafeRawPointer(state), 0x5896_59D2_D4C5_9C2B, known)
    for k in 0..<identityCount { colours[k] = mix(colours[k], sums[k]) }
    sort(level: level)
  }

  private func classCount(level: Int) -> Int {
    let colours = colours + level &* identityCount
    let order = order + level &* identityCount
    var count = 0
    for kind in 0..<kindCount {
      guard isActive[kind] else {
        count &+= counts[kind]
        continue
      }
      let base = bases[kind]
      count &+= 1
      for k in 1..<counts[kind]
      where colours[base &+ Int(order[base &+ k])] != colours[base &+ Int(order[base &+ k &- 1])] { count &+= 1 }
    }
    return count
  }

  private func sort(level: Int) {
    for kind in 0..<kindCount where isActive[kind] {
      let colours = colours + (level &* identityCount &+ bases[kind])
      let order = order + (level &* identityCount &+ bases[kind])
      order[0] = 0
      for k in 1..<counts[kind] {
        var position = k
        while position > 0 && colours[Int(order[position &- 1])] > colours[k] {
          order[position] = order[position &- 1]
          position &-= 1
        }
        order[position] = UInt8(truncatingIfNeeded: k)
      }
    }
  }
}

/// One pass over a state that sums, for each identity, hashes of the parts in which it occurs.
private struct SignatureWalk {
  var program: UnsafeMutablePointer<SymmetryOperation>
  /// It is unmanaged, because all threads would contend for its reference count.
  let tables: Unmanaged<SymmetryTables>
  let pooledPrograms: ElementPrograms
  let colours: UnsafeMutablePointer<UInt64>
  var sums: UnsafeMutablePointer<UInt64>
  let isShallow: Bool

  private static let selfMark: UInt64 = 0xE703_7ED1_A0B4_28DB

  /// Adds the hash of each occurrence of an identity to that identity's sum.
  ///
  /// - Parameters:
  ///   - context: A hash of the current part and of the parts that enclose it.
  ///   - known: Only for the fields of the state itself, because a map changes the colours for its values.
  func distribute(_ first: Int, _ end: Int, _ address: UnsafeRawPointer, _ context: UInt64, _ known: EntrySums? = nil) {
    var index = first
    while index < end {
      let operation = program + index
      let next = Int(operation.pointee.end)
      let field = address + Int(operation.pointee.offset)
      let base = Int(operation.pointee.base)
      let salt = operation.pointee.salt

      switch operation.pointee.code {
      case .plain: break
      case .identity:
        let value = field.load(as: UInt8.self)
        if value < operation.pointee.count { sums[base &+ Int(value)] &+= mix(context, salt) }
      case .subset:
        var rest = field.loadUnaligned(as: UInt64.self)
        let mark = rest == 0 ? 0 : mix(context, salt)
        while rest != 0 {
          sums[base &+ rest.trailingZeroBitCount] &+= mark
          rest &= rest &- 1
        }
      case .map:
        let inside = mix(context, salt)
        let isNested = operation.pointee.isNested && !isShallow
        for k in 0..<Int(operation.pointee.count) {
          let value = field + k &* Int(operation.pointee.stride)
          let colour = colours[base &+ k]
          if isNested { colours[base &+ k] = mix(colour, Self.selfMark) }
          let own = mix(inside, hash(index &+ 1, next, value))
          sums[base &+ k] &+= own
          if isNested {
            distribute(index &+ 1, next, value, mix(own, colour))
            colours[base &+ k] = colour
          }
        }
      case .list:
        if isShallow { break }
        forEachElement(operation, field) { element, rank in
          let own = mix(mix(context, salt &+ rank), hash(index &+ 1, next, element))
          distribute(index &+ 1, next, element, own)
        }
      case .pooled:
        if isShallow { break }
        if let known {
          distributePooled(operation, field, mix(context, salt), known)
        } else {
          distributePooled(operation, field, mix(context, salt))
        }
      case .when: if holds(operation, field) { distribute(index &+ 1, next, address, context) }
      case .enumeration:
        if isShallow { break }
        withPayload(operation, field) { distribute(index + 1, next, $0, mix(context, salt)) }
      case .domainSubset:
        if isShallow { break }
        forEachMember(operation, field) {
          distribute(index + 1, next, $0, mix(mix(context, salt), hash(index + 1, next, $0)))
        }
      case .domainMap:
        if isShallow { break }
        let middle = Int(operation.pointee.middle)
        forEachEntry(operation, field) { key, value in
          let own = mix(mix(mix(context, salt), hash(index + 1, middle, key)), hash(middle, next, value))
          distribute(index + 1, middle, key, own)
          distribute(middle, next, value, mix(own, salt))
        }
      }

      index = next
    }
  }

  /// A hash of a part, with identities replaced by their colours.
  private func hash(_ first: Int, _ end: Int, _ address: UnsafeRawPointer) -> UInt64 {
    var result: UInt64 = 0x1D8E_4E27_C47D_124F
    var index = first
    while index < end {
      let operation = program + index
      let next = Int(operation.pointee.end)
      let field = address + Int(operation.pointee.offset)
      if operation.pointee.code == .plain {
        result = mix(result, loadBytes(field, operation.pointee.count) & operation.pointee.mask)
        index = next
        continue
      }
      if isShallow {
        index = next
        continue
      }

      let base = Int(operation.pointee.base)
      let salt = operation.pointee.salt
      switch operation.pointee.code {
      case .plain: break
      case .identity:
        let value = field.load(as: UInt8.self)
        if value < operation.pointee.count { result = mix(result, colours[base &+ Int(value)]) }
      case .subset:
        var rest = field.loadUnaligned(as: UInt64.self)
        var sum: UInt64 = 0
        while rest != 0 {
          sum &+= mix(colours[base &+ rest.trailingZeroBitCount], salt)
          rest &= rest &- 1
        }
        result = mix(result, sum)
      case .map:
        var sum: UInt64 = 0
        for k in 0..<Int(operation.pointee.count) {
          let value = hash(index &+ 1, next, field + k &* Int(operation.pointee.stride))
          sum &+= mix(colours[base &+ k] ^ salt, value)
        }
        result = mix(result, sum)
      case .list:
        var sum: UInt64 = 0
        forEachElement(operation, field) { element, rank in
          sum &+= mix(salt &+ rank, hash(index &+ 1, next, element))
        }
        result = mix(result, sum)
      case .pooled: result = mix(result, hashOfPooled(operation, field))
      case .when: if holds(operation, field) { result = mix(result, salt ^ hash(index &+ 1, next, address)) }
      case .enumeration:
        withPayload(operation, field) { result = mix(result, salt ^ hash(index + 1, next, $0)) }
      case .domainSubset:
        var sum: UInt64 = 0
        forEachMember(operation, field) { sum &+= mix(salt, hash(index + 1, next, $0)) }
        result = mix(result, sum)
      case .domainMap:
        let middle = Int(operation.pointee.middle)
        var sum: UInt64 = 0
        forEachEntry(operation, field) { sum &+= mix(salt ^ hash(index + 1, middle, $0), hash(middle, next, $1)) }
        result = mix(result, sum)
      }
      index = next
    }
    return result
  }

  // MARK: Pooled values

  @inline(never)
  private func distributePooled(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ field: UnsafeRawPointer, _ context: UInt64
  ) {
    guard let (content, elements) = pooledPrograms.elements(of: operation, at: field) else { return }
    let walk = walk(through: elements)
    content.forEachElement(ofStride: elements.stride) { element, index in
      let salt = Self.salt(ofElement: index, of: content, elements, operation)
      walk.distribute(element: element, end: elements.operations.count, salt: salt, context)
    }
  }

  @inline(never)
  private func distributePooled(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ field: UnsafeRawPointer, _ context: UInt64,
    _ known: EntrySums
  ) {
    guard let (content, elements) = pooledPrograms.elements(of: operation, at: field) else { return }
    var walk = walk(through: elements)
    guard let entries = content.entries(ofStride: elements.stride) else {
      return known.add(content.number, in: context, to: sums) { sums in
        walk.sums = sums
        walk.distributePooled(operation, field, context)
      }
    }

    for index in entries.indices {
      let salt = Self.salt(ofElement: index, of: content, elements, operation)
      known.add(UInt64(entries[index]), in: mix(context, salt), to: sums) { sums in
        walk.sums = sums
        walk.distribute(element: ce_entry_bytes(entries[index]), end: elements.operations.count, salt: salt, context)
      }
    }
  }

  private func distribute(element: UnsafeRawPointer, end: Int, salt: UInt64, _ context: UInt64) {
    distribute(0, end, element, mix(context, mix(salt, hash(0, end, element))))
  }

  @inline(never)
  private func hashOfPooled(_ operation: UnsafeMutablePointer<SymmetryOperation>, _ field: UnsafeRawPointer) -> UInt64 {
    // A pooled value without identities keeps its number under every permutation.
    guard let (content, elements) = pooledPrograms.elements(of: operation, at: field) else {
      return field.loadUnaligned(as: UInt64.self)
    }
    let walk = walk(through: elements)
    var sum: UInt64 = 0
    content.forEachElement(ofStride: elements.stride) { element, index in
      let salt = Self.salt(ofElement: index, of: content, elements, operation)
      sum &+= mix(salt, walk.hash(0, elements.operations.count, element))
    }
    return sum
  }

  private func walk(through elements: SymmetryTables.ElementProgram) -> SignatureWalk {
    var walk = self
    walk.program = elements.operations.baseAddress.unsafelyUnwrapped
    return walk
  }

  /// Distinguishes the cases of an enum, and the positions in an array.
  @inline(__always)
  private static func salt(
    ofElement index: Int, of content: PooledContent, _ elements: SymmetryTables.ElementProgram,
    _ operation: UnsafeMutablePointer<SymmetryOperation>
  ) -> UInt64 {
    operation.pointee.salt &+ content.tag &+ (elements.isSorted ? 0 : (index &* elements.stride).word)
  }

  // MARK: Parts

  @inline(__always)
  private func holds(_ operation: UnsafeMutablePointer<SymmetryOperation>, _ field: UnsafeRawPointer) -> Bool {
    field.load(as: UInt8.self) & UInt8(truncatingIfNeeded: operation.pointee.mask) == operation.pointee.value
  }

  /// Calls the body with each element and its rank. The rank is the position in an ordered list, the position on the
  /// link in an ordered network, and 0 in a set or bag.
  @inline(__always)
  private func forEachElement(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ list: UnsafeRawPointer,
    _ body: (UnsafeRawPointer, UInt64) -> Void
  ) {
    let elements = list + Int(operation.pointee.elementsOffset)
    let stride = Int(operation.pointee.stride)
    let count = operation.pointee.occupied(at: list)

    if operation.pointee.isOrdered {
      for k in 0..<count { body(elements + k &* stride, UInt64(truncatingIfNeeded: k &+ 1)) }
      return
    }
    if count > 1 && operation.pointee.table >= 0 {
      let links = tables.takeUnretainedValue().links[Int(operation.pointee.table)]
      if links.keepsOrder(list) {
        var rank = UInt64(1)
        var last = links.link(elements)
        body(elements, rank)
        for k in 1..<count {
          let message = elements + k &* stride
          let link = links.link(message)
          rank = links.compare(message - stride, on: last, message, on: link) == 0 ? rank &+ 1 : 1
          last = link
          body(message, rank)
        }
        return
      }
    }

    // A single message on an ordered network also gets rank 0 here, instead of 1. That does no harm, because all states
    // of an orbit have the same number of messages.
    for k in 0..<count { body(elements + k &* stride, 0) }
  }

  private func withPayload(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ field: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> Void
  ) {
    let (enumeration, size) = tables.takeUnretainedValue().enumerations[Int(operation.pointee.table)]
    guard enumeration.tag(field) == Int(operation.pointee.count) else { return }
    withUnsafeTemporaryAllocation(byteCount: size, alignment: 16) { copy in
      copy.copyMemory(from: UnsafeRawBufferPointer(start: field, count: size))
      enumeration.project(copy.baseAddress!)
      body(copy.baseAddress!)
    }
  }

  private func forEachMember(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ field: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> Void
  ) {
    let table = tables.takeUnretainedValue().domains[Int(operation.pointee.table)]
    var rest = field.loadUnaligned(as: UInt64.self)
    while rest != 0 {
      if rest.trailingZeroBitCount < table.domain.count { body(table.bytes + rest.trailingZeroBitCount * table.stride) }
      rest &= rest &- 1
    }
  }

  private func forEachEntry(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ field: UnsafeRawPointer,
    _ body: (_ key: UnsafeRawPointer, _ value: UnsafeRawPointer) -> Void
  ) {
    let table = tables.takeUnretainedValue().domains[Int(operation.pointee.table)]
    for k in 0..<Int(operation.pointee.count) {
      body(table.bytes + k * table.stride, field + k * Int(operation.pointee.stride))
    }
  }
}
