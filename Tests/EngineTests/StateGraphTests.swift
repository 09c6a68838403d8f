import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch
@testable import DistCheckStateSpace

/// Compares queries on whole state graphs with naive implementations.
@Suite(.timed) struct StateGraphTests {
  private func randomCase(seed: Int) -> (table: TableSystem, encoding: RandomEncoding, system: TransitionSystem) {
    var generator = SplitMix64(seed: 2_000_000 + seed)
    let encoding = RandomEncoding(
      count: Int.random(in: 1...50, using: &generator), fieldCount: 2, using: &generator)
    let counts = (0..<Int.random(in: 1...3, using: &generator)).map { _ in Int.random(in: 1...3, using: &generator) }
    var table = TableSystem.random(stateCount: encoding.words.count, instanceCounts: counts, using: &generator)
    table.broken = []
    table.brokenSteps = []
    table.goals = []
    table.mayStop = table.mayStop.map { _ in true }
    return (table, encoding, TransitionSystem(table, encoding))
  }

  /// Returns the states reachable from `state`, including itself. States outside the constraint are not expanded.
  private func reachable(from state: Int, _ table: TableSystem) -> Set<Int> {
    var found: Set = [state]
    var queue = [state]
    while let next = queue.popLast() {
      if table.isOutside[next] { continue }
      for case let successor? in table.actions.flatMap({ $0[next] }) where found.insert(successor).inserted {
        queue.append(successor)
      }
    }
    return found
  }

  @Test func whatStaysPossible() {
    var held = 0
    var violated = 0
    for seed in Scale.first(small: 60, ci: 100, of: 0..<600) {
      var (table, encoding, system) = randomCase(seed: seed)
      var generator = SplitMix64(seed: seed)
      let goals = Set((0..<table.stateCount).filter { _ in generator.chance(0.2) })
      system.properties = [
        PropertyTable(
          name: "possible", location: SourceLocation(file: "", line: 0),
          predicate: .possible { goals.contains(encoding.number(at: $0)) })
      ]
      let strict = Checker(system).check()
      system.checksLivenessWithinConstraint = true
      let result = Checker(system).check()
      guard result.stopReason != .constraint else { continue }
      // Finds the first state, in breadth-first order, that can neither reach a goal nor leave the constraint.
      let lengths = table.distances()
      let lost = lengths.filter { state, _ in
        reachable(from: state, table).allSatisfy { !goals.contains($0) && !table.isOutside[$0] }
      }
      #expect((result.verdict == .violated) == !lost.isEmpty, "seed \(seed)")
      #expect(result.properties[0].trace?.steps.count == lost.values.min(), "seed \(seed)")
      let isInDoubt = lengths.keys.contains {
        !table.isOutside[$0] && reachable(from: $0, table).allSatisfy { !goals.contains($0) }
      }
      #expect(
        strict.properties[0].verdict == (!lost.isEmpty ? .violated : isInDoubt ? .inconclusive : .holds), "seed \(seed)"
      )
      if lost.isEmpty { held += 1 } else { violated += 1 }
      table.goals = []
    }
    #expect(held > Scale.share(of: 100) && violated > Scale.share(of: 100), "\(held), \(violated)")
  }

  /// Compares the least and greatest cost of reaching a goal with naive relaxation, iterated once per state.
  @Test func costs() throws {
    var bounded = 0
    var unbounded = 0
    var unreachable = 0

    for seed in Scale.first(100, of: 0..<600) {
      let (table, encoding, system) = randomCase(seed: 10_000 + seed)
      var generator = SplitMix64(seed: seed)
      let isGoal = (0..<table.stateCount).map { _ in generator.chance(0.15) }
      let graph = try StateGraph(system)
      let weights = graph.edges.map { _ in generator.chance(0.4) ? Int.random(in: 1...3, using: &generator) : 0 }
      let goals = graph.holding { isGoal[encoding.number(at: $0)] }
      let cost = graph.cost(until: goals, weights: weights)

      let reaches = graph.reaching(goals)
      var least = [Int?](repeating: nil, count: graph.count)
      var greatest = [Int?](repeating: nil, count: graph.count)
      for node in graph.initial {
        least[node] = 0
        greatest[node] = 0
      }

      var isGrowing = false
      for round in 0...graph.count {
        isGrowing = false
        for node in 0..<graph.count where !goals[node] {
          for index in graph.starts[node]..<graph.starts[node + 1] {
            let target = Int(graph.edges[index].target)
            guard reaches[target], let low = least[node], let high = greatest[node] else { continue }
            least[target] = min(least[target] ?? .max, low + weights[index])
            if high + weights[index] > greatest[target] ?? -1 {
              greatest[target] = high + weights[index]
              isGrowing = true
            }
          }
        }
        if !isGrowing || round == graph.count { break }
      }

      let ends = goals.indices.filter { goals[$0] }
      #expect(cost?.least == ends.compactMap { least[$0] }.min(), "seed \(seed)")
      guard let cost else { unreachable += 1; continue }
      #expect(cost.greatest == (isGrowing ? nil : ends.compactMap { greatest[$0] }.max()), "seed \(seed)")
      if isGrowing { unbounded += 1 } else { bounded += 1 }
    }

    #expect(
      bounded > Scale.share(of: 50) && unbounded > Scale.share(of: 50) && unreachable > Scale.share(of: 20),
      "\(bounded), \(unbounded), \(unreachable)")
  }

  /// Compares valences (the sets of reachable outcomes) and postponable steps with a separate search from each state.
  @Test func outcomes() throws {
    var open = 0
    for seed in Scale.first(50, of: 0..<300) {
      var (table, encoding, system) = randomCase(seed: 20_000 + seed)
      if seed % 3 > 0 {
        table.isOutside = table.isOutside.map { _ in false }
        system = TransitionSystem(table, encoding)
      }

      var generator = SplitMix64(seed: seed)
      let goals = (0..<2).map { _ in Set((0..<table.stateCount).filter { _ in generator.chance(0.06) }) }
      system.properties = goals.enumerated().map { number, states in
        PropertyTable(
          name: "\(number)", location: SourceLocation(file: "", line: 0),
          predicate: .sometimes { states.contains(encoding.number(at: $0)) })
      }

      let found = try Checker(system).outcomes(of: []) { false }
      let states = table.distances().keys.filter { !table.isOutside[$0] }
      func valence(_ state: Int) -> [String] {
        let reachable = reachable(from: state, table)
        // Nothing is known about the states beyond the constraint.
        if reachable.contains(where: { table.isOutside[$0] }) { return goals.indices.map { "\($0)" } }
        return goals.indices.filter { !goals[$0].isDisjoint(with: reachable) }.map { "\($0)" }
      }
      let valences = Dictionary(grouping: states, by: valence).mapValues(\.count)
      #expect(
        Dictionary(uniqueKeysWithValues: found.valences.map { ($0.goals, $0.states) }) == valences, "seed \(seed)")

      guard let postponable = found.postponable else { continue }
      open += 1
      var pairs = 0
      var kept = 0
      for state in states where valence(state).count > 1 {
        for (action, rows) in table.actions.enumerated() {
          for ordinal in rows[state].indices where rows[state][ordinal] != nil {
            pairs += 1
            var without = table
            for other in 0..<table.stateCount { without.actions[action][other][ordinal] = nil }
            let isKept = reachable(from: state, without).contains { other in
              !table.isOutside[other] && (rows[other][ordinal].map { valence($0).count > 1 } ?? false)
            }
            if isKept { kept += 1 }
          }
        }
      }

      #expect(postponable == (pairs, kept), "seed \(seed)")
    }

    #expect(open > Scale.share(of: 20), "\(open)")
  }
}

extension TableSystem {
  /// The number of states on a shortest path to each reachable state, including states outside the constraint.
  fileprivate func distances() -> [Int: Int] {
    var distances: [Int: Int] = [:]
    var level = Set(initial)
    var depth = 1
    while !level.isEmpty {
      for state in level { distances[state] = depth }
      depth += 1
      level = Set(level.filter { !isOutside[$0] }.flatMap { state in actions.flatMap { $0[state] }.compactMap { $0 } })
        .subtracting(distances.keys)
    }
    return distances
  }
}
