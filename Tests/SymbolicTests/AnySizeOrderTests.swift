import TestSupport
import Testing

@testable import DistCheckAnySize

/// Makes random formulas about the logs of three nodes.
private struct LogFormulas {
  typealias Term = DistCheckAnySize.Term

  static let slots: Term = .make(.size("slots"), [], .integer)
  static let node: Sort = .identity("Nodes", size: .make(.size("nodes"), [], .integer))
  static let slot: Sort = .range(.number(1), slots)
  static let entry: Sort = .range(.number(0), .make(.size("terms"), [], .integer))
  static let entries: Symbol = Symbol("entries", [node, slot], entry)
  static let count: Symbol = Symbol("count", [node], .range(.number(0), slots))
  static let nodes: [Term] = (0..<3).map { _ in .variable(node) }
  static let indices: [Term] = (0..<2).map { _ in .variable(slot) }
  static let amounts: [Term] = [1, 2].map { .variable(.range(.number(0), .number($0))) }

  var random: SplitMix64

  static func agrees(_ one: Term, _ other: Term, upTo last: Term) throws -> Term {
    let logs = try [one, other].map { node in
      let table = try Table(.scalar(slot)) { .scalar(entries([node, try $0.term])) }
      return try SymbolicLog(.record(["count": .scalar(count([node])), "entries": .table(table)]))
    }
    return try logs[0].agrees(with: logs[1], upTo: last, .scalar(entry))
  }

  private mutating func pick(_ terms: [Term]) -> Term { terms.randomElement(using: &random)! }

  private mutating func index() -> Term {
    let plain = pick(Self.indices)
    return switch Int.random(in: 0..<40, using: &random) {
    case 0: plain + pick([Self.amounts[1], .number(2)])
    case 1..<12: pick([plain + .number(1), plain - .number(1), plain + Self.amounts[0]])
    case 12..<18: pick([.number(1), .number(2), Self.count([Self.nodes[0]])])
    default: plain
    }
  }

  mutating func formula() throws -> Term {
    let pair = Self.nodes.shuffled(using: &random)
    let key = pick(Self.indices)
    let agrees = try Self.agrees(pair[0], pair[1], upTo: index())
    let isOlder = Self.entries([pair[0], key]).isAtMost(Self.entries([pair[1], key]))
    let atom = pick([agrees, agrees, isOlder, index().isAtMost(index()), index().equals(index())])
    return atom.literal == nil ? pick([atom, !atom]) : try formula()
  }

  static func formulas(seed: Int) throws -> [Term] {
    var generator = LogFormulas(random: SplitMix64(seed: seed))
    return try (0..<7).map { _ in try generator.formula() }
  }
}

/// Tests the encoding of numbers as pure orders, and of `agrees` as a relation.
@Suite(.timed) struct AnySizeOrderTests {
  private static let attempt: Attempt = Attempt.ordered[0]

  @Test func ordersAndRelationsKeepValues() throws {
    let validation = QueryValidation(sizes: [["nodes": 2, "slots": 3, "terms": 1]]) { false }
    var withoutArithmetic = 0
    var withRelation = 0
    for seed in 0..<Scale.size(small: 30, ci: 60) {
      let query = Query(try LogFormulas.formulas(seed: seed), Self.attempt.style)
      try validation.validate(query)
      if query.script.contains("size_slots () Order") { withoutArithmetic += 1 }
      if query.encoding.axioms[.agreement] != nil { withRelation += 1 }
    }

    #expect(validation.incomplete.isEmpty)
    if Scale.isSmall {
      #expect(withoutArithmetic >= 10 && withRelation > 20)
    } else {
      #expect((40..<60).contains(withoutArithmetic) && withRelation > 50)
    }
  }

  @Test(arguments: ["(+ a b)", "(+ a 2)", "(- 1 a)", "(- 1)", "(* a 1)", "(div a 1)", "9", "(let ((c a)) (+ c c))"])
  func arithmeticKeepsItsIntegers(number: String) throws {
    let script = ["(declare-fun a () Int)", "(declare-fun b () Int)", "(<= a b \(number))"]
    let abstraction = OrderAbstraction(try SExpression.all(in: script.joined()))
    #expect(abstraction.orders.isEmpty && abstraction.texts == script)
  }

  @Test func aStrictComparisonIsANegatedComparison() throws {
    let abstraction = OrderAbstraction(try SExpression.all(in: "(exists ((a Int) (b Int)) (< a b))"))
    #expect(abstraction.texts == ["(exists ((a Order0) (b Order0)) (not (atMostOrder0 b a)))"])
  }

  // Z3 keeps its options for the whole process, so this test gets its own process.
  @Test(.needs(.z3)) func ordersRefuteOnlyWhatIntegersRefute() async {
    await #expect(processExitsWith: .success) { try AnySizeOrderTests.compareWithIntegers() }
  }

  private static func compareWithIntegers() throws {
    let solvers = try #require(Solvers(threads: 1) { false })
    let confirmation = try #require(CoreConfirmation { false })
    var contradictions = 0
    var refuted = 0
    var refutedByRelation = 0

    for seed in 0..<Scale.size(small: 20, ci: 60) {
      let formulas = try LogFormulas.formulas(seed: seed)
      let isContradiction = try solvers.ask(Query(formulas).script, effort: 2000).core != nil
      if isContradiction { contradictions += 1 }

      let query = Query(formulas, attempt.style)
      guard let core = try solvers.ask([query.script], attempt, seed: 0)[0].core else { continue }
      try #require(isContradiction, "seed \(seed)")
      try #require(try confirmation.confirm([query.reduced(to: core)], foundBy: attempt) == [true])
      refuted += 1
      if core.contains("agreement") { refutedByRelation += 1 }
    }
    if Scale.isSmall {
      try #require(refuted >= 5)
    } else {
      try #require((35..<60).contains(refuted) && refutedByRelation >= 5 && 10 * refuted >= 9 * contradictions)
    }
  }
}
