// The translations of the operations on ranges of integers.
extension Primitives {
  mutating func addRanges() {
    // These are the operators `..<` and `...`, which have the same names when they make a one-sided range.
    addVariadic("Swift.Comparable...< Swift.Comparable....") { call in
      let bounds = try call.operands(as: .static)
      guard bounds.count == 2, let lower = bounds.first, let upper = bounds.last else {
        throw Refusal("one-sided ranges are not supported; use a comparison instead")
      }
      try call.requireNumber(call.selfType)
      call.machine.fail(if: try !lower.term.isAtMost(upper.term))
      return try .range(lower.term, upper.term)
    }

    for type in ["Range", "ClosedRange"] {
      add(.instance, "Swift.\(type).contains(_:)") { _, range, number in
        .scalar(try SymbolicRange(range, type).contains(number.term))
      }
      add(.instance, "Swift.\(type).isEmpty") { _, range in
        .scalar(try SymbolicRange(range, type).count.isAtMost(.number(0)))
      }
    }
    add(.static, "Swift.RangeExpression.~=") { call, range, number in
      .scalar(try SymbolicRange(range, call.libraryName()).contains(number.term))
    }
    add(.instance, "Swift.Collection.count") { call, collection in
      guard let range = try? SymbolicRange(collection, call.libraryName()) else { throw call.refusal }
      return .scalar(range.count)
    }
  }
}
