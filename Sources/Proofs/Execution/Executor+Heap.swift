/// What Swift's runtime does for arrays and closures.
///
/// Objects are never freed, and references are not counted: every object counts as shared. An array then copies its elements
/// before each change, which gives the values that copy on write gives. Only a class could tell the difference, so classes
/// are refused.
extension Executor {
  /// The most bytes that an array can have.
  private static let mostBytes: UInt64 = 4096

  /// Nil for functions that have nothing to do with the heap.
  func callHeap(_ name: String, _ call: Call, _ memory: inout Memory) throws(Untranslatable) -> SymbolicValue? {
    let location = call.location
    func term(_ index: Int) throws(Untranslatable) -> Term { try scalar(call.arguments[index], location) }
    switch name {
    case "swift_retain", "swift_retain_n", "swift_bridgeObjectRetain", "swift_bridgeObjectRetain_n":
      return call.arguments[0]
    case "swift_release", "swift_release_n", "swift_bridgeObjectRelease", "swift_bridgeObjectRelease_n",
      "swift_setDeallocating", "swift_deallocClassInstance", "swift_deallocObject", "swift_deallocUninitializedObject",
      "swift_arrayDestroy", "swift_beginAccess", "swift_endAccess", "swift_slowDealloc":
      return .aggregate([])
    case "swift_isUniquelyReferenced_nonNull_native", "swift_isUniquelyReferenced_nonNull_bridgeObject":
      return .scalar(terms.isFalse)
    // The compiler has placed an array there, and nothing reads its header.
    case "swift_initStaticObject": return call.arguments[1]
    case "swift_initStackObject":
      _ = try isArray(try term(0), location)
      return call.arguments[1]
    case "swift_allocObject":
      if try isArray(try term(0), location) { hasArrays = true }
      return try allocate(try term(1), &memory, location)
    case "swift_slowAlloc": return try allocate(try term(0), &memory, location)
    case "$sSa28_allocateBufferUninitialized15minimumCapacitys016_ContiguousArrayB0VyxGSi_tFZ",
      "$ss15ContiguousArrayV28_allocateBufferUninitialized15minimumCapacitys01_abD0VyxGSi_tFZ":
      let stride = try stride(of: try term(1), memory, location)
      return .scalar(try allocateArray(capacity: try term(0), stride: stride, &memory, location))
    // Fewer than 64 elements are sorted in one run.
    case "$ss22_minimumMergeRunLengthyS2iF" where terms.value(try term(0)) == nil:
      return isExcluded(terms.less(terms.constant(63, 64), try term(0))) ? call.arguments[0] : nil
    case "malloc_usable_size", "malloc_size":
      let sizes = try targets(of: try term(0), size: 0, memory, location).map { target in
        (target.isChosen, terms.constant(UInt64(room(at: target.address, memory) ?? 0), 64))
      }
      return .scalar(sizes.dropLast().reduce(sizes[sizes.count - 1].1) { terms.choose($1.0, $1.1, $0) })
    case "swift_arrayInitWithCopy", "swift_arrayInitWithTakeNoAlias", "swift_arrayInitWithTakeFrontToBack",
      "swift_arrayInitWithTakeBackToFront", "swift_arrayAssignWithCopyNoAlias", "swift_arrayAssignWithCopyFrontToBack",
      "swift_arrayAssignWithCopyBackToFront", "swift_arrayAssignWithTake":
      let amount = terms.multiply(try term(2), try stride(of: try term(3), memory, location))
      try copy(amount, from: try term(1), to: try term(0), &memory, location)
      return .aggregate([])
    default: return try callForNestedArray(name, call, &memory)
    }
  }

  private func allocate(_ size: Term, _ memory: inout Memory, _ location: Int?) throws(Untranslatable) -> SymbolicValue
  {
    let region = newRegion(zeros: try bound(of: size, location), in: &memory)
    return .scalar(terms.constant(Memory.address(of: region), 64))
  }

  /// It stands in the table of value witnesses, whose address stands before the description of the type.
  private func stride(of type: Term, _ memory: Memory, _ location: Int?) throws(Untranslatable) -> Term {
    try word(at: field(72, of: try word(at: field(-8, of: type), memory, location)), memory, location)
  }

  /// An array without elements. Its header has four words, the last of which is twice its capacity.
  func allocateArray(capacity: Term, stride: Term, _ memory: inout Memory, _ location: Int?) throws(Untranslatable)
    -> Term
  {
    hasArrays = true
    let array = try scalar(try allocate(field(32, of: terms.multiply(capacity, stride)), &memory, location), location)
    try store(terms.add(capacity, capacity), at: field(24, of: array), &memory, location)
    return array
  }

  /// False for the context of a closure. Other types are refused.
  private func isArray(_ type: Term, _ location: Int?) throws(Untranslatable) -> Bool {
    // The description of a class begins with zero, or on macOS with an address. That of a closure's context begins with
    // a small number.
    guard let address = terms.value(type), let bytes = ProcessMemory.read(8, at: address),
      !(1...0x7FF).contains(bytes.withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) })
    else { return false }
    let name = _typeName(unsafeBitCast(UInt(address), to: Any.Type.self), qualified: true)
    if name.hasPrefix("Swift._ContiguousArrayStorage<") { return true }
    throw Untranslatable(name.hasPrefix("Swift.") ? Reason.hashing : Reason.classInstance, at: location)
  }

  /// A number that an amount of bytes does not exceed on this path.
  func bound(of amount: Term, _ location: Int?) throws(Untranslatable) -> Int {
    let facts = condition.facts(of: amount, terms)
    if facts.isConstant, facts.low < 1 << 20 { return Int(facts.low) }
    // Intervals forget what paths have in common, so that each `append` would double the bound. A solver does not forget.
    var limit: UInt64 = 64
    while limit < facts.high, limit <= Self.mostBytes {
      if isExcluded(terms.less(terms.constant(limit, terms.width(amount)), amount)) { return Int(limit) }
      limit *= 2
    }
    guard facts.high <= Self.mostBytes else { throw Untranslatable(Reason.unboundedArray, at: location) }
    return Int(facts.high)
  }
}
