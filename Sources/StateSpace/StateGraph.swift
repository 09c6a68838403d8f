internal import CDistCheckEngine
import DistCheckCore
import DistCheckGraphs

/// All states of a small system and all transitions between them, for questions about the whole graph: what can still be
/// reached from a state, and by which transitions.
///
/// States are numbered in the order of a breadth-first search, so a smaller number never has a longer shortest path. They are kept
/// whole, and explored by one thread; under symmetry, too, each state of an orbit is there. A state outside the state constraint is
/// a node without edges.
///
/// Memory: the words of each state, 12 bytes a transition, and 4 more once predecessors are asked for.
package final class StateGraph {
  package struct Edge {
    package var target: Int32
    var action: UInt16
    var ordinal: UInt32

    package var choice: Path.Choice { Path.Choice(action: Int(action), ordinal: Int(ordinal)) }
  }

  let system: TransitionSystem
  let states: StateSet
  /// By state, where its edges begin; and the end of the last.
  private(set) var starts: [Int] = []
  @exclusivity(unchecked) package private(set) var edges: [Edge] = []
  package private(set) var initial: [Int] = []
  /// States that the constraint excludes.
  package private(set) var outside: Set<Int> = []
  /// By state, the one that it was first reached from, and how; an initial state has -1 and its index among them.
  private var origins: [(node: Int32, edge: Edge)] = []

  package var count: Int { states.count }

  package enum Obstacle: Error {
    case tooManyStates, stopped
    case fault(SpecificationFault)
  }

  /// - Parameters:
  ///   - limit: The most states.
  ///   - memory: The most bytes.
  ///   - isStopped: Asked now and then.
  package init(
    _ system: TransitionSystem, limit: Int = Int(Int32.max), memory: Int = .max, isStopped: () -> Bool = { false }
  ) throws(Obstacle) {
    self.system = system
    states = StateSet(words: system.layout.words)
    for (number, state) in system.initialStates.enumerated() {
      let (node, isNew) = state.withUnsafeBufferPointer { states.insert($0.baseAddress!, broken: -1) }
      guard isNew else { continue }
      initial.append(node)
      origins.append((-1, Edge(target: Int32(node), action: 0, ordinal: UInt32(number))))
    }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var node = 0
    while node < states.count {
      if node & 255 == 0 {
        if isStopped() { throw .stopped }
        if states.count > limit || states.memory + edges.count * 16 > memory { throw .tooManyStates }
      }
      starts.append(edges.count)
      let state = Array(UnsafeBufferPointer(start: states[node], count: states.words))
      do {
        try catchingEvaluationErrors { [self] in expand(node, state, scan) }
      } catch { throw .fault(error) }
      node += 1
    }
    starts.append(edges.count)
  }

  private func expand(_ node: Int, _ state: [UInt64], _ scan: SuccessorScan) {
    guard evaluating({ system.isWithinConstraint(state) }) else {
      outside.insert(node)
      return
    }
    scan.forEachSuccessor(of: state) { choice, successor in
      system.packing.clearPadding(UnsafeMutablePointer(mutating: successor))
      let (target, isNew) = states.insert(successor, broken: -1)
      let edge = Edge(
        target: Int32(target), action: UInt16(choice.action), ordinal: UInt32(truncatingIfNeeded: choice.ordinal))
      edges.append(edge)
      if isNew { origins.append((Int32(node), edge)) }
      return true
    }
  }

  package func edges(from node: Int) -> ArraySlice<Edge> { edges[starts[node]..<starts[node + 1]] }

  /// A shortest path to a state.
  package func path(to node: Int) -> Path {
    var choices: [Path.Choice] = []
    var node = node
    while origins[node].node >= 0 {
      choices.append(origins[node].edge.choice)
      node = Int(origins[node].node)
    }
    return Path(initial: Int(origins[node].edge.ordinal), choices: choices.reversed())
  }

  /// By state, whether a predicate holds in it.
  package func holding(_ predicate: (UnsafeRawPointer) -> Bool) -> [Bool] {
    (0..<count).map { node in evaluating { predicate(states[node]) } }
  }

  // MARK: Backwards

  /// The transpose of the graph: for each state, the states that lead to it.
  private lazy var predecessors: CompressedRows<Int, Int32> = {
    var source = 0
    return CompressedRows(rowCount: count, count: edges.count, row: target(ofEdge:)) { edge in
      while starts[source + 1] <= edge { source += 1 }
      return Int32(source)
    }
  }()

  /// The states from which one of some can be reached, themselves included.
  ///
  /// Complexity: O(states + transitions).
  package func reaching(_ goals: [Bool]) -> [Bool] { predecessors.reachable(from: goals) }
}

extension StateGraph: DirectedGraph {
  package var nodeCount: Int { count }
  package func edgeIndices(from node: Int) -> Range<Int> { starts[node]..<starts[node + 1] }
  package func target(ofEdge index: Int) -> Int { Int(edges[index].target) }
}
