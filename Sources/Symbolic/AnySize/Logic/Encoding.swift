/// What a proof takes for granted. Each is true at every size.
enum Axiom: String, CaseIterable {
  case pairs = "two sets whose counts add up to more than all elements share one"
  case triples = "three sets whose counts add up to more than twice all elements share one"
  case few = "the size of a kind says whether it has one identity, two, or more"
  case extremes = "bounded numbers, if there are any, have a least and a greatest"
  case comprehension = "the elements that satisfy a condition form a set"
  case ring = "betweenness is a cyclic order, and nobody lies between a node and the next"
}

/// One query in SMT-LIB: for all sizes with quantifiers and axioms, or for given sizes without either.
final class Encoding {
  /// A binder that has become a function of its free parts.
  private struct Lifted {
    var (name, element, parameters): (String, Sort, [Sort])
  }

  private let finite: Structure?
  private let splitsCounts: Bool
  private var lines: [String] = []
  private var declared: Set<String> = []
  private var sorts: [Sort: String] = [:]
  private var texts: [Term: String] = [:]
  private var lifted: [Term: Lifted] = [:]
  private var counts: [Lifted] = []
  /// The sorts over whose subsets a formula quantifies.
  private var quantifiedSets: Set<Sort> = []
  private var axioms: [Axiom: [String]] = [:]

  /// - Parameter splitsCounts: Tells exactly how a step changes a count, but not which sets intersect afterwards.
  init(at sizes: Sizes? = nil, splitsCounts: Bool = true) {
    (finite, self.splitsCounts) = (sizes.map(Structure.init), splitsCounts)
  }

  /// The commands that assert some formulas. In an unsatisfiable core, formula 3 is `f3`, and the axioms of a kind have its name.
  func script(_ formulas: [Term], usesAllAxioms: Bool = false) -> String {
    for variable in Set(formulas.flatMap(\.free)).sorted(by: { $0.number < $1.number }) {
      declare(text(variable), [], variable.sort)
    }
    var named = formulas.enumerated().map { ("f\($0)", text($1)) }
    for count in counts where usesAllAxioms && quantifiedSets.contains(count.element) { collect(count) }
    for (first, one) in counts.enumerated() {
      intersect([one])
      for (second, other) in counts.enumerated().dropFirst(first) where other.element == one.element {
        intersect([one, other])
        for third in counts[second...] where usesAllAxioms && third.element == one.element {
          intersect([one, other, third])
        }
      }
    }
    for case (.identity(_, let size), let name) in sorts.sorted(by: { $0.value < $1.value }) where usesAllAxioms {
      for names in [["a", "b"], ["a", "b", "c"]] {
        let axiom =
          "(= (<= \(names.count) \(text(size))) (exists (\(names.map { "(\($0) \(name))" }.joined())) \(call("distinct", names))))"
        axioms[.few, default: []].append(axiom)
      }
    }
    named += Axiom.allCases.compactMap { kind in axioms[kind].map { ("\(kind)", call("and true", $0)) } }
    return (lines + named.map { "(assert (! \($1) :named \($0)))" }).joined(separator: "\n") + "\n"
  }

  static func name(ofSize name: String) -> String { "size_" + plain(name) }

  private static func plain(_ name: String) -> String {
    name.unicodeScalars.map {
      $0.isASCII && ($0.properties.isAlphabetic || "0123456789_.".unicodeScalars.contains($0))
        ? "\($0)" : "$\($0.value)$"
    }.joined()
  }

  private func call(_ name: String, _ arguments: [String]) -> String {
    arguments.isEmpty ? name : "(\(name) \(arguments.joined(separator: " ")))"
  }

  private func list(_ names: [String], _ sorts: [Sort]) -> String {
    "(" + zip(names, sorts).map { "(\($0) \(text($1)))" }.joined() + ")"
  }

  private func forAll(_ names: [String], _ sorts: [Sort], _ body: String, triggers: [String] = []) -> String {
    let triggers = triggers.filter { $0.hasPrefix("(") }.joined(separator: " ")
    return names.isEmpty
      ? body : "(forall \(list(names, sorts)) \(triggers.isEmpty ? body : "(! \(body) :pattern (\(triggers)))"))"
  }

  private func text(_ value: Int, _ sort: Sort = .integer) -> String {
    sort == .boolean ? "\(value != 0)" : value < 0 ? "(- \(value.magnitude))" : "\(value)"
  }

  private func text(_ sort: Sort) -> String {
    if sort == .boolean { return "Bool" }
    if finite != nil || sort == .integer || sort.bounds != nil { return "Int" }
    if sorts[sort] == nil {
      sorts[sort] = "Sort\(sorts.count)"
      lines.append("(declare-sort \(sorts[sort]!) 0)")
    }
    return sorts[sort]!
  }

  private func declare(_ name: String, _ arguments: [Sort], _ sort: Sort) {
    guard declared.insert(name).inserted else { return }
    lines.append("(declare-fun \(name) (\(arguments.map(text).joined(separator: " "))) \(text(sort)))")
    if let finite, sort != .boolean, sort != .integer, case let all = finite.values(of: sort) {
      for keys in finite.tuples(of: arguments) {
        lines.append(
          "(assert (<= \(text(all.lowerBound)) \(call(name, zip(keys, arguments).map(text))) \(text(all.upperBound - 1))))"
        )
      }
    } else if let (lower, upper) = sort.bounds, case let keys = arguments.indices.map({ "k\($0)" }) {
      lines.append("(assert \(forAll(keys, arguments, "(<= \(text(lower)) \(call(name, keys)) \(text(upper)))")))")
    }
  }

  /// - Returns: The name of a new function of some variables.
  private func define(_ variables: [Term], _ sort: Sort, _ body: String, as given: String? = nil) -> String {
    let signature = "\(list(variables.map(text), variables.map(\.sort))) \(text(sort))"
    let name = given ?? "d\(lines.count)"
    guard let finite else {
      lines.append("(define-fun \(name) \(signature) \(body))")
      return name
    }
    // A table of values. Z3 4.8 can take minutes to read nested macros, and its time limit does not count there.
    lines.append("(declare-fun \(name) (\(variables.map { text($0.sort) }.joined(separator: " "))) \(text(sort)))")
    for keys in finite.tuples(of: variables.map(\.sort)) {
      let values = zip(keys, variables).map { text($0, $1.sort) }
      let bindings = zip(variables, values).map { "(\(text($0)) \($1))" }.joined()
      lines.append("(assert (= \(call(name, values)) \(keys.isEmpty ? body : "(let (\(bindings)) \(body))")))")
    }
    return name
  }

  /// The free variables of a term that a binder around it gives values to. The others are constants of the query.
  private func parameters(of term: Term) -> [Term] {
    term.free.filter { !declared.contains(text($0)) }.sorted { $0.number < $1.number }
  }

  private func text(_ term: Term) -> String {
    if let known = texts[term] { return known }
    var result = finite.flatMap { finiteText(term, $0) } ?? generalText(term)
    if result.utf8.count > 400, case let free = parameters(of: term) {
      result = call(define(free, term.sort, result), free.map(text))
    }
    texts[term] = result
    return result
  }

  private func generalText(_ term: Term) -> String {
    func applied(_ name: String) -> String { call(name, term.parts.map(text)) }
    func unknown(_ name: String, _ arguments: [Sort] = []) -> String {
      declare(name, arguments, term.sort)
      return applied(name)
    }
    switch term.operation {
    case .literal(let value): return text(value, term.sort)
    case .variable(let name): return name
    case .size(let name): return unknown(Self.name(ofSize: name))
    case .function(let symbol): return unknown(Self.plain(symbol.name), symbol.arguments)
    case .not: return applied("not")
    case .and: return applied("and")
    case .choose: return applied("ite")
    case .equal: return applied("=")
    case .atMost: return applied("<=")
    case .add: return applied("+")
    case .subtract: return applied("-")
    case .multiply: return applied("*")
    case .divide: return applied("div")
    case .first: return unknown("first" + text(term.sort))
    case .member: return unknown("member" + text(term.parts[1].sort), term.parts.map(\.sort))
    case .next, .previous, .between: return applied(ring(term.operation, term.parts[0].sort))
    case .bind(.exists): return existential(term)
    case .bind(let binder):
      let splits = binder == .sum || binder == .count && splitsCounts
      return (splits ? split(term, binder).map(text) : nil) ?? lift(term, binder)
    }
  }

  /// Z3 finds no trigger for a variable that only an inner quantifier looks up, as with the fields of a message. So the two are joined.
  private func existential(_ term: Term, within outer: [Term] = [], and tests: [Term] = []) -> String {
    let (variable, body) = term.opened
    if case .set(let element) = variable.sort { quantifiedSets.insert(element) }
    let (variables, tests) = (outer + [variable], tests + [variable.sort.contains(variable)])
    let lookups = body.conjuncts.filter { $0.first { $0.symbol != nil && $0.free.contains(variable) } != nil }
    if lookups.count == 1, lookups[0].operation == .bind(.exists) {
      return existential(lookups[0], within: variables, and: tests + body.conjuncts.filter { $0 != lookups[0] })
    }
    return "(exists \(list(variables.map(text), variables.map(\.sort))) \(text(Term.all(tests + [body]))))"
  }

  // MARK: Given sizes

  private func finiteText(_ term: Term, _ structure: Structure) -> String? {
    switch term.operation {
    case .size, .first: return text(structure[term])
    case .next, .previous:
      return
        "(mod (\(term.operation == .next ? "+" : "-") \(text(term.parts[0])) 1) \(structure.values(of: term.sort).count))"
    case .between:
      return call("or", (0..<3).map { start in call("<", (0..<3).map { text(term.parts[(start + $0) % 3]) }) })
    case .member:
      guard case .set(let element) = term.parts[1].sort else { return nil }
      return call(
        "or false",
        structure.values(of: element).enumerated().map {
          "(and (= \(text(term.parts[0])) \(text($1, element))) (= 1 (mod (div \(text(term.parts[1])) \(Int128(1) << $0)) 2)))"
        })
    case .bind(let binder):
      let ((variable, body), free) = (term.opened, parameters(of: term))
      let name = define(free + [variable], body.sort, text(body))
      let values = structure.values(of: variable.sort).map { text($0, variable.sort) }
      let tests = values.map { call(name, free.map(text) + [$0]) }
      return switch binder {
      case .exists: call("or false", tests)
      case .sum: call("+ 0", tests)
      case .count, .set: call("+ 0", tests.enumerated().map { "(ite \($1) \(binder == .set ? Int128(1) << $0 : 1) 0)" })
      case .greatest: zip(tests, values).reduce(values[0]) { "(ite \($1.0) \($1.1) \($0))" }
      case .least: zip(tests, values).reversed().reduce(values[0]) { "(ite \($1.0) \($1.1) \($0))" }
      }
    default: return nil
    }
  }

  // MARK: Axioms

  /// A count or a sum after a step, in terms of that before it: an element that the formula names is counted by itself.
  private func split(_ total: Term, _ binder: Term.Binder) -> Term? {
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

  private func lift(_ term: Term, _ binder: Term.Binder) -> String {
    var (arguments, parameters): ([Term], [Term]) = ([], [])
    let pattern = term.rewritten(simplifies: false) { part in
      guard part != term, !part.free.isEmpty, part.free.isSubset(of: term.free),
        part.sort != .boolean || part.isVariable
      else { return nil }
      arguments.append(part)
      parameters.append(.make(.variable("p\(parameters.count)"), [], part.sort.bounds == nil ? part.sort : .integer))
      return parameters.last
    }
    if let known = lifted[pattern] { return call(known.name, arguments.map(text)) }
    let (element, body) = pattern.opened
    let new = Lifted(name: "\(binder)\(lifted.count)", element: element.sort, parameters: parameters.map(\.sort))
    lifted[pattern] = new
    declare(new.name, new.parameters, term.sort)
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
      let (isIn, isOut, size) = (test("in", body), test("out", !body), text(element.sort.size!))
      state(
        .pairs, forAll(["e"], [element.sort], "(and (=> \(isIn) (< 0 \(value))) (=> \(isOut) (< \(value) \(size))))"))
    case .set:
      declare("member" + text(term.sort), [element.sort, term.sort], .boolean)
      state(
        .comprehension, forAll(["e"], [element.sort], "(= (member\(text(term.sort)) e \(value)) \(test("in", body)))"))
    case .least, .greatest:
      let limit = Term.variable(.integer)
      let isBeyond = binder == .least ? !limit.isAtMost(element) : !element.isAtMost(limit)
      let isIn = (element.sort.contains(element) & body).substituting([element], by: [limit])
      let claim = !Term.exists([element], body & (isBeyond | !isIn))
      state(.extremes, "(let ((\(text(limit)) \(value))) \(text(claim)))")
    // No axiom speaks of a sum. Only its changes are known.
    case .sum, .exists: break
    }
    return call(new.name, arguments.map(text))
  }

  /// What is counted is a set, so that "every quorum" applies to it.
  private func collect(_ count: Lifted) {
    let (set, element) = (Term.variable(.set(count.element)), Term.variable(count.element))
    guard !count.parameters.contains(set.sort) else { return }
    let (names, isMember) = (count.parameters.indices.map { "p\($0)" }, Term.make(.member, [element, set], .boolean))
    declare(count.name + "set", count.parameters, set.sort)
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
    let (values, size) = (zip(sets, names).map { call($0.name, $1) }, text(sets[0].element.size!))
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

  /// The name of a function of a ring. Its axioms are those of Padon et al., "Ivy", 2016.
  private func ring(_ operation: Term.Operator, _ sort: Sort) -> String {
    let name = "\(operation)" + text(sort)
    guard !declared.contains(name) else { return name }
    func state(_ names: String..., claim: String) {
      let axiom = forAll(names, names.map { _ in sort }, claim)
      axioms[.ring, default: []].append(axiom)
    }
    if operation == .between {
      declare(name, [sort, sort, sort], .boolean)
      state("a", "b", "c", claim: "(=> (\(name) a b c) (and (\(name) b c a) (not (\(name) a c b))))")
      state("a", "b", "c", claim: "(=> (distinct a b c) (or (\(name) a b c) (\(name) a c b)))")
      state("a", "b", "c", "d", claim: "(=> (and (\(name) a b c) (\(name) a c d)) (\(name) a b d))")
    } else {
      declare(name, [sort], sort)
      state(
        "a", "b",
        claim:
          "(or (= b a) (= b (\(name) a)) (\(ring(.between, sort)) \(operation == .next ? "a (\(name) a)" : "(\(name) a) a") b))"
      )
    }
    return name
  }
}
