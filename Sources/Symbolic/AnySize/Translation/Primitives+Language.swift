// The translations of the standard library's basics: Booleans, optionals, arrays, strings and traps.
extension Primitives {
  mutating func addLanguage() {
    addBooleans()
    addOptionals()
    addArrays()
    addStrings()
    addTraps()

    add(.function, "swift_getAtKeyPath") { _, root, keyPath in
      guard case .keyPath(let path, _) = keyPath else {
        throw Refusal("this key path is not supported; use a closure instead")
      }
      return root[path]
    }
    add(.function, "Swift.swap(_:_:)") { call, first, second in
      let oldFirst = try call.machine.load(first)
      let oldSecond = try call.machine.load(second)
      try call.machine.store(oldSecond, at: first)
      try call.machine.store(oldFirst, at: second)
      return .nothing
    }
  }

  private mutating func addBooleans() {
    add(.static, "Swift.Bool.init(_builtinBooleanLiteral:)") { _, literal in literal }
    add(.static, "Swift.Bool.!") { _, operand in .scalar(try !operand.term) }
    add(.instance, "Swift.Bool.toggle()") { call, flag in try call.update(flag) { .scalar(try !$0.term) } }

    // The right operand is an autoclosure.
    add(.static, "Swift.Bool.&&") { call, left, right in
      try call.machine.branch(if: left.term, else: .scalar(.no)) { try call.machine.call(right) }
    }
    add(.static, "Swift.Bool.||") { call, left, right in
      try call.machine.branch(if: !left.term, else: .scalar(.yes)) { try call.machine.call(right) }
    }
  }

  private mutating func addOptionals() {
    // The parameter is `()`, for which SIL passes nothing.
    addVariadic("Swift._OptionalNilComparisonType.init(nilLiteral:)") { _ in .optional(.undefined, if: .no) }

    add(.function, "Swift.??") { call, optional, fallback in
      // One overload returns the wrapped type `A`, and the other overload returns an optional.
      let valueIfPresent = call.callee.result == "A" ? optional["some"] : optional
      return try call.machine.branch(if: !optional.isPresent, else: valueIfPresent) { try call.machine.call(fallback) }
    }
    add(.instance, "Swift.Optional.map(_:)") { call, optional, transform in
      let transformed = try call.machine.branch(if: optional.isPresent, else: .undefined) {
        try call.machine.call(transform, [optional["some"]])
      }
      return .optional(transformed, if: try optional.isPresent)
    }
  }

  private mutating func addArrays() {
    // An array literal compiles to these two calls, between which the code stores the elements.
    add(.function, "Swift._allocateUninitializedArray(_:)") { call, count in
      .tuple([try count.term.literal == 0 ? .array([]) : call.machine.allocate(), .opaque])
    }
    add(.function, "Swift._finalizeUninitializedArray(_:)") { call, storage in
      guard case .record(let elements) = try call.machine.load(storage) else { throw call.refusal }
      call.machine.release(storage)
      return .array((0..<elements.count).map { Element(elements["\($0)"] ?? .opaque) })
    }

    add(.instance, "Swift.Array.append(_:)") { call, array, element in
      try call.update(array) { .array(try $0.elements + [Element(element)]) }
    }
    add(.static, "Swift.Array.+") { _, left, right in .array(try left.elements + right.elements) }
  }

  /// Strings can be concatenated, but not inspected.
  private mutating func addStrings() {
    add(.static, "Swift.String.init(_builtinStringLiteral:utf8CodeUnitCount:isASCII:)") { _, literal, _, _ in literal }
    add(.static, "Swift.String.init(stringInterpolation:)") { _, interpolation in interpolation }
    add(.static, "Swift.String.+") { _, left, right in .text(left.text + right.text) }

    let interpolation = "Swift.DefaultStringInterpolation"
    add(.static, "\(interpolation).init(literalCapacity:interpolationCount:)") { _, _, _ in .text("") }
    add(.instance, "\(interpolation).appendLiteral(_:) \(interpolation).appendInterpolation(_:)") { call, text, value in
      // Require supported value types. They contain no closures, so converting them to strings has no side effects.
      for type in call.types where type.name != "String" { _ = try call.machine.types.shape(of: type) }
      let number = call.types.first?.name == "Int" ? try? value.term.literal : nil
      return try call.update(text) { .text($0.text + (number.map(String.init) ?? value.text)) }
    }
  }

  private mutating func addTraps() {
    // These calls only serve to report where a trap happened.
    addVariadic("Swift.StaticString.init(…) Swift._diagnoseUnexpectedNilOptional(…)") { _ in .opaque }
    add(.static, "Swift.UInt.init(_builtinIntegerLiteral:)") { _, _ in .opaque }

    add(.function, "Swift.fatalError(_:file:line:) Swift.preconditionFailure(_:file:line:)") { call, _, _, _ in
      call.machine.fail(if: .yes)
      return .undefined
    }
    add(.function, "Swift.precondition(_:_:file:line:)") { call, condition, _, _, _ in
      call.machine.fail(if: try !call.machine.call(condition).term)
      return .nothing
    }

    // The optimiser drops these calls, so a proof must not rely on the assertion.
    add(.function, "Swift.assert(_:_:file:line:)") { call, condition, _, _, _ in
      let (holds, failure) = try call.machine.pure { try call.machine.call(condition).term }
      call.machine.fail(if: .no, possibly: !holds | failure.possible)
      return .nothing
    }
    add(.function, "Swift.assertionFailure(_:file:line:)") { call, _, _, _ in
      call.machine.fail(if: .no, possibly: .yes)
      return .nothing
    }
  }
}
