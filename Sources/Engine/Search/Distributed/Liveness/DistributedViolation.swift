import DistCheckCluster
import DistCheckKernel

/// A fair behaviour that violates a property, found by all ranks together. Every method is a collective operation,
/// which all ranks must call.
struct DistributedViolation {
  private let product: ReversedProduct
  private let core: FairCore
  private let start: UInt64
  /// The path to a node in the `FairCore`, or to a node in which the behaviour may stop.
  private let stem: (strides: [PathsToGoal.Stride], end: UInt64)
  private let stops: Bool

  /// Searches for a violation, and returns nil if there is none.
  ///
  /// - Parameter assumptions: The strength of each fairness assumption, or nil for an assumption to ignore.
  init?(in product: ReversedProduct, assumptions: [Fairness.Strength?]) throws(LivenessOutcome.Obstacle) {
    let core = try FairCore(product, assumptions: assumptions)
    var accepting: [UInt64: [Bool]] = [:]
    // Whether the automaton accepts a behaviour that stops, indexed by valuation and then by automaton state. An entry
    // is empty if fairness does not let a behaviour stop there.
    let acceptsStop = product.graph.valuations.map { valuation -> [Bool] in
      guard !valuation.letters.isEmpty, valuation.enabled.allSatisfy({ core.strengths[$0] == nil }) else { return [] }
      let letter = valuation.finalLetters[product.property]
      accepting[letter] =
        accepting[letter] ?? (0..<product.waiting).map { product.automaton.accepts(constant: letter, from: $0) }
      return accepting[letter]!
    }
    func mayStop(_ node: Int) -> Bool {
      acceptsStop[product.valuation(of: node)].dropFirst(product.automatonState(of: node)).first ?? false
    }

    let pathsToGoal = PathsToGoal(product)
    guard let start = try pathsToGoal.searchFromInitialStates(to: { core.contains[$0] || mayStop($0) }) else {
      return nil
    }

    self.product = product
    self.core = core
    self.start = start
    stem = pathsToGoal.path(from: start)
    let world = product.graph.rounds.world
    let end = ReversedProduct.place(of: stem.end)
    stops = world.sum(end.rank == world.rank && mayStop(end.node) ? 1 : 0) > 0
  }

  /// - Returns: Nil if the lasso is not an execution of the specification.
  func lasso(_ automaton: ProductAutomaton, _ conditions: FairnessConditions) throws(LivenessOutcome.Obstacle) -> Lasso?
  {
    var strides = stem.strides
    var point = stem.end
    var loop: [PathsToGoal.Stride] = []
    // Every node in the `FairCore` can reach a fair cycle, but may not be on one. If the loop cannot be closed here,
    // move on to a later component and try again.
    while !stops, try !close(&loop, at: point) {
      strides += loop
      point = loop.last?.target ?? point
      let onward = try pathToCycle(from: point)
      strides += onward
      point = onward.last?.target ?? point
      loop = []
    }

    return product.lasso(from: start, strides + loop, loop: strides.count, automaton, conditions)
  }

  /// Builds a fair and accepting loop greedily. Walks to the nearest mark or fairness condition that the loop still
  /// needs, until none is left, and then back to the start.
  ///
  /// - Returns: False if the walk has left the component of its start.
  private func close(_ loop: inout [PathsToGoal.Stride], at start: UInt64) throws(LivenessOutcome.Obstacle) -> Bool {
    let graph = product.graph
    var marks = ~UInt64(0) >> UInt64(64 - product.automaton.markCount)
    // The conditions that the loop has yet to take: weak ones that were enabled in every state so far, and strong ones
    // that were enabled in some state.
    var weak = Set(core.strengths.indices.filter { core.strengths[$0] == .weak })
    var strong = Set<Int>()
    var taken = Set<Int>()

    while true {
      let point = loop.last?.target ?? start
      let isFair = marks == 0 && weak.isEmpty && strong.isEmpty
      if isFair && point == start && !loop.isEmpty { return true }
      let isTaken = graph.labels.map { weak.contains($0.condition) || strong.contains($0.condition) }
      let isDisabled = graph.valuations.map { $0.enabled.count { weak.contains($0) } < weak.count }
      let pathsToGoal = PathsToGoal(product)
      let isFound = try pathsToGoal.search(from: point, within: core) { step, target in
        isFair
          ? target == start
          : step.marks & marks != 0 || isTaken[step.label] || isDisabled[product.valuation(of: step.node)]
      }
      guard isFound else { return false }

      for stride in pathsToGoal.path(from: point).strides {
        loop.append(stride)
        marks &= ~stride.marks
        taken.insert(stride.condition)
        weak = weak.intersection(stride.enabled).subtracting(taken)
        strong = strong.union(stride.enabled.filter { core.strengths[$0] == .strong }).subtracting(taken)
      }
    }
  }

  /// Follows one fixed step from each node until a node repeats, and returns the path to that node.
  private func pathToCycle(from address: UInt64) throws(LivenessOutcome.Obstacle) -> [PathsToGoal.Stride] {
    let pathsToGoal = PathsToGoal(product)
    _ = try pathsToGoal.search(from: address, within: core) { _, _ in true }
    var strides: [PathsToGoal.Stride] = []
    var lengths = [address: 0]
    while true {
      strides += pathsToGoal.path(from: strides.last?.target ?? address).strides
      if let length = lengths.updateValue(strides.count, forKey: strides.last!.target) {
        return Array(strides[..<length])
      }
    }
  }
}

extension ReversedProduct {
  /// The execution that takes these steps from a node. This is a collective operation.
  ///
  /// - Returns: Nil if the steps are not an execution of the specification.
  func lasso(
    from start: UInt64, _ strides: [PathsToGoal.Stride], loop: Int, _ automaton: ProductAutomaton,
    _ conditions: FairnessConditions
  ) -> Lasso? {
    let states = states(at: [start] + strides.map(\.target))
    let steps = strides.enumerated().map { index, stride in
      NumberedLasso.Step(
        action: stride.choice.action, ordinal: stride.choice.ordinal, number: index + 1, letter: stride.letter)
    }
    return Lasso(NumberedLasso(initial: 0, steps: steps, loop: loop), of: graph.system, automaton, conditions) {
      states[$0]
    }
  }

  private func states(at addresses: [UInt64]) -> [[UInt64]] {
    let world = graph.rounds.world
    let places = addresses.map(ReversedProduct.place)
    var writer = WordWriter()
    for place in places where place.rank == world.rank {
      writer.put(graph.packedState(state(of: place.node)))
    }
    var readers = world.allGather(writer.words).map { WordReader($0) }
    return places.map { readers[$0.rank].words() }
  }
}
