import DistCheckGraphs
import DistCheckKernel
import DistCheckTemporal

/// A learned step, together with a transition of an automaton.
struct ProductEdge: BitwiseCopyable {
  let from: Int32
  let to: Int32
  let step: LearnedStep
  let transition: UInt16
  /// Whether the transition admits only some of the lists that its node can have.
  let isFiltered: Bool
}

/// The product of the graph of cores with an automaton of violations.
///
/// A *node* is a core and a state of the automaton, and stands for a set of lists. The automaton gets one more state,
/// `waiting`, for the part of a behaviour before the violation begins. Entering the automaton takes no step.
final class SetProduct {
  private struct Transition {
    let target: Int
    /// The position in `cubes`.
    let cube: Int
    /// The bits of `StepLabel.stepAtoms` that have to be set, and to be clear.
    var positiveSteps: UInt32 = 0
    var negativeSteps: UInt32 = 0
    var marks: UInt64 = 0
    var isEntry: Bool = false
  }

  /// The state atoms that have to be true, and to be false.
  private struct Cube: Equatable {
    let positive: UInt64
    let negative: UInt64
  }

  let workspace: SetWorkspace
  let automaton: BuchiAutomaton
  let atoms: [TemporalAtoms.Atom]
  let waiting: Int
  let nodeCount: Int
  /// For each node, the lists of the initial states in which a behaviour begins.
  let initial: DiagramArray
  /// For each node, the lists that some path of the product reaches, and from which the automaton can go on.
  let reached: DiagramArray
  /// The nodes of each strongly connected component, apart from `waiting`. Edges lead only to the same or earlier rows.
  private(set) var components: CompressedRows<Int, Int32> = CompressedRows([[Int32]]()) { $0 }

  private let diagrams: Diagrams
  private let images: StepImages
  private let transitions: [Transition]
  /// For each state of the automaton, the position of its first transition, and then their number.
  private let starts: [Int]
  private let cubes: [Cube]
  /// For each core and each cube, the lists that satisfy the cube.
  private let admitted: DiagramArray
  /// For each node, the lists in which the automaton has some transition.
  private let possible: DiagramArray

  init(_ automaton: BuchiAutomaton, _ atoms: [TemporalAtoms.Atom], in workspace: SetWorkspace) throws(SetHalt) {
    self.workspace = workspace
    self.automaton = automaton
    self.atoms = atoms
    diagrams = workspace.diagrams
    images = workspace.images
    waiting = automaton.states.count

    var cubes: [Cube] = []
    func transition(to target: Int, _ positive: UInt64, _ negative: UInt64) -> Transition {
      func bits(_ mask: UInt64) -> (ofStates: UInt64, ofSteps: UInt32) {
        atoms.indices.filter { mask >> $0 & 1 == 1 }.reduce((0, 0)) { bits, atom in
          (bits.0 | (atoms[atom].stepBit == 0 ? 1 << atom : 0), bits.1 | atoms[atom].stepBit)
        }
      }
      let cube = Cube(positive: bits(positive).ofStates, negative: bits(negative).ofStates)
      if !cubes.contains(cube) { cubes.append(cube) }
      return Transition(
        target: target, cube: cubes.firstIndex(of: cube) ?? 0, positiveSteps: bits(positive).ofSteps,
        negativeSteps: bits(negative).ofSteps)
    }

    var rows: [[Transition]] = automaton.states.map { state in
      state.map { original in
        var transition = transition(to: original.target, original.positive, original.negative)
        transition.marks = original.marks
        return transition
      }
    }
    rows.append(
      automaton.entries.map { entry in
        var transition = transition(to: entry.state, entry.positive, entry.negative)
        transition.isEntry = true
        return transition
      } + (automaton.entersAnywhere ? [transition(to: automaton.states.count, 0, 0)] : []))
    transitions = rows.flatMap(\.self)
    starts = rows.reduce(into: [0]) { $0.append($0[$0.count - 1] + $1.count) }
    self.cubes = cubes

    try workspace.requireRoom(forEachCore: max(rows.count, cubes.count))
    nodeCount = workspace.coreCount * rows.count
    admitted = DiagramArray(count: workspace.coreCount * cubes.count, in: workspace)
    possible = DiagramArray(count: nodeCount, in: workspace)
    initial = DiagramArray(count: nodeCount, in: workspace)
    reached = DiagramArray(count: nodeCount, in: workspace)

    try addInitialStates()
    for core in 0..<workspace.coreCount where !workspace.states(of: core).isEmpty { try evaluateAtoms(in: core) }
    findComponents()
    for state in 0..<waiting { addStatesWithoutImages(in: state) }
    try addReachableStates()
  }

  // MARK: Nodes and edges

  @inline(__always)
  func node(_ core: Int, _ state: Int) -> Int32 { Int32(truncatingIfNeeded: core &* (waiting &+ 1) &+ state) }
  @inline(__always)
  func core(of node: Int32) -> Int { Int(UInt32(truncatingIfNeeded: node) / UInt32(truncatingIfNeeded: waiting &+ 1)) }
  @inline(__always)
  func state(of node: Int32) -> Int { Int(node) &- core(of: node) &* (waiting &+ 1) }

  func marks(of edge: ProductEdge) -> UInt64 { transitions[Int(edge.transition)].marks }
  func targetState(of edge: ProductEdge) -> Int { transitions[Int(edge.transition)].target }

  private func lists(of core: Int, admittedBy transition: Transition) -> Diagram {
    admitted[core &* cubes.count &+ transition.cube]
  }

  /// Calls the body with all edges from a node. An edge into a core without explored states has the target -1.
  @inline(__always)
  func forEachEdge(from node: Int32, _ body: (ProductEdge) -> Void) {
    let core = core(of: node)
    let state = state(of: node)
    for index in starts[state]..<starts[state + 1] {
      let transition = transitions[index]
      let lists = lists(of: core, admittedBy: transition)
      guard !lists.isEmpty else { continue }

      let isFiltered = lists != possible[node]
      func edge(to target: Int, _ step: LearnedStep) -> ProductEdge {
        let to = target < workspace.coreCount ? self.node(target, transition.target) : -1
        return ProductEdge(from: node, to: to, step: step, transition: UInt16(index), isFiltered: isFiltered)
      }
      guard !transition.isEntry else {
        body(edge(to: core, .standstill))
        continue
      }
      let tested = transition.positiveSteps | transition.negativeSteps
      images.forEachStep(from: core) { step in
        guard tested == 0 || images.effects.label(of: step.effect).stepAtoms & tested == transition.positiveSteps else {
          return
        }
        body(edge(to: Int(step.target), step))
      }
    }
  }

  /// The same for the edges into nodes whose sets are not empty.
  @inline(__always)
  func forEachEdge(from node: Int32, into sets: DiagramArray, _ body: (ProductEdge) -> Void) {
    forEachEdge(from: node) { if $0.to >= 0 && !sets[$0.to].isEmpty { body($0) } }
  }

  private func lists(of set: Diagram, admittedBy edge: ProductEdge) -> Diagram {
    guard edge.isFiltered else { return set }
    return diagrams.intersection(set, lists(of: core(of: edge.from), admittedBy: transitions[Int(edge.transition)]))
  }

  func image(of set: Diagram, under edge: ProductEdge) -> Diagram {
    images.image(of: lists(of: set, admittedBy: edge), under: edge.step, in: core(of: edge.from))
  }

  func sources(among set: Diagram, under edge: ProductEdge, into targets: Diagram) -> Diagram {
    images.sources(among: lists(of: set, admittedBy: edge), under: edge.step, in: core(of: edge.from), into: targets)
  }

  /// The graph of the nodes whose sets are not empty, with one edge for each pair of nodes.
  func graph(of sets: DiagramArray, includingWaiting: Bool) -> CompressedRows<Int, Int32> {
    var offsets: [Int] = [0]
    var targets: [Int32] = []
    var lastSource = [Int32](repeating: -1, count: nodeCount)
    for node in 0..<Int32(nodeCount) {
      if !sets[node].isEmpty && (includingWaiting || state(of: node) != waiting) {
        forEachEdge(from: node, into: sets) { edge in
          if exchange(&lastSource[Int(edge.to)], with: node) != node { targets.append(edge.to) }
        }
      }
      offsets.append(targets.count)
    }
    return CompressedRows(offsets: offsets, elements: targets)
  }

  // MARK: Setting up

  private func addInitialStates() throws(SetHalt) {
    for state in workspace.model.system.initialStates {
      guard let (core, list) = workspace.model.learner.content(of: state), core < workspace.coreCount else { continue }
      let node = node(core, waiting)
      initial[node] = diagrams.union(initial[node], diagrams.intersection(list, workspace.states(of: core)))
      try workspace.pause()
    }
  }

  private func evaluateAtoms(in core: Int) throws(SetHalt) {
    let states = workspace.states(of: core)
    for number in cubes.indices { admitted[core * cubes.count + number] = states }
    for (number, atom) in atoms.enumerated() where atom.stepBit == 0 {
      let holding = try workspace.lists(of: states, in: core, satisfying: atom)
      for (position, cube) in cubes.enumerated() {
        let index = core * cubes.count + position
        if cube.positive >> number & 1 == 1 { admitted[index] = diagrams.intersection(holding, admitted[index]) }
        if cube.negative >> number & 1 == 1 { admitted[index] = diagrams.subtracting(holding, from: admitted[index]) }
      }
    }

    for state in 0..<waiting {
      possible[node(core, state)] = transitions[starts[state]..<starts[state + 1]].reduce(.empty) {
        diagrams.union($0, lists(of: core, admittedBy: $1))
      }
    }
    let start = node(core, waiting)
    possible[start] = states
    reached[start] = automaton.entersAnywhere ? states : initial[start]
    for entry in transitions[starts[waiting]...] where entry.isEntry {
      let target = node(core, entry.target)
      let entering = diagrams.intersection(reached[start], lists(of: core, admittedBy: entry))
      reached[target] = diagrams.union(reached[target], diagrams.intersection(entering, possible[target]))
    }
    try workspace.pause()
  }

  private func findComponents() {
    func isIncluded(_ node: Int) -> Bool { !possible[node].isEmpty && state(of: Int32(node)) != waiting }
    let (ofNode, count) = graph(of: possible, includingWaiting: false).stronglyConnectedComponents(where: isIncluded)
    let nodes = (0..<Int32(nodeCount)).filter { ofNode[Int($0)] >= 0 }
    components = CompressedRows(rowCount: count, count: nodes.count) {
      ofNode[Int(nodes[$0])]
    } element: {
      nodes[$0]
    }
  }

  // MARK: Reachable states

  /// Finds the cores in which the automaton can be in a state with every possible list, without taking any step.
  ///
  /// That is so if it can be entered with every list. It is also so if the automaton can always stay in that state in
  /// all preceding cores, and the same holds for them. For most properties, this leaves few cores.
  private func addStatesWithoutImages(in state: Int) {
    func isEntered(_ core: Int) -> Bool { reached[node(core, state)] == possible[node(core, state)] }
    let loops = transitions[starts[state]..<starts[state + 1]].filter {
      $0.target == state && $0.positiveSteps | $0.negativeSteps == 0
    }
    let cores = 0..<workspace.coreCount
    if cores.allSatisfy(isEntered) { return }

    var isDoubtful = [Bool](repeating: false, count: cores.count)
    var unvisited: [Int] = []
    func doubt(_ core: Int) {
      if core < cores.count && !isEntered(core) && !exchange(&isDoubtful[core], with: true) { unvisited.append(core) }
    }
    for core in cores {
      if !diagrams.subtracting(reached[node(core, state)], from: initial[node(core, waiting)]).isEmpty { doubt(core) }
      let staying = loops.reduce(.empty) { diagrams.union($0, lists(of: core, admittedBy: $1)) }
      if staying != workspace.states(of: core) { unvisited.append(core) }
    }
    while let core = unvisited.popLast() { images.forEachStep(from: core) { doubt(Int($0.target)) } }

    for core in cores where !isDoubtful[core] { reached[node(core, state)] = possible[node(core, state)] }
  }

  private func addReachableStates() throws(SetHalt) {
    func isOpen(_ node: Int32) -> Bool { reached[node] != possible[node] }
    guard components.elements.contains(where: isOpen) else { return }

    let closure = SetClosure(self)
    for row in (0..<components.rowCount).reversed() {
      let nodes = components[row]
      guard nodes.contains(where: { !reached[$0].isEmpty }) else { continue }
      if nodes.contains(where: isOpen) {
        try closure.addSuccessors(to: reached, within: possible, SetComponent(nodes, in: self, within: possible))
      }
      for node in nodes where !reached[node].isEmpty {
        forEachEdge(from: node, into: possible) { edge in
          guard isOpen(edge.to) && !SetComponent.contains(edge.to, nodes) else { return }
          let image = diagrams.intersection(image(of: reached[node], under: edge), possible[edge.to])
          reached[edge.to] = diagrams.union(reached[edge.to], image)
        }
        try workspace.pause()
      }
    }
  }
}
