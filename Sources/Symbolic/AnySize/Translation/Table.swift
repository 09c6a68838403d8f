/// A map as a function of its key. A set is a map to truth values.
struct Table {
  let key: Shape
  /// One for each term of a key.
  let variables: [Term]
  let body: Symbolic

  func at(_ terms: [Term]) -> Symbolic { body.mapped { $0.substituting(variables, by: terms) } }
  subscript(value: Symbolic) -> Symbolic { get throws { at(try key.terms(of: value)) } }
  func contains(_ value: Symbolic) throws -> Term { try self[value].term }

  func setting(_ place: Symbolic, to value: Symbolic) throws -> Table {
    let (terms, fresh) = (try key.terms(of: place), variables.map { Term.variable($0.sort) })
    let isThere = Term.all(zip(fresh, terms).map { $0.equals($1) })
    let body = value.zipped(with: at(fresh)) { new, old, _ in
      guard let new, let old else { return new ?? old! }
      // What was read at the key and written back must be seen to be unchanged.
      let read = old.substituting(fresh, by: terms)
      return isThere.choose(read.parts.isEmpty ? new : new.replacing(read, by: old), else: old)
    }
    return Table(key: key, variables: fresh, body: body)
  }
}

extension Table {
  init(_ key: Shape, _ value: (Symbolic) throws -> Symbolic) throws {
    let (variables, generic) = try key.generic()
    self.init(key: key, variables: variables, body: try value(generic))
  }

  // MARK: Sets

  var isEmpty: Term { get throws { try !key.some(contains) } }

  /// The number of elements of a set.
  ///
  /// - Parameter copies: How often each element counts: at least once.
  func count(copies: Table? = nil) throws -> Term {
    let (variables, element) = try key.generic()
    if copies == nil, key.size != nil { return .bind(.count, variables[0], try at(variables).term) }
    func weight(_ element: Symbolic) throws -> Term { try copies?[element].term ?? .number(1) }
    // The payloads of other cases must not make an element count twice.
    let isCleared = Term.all(zip(variables, try key.terms(of: element)).map { $0.equals($1) })
    let all = try variables.reversed().reduce((isCleared & contains(element)).choose(weight(element), else: .number(0)))
    {
      .bind(.sum, $1, $0)
    }
    // The solver knows little of such a sum, so none, one and several are told apart by quantifiers.
    let hasSeveral = try key.some { one in
      try contains(one)
        & (Term.number(2).isAtMost(weight(one)) | key.some { try contains($0) & !key.equal(one, $0) })
    }
    return try isEmpty.choose(.number(0), else: hasSeveral.choose(all.atLeast(2), else: .number(1)))
  }
}
