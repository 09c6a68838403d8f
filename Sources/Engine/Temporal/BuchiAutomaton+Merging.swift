extension BuchiAutomaton {
  /// Merges states whose transitions are the same, treating merged targets as equal.
  ///
  /// This is partition refinement, starting from a single class. It is cheap enough for automata that are too large for
  /// simulation.
  mutating func mergeEqual() {
    var classes = [Int](repeating: 0, count: states.count)
    var count = min(states.count, 1)
    while true {
      var numbers: [Signature: Int] = [:]
      classes = states.indices.map { state in
        let edges = states[state].map { $0.leading(to: classes[$0.target]) }
        let signature = Signature(own: classes[state], edges: Set(edges))
        let number = numbers[signature] ?? numbers.count
        numbers[signature] = number
        return number
      }
      if numbers.count == count { break }
      count = numbers.count
    }
    redirect(classes.map { classes.firstIndex(of: $0)! })
  }

  private struct Signature: Hashable {
    var own: Int
    var edges: Set<Transition>
  }

  /// Merges states that simulate each other, and drops entries that other entries make redundant.
  mutating func mergeSimilar(_ simulation: SimulationRelation) {
    redirect(
      states.indices.map { state in
        states.indices.first { simulation.isAbove($0, state) && simulation.isAbove(state, $0) }!
      })
    var index = 0
    while index < entries.count {
      let entry = entries[index]
      let isSuperfluous = entries.indices.contains { other in
        other != index && entry.cube.implies(entries[other].cube)
          && simulation.isAbove(entries[other].state, entry.state)
      }
      if isSuperfluous { entries.remove(at: index) } else { index += 1 }
    }
  }

  /// Replaces each state that is on no cycle with another state that accepts the same words. Its marks are ignored,
  /// because a run sees them at most once.
  mutating func mergeTransient(_ simulation: SimulationRelation) {
    let components = AutomatonComponents(states)
    var representatives = Array(states.indices)
    for state in states.indices where !components.isCyclic[components.of[state]] {
      // Each state is replaced by one in a component with a lower number, which cannot reach it. So replacements form
      // no cycle.
      let representative = states.indices.first { other in
        components.of[other] < components.of[state]
          && states[state].allSatisfy { simulation.isMatched($0, by: states[other], ignoringMarks: true) }
          && states[other].allSatisfy { simulation.isMatched($0, by: states[state], ignoringMarks: true) }
      }
      if let representative { representatives[state] = representative }
    }
    redirect(
      representatives.indices.map { state in
        var state = state
        while representatives[state] != state { state = representatives[state] }
        return state
      })
  }

  /// Drops transitions that other transitions make redundant, and literals that make no difference.
  ///
  /// It is sound to use one relation for all changes, because after each change the old and the new automaton still
  /// simulate each other, state by state.
  mutating func simplifyTransitions(_ simulation: SimulationRelation) {
    for state in states.indices {
      var edges = states[state]
      var isStable = false
      while !isStable {
        isStable = true
        var index = 0
        while index < edges.count {
          if simulation.isMatched(edges[index], by: edges[..<index] + edges[(index + 1)...]) {
            edges.remove(at: index)
            continue
          }
          for literal in edges[index].cube.literals {
            var flipped = edges[index]
            flipped.cube = flipped.cube.without(literal).and(literal.flipped)
            guard simulation.isMatched(flipped, by: edges) else { continue }
            edges[index].cube = edges[index].cube.without(literal)
            isStable = false
          }
          index += 1
        }
      }
      states[state] = edges
    }
  }

  /// Narrows each transition to exclude the letters on which a better transition can be taken, so that the two overlap
  /// less.
  ///
  /// "Better" is a strict order, with ties broken by index, so the best transitions for each letter remain.
  mutating func separateTransitions(_ simulation: SimulationRelation) {
    for state in states.indices {
      let edges = states[state]
      for index in edges.indices {
        let better = edges.indices.filter { other in
          other != index && simulation.dominates(edges[other], edges[index])
            && (other < index || !simulation.dominates(edges[index], edges[other]))
        }
        var cube = edges[index].cube
        while let literal = cube.extraLiteral(in: better.map { edges[$0].cube }) {
          cube = cube.and(literal.flipped)
        }
        states[state][index].cube = cube
      }
    }
  }
}
