import DistCheckSystem

// The translations of `Map` operations. `Callee` gives the functions of the library's `Table` the same names.
extension Primitives {
  mutating func addMaps() {
    addMapInitializers()
    addMapAccess()
    addValueQueries(of: "Map") { map in map }

    // Wrap the map in a record, so that other functions cannot mistake the values of a Boolean map for a set of keys.
    add(.instance, "Map.values") { _, map in .record(["base": map]) }
    addValueQueries(of: "Map.ValueView") { view in view["base"] }

    for (name, binder) in [("min", Term.Binder.least), ("max", .greatest)] {
      add(.instance, "Map.\(name)") { call, map in
        try call.requireNumber(call.valueType)
        let bounds = try call.machine.types.shape(of: call.valueType).sort?.bounds ?? map.table.body.term.interval
        guard let (lower, upper) = bounds else {
          throw Refusal("\(name) is not supported for numbers without a known limit; use Bounded or allSatisfy")
        }
        let values = try LibraryCall.set(.scalar(.range(lower, upper))) { try call.hasValue($0, in: map) }
        return try call.extreme(binder, of: values.table)["some"]
      }
    }
  }

  private mutating func addMapInitializers() {
    add(.static, "Map.init(_:)") { call, value in
      // One overload takes the value for all keys, and the other overload takes a function from keys to values.
      let isFunction = call.callee.text.includes(".init((")
      return .table(
        try call.tabulate(call.machine.types.finite(call.keyType)) { key in
          isFunction ? try call.machine.call(value, [key]) : value
        })
    }
    add(.static, "Map.init(dictionaryLiteral:)") { call, entries in
      guard try entries.elements.isEmpty, call.libraryName(of: call.valueType) == "Optional" else { throw call.refusal }
      return .table(try Table(call.machine.types.finite(call.keyType)) { _ in .optional(.undefined, if: .no) })
    }
  }

  private mutating func addMapAccess() {
    add(.instance, "Map.subscript") { _, map, key in try map.table[key] }
    add(.setter, "Map.subscript.setter") { call, map, key, newValue in
      try call.update(map) { .table(try $0.table.setting(key, to: newValue)) }
    }
    add(.instance, "Map.keys") { call, _ in try call.allValues(of: call.keyType) }
    add(.instance, "Map.keys(where:)") { call, map, predicate in .table(try call.select(from: map, where: predicate)) }
    add(.instance, "Map.mapValues(_:)") { call, map, transform in
      let table = try map.table
      return .table(try call.tabulate(table.key) { key in try call.machine.call(transform, [table[key]]) })
    }
  }

  /// Adds the queries that a map shares with its `values`.
  ///
  /// - Parameter map: Returns the map, given a receiver of the type.
  private mutating func addValueQueries(of type: String, map: @escaping @Sendable (Symbolic) -> Symbolic) {
    add(.instance, "\(type).contains(_:)") { call, receiver, value in
      .scalar(try call.hasValue(value, in: map(receiver)))
    }
    add(.instance, "\(type).contains(where:)") { call, receiver, predicate in
      .scalar(try call.contains(in: map(receiver), where: predicate))
    }
    add(.instance, "\(type).allSatisfy(_:)") { call, receiver, predicate in
      .scalar(try call.allSatisfy(in: map(receiver), predicate))
    }
    add(.instance, "\(type).count(where:)") { call, receiver, predicate in
      .scalar(try call.select(from: map(receiver), where: predicate).count())
    }
  }
}

// The generic arguments are those of `Map<Key, size, Value>`.
extension LibraryCall {
  fileprivate var keyType: SwiftType { types[0] }
  fileprivate var valueType: SwiftType { types[2] }

  fileprivate func hasValue(_ value: Symbolic, in map: Symbolic) throws -> Term {
    let table = try map.table
    return try table.key.some { key in try machine.types.equatable(valueType).equal(table[key], value) }
  }
}
