// Constructors that simplify terms as they build them.
extension Term {
  static prefix func ! (term: Term) -> Term {
    term.literal.map { truth($0 == 0) } ?? (term.operation == .not ? term.parts[0] : make(.not, [term], .boolean))
  }

  static func & (left: Term, right: Term) -> Term {
    if left == no || right == yes || left == right { return left }
    if right == no || left == yes { return right }
    return left == !right ? no : make(.and, [left, right], .boolean)
  }

  static func | (left: Term, right: Term) -> Term { !(!left & !right) }
  static func all(_ terms: [Term]) -> Term { terms.reduce(yes, &) }
  static func any(_ terms: [Term]) -> Term { terms.reduce(no, |) }

  func choose(_ one: Term, else other: Term) -> Term {
    if self == .yes || one == other { return one }
    if self == .no { return other }
    if one == .yes || one == .no { return one == .yes ? self | other : !self & other }
    if other == .yes || other == .no { return other == .yes ? !self | one : self & one }
    // Simplify `(a && b) ? x : (a && c)`, which early returns produce, to `a && (b ? x : c)`. If `a` stayed inside the
    // condition, the solver would have to consider it both positively and negatively.
    if operation == .and, other.operation == .and, parts[0] == other.parts[0] {
      return parts[0] & parts[1].choose(one, else: other.parts[1])
    }
    return .make(.choose, [self, one, other], one.sort == other.sort ? one.sort : .integer)
  }

  static func lesser(_ one: Term, _ other: Term) -> Term { one.isAtMost(other).choose(one, else: other) }
  static func greater(_ one: Term, _ other: Term) -> Term { one.isAtMost(other).choose(other, else: one) }

  /// The number 1 where the formula is true, and 0 elsewhere.
  var indicator: Term { choose(.number(1), else: .number(0)) }

  /// A lower and an upper bound on this numeric term, which depend only on the size parameters. Nil if none are known.
  var interval: (lower: Term, upper: Term)? {
    var known: [Term: (lower: Term, upper: Term)] = [:]
    func visit(_ term: Term) -> (lower: Term, upper: Term)? {
      if known[term] == nil {
        known[term] = term.interval(by: visit).flatMap { $0.lower.atoms + $0.upper.atoms < 2000 ? $0 : nil }
      }
      return known[term]
    }
    return visit(self)
  }

  /// The number of nodes in the term as a tree. It is used to limit the size of bounds, which would grow exponentially
  /// for nested products.
  private var atoms: Int { parts.reduce(1) { $0 + $1.atoms } }

  private func interval(by interval: (Term) -> (lower: Term, upper: Term)?) -> (lower: Term, upper: Term)? {
    if let bounds = sort.bounds { return bounds }
    switch operation {
    case .literal, .size: return (self, self)
    case .bind(.least), .bind(.greatest): return parts[0].sort.bounds
    case .bind(.count): return parts[0].sort.size.map { (.number(0), $0) }
    case .add, .subtract, .choose:
      guard let one = interval(parts[parts.count - 2]), let other = interval(parts[parts.count - 1]) else { return nil }
      if operation == .add { return (one.lower + other.lower, one.upper + other.upper) }
      if operation == .subtract { return (one.lower - other.upper, one.upper - other.lower) }
      return (
        Term.lesser(one.lower, other.lower).shortened(isUpperBound: false),
        Term.greater(one.upper, other.upper).shortened(isUpperBound: true)
      )
    case .multiply, .divide:
      guard let one = interval(parts[0]), let other = interval(parts[1]) else { return nil }
      let corners = [one.lower, one.upper].flatMap { left in
        [other.lower, other.upper].map { Term.arithmetic(operation, left, $0) }
      }
      return (corners.reduce(corners[0], Term.lesser), corners.reduce(corners[0], Term.greater))
    default: return nil
    }
  }

  /// Simplifies a long bound. The result may be looser than this bound, but is never tighter.
  ///
  /// Each branch in the code doubles the length of a bound, but most alternatives differ only by a literal, as `n` and
  /// `n + 1` do. Only the widest of those is kept.
  private func shortened(isUpperBound: Bool) -> Term {
    guard atoms > 50 else { return self }

    var widest: [(base: Term, offset: Int)] = []
    func collect(_ term: Term, plus offset: Int) {
      func small(_ part: Term) -> Int? { part.literal.flatMap { $0.magnitude < 1 << 20 ? $0 : nil } }

      if term.operation == .choose {
        for alternative in term.parts.dropFirst() { collect(alternative, plus: offset) }
      } else if term.operation == .add || term.operation == .subtract, let amount = small(term.parts[1]) {
        collect(term.parts[0], plus: term.operation == .add ? offset + amount : offset - amount)
      } else if let value = small(term), value != 0 {
        collect(.number(0), plus: offset + value)
      } else if let index = widest.firstIndex(where: { $0.base == term }) {
        widest[index].offset = isUpperBound ? max(widest[index].offset, offset) : min(widest[index].offset, offset)
      } else {
        widest.append((term, offset))
      }
    }
    collect(self, plus: 0)

    let bounds = widest.map { $0.base + .number($0.offset) }
    return bounds.dropFirst().reduce(bounds[0], isUpperBound ? Term.greater : Term.lesser)
  }

  /// Conditionals stay at the top of the term, where `sum` looks for them.
  func scaled(by factor: Term) -> Term {
    operation == .choose && parts[2].literal == 0
      ? parts[0].choose(parts[1].scaled(by: factor), else: parts[2]) : self * factor
  }

  private var isChoiceOfLiteral: Bool { operation == .choose && parts.contains { $0.literal != nil } }

  func equals(_ other: Term) -> Term {
    if self == other { return .yes }
    if literal != nil { return other.literal != nil ? .no : other.equals(self) }
    if other.literal != nil {
      if sort == .boolean { return other == .yes ? self : !self }
      if isChoiceOfLiteral { return parts[0].choose(parts[1].equals(other), else: parts[2].equals(other)) }
      if operation == .bind(.count) { return isAtMost(other) & other.isAtMost(self) }
    }
    return .make(.equal, [self, other], .boolean)
  }

  func isAtMost(_ other: Term) -> Term {
    if self == other { return .yes }
    if let literal, let limit = other.literal { return .truth(literal <= limit) }
    if let plain = isAtMost(other, namingUpTo: 1) { return plain }
    if other.literal != nil, isChoiceOfLiteral {
      return parts[0].choose(parts[1].isAtMost(other), else: parts[2].isAtMost(other))
    }
    if literal != nil, other.isChoiceOfLiteral {
      return other.parts[0].choose(isAtMost(other.parts[1]), else: isAtMost(other.parts[2]))
    }
    return .make(.atMost, [self, other], .boolean)
  }

  /// Rewrites the comparison of a count with a small literal as a formula with one quantified variable per element.
  private func isAtMost(_ other: Term, namingUpTo most: Int) -> Term? {
    if let literal, literal <= most, other.operation == .bind(.count) { return other.hasElements(literal) }
    if let limit = other.literal, limit < most, operation == .bind(.count) { return !hasElements(limit + 1) }
    return nil
  }

  /// The formula with "there are at least two" and "there are at least three" written as quantifiers. These are faster
  /// than counts, but the pigeonhole principle does not apply to them.
  var namingElements: Term {
    func plain(_ term: Term) -> Term? {
      term.operation == .atMost ? term.parts[0].isAtMost(term.parts[1], namingUpTo: 3) : nil
    }
    return rewritten { $0.hasCounts ? plain($0)?.namingElements : $0 }
  }

  /// A formula without arithmetic which says that this count is at least `count`.
  private func hasElements(_ count: Int, besides others: [Term] = []) -> Term {
    guard count > 0 else { return .yes }
    let (element, body) = opened
    return .exists(
      [element], body & !.any(others.map(element.equals)) & hasElements(count - 1, besides: others + [element]))
  }

  static func + (left: Term, right: Term) -> Term { arithmetic(.add, left, right) }
  static func - (left: Term, right: Term) -> Term { arithmetic(.subtract, left, right) }
  static func * (left: Term, right: Term) -> Term { arithmetic(.multiply, left, right) }

  static func arithmetic(_ operation: Operator, _ left: Term, _ right: Term) -> Term {
    if let one = left.literal, let other = right.literal, let result = Int(exactly: operation.apply(one, other)) {
      return number(result)
    }
    if right.literal == 0, operation == .add || operation == .subtract { return left }
    if operation == .add, left.literal == 0 { return right }
    if operation == .multiply, left.literal == 1 || right.literal == 1 { return left.literal == 1 ? right : left }
    if operation == .add, left.operation == .subtract, left.parts[1] == right { return left.parts[0] }
    if operation == .subtract, left.operation == .add, left.parts[1] == right { return left.parts[0] }
    return make(operation, [left, right], .integer)
  }

  /// The variable to expand into its individual values, if any. Enum cases come first, so that each case keeps only the
  /// variables of its payload.
  private static func splitting(_ variables: [Term], in body: Term) -> Term? {
    let few = variables.filter { $0.sort.literals != nil && body.free.contains($0) }
    // Expand fewer values if there are several variables or if the body has counts. Otherwise the number of value
    // combinations, or of pairs of counts, would explode.
    let most = variables.count == 1 && !body.hasCounts ? 8 : 3
    return few.first { if case .range = $0.sort { false } else { true } }
      ?? (few.reduce(1) { min(99, $0 * $1.sort.literals!.count) } <= most ? few.first : nil)
  }

  static func exists(_ variables: [Term], _ body: Term) -> Term {
    if let split = splitting(variables, in: body) {
      return any(split.sort.literals!.map { exists(variables, body.substituting([split], by: [$0])) })
    }
    return variables.reversed().reduce(body) { bind(.exists, $1, $0) }
  }

  static func bind(_ binder: Binder, _ variable: Term, _ body: Term) -> Term {
    if binder == .sum { return sum(variable, where: yes, of: body) }

    if binder == .exists {
      guard body.free.contains(variable) else { return body }
      if let value = body.onlyValue(of: variable) {
        return (value.isVariable && value.sort == variable.sort ? yes : variable.sort.contains(value))
          & body.substituting([variable], by: [value])
      }
      // Swap the quantifiers in "there are y and x with y = f(x)", so that y can be eliminated. The solver is bad at
      // guessing numbers.
      if let nested = body.conjuncts.first(where: { $0.determines(variable) }) {
        let (inner, rest) = nested.opened
        return bind(.exists, inner, bind(.exists, variable, rest & all(body.conjuncts.filter { $0 != nested })))
      }
    }

    if binder == .count, let all = variable.sort.literals {
      return all.map { body.substituting([variable], by: [$0]).indicator }.reduce(number(0), +)
    }
    if binder == .count, !body.free.contains(variable), let size = variable.sort.size {
      return body.choose(size, else: number(0))
    }

    if binder == .set, body.operation == .member, body.parts[0] == variable, body.parts[1].sort == .set(variable.sort),
      !body.parts[1].free.contains(variable)
    {
      return body.parts[1]
    }

    return closing(binder, variable, body)
  }

  static func sum(_ variables: [Term], where test: Term, of term: Term) -> Term {
    let whole = test.choose(term, else: number(0))
    // Z3 knows little about sums, so a short sum is always expanded.
    let isShort = variables.reduce(1) { min(99, $0 * ($1.sort.literals?.count ?? 1)) } <= 64
    guard let split = splitting(variables, in: whole) ?? variables.first(where: { isShort && $0.sort.literals != nil })
    else {
      return variables.reversed().reduce(whole) { bind(.sum, $1, $0) }
    }
    return split.sort.literals!.map {
      sum(variables.filter { $0 != split }, where: yes, of: whole.substituting([split], by: [$0]))
    }.reduce(number(0), +)
  }

  private static func sum(_ variable: Term, where test: Term, of term: Term) -> Term {
    let zero = number(0)
    let whole = test.choose(term, else: number(0))
    if whole == zero { return zero }
    if term.operation == .choose, term.parts[2] == zero {
      return sum(variable, where: test & term.parts[0], of: term.parts[1])
    }
    if term.operation == .add || term.operation == .subtract {
      return term.with(term.parts.map { sum(variable, where: test, of: $0) })
    }
    if let value = test.onlyValue(of: variable) {
      return (variable.sort.contains(value) & test).choose(term, else: zero).substituting([variable], by: [value])
    }
    if !term.free.contains(variable), variable.sort.size != nil { return term * bind(.count, variable, test) }
    // Move conditions that do not mention the variable out of the sum, where they may determine the variable of an
    // enclosing sum.
    var seen: Set<Term> = []
    let tests = test.conjuncts.filter { seen.insert($0).inserted }
    let own = tests.filter { $0.free.contains(variable) }
    let others = tests.filter { !$0.free.contains(variable) }
    return all(others).choose(closing(.sum, variable, all(own).choose(term, else: zero)), else: zero)
  }

  static func closing(_ binder: Binder, _ variable: Term, _ body: Term) -> Term {
    // Name the bound variable after the height of the body, so that alpha-equivalent formulas are equal (Axelsson and
    // Claessen 2013).
    let bound = make(.variable("b\(body.height)"), [], variable.sort)
    return make(
      .bind(binder), [bound, body.renaming(variable, to: bound)],
      binder == .exists ? .boolean : binder == .set ? .set(variable.sort) : .integer)
  }

  var conjuncts: [Term] { operation == .and ? parts.flatMap(\.conjuncts) : [self] }

  private func onlyValue(of variable: Term) -> Term? { conjuncts.lazy.compactMap { $0.solved(for: variable) }.first }

  /// Whether the formula is existential, with an equation for a variable among its conjuncts.
  private func determines(_ variable: Term) -> Bool {
    operation == .bind(.exists) && free.contains(variable)
      && parts[1].conjuncts.contains { $0.solved(for: variable) != nil || $0.determines(variable) }
  }

  func solved(for variable: Term) -> Term? {
    operation == .equal && parts.contains(variable) ? parts.first { !$0.free.contains(variable) } : nil
  }

  func with(_ new: [Term]) -> Term {
    guard new != parts else { return self }
    return switch operation {
    case .not: !new[0]
    case .and: new[0] & new[1]
    case .choose: new[0].choose(new[1], else: new[2])
    case .equal: new[0].equals(new[1])
    case .atMost: new[0].isAtMost(new[1])
    case .add, .subtract, .multiply, .divide: .arithmetic(operation, new[0], new[1])
    default: .make(operation, new, sort)
    }
  }
}

extension Term.Operator {
  func apply(_ left: Int, _ right: Int) -> Int128 {
    let left = Int128(left)
    let right = Int128(right)
    return switch self {
    case .add: left + right
    case .subtract: left - right
    case .multiply: left * right
    default: (left < 0 ? left - right + 1 : left) / right
    }
  }
}
