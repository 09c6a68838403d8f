import DistCheckGraphs
import DistCheckKernel
import DistCheckTemporal

package struct OutcomeAnalysis {
  private let system: TransitionSystem
  private let bounds: Bounds
  private let check: (TransitionSystem) -> CheckResult

  /// - Parameter check: Runs a search to check a temporal property.
  package init(_ system: TransitionSystem, bounds: Bounds, check: @escaping (TransitionSystem) -> CheckResult) {
    self.system = system
    self.bounds = bounds
    self.check = check
  }

  /// - Parameter names: The properties that are goals, as for `Checker.outcomes`.
  package func outcomes(of names: [String], isStopped: () -> Bool) throws(OutcomesFailure) -> Outcomes {
    let goals = try goals(names)
    let graph: StateGraph
    do throws(StateGraph.Obstacle) {
      graph = try StateGraph(
        system, limit: bounds.maxStates ?? .max, memory: bounds.memory, isStopped: isStopped)
    } catch {
      switch error {
      case .tooManyStates: throw .tooManyStates
      case .stopped: throw .stopped
      case .fault(let fault): throw .fault(fault)
      }
    }

    let weights = graph.messageCounts()
    var reachable = [UInt64](repeating: 0, count: graph.count)
    var described: [Outcomes.Goal] = []
    for (number, goal) in goals.enumerated() {
      let holds = graph.holding(goal.holds)
      if goal.isOutcome {
        var goals = holds
        for node in graph.outside { goals[node] = true }
        for (node, reaches) in graph.reaching(goals).enumerated() where reaches {
          reachable[node] |= 1 << UInt64(number)
        }
      }
      described.append(
        Outcomes.Goal(
          name: goal.name, depth: holds.firstIndex(of: true).map { graph.path(to: $0).choices.count + 1 },
          cost: weights.flatMap { graph.cost(until: holds, weights: $0) }))
    }

    let isOpen = reachable.map { $0.nonzeroBitCount > 1 }
    let decisions = decisions(reachable, graph)
    // The goals are competing outcomes only if some step makes one of them unreachable.
    let isChoice = decisions.contains { $0.decides > 0 }
    return Outcomes(
      states: graph.count - graph.outside.count, statesOutsideConstraint: graph.outside.count,
      transitions: graph.edges.count, goals: described,
      valences: valences(reachable, graph, goals.map(\.name)), decisions: isChoice ? decisions : [],
      postponable: isChoice ? graph.postponable(isOpen) : nil, undecided: isChoice ? undecided(isOpen, graph) : nil)
  }

  private struct Goal {
    var name: String
    var holds: (UnsafeRawPointer) -> Bool
    /// Whether the goal is one of the alternative outcomes that a state can lead to.
    var isOutcome: Bool
  }

  private func goals(
    _ names: [String]
  ) throws(OutcomesFailure) -> [Goal] {
    let hasSometimes = system.properties.contains { if case .sometimes = $0.predicate { true } else { false } }
    let all = system.properties.compactMap { property -> Goal? in
      switch property.predicate {
      case .sometimes(let holds): Goal(name: property.name, holds: holds, isOutcome: true)
      case .temporal(let temporal):
        temporal.goal.map { Goal(name: property.name, holds: $0, isOutcome: !names.isEmpty || !hasSometimes) }
      case .always, .step, .possible: nil
      }
    }
    for name in names where !all.contains(where: { $0.name == name }) {
      throw .noSuchGoal(name, others: all.map(\.name))
    }
    let chosen = names.isEmpty ? all : all.filter { names.contains($0.name) }
    if chosen.isEmpty { throw .noGoals }
    if chosen.count > 64 { throw .tooManyGoals }
    return chosen
  }

  private func valences(_ reachable: [UInt64], _ graph: StateGraph, _ names: [String]) -> [Outcomes.Valence] {
    var counts: [UInt64: (states: Int, initial: Int)] = [:]
    for node in 0..<graph.count where !graph.outside.contains(node) {
      counts[reachable[node], default: (0, 0)].states += 1
      // The initial states are numbered first.
      if node < graph.initial.count { counts[reachable[node]]?.initial += 1 }
    }
    return counts.sorted { ($1.key.nonzeroBitCount, $0.key) < ($0.key.nonzeroBitCount, $1.key) }.map { goals, count in
      Outcomes.Valence(
        goals: names.indices.filter { goals >> UInt64($0) & 1 == 1 }.map { names[$0] }, states: count.states,
        initialStates: count.initial)
    }
  }

  private func decisions(_ reachable: [UInt64], _ graph: StateGraph) -> [Outcomes.Decision] {
    var decisions = system.actions.map { Outcomes.Decision(action: $0.name, decides: 0, steps: 0) }
    for node in 0..<graph.count where reachable[node].nonzeroBitCount > 1 {
      for edge in graph.edges(from: node) {
        decisions[Int(edge.action)].steps += 1
        if reachable[Int(edge.target)] != reachable[node] { decisions[Int(edge.action)].decides += 1 }
      }
    }
    return decisions.filter { $0.steps > 0 }
  }

  /// Looks for a fair behaviour in which at least two outcomes stay reachable forever.
  private func undecided(_ isOpen: [Bool], _ graph: StateGraph) -> Trace? {
    // Several threads read this set, so it is an immutable copy.
    let open = Set(isOpen.indices.filter { isOpen[$0] }.map { graph.states.state($0) })
    let words = system.layout.words
    let packing = system.packing
    let isDecided = { (state: UnsafeRawPointer) -> Bool in
      var state = Array(UnsafeBufferPointer(start: state.assumingMemoryBound(to: UInt64.self), count: words))
      packing.clearPadding(&state)
      return !open.contains(state)
    }

    var changed = system
    changed.properties = [
      PropertyTable(
        name: "the choice is made", location: SourceLocation(file: "", line: 0),
        predicate: .temporal(TemporalProperty(formula: .eventually(.atom(0)), atoms: [.state(isDecided)])))
    ]
    changed.mayStop = { _ in true }
    changed.checksLivenessWithinConstraint = true
    return check(changed).properties.first?.trace
  }
}

extension TemporalProperty {
  /// The predicate `p` if the property has the form "eventually p", and otherwise nil.
  fileprivate var goal: ((UnsafeRawPointer) -> Bool)? {
    guard formula == .eventually(.atom(0)), case .state(let holds) = atoms[0] else { return nil }
    return holds
  }
}

extension StateGraph {
  private static let maxWork = 500_000_000

  /// A reversed edge between two states in which the outcome is still undecided.
  private struct Predecessor: GraphEdge {
    var targetNode: Int
    var step: Int
  }

  /// Counts the enabled steps, other than faults, in all undecided states. `open` counts the steps that can be delayed
  /// so that the outcome is still undecided after them.
  func postponable(_ isOpen: [Bool]) -> (pairs: Int, open: Int)? {
    let nodes = isOpen.indices.filter { isOpen[$0] }
    var numbers: [[UInt8]: Int] = [:]
    // The steps of each undecided state. `target` is the index of the next undecided state, or nil if the step decides.
    var steps: [[(step: Int, target: Int?)]] = []
    let positions = Dictionary(uniqueKeysWithValues: zip(nodes, nodes.indices))
    for node in nodes {
      steps.append(
        edges(from: node).map { edge in
          // A fault may occur earlier on the path, but is never the step that is postponed.
          if system.actions[Int(edge.action)].isAlwaysFault { return (-1, positions[Int(edge.target)]) }
          let key = system.actions[Int(edge.action)].key(of: edge.choice, in: states[node])
          let number = numbers[key] ?? numbers.count
          numbers[key] = number
          return (number, positions[Int(edge.target)])
        })
    }

    var predecessors = [[Predecessor]](repeating: [], count: nodes.count)
    for (position, list) in steps.enumerated() {
      for (step, target) in list {
        if let target { predecessors[target].append(Predecessor(targetNode: position, step: step)) }
      }
    }

    let size = predecessors.reduce(nodes.count) { $0 + $1.count }
    guard size * numbers.count <= Self.maxWork else { return nil }
    let backwards = CompressedRows<Int, Predecessor>(predecessors) { $0 }

    var pairs = 0
    var open = 0
    for step in 0..<numbers.count {
      // Start from the states in which taking this step leaves the outcome undecided, and search backwards along all
      // other steps.
      let keepsOpen = steps.map { $0.contains { $0.step == step && $0.target != nil } }
      let isGood = backwards.reachable(from: keepsOpen) { backwards.elements[$0].step != step }
      for position in steps.indices where steps[position].contains(where: { $0.step == step }) {
        pairs += 1
        if isGood[position] { open += 1 }
      }
    }
    return (pairs, open)
  }
}

extension ActionTable {
  /// The bytes that identify an instance in every state.
  fileprivate func key(of choice: Path.Choice, in state: UnsafeRawPointer) -> [UInt8] {
    var key = withUnsafeBytes(of: Int32(choice.action)) { Array($0) }
    switch identity {
    case .ordinals: withUnsafeBytes(of: Int64(choice.ordinal)) { key += $0 }
    case .bytes(let parameters, let limit, let write):
      withUnsafeTemporaryAllocation(byteCount: max(8, limit), alignment: 16) { bytes in
        for parameter in 0..<parameters {
          let count = write(state, choice.ordinal, parameter, bytes.baseAddress!)
          key += bytes[..<max(0, count)]
        }
      }
    }
    return key
  }
}
