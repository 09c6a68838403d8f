import DistCheckGraphs
import DistCheckRuntime

/// The product of the stored orbits with an automaton, with its edges in memory. Its nodes are numbered breadth-first.
final class QuotientProduct<Store: NumberedStore>: DirectedGraph {
  let automaton: ProductAutomaton
  let expansion: NumberedExpansion<Store>
  private let conditions: FairnessConditions
  private let numbering: ProductNumbering
  /// For each automaton state and orbit, the node's number plus 1. The last automaton state means "not entered yet".
  private let memory: PagedMemory
  private var numbers: UnsafeMutablePointer<UInt32> { memory.base.assumingMemoryBound(to: UInt32.self) }
  /// For each node, its index in `numbers`, and the node from which it was first reached.
  private var places: [UInt32] = []
  private var parents: [Int32] = []
  private var offsets = [0]
  private var targets: [Int32] = []
  /// For each node, the acceptance marks of its edges.
  private(set) var marks: [UInt64] = []
  /// One of the `unfinished` nodes for each set of assumptions that forbids stopping in some of them.
  private(set) var stops: [(node: Int, assumptions: Set<Int>)] = []
  /// All nodes in which stopping would violate the property.
  private(set) var unfinished: [Int32] = []
  /// Whether a step led to a state that is not stored.
  private(set) var isCut = false

  init(
    _ automaton: ProductAutomaton, _ conditions: FairnessConditions, _ expansion: NumberedExpansion<Store>
  ) throws(OutOfMemory) {
    self.automaton = automaton
    self.conditions = conditions
    self.expansion = expansion
    numbering = ProductNumbering(stateLimit: expansion.store.numberLimit)
    memory = try NodeOrder.array(nodes: numbering.nodeCount(automatonStates: automaton.stateCount + 1))
  }

  deinit { memory.release() }

  var nodeCount: Int { places.count }
  func edgeIndices(from node: Int) -> Range<Int> { offsets[node]..<offsets[node + 1] }
  func target(ofEdge index: Int) -> Int { Int(targets[index]) }

  /// The memory in use, including what a search for components will add.
  var byteCount: Int { memory.byteCount + 64 * places.count + 4 * targets.capacity }

  func orbit(of node: Int) -> Int { numbering.state(at: Int(places[node])) }
  func automatonState(of node: Int) -> Int { numbering.automatonState(at: Int(places[node])) }

  /// Returns -1 if there is no such node.
  func node(orbit: Int, automatonState: Int) -> Int {
    assert(orbit >= 0 && orbit < numbering.stateLimit)
    assert(automatonState >= 0 && automatonState <= waiting)
    return Int(numbers[numbering.index(automatonState: automatonState, state: orbit)]) - 1
  }

  private var waiting: Int { automaton.stateCount }

  /// - Parameter shouldStop: Called periodically with the bytes in use. Returns true to give up.
  /// - Returns: False if the exploration gave up.
  func explore(from initial: [Int], shouldStop: (Int) -> Bool) -> Bool {
    for orbit in initial { discover(orbit, in: waiting, from: -1) }
    var acceptsStop: [[UInt64]: Bool] = [:]
    // Keep only the first stopping node for each set of assumptions that forbid stopping.
    var knownStops: Set<Set<Int>> = []

    while marks.count < places.count {
      let node = marks.count
      if node & 63 == 0 && shouldStop(byteCount) || places.count > Int32.max / 2 { return false }
      let state = automatonState(of: node)
      expansion.load(orbit(of: node))
      let letter = automaton.letter(expansion.source)
      marks.append(0)
      defer { offsets.append(targets.count) }

      if state == waiting {
        for entry in automaton.entries where entry.admits(letter) {
          discover(orbit(of: node), in: entry.state, from: node)
        }
        if automaton.automaton.entersAnywhere {
          expansion.forEachStep { discover(expansion.numbers[$0], in: waiting, from: node) }
        }
        continue
      }

      guard automaton.admitsAny(from: state..<state + 1, ofState: letter) else { continue }
      let still = letter | automaton.letter(expansion.source, expansion.source)
      let mayStop = acceptsStop[[still, UInt64(state)]] ?? automaton.automaton.accepts(constant: still, from: state)
      acceptsStop[[still, UInt64(state)]] = mayStop

      var against: Set<Int> = []
      expansion.forEachStep { k in
        if mayStop {
          let condition = conditions.condition(
            of: Int(expansion.actions[k]), Int(expansion.ordinals[k]), in: expansion.source)
          if condition >= 0 { against.insert(conditions.owners[condition]) }
        }
        isCut = isCut || expansion.numbers[k] < 0
        let step = letter | automaton.letter(expansion.source, expansion.successor(k))
        for transition in automaton.automaton.states[state] where transition.admits(step) {
          guard let target = discover(expansion.numbers[k], in: transition.target, from: node) else { continue }
          targets.append(Int32(target))
          marks[node] |= transition.marks
        }
      }
      if mayStop { unfinished.append(Int32(node)) }
      if mayStop && knownStops.insert(against).inserted { stops.append((node, against)) }
    }
    return true
  }

  @discardableResult
  private func discover(_ orbit: Int, in state: Int, from parent: Int) -> Int? {
    guard orbit >= 0 else { return nil }
    assert(orbit < numbering.stateLimit)
    assert(state >= 0 && state <= waiting)
    let place = numbering.index(automatonState: state, state: orbit)
    if numbers[place] == 0 {
      places.append(UInt32(place))
      parents.append(Int32(parent))
      numbers[place] = UInt32(places.count)
    }
    return Int(numbers[place]) - 1
  }

  /// The path from an initial state to a node, as a lasso that stops there.
  func stem(to last: Int) -> NumberedLasso {
    let nodes = Array(sequence(first: last) { self.parents[$0] < 0 ? nil : Int(self.parents[$0]) }.reversed())
    var steps: [NumberedLasso.Step] = []
    for (node, next) in zip(nodes, nodes.dropFirst()) {
      let state = automatonState(of: node)
      let target = automatonState(of: next)
      // Skip the edge that enters the automaton, because it is not a step of the system.
      if state == waiting && target != waiting { continue }
      expansion.load(orbit(of: node))
      let letter = automaton.letter(expansion.source)
      let count = steps.count
      expansion.forEachStep { k in
        let step = automaton.letter(expansion.source, expansion.successor(k))
        guard steps.count == count, expansion.numbers[k] == orbit(of: next),
          state == waiting
            || automaton.automaton.states[state].contains(where: { $0.target == target && $0.admits(letter | step) })
        else { return }
        steps.append(expansion.step(k, letter: step))
      }
    }
    return NumberedLasso(initial: orbit(of: nodes[0]), steps: steps, loop: steps.count)
  }
}
