// The translations of the operations that the bounded types share with Swift's collections. An operation is missing
// here if it renumbers a log, depends on the order of a set, or belongs to a type that proofs do not support.
extension Primitives {
  mutating func addSpellings() {
    addSetSpellings()
    addLogSpellings()
    addMapSpellings()

    add("Network.transport") { $0[0]["transport"] }
    add("Network.removeAll()") { call in
      try call.updateNetwork { try $0.keep(LibraryCall.set($0.messages.key) { _ in .no }.table) }
    }
    add("Network.filter(_:)") { call in
      var network = try SymbolicNetwork(call[1])
      try network.keep(call.select(.table(network.messages)))
      return network.value
    }
  }

  private mutating func addSetSpellings() {
    for name in [
      "removeAll()", "union(_:)", "formUnion(_:)", "intersection(_:)", "formIntersection(_:)", "subtracting(_:)",
      "subtract(_:)", "isSubset(of:)", "isSuperset(of:)", "isDisjoint(with:)",
    ] {
      add("ValueSet.\(name)") { try $0.result(as: "Subset.\(name)") }
    }
    add("ValueSet.init(arrayLiteral:)") { try $0.literal(of: "ValueSet", adding: "insert(_:)") }
    add("Subset.first") { try $0.extreme(.least, of: $0[0].table) }

    for type in ["Subset", "ValueSet"] {
      add("\(type).filter(_:)") { .table(try $0.select($0[1])) }
      add("\(type).removeAll(where:)") { call in try call.update { .table(try call.select($0, false)) } }
      add("\(type).symmetricDifference(_:)") { call in
        .table(try call[1].table.combined(with: call[0].table) { !$0.equals($1) })
      }
      add("\(type).formSymmetricDifference(_:)") { call in
        try call.update { try call.result(as: "Subset.symmetricDifference(_:)", [call[0], $0]) }
      }
      for (relation, converse) in [("Subset", "Superset"), ("Superset", "Subset")] {
        term("\(type).isStrict\(relation)(of:)") {
          try $0.result(as: "Subset.is\(relation)(of:)").term & !$0.result(as: "Subset.is\(converse)(of:)").term
        }
      }
    }
  }

  private mutating func addLogSpellings() {
    add("Log.init(arrayLiteral:)") { try $0.literal(of: "Log", adding: "append(_:)") }
    add("Log.first") { call in
      let log = try SymbolicLog(call[0])
      return .optional(log[.number(1)], if: log.has(.number(1)))
    }

    add("Log.removeAll()") { try $0.result(as: "Log.truncate(after:)", [.scalar(.number(0)), $0[0]]) }
    add("Log.popLast()") { call in
      let log = try SymbolicLog(call.machine.load(call[0]))
      _ = try call.result(as: "Log.truncate(after:)", [.scalar(log.count - .number(1)), call[0]])
      return try call.result(as: "Log.last", [log.value])
    }
    add("Log.removeLast()") { call in
      let log = try SymbolicLog(call.machine.load(call[0]))
      _ = try call.result(as: "Log.removeLast(_:)", [.scalar(.number(1)), call[0]])
      return log[log.count]
    }
    add("Log.removeLast(_:)") { call in
      let number = try call[0].term
      let count = try SymbolicLog(call.machine.load(call[1])).count
      call.machine.fail(if: !(Term.number(0).isAtMost(number) & number.isAtMost(count)))
      return try call.result(as: "Log.truncate(after:)", [.scalar(count - number), call[1]])
    }
  }

  private mutating func addMapSpellings() {
    add("Map.keys") { try $0.result(as: "Finite.allValues") }
    add("Map.mapValues(_:)") { call in
      let map = try call[1].table
      return .table(try call.tabulate(map.key) { try call.machine.call(call[0], [map[$0]]) })
    }
    add("Map.init(dictionaryLiteral:)") { call in
      guard try call[0].elements.isEmpty, call.libraryName(of: call.types[2]) == "Optional" else { throw call.refusal }
      return .table(try Table(call.machine.types.finite(call.types[0])) { _ in .optional(.undefined, if: .no) })
    }

    // Wrap the map in a record, so that other functions cannot mistake the values of a Boolean map for a set of keys.
    add("Map.values") { .record(["base": $0[0]]) }
    for name in ["contains(_:)", "contains(where:)", "allSatisfy(_:)", "count(where:)"] {
      add("Map.ValueView.\(name)") { try $0.result(as: "Map.\(name)", [$0[0], $0[1]["base"]]) }
    }
  }
}

extension LibraryCall {
  /// Translates this call as a call of another library function. Error messages still name the function that the user
  /// called.
  fileprivate func result(as name: String, _ arguments: [Symbolic]? = nil) throws -> Symbolic {
    try Primitives.table["DistCheckLanguage.\(name)"]!(
      LibraryCall(machine: machine, callee: callee, types: types, arguments: arguments ?? self.arguments, place: place))
  }

  /// The collection that results from adding the elements of an array literal to an empty collection.
  fileprivate func literal(of type: String, adding method: String) throws -> Symbolic {
    let collection = machine.allocate(try result(as: "\(type).init()"))
    defer { machine.release(collection) }

    for element in try listed(self[0]) {
      guard element.condition == .yes else { throw refusal }
      _ = try result(as: "\(type).\(method)", [element.value, collection])
    }
    return try machine.load(collection)
  }
}
