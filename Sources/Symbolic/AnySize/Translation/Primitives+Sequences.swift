// The translations of the standard library's algorithms on sequences and collections.
extension Primitives {
  mutating func addSequences() {
    addLoops()
    addTransformations()
    addSequenceQueries()
    addOrderedQueries()
  }

  private mutating func addLoops() {
    add(.instance, "Swift.Collection.makeIterator()") { call, collection in try call.sequence(collection) }
    add(.instance, "Swift.Sequence.forEach(_:)") { call, sequence, body in
      try call.forEach(in: sequence) { _ = try call.machine.call(body, [$0]) }
      return .nothing
    }
    add(.instance, "Swift.Sequence.reduce(_:_:)") { call, sequence, initial, combine in
      let machine = call.machine
      return try call.reduce(sequence, into: initial) { result, element in
        try machine.store(machine.call(combine, [machine.load(result), element]), at: result)
      }
    }
    add(.instance, "Swift.Sequence.reduce(into:_:)") { call, sequence, initial, update in
      try call.reduce(sequence, into: initial) { result, element in
        _ = try call.machine.call(update, [result, element])
      }
    }
  }

  private mutating func addTransformations() {
    add(.instance, "Swift.Sequence.map(_:) Swift.Collection.map(_:)") { call, sequence, transform in
      guard case .array = sequence else { return try call.image(of: sequence, under: transform, dropsNil: false) }
      return .array(
        try call.listed(sequence).map { element in
          let value = try call.machine.branch(if: element.condition, else: .undefined) {
            try call.machine.call(transform, [element.value])
          }
          return Element(value, if: element.condition)
        })
    }
    add(.instance, "Swift.Sequence.compactMap(_:)") { call, sequence, transform in
      try call.image(of: sequence, under: transform, dropsNil: true)
    }

    // `filter` returns an array. If its elements are in the set's iteration order, the array can be represented as a
    // set.
    add(.instance, "Swift.Sequence.filter(_:) Swift._ArrayProtocol.filter(_:)") { call, sequence, predicate in
      if case .entries = try call.sequence(sequence) { throw call.refusal }
      guard case .unordered(_, let copies) = try call.sequence(sequence) else {
        return .table(try call.select(from: sequence, where: predicate))
      }
      return .unordered(try call.select(from: sequence, where: predicate), copies)
    }
  }

  private mutating func addSequenceQueries() {
    add(.instance, "Swift.Collection.isEmpty") { call, collection in .scalar(try call.members(collection).isEmpty) }
    add(.instance, "Swift.Array.count") { call, array in .scalar(try call.set(of: array).count(array.copies)) }
    add(.instance, "Swift.Sequence.count(where:)") { call, sequence, predicate in
      .scalar(try call.select(from: sequence, where: predicate).count(call.sequence(sequence).copies))
    }
    add(.instance, "Swift.Sequence.contains(where:)") { call, sequence, predicate in
      .scalar(try call.contains(in: sequence, where: predicate))
    }
    add(.instance, "Swift.Sequence.allSatisfy(_:)") { call, sequence, predicate in
      .scalar(try call.allSatisfy(in: sequence, predicate))
    }

    add(.instance, "Swift.Sequence.contains(_:)") { call, sequence, wanted in
      if case .entries(let log) = try call.sequence(sequence) {
        let entry = try call.machine.types.equatable(call.elementType)
        return .scalar(try log.entries.key.some { try log.has($0.term) & entry.equal(log.entries[$0], wanted) })
      }
      guard case .array = sequence else {
        let set = try call.members(sequence)
        // Refuse an element type that has an `==` of its own.
        _ = try call.machine.types.equatable(call.elementType)
        return .scalar(try set.contains(wanted))
      }
      let matches = try call.listed(sequence).map { element in
        try element.condition & call.areEqual(element.value, wanted, as: call.selfType.arguments[0])
      }
      return .scalar(.any(matches))
    }
  }

  private mutating func addOrderedQueries() {
    for (name, binder) in [("Collection.first", Term.Binder.least), ("BidirectionalCollection.last", .greatest)] {
      add(.instance, "Swift.\(name)") { call, collection in
        try call.requireKnownOrder(collection)
        return try call.extreme(binder, of: call.members(collection))
      }
    }
    for (name, binder) in [("Sequence.first", Term.Binder.least), ("BidirectionalCollection.last", .greatest)] {
      add(.instance, "Swift.\(name)(where:)") { call, sequence, predicate in
        try call.requireKnownOrder(sequence)
        return try call.extreme(binder, of: call.select(from: sequence, where: predicate, stops: true))
      }
    }
    for (name, binder) in [("min", Term.Binder.least), ("max", .greatest)] {
      add(.instance, "Swift.Sequence.\(name)()") { call, sequence in
        let set = try call.members(sequence)
        try call.requireNumber(call.elementType)
        return try call.extreme(binder, of: set)
      }
    }
  }
}

extension LibraryCall {
  /// The type of the receiver's elements, which is the last generic argument of every supported sequence.
  fileprivate var elementType: SwiftType { selfType.arguments.last! }

  fileprivate func requireKnownOrder(_ value: Symbolic) throws {
    guard case .table = try sequence(value) else {
      throw Refusal(
        "the order of this sequence is unknown (as for a network, a ValueSet or the result of map); "
          + "use min() or max(), or the indices of a log"
      )
    }
  }

  /// - Parameter step: Takes the address of the result so far, and an element.
  fileprivate func reduce(
    _ sequence: Symbolic, into initial: Symbolic, _ step: @escaping (Symbolic, Symbolic) throws -> Void
  ) throws -> Symbolic {
    let result = machine.allocate(initial)
    defer { machine.release(result) }
    try forEach(in: sequence) { element in try step(result, element) }
    return try machine.load(result)
  }
}
