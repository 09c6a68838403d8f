import DistCheck
import DistCheckKernel
import TestSupport
import Testing

@testable import DistCheckSearch

/// Compares liveness checks with and without symmetry, under per-process fairness.
@Suite(.timed) struct QuotientTests {
  /// Three nodes that follow random rules to change phase and pass a token.
  struct Passing: Specification {
    enum Kind {}
    typealias Node = ID<Kind, 3>
    typealias Phase = Bounded<0, 2>

    struct State: BitwiseCopyable {
      var phase = Node.Map<Phase>(0)
      var holder: Node?
      /// The nodes that have reached phase 2 since the set was last full.
      var served = Node.Set()
      var mail = Network<2, Packet<Node, Bool>>(.unordered)
    }

    /// The guard and effect of a step that node `i` takes with another node `j`.
    struct Rule {
      var phases: (own: Phase, other: Phase?, next: Phase)
      var holds: Bool?
      var passes: Bool
      var sends: Bool
      var fairness: Fairness
    }

    var rules: [Rule] = []
    var receipt = Fairness.none
    var formula = 0

    var interchangeable: Interchangeable { Node.self }
    var initial: Initial<State> { State() }
    func mayStop(_ s: State) -> Bool { true }

    var actions: Actions<State> {
      for (number, rule) in rules.enumerated() {
        Action("rule \(number)", for: Node.self, Node.self, fairness: rule.fairness) { s, i, j in
          i != j && s.phase[i] == rule.phases.own && rule.phases.other.map { $0 == s.phase[j] } ?? true
            && rule.holds.map { $0 == (s.holder == i) } ?? true && !(rule.sends && !s.mail.isEmpty)
        } then: { s, i, j in
          s.phase[i] = rule.phases.next
          if rule.phases.next == 2 { s.served.insert(i) }
          if s.served.count == 3 { s.served = Node.Set() }
          if rule.passes { s.holder = j }
          if rule.sends { s.mail.send(true, from: i, to: j) }
        }
      }
      Action("receive", receiving: \.mail, fairness: receipt) { s, m in
        s.holder != m.to
      } then: { s, m in
        s.phase[m.to] = 0
      }
    }

    var properties: Properties<State> {
      let phase = Phase(formula % 3)
      switch formula / 3 {
      case 0: AlwaysEventually("temporal") { s in s.phase.contains(phase) }
      case 1: AlwaysEventually("temporal") { s in s.phase.count { $0 == phase } != 1 }
      case 2: AlwaysEventually("temporal") { s in s.holder.map { s.phase[$0] != phase } ?? true }
      case 3:
        LeadsTo("temporal") { s in
          !s.mail.isEmpty
        } then: { s in
          s.mail.isEmpty || !s.phase.contains(phase)
        }
      default: AlwaysEventually("temporal") { s in s.served.count != 1 + formula % 2 }
      }
    }
  }

  private func random(seed: Int) -> Passing {
    var generator = SplitMix64(seed: seed)
    func pick<Value>(_ values: [Value]) -> Value { values[Int.random(in: values.indices, using: &generator)] }
    var specification = Passing()
    specification.rules = (0..<pick([3, 4, 5])).map { number in
      let strength = pick([Fairness.weak, .weak, .strong])
      // The first three rules cycle a node through its phases.
      let next = Passing.Phase(number < 3 ? (number + 1) % 3 : pick([0, 1, 2]))
      return Passing.Rule(
        phases: (Passing.Phase(number % 3), pick([nil, nil, nil, nil, 0, 1]), next),
        holds: pick([nil, nil, nil, nil, false, number > 0]), passes: pick([true, false]),
        sends: pick([true, false, false, false]),
        fairness: pick([
          strength, strength.each, strength.each(0), strength.each(0), strength.each(0), strength.each(1),
        ]))
    }
    specification.receipt = pick([.weak.each, .strong.each])
    specification.formula = pick(Array(0..<30))
    return specification
  }

  @Test func agreesWithTheSearchOfAllStates() throws {
    var found = (holds: 0, cycles: 0, dependsOnEach: 0)
    for seed in 0..<Scale.size(16, nightly: 2_000) {
      // A plain `swift test` tries only as many seeds as it needs to see both outcomes.
      if Scale.isSmall && seed >= 4 && found.holds > 0 && found.cycles > 0 { break }
      var system = try random(seed: seed).lowered()
      var options = SearchOptions(threads: 1 + seed % 2, storage: seed % 3 == 0 ? .compact : .full)
      options.searchThresholds.leastShared = 1
      let plain = Checker(system, options: options).check().properties[0]
      var whole = system
      for index in whole.actions.indices where whole.actions[index].fairness.strength != nil {
        whole.actions[index].fairness.scope = .action
      }
      if Checker(whole, options: options).check().properties[0].verdict != plain.verdict { found.dependsOnEach += 1 }
      system.isSymmetric = true
      let orbits = Checker(system, options: options).check().properties[0]
      #expect(orbits.verdict == plain.verdict, "seed \(seed)")
      #expect(orbits.temporal?.needs == plain.temporal?.needs, "seed \(seed)")
      guard plain.verdict == .violated else {
        found.holds += 1
        continue
      }
      let token = try #require(orbits.trace?.token, "seed \(seed)")
      let check = try LassoCheck(
        Lasso(path: token.path, loop: try #require(token.loop)), of: system, FairnessConditions(system))
      #expect(check.isFair, "seed \(seed)")
      #expect(try Checker(system).replay(token).violated == ["temporal"], "seed \(seed)")
      if !check.lasso.stops { found.cycles += 1 }
    }
    #expect(found.holds > 0 && found.cycles > 0 && found.dependsOnEach >= Scale.size(0, nightly: 40), "\(found)")
  }

  /// The action parameters are numbers, so permuting the identities does not change them.
  struct Numbered: Specification {
    enum Kind {}
    typealias Node = ID<Kind, 2>
    struct State: BitwiseCopyable { var isOn = Node.Map<Bool>(false) }
    var interchangeable: Interchangeable { Node.self }
    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Switch", for: Bounded<0, 1>.self, fairness: .weak.each) { s, n in
        true
      } then: { s, n in
        s.isOn[Node(ordinal: n.value)].toggle()
      }
    }
    var properties: Properties<State> { AlwaysEventually("all are on") { s in s.isOn.allSatisfy { $0 } } }
  }

  @Test func instancesThatDoNotFollowTheirArgumentsAreRefused() throws {
    var system = try Numbered().lowered()
    system.isSymmetric = true
    let property = Checker(system).check().properties[0]
    #expect(property.verdict == .inconclusive)
    #expect(property.temporal?.obstacle?.hasPrefix("an action's fairness is not symmetric") == true)
  }

  /// Random walks report only real lassos. With so few states, they find a lasso whenever one exists.
  @Test func walksFindTheLassosOfTheSearch() throws {
    var found = (right: 0, missed: 0)
    for seed in 0..<Scale.size(10, nightly: 1_000) {
      // A plain `swift test` tries only as many seeds as it needs to find enough lassos.
      if Scale.isSmall && seed >= 3 && found.right > 2 * found.missed { break }
      let specification = random(seed: seed)
      let system = try specification.lowered()
      let isViolated = Checker(system, options: SearchOptions(threads: 1)).check().verdict == .violated
      let walked = try simulate(
        specification, SimulationOptions(seed: seed, depth: 30, walks: 32, threads: 1 + seed % 2))
      guard let token = walked.counterexample?.token else {
        if isViolated { found.missed += 1 }
        continue
      }
      #expect(isViolated, "seed \(seed)")
      let lasso = Lasso(path: token.path, loop: try #require(token.loop))
      #expect(try LassoCheck(lasso, of: system, FairnessConditions(system)).isFair, "seed \(seed)")
      #expect(try Checker(system).replay(token).violated == ["temporal"], "seed \(seed)")
      found.right += 1
    }
    #expect(found.right > 2 * found.missed, "\(found)")
  }
}
