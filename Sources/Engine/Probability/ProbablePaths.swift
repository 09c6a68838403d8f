/// The most probable paths to some states, by Dijkstra's algorithm (Han and Katoen, Counterexamples in Probabilistic
/// Model Checking, 2007).
package struct ProbablePaths {
  package struct Path {
    package var start: Int
    /// Each choice is numbered relative to the first choice of its state.
    package var steps: [(choice: Int, target: Int)]
    /// In continuous time, this probability ignores when the steps happen.
    package var probability: Double
  }

  private struct Node {
    var state: Int
    var parent = -1
    var choice = 0
    var length = 0
    /// The negative base-2 logarithm of the probability.
    var surprise = 0.0
  }

  package private(set) var paths: [Path] = []
  private static let wanted: Int = 3
  private static let maxNodes: Int = 2_000_000

  /// - Parameters:
  ///   - scheduler: The choice for each state, or an empty array to allow any choice.
  ///   - counted: The choices that count as steps, or nil if the length does not matter.
  ///   - end: Given a state and a length, returns true if the path ends there, false if it is useless, and nil if it
  ///     continues.
  package init(
    in model: MarkovModel, from starts: [Int], scheduler: [Int32], counted: Rewards?, end: (Int, Int) -> Bool?
  ) {
    var nodes = starts.map { Node(state: $0) }
    var queue = Heap<Double>()
    for index in nodes.indices { queue.push(index, key: 0) }
    var visits: [Int: Int] = [:]

    while paths.count < Self.wanted, nodes.count < Self.maxNodes, let (_, index) = queue.pop() {
      let node = nodes[index]
      if let isEnd = end(node.state, node.length) {
        if isEnd { paths.append(Self.path(to: index, nodes)) }
        continue
      }

      let key = node.length * model.stateCount + node.state
      visits[key, default: 0] += 1
      guard visits[key] ?? 0 <= Self.wanted else { continue }

      for choice in model.choices(of: node.state) where scheduler.isEmpty || scheduler[node.state] == choice {
        let branches = model.branches[model.branchIndices(of: choice)]
        let total = branches.reduce(0) { $0 + model.numbers.approximate[Int($1.weight)] }
        for branch in branches {
          let surprise = node.surprise + max(0, _log2(total / model.numbers.approximate[Int(branch.weight)]))
          queue.push(nodes.count, key: surprise)
          nodes.append(
            Node(
              state: Int(branch.target), parent: index, choice: choice - model.choices(of: node.state).lowerBound,
              length: node.length + (counted?.isZero(choice) == false ? 1 : 0), surprise: surprise))
        }
      }
    }
  }

  private static func path(to last: Int, _ nodes: [Node]) -> Path {
    let chain = sequence(first: nodes[last]) { $0.parent < 0 ? nil : nodes[$0.parent] }.reversed()
    return Path(
      start: chain[0].state, steps: chain.dropFirst().map { ($0.choice, $0.state) },
      probability: _exp2(-nodes[last].surprise))
  }
}
