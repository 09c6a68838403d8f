// The translations of `==`, `!=` and `~=`. The comparisons of numbers are in `Primitives+Numbers.swift`.
extension Primitives {
  mutating func addEquality() {
    add(.static, "Swift.Bool.==") { _, left, right in .scalar(try left.term.equals(right.term)) }
    add(.function, "Swift.~=") { call, pattern, value in
      .scalar(try call.areEqual(pattern, value, as: call.types[0]))
    }
    for name in ["ID", "Subset", "Map", "ValueSet", "Log"] {
      add(.static, "\(name).==") { call, left, right in
        let type = SwiftType(name: name == "Map" ? "Table" : name, arguments: call.types)
        return .scalar(try call.areEqual(left, right, as: type))
      }
    }

    addComparison("==", resultIfEqual: .yes)
    addComparison("!=", resultIfEqual: .no)
  }

  private mutating func addComparison(_ sign: String, resultIfEqual: Term) {
    add(.static, "Swift.Equatable.\(sign)") { call, left, right in
      .scalar(try call.areEqual(left, right, as: call.selfType).equals(resultIfEqual))
    }

    // The global `==` and `!=` functions compare either enums that have raw values, or tuples. Each element of a
    // tuple is passed as a separate argument.
    addVariadic("Swift.\(sign)") { call in
      let count = call.types.count
      guard count > 0, call.arguments.count == 2 * count,
        count > 1 || call.machine.module.comparesRawValues(call.types[0])
      else { throw call.refusal }
      let pairs = zip(call.arguments.prefix(count), call.arguments.suffix(count))
      let equalities = try zip(call.types, pairs).map { type, pair in
        let (left, right) = pair
        return try call.areEqual(left, right, as: type)
      }
      return .scalar(Term.all(equalities).equals(resultIfEqual))
    }

    add(.static, "Swift.Optional.\(sign)") { call, left, right in
      // A comparison with nil does not need the wrapped type to be equatable.
      if left["some"].isUndefined || right["some"].isUndefined {
        return .scalar(try left.isPresent.equals(right.isPresent).equals(resultIfEqual))
      }
      let type = SwiftType(name: "Optional", arguments: call.types)
      return .scalar(try call.areEqual(left, right, as: type).equals(resultIfEqual))
    }
  }
}
