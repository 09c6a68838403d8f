import DistCheckGraphs
import DistCheckKernel

/// All states of a small system and all transitions between them, for questions about the whole graph: what can still
/// be reached from a state, and by which transitions.
///
/// States are numbered in breadth-first order, so a state with a smaller number never has a longer shortest path. One
/// thread explores the states, and stores them unpacked. Symmetry is ignored, so every state of an orbit is present. A
/// state outside the state constraint is a node without edges.
///
/// Memory: the words of each state, plus 12 bytes per transition, and 4 more once predecessors are needed.
package final class StateGraph {
  package struct Edge {
    package var target: Int32
    var action: UInt16
    var ordinal: UInt32

    package var choice: Path.Choice { Path.Choice(action: Int(action), ordinal: Int(ordinal)) }
  }

  let system: TransitionSystem
  private let graph: NumberedGraph
  package let states: StateSet
  /// The index of each state's first edge, followed by the end of the last state's edges.
  private(set) var starts: [Int] = []
  @exclusivity(unchecked) package private(set) var edges: [Edge] = []
  package let initial: [Int]
  package private(set) var outside: Set<Int> = []

  package var count: Int { states.count }

  package enum Obstacle: Error {
    case tooManyStates, stopped
    case fault(EvaluationError)
  }

  /// `limit` counts states, and `memory` is in bytes. The two closures are called periodically.
  package init(
    _ system: TransitionSystem, limit: Int = Int(Int32.max), memory: Int = .max,
    isStopped: () -> Bool = { false }, onProgress: (_ explored: Int) -> Void = { _ in }
  ) throws(Obstacle) {
    self.system = system
    graph = NumberedGraph(words: system.layout.words, initial: system.initialStates)
    states = graph.states
    initial = Array(0..<states.count)

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    while let node = graph.takeNext() {
      if node & 255 == 0 {
        onProgress(node)
        if isStopped() { throw .stopped }
        if states.count > limit || states.memory + edges.count * 16 > memory { throw .tooManyStates }
      }
      starts.append(edges.count)
      do {
        try catchingEvaluationErrors { [self] in expand(node, states.state(node), scan) }
      } catch { throw .fault(error) }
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
      let target = graph.add(successor, from: node, by: choice).index
      let edge = Edge(
        target: Int32(target), action: UInt16(choice.action), ordinal: UInt32(truncatingIfNeeded: choice.ordinal))
      edges.append(edge)
      return true
    }
  }

  package func edges(from node: Int) -> ArraySlice<Edge> { edges[starts[node]..<starts[node + 1]] }

  package func edge(_ choice: Path.Choice, from node: Int) -> Int? {
    edgeIndices(from: node).first { edges[$0].choice == choice }
  }

  package func path(to node: Int) -> Path { graph.path(to: node) }

  package func holding(_ predicate: (UnsafeRawPointer) -> Bool) -> [Bool] {
    (0..<count).map { node in evaluating { predicate(states[node]) } }
  }

  // MARK: Backwards

  private lazy var predecessors: CompressedRows<Int, Int32> = {
    var source = 0
    return CompressedRows(rowCount: count, count: edges.count, row: target(ofEdge:)) { edge in
      while starts[source + 1] <= edge { source += 1 }
      return Int32(source)
    }
  }()

  /// For each state, whether it is a goal or can reach one.
  ///
  /// Complexity: O(states + transitions).
  package func reaching(_ goals: [Bool]) -> [Bool] { predecessors.reachable(from: goals) }
}

extension StateGraph: DirectedGraph {
  package var nodeCount: Int { count }
  package func edgeIndices(from node: Int) -> Range<Int> { starts[node]..<starts[node + 1] }
  package func target(ofEdge index: Int) -> Int { Int(edges[index].target) }
}
