// The translations of `Subset` and `ValueSet` operations. An operation is missing if it depends on the order of a
// `ValueSet`, or on its capacity.
extension Primitives {
  mutating func addSets() {
    addSetInitializers()
    addSetQueries()
    addSetChanges()
    addSetAlgebra()
    addSetRelations()
  }

  /// The names of a member that `Subset` and `ValueSet` both have.
  private func ofBothSets(_ member: String) -> String { "Subset.\(member) ValueSet.\(member)" }

  private mutating func addSetInitializers() {
    add(.static, "Subset.all Finite.all Finite.allValues") { call in try call.allValues(of: call.types[0]) }

    add(.static, "Subset.init()") { call in try LibraryCall.set(call.subsetElement) { _ in .no } }
    add(.static, "Subset.init(_:)") { call, source in
      let shape = try call.subsetElement
      // The overload for a sequence has the sequence's type as a second generic argument.
      if call.types.count == 1 { return try LibraryCall.set(shape, listing: [Element(source)]) }
      if call.types.count == 2, let set = try? call.members(source, of: call.types[1]) {
        return try LibraryCall.set(shape, set.contains)
      }
      return try LibraryCall.set(shape, listing: call.listed(source))
    }
    add(.static, "Subset.init(arrayLiteral:)") { call, elements in
      try LibraryCall.set(call.subsetElement, listing: call.listed(elements))
    }
    add(.static, "Subset.init(where:)") { call, predicate in
      .table(try call.tabulate(call.subsetElement) { try call.machine.call(predicate, [$0]) })
    }

    add(.static, "ValueSet.init()") { call in try call.emptyValueSet() }
    add(.static, "ValueSet.init(arrayLiteral:)") { call, elements in
      try call.literal(elements, addedTo: call.emptyValueSet()) { set, element in
        try call.setMembership(of: element, in: set, to: .yes)
      }
    }
  }

  private mutating func addSetQueries() {
    add(.instance, ofBothSets("contains(_:)")) { _, set, element in .scalar(try set.table.contains(element)) }
    add(.instance, ofBothSets("isEmpty")) { call, set in .scalar(try call.members(set).isEmpty) }
    add(.instance, ofBothSets("count")) { call, set in .scalar(try call.set(of: set).count(set.copies)) }
    add(.instance, ofBothSets("filter(_:)")) { call, set, predicate in
      .table(try call.select(from: set, where: predicate))
    }

    add(.instance, "Subset.makeIterator()") { _, set in set }
    add(.instance, "Subset.first") { call, set in try call.extreme(.least, of: set.table) }
    add(.instance, "Subset.isMajority") { _, set in
      let members = try set.table
      let twiceTheCount = try Term.number(2) * members.count()
      let total = try members.key.size ?? LibraryCall.set(members.key) { _ in .yes }.table.count()
      return .scalar(!twiceTheCount.isAtMost(total))
    }
    add(.instance, "Subset.isQuorum(ofAtLeast:)") { _, set, size in .scalar(try size.term.isAtMost(set.table.count())) }

    add(.instance, "ValueSet.makeIterator()") { _, set in .unordered(try set.table, .one) }
    add(.instance, "ValueSet.contains(where:)") { call, set, predicate in
      .scalar(try call.contains(in: set, where: predicate))
    }
    add(.instance, "ValueSet.allSatisfy(_:)") { call, set, predicate in
      .scalar(try call.allSatisfy(in: set, predicate))
    }
  }

  private mutating func addSetChanges() {
    add(.instance, ofBothSets("insert(_:)")) { call, set, element in
      try call.setMembership(of: element, in: set, to: .yes)
    }
    add(.instance, ofBothSets("remove(_:)")) { call, set, element in
      try call.setMembership(of: element, in: set, to: .no)
    }
    add(.instance, ofBothSets("removeAll()")) { call, set in try call.update(set) { $0.mapped { _ in .no } } }
    add(.instance, ofBothSets("removeAll(where:)")) { call, set, predicate in
      try call.update(set) { .table(try call.select(from: $0, where: predicate, is: false)) }
    }
  }

  private mutating func addSetAlgebra() {
    add(.instance, "Subset.complement") { _, set in set.mapped { !$0 } }

    addSetOperation("union", inPlace: "formUnion") { $0 | $1 }
    addSetOperation("intersection", inPlace: "formIntersection") { $0 & $1 }
    addSetOperation("subtracting", inPlace: "subtract") { $0 & !$1 }
    addSetOperation("symmetricDifference", inPlace: "formSymmetricDifference") { !$0.equals($1) }
  }

  /// - Parameter combine: Whether the result has an element, given whether the receiver and the argument have it.
  private mutating func addSetOperation(
    _ name: String, inPlace mutatingName: String, _ combine: @escaping @Sendable (Term, Term) -> Term
  ) {
    add(.instance, ofBothSets("\(name)(_:)")) { _, set, other in
      .table(try set.table.combined(with: other.table, combine))
    }
    add(.instance, ofBothSets("\(mutatingName)(_:)")) { call, set, other in
      try call.update(set) { .table(try $0.table.combined(with: other.table, combine)) }
    }
  }

  private mutating func addSetRelations() {
    add(.instance, ofBothSets("isSubset(of:)")) { _, set, other in .scalar(try set.table.isSubset(of: other)) }
    add(.instance, ofBothSets("isSuperset(of:)")) { _, set, other in .scalar(try set.table.isSuperset(of: other)) }
    add(.instance, ofBothSets("isDisjoint(with:)")) { _, set, other in .scalar(try set.table.isDisjoint(with: other)) }
    add(.instance, ofBothSets("isStrictSubset(of:)")) { _, set, other in
      .scalar(try set.table.isSubset(of: other) & !set.table.isSuperset(of: other))
    }
    add(.instance, ofBothSets("isStrictSuperset(of:)")) { _, set, other in
      .scalar(try set.table.isSuperset(of: other) & !set.table.isSubset(of: other))
    }
  }
}

extension Table {
  fileprivate func isSubset(of other: Symbolic) throws -> Term { try !someKey(inSelf: .yes, inOther: .no, other) }
  fileprivate func isSuperset(of other: Symbolic) throws -> Term { try !someKey(inSelf: .no, inOther: .yes, other) }
  fileprivate func isDisjoint(with other: Symbolic) throws -> Term { try !someKey(inSelf: .yes, inOther: .yes, other) }

  /// Whether there is a key `x` with `self.contains(x) == inSelf` and `other.contains(x) == inOther`.
  private func someKey(inSelf: Term, inOther: Term, _ other: Symbolic) throws -> Term {
    try key.some { try contains($0).equals(inSelf) & other.table.contains($0).equals(inOther) }
  }
}

extension LibraryCall {
  /// The shape of the `Element` of `Subset<Element>`.
  fileprivate var subsetElement: Shape { get throws { try machine.types.finite(types[0]) } }

  /// An empty `ValueSet<capacity, Element>`.
  fileprivate func emptyValueSet() throws -> Symbolic {
    try Self.set(machine.types.shape(of: types[1])) { _ in .no }
  }

  fileprivate static func set(_ shape: Shape, listing elements: [Element]) throws -> Symbolic {
    try set(shape) { key in .any(try elements.map { try $0.condition & shape.equal(key, $0.value) }) }
  }

  fileprivate func setMembership(of element: Symbolic, in address: Symbolic, to isMember: Term) throws -> Symbolic {
    try update(address) { .table(try $0.table.setting(element, to: .scalar(isMember))) }
  }
}
