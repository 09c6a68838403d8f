import DistCheckKernel
import DistCheckTemporal

/// An explicit state graph whose edges are labelled with the fairness conditions that they satisfy.
struct LivenessGraph {
  struct Edge {
    /// The successor state, or nil if that state is not explored.
    var target: Int?
    var condition: Int?
  }

  var initial: [Int]
  /// The outgoing edges of each state, one for each action instance that changes the state.
  var edges: [[Edge]]
  /// The strength of each fairness condition.
  var strengths: [Fairness.Strength?]
  /// The action that each condition belongs to, if known.
  var actions: [String] = []
  /// Returns the atomic propositions that hold for a step, as a bit mask.
  var letter: (_ before: Int, _ after: Int) -> UInt64
}

/// A naive search for the shortest fair lassos that violate a formula. From every node of the product with the
/// automaton, it searches breadth-first over pairs of a node and everything seen on the path.
///
/// Only the automaton is shared with the engine. It has its own tests, and every lasso is also checked
/// directly against the formula.
struct LivenessReference {
  let graph: LivenessGraph
  private let automaton: BuchiAutomaton

  init(_ graph: LivenessGraph, _ formula: LTL) {
    self.graph = graph
    automaton = try! BuchiAutomaton(.not(formula), entryAtoms: 0)
  }

  private struct Node: Hashable {
    var state: Int
    var automaton: Int
  }

  /// A node, with the acceptance marks and fairness conditions seen since the start of the loop.
  private struct Visit: Hashable {
    var node: Node
    var marks: UInt64 = 0
    var taken: UInt64 = 0
    var enabled: UInt64 = 0
    var disabled: UInt64 = 0
  }

  private func edges(_ node: Node) -> [(edge: LivenessGraph.Edge, node: Node, marks: UInt64)] {
    graph.edges[node.state].flatMap { edge in
      guard let target = edge.target else { return [] as [(edge: LivenessGraph.Edge, node: Node, marks: UInt64)] }
      let letter = graph.letter(node.state, target)
      return automaton.states[node.automaton].filter { $0.admits(letter) }.map {
        (edge, Node(state: target, automaton: $0.target), $0.marks)
      }
    }
  }

  private func enabled(_ state: Int) -> UInt64 {
    graph.edges[state].reduce(0) { $0 | ($1.condition.map { bit($0) } ?? 0) }
  }

  private func bit(_ condition: Int) -> UInt64 { graph.strengths[condition] == nil ? 0 : 1 << UInt64(condition) }

  private func conditions(_ strength: Fairness.Strength) -> UInt64 {
    graph.strengths.indices.reduce(0) { graph.strengths[$1] == strength ? $0 | 1 << UInt64($1) : $0 }
  }

  /// Returns the number of steps in the shortest lasso (stem plus loop), or nil if there is no lasso.
  func shortest() -> Int? {
    // Computes the depths of the states, and then of the product nodes. Entering the automaton takes no step.
    var depths: [Node: Int] = [:]
    var stateDepths: [Int: Int] = [:]
    var level = Array(Set(graph.initial))
    for state in level { stateDepths[state] = 0 }
    var nodes: [Node] = []

    func enter(_ state: Int, _ depth: Int) {
      for entry in automaton.entries {
        let node = Node(state: state, automaton: entry.state)
        if depths[node] == nil {
          depths[node] = depth
          nodes.append(node)
        }
      }
    }

    var depth = 0
    for state in level { enter(state, 0) }
    while !level.isEmpty || !nodes.isEmpty {
      var nextLevel = [Int]()
      var nextNodes = [Node]()
      for state in level {
        for target in graph.edges[state].compactMap(\.target) where stateDepths[target] == nil {
          stateDepths[target] = depth + 1
          nextLevel.append(target)
        }
      }

      for node in nodes {
        for (_, target, _) in edges(node) where depths[target] == nil {
          depths[target] = depth + 1
          nextNodes.append(target)
        }
      }

      level = nextLevel
      nodes = nextNodes
      depth += 1
      if automaton.entersAnywhere { for state in level { enter(state, depth) } }
    }

    var best: Int?
    for (node, depth) in depths {
      let letter = graph.letter(node.state, node.state)
      if enabled(node.state) == 0 && automaton.accepts(constant: letter, from: node.automaton) {
        best = min(best ?? Int.max, depth)
      } else if let loop = shortestLoop(node, most: (best ?? Int.max) - depth) {
        best = min(best ?? Int.max, depth + loop)
      }
    }
    return best
  }

  private func shortestLoop(_ start: Node, most: Int) -> Int? {
    let full = (UInt64(1) << UInt64(automaton.markCount)) - 1
    let weak = conditions(.weak)
    let strong = conditions(.strong)

    var level = [Visit(node: start)]
    var seen = Set(level)
    var length = 0
    while !level.isEmpty && length < most {
      length += 1
      var next: [Visit] = []
      for var visit in level {
        let enabled = enabled(visit.node.state)
        visit.enabled |= enabled & strong
        visit.disabled |= ~enabled & weak

        for (edge, node, marks) in edges(visit.node) {
          var after = visit
          after.node = node
          after.marks |= marks
          // Every other edge to the same state also counts as taken.
          for other in graph.edges[visit.node.state] where other.target == edge.target {
            if let condition = other.condition { after.taken |= bit(condition) }
          }

          let isFair = weak & ~(after.disabled | after.taken) == 0 && after.enabled & ~after.taken == 0
          if node == start && isFair && after.marks == full { return length }
          if seen.insert(after).inserted { next.append(after) }
        }
      }
      level = next
    }

    return nil
  }
}

// MARK: Graphs

extension LivenessGraph {
  /// Builds the graph and the fairness conditions of a table system.
  init(_ table: TableSystem, _ property: TemporalTable, radices: [[Int]]) {
    var conditions: [[Int]: Int] = [:]
    var strengths: [Fairness.Strength?] = []

    func condition(_ action: Int, _ ordinal: Int, in state: Int) -> Int? {
      guard !table.fairness.isEmpty, let strength = table.fairness[action].strength,
        table.isFair(action, state, ordinal)
      else { return nil }

      let fairness = table.fairness[action]
      var digits = [Int]()
      var rest = ordinal
      for radix in radices[action] {
        digits.append(rest % radix)
        rest /= radix
      }

      // All grouped actions of the same strength form one group. It has one condition, or one per parameter value.
      var key = fairness.group == nil ? [action, 0, 0] : [-1, strength == .weak ? 0 : 1, 0]
      if case .each(let parameters) = fairness.scope {
        // In a group, only the values of the parameters matter, not their positions.
        if fairness.group == nil { key[2] = 1 + parameters.reduce(0) { $0 * 10 + $1 + 1 } }
        key += parameters.isEmpty ? digits : parameters.map { digits[$0] }
      }

      if let known = conditions[key] { return known }
      conditions[key] = strengths.count
      strengths.append(strength)
      return strengths.count - 1
    }

    let stateCount = table.stateCount
    edges = (0..<stateCount).map { state in
      table.actions.indices.flatMap { action in
        table.actions[action][state].enumerated().compactMap { ordinal, target -> Edge? in
          guard let target, target != state else { return nil }
          return Edge(
            target: table.isOutside[target] ? nil : target, condition: condition(action, ordinal, in: state))
        }
      }
    }

    initial = table.initial.filter { !table.isOutside[$0] }
    self.strengths = strengths
    letter = { property.letter($0, $1, stateCount: stateCount) }
  }
}

extension TemporalTable {
  func letter(_ before: Int, _ after: Int, stateCount: Int) -> UInt64 {
    atoms.indices.reduce(0) { letter, atom in
      let place = isOfSteps[atom] ? before * stateCount + after : before
      return atoms[atom].contains(place) ? letter | 1 << UInt64(atom) : letter
    }
  }
}
