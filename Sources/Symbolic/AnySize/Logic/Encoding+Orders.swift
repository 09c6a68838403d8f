// Special encodings of some terms for the `usesOrders` style. They apply before ``OrderAbstraction`` changes the sorts.
extension Encoding {
  /// Writes "two logs differ at or before an index" with a named relation, which an axiom defines.
  ///
  /// - Returns: Nil if the quantifier has another form.
  func disagreementText(_ term: Term) -> String? {
    guard term.comparesPrefixes else { return nil }

    let (pattern, parameters, arguments) = abstracted(term)
    if lifted[pattern] == nil {
      let relation = Lifted(name: "agrees\(lifted.count)", variables: parameters, pattern: pattern)
      lifted[pattern] = relation
      declare(relation.name, parameters, meaning: !pattern)

      let names = parameters.map(text)
      let agrees = call(relation.name, names)
      let definition = "(= \(agrees) (not \(existential(pattern))))"
      let axiom = forAll(names, relation.parameters, definition, triggers: [agrees], isWeighted: false)
      axioms[.agreement, default: []].append(axiom)
    }
    return "(not \(call(lifted[pattern]!.name, arguments.map(text))))"
  }

  /// Writes `n + m` as a choice between `n` and `n + 1`, if the type of `m` allows only 0 and 1.
  func stepText(_ sum: Term) -> String? {
    let start = sum.parts[0]
    let amount = sum.parts[1]
    guard let (lower, upper) = amount.sort.bounds, lower.literal == 0, upper.literal == 1 else { return nil }

    return text(amount.equals(.number(0)).choose(start, else: start + .number(1)))
  }
}

extension Term {
  /// Whether this quantifier has the form that `SymbolicLog.agrees` gives it for two logs of the state. A log that the
  /// step has changed does not match, because its entries are conditionals.
  fileprivate var comparesPrefixes: Bool {
    let index = parts[0]
    let tests = parts[1].conjuncts
    guard tests.count == 2, tests[0].operation == .atMost, tests[0].parts[0] == index else { return false }

    return (!tests[1]).conjuncts.allSatisfy { test in
      test.operation == .equal && test.parts.allSatisfy { $0.symbol != nil && $0.parts.contains(index) }
    }
  }
}
