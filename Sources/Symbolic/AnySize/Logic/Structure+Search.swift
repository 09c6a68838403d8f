// A network holds only a few of the millions of possible messages. So the search for values that satisfy a formula
// takes candidates from the tuples of the relations, like a database join.
extension Structure {
  /// Calls `body` for every assignment of the `open` variables that makes a term non-zero, and possibly for other
  /// assignments too.
  func forEachChoice(of open: ArraySlice<Term>, where term: Term, _ body: () throws -> Void) rethrows {
    guard let variable = open.first else { return try body() }
    for value in candidates(for: variable, in: term, open: Set(open)) where spend(1) {
      variables[variable] = value
      try forEachChoice(of: open.dropFirst(), where: term, body)
    }
  }

  /// The values of a variable in order, omitting some that make the term 0 for all values of the open variables.
  func candidates(for variable: Term, in term: Term, open: Set<Term>) -> [Int] {
    let all = values(of: variable.sort)
    guard draw == nil, let some = support(of: variable, term, true, open) else {
      return spend(all.count) ? Array(all) : []
    }
    return some.filter(all.contains).sorted()
  }

  /// A superset of the values of a variable for which a term can have the wanted truth value. Nil means all values.
  private func support(of variable: Term, _ given: Term, _ wanted: Bool, _ open: Set<Term>) -> Set<Int>? {
    func isKnown(_ term: Term) -> Bool { term.height == 0 && term.free.isDisjoint(with: open) }
    func chosen(_ term: Term) -> Term {
      term.operation == .choose && isKnown(term.parts[0]) ? chosen(term.parts[holds(term.parts[0]) ? 1 : 2]) : term
    }

    guard spend(1) else { return nil }
    let term = chosen(given)
    if isKnown(term) { return holds(term) == wanted ? nil : [] }

    func part(_ index: Int, _ wanted: Bool) -> Set<Int>? { support(of: variable, term.parts[index], wanted, open) }
    func both(_ one: Set<Int>?, _ other: @autoclosure () -> Set<Int>?) -> Set<Int>? {
      guard let one else { return other() }
      return one.count <= 1 ? one : other()?.intersection(one) ?? one
    }
    func either(_ one: Set<Int>?, _ other: @autoclosure () -> Set<Int>?) -> Set<Int>? {
      one.flatMap { other()?.union($0) }
    }

    switch (term.operation, wanted) {
    case (.not, _): return part(0, !wanted)
    case (.variable, _) where term == variable && term.sort == .boolean: return [wanted ? 1 : 0]
    case (.and, true): return both(part(0, true), part(1, true))
    case (.and, false), (.add, true), (.subtract, true): return either(part(0, wanted), part(1, wanted))
    case (.choose, _): return either(both(part(0, true), part(1, wanted)), both(part(0, false), part(2, wanted)))
    case (.bind(.exists), true), (.bind(.sum), true), (.bind(.count), true):
      return support(of: variable, term.parts[1], true, open.union([term.parts[0]]))
    case (.equal, true):
      let sides = term.parts.map(chosen)
      if sides.allSatisfy(isKnown) { return self[sides[0]] == self[sides[1]] ? nil : [] }
      return sides.contains(variable) ? sides.first(where: isKnown).map { [self[$0]] } : nil
    case (.function(let symbol), true):
      let keys = term.parts.map(chosen)
      let known = keys.map { isKnown($0) ? self[$0] : nil }
      let rows = functions[symbol, default: [:]].filter { row, value in
        value != 0 && zip(row, known).allSatisfy { $0 == $1 ?? $0 }
      }.keys
      return rows.isEmpty ? [] : keys.firstIndex(of: variable).map { column in Set(rows.map { $0[column] }) }
    default: return nil
    }
  }
}
