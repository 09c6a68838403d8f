/// The facts that a proof takes for granted. Each axiom is true at every size.
enum Axiom: String, CaseIterable {
  case pairs = "two sets intersect if their counts add up to more than the number of elements"
  case triples = "three sets intersect if their counts add up to more than twice the number of elements"
  case few = "a size or a count determines whether there are zero, one or more elements"
  case sums =
    "a sum has the sign of some term, grows with its terms and, if none is negative, is at least the sum of any two"
  case extremes = "a non-empty set of bounded numbers has a minimum and a maximum"
  case comprehension = "the elements that satisfy a condition form a set"
  case ring = "betweenness is a cyclic order, and no node is between a node and its successor"
  case indices = "different identities have different indices, and the identity 0 has the index 0"
  case orders = "the integers are totally ordered, and none is between an integer and its successor"
  case agreement = "two logs agree up to an index exactly if no entries up to that index differ"
}

// Counts, sums, extremes, sets and rings become uninterpreted functions, about which the solver knows only these
// axioms.
extension Encoding {
  /// Axioms that few proofs need, and that slow other proofs down.
  enum Extra: CaseIterable { case quorums, smallCounts }

  func relateCounts(_ extras: Set<Extra>) {
    for count in counts where extras.contains(.quorums) && quantifiedSets.contains(count.element) { collect(count) }
    for (first, one) in counts.enumerated() {
      intersect([one])
      for (second, other) in counts.enumerated().dropFirst(first) where other.element == one.element {
        intersect([one, other])
        for third in counts[second...] where extras.contains(.quorums) && third.element == one.element {
          intersect([one, other, third])
        }
      }
    }

    for case (.identity(_, let size), let name) in sorts.sorted(by: { $0.value < $1.value }) where !extras.isEmpty {
      for names in [["a", "b"], ["a", "b", "c"]] {
        let axiom =
          "(= (<= \(names.count) \(text(size))) (exists (\(names.map { "(\($0) \(name))" }.joined())) \(call("distinct", names))))"
        axioms[.few, default: []].append(axiom)
      }
    }

    for count in counts where extras.contains(.smallCounts) {
      let (element, body) = count.pattern.opened
      bound(.few, count, [element], body.indicator) { $0 }
      bound(.few, count, [element], (!body).indicator) { count.element.size! - $0 }
    }
    for one in sums where extras.contains(.smallCounts) || style.enumerates || style.isDirected {
      for other in sums where other.name != one.name || !one.variables.isEmpty { compare(one, other) }
    }
  }

  /// Splits off an element that the formula names. This relates a count or sum after a step to its value before the
  /// step.
  func split(_ total: Term, _ binder: Term.Binder) -> Term? {
    let (element, body) = total.opened
    func counted(_ body: Term) -> Term { .bind(binder, element, body) }
    if let named = body.first(where: { $0.solved(for: element)?.free.isSubset(of: total.free) == true })?.solved(
      for: element)
    {
      func share(_ body: Term) -> Term { (binder == .sum ? body : body.indicator).substituting([element], by: [named]) }
      let rest = body.separating(element, from: named)
      return counted(rest) + element.sort.contains(named).choose(share(body) - share(rest), else: .number(0))
    }
    guard body.operation == .choose, !body.parts[0].free.contains(element) else { return nil }
    return body.parts[0].choose(counted(body.parts[1]), else: counted(body.parts[2]))
  }

  /// Replaces the free parts of a binder by parameters.
  func abstracted(_ term: Term) -> (pattern: Term, parameters: [Term], arguments: [Term]) {
    if let known = cache.abstractions[term] { return known }

    var arguments: [Term] = []
    var parameters: [Term] = []
    let pattern = term.rewritten(simplifies: false) { part in
      if part.free.isDisjoint(with: term.free) { return part }
      guard part != term, part.free.isSubset(of: term.free),
        part.sort != .boolean || part.isVariable
      else { return nil }
      arguments.append(part)
      parameters.append(.make(.variable("p\(parameters.count)"), [], part.sort.bounds == nil ? part.sort : .integer))
      return parameters.last
    }
    cache.abstractions[term] = (pattern, parameters, arguments)
    return (pattern, parameters, arguments)
  }

  func lift(_ term: Term, _ binder: Term.Binder) -> String {
    let (pattern, parameters, arguments) = abstracted(term)
    if let known = lifted[pattern] { return call(known.name, arguments.map(text)) }

    let (element, body) = pattern.opened
    let new = Lifted(name: "\(binder)\(lifted.count)", variables: parameters, pattern: pattern)
    lifted[pattern] = new
    declare(new.name, parameters, meaning: pattern)
    let names = parameters.map(text)
    let value = call(new.name, names)

    func state(_ kind: Axiom, _ claim: String) {
      axioms[kind, default: []].append(forAll(names, new.parameters, claim, triggers: [value]))
    }
    func test(_ suffix: String, _ formula: Term) -> String {
      let body = text(element.sort.contains(element) & formula)
      return call(define(parameters + [element], .boolean, body, as: new.name + suffix), names + ["e"])
    }

    switch binder {
    case .count:
      counts.append(new)
      let isIn = test("in", body)
      let isOut = test("out", !body)
      let size = text(element.sort.size!)
      state(
        .pairs, forAll(["e"], [element.sort], "(and (=> \(isIn) (< 0 \(value))) (=> \(isOut) (< \(value) \(size))))"))
    case .set:
      declare("member" + text(term.sort), .member, [element.sort, term.sort], .boolean)
      state(
        .comprehension, forAll(["e"], [element.sort], "(= (member\(text(term.sort)) e \(value)) \(test("in", body)))"))
    case .least, .greatest:
      let limit = Term.variable(.integer)
      let isBeyond = binder == .least ? !limit.isAtMost(element) : !element.isAtMost(limit)
      let isIn = (element.sort.contains(element) & body).substituting([element], by: [limit])
      let claim = !Term.exists([element], body & (isBeyond | !isIn))
      state(.extremes, "(let ((\(text(limit)) \(value))) \(text(claim)))")
    case .sum:
      sums.append(new)
      let (variables, amount) = summand(of: pattern)
      bound(.sums, new, variables, amount) { $0 }
    case .exists: preconditionFailure("a quantifier stays a quantifier")
    }

    return call(new.name, arguments.map(text))
  }

  /// The variables of nested sums, and the amount that is added for each of their values.
  private func summand(of term: Term) -> (variables: [Term], amount: Term) {
    if term.operation == .choose, term.parts[2].literal == 0 {
      let (variables, amount) = summand(of: term.parts[1])
      return (variables, term.parts[0].choose(amount, else: .number(0)))
    }
    guard term.operation == .bind(.sum) || term.operation == .bind(.count) else { return ([], term) }
    let (variable, body) = term.opened
    let (variables, amount) = summand(of: term.operation == .bind(.sum) ? body : body.indicator)
    return ([variable] + variables, amount)
  }

  /// States an axiom that relates a sum to any one or two of its terms.
  ///
  /// - Parameter sum: Computes the sum from the value of the function.
  private func bound(_ kind: Axiom, _ function: Lifted, _ variables: [Term], _ amount: Term, sum: (Term) -> Term) {
    let result = Term.variable(.integer)
    let others = variables.map { Term.variable($0.sort) }
    let total = sum(result)
    let other = amount.substituting(variables, by: others)
    let zero = Term.number(0)
    let differ = !Term.all(zip(variables, others).map { $0.equals($1) })
    let isTooLow =
      !zero.isAtMost(total) | .exists(variables, !amount.isAtMost(total))
      | .exists(
        variables + others, !amount.isAtMost(zero) & !other.isAtMost(zero) & differ & !(amount + other).isAtMost(total))
    let hasSource = Term.exists(
      variables, !amount.isAtMost(zero) & (total.isAtMost(amount) | .exists(others, differ & !other.isAtMost(zero))))
    let claim = (.exists(variables, !zero.isAtMost(amount)) | !isTooLow) & (total.isAtMost(zero) | hasSource)
    let names = function.variables.map(text)
    let value = call(function.name, names)
    let axiom = forAll(
      names, function.parameters, "(let ((\(text(result)) \(value))) \(text(claim)))", triggers: [value])
    axioms[kind, default: []].append(axiom)
  }

  /// States that if one sum is greater than another, then one of its terms is greater too.
  private func compare(_ one: Lifted, _ other: Lifted) {
    let first = summand(of: one.pattern)
    let second = summand(of: other.pattern)
    guard first.variables.map(\.sort) == second.variables.map(\.sort) else { return }
    let fresh = other.parameters.map(Term.variable)
    let rival = second.amount.substituting(second.variables + other.variables, by: first.variables + fresh)
    let values = [call(one.name, one.variables.map(text)), call(other.name, fresh.map(text))]
    let claim = "(or \(call("<=", values)) \(text(Term.exists(first.variables, !first.amount.isAtMost(rival)))))"
    let axiom = forAll((one.variables + fresh).map(text), one.parameters + other.parameters, claim, triggers: values)
    axioms[.sums, default: []].append(axiom)
  }

  /// States that the counted elements form a set, so that "every quorum" applies to that set.
  private func collect(_ count: Lifted) {
    let set = Term.variable(.set(count.element))
    let element = Term.variable(count.element)
    guard !count.parameters.contains(set.sort) else { return }
    let names = count.parameters.indices.map { "p\($0)" }
    let isMember = Term.make(.member, [element, set], .boolean)
    declare(count.name + "set", count.variables, meaning: .make(.bind(.set), count.pattern.parts, set.sort))
    let value = call(count.name, names)
    let members = forAll(
      [text(element)], [element.sort], "(= \(text(isMember)) \(call(count.name + "in", names + [text(element)])))")
    let size = "(= \(value) \(text(Term.bind(.count, element, isMember))))"
    let axiom = forAll(
      names, count.parameters, "(let ((\(text(set)) \(call(count.name + "set", names)))) (and \(size) \(members)))",
      triggers: [value])
    axioms[.comprehension, default: []].append(axiom)
  }

  /// The pigeonhole principle for some counted sets, and for their complements.
  private func intersect(_ sets: [Lifted]) {
    let names = sets.enumerated().map { index, set in set.parameters.indices.map { "p\(index)_\($0)" } }
    let values = zip(sets, names).map { call($0.name, $1) }
    let size = text(sets[0].element.size!)
    let claims = (0..<1 << sets.count).map { signs in
      let missing = sets.indices.map { signs >> $0 & 1 == 0 ? "(- \(size) \(values[$0]))" : values[$0] }
      let tests = sets.indices.map { call(sets[$0].name + (signs >> $0 & 1 == 0 ? "in" : "out"), names[$0] + ["e"]) }
      return
        "(=> (< \(call("+ 0", missing)) \(size)) (exists \(list(["e"], [sets[0].element])) \(call("and true", tests))))"
    }
    let axiom = forAll(
      names.flatMap { $0 }, sets.flatMap(\.parameters), call("and", claims + ["(<= 0 \(values[0]) \(size))"]),
      triggers: values)
    axioms[sets.count < 3 ? .pairs : .triples, default: []].append(axiom)
  }

  /// Returns the name of the function from identities to their indices.
  func index(of sort: Sort, in range: Sort) -> String {
    let name = "index" + text(sort)
    guard meanings[name] == nil else { return name }

    declare(name, .index, [sort], range)
    let reads = [call(name, ["a"]), call(name, ["b"])]
    let isInjective = forAll(["a", "b"], [sort, sort], "(or (= a b) (not \(call("=", reads))))", triggers: reads)
    let startsAtZero = "(= 0 \(call(name, [text(sort.first)])))"
    axioms[.indices, default: []] += [isInjective, startsAtZero]
    return name
  }

  /// Declares a ring function and returns its name. The axioms are those of Padon et al., "Ivy", 2016.
  func ring(_ operation: Term.Operator, _ sort: Sort) -> String {
    let name = "\(operation)" + text(sort)
    guard meanings[name] == nil else { return name }
    func state(_ names: String..., claim: String) {
      let axiom = forAll(names, names.map { _ in sort }, claim)
      axioms[.ring, default: []].append(axiom)
    }

    if operation == .between {
      declare(name, operation, [sort, sort, sort], .boolean)
      state("a", "b", "c", claim: "(=> (\(name) a b c) (and (\(name) b c a) (not (\(name) a c b))))")
      state("a", "b", "c", claim: "(=> (distinct a b c) (or (\(name) a b c) (\(name) a c b)))")
      state("a", "b", "c", "d", claim: "(=> (and (\(name) a b c) (\(name) a c d)) (\(name) a b d))")
    } else {
      declare(name, operation, [sort], sort)
      state(
        "a", "b",
        claim:
          "(or (= b a) (= b (\(name) a)) (\(ring(.between, sort)) \(operation == .next ? "a (\(name) a)" : "(\(name) a) a") b))"
      )
    }
    return name
  }
}
