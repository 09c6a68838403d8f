import TestSupport
import Testing

@testable import DistCheckAnySize

/// Generates random terms with nested binders. Each comes with a Swift closure that computes its value independently.
private struct Generator {
  typealias Values = [Term: Int]
  typealias Made = (term: Term, value: (Values) -> Int)

  static let size = Term.make(.size("nodes"), [], .integer)
  static let node = Sort.identity("Nodes", size: size)
  static let level = Sort.range(.number(0), size)
  static let rank = Symbol("rank", [node], level)
  static let knows = Symbol("knows", [node, level], .boolean)

  static func rank(_ node: Int, of nodes: Int) -> Int { (2 * node + 1) % (nodes + 1) }
  static func knows(_ node: Int, _ level: Int) -> Int { (node + level) % 3 == 1 ? 0 : 1 }

  var random: SplitMix64

  private mutating func below(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }

  private mutating func variable(_ sort: Sort, _ scope: [Term]) -> Made {
    let all = scope.filter { $0.sort == sort }
    let chosen = all[max(below(all.count), below(all.count))]
    guard sort == Self.node, case let turn = below(8), turn < 2 else { return (chosen, { $0[chosen]! }) }
    let step = turn == 0 ? 1 : -1
    return (
      .make(turn == 0 ? .next : .previous, [chosen], sort), { ($0[chosen]! + $0[Self.size]! + step) % $0[Self.size]! }
    )
  }

  private mutating func bound(_ binder: Term.Binder, _ scope: [Term], _ depth: Int) -> Made {
    let isLevel = binder == .least || binder == .greatest || below(2) == 0
    let variable = Term.variable(isLevel ? Self.level : Self.node)
    let body = binder == .sum ? number(scope + [variable], depth - 1) : formula(scope + [variable], depth - 1)
    func value(_ outer: Values) -> Int {
      let all = (0..<outer[Self.size]! + (isLevel ? 1 : 0)).map { body.value(outer.merging([variable: $0]) { $1 }) }
      return switch binder {
      case .exists: all.max()!
      case .least: all.firstIndex(of: 1) ?? 0
      case .greatest: all.lastIndex(of: 1) ?? 0
      default: all.reduce(0, +)
      }
    }
    return (.bind(binder, variable, body.term), value)
  }

  mutating func number(_ scope: [Term], _ depth: Int) -> Made {
    switch depth <= 0 ? below(3) : 3 + below(5) {
    case 0: return variable(Self.level, scope)
    case 1:
      let literal = below(5) - 1
      return (.number(literal), { _ in literal })
    case 2:
      let node = variable(Self.node, scope)
      if below(4) == 0 { return (.make(.index, [node.term], .range(.number(0), Self.size - .number(1))), node.value) }
      return (Self.rank([node.term]), { Self.rank(node.value($0), of: $0[Self.size]!) })
    case 3:
      let one = number(scope, depth - 1)
      let other = number(scope, 0)
      return (one.term - other.term, { one.value($0) - other.value($0) })
    case 4:
      let test = formula(scope, depth - 1)
      let one = number(scope, 0)
      let other = number(scope, 0)
      return (test.term.choose(one.term, else: other.term), { (test.value($0) == 1 ? one : other).value($0) })
    default: return bound([.count, .count, .sum, .sum, .least, .greatest][below(6)], scope, depth)
    }
  }

  mutating func formula(_ scope: [Term], _ depth: Int) -> Made {
    switch depth <= 0 ? below(4) : 2 + below(4) {
    case 0:
      let node = variable(Self.node, scope)
      let level = variable(Self.level, scope)
      return (Self.knows([node.term, level.term]), { Self.knows(node.value($0), level.value($0)) })
    case 1:
      let one = variable(Self.node, scope)
      let other = variable(Self.node, scope)
      return (one.term.equals(other.term), { one.value($0) == other.value($0) ? 1 : 0 })
    case let kind where kind < 4:
      let one = number(scope, 0)
      // Sometimes use a number that was computed outside the enclosing binders, like a value that a closure captures.
      let other = below(4) == 0 ? number(Array(scope.prefix(2)), 1) : number(scope, depth)
      return kind == 2
        ? (one.term.equals(other.term), { one.value($0) == other.value($0) ? 1 : 0 })
        : (one.term.isAtMost(other.term), { one.value($0) <= other.value($0) ? 1 : 0 })
    case 4:
      let one = formula(scope, depth - 1)
      let other = formula(scope, 0)
      return (!one.term & other.term, { (1 - one.value($0)) * other.value($0) })
    default: return bound(.exists, scope, depth)
    }
  }
}

@Suite(.timed) struct AnySizeLogicTests {
  private let free = [Term.variable(Generator.node), .variable(Generator.level)]

  private func formula(seed: Int) -> Generator.Made {
    var generator = Generator(random: SplitMix64(seed: seed))
    return generator.formula(free, 1 + seed % 3)
  }

  private func structure(nodes: Int) -> Structure {
    let structure = Structure(["nodes": nodes])
    for node in 0..<nodes {
      structure.functions[Generator.rank, default: [:]][[node]] = Generator.rank(node, of: nodes)
      for level in 0...nodes {
        structure.functions[Generator.knows, default: [:]][[node, level]] = Generator.knows(node, level)
      }
    }
    return structure
  }

  @Test func simplificationKeepsValues() {
    for seed in 0..<1500 * Scale.factor {
      let made = formula(seed: seed)
      for nodes in 1...3 {
        let structure = structure(nodes: nodes)
        let values = [free[0]: seed / 3 % nodes, free[1]: seed / 9 % (nodes + 1), Generator.size: nodes]
        structure.variables = values
        #expect(structure[made.term] == made.value(values), "seed \(seed), \(nodes) nodes")
      }
    }
  }

  /// Calls `body` for all values of the free variables, with two nodes.
  private func forEachAssignment(_ body: (Structure, Generator.Values) -> Void) {
    let structure = structure(nodes: 2)
    for pair in structure.tuples(of: free.map(\.sort)) {
      structure.variables = [free[0]: pair[0], free[1]: pair[1], Generator.size: 2]
      body(structure, structure.variables)
    }
  }

  @Test func theCasesOfAViolationAddUpToIt() {
    var splitsByPart = 0
    var splitsBySide = 0
    for seed in 0..<300 * Scale.factor {
      let made = (0..<3).map { formula(seed: 3 * seed + $0) }
      let both = made[0].term & made[1].term
      let isEquivalence = seed % 3 == 0
      let violation = Violation(
        formula: isEquivalence ? !both.equals(made[2].term) : both | made[2].term,
        branches: [Branch(condition: made[0].term, place: ("a.swift", 1))])
      let parts = violation.parts
      let sides = violation.sides ?? [violation]
      if parts.count > 1 { splitsByPart += 1 }
      if sides.count > 1 { splitsBySide += 1 }

      let unions = [parts, sides].map(violation.union)
      forEachAssignment { structure, values in
        let left = made[0].value(values) & made[1].value(values)
        let expected = isEquivalence ? left ^ made[2].value(values) : left | made[2].value(values)
        #expect(unions.allSatisfy { structure[$0] == expected }, "seed \(seed)")
        for side in sides where structure.holds(side.formula) {
          #expect(side.path.allSatisfy { $0.isTrue == (made[0].value(values) == 1) }, "seed \(seed)")
        }
      }
    }
    #expect(splitsByPart > 100 && splitsBySide > 100)
  }

  @Test func aMissingCaseIsNoticed() throws {
    let validation = QueryValidation(sizes: (1...3).map { ["nodes": $0] }) { false }
    let knows = Generator.knows(free)
    let violation = Violation(formula: .exists([free[0]], knows) | .exists([free[0]], !knows))

    try validation.validate(violation, splitInto: violation.parts)
    #expect(throws: Disagreement.self) { try validation.validate(violation, splitInto: violation.parts.dropLast()) }
  }

  @Test func aFormulaThatContradictsItselfIsFalse() {
    var random = SplitMix64(seed: 1)
    var found = 0
    for seed in 0..<500 * Scale.factor {
      var pool = [formula(seed: 3 * seed).term, Generator.knows(free)]
      for _ in 0..<6 {
        let both = pool.randomElement(using: &random)! & pool.randomElement(using: &random)!
        pool += [both, !both, .exists([free[0]], both)]
      }

      for term in pool where term != .no && term.contradictsItself {
        found += 1
        forEachAssignment { structure, _ in #expect(!structure.holds(term), "seed \(seed)") }
      }
    }
    #expect(found > 50)
  }

  @Test func aLinearEquationHasOnlyItsSolution() {
    var generator = Generator(random: SplitMix64(seed: 1))
    var solved = 0
    for _ in 0..<300 * Scale.factor {
      let numbers = (0..<4).map { _ in generator.number(free, 0).term }
      let equation = (numbers[0] - numbers[1]).equals(numbers[2] + numbers[3])
      guard let solution = LinearForm.solution(of: equation, for: free[1]) else { continue }

      solved += 1
      forEachAssignment { structure, values in
        #expect(structure.holds(equation) == (structure[solution] == values[free[1]]))
      }
    }
    #expect(solved > 50)
  }

  @Test func queriesThatSharePremisesAreIndependent() throws {
    let validation = QueryValidation(sizes: [["nodes": 2]]) { false }
    let builder = QueryBuilder()
    for seed in 0..<60 {
      let formulas = [formula(seed: seed % 6).term, formula(seed: 6 + seed).term]
      let query = builder.query(formulas[1], given: [formulas[0]], .init(hasThresholds: true))
      #expect(query.formulas == formulas)
      try validation.validate(query)
    }
  }

  @Test func aJoinSkipsNoSolution() {
    var skipped = 0
    for seed in 0..<1500 * Scale.factor {
      let made = formula(seed: seed)
      let structure = structure(nodes: 3)
      var tried: Set<[Int]> = []
      structure.forEachChoice(of: free[...], where: made.term) { tried.insert(free.map { structure[$0] }) }
      for pair in structure.tuples(of: free.map(\.sort)) where !tried.contains(pair) {
        skipped += 1
        #expect(made.value([free[0]: pair[0], free[1]: pair[1], Generator.size: 3]) == 0, "seed \(seed)")
      }
    }
    #expect(skipped > 500)
  }

  @Test func thresholdsAndNamedKeysKeepValues() throws {
    let validation = QueryValidation(sizes: (1...4).map { ["nodes": $0] }) { false }
    let limits = [.number(1), .number(2), .number(3), Generator.size, Generator.size - .number(1)]
    var random = SplitMix64(seed: 1)
    var axioms: Set<Axiom> = []
    for seed in 0..<Scale.size(small: 20, ci: 150 * Scale.factor) {
      let comparisons = [free[1], free[1] + .number(1), .number(0)].map { level in
        let count =
          Term.number(.random(in: 1...2, using: &random)) * .bind(.count, free[0], Generator.knows([free[0], level]))
        let limit = limits.randomElement(using: &random)!
        return [count.isAtMost(limit), limit.isAtMost(count), count.equals(limit)].randomElement(using: &random)!
      }
      let query = Query(
        comparisons.map { .exists([free[1]], $0) },
        .init(keepsSmallCounts: true, hasThresholds: true, enumerates: seed % 2 == 0, isDirected: seed % 4 == 1))
      try validation.validate(query)
      if query.encoding.counts.isEmpty { axioms.formUnion(query.encoding.axioms.keys) }
    }
    #expect(validation.incomplete.isEmpty)
    if !Scale.isSmall { #expect(axioms == [.pairs, .triples]) }
  }

  // Z3 keeps its options for the whole process, so this test gets its own process.
  @Test(.needs(.z3)) func ordersMixWithCountsAndSums() async {
    await #expect(processExitsWith: .success) { try AnySizeLogicTests().checkOrders() }
  }

  private func checkOrders() throws {
    let validation = QueryValidation(sizes: [["nodes": 2]]) { false }
    let solvers = try #require(Solvers(threads: 1) { false })
    let queries = (0..<100).map { Query([formula(seed: $0).term], Attempt.ordered[0].style) }
    let ordered = queries.filter { !$0.encoding.orders.isEmpty }
    try #require((20..<90).contains(ordered.count))

    for query in Scale.every(small: 2, of: ordered) {
      try validation.validate(query)
      // This throws if Z3 finds that the sorts do not match.
      _ = try solvers.ask(query.script, effort: 1)
    }
  }

  @Test func axiomsAreTrueAndTextsKeepValues() {
    let validation = QueryValidation(sizes: [["nodes": 1], ["nodes": 3]]) { false }
    var axioms: Set<Axiom> = []
    for seed in 0..<Scale.size(small: 75, ci: 1000 * Scale.factor) {
      let style = Encoding.Style(
        splitsCounts: seed % 4 > 0, keepsSmallCounts: seed % 5 > 2, hasThresholds: seed % 2 == 0,
        enumerates: seed % 11 < 3, isDirected: seed % 11 > 7, exposesKeys: seed % 11 > 8,
        extras: seed % 7 == 0 ? [.quorums, .smallCounts] : [])
      let query = Query([formula(seed: seed).term], style)
      #expect(throws: Never.self, "seed \(seed)") { try validation.validate(query) }
      axioms.formUnion(query.encoding.axioms.keys)
    }
    #expect(validation.incomplete.isEmpty)
    if !Scale.isSmall { #expect(axioms == Set(Axiom.allCases).subtracting([.comprehension, .orders, .agreement])) }
  }
}
