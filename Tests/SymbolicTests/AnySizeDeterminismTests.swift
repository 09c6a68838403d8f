import TestSupport
import Testing

@testable import DistCheckAnySize

/// A proof for all sizes must make the same SMT queries, and get the same answers, in every run.
@Suite(.timed) struct AnySizeDeterminismTests {
  private typealias Term = DistCheckAnySize.Term
  private typealias Machine = DistCheckAnySize.Machine

  private static let node: Sort = .identity("Nodes", size: .make(.size("nodes"), [], .integer))

  /// Every node is linked to some node.
  private static func linked() -> Term {
    let link = Symbol("link", [node, node], .boolean)
    let from = Term.variable(node)
    let to = Term.variable(node)
    return !Term.exists([from], !Term.exists([to], link([from, to])))
  }

  @Test func theTextOfAQueryDoesNotDependOnEarlierWork() {
    let premise = Self.linked()
    let goal = !Self.linked()
    let style = Attempt.forSteps[0].style
    let first = QueryBuilder().query(goal, given: [premise], style).script

    let used = QueryBuilder()
    _ = used.query(premise, given: [goal], style)
    #expect(used.query(goal, given: [premise], style).script == first)
  }

  @Test func aCachedVariableIsNotCaptured() {
    let cache = EncodingCache()
    let binder = !Self.linked()
    let first = cache.opened(binder)
    #expect(cache.opened(binder).variable == first.variable)
    #expect(cache.opened(binder, beside: [first.body]).variable != first.variable)
  }

  @Test func memoryIsMergedInTheOrderOfItsAddresses() throws {
    func memory() -> [Int: Machine.Cell] {
      Dictionary(uniqueKeysWithValues: (0..<20).map { ($0, Machine.Cell(.scalar(.number($0)))) })
    }

    var order: [Int] = []
    _ = try Machine.merge(memory(), memory()) { value, _ in
      order.append(try value.term.literal!)
      return value
    }
    #expect(order == Array(0..<20))
  }

  // Z3 keeps its options for the whole process, so each of the following tests gets its own process.

  @Test(.needs(.z3)) func aDepthAppliesToItsOwnQuery() async {
    await #expect(processExitsWith: .success) { try AnySizeDeterminismTests.alternateDepths() }
  }

  private static func alternateDepths() throws {
    // Z3 needs a chain of six quantifier instantiations to find the contradiction.
    let chain = """
      (declare-sort S 0)(declare-fun a () S)(declare-fun f (S) S)(declare-fun p (S Int) Bool)
      (assert (forall ((x S) (n Int)) (! (=> (p x n) (and (< n 5) (p (f x) (+ n 1)))) :pattern ((p x n)))))
      (assert (! (p a 0) :named start))
      """
    let solvers = try #require(Solvers { false })
    for depth in [2, 10, 2, 10] {
      let answers = try solvers.ask([chain], .directed(.all, effort: 100, depth: depth), seed: 0)
      try #require((answers[0].core != nil) == (depth == 10))
    }
  }

  @Test(.needs(.z3)) func theWorkDoesNotDependOnTheNumberOfThreads() async {
    await #expect(processExitsWith: .success) { try AnySizeDeterminismTests.varyThreads() }
  }

  private static func varyThreads() throws {
    let pigeons = (0..<7).map { "p\($0)" }
    let declarations = pigeons.map { "(declare-fun \($0) () Int)(assert (<= 1 \($0) 6))" }.joined()
    let script = declarations + "(assert (! (distinct \(pigeons.joined(separator: " "))) :named apart))"
    let scripts = Array(repeating: script, count: Scale.size(small: 3, ci: 6))

    let work = try [1, 3].map { threads in
      let solvers = try #require(Solvers(threads: threads) { false })
      _ = try solvers.ask(scripts, .directed(.all, effort: 1000, depth: 2), seed: 0)
      return solvers.work
    }
    try #require(work[0] > 0 && work[0] == work[1])
  }
}
