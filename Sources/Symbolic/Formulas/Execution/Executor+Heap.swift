/// A model of the Swift runtime's functions for arrays and closures.
///
/// Objects are never freed, and references are not counted: every object counts as shared. An array therefore copies
/// its elements before each change, which gives the same values as copy-on-write. Only a class could observe the
/// difference, so classes are rejected.
extension Executor {
  private static let maxBytes: UInt64 = 4096

  /// Returns nil if the function is not one of the runtime's heap functions.
  func callHeap(_ call: Call, _ memory: inout Memory) throws(Untranslatable) -> SymbolicValue? {
    switch call.name {
    case "swift_retain", "swift_retain_n", "swift_bridgeObjectRetain", "swift_bridgeObjectRetain_n":
      return call.arguments[0]

    case "swift_release", "swift_release_n", "swift_bridgeObjectRelease", "swift_bridgeObjectRelease_n",
      "swift_setDeallocating", "swift_deallocClassInstance", "swift_deallocObject", "swift_deallocUninitializedObject",
      "swift_arrayDestroy", "swift_beginAccess", "swift_endAccess", "swift_slowDealloc":
      return .aggregate([])

    case "swift_isUniquelyReferenced_nonNull_native", "swift_isUniquelyReferenced_nonNull_bridgeObject":
      return .scalar(terms.isFalse)

    // The compiler has placed an array in static memory, and nothing reads its header.
    case "swift_initStaticObject": return call.arguments[1]

    case "swift_initStackObject":
      _ = try isArray(try call.term(0))
      return call.arguments[1]

    case "swift_allocObject":
      if try isArray(try call.term(0)) { hasArrays = true }
      return .scalar(try allocate(try call.term(1), &memory))

    // The optimiser can leave a key path that nothing uses. It has no bytes, so any real use of it is still refused.
    case "swift_getKeyPath": return .scalar(try allocate(terms.constant(0, 64), &memory))

    case "swift_slowAlloc": return .scalar(try allocate(try call.term(0), &memory))

    case "$sSa28_allocateBufferUninitialized15minimumCapacitys016_ContiguousArrayB0VyxGSi_tFZ",
      "$ss15ContiguousArrayV28_allocateBufferUninitialized15minimumCapacitys01_abD0VyxGSi_tFZ":
      let stride = try stride(of: try call.term(1), memory)
      return .scalar(try allocateArray(capacity: try call.term(0), stride: stride, &memory))

    // Swift sorts fewer than 64 elements in a single run, so this function then returns its argument.
    case "$ss22_minimumMergeRunLengthyS2iF" where terms.value(try call.term(0)) == nil:
      return isExcluded(terms.less(terms.constant(63, 64), try call.term(0))) ? call.arguments[0] : nil

    case "malloc_usable_size", "malloc_size":
      let sizes = try targets(of: try call.term(0), size: 0, memory).map { target in
        (target.isChosen, terms.constant(UInt64(room(at: target.address, memory) ?? 0), 64))
      }
      return .scalar(sizes.dropLast().reduce(sizes[sizes.count - 1].1) { terms.choose($1.0, $1.1, $0) })

    case "swift_arrayInitWithCopy", "swift_arrayInitWithTakeNoAlias", "swift_arrayInitWithTakeFrontToBack",
      "swift_arrayInitWithTakeBackToFront", "swift_arrayAssignWithCopyNoAlias", "swift_arrayAssignWithCopyFrontToBack",
      "swift_arrayAssignWithCopyBackToFront", "swift_arrayAssignWithTake":
      let amount = terms.multiply(try call.term(2), try stride(of: try call.term(3), memory))
      try copy(amount, from: try call.term(1), to: try call.term(0), &memory)
      return .aggregate([])

    default: return try callForNestedArray(call, &memory)
    }
  }

  private func allocate(_ size: Term, _ memory: inout Memory) throws(Untranslatable) -> Term {
    terms.constant(Memory.address(of: newRegion(zeros: try bound(of: size), in: &memory)), 64)
  }

  /// The stride is stored in the value witness table, whose address comes just before the type metadata.
  private func stride(of type: Term, _ memory: Memory) throws(Untranslatable) -> Term {
    try word(at: field(72, of: try word(at: field(-8, of: type), memory)), memory)
  }

  /// The header of an array has four words, the last of which is twice its capacity.
  func allocateArray(capacity: Term, stride: Term, _ memory: inout Memory) throws(Untranslatable) -> Term {
    hasArrays = true
    let array = try allocate(field(32, of: terms.multiply(capacity, stride)), &memory)
    try store(terms.add(capacity, capacity), at: field(24, of: array), &memory)
    return array
  }

  /// Whether type metadata describes an array's storage. Returns false for a closure context, and throws for any other
  /// type.
  private func isArray(_ type: Term) throws(Untranslatable) -> Bool {
    // The metadata of a class starts with zero, or with an address on macOS. The metadata of a closure context starts
    // with a small number.
    guard let address = terms.value(type), let bytes = ProcessMemory.read(8, at: address),
      !(1...0x7FF).contains(bytes.withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) })
    else { return false }
    let name = _typeName(unsafeBitCast(UInt(address), to: Any.Type.self), qualified: true)
    if name.hasPrefix("Swift._ContiguousArrayStorage<") { return true }
    throw Untranslatable(name.hasPrefix("Swift.") ? Reason.hashing : Reason.classInstance)
  }

  /// An upper bound on a number of bytes, on the current path.
  func bound(of amount: Term) throws(Untranslatable) -> Int {
    let facts = condition.facts(of: amount, terms)
    if facts.isConstant, facts.low < 1 << 20 { return Int(facts.low) }
    // Interval analysis alone would double the bound with each `append`, so ask the solver for a tighter bound.
    var limit: UInt64 = 64
    while limit < facts.high, limit <= Self.maxBytes {
      if isExcluded(terms.less(terms.constant(limit, terms.width(amount)), amount)) { return Int(limit) }
      limit *= 2
    }
    guard facts.high <= Self.maxBytes else { throw Untranslatable(Reason.unboundedArray) }
    return Int(facts.high)
  }
}
