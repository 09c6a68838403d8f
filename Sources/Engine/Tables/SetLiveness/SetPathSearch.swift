import DistCheckGraphs
import DistCheckRuntime

/// One state of a product. It has its messages instead of a diagram, so it survives garbage collections.
struct ProductState: Equatable {
  let node: Int32
  let messages: [UInt16]
}

/// A path of a product, with one more state than edges.
struct ProductPath {
  private(set) var states: [ProductState]
  private(set) var edges: [ProductEdge] = []

  init(at start: ProductState) { states = [start] }

  var last: ProductState { states[states.count - 1] }

  mutating func append(_ edge: ProductEdge, in product: SetProduct) {
    let list = product.image(of: product.list(of: last), under: edge)
    states.append(product.shortestState(of: edge.to, among: list))
    edges.append(edge)
  }

  /// The other path must begin in the last state.
  mutating func append(_ other: ProductPath) {
    states += other.states.dropFirst()
    edges += other.edges
  }
}

extension SetProduct {
  func list(of state: ProductState) -> Diagram { workspace.diagrams.only(state.messages) }

  func shortestState(of node: Int32, among set: Diagram) -> ProductState {
    let list = FlatList<UInt16>()
    defer { list.deallocate() }
    workspace.diagrams.pickShortest(of: set, into: list)
    return ProductState(node: node, messages: Array(list.elements))
  }

  /// The states of the specification along a path. Entering the automaton is not a step.
  func realStates(of path: ProductPath) -> [[UInt64]] {
    ([path.states[0]] + zip(path.edges, path.states.dropFirst()).filter { !$0.0.step.isStandstill }.map(\.1)).map {
      workspace.model.learner.state(Situation(core: core(of: $0.node), message: nil, others: list(of: $0)))
    }
  }
}

/// Finds short paths within some states of a product, by an A* search on sets that goes backwards from the ends.
///
/// Its estimate is the distance between nodes. Once it has used up a share of the work, it triples the estimate, and
/// then finds longer paths far sooner.
final class SetPathSearch {
  /// The lists of a node from which an end is so many edges away.
  private struct Layer: Hashable {
    let node: Int32
    let distance: Int
  }

  private static var greedyWeight: Int { 3 }

  private let product: SetProduct
  private let workspace: SetWorkspace
  private let diagrams: Diagrams
  private let bounds: DiagramArray
  private let successors: CompressedRows<Int, Int32>
  private let predecessors: CompressedRows<Int, Int32>
  private let limitOfExactWork: Int

  init(_ product: SetProduct, within bounds: DiagramArray) {
    self.product = product
    self.bounds = bounds
    workspace = product.workspace
    diagrams = workspace.diagrams
    let successors = product.graph(of: bounds, includingWaiting: true)
    self.successors = successors
    var source = 0
    predecessors = CompressedRows(rowCount: product.nodeCount, count: successors.elements.count, row: successors.target)
    {
      while successors.offsets[source + 1] <= $0 { source += 1 }
      return Int32(source)
    }
    limitOfExactWork = workspace.work + max(workspace.options.leastExplanationWork, workspace.work / 16)
  }

  func path(from start: ProductState, to ends: DiagramArray) throws(SetHalt) -> ProductPath {
    let starts = DiagramArray(count: product.nodeCount, in: workspace)
    starts[start.node] = product.list(of: start)
    return try path(from: starts, to: ends)
  }

  /// There must be such a path.
  func path(from starts: DiagramArray, to ends: DiagramArray) throws(SetHalt) -> ProductPath {
    let estimates = distances(from: starts)
    if let path = try path(from: starts, to: ends, estimates, weight: 1) { return path }
    if let path = try path(from: starts, to: ends, estimates, weight: Self.greedyWeight) { return path }
    throw workspace.giveUp("they have no path to a state that they have found", isFailedTest: true)
  }

  /// The number of edges from a start to each node, or -1.
  private func distances(from starts: DiagramArray) -> [Int32] {
    var distances: [Int32] = starts.indices.map { starts[$0].isEmpty ? -1 : 0 }
    var queue = distances.indices.filter { distances[$0] == 0 }[...]
    while let node = queue.popFirst() {
      for target in successors[node] where distances[Int(target)] < 0 {
        distances[Int(target)] = distances[node] + 1
        queue.append(Int(target))
      }
    }
    return distances
  }

  private func path(from starts: DiagramArray, to ends: DiagramArray, _ estimates: [Int32], weight: Int) throws(SetHalt)
    -> ProductPath?
  {
    let sets = DiagramArray(count: 0, in: workspace)
    let seen = DiagramArray(count: product.nodeCount, in: workspace)
    var open: [Layer: Int] = [:]
    var visited: [Int32: [(distance: Int, set: Int)]] = [:]
    // Of two layers with the same estimate, the one nearer to a start comes first.
    var queues: [Int: [Layer]] = [:]

    func offer(_ set: Diagram, _ layer: Layer) {
      guard !set.isEmpty, case let estimate = Int(estimates[Int(layer.node)]), estimate >= 0 else { return }
      if let index = open[layer] { return sets[index] = diagrams.union(sets[index], set) }
      open[layer] = sets.append(set)
      queues[(layer.distance + weight * estimate) << 32 - layer.distance, default: []].append(layer)
    }

    for node in ends.indices.reversed() { offer(ends[node], Layer(node: Int32(node), distance: 0)) }
    while let priority = queues.keys.min() {
      try workspace.pause()
      if weight == 1 && workspace.work > limitOfExactWork { return nil }
      guard let layer = queues[priority]?.popLast(), let index = open.removeValue(forKey: layer) else {
        queues[priority] = nil
        continue
      }

      let set = diagrams.subtracting(seen[layer.node], from: sets[index])
      sets[index] = set
      guard !set.isEmpty else { continue }
      seen[layer.node] = diagrams.union(seen[layer.node], set)
      visited[layer.node, default: []].append((layer.distance, index))

      if case let first = diagrams.intersection(set, starts[layer.node]), !first.isEmpty {
        return try path(from: product.shortestState(of: layer.node, among: first), layer.distance, visited, sets)
      }
      for source in predecessors[Int(layer.node)] {
        product.forEachEdge(from: source) { edge in
          guard edge.to == layer.node else { return }
          let sources = product.sources(among: bounds[source], under: edge, into: set)
          offer(sources, Layer(node: source, distance: layer.distance + 1))
        }
      }
    }
    try workspace.pause()
    return nil
  }

  /// Follows the visited layers forwards, always into the one that is nearest to an end.
  private func path(
    from start: ProductState, _ distance: Int, _ visited: [Int32: [(distance: Int, set: Int)]], _ sets: DiagramArray
  ) throws(SetHalt) -> ProductPath? {
    var path = ProductPath(at: start)
    var distance = distance
    while distance > 0 {
      let list = product.list(of: path.last)
      var best: ProductEdge?
      product.forEachEdge(from: path.last.node, into: bounds) { edge in
        let next = product.image(of: list, under: edge)
        for layer in visited[edge.to] ?? []
        where layer.distance < distance && !diagrams.intersection(next, sets[layer.set]).isEmpty {
          best = edge
          distance = layer.distance
        }
      }
      guard let best else { return nil }
      path.append(best, in: product)
      try workspace.pause()
    }
    try workspace.pause()
    return path
  }
}
