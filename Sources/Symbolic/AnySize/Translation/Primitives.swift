/// The translations of library functions into formulas, by module and declaration. `LibraryCall.result` rejects nearly
/// all other calls.
struct Primitives {
  typealias Meaning = @Sendable (LibraryCall) throws -> Symbolic

  static let table: [String: Meaning] = {
    var all = Primitives()
    all.addLanguage()
    all.addTraps()
    all.addNames()
    all.addNumbers()
    all.addSets()
    all.addSequences()
    all.addMaps()
    all.addLogs()
    all.addRanges()
    all.addNetworks()
    all.addSpellings()
    all.addDeclarations()
    return all.meanings
  }()

  private var meanings: [String: Meaning] = [:]

  /// - Parameter names: Function names separated by spaces. The default module is `DistCheckLanguage`, and `(…)`
  ///   matches any labels.
  mutating func add(_ names: String, _ meaning: @escaping Meaning) {
    for name in names.split(separator: " ") {
      meanings[(name.hasPrefix("Swift.") ? "" : "DistCheckLanguage.") + name] = meaning
    }
  }

  mutating func term(_ names: String, _ meaning: @escaping @Sendable (LibraryCall) throws -> Term) {
    add(names) { .scalar(try meaning($0)) }
  }

  private mutating func addLanguage() {
    add("Swift.Bool.init(_builtinBooleanLiteral:) Swift.Int.init(_builtinIntegerLiteral:)") { $0[0] }
    add("Swift.StaticString.init(…) Swift.UInt.init(_builtinIntegerLiteral:) Swift._diagnoseUnexpectedNilOptional(…)") {
      _ in .opaque
    }

    term("Swift.Bool.!") { try !$0[0].term }
    term("Swift.Bool.==") { try $0[0].term.equals($0[1].term) }
    add("Swift.Bool.toggle()") { try $0.update { .scalar(try !$0.term) } }
    add("Swift.Bool.&&") { call in
      try call.machine.branch(if: call[0].term, else: .scalar(.no)) { try call.machine.call(call[1]) }
    }
    add("Swift.Bool.||") { call in
      try call.machine.branch(if: !call[0].term, else: .scalar(.yes)) { try call.machine.call(call[1]) }
    }

    add("Swift._OptionalNilComparisonType.init(nilLiteral:)") { _ in .optional(.undefined, if: .no) }
    for (sign, result) in [("==", Term.yes), ("!=", .no)] {
      term("Swift.Equatable.\(sign)") { try $0.machine.types.equatable($0.types[0]).equal($0[0], $0[1]).equals(result) }
      // The global `==` and `!=` functions compare either enums that have raw values, or tuples. Each element of a
      // tuple is passed as a separate argument.
      term("Swift.\(sign)") { call in
        let count = call.types.count
        guard count > 0, call.arguments.count == 2 * count,
          count > 1 || call.machine.module.comparesRawValues(call.types[0])
        else { throw call.refusal }
        return try Term.all(
          (0..<count).map { try call.machine.types.equatable(call.types[$0]).equal(call[$0], call[count + $0]) }
        ).equals(result)
      }
      term("Swift.Optional.\(sign)") { call in
        if call[0]["some"].isUndefined || call[1]["some"].isUndefined {
          return try call[0].isPresent.equals(call[1].isPresent).equals(result)
        }
        return try call.machine.types.equatable(SwiftType(name: "Optional", arguments: call.types)).equal(
          call[0], call[1]
        ).equals(result)
      }
    }

    term("Swift.~=") { try $0.machine.types.equatable($0.types[0]).equal($0[0], $0[1]) }
    for name in ["ID", "Subset", "Map", "ValueSet"] {
      term("\(name).==") {
        try $0.machine.types.equatable(SwiftType(name: name == "Map" ? "Table" : name, arguments: $0.types)).equal(
          $0[0], $0[1])
      }
    }

    add("Swift.??") { call in
      try call.machine.branch(if: !call[0].isPresent, else: call.callee.result == "A" ? call[0]["some"] : call[0]) {
        try call.machine.call(call[1])
      }
    }
    add("Swift.Optional.map(_:)") { call in
      try .optional(
        call.machine.branch(if: call[1].isPresent, else: .undefined) {
          try call.machine.call(call[0], [call[1]["some"]])
        }, if: call[1].isPresent)
    }

    meanings["swift_getAtKeyPath"] = {
      guard case .keyPath(let path, _) = $0[1] else {
        throw Refusal("this key path is not supported; use a closure instead")
      }
      return $0[0][path]
    }

    // A ghost is represented by its wrapped value. `GhostFields` handles the steps in which that value overflows.
    add("Ghost.init(wrappedValue:) Ghost.wrappedValue Ghost.projectedValue Ghost.projectedValue.modify") { $0[0] }
    add("Ghost.wrappedValue.modify") { call in
      call.machine.ghosts?.noteChangeInPlace(of: call.types[0])
      return call[0]
    }
    add("Ghost.wrappedValue.setter Ghost.projectedValue.setter") { call in try call.update { _ in call[0] } }
    add("Ghost.update(_:)") { call in
      call.machine.ghosts?.noteUpdate(of: call.types[0])
      return try call.update { [machine = call.machine] value in
        let (result, failure) = try machine.pure {
          let address = machine.allocate(value)
          _ = try machine.call(call[0], [address])
          return try machine.load(address)
        }
        // Record a trap in the closure as possible rather than certain, because a search that erases the ghost field
        // takes the step without running the closure.
        machine.fail(if: .no, possibly: failure.possible)
        return result
      }
    }

    add("Swift.swap(_:_:)") { call in
      let one = try call.machine.load(call[0])
      let other = try call.machine.load(call[1])
      try call.machine.store(other, at: call[0])
      return try call.update { _ in one }
    }

    add("Swift._allocateUninitializedArray(_:)") {
      .tuple([try $0[0].term.literal == 0 ? .array([]) : $0.machine.allocate(), .opaque])
    }
    add("Swift._finalizeUninitializedArray(_:)") { call in
      guard case .record(let elements) = try call.machine.load(call[0]) else { throw call.refusal }
      call.machine.release(call[0])
      return .array((0..<elements.count).map { Element(elements["\($0)"] ?? .opaque) })
    }
    add("Swift.Array.append(_:)") { call in try call.update { .array(try $0.elements + [Element(call[0])]) } }
    add("Swift.Array.+") { .array(try $0[0].elements + $0[1].elements) }
  }

  private mutating func addTraps() {
    add("Swift.fatalError(_:file:line:) Swift.preconditionFailure(_:file:line:)") { call in
      call.machine.fail(if: .yes)
      return .undefined
    }
    add("Swift.precondition(_:_:file:line:)") { call in
      call.machine.fail(if: try !call.machine.call(call[0]).term)
      return .nothing
    }

    // The optimiser drops these calls, so a proof must not rely on the assertion.
    add("Swift.assert(_:_:file:line:)") { call in
      let (holds, failure) = try call.machine.pure { try call.machine.call(call[0]).term }
      call.machine.fail(if: .no, possibly: !holds | failure.possible)
      return .nothing
    }
    add("Swift.assertionFailure(_:file:line:)") { call in
      call.machine.fail(if: .no, possibly: .yes)
      return .nothing
    }
  }

  /// Strings can be concatenated, but not inspected.
  private mutating func addNames() {
    add("Swift.String.init(_builtinStringLiteral:utf8CodeUnitCount:isASCII:) Swift.String.init(stringInterpolation:)") {
      $0[0]
    }
    add("Swift.String.+") { .text($0[0].text + $0[1].text) }
    add("Swift.DefaultStringInterpolation.init(literalCapacity:interpolationCount:)") { _ in .text("") }
    add("Swift.DefaultStringInterpolation.appendLiteral(_:) Swift.DefaultStringInterpolation.appendInterpolation(_:)") {
      call in
      // Require supported value types. They contain no closures, so converting them to strings has no side effects.
      for type in call.types where type.name != "String" { _ = try call.machine.types.shape(of: type) }
      let number = call.types.first?.name == "Int" ? try? call[0].term.literal : nil
      return try call.update { .text($0.text + (number.map(String.init) ?? call[0].text)) }
    }
  }

  private mutating func addNumbers() {
    typealias Operation = @Sendable (Term, Term) throws -> Term
    let comparisons: [String: Operation] = [
      "==": { $0.equals($1) }, "!=": { !$0.equals($1) }, "<=": { $0.isAtMost($1) }, ">=": { $1.isAtMost($0) },
      "<": { !$1.isAtMost($0) }, ">": { !$0.isAtMost($1) },
    ]
    for (sign, compare) in comparisons {
      term("Swift.Int.\(sign) Bounded.\(sign)") { try compare($0[0].term, $0[1].term) }
      term("Swift.Comparable.\(sign) Swift.Strideable.\(sign) Swift.BinaryInteger.\(sign)") { call in
        try call.types.forEach(call.requireNumber)
        return try compare(call[0].term, call[1].term)
      }
    }

    // Tuples, such as a term and an index, are compared lexicographically.
    for (sign, compare) in comparisons where !["==", "!="].contains(sign) {
      term("Swift.\(sign)") { call in
        try call.types.forEach(call.requireNumber)
        let count = call.types.count
        let parts = try call.arguments.map { try $0.term }
        guard count > 1, parts.count == 2 * count else { throw call.refusal }
        return try zip(parts[..<count], parts[count...]).reversed().reduce(.truth(sign.hasSuffix("="))) {
          try $1.0.equals($1.1).choose($0, else: compare($1.0, $1.1))
        }
      }
    }

    term("Swift.SignedNumeric.-") {
      if $0.types[0].name == "Int" { try .number(0) - $0[0].term } else { throw $0.refusal }
    }
    term("Swift.abs(_:)") { call in
      guard call.types[0].name == "Int", case let number = try call[0].term else { throw call.refusal }
      return number.isAtMost(.number(0)).choose(.number(0) - number, else: number)
    }

    let operations: [String: Operation] = [
      "+": { $0 + $1 }, "-": { $0 - $1 }, "*": { $0 * $1 }, "/": LibraryCall.quotient,
      "%": { try $0 - LibraryCall.quotient($0, $1) * $1 },
    ]
    for (sign, operation) in operations {
      add("Swift.Int.\(sign) Bounded.\(sign)") { call in
        let result = try operation(call[0].term, call[1].term)
        guard call.callee.result == "Swift.Int" else { return try call.checked(result) }
        try call.noteUncheckedArithmetic(sign, call[0].term, call[1].term)
        return .scalar(result)
      }
      add("Swift.Int.\(sign)=") { call in
        try call.update(0) {
          try call.noteUncheckedArithmetic(sign, $0.term, call[1].term)
          return .scalar(try operation($0.term, call[1].term))
        }
      }
      add("Bounded.\(sign)=") { call in try call.update(0) { try call.checked(operation($0.term, call[1].term)) } }
    }

    for (name, choose) in [("min", Term.lesser), ("max", Term.greater)] {
      term("Swift.\(name)(_:_:)") { call in
        try call.requireNumber(call.types[0])
        return try choose(call[0].term, call[1].term)
      }
      add("\(name)(_:_:)") { call in
        let numbers = try [call[0], call[1]].map { operand in
          guard case .record = operand else { return try operand.term }
          guard try operand.isPresent == .yes else { throw call.refusal }
          return try operand["some"].term
        }
        let result = choose(numbers[0], numbers[1])
        let range = try call.machine.types.shape(of: SwiftType(name: "Bounded", arguments: call.types)).sort!
        call.machine.fail(if: !range.contains(result))
        return .scalar(result)
      }
    }

    add("Bounded.init(_:) Bounded.init(integerLiteral:) ID.init(_:) ID.init(integerLiteral:)") {
      try $0.checked($0[0].term)
    }
    add("Bounded.value") { $0[0] }
    add("Swift.Int.init(_:)") {
      if $0.callee.text.includes("(DistCheckLanguage.Bounded<") { $0[0] } else { throw $0.refusal }
    }

    for (name, value) in [("max", Int.max), ("min", Int.min)] {
      term("Swift.SignedInteger.\(name) Swift.FixedWidthInteger.\(name)") {
        if $0.types.first?.name == "Int" { .number(value) } else { throw $0.refusal }
      }
    }
    term("Bounded.min") { try $0.bounds.lower }
    term("Bounded.max") { try $0.bounds.upper }
    term("Bounded.count ID.count") { try $0.ownSort.size! }
    add("Bounded.ordinal ID.index") { call in
      if call.machine.isListingProperties, try call.ownSort.bounds == nil { return .opaque }
      if case .identity(_, let size) = try call.ownSort {
        return .scalar(.make(.index, [try call[0].term], .range(.number(0), size - .number(1))))
      }
      return .scalar(try call[0].term - call.bounds.lower)
    }

    term("Bounded.next ID.next") { try $0.neighbour(.next) }
    term("Bounded.previous ID.previous") { try $0.neighbour(.previous) }
    term("ID.isBetween(_:and:)") { call in
      let nodes = try [call[0].term, call[2].term, call[1].term]
      guard try call.ownSort.bounds != nil else { return .make(.between, nodes, .boolean) }
      return (0..<3).map { nodes[($0 + 1) % 3].isAtMost(nodes[$0]).indicator }.reduce(.number(0), +).equals(.number(1))
    }
  }

  private mutating func addSets() {
    add("Subset.all Finite.all Finite.allValues") { call in
      let shape = try call.machine.types.finite(call.types[0])
      return if case .map = shape { .allMaps(shape) } else { try LibraryCall.set(shape) { _ in .yes } }
    }
    add("Subset.init()") { try LibraryCall.set($0.machine.types.finite($0.types[0])) { _ in .no } }
    add("ValueSet.init()") { try LibraryCall.set($0.machine.types.shape(of: $0.types[1])) { _ in .no } }
    add("Subset.init(_:) Subset.init(arrayLiteral:)") { call in
      let shape = try call.machine.types.finite(call.types[0])
      if call.types.count == 2, let set = try? call.members(call[0], of: call.types[1]) {
        return try LibraryCall.set(shape, set.contains)
      }
      let elements =
        call.types.count == 1 && call.callee.labels == ["_"] ? [Element(call[0])] : try call.listed(call[0])
      return try LibraryCall.set(shape) { key in
        .any(try elements.map { try $0.condition & shape.equal(key, $0.value) })
      }
    }
    add("Subset.init(where:)") { call in
      .table(try call.tabulate(call.machine.types.finite(call.types[0])) { try call.machine.call(call[0], [$0]) })
    }

    term("Subset.contains(_:) ValueSet.contains(_:)") { try $0[1].table.contains($0[0]) }
    for (name, isIn) in [("insert", Term.yes), ("remove", .no)] {
      add("Subset.\(name)(_:) ValueSet.\(name)(_:)") { call in
        try call.update { .table(try $0.table.setting(call[0], to: .scalar(isIn))) }
      }
    }
    add("Subset.removeAll()") { try $0.update { $0.mapped { _ in .no } } }
    add("Subset.complement") { $0[0].mapped { !$0 } }

    let algebra: [(String, String, @Sendable (Term, Term) -> Term)] = [
      ("union", "formUnion", { $0 | $1 }), ("intersection", "formIntersection", { $0 & $1 }),
      ("subtracting", "subtract", { $0 & !$1 }),
    ]
    for (name, mutating, combine) in algebra {
      add("Subset.\(name)(_:)") { .table(try $0[1].table.combined(with: $0[0].table, combine)) }
      add("Subset.\(mutating)(_:)") { call in
        try call.update { .table(try $0.table.combined(with: call[0].table, combine)) }
      }
    }

    // Each set relation holds if there is no element `x` with `self.contains(x) == own` and
    // `argument.contains(x) == other`.
    for (name, own, other) in [
      ("isSubset(of:)", Term.yes, Term.no), ("isSuperset(of:)", .no, .yes), ("isDisjoint(with:)", .yes, .yes),
    ] {
      term("Subset.\(name)") { call in
        try !call[1].table.key.some {
          try call[1].table.contains($0).equals(own) & call[0].table.contains($0).equals(other)
        }
      }
    }

    term("Subset.isMajority") { call in
      let set = try call[0].table
      return try !(Term.number(2) * set.count()).isAtMost(
        set.key.size ?? LibraryCall.set(set.key) { _ in .yes }.table.count())
    }
    term("Subset.isQuorum(ofAtLeast:)") { try $0[0].term.isAtMost($0[1].table.count()) }
  }

  private mutating func addSequences() {
    add("Subset.makeIterator()") { $0[0] }
    add("ValueSet.makeIterator()") { .unordered(try $0[0].table, .one) }
    add("Network.makeIterator()") { try SymbolicNetwork($0[0]).sequence }
    add("Swift.Collection.makeIterator()") { try $0.sequence($0[0]) }

    add("Swift.Sequence.forEach(_:)") { call in
      try call.forEach { _ = try call.machine.call(call[0], [$0]) }
      return .nothing
    }
    add("Swift.Sequence.reduce(_:_:) Swift.Sequence.reduce(into:_:)") { call in
      let machine = call.machine
      let result = call.machine.allocate(call[0])
      defer { machine.release(result) }
      try call.forEach { element in
        guard call["into"] == nil else { return _ = try machine.call(call[1], [result, element]) }
        try machine.store(machine.call(call[1], [machine.load(result), element]), at: result)
      }
      return try machine.load(result)
    }

    add("Swift.Sequence.map(_:) Swift.Collection.map(_:)") { call in
      guard case .array = call[1] else { return try call.image(dropsNil: false) }
      return .array(
        try call.listed(call[1]).map { element in
          let value = try call.machine.branch(if: element.condition, else: .undefined) {
            try call.machine.call(call[0], [element.value])
          }
          return Element(value, if: element.condition)
        })
    }
    add("Swift.Sequence.compactMap(_:)") { try $0.image(dropsNil: true) }

    // `filter` returns an array. If its elements are in the set's iteration order, the array can be represented as a
    // set.
    add("Swift.Sequence.filter(_:) Swift._ArrayProtocol.filter(_:)") { call in
      if case .entries = try call.sequence(call[1]) { throw call.refusal }
      guard case .unordered(_, let copies) = try call.sequence(call[1]) else { return .table(try call.select(call[1])) }
      return .unordered(try call.select(call[1]), copies)
    }

    for (name, binder) in [
      ("Sequence.first(where:)", Term.Binder.least), ("BidirectionalCollection.last(where:)", .greatest),
      ("Collection.first", .least), ("BidirectionalCollection.last", .greatest),
    ] {
      add("Swift.\(name)") { call in
        guard case .table = try call.sequence(call.arguments.last!) else {
          throw Refusal(
            "the order of this sequence is unknown (as for a network, a ValueSet or the result of map); "
              + "use min() or max(), or the indices of a log"
          )
        }
        return try call.extreme(
          binder, of: call["where"] == nil ? call.members(call[0]) : call.select(call[1], stops: true))
      }
    }

    term("Subset.isEmpty ValueSet.isEmpty Swift.Collection.isEmpty") { try $0.members($0[0]).isEmpty }
    term("Subset.count ValueSet.count Swift.Array.count") { try $0.set(of: $0[0]).count($0[0].copies) }
    term("Swift.Sequence.contains(where:) Map.contains(where:) ValueSet.contains(where:)") {
      try $0.finds(true, in: $0[1])
    }
    term("Swift.Sequence.allSatisfy(_:) Map.allSatisfy(_:) ValueSet.allSatisfy(_:)") { try !$0.finds(false, in: $0[1]) }
    term("Swift.Sequence.count(where:)") { try $0.select($0[1]).count($0.sequence($0[1]).copies) }
    term("Map.count(where:)") { try $0.select($0[1]).count() }

    term("Swift.Sequence.contains(_:)") { call in
      if case .entries(let log) = try call.sequence(call[1]) {
        let entry = try call.machine.types.equatable(call.types[0].arguments[1])
        return try log.entries.key.some { try log.has($0.term) & entry.equal(log.entries[$0], call[0]) }
      }
      guard case .array = call[1] else {
        let set = try call.members(call[1])
        _ = try call.machine.types.equatable(call.types[0].arguments.last!)
        return try set.contains(call[0])
      }
      return .any(
        try call.listed(call[1]).map {
          try $0.condition & call.machine.types.equatable(call.types[0].arguments[0]).equal($0.value, call[0])
        })
    }
  }

  private mutating func addMaps() {
    add("Map.init(_:)") { call in
      .table(
        try call.tabulate(call.machine.types.finite(call.types[0])) {
          call.callee.text.includes(".init((") ? try call.machine.call(call[0], [$0]) : call[0]
        })
    }
    add("Map.subscript") { try $0[1].table[$0[0]] }
    add("Map.subscript.setter") { call in try call.update { .table(try $0.table.setting(call[1], to: call[0])) } }
    add("Map.keys(where:)") { .table(try $0.select($0[1])) }

    @Sendable func has(_ call: LibraryCall, _ value: Symbolic) throws -> Term {
      let map = try call.arguments.last!.table
      return try map.key.some { try call.machine.types.equatable(call.types[2]).equal(map[$0], value) }
    }
    term("Map.contains(_:)") { try has($0, $0[0]) }

    for (name, binder) in [("min", Term.Binder.least), ("max", .greatest)] {
      add("Map.\(name)") { call in
        try call.requireNumber(call.types[2])
        guard
          let (lower, upper) = try call.machine.types.shape(of: call.types[2]).sort?.bounds
            ?? call[0].table.body.term.interval
        else {
          throw Refusal("\(name) is not supported for numbers without a known limit; use Bounded or allSatisfy")
        }
        return try call.extreme(
          binder, of: LibraryCall.set(.scalar(.range(lower, upper))) { try has(call, $0) }.table)["some"]
      }
      add("Swift.Sequence.\(name)()") { call in
        let set = try call.members(call[0])
        try call.requireNumber(call.types[0].arguments.last!)
        return try call.extreme(binder, of: set)
      }
    }
  }

  private mutating func addNetworks() {
    for name in ["growing", "unordered", "fifo"] {
      term("Transport.\(name)") { _ in .number(Shape.transports.firstIndex(of: name)!) }
    }
    for (name, bit) in [("losing", 1), ("duplicating", 2)] {
      term("Transport.\(name)") {
        if let number = try $0[0].term.literal { .number(number | bit) } else { throw $0.refusal }
      }
    }
    term("Transport.loses Transport.duplicates") { call in
      guard let number = try call[0].term.literal else { throw call.refusal }
      return .truth(
        call.baseName == "Transport.loses"
          ? number & 1 != 0 : number & 2 != 0 && !Shape.transports[number].hasPrefix("growing"))
    }

    add("Packet.init(from:to:_:) ValuePacket.init(from:to:_:)") {
      .record(["from": $0[0], "to": $0[1], "body": $0[2]])
    }
    add("Network.init(_:)") { call in
      let transport = try call[0].term
      call.machine.placesOfTransports[transport] = call.machine.placesOfTransports[transport] ?? call.place
      return try SymbolicNetwork(of: call.machine.types.shape(of: call.types[1]), transport: call[0]).value
    }

    term("Network.isEmpty") { try $0[0]["messages"].table.isEmpty }
    term("Network.count") { try $0[0]["messages"].table.count(SymbolicNetwork($0[0]).sequence.copies) }
    term("Network.count(where:)") { try $0.select($0[1]["messages"]).count(SymbolicNetwork($0[1]).sequence.copies) }
    term("Network.contains(_:)") { try $0[1]["messages"].table.contains($0[0]) }
    term("Network.contains(where:)") { try $0.finds(true, in: $0[1]["messages"]) }
    term("Network.allSatisfy(_:)") { try !$0.finds(false, in: $0[1]["messages"]) }

    add("Network.remove(_:)") { call in
      try call.updateNetwork {
        call.machine.fail(if: try !$0.messages.contains(call[0]))
        try $0.remove(call[0])
      }
    }
    add("Network.removeAll(where:)") { call in
      try call.updateNetwork { try $0.keep(call.select(.table($0.messages), false)) }
    }

    add("Network.send(_:) Network.send(_:from:to:)") { call in
      let message = call["to"].map { Symbolic.record(["from": call[1], "to": $0, "body": call[0]]) } ?? call[0]
      return try call.updateNetwork { try $0.send(message) }
    }
    add("Network.broadcast(_:from:)") { call in
      try call.updateNetwork { network in
        let packet = network.messages.key
        let node = try call.machine.types.finite(call.types[call.types.count - 2])
        try network.sendEach {
          try !node.equal($0["to"], call[1])
            & packet.equal($0, .record(["from": call[1], "to": $0["to"], "body": call[0]]))
        }
      }
    }
  }

  private mutating func addDeclarations() {
    add("Lemmas(_:)") { try $0.machine.call($0[0]) }
    for builder in ["Initial", "Actions", "Properties", "Assumptions"].map({ "\($0)Builder.build" }) {
      add("\(builder)Expression(_:)") { call in
        if case .array = call[0] {
          call[0]
        } else {
          .array(call.callee.text.includes("Expression(())") ? [] : [Element(call[0])])
        }
      }
      add("\(builder)Block(_:) \(builder)Array(_:)") { call in
        .array(
          try call[0].elements.flatMap { part in
            try part.value.elements.map { $0.only(if: part.condition, for: part.unknowns) }
          })
      }
      add("\(builder)Optional(_:)") { $0[0]["some"].merged(if: try $0[0].isPresent, else: .array([])) }
      add("\(builder)Either(first:) \(builder)Either(second:)") { $0[0] }
    }

    add("Action.init(…) On(…) Assume.init(_:file:line:holds:)") { .declared($0) }
    add("Action.by(_:) Action.fair(…) Action.tick()") { call in
      call.ignoreClosures()
      return call.arguments.last!
    }

    add("ValueSpecification.assumptions ValueSpecification.properties") { _ in .array([]) }
    term("ValueSpecification.constraint(_:)") { _ in .yes }
    add("ValueSpecification.initial") { call in
      let state = call.machine.types.type("Self.State", ["Self": call.types[0]])
      return .array([
        Element(
          try call.machine.call(.closure(call.machine.module.witness("ValueVariables.init", of: state)), [.type(state)])
        )
      ])
    }
  }
}
