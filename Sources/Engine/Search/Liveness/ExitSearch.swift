import DistCheckKernel
import DistCheckRuntime
import DistCheckTemporal

/// Looks for a shortest path that leaves the state constraint while it owes something to a temporal property.
///
/// The search is breadth-first in the product of the stored states and the automaton of violations, and needs all
/// reachable states to be stored. It takes four bytes for each node of the product, and eight if it is visited.
final class ExitSearch<Store: NumberedStore> {
  private let obligations: Obligations
  private let conditions: FairnessConditions
  private let expansion: NumberedExpansion<Store>
  private let numbering: ProductNumbering
  /// For each node, 0 if it has not been found, and otherwise its predecessor plus 1. A first node precedes itself.
  private let memory: PagedMemory
  private let queue: PagedStack<UInt32>

  private var parents: UnsafeMutablePointer<UInt32> { memory.base.assumingMemoryBound(to: UInt32.self) }
  private var automaton: ProductAutomaton { obligations.automaton }
  private var waiting: Int { obligations.waiting }

  init(_ property: Liveness.Property, _ expansion: NumberedExpansion<Store>) throws(OutOfMemory) {
    obligations = Obligations(property.automaton)
    conditions = property.conditions
    self.expansion = expansion
    numbering = ProductNumbering(stateLimit: expansion.store.numberLimit)
    memory = try NodeOrder.array(nodes: numbering.nodeCount(automatonStates: property.automaton.stateCount + 1))
    queue = try PagedStack()
  }

  deinit {
    memory.release()
    queue.release()
  }

  /// Returns the outcome of the property if it cannot hold, and nil if no behaviour leaves with an obligation.
  ///
  /// - Parameter obstacle: Called periodically with the bytes in use. Returns a reason to give up, if there is one.
  func run(from initial: [Int], obstacle: (Int) -> LivenessOutcome.Obstacle?) -> LivenessOutcome? {
    if let path = obligations.startOutside(in: expansion.system) { return LivenessOutcome(leavingBy: path) }
    for number in initial { discover(number, in: waiting, from: nil) }

    var next = 0
    while next < queue.count {
      if next & 63 == 0, let obstacle = obstacle(memory.byteCount + queue.byteCount) {
        return LivenessOutcome(obstacle: obstacle)
      }
      let node = Int(queue[next])
      next += 1
      if let state = visit(node) { return LivenessOutcome(leavingBy: path(to: node, leavingIn: state)) }
    }
    return nil
  }

  /// Returns the automaton state in which a step from the node leaves with an obligation, if there is such a step.
  private func visit(_ node: Int) -> Int? {
    expansion.load(numbering.state(at: node))
    let letter = automaton.letter(expansion.source)
    let states = automatonStates(of: node, letter)
    var found: Int?
    guard !states.isEmpty else { return nil }

    expansion.forEachStep { k in
      guard found == nil else { return }
      if expansion.numbers[k] < 0 {
        found = obligations.states(leaving: expansion.source, for: expansion.successor(k)).first(where: states.contains)
        return
      }
      let step = automaton.hasSteps ? letter | automaton.letter(expansion.source, expansion.successor(k)) : letter
      forEachTarget(from: states, step) { discover(expansion.numbers[k], in: $0, from: node) }
    }
    return found
  }

  /// The automaton states in which a behaviour can take its next step. Entering the automaton does not take a step.
  private func automatonStates(of node: Int, _ letter: UInt64) -> [Int] {
    let state = numbering.automatonState(at: node)
    guard state == waiting else { return automaton.admitsAny(from: state..<state + 1, ofState: letter) ? [state] : [] }
    return automaton.entries.filter { $0.admits(letter) }.map(\.state)
      + (automaton.automaton.entersAnywhere ? [waiting] : [])
  }

  private func forEachTarget(from states: [Int], _ letter: UInt64, _ body: (Int) -> Void) {
    for state in states {
      guard state != waiting else {
        body(waiting)
        continue
      }
      for index in automaton.starts[state]..<automaton.starts[state + 1]
      where automaton.transitions[index].admits(letter) {
        body(automaton.transitions[index].target)
      }
    }
  }

  private func discover(_ number: Int, in state: Int, from parent: Int?) {
    let node = numbering.index(automatonState: state, state: number)
    guard parents[node] == 0 else { return }
    parents[node] = UInt32((parent ?? node) + 1)
    queue.push(UInt32(node))
  }

  /// Returns nil if the path is not an execution, because the specification is not symmetric or not deterministic.
  private func path(to last: Int, leavingIn state: Int) -> Path? {
    let nodes = Array(sequence(first: last) { self.parents[$0] == $0 + 1 ? nil : Int(self.parents[$0]) - 1 }.reversed())
    var steps: [NumberedLasso.Step] = []
    for (node, next) in zip(nodes, nodes.dropFirst()) {
      expansion.load(numbering.state(at: node))
      let letter = automaton.letter(expansion.source)
      var found: NumberedLasso.Step?
      expansion.forEachStep { k in
        guard found == nil, expansion.numbers[k] == numbering.state(at: next) else { return }
        let step = automaton.letter(expansion.source, expansion.successor(k))
        forEachTarget(from: automatonStates(of: node, letter), letter | step) {
          if $0 == numbering.automatonState(at: next) { found = expansion.step(k, letter: step) }
        }
      }
      guard let found else { return nil }
      steps.append(found)
    }

    let numbered = NumberedLasso(initial: numbering.state(at: nodes[0]), steps: steps, loop: steps.count)
    let stem = Lasso(numbered, of: expansion.system, automaton, conditions, state: expansion.loadPacked)
    return stem.flatMap { obligations.extending($0.path, in: state, of: expansion.system) }
  }
}
