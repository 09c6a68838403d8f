import DistCheckGraphs

/// Some nodes of a product, and edges between them. The edges of the whole product are never stored.
struct SetComponent {
  /// In ascending order.
  let nodes: [Int32]
  /// In the order of their sources.
  var edges: [ProductEdge] = []

  private init(nodes: [Int32]) { self.nodes = nodes }

  /// - Parameter sets: The nodes whose sets are empty get no edges.
  init(_ nodes: ArraySlice<Int32>, in product: SetProduct, within sets: DiagramArray) {
    self.nodes = Array(nodes)
    for node in nodes where !sets[node].isEmpty {
      product.forEachEdge(from: node, into: sets) { if Self.contains($0.to, nodes) { edges.append($0) } }
    }
  }

  /// The position of a node among sorted nodes, or of the next greater one.
  private static func position(of node: Int32, in nodes: ArraySlice<Int32>) -> Int {
    var low = nodes.startIndex
    var high = nodes.endIndex
    while low < high {
      let middle = (low + high) / 2
      if nodes[middle] < node { low = middle + 1 } else { high = middle }
    }
    return low
  }

  static func contains(_ node: Int32, _ nodes: ArraySlice<Int32>) -> Bool {
    let position = position(of: node, in: nodes)
    return position < nodes.endIndex && nodes[position] == node
  }

  func position(of node: Int32) -> Int { Self.position(of: node, in: nodes[...]) }

  var byteCount: Int { edges.count * MemoryLayout<ProductEdge>.stride }

  /// The strongly connected components that have an edge, or nil if all nodes form one.
  var parts: [SetComponent]? {
    guard nodes.count > 1 else { return nil }
    let sources = edges.map { Int32(position(of: $0.from)) }
    let graph = CompressedRows<Int, Int32>(rowCount: nodes.count, count: edges.count) {
      Int(sources[$0])
    } element: {
      Int32(position(of: edges[$0].to))
    }
    let (ofNode, count) = graph.stronglyConnectedComponents()
    guard count > 1 else { return nil }

    let members = CompressedRows<Int, Int32>(rowCount: count, count: nodes.count) {
      ofNode[$0]
    } element: {
      nodes[$0]
    }
    var parts: [Int: SetComponent] = [:]
    for index in edges.indices {
      let part = ofNode[Int(sources[index])]
      guard part == ofNode[graph.target(ofEdge: index)] else { continue }
      parts[part, default: SetComponent(nodes: Array(members[part]))].edges.append(edges[index])
    }
    return parts.values.sorted { $0.nodes[0] < $1.nodes[0] }
  }
}

/// Closes sets of lists under the edges of a component. Like the sweep, it first closes a node's set under the edges
/// that stay in that node.
final class SetClosure {
  private unowned(unsafe) let product: SetProduct
  private let diagrams: Diagrams
  /// For each node, whether its set has grown since its edges were followed.
  private var hasGrown: [Bool]

  init(_ product: SetProduct) {
    self.product = product
    diagrams = product.workspace.diagrams
    hasGrown = [Bool](repeating: false, count: product.nodeCount)
  }

  /// Adds the lists of `bounds` that a path within `bounds` reaches from the sets.
  func addSuccessors(to sets: DiagramArray, within bounds: DiagramArray, _ component: SetComponent) throws(SetHalt) {
    try close(sets, within: bounds, component.nodes, component.edges, ends: { ($0.from, $0.to) }) { edge in
      diagrams.intersection(product.image(of: sets[edge.from], under: edge), bounds[edge.to])
    }
  }

  /// Adds the lists of `bounds` from which a path within `bounds` reaches the sets.
  func addPredecessors(to sets: DiagramArray, within bounds: DiagramArray, _ component: SetComponent) throws(SetHalt) {
    let edges = component.edges.sorted { $0.to > $1.to }
    try close(sets, within: bounds, component.nodes, edges, ends: { ($0.to, $0.from) }) { edge in
      product.sources(among: bounds[edge.from], under: edge, into: sets[edge.to])
    }
  }

  /// - Parameter edges: Those with the same origin are adjacent.
  @inline(__always)
  private func close(
    _ sets: DiagramArray, within bounds: DiagramArray, _ nodes: [Int32], _ edges: [ProductEdge],
    ends: (ProductEdge) -> (origin: Int32, end: Int32), lists: (ProductEdge) -> Diagram
  ) throws(SetHalt) {
    func follow(_ edge: ProductEdge) -> Bool {
      let end = ends(edge).end
      let old = sets[end]
      guard old != bounds[end] else { return false }
      sets[end] = diagrams.union(old, lists(edge))
      if sets[end] != old { hasGrown[Int(end)] = true }
      return sets[end] != old
    }

    for node in nodes { hasGrown[Int(node)] = !sets[node].isEmpty }
    var isOpen = true
    while exchange(&isOpen, with: false) {
      var rest = edges[...]
      while let origin = rest.first.map({ ends($0).origin }) {
        let own = rest.prefix { ends($0).origin == origin }
        rest = rest[own.endIndex...]
        guard hasGrown[Int(origin)] else { continue }

        while exchange(&hasGrown[Int(origin)], with: false) {
          for edge in own where edge.from == edge.to { _ = follow(edge) }
          try product.workspace.pause()
        }
        for edge in own where edge.from != edge.to && follow(edge) { isOpen = true }
      }
    }
    try product.workspace.pause()
  }
}
