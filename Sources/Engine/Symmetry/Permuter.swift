internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Applies permutations of identities to states. It holds scratch memory, so each worker thread needs its own.
///
/// The code is unsafe: it trusts that the program's offsets are within the state that the program was compiled for.
struct Permuter {
  /// The operations for a state, or for an element of a pooled value.
  private typealias Program = UnsafeMutablePointer<SymmetryOperation>

  let words: Int
  let identityCount: Int
  let tables: SymmetryTables
  /// Nil if the group is too large.
  let compiled: PermutationTables?
  private let ofState: Program
  private let memory: ScratchMemory = ScratchMemory()
  /// The links are unmanaged, because all threads would contend for their reference counts.
  private let links: UnsafeMutableBufferPointer<Unmanaged<Layout.Links>>
  private let elementImages: ElementImages?
  private let pooledPrograms: ElementPrograms
  private let pooledImages: PooledImages?
  private let programCount: Int
  private let element: UnsafeMutableRawPointer
  /// The permutation: for each identity, the number of its image within its kind. A kind has at most 64 identities.
  let images: UnsafeMutablePointer<UInt8>

  /// - Parameter compiles: Whether to build tables. Pass false if permutations are applied too rarely to pay for them.
  init(_ symmetry: Symmetry, compiles: Bool = true) {
    words = symmetry.words
    identityCount = symmetry.identityCount
    tables = symmetry.tables
    compiled = compiles ? PermutationTables(symmetry) : nil
    programCount = symmetry.program.count
    ofState = memory.copy(of: symmetry.program).baseAddress!
    links = memory.copy(of: tables.links.map(Unmanaged.passUnretained))
    elementImages = compiled != nil && symmetry.elementSize > 1 ? ElementImages(in: memory) : nil
    pooledPrograms = ElementPrograms(tables, in: memory)
    pooledImages = PooledImages(symmetry)
    element = UnsafeMutableRawPointer(memory.allocate(symmetry.elementSize) as UnsafeMutablePointer<UInt8>)
    images = memory.copy(of: symmetry.kinds.flatMap { Array(0..<UInt8($0.count)) }).baseAddress!
  }

  func deallocate() {
    pooledImages?.deallocate()
    memory.deallocate()
  }

  /// The permutation is the one in `images`. The state's padding must be cleared.
  func permute(_ state: UnsafePointer<UInt64>, into target: UnsafeMutablePointer<UInt64>) {
    if let compiled { permute(state, into: target, by: compiled[images]) } else { interpret(state, into: target) }
  }

  @inline(never)
  func permute(
    _ state: UnsafePointer<UInt64>, into target: UnsafeMutablePointer<UInt64>, by table: UnsafePointer<PermutationTable>
  ) {
    target.update(from: state, count: words)
    table.pointee.apply(to: target, of: state, self)
  }

  func interpret(_ state: UnsafePointer<UInt64>, into target: UnsafeMutablePointer<UInt64>) {
    target.update(from: state, count: words)
    run(ofState, 0, programCount, UnsafeRawPointer(state), UnsafeMutableRawPointer(target))
  }

  /// The image of a state after swapping two identities of the kind that begins at `base`. `images` must be the
  /// identity permutation.
  func exchanging(_ first: Int, _ second: Int, base: Int, in state: [UInt64]) -> [UInt64] {
    assert(base + max(first, second) < identityCount)
    images[base + first] = UInt8(second)
    images[base + second] = UInt8(first)
    defer {
      images[base + first] = UInt8(first)
      images[base + second] = UInt8(second)
    }
    var image = state
    interpret(state, into: &image)
    return image
  }

  /// Runs one operation on behalf of the permutation table with the given number. `images` must hold that table's
  /// permutation.
  func run(_ index: Int, _ source: UnsafeRawPointer, _ target: UnsafeMutableRawPointer, forTable number: Int) {
    assert(index >= 0 && index < programCount)
    let program = ofState
    let operation = program + index
    let next = Int(operation.pointee.end)
    let size = Int(operation.pointee.size)
    guard operation.pointee.code == .list, ElementImages.sizes ~= size, let elementImages else {
      return run(program, index, next, source, target)
    }
    let offset = Int(operation.pointee.offset)
    let owner = 1 &+ number &* programCount &+ index
    runList(operation, source + offset, target + offset) { element, image in
      elementImages.write(imageOf: element, to: image, size: size, owner: owner) {
        run(program, index &+ 1, next, element, image)
      }
    }
  }

  /// The target must start as a copy of the source.
  private func run(
    _ program: Program, _ first: Int, _ end: Int, _ source: UnsafeRawPointer, _ target: UnsafeMutableRawPointer
  ) {
    var index = first
    while index < end {
      let operation = program + index
      let offset = Int(operation.pointee.offset)
      let next = Int(operation.pointee.end)

      switch operation.pointee.code {
      case .identity:
        let value = source.load(fromByteOffset: offset, as: UInt8.self)
        if value < operation.pointee.count {
          target.storeBytes(of: images[Int(operation.pointee.base) &+ Int(value)], toByteOffset: offset, as: UInt8.self)
        }
      case .subset:
        var rest = source.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
        let images = images + Int(operation.pointee.base)
        var result: UInt64 = 0
        while rest != 0 {
          result |= 1 &<< UInt64(truncatingIfNeeded: images[rest.trailingZeroBitCount])
          rest &= rest &- 1
        }
        target.storeBytes(of: result, toByteOffset: offset, as: UInt64.self)
      case .map: runMap(program, operation, index, next, source + offset, target + offset)
      case .list:
        runList(operation, source + offset, target + offset) { [index] in run(program, index &+ 1, next, $0, $1) }
      case .when:
        let byte = source.load(fromByteOffset: offset, as: UInt8.self)
        if byte & UInt8(truncatingIfNeeded: operation.pointee.mask) == operation.pointee.value {
          index &+= 1
          continue
        }
      case .enumeration: runEnumeration(program, operation, index, next, source + offset, target + offset)
      case .domainSubset:
        var rest = source.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
        var result: UInt64 = 0
        while rest != 0 {
          let image = self.image(of: rest.trailingZeroBitCount, program, operation, index &+ 1, next)
          result |= 1 &<< UInt64(truncatingIfNeeded: image)
          rest &= rest &- 1
        }
        target.storeBytes(of: result, toByteOffset: offset, as: UInt64.self)
      case .domainMap:
        let middle = Int(operation.pointee.middle)
        let stride = Int(operation.pointee.stride)
        let size = Int(operation.pointee.size)
        for k in 0..<Int(operation.pointee.count) {
          let from = source + (offset + k * stride)
          let to = target + (offset + image(of: k, program, operation, index + 1, middle) * stride)
          to.copyMemory(from: from, byteCount: size)
          run(program, middle, next, from, to)
        }
      case .pooled: runPooled(operation, source + offset, target + offset, isInState: program == ofState)
      case .plain: break
      }

      index = next
    }
  }

  /// Permutes the elements of a pooled value, and writes the number of the result.
  @inline(never)
  private func runPooled(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ source: UnsafeRawPointer, _ target: UnsafeMutableRawPointer,
    isInState: Bool
  ) {
    let number = source.loadUnaligned(as: UInt64.self)
    guard number != 0 else { return }
    let key = PooledImages.Key(
      original: number, permutation: PooledImages.word(for: images, count: identityCount), type: operation.pointee.table
    )
    if let known = pooledImages?.image(of: key) { return target.storeBytes(of: known, as: UInt64.self) }
    guard let (content, elements) = pooledPrograms.elements(of: operation, at: source) else { return }

    if let entries = content.entries(ofStride: elements.stride) {
      // The result is not remembered, because it may be a draft.
      return target.storeBytes(of: image(of: entries, elements, key, mayBeDraft: isInState), as: UInt64.self)
    }
    let image = image(of: content, elements)
    pooledImages?.remember(image, of: key)
    target.storeBytes(of: image, as: UInt64.self)
  }

  private func image(
    of entries: UnsafeBufferPointer<ce_place>, _ elements: SymmetryTables.ElementProgram, _ whole: PooledImages.Key,
    mayBeDraft: Bool
  ) -> UInt64 {
    withUnsafeTemporaryAllocation(of: ce_place.self, capacity: Int(CE_MOST_LISTED)) { buffer in
      let places = buffer.baseAddress.unsafelyUnwrapped
      for index in entries.indices {
        let key = PooledImages.Key(original: UInt64(entries[index]), permutation: whole.permutation, type: ~whole.type)
        places[index] = ce_place(truncatingIfNeeded: pooledImages?.image(of: key) ?? image(ofEntry: key, elements))
      }
      if elements.isSorted { ce_sort_entries(places, 0, entries.count, elements.stride) }
      return PooledContent(
        entries: places, count: entries.count, stride: elements.stride, mayBeDraft: mayBeDraft
      ).number
    }
  }

  @inline(never)
  private func image(ofEntry key: PooledImages.Key, _ elements: SymmetryTables.ElementProgram) -> UInt64 {
    let place = withUnsafeTemporaryAllocation(byteCount: elements.stride, alignment: 16) { image in
      permute(element: ce_entry_bytes(ce_place(key.original)), into: image.baseAddress!, elements)
      return UInt64(PooledContent.entry(image.baseAddress!, stride: elements.stride))
    }
    pooledImages?.remember(place, of: key)
    return place
  }

  @inline(never)
  private func image(of content: PooledContent, _ elements: SymmetryTables.ElementProgram) -> UInt64 {
    withUnsafeTemporaryAllocation(byteCount: content.size, alignment: 16) { buffer in
      let image = buffer.baseAddress!
      content.forEachElement(ofStride: elements.stride) { element, index in
        permute(element: element, into: image + index * elements.stride, elements)
      }

      let count = content.size / elements.stride
      if elements.isSorted { ce_sort_elements(image, count, elements.stride) }
      return content.tag == 0
        ? PooledContent(elements: image, count: count, stride: elements.stride).number
        : PooledContent(tag: content.tag, bytes: image, size: content.size).number
    }
  }

  private func permute(
    element: UnsafeRawPointer, into image: UnsafeMutableRawPointer, _ elements: SymmetryTables.ElementProgram
  ) {
    image.copyMemory(from: element, byteCount: elements.stride)
    run(elements.operations.baseAddress!, 0, elements.operations.count, element, image)
  }

  private func runMap(
    _ program: Program, _ operation: UnsafeMutablePointer<SymmetryOperation>, _ index: Int, _ next: Int,
    _ source: UnsafeRawPointer,
    _ target: UnsafeMutableRawPointer
  ) {
    let images = images + Int(operation.pointee.base)
    let count = Int(operation.pointee.count)
    let stride = Int(operation.pointee.stride)
    let size = Int(operation.pointee.size)

    switch size {
    case 0: return
    case 1:
      for k in 0..<count {
        let value = (source + k &* stride).load(as: UInt8.self)
        (target + Int(images[k]) &* stride).storeBytes(of: value, as: UInt8.self)
      }
    case 2:
      for k in 0..<count {
        let value = (source + k &* stride).loadUnaligned(as: UInt16.self)
        (target + Int(images[k]) &* stride).storeBytes(of: value, as: UInt16.self)
      }
    case 8:
      for k in 0..<count {
        let value = (source + k &* stride).loadUnaligned(as: UInt64.self)
        (target + Int(images[k]) &* stride).storeBytes(of: value, as: UInt64.self)
      }
    default:
      for k in 0..<count { (target + Int(images[k]) &* stride).copyMemory(from: source + k &* stride, byteCount: size) }
    }

    if next == index &+ 1 { return }
    for k in 0..<count { run(program, index &+ 1, next, source + k &* stride, target + Int(images[k]) &* stride) }
  }

  @inline(__always)
  private func runList(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ source: UnsafeRawPointer, _ target: UnsafeMutableRawPointer,
    permuteElement: (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void
  ) {
    let stride = Int(operation.pointee.stride)
    let count = operation.pointee.occupied(at: source)
    let first = Int(operation.pointee.elementsOffset)
    for k in 0..<count { permuteElement(source + (first &+ k &* stride), target + (first &+ k &* stride)) }
    if count > 1 && !operation.pointee.isOrdered { sortList(operation, source, target + first, count: count) }
  }

  private func sortList(
    _ operation: UnsafeMutablePointer<SymmetryOperation>, _ source: UnsafeRawPointer,
    _ elements: UnsafeMutableRawPointer, count: Int
  ) {
    let stride = Int(operation.pointee.stride)
    let size = Int(operation.pointee.size)
    if operation.pointee.table >= 0 {
      let keepsOrder = links[Int(operation.pointee.table)]._withUnsafeGuaranteedRef { links in
        guard links.keepsOrder(source) else { return false }
        // The sort is stable, so messages on the same link keep their order.
        sort(elements, count, stride: stride, size: size) { links.compare($0, $1) > 0 }
        return true
      }
      if keepsOrder { return }
    }

    if size <= 8 {
      sort(elements, count, stride: stride, size: size) { smallWord($0, size) > smallWord($1, size) }
    } else {
      sort(elements, count, stride: stride, size: size) { left, right in
        let heads = (left.loadUnaligned(as: UInt64.self).bigEndian, right.loadUnaligned(as: UInt64.self).bigEndian)
        if heads.0 != heads.1 { return heads.0 > heads.1 }
        for k in 8..<size {
          let first = left.load(fromByteOffset: k, as: UInt8.self)
          let second = right.load(fromByteOffset: k, as: UInt8.self)
          if first != second { return first > second }
        }
        return false
      }
    }
  }

  /// An insertion sort, because lists are short and nearly in order.
  @inline(__always)
  private func sort(
    _ elements: UnsafeMutableRawPointer, _ count: Int, stride: Int, size: Int,
    _ isAfter: (UnsafeRawPointer, UnsafeRawPointer) -> Bool
  ) {
    for k in 1..<count where isAfter(elements + (k &- 1) &* stride, elements + k &* stride) {
      element.copyMemory(from: elements + k &* stride, byteCount: size)
      var position = k
      repeat { position &-= 1 } while position > 0 && isAfter(elements + (position &- 1) &* stride, element)
      (elements + (position &+ 1) &* stride).copyMemory(
        from: elements + position &* stride, byteCount: (k &- position &- 1) &* stride &+ size)
      (elements + position &* stride).copyMemory(from: element, byteCount: size)
    }
  }

  private func runEnumeration(
    _ program: Program, _ operation: UnsafeMutablePointer<SymmetryOperation>, _ index: Int, _ next: Int,
    _ source: UnsafeRawPointer,
    _ target: UnsafeMutableRawPointer
  ) {
    let (enumeration, size) = tables.enumerations[Int(operation.pointee.table)]
    let tag = Int(operation.pointee.count)
    guard enumeration.tag(source) == tag else { return }
    withUnsafeTemporaryAllocation(byteCount: size, alignment: 16) { from in
      from.copyMemory(from: UnsafeRawBufferPointer(start: source, count: size))
      enumeration.project(from.baseAddress!)
      withUnsafeTemporaryAllocation(byteCount: size, alignment: 16) { to in
        to.copyMemory(from: UnsafeRawBufferPointer(from))
        run(program, index + 1, next, from.baseAddress!, to.baseAddress!)
        enumeration.inject(to.baseAddress!, tag)
        target.copyMemory(from: to.baseAddress!, byteCount: size)
      }
    }
  }

  /// Permutes the identities in a value, and returns the ordinal of the result.
  private func image(
    of ordinal: Int, _ program: Program, _ operation: UnsafeMutablePointer<SymmetryOperation>, _ first: Int, _ end: Int
  ) -> Int {
    let table = tables.domains[Int(operation.pointee.table)]
    guard ordinal < table.domain.count else { return ordinal }
    let value = table.bytes + ordinal * table.stride
    return withUnsafeTemporaryAllocation(byteCount: table.stride, alignment: 16) { copy in
      copy.copyMemory(from: UnsafeRawBufferPointer(start: value, count: table.stride))
      run(program, first, end, value, copy.baseAddress!)
      return table.domain.ordinal(copy.baseAddress!)
    }
  }
}

extension SymmetryOperation {
  @inline(__always)
  func occupied(at list: UnsafeRawPointer) -> Int {
    if isFull { return Int(count) }
    return min(Int(list.loadUnaligned(fromByteOffset: Int(countOffset), as: UInt16.self)), Int(count))
  }
}

/// Loads an element of at most eight bytes as an integer. The library's containers sort their elements by this integer.
@inline(__always)
private func smallWord(_ address: UnsafeRawPointer, _ size: Int) -> UInt64 {
  switch size {
  case 8: return address.loadUnaligned(as: UInt64.self)
  case 4: return UInt64(address.loadUnaligned(as: UInt32.self))
  case 2: return UInt64(address.loadUnaligned(as: UInt16.self))
  case 1: return UInt64(address.load(as: UInt8.self))
  default:
    var word: UInt64 = 0
    for k in 0..<size { word |= UInt64(address.load(fromByteOffset: k, as: UInt8.self)) &<< UInt64(8 &* k) }
    return word
  }
}
