import DistCheckKernel

/// Builds a fair loop with all marks, from the result of a `FairCycleSearch`.
final class FairLoop {
  /// What a loop still lacks.
  private enum Need: Equatable {
    case anyEdge
    case mark(Int)
    case condition(Int)
  }

  /// A strongly connected set of states, which has such a loop through each of its states.
  let states: DiagramArray

  private let product: SetProduct
  private let workspace: SetWorkspace
  private let diagrams: Diagrams
  private let images: StepImages
  private let nodes: [Int32]
  private let strengths: [Fairness.Strength?]

  init(
    _ component: SetComponent, _ candidates: DiagramArray, in product: SetProduct, _ strengths: [Fairness.Strength?]
  ) throws(SetHalt) {
    self.product = product
    self.strengths = strengths
    workspace = product.workspace
    diagrams = workspace.diagrams
    images = workspace.images
    nodes = component.nodes
    states = DiagramArray(count: product.nodeCount, in: workspace)
    for node in nodes { states[node] = candidates[node] }
    try narrowToSource(of: component)
  }

  /// Keeps one strongly connected set of states to which no other state leads.
  private func narrowToSource(of component: SetComponent) throws(SetHalt) {
    let closure = SetClosure(product)
    let found = DiagramArray(count: product.nodeCount, in: workspace)
    while let first = nodes.first(where: { !states[$0].isEmpty }) {
      let pivot = product.shortestState(of: first, among: states[first])
      func restart() { for node in nodes { found[node] = node == first ? product.list(of: pivot) : .empty } }

      restart()
      try closure.addPredecessors(to: found, within: states, component)
      for node in nodes { states[node] = found[node] }
      restart()
      try closure.addSuccessors(to: found, within: states, component)

      if nodes.allSatisfy({ found[$0] == states[$0] }) { return }
      for node in nodes { states[node] = diagrams.subtracting(found[node], from: states[node]) }
    }
  }

  /// A loop from one of `states`. It makes one detour for each need that the shorter loop leaves open.
  func loop(from start: ProductState) throws(SetHalt) -> ProductPath {
    let search = SetPathSearch(product, within: states)
    let goals = DiagramArray(count: product.nodeCount, in: workspace)
    var outward = ProductPath(at: start)

    for _ in 0...strengths.count + product.automaton.markCount + 1 {
      for node in nodes { goals[node] = node == start.node ? product.list(of: start) : .empty }
      var loop = outward
      loop.append(try search.path(from: outward.last, to: goals))
      guard let need = need(of: loop) else { return loop }

      for node in nodes {
        goals[node] = lists(of: node, meeting: need)
        try workspace.pause()
      }
      outward.append(try search.path(from: outward.last, to: goals))
      let node = outward.last.node
      let list = product.list(of: outward.last)
      let edge = edges(from: node, meeting: need).first {
        !product.sources(among: list, under: $0, into: states[$0.to]).isEmpty
      }
      if let edge { outward.append(edge, in: product) }
    }
    throw workspace.giveUp("they cannot build the fair cycle that they have found", isFailedTest: true)
  }

  private func edges(from node: Int32, meeting need: Need) -> [ProductEdge] {
    var edges: [ProductEdge] = []
    product.forEachEdge(from: node, into: states) { edge in
      switch need {
      case .anyEdge: edges.append(edge)
      case .mark(let mark): if product.marks(of: edge) >> mark & 1 == 1 { edges.append(edge) }
      case .condition(let condition): if images.condition(of: edge.step) == condition { edges.append(edge) }
      }
    }
    return edges
  }

  /// The lists in which an edge meets a need, or in which a weak condition is disabled.
  private func lists(of node: Int32, meeting need: Need) -> Diagram {
    guard !states[node].isEmpty else { return .empty }
    let lists = edges(from: node, meeting: need).reduce(.empty) {
      diagrams.union($0, product.sources(among: states[node], under: $1, into: states[$1.to]))
    }
    guard case .condition(let condition) = need, strengths[condition] == .weak else { return lists }

    let disabled = images.lists(of: states[node], in: product.core(of: node)) { images.condition(of: $0) == condition }
    return diagrams.union(lists, disabled)
  }

  private func need(of loop: ProductPath) -> Need? {
    let marks = loop.edges.reduce(0) { $0 | product.marks(of: $1) }
    if let mark = (0..<product.automaton.markCount).first(where: { marks >> $0 & 1 == 0 }) { return .mark(mark) }

    // As in TLA+, a step meets the conditions of all instances that have the same result.
    var positions: [Int: Set<Int>] = [:]
    var met: Set<Int> = []
    for (position, state) in loop.states.enumerated().prefix(max(1, loop.edges.count)) {
      let core = product.core(of: state.node)
      let list = product.list(of: state)
      let next = loop.states.dropFirst(position + 1).first.map { (product.core(of: $0.node), product.list(of: $0)) }
      images.forEachStep(from: core) { step in
        guard case let condition = images.condition(of: step), condition >= 0, strengths[condition] != nil,
          case let image = images.image(of: list, under: step, in: core), !image.isEmpty
        else { return }
        positions[condition, default: []].insert(position)
        if let next, next == (Int(step.target), image) { met.insert(condition) }
      }
    }

    let missed = positions.filter { condition, enabled in
      !met.contains(condition) && (strengths[condition] == .strong || enabled.count >= loop.edges.count)
    }
    return missed.keys.min().map(Need.condition) ?? (loop.edges.isEmpty ? .anyEdge : nil)
  }
}
