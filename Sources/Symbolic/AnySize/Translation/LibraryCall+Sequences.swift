// Helpers that the functions of sets, maps and sequences share.
extension LibraryCall {
  static func set(_ element: Shape, _ test: (Symbolic) throws -> Term) throws -> Symbolic {
    .table(try Table(element) { .scalar(try test($0)) })
  }

  /// The sequence of all values of a finite type.
  func allValues(of type: SwiftType) throws -> Symbolic {
    let shape = try machine.types.finite(type)
    if case .map = shape { return .allMaps(shape) }
    return try Self.set(shape) { _ in .yes }
  }

  /// The collection that results from adding the elements of an array literal to an empty collection.
  ///
  /// - Parameter add: The translation of a mutating method. It takes the collection's address, and an element.
  func literal(_ elements: Symbolic, addedTo empty: Symbolic, with add: (Symbolic, Symbolic) throws -> Symbolic) throws
    -> Symbolic
  {
    let collection = machine.allocate(empty)
    defer { machine.release(collection) }

    for element in try listed(elements) {
      guard element.condition == .yes else { throw refusal }
      _ = try add(collection, element.value)
    }
    return try machine.load(collection)
  }

  /// The elements of an array whose length is bounded.
  func listed(_ array: Symbolic) throws -> [Element] {
    if try array.elements.allSatisfy(\.unknowns.isEmpty) { try array.elements } else { throw refusal }
  }

  /// The name of a library type, or an empty string for a type of the specification. The default is the first generic
  /// argument.
  func libraryName(of type: SwiftType? = nil) -> String {
    machine.module.declarations.libraryName(of: type ?? types[0])
  }

  /// The sequence that a loop iterates over. Other types are refused, since they can only be sequences through
  /// user-defined code.
  func sequence(_ value: Symbolic, of type: SwiftType? = nil) throws -> Symbolic {
    switch libraryName(of: type) {
    case "Subset", "AllValues", "Array": value
    // A `ValueSet` and a `Network` order their elements by their bytes, which the formulas do not model.
    case "ValueSet": .unordered(try value.table, .one)
    case "Network": try SymbolicNetwork(value).sequence
    case "Log": .entries(try SymbolicLog(value))
    case "Range", "ClosedRange": try SymbolicRange(value, libraryName(of: type)).set()
    default: throw refusal
    }
  }

  func members(_ value: Symbolic, of type: SwiftType? = nil) throws -> Table {
    try set(of: callee.name.hasPrefix("Swift.") || type != nil ? sequence(value, of: type) : value)
  }

  func set(of sequence: Symbolic) throws -> Table {
    switch sequence {
    case .table(let set), .unordered(let set, _): set
    case .opaque, .undefined, .record: throw Symbolic.unusable
    default: throw refusal
    }
  }

  /// Runs a loop over a sequence.
  func forEach(in elements: Symbolic, _ body: @escaping (Symbolic) throws -> Void) throws {
    let loop = Loop(machine) { element in
      try body(element)
      machine.place = place
      return (Frame.Edge(memory: machine.memory), [])
    }
    _ = try loop.run(over: sequence(elements))
  }

  /// The results of a closure for the elements of a sequence.
  ///
  /// - Parameter dropsNil: Whether the closure returns an optional, as it does for `compactMap`.
  func image(of sequence: Symbolic, under transform: Symbolic, dropsNil: Bool) throws -> Symbolic {
    let source = try members(sequence)
    // The generic arguments are the type of the sequence, and then the type of the results.
    let resultType = types[1]
    let shape = try machine.types.shape(of: resultType)
    guard (try? shape.generic()) != nil else {
      throw Refusal("mapping to \(resultType.name) is not supported; map to a Bounded or an ID, or write a for loop")
    }
    let results = try tabulate(source.key) { element in
      try machine.branch(if: source.contains(element), else: .undefined) { try machine.call(transform, [element]) }
    }
    let image = try Self.set(shape) { wanted in
      try source.key.some { element in
        let result = try results[element]
        let value = dropsNil ? result["some"] : result
        guard !value.isUndefined else { return .no }
        return try source.contains(element) & (dropsNil ? result.isPresent : .yes) & shape.equal(wanted, value)
      }
    }
    return .unordered(try image.table, .unknown)
  }

  /// A table of what a closure returns for each key.
  ///
  /// - Parameter stops: Whether the library function stops at the first true result.
  func tabulate(_ key: Shape, stops: Bool = false, _ body: (Symbolic) throws -> Symbolic) throws -> Table {
    let (table, failure) = try machine.pure { try Table(key, body) }
    if failure.possible.contradictsItself { return table }

    let escapes =
      stops && failure.certain != .no ? Term.exists(table.variables, try table.body.term & !failure.certain) : .no
    machine.fail(
      if: .exists(table.variables, failure.certain) & !escapes, possibly: .exists(table.variables, failure.possible))
    return table
  }

  /// The elements of a set for which a predicate returns `wanted`. For a map or a log, the predicate tests the values,
  /// and the result has their keys.
  func select(from collection: Symbolic, where predicate: Symbolic, is wanted: Bool = true, stops: Bool = false) throws
    -> Table
  {
    let log = callee.name.hasPrefix("Swift.") && libraryName() == "Log" ? try SymbolicLog(collection) : nil
    let table = try log?.indices ?? members(collection)
    let isMap = baseName.hasPrefix("Map.")
    return try tabulate(table.key, stops: stops) { key in
      try machine.branch(if: isMap ? .yes : table.contains(key), else: .scalar(.no)) {
        let tested = try isMap ? table[key] : log?.entries[key] ?? key
        return .scalar(try machine.call(predicate, [tested]).term.equals(.truth(wanted)))
      }
    }
  }

  func contains(in collection: Symbolic, where predicate: Symbolic) throws -> Term {
    try finds(in: collection, where: predicate, is: true)
  }

  func allSatisfy(in collection: Symbolic, _ predicate: Symbolic) throws -> Term {
    try !finds(in: collection, where: predicate, is: false)
  }

  /// Whether a predicate returns `wanted` for some element. The search stops at the first such element.
  private func finds(in collection: Symbolic, where predicate: Symbolic, is wanted: Bool) throws -> Term {
    guard case .array = collection else {
      let found = try select(from: collection, where: predicate, is: wanted, stops: true)
      return .exists(found.variables, try found.body.term)
    }
    return try listed(collection).reduce(.no) { found, element in
      try machine.branch(if: !found & element.condition, else: .scalar(found)) {
        .scalar(try machine.call(predicate, [element.value]).term.equals(.truth(wanted)))
      }.term
    }
  }

  func extreme(_ binder: Term.Binder, of set: Table) throws -> Symbolic {
    guard case .scalar(let sort) = set.key, sort.bounds != nil, case let element = Term.variable(sort) else {
      throw refusal
    }
    return .optional(.scalar(.bind(binder, element, try set.at([element]).term)), if: try !set.isEmpty)
  }
}
