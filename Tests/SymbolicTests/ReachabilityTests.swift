import DistCheckKernel
import TestSupport
import Testing

@testable import DistCheckFormulas
@testable import DistCheckProver

/// Compares IC3 and lemma inference with a naive search, on random systems of three counters.
@Suite(.timed, .needs(.z3)) struct ReachabilityTests {
  /// A rule that adds a number to one counter, modulo 4, if the tested counter has a given value.
  private struct Rule {
    var tested: Int
    var value: UInt64
    var changed: Int
    var amount: UInt64

    func apply(to state: [UInt64]) -> [UInt64]? {
      guard state[tested] == value else { return nil }
      var next = state
      next[changed] = (state[changed] + amount) % 4
      return next
    }
  }

  private struct System {
    var rules: [Rule]
    var initial: [[UInt64]]
    var bad: [UInt64]
    let terms = Terms()

    static var layout: Layout {
      let counter = Layout(typeName: "Counter", size: 1, stride: 1, kind: .ordinal((0..<4).map { .integer($0) }))
      let fields = ["a", "b", "c"].enumerated().map { Layout.Field(name: $1, offset: $0, layout: counter) }
      return Layout(typeName: "State", size: 3, stride: 3, kind: .record(fields))
    }

    init(seed: Int) {
      var random = SplitMix64(seed: seed)
      func number(_ limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }
      func state() -> [UInt64] { (0..<3).map { _ in UInt64(number(4)) } }
      rules = (0..<5 + number(6)).map { _ in
        Rule(tested: number(3), value: UInt64(number(4)), changed: number(3), amount: UInt64(1 + number(3)))
      }
      initial = (0...seed % 3).map { _ in state() }
      bad = state()
      while initial.contains(bad) { bad = state() }
    }

    func successors(of state: [UInt64]) -> [[UInt64]] { rules.compactMap { $0.apply(to: state) } }

    var reachable: [[UInt64]] {
      var found = initial
      var index = 0
      while index < found.count {
        for next in successors(of: found[index]) where !found.contains(next) { found.append(next) }
        index += 1
      }
      return found
    }

    func formulas() throws -> (relation: TransitionRelation, goal: Induction.Claim) {
      let state = StateVariables(Self.layout, named: "s", like: [0], terms)
      let next = StateVariables(Self.layout, named: "next", like: [0], terms)
      let steps = rules.map { rule in
        var bytes = state.bytes
        bytes[rule.changed] = terms.and(
          terms.add(bytes[rule.changed], terms.constant(rule.amount, 8)), terms.constant(3, 8))
        return terms.and(terms.equal(state.bytes[rule.tested], terms.constant(rule.value, 8)), next.isMeant(by: bytes))
      }
      let solver = try #require(IncrementalSolver(terms, axioms: terms.any(steps)) { false })
      let isGood = { (state: StateVariables) in terms.not(state.isMeant(by: bad.map { terms.constant($0, 8) })) }
      return (
        TransitionRelation(
          terms: terms, state: state, next: next, solver: solver, isStopped: { false }, progress: { _ in }),
        Induction.Claim(number: 0, value: isGood(state), next: isGood(next))
      )
    }

    /// Checks the invariant by trying all 64 states.
    func isInductiveAndSafe(_ invariant: Term) -> Bool {
      var evaluation = Evaluation(of: [invariant], terms)
      let states = combinations([4, 4, 4]).map { $0.map { UInt64($0) } }.filter { state in
        evaluation.run(state)
        return evaluation[invariant] == 1 && state != bad
      }
      return (initial + states.flatMap(successors)).allSatisfy(states.contains)
    }
  }

  @Test func framesDecideAsASearchDoes() throws {
    var counts = (safe: 0, unsafe: 0)
    for seed in Scale.first(small: 8, ci: 20, of: 0..<400) {
      let system = System(seed: seed)
      let (relation, goal) = try system.formulas()
      switch Reachability(relation, initial: system.initial, goal: goal).run() {
      case .invariant(let value, _, _):
        counts.safe += 1
        #expect(system.isInductiveAndSafe(value), "seed \(seed)")
      case .run(let states):
        counts.unsafe += 1
        #expect(system.initial.contains(states[0]), "seed \(seed)")
        let steps = zip(states, states.dropFirst() + [system.bad])
        #expect(steps.allSatisfy { system.successors(of: $0).contains($1) }, "seed \(seed)")
      case .stopped: Issue.record("seed \(seed)")
      }
    }
    let threshold = Scale.size(small: 0, ci: 2)
    #expect(counts.safe > threshold && counts.unsafe > threshold)
  }

  @Test func lemmasAreInductiveAndCanBeReadBack() throws {
    var found = 0
    for seed in Scale.first(12, of: 0..<240) {
      let system = System(seed: seed)
      guard !system.reachable.contains(system.bad) else { continue }
      let (relation, goal) = try system.formulas()
      let phrases = Phrases(System.layout, SourceText(source: "", sizes: [:]), system.terms)
      let inference = Inference(relation, phrases, Samples(system.reachable, system.terms), goals: [goal])
      guard case .found(let lemmas) = inference.run(from: []) else { continue }
      found += lemmas.count
      #expect(system.isInductiveAndSafe(system.terms.all(lemmas.map(\.value))), "seed \(seed)")
      for lemma in lemmas { #expect(Lemma(lemma.text, Vocabulary(phrases), relation)?.text == lemma.text) }
    }
    #expect(found > 2)
  }
}
