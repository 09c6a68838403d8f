/// Models of the functions for arrays whose elements are references, such as other arrays. These functions are
/// precompiled in Swift's standard library, so they are not in the LLVM IR of a specification.
extension Executor {
  /// Returns nil if the function is not one of these array functions.
  func callForNestedArray(_ call: Call, _ memory: inout Memory) throws(Untranslatable) -> SymbolicValue? {
    let name = call.name
    guard name.hasSuffix("yXl_Ts5"), name.hasPrefix("$sSa") || name.hasPrefix("$ss") else { return nil }

    let own = try call.term(call.arguments.count - 1)
    let one = terms.constant(1, 64)
    if name.contains("_consumeAndCreateNew") {
      return .scalar(try copy(of: own, capacity: try call.term(1), &memory))
    }

    // The remaining functions receive the address of the array variable.
    let array = try word(at: own, memory)
    let capacity: Term
    if name.contains("_endMutation") {
      return .aggregate([])
    } else if name.contains("_appendElementAssumeUniqueAndCapacity") {
      try store(terms.add(try call.term(0), one), at: field(16, of: array), &memory)
      try store(try call.term(1), at: terms.add(field(32, of: array), size(of: try call.term(0))), &memory)
      return .aggregate([])
    } else if name.contains("_createNewBuffer") {
      capacity = try call.term(1)
    } else if name.contains("_makeUniqueAndReserveCapacity") || name.contains("_reserveCapacityAssumingUniqueBuffer") {
      capacity = terms.add(try word(at: field(16, of: array), memory), one)
    } else if name.contains("15reserveCapacity") || name.contains("_reserveCapacityImpl") {
      capacity = try call.term(0)
    } else {
      return nil
    }

    try store(try copy(of: array, capacity: capacity, &memory), at: own, &memory)
    return .aggregate([])
  }

  /// An array stores its count at byte 16, twice its capacity at byte 24, and its elements from byte 32.
  private func copy(of array: Term, capacity: Term, _ memory: inout Memory) throws(Untranslatable) -> Term {
    let count = try word(at: field(16, of: array), memory)
    let capacity = terms.choose(terms.less(capacity, count), count, capacity)
    let new = try allocateArray(capacity: capacity, stride: terms.constant(8, 64), &memory)
    try store(count, at: field(16, of: new), &memory)
    try copy(size(of: count), from: field(32, of: array), to: field(32, of: new), &memory)
    return new
  }

  private func size(of references: Term) -> Term { terms.multiply(references, terms.constant(8, 64)) }
}
