import DistCheckGraphs
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Looks for fair behaviours that violate a property, in a symmetry-reduced search in which fairness applies to each
/// process or message separately. (Emerson and Sistla, "Utilizing Symmetry when Model-Checking under Fairness
/// Assumptions: An Automata-Theoretic Approach", 1997.)
///
/// An orbit does not show which process took a step. So each component of the quotient is *lifted*: a spanning tree
/// gives each node one actual state. Each edge outside the tree leads to an image of its target's actual state, and the
/// permutations of these edges generate a group. The actual component consists of the images of the chosen states under
/// this group. So the actual component takes a fairness condition somewhere if and only if some chosen state takes an
/// image of that condition. The same holds for the condition being disabled somewhere.
final class QuotientSearch<Store: NumberedStore> {
  enum Violation {
    case stop(node: Int)
    /// The nodes of a fair component, in ascending order.
    case cycle([Int])
  }

  let product: QuotientProduct<Store>
  private let steps: LiftedSteps<Store>
  private let images: ConditionImages?
  private let hasSuspectCode: Bool
  /// Called periodically with the bytes in use. Returns true if the search should give up.
  private let shouldStop: (Int) -> Bool
  private var conditions: FairnessConditions { steps.conditions }
  /// For each node, the number of the last component that it was in.
  private var members: [Int] = []
  private var componentCount = 0
  private var liftedCount = 0

  init(
    _ property: Liveness.Property, _ expansion: NumberedExpansion<Store>, shouldStop: @escaping (Int) -> Bool
  ) throws(OutOfMemory) {
    let symmetry = Symmetry(expansion.system)
    product = try QuotientProduct(property.automaton, property.conditions, expansion)
    steps = LiftedSteps(product, property.conditions, symmetry)
    images = ConditionImages(expansion.system, symmetry, property.conditions)
    hasSuspectCode = expansion.system.codeFacts?.identities != nil
    self.shouldStop = shouldStop
  }

  /// Builds the product. A condition such as `.fair` decides where a behaviour may stop, so it has to be symmetric there.
  func explore(from initial: [Int]) throws(LivenessOutcome.Obstacle) {
    guard product.explore(from: initial, shouldStop: shouldStop) else { throw .stopped }
    guard product.expansion.system.actions.contains(where: { $0.writtenConditions != nil }) else { return }

    for (count, node) in product.unfinished.enumerated() {
      if count & 63 == 0 && shouldStop(product.byteCount) { throw .stopped }
      guard isTested(count) else { continue }
      let state = product.expansion.packing.unpack(product.expansion.loadPacked(product.orbit(of: Int(node))))
      guard images?.isEquivariant(in: state, steps.scan) == true else { throw .symmetry }
    }
  }

  /// If no code can tell identities apart, a sample is enough to guard against a mistake in that analysis.
  private func isTested(_ count: Int) -> Bool { hasSuspectCode || count <= 2_000 || count & 63 == 0 }

  /// Returns a violation under the given fairness, or nil if there is none. The product must have been explored.
  ///
  /// - Parameter strengths: The strength of each assumption, or nil to ignore that assumption.
  func violation(_ strengths: [Fairness.Strength?]) throws(LivenessOutcome.Obstacle) -> Violation? {
    if let stop = product.stops.first(where: { $0.assumptions.allSatisfy { strengths[$0] == nil } }) {
      return .stop(node: stop.node)
    }

    members = Array(repeating: -1, count: product.nodeCount)
    var isLeft = [Bool](repeating: true, count: product.nodeCount)
    // Each iteration removes the states that enable a strong condition which their component never takes.
    while true {
      let (components, count) = product.stronglyConnectedComponents { isLeft[$0] }
      let nodes = components.indices.filter { isLeft[$0] }
      guard !nodes.isEmpty else { return nil }
      let rows = CompressedRows<Int, Int>(rowCount: count, count: nodes.count) {
        components[nodes[$0]]
      } element: {
        nodes[$0]
      }

      for node in nodes { isLeft[node] = false }
      for first in nodes where rows[components[first]].first == first {
        let component = rows[components[first]]
        let isCyclic =
          component.count > 1 || product.edgeIndices(from: first).contains { product.target(ofEdge: $0) == first }
        guard isCyclic, isAccepting(component.reduce(0) { $0 | product.marks[$1] }) else { continue }
        let rest = try fairPart(of: component, strengths)
        if rest.count == component.count { return .cycle(rest) }
        for node in rest { isLeft[node] = true }
      }
    }
  }

  private func isAccepting(_ marks: UInt64) -> Bool { marks.nonzeroBitCount == product.automaton.automaton.markCount }

  /// The nodes of a component that can be on a fair and accepting cycle, judging by the lifted component.
  private func fairPart(
    of component: ArraySlice<Int>, _ strengths: [Fairness.Strength?]
  ) throws(LivenessOutcome.Obstacle) -> [Int] {
    guard let images else { throw .symmetry }
    componentCount += 1
    for node in component { members[node] = componentCount }
    let root = steps.representative(of: component[component.startIndex])

    // For each node, the permutation that maps its actual state to the representative.
    var frames = [root.point.node: root.permutation]
    var open = [root.point]
    var generators = Generators()
    var marks = UInt64(0)
    var taken = Set<Int>()
    var always: Set<Int>?
    var strong = [Int: [Int]]()

    while let point = open.popLast() {
      if shouldStop(product.byteCount + 256 * frames.count) { throw .stopped }
      liftedCount += 1
      guard !isTested(liftedCount) || images.isEquivariant(in: point.state, steps.scan) else { throw .symmetry }

      let (edges, enabled) = steps.expand(point) { members[$0] == componentCount }
      always = always?.intersection(enabled) ?? enabled
      strong[point.node] = enabled.filter { strengths[conditions.owners[$0]] == .strong }
      for edge in edges {
        taken.insert(edge.condition)
        marks |= edge.marks
        if let frame = frames[edge.target.node] {
          if frame != edge.permutation { generators.insert(frame.then(edge.permutation.inverse)) }
        } else {
          frames[edge.target.node] = edge.permutation
          open.append(edge.target)
        }
      }
    }

    guard frames.count == component.count else { throw .symmetry }
    guard isAccepting(marks), let always else { return [] }
    for condition in always where strengths[conditions.owners[condition]] == .weak {
      let orbit = images.orbit(of: condition, under: generators.all)
      if orbit.isSubset(of: always) && orbit.isDisjoint(with: taken) { return [] }
    }

    let neglected = Set(strong.values.joined()).subtracting(taken).filter {
      images.orbit(of: $0, under: generators.all).isDisjoint(with: taken)
    }
    return component.filter { neglected.isDisjoint(with: strong[$0] ?? []) }
  }

  /// The behaviour of the most recently found violation, or nil if there is not enough time or memory to find it.
  func lasso(of violation: Violation, _ strengths: [Fairness.Strength?]) -> Lasso? {
    let system = product.expansion.system
    let first =
      switch violation {
      case .stop(let node): node
      case .cycle(let nodes): nodes[0]
      }
    let stem = Lasso(product.stem(to: first), of: system, product.automaton, conditions) {
      product.expansion.loadPacked($0)
    }
    guard case .cycle = violation, var lasso = stem else { return stem }
    guard let state = try? lasso.path.states(in: system).last,
      let loop = steps.loop(
        from: .init(state: system.canonical(state), node: first), within: { members[$0] == componentCount }, strengths,
        shouldStop: { shouldStop(product.byteCount + $0) })
    else { return nil }
    lasso.path.choices += loop
    return lasso
  }
}

extension TransitionSystem {
  /// Whether the search uses symmetry while fairness depends on which instance of an action is taken.
  var hasFairnessWithinOrbits: Bool {
    isSymmetric
      && actions.contains {
        $0.fairness.strength != nil && ($0.fairness.scope != .action || $0.writtenConditions != nil)
      }
  }
}
