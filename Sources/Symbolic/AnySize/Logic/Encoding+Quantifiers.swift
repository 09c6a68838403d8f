// A solver instantiates a quantifier with the terms that match its triggers, so the form of a quantifier decides
// whether a proof is found.
extension Encoding {
  /// The text of an existential quantifier. Nested quantifiers are merged, since Z3 finds no trigger for a variable
  /// that only an inner quantifier uses as a key.
  func existential(_ term: Term, within outer: [Term] = [], and tests: [Term] = []) -> String {
    let (variable, body) = cache.opened(term, beside: outer + tests)
    if case .set(let element) = variable.sort { quantifiedSets.insert(element) }
    return existential(outer + [variable], body, and: tests + [variable.sort.contains(variable)])
  }

  private func existential(_ variables: [Term], _ body: Term, and tests: [Term]) -> String {
    let lookups = body.conjuncts.filter { $0.first { $0.symbol != nil && $0.free.contains(variables.last!) } != nil }
    if lookups.count == 1, lookups[0].height > 0, case let others = tests + body.conjuncts.filter({ $0 != lookups[0] })
    {
      if lookups[0].operation == .bind(.exists) { return existential(lookups[0], within: variables, and: others) }
      // Each alternative gets a trigger of its own.
      if case let denied = (!lookups[0]).conjuncts, denied.count > 1 {
        return call("or", denied.map { existential(variables, !$0, and: others) })
      }
    }
    if style.isDirected { return directed(variables, .all(tests + [body])) }

    let (keys, formula) = namingKeys(in: .all(tests + [body]), of: variables)
    let all = variables + keys
    let triggers = style.enumerates ? triggers(for: all, in: formula) : []
    return
      "(exists \(list(all.map(text), all.map(\.sort))) \(triggers.isEmpty ? text(formula) : annotated(text(formula), triggers)))"
  }

  /// A quantifier whose triggers are the smallest groups of reads that bind all its variables.
  ///
  /// Left to itself, Z3 often chooses a trigger that only an instance of the quantifier would create, such as "this set
  /// is large".
  private func directed(_ variables: [Term], _ body: Term) -> String {
    let reads = reads(of: variables, in: body).prefix(12)
    var groups: [[Int]] = [[]]
    var triggers: [String] = []
    for _ in 1...3 where triggers.isEmpty {
      groups = groups.flatMap { group in reads.indices.filter { $0 > group.last ?? -1 }.map { group + [$0] } }
      triggers = groups.filter { Set($0.flatMap { reads[$0].free }).isSuperset(of: variables) }.prefix(12).map {
        ":pattern (\($0.map { text(reads[$0]) }.joined(separator: " ")))"
      }
    }

    if triggers.isEmpty, let nested = body.conjuncts.first(where: { $0.operation == .bind(.exists) }) {
      return existential(nested, within: variables, and: body.conjuncts.filter { $0 != nested })
    }
    let formula = triggers.isEmpty ? text(body) : call("!", [text(body)] + triggers)
    let quantifier = "(exists \(list(variables.map(text), variables.map(\.sort))) \(formula))"
    guard style.exposesKeys, variables.count == 1, let key = namedValue(of: variables[0], in: body) else {
      return quantifier
    }

    // The body includes the bounds of the variable, so the instance implies the quantifier.
    return call("or", [text(body.substituting(variables, by: [key])), quantifier])
  }

  /// A value with which a formula compares a variable, such as the element that a step adds to a set.
  private func namedValue(of variable: Term, in body: Term) -> Term? {
    body.first { $0.solved(for: variable)?.free.isSubset(of: body.free) == true }?.solved(for: variable)
  }

  /// The reads of the state that can be part of a trigger for some of the variables.
  private func reads(of variables: [Term], in body: Term) -> [Term] {
    if let known = cache.reads[variables + [body]] { return known }

    var reads: [Term] = []
    _ = body.first { term in
      if term.symbol != nil, term.isPlain, term.free.isSubset(of: body.free), !term.free.isDisjoint(with: variables) {
        reads.append(term)
      }
      return false
    }
    cache.reads[variables + [body]] = reads
    return reads
  }

  /// Replaces `f(n + 1)` by `f(m)`, where `m` is a new variable that is ordered right after `n`.
  ///
  /// Otherwise each instance of the formula would give the solver a new term to instantiate it with. A conditional key
  /// also gets a variable if the formula has no other trigger.
  private func namingKeys(in body: Term, of variables: [Term]) -> (keys: [Term], formula: Term) {
    func isComputed(_ term: Term) -> Bool {
      term.symbol == nil
        && term.first { [.add, .subtract].contains($0.operation) && $0.parts.contains(where: variables.contains) }
          != nil
    }

    func isRead(_ term: Term) -> Bool { term.symbol != nil && !term.free.isDisjoint(with: variables) }
    let hasTrigger = body.first { isRead($0) && $0.isPlain } != nil
    func isNamed(_ key: Term) -> Bool {
      (isComputed(key) || !hasTrigger && !key.isPlain) && key.free.isSubset(of: body.free) && key.interval != nil
    }

    guard style.namesKeys,
      let key = body.first(where: { isRead($0) && $0.parts.contains(where: isNamed) })?.parts.first(where: isNamed),
      let (lower, upper) = key.interval
    else { return ([], body) }
    let name = Term.variable(.range(lower, upper))
    let rest = namingKeys(in: body.replacing(key, by: name), of: variables)
    // Use two inequalities, because Z3 would eliminate an equation by substituting it back.
    return ([name] + rest.keys, name.isAtMost(key) & !name.isAtMost(key - .number(1)) & rest.formula)
  }

  /// Triggers that bind some variables through a read of the state, and try all marked terms for a few remaining
  /// variables.
  private func triggers(for variables: [Term], in body: Term) -> [String] {
    var reads = reads(of: variables, in: body)
    // An instance that contains a count creates new elements of intersections, which must not trigger further
    // instances.
    if body.hasCounts, variables.count <= 3 {
      reads.removeAll { !$0.free.isSuperset(of: variables) || variables.count == 1 }
    }
    return (reads.map { [$0] } + [[]]).compactMap { read in
      let rest = variables.filter { read.first?.free.contains($0) != true }
      guard read.count + rest.count <= 3 else { return nil }
      return ":pattern (\((read + rest.map { $0.mark(as: $0.sort) }).map(text).joined(separator: " ")))"
    }
  }
}

extension Term {
  /// Whether the term can appear in a trigger.
  fileprivate var isPlain: Bool { parts.isEmpty || symbol != nil && parts.allSatisfy(\.isPlain) }

  fileprivate func mark(as sort: Sort) -> Term { .make(.mark(sort), [self], .boolean) }

  /// The `mark` terms that offer the given free variables to the solver for instantiating quantifiers. If the formula
  /// reads the state at a key that contains one of these variables, that key is marked too.
  private func marks(of variables: Set<Term>) -> Term {
    var marks: [Term] = []
    _ = first { term in
      for (key, sort) in term.isVariable ? [(term, term.sort)] : Array(zip(term.parts, term.symbol?.arguments ?? []))
      where key.isPlain && key.free.isSubset(of: free) && !key.free.isDisjoint(with: variables) {
        if !marks.contains(key.mark(as: sort)) { marks.append(key.mark(as: sort)) }
      }
      return false
    }
    return .all(marks)
  }

  /// The formula with marks on its constants, and on the existential witnesses that are not under a universal
  /// quantifier.
  var marked: Term {
    var known: [Bool: [Term: Term]] = [:]
    func visit(_ term: Term, isPositive: Bool) -> Term {
      if let result = term.height == 0 ? term : known[isPositive]?[term] { return result }
      var result = term
      switch term.operation {
      case .not: result = !visit(term.parts[0], isPositive: !isPositive)
      case .and: result = term.with(term.parts.map { visit($0, isPositive: isPositive) })
      case .choose:
        result = term.with([term.parts[0]] + term.parts.dropFirst().map { visit($0, isPositive: isPositive) })
      case .bind(.exists) where isPositive:
        let (variable, body) = term.opened
        result = .closing(.exists, variable, visit(body, isPositive: true) & body.marks(of: [variable]))
      default: break
      }
      known[isPositive, default: [:]][term] = result
      return result
    }

    return visit(self, isPositive: true) & marks(of: free)
  }
}
