/// Encodes one query in SMT-LIB, either for all sizes using quantifiers and axioms, or for given sizes without them.
final class Encoding {
  /// A binder, such as a count or a sum, that is encoded as a function of its free subterms (lambda lifting).
  struct Lifted {
    let name: String
    let variables: [Term]
    /// The binder, with `variables` in place of its free parts.
    let pattern: Term

    var element: Sort { pattern.parts[0].sort }
    var parameters: [Sort] { variables.map(\.sort) }
  }

  /// Choices between encodings. No single style is best for all queries.
  struct Style: Hashable {
    /// Whether to state exactly how a step changes a count, but not which sets then intersect.
    var splitsCounts: Bool = true
    /// Whether a count that is compared with 2 or 3 stays a count.
    var keepsSmallCounts: Bool = false
    /// Whether a key such as `n + 1` under a quantifier becomes a variable of its own.
    var namesKeys: Bool = true
    /// Whether the comparison of a count with a threshold becomes a relation.
    var hasThresholds: Bool = false
    /// Whether quantifiers are also instantiated for the constants of the query.
    var enumerates: Bool = false
    /// Whether quantifier instantiation is goal-directed, where the goal is the query's last formula. If so, every read
    /// of the state is a trigger, quorums are intersected only with the sets in the goal, and `weight` applies
    /// only to axioms.
    var isDirected: Bool = false
    /// Whether a directed query also instantiates quantifiers with keys that occur only inside a quantifier. Triggers
    /// cannot match such keys.
    var exposesKeys: Bool = false
    /// Whether numbers that are only compared or stepped by one become pure orders, and `agrees` becomes a relation.
    var usesOrders: Bool = false
    /// A greater quantifier weight makes Z3 delay instances for terms that other instances have created.
    var weight: Int = 1
    var extras: Set<Extra> = []
  }

  private let finite: Structure?
  let style: Style
  private var lines: [String] = []
  private(set) var formulas: [Term] = []
  private var named: [(name: String, formula: String)] = []
  /// The term that each uninterpreted function represents, by name. The solver is not told these meanings.
  private(set) var meanings: [String: (variables: [Term], term: Term)] = [:]
  /// The sorts of each bound variable, by name. The solver is only told `Int` for a range.
  private(set) var variableSorts: [String: Set<Sort>] = [:]
  /// For each formula of the script, the binders that do not occur in an earlier formula.
  private(set) var binders: [[Term]] = []
  var sorts: [Sort: String] = [:]
  private var texts: [Term: String] = [:]
  private var variableCount: Int = 0
  var lifted: [Term: Lifted] = [:]
  let cache: EncodingCache
  var counts: [Lifted] = []
  var thresholds: [Threshold] = []
  private var markedSorts: [Sort] = []
  var sums: [Lifted] = []
  /// The sorts over whose subsets a formula quantifies.
  var quantifiedSets: Set<Sort> = []
  var axioms: [Axiom: [String]] = [:]
  /// The sorts that replace `Int` in the finished script.
  private(set) var orders: [PureOrder] = []

  init(at sizes: Sizes? = nil, _ style: Style = Style(), cache: EncodingCache = EncodingCache()) {
    self.cache = cache
    finite = sizes.map(Structure.init)
    self.style = style
  }

  /// The queries of a proof share their premises, so the premises are encoded only once and the encoding is then
  /// copied.
  init(continuing other: Encoding) {
    finite = other.finite
    style = other.style
    lines = other.lines
    formulas = other.formulas
    named = other.named
    meanings = other.meanings
    variableSorts = other.variableSorts
    binders = other.binders
    sorts = other.sorts
    texts = other.texts
    lifted = other.lifted
    cache = other.cache
    variableCount = other.variableCount
    counts = other.counts
    thresholds = other.thresholds
    markedSorts = other.markedSorts
    sums = other.sums
    quantifiedSets = other.quantifiedSets
    axioms = other.axioms
  }

  func add(_ more: [Term]) {
    for variable in Set(more.flatMap(\.free)).sorted(by: { $0.number < $1.number }) {
      declare(text(variable), [], meaning: variable)
    }

    for formula in more {
      binders.append([])
      let plain = style.keepsSmallCounts ? formula : cache.namingElements(in: formula)
      let assertion = text(style.enumerates || style.exposesKeys ? plain.marked : plain)
      named.append(("f\(formulas.count)", assertion))
      formulas.append(formula)
    }
  }

  /// Adds the last formulas, and returns the commands that assert all of them. In an unsat core, formula 3 is named
  /// `f3`, and each group of axioms is named after its kind.
  func script(_ last: [Term]) -> String {
    add(last)
    relateThresholds(in: formulas)
    relateCounts(style.extras)
    named += Axiom.allCases.compactMap { kind in axioms[kind].map { ("\(kind)", call("and true", $0)) } }
    if style.usesOrders { introduceOrders() }
    return script { _ in true }
  }

  /// Changes the sorts of the whole query at once, so that its unsat core has the same sorts.
  private func introduceOrders() {
    // A script that cannot be parsed is left unchanged. Its `orders` stay empty, so it is never sent to the solver.
    let original = (lines + named.map(\.formula)).joined(separator: "\n")
    guard let abstraction = try? OrderAbstraction(SExpression.all(in: original)), !abstraction.orders.isEmpty else {
      return
    }

    orders = abstraction.orders
    named = zip(named, abstraction.texts.dropFirst(lines.count)).map { ($0.name, $1) }
    named.append(("\(Axiom.orders)", call("and", orders.flatMap(\.axioms))))
    lines = orders.flatMap(\.declarations) + abstraction.texts.prefix(lines.count)

    for order in orders { meanings.merge(order.meanings) { $1 } }
    for name in PureOrder.variables { variableSorts[name] = [.integer] }
  }

  func script(keeping isKept: (String) -> Bool) -> String {
    (lines + named.filter { isKept($0.name) }.map { "(assert (! \($1) :named \($0)))" }).joined(separator: "\n") + "\n"
  }

  static func name(ofSize name: String) -> String { "size_" + plain(name) }

  private static func plain(_ name: String) -> String {
    name.unicodeScalars.map {
      $0.isASCII && ($0.properties.isAlphabetic || "0123456789_.".unicodeScalars.contains($0))
        ? "\($0)" : "$\($0.value)$"
    }.joined()
  }

  func call(_ name: String, _ arguments: [String]) -> String {
    arguments.isEmpty ? name : "(\(name) \(arguments.joined(separator: " ")))"
  }

  func list(_ names: [String], _ sorts: [Sort]) -> String {
    for (name, sort) in zip(names, sorts) { variableSorts[name, default: []].insert(sort) }
    return "(" + zip(names, sorts).map { "(\($0) \(text($1)))" }.joined() + ")"
  }

  func forAll(_ names: [String], _ sorts: [Sort], _ body: String, triggers: [String] = [], isWeighted: Bool = true)
    -> String
  {
    let triggers = triggers.filter { $0.hasPrefix("(") }.joined(separator: " ")
    let claim = triggers.isEmpty ? body : annotated(body, [":pattern (\(triggers))"], isWeighted: isWeighted)
    return names.isEmpty ? body : "(forall \(list(names, sorts)) \(claim))"
  }

  func annotated(_ body: String, _ triggers: [String], isWeighted: Bool = true) -> String {
    call("!", [body] + triggers + (isWeighted && style.weight > 1 ? [":weight \(style.weight)"] : []))
  }

  private func text(_ value: Int, _ sort: Sort = .integer) -> String {
    sort == .boolean ? "\(value != 0)" : value < 0 ? "(- \(value.magnitude))" : "\(value)"
  }

  func text(_ sort: Sort) -> String {
    if sort == .boolean { return "Bool" }
    if finite != nil || sort == .integer || sort.bounds != nil { return "Int" }
    if sorts[sort] == nil {
      sorts[sort] = "Sort\(sorts.count)"
      lines.append("(declare-sort \(sorts[sort]!) 0)")
    }
    return sorts[sort]!
  }

  func declare(_ name: String, _ operation: Term.Operator, _ arguments: [Sort], _ sort: Sort) {
    guard meanings[name] == nil else { return }
    let variables = arguments.enumerated().map { Term.make(.variable("a\($0)"), [], $1) }
    declare(name, variables, meaning: .make(operation, variables, sort))
  }

  func declare(_ name: String, _ variables: [Term], meaning: Term) {
    guard meanings.updateValue((variables, meaning), forKey: name) == nil else { return }
    let arguments = variables.map(\.sort)
    let sort = meaning.sort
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
  func define(_ variables: [Term], _ sort: Sort, _ body: String, as given: String? = nil) -> String {
    let signature = "\(list(variables.map(text), variables.map(\.sort))) \(text(sort))"
    let name = given ?? "d\(lines.count)"
    guard let finite else {
      // Z3 4.8 splits a macro into the cases of all its `ite` terms, which can take minutes. Wrapping the body in a
      // quantifier prevents this.
      lines.append("(define-fun \(name) \(signature) \(sort == .boolean ? "(exists ((unused Bool)) \(body))" : body))")
      return name
    }
    // The function becomes a table, since Z3 4.8 can take minutes to read nested macros, whatever its time limit.
    lines.append("(declare-fun \(name) (\(variables.map { text($0.sort) }.joined(separator: " "))) \(text(sort)))")
    for keys in finite.tuples(of: variables.map(\.sort)) {
      let values = zip(keys, variables).map { text($0, $1.sort) }
      let bindings = zip(variables, values).map { "(\(text($0)) \($1))" }.joined()
      lines.append("(assert (= \(call(name, values)) \(keys.isEmpty ? body : "(let (\(bindings)) \(body))")))")
    }
    return name
  }

  /// The free variables of a term that an enclosing binder binds. Other free variables are constants of the query.
  func parameters(of term: Term) -> [Term] {
    term.free.sorted { $0.number < $1.number }.filter { meanings[text($0)] == nil }
  }

  func text(_ term: Term) -> String {
    if let known = texts[term] { return known }
    var result = finite.flatMap { finiteText(term, $0) } ?? generalText(term)
    if result.utf8.count > 400, case let free = parameters(of: term) {
      result = call(define(free, term.sort, result), free.map(text))
    }
    texts[term] = result
    if case .bind = term.operation { binders[binders.count - 1].append(term) }
    return result
  }

  /// Returns a new variable name from this query's own counter. Z3's search is sensitive to names, and the name that a
  /// fresh variable is created with depends on everything that the process has done before.
  private func nextVariableName() -> String {
    variableCount += 1
    return "x\(variableCount)"
  }

  private func generalText(_ term: Term) -> String {
    func applied(_ name: String) -> String { call(name, term.parts.map(text)) }
    func unknown(_ name: String, _ arguments: [Sort] = []) -> String {
      declare(name, term.operation, arguments, term.sort)
      return applied(name)
    }

    switch term.operation {
    case .literal(let value): return text(value, term.sort)
    case .variable(let name): return term.isFreshVariable ? nextVariableName() : name
    case .size(let name): return unknown(Self.name(ofSize: name))
    case .function(let symbol): return unknown(Self.plain(symbol.name), symbol.arguments)
    case .not: return applied("not")
    case .and: return applied("and")
    case .choose: return applied("ite")

    case .equal, .atMost:
      return (style.hasThresholds ? thresholdText(term) : nil) ?? applied(term.operation == .equal ? "=" : "<=")

    case .add: return (style.usesOrders ? stepText(term) : nil) ?? applied("+")
    case .subtract: return applied("-")
    case .multiply: return applied("*")
    case .divide: return applied("div")

    case .mark(let sort):
      if !markedSorts.contains(sort) { markedSorts.append(sort) }
      return unknown("mark\(markedSorts.firstIndex(of: sort)!)", [sort])

    case .first: return unknown("first" + text(term.sort))
    case .index: return applied(index(of: term.parts[0].sort, in: term.sort))
    case .member: return unknown("member" + text(term.parts[1].sort), term.parts.map(\.sort))
    case .next, .previous, .between: return applied(ring(term.operation, term.parts[0].sort))
    case .bind(.exists): return (style.usesOrders ? disagreementText(term) : nil) ?? existential(term)

    case .bind(let binder):
      let splits = binder == .sum || binder == .count && style.splitsCounts
      return (splits ? split(term, binder).map(text) : nil) ?? lift(term, binder)
    }
  }

  // MARK: Given sizes

  func text(of symbol: Symbol, at keys: [Int]) -> String {
    call(Self.plain(symbol.name), zip(keys, symbol.arguments).map(text))
  }

  private func finiteText(_ term: Term, _ structure: Structure) -> String? {
    switch term.operation {
    case .size, .first: return text(structure[term])
    case .index: return text(term.parts[0])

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
      let (variable, body) = term.opened
      let free = parameters(of: term)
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
}
