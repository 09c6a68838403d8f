import DistCheckSystem

// The translations of the operations on `Int`, `Bounded` and `ID`.
extension Primitives {
  private typealias Operation = @Sendable (Term, Term) throws -> Term

  mutating func addNumbers() {
    addComparisons()
    addArithmetic()
    addExtremes()
    addConversions()
    addRings()
  }

  private mutating func addComparisons() {
    let comparisons: [String: Operation] = [
      "==": { $0.equals($1) }, "!=": { !$0.equals($1) }, "<=": { $0.isAtMost($1) }, ">=": { $1.isAtMost($0) },
      "<": { !$1.isAtMost($0) }, ">": { !$0.isAtMost($1) },
    ]
    for (sign, compare) in comparisons {
      add(.static, "Swift.Int.\(sign) Bounded.\(sign)") { _, left, right in .scalar(try compare(left.term, right.term))
      }
      add(.static, "Swift.Comparable.\(sign) Swift.Strideable.\(sign) Swift.BinaryInteger.\(sign)") {
        call, left, right in
        try call.types.forEach(call.requireNumber)
        return .scalar(try compare(left.term, right.term))
      }
    }

    // Tuples, such as a term and an index, are compared lexicographically. Each element of a tuple is passed as a
    // separate argument.
    for (sign, compare) in comparisons where !["==", "!="].contains(sign) {
      addVariadic("Swift.\(sign)") { call in
        try call.types.forEach(call.requireNumber)
        let count = call.types.count
        let parts = try call.arguments.map { try $0.term }
        guard count > 1, parts.count == 2 * count else { throw call.refusal }

        // Start with the result for equal tuples, and let each earlier element overrule the later ones.
        var result = Term.truth(sign.hasSuffix("="))
        for (left, right) in zip(parts.prefix(count), parts.suffix(count)).reversed() {
          result = try left.equals(right).choose(result, else: compare(left, right))
        }
        return .scalar(result)
      }
    }
  }

  private mutating func addArithmetic() {
    add(.static, "Swift.SignedNumeric.-") { call, operand in
      guard call.selfType.name == "Int" else { throw call.refusal }
      return .scalar(try .number(0) - operand.term)
    }
    add(.function, "Swift.abs(_:)") { call, operand in
      guard call.types[0].name == "Int" else { throw call.refusal }
      let number = try operand.term
      return .scalar(number.isAtMost(.number(0)).choose(.number(0) - number, else: number))
    }

    let operations: [String: Operation] = [
      "+": { $0 + $1 }, "-": { $0 - $1 }, "*": { $0 * $1 }, "/": LibraryCall.quotient,
      "%": { try $0 - LibraryCall.quotient($0, $1) * $1 },
    ]
    for (sign, operation) in operations {
      add(.static, "Swift.Int.\(sign) Bounded.\(sign)") { call, left, right in
        let result = try operation(left.term, right.term)
        guard call.callee.result == "Swift.Int" else { return try call.checked(result) }
        try call.noteUncheckedArithmetic(sign, left.term, right.term)
        return .scalar(result)
      }
      add(.static, "Swift.Int.\(sign)=") { call, variable, right in
        try call.update(variable) { left in
          try call.noteUncheckedArithmetic(sign, left.term, right.term)
          return .scalar(try operation(left.term, right.term))
        }
      }
      add(.static, "Bounded.\(sign)=") { call, variable, right in
        try call.update(variable) { left in try call.checked(operation(left.term, right.term)) }
      }
    }
  }

  private mutating func addExtremes() {
    for (name, choose) in [("min", Term.lesser), ("max", Term.greater)] {
      add(.function, "Swift.\(name)(_:_:)") { call, first, second in
        try call.requireNumber(call.types[0])
        return .scalar(try choose(first.term, second.term))
      }
      add(.function, "\(name)(_:_:)") { call, first, second in
        let result = try choose(call.unwrappedNumber(first), call.unwrappedNumber(second))
        let range = try call.machine.types.shape(of: SwiftType(name: "Bounded", arguments: call.types)).sort!
        call.machine.fail(if: !range.contains(result))
        return .scalar(result)
      }
    }

    for (name, value) in [("max", Int.max), ("min", Int.min)] {
      add(.static, "Swift.SignedInteger.\(name) Swift.FixedWidthInteger.\(name)") { call in
        guard call.types.first?.name == "Int" else { throw call.refusal }
        return .scalar(.number(value))
      }
    }
    add(.static, "Bounded.min") { call in .scalar(try call.bounds.lower) }
    add(.static, "Bounded.max") { call in .scalar(try call.bounds.upper) }
    add(.static, "Bounded.count ID.count") { call in .scalar(try call.ownSort.size!) }
  }

  private mutating func addConversions() {
    add(.static, "Swift.Int.init(_builtinIntegerLiteral:)") { _, literal in literal }
    add(.static, "Bounded.init(_:) Bounded.init(integerLiteral:) ID.init(_:) ID.init(integerLiteral:)") {
      call, number in try call.checked(number.term)
    }
    add(.instance, "Bounded.value") { _, number in number }
    add(.static, "Swift.Int.init(_:)") { call, number in
      guard call.callee.text.includes("(DistCheckLanguage.Bounded<") else { throw call.refusal }
      return number
    }

    add(.instance, "Bounded.ordinal ID.index") { call, value in
      if call.machine.isListingProperties, try call.ownSort.bounds == nil { return .opaque }
      if case .identity(_, let size) = try call.ownSort {
        return .scalar(.make(.index, [try value.term], .range(.number(0), size - .number(1))))
      }
      return .scalar(try value.term - call.bounds.lower)
    }
  }

  private mutating func addRings() {
    add(.instance, "Bounded.next ID.next") { call, value in .scalar(try call.neighbour(.next, of: value.term)) }
    add(.instance, "Bounded.previous ID.previous") { call, value in
      .scalar(try call.neighbour(.previous, of: value.term))
    }
    add(.instance, "ID.isBetween(_:and:)") { call, node, start, end in
      let nodes = try [start.term, node.term, end.term]
      guard try call.ownSort.bounds != nil else { return .scalar(.make(.between, nodes, .boolean)) }
      // The nodes are in ring order if exactly one step of the round trip through them fails to go upwards.
      let wraps = (0..<3).map { nodes[($0 + 1) % 3].isAtMost(nodes[$0]).indicator }
      return .scalar(wraps.reduce(.number(0), +).equals(.number(1)))
    }
  }
}

extension LibraryCall {
  /// An argument of the library's `min` or `max`, which may be optional. Refuses an optional that can be nil.
  fileprivate func unwrappedNumber(_ operand: Symbolic) throws -> Term {
    guard case .record = operand else { return try operand.term }
    guard try operand.isPresent == .yes else { throw refusal }
    return try operand["some"].term
  }
}
