import DistCheckKernel

/// Looks for a fair cycle with all marks of the automaton, in one component of a product at a time.
///
/// `candidates` are the states that may still lie on such a cycle. Four rules remove edges and candidates, and the
/// component splits as it loses edges. Only the last rule, which is needed for exactness, closes sets under steps.
final class FairCycleSearch {
  /// The fair steps of one node that belong to one condition, whether they stay in the component or not.
  private struct Offer {
    let node: Int32
    let steps: ArraySlice<LearnedStep>
  }

  let candidates: DiagramArray
  /// Whether the rules have had to look at the lists of some component, because its graph alone allows a cycle.
  private(set) var hasUsedFixpoint: Bool = false

  private let product: SetProduct
  private let workspace: SetWorkspace
  private let diagrams: Diagrams
  private let images: StepImages
  private let closure: SetClosure
  private let kept: DiagramArray
  private var traffic: MessageTraffic
  private var strengths: [Fairness.Strength?] = []

  init(_ product: SetProduct) {
    self.product = product
    workspace = product.workspace
    diagrams = workspace.diagrams
    images = workspace.images
    closure = SetClosure(product)
    traffic = MessageTraffic(images)
    candidates = DiagramArray(count: product.nodeCount, in: workspace)
    kept = DiagramArray(count: product.nodeCount, in: workspace)
  }

  /// Returns a component with a fair cycle, or nil if there is none. Among the `candidates` of the result, every
  /// strongly connected set of states that no other candidate leads to is fair, and has all marks.
  ///
  /// - Parameter strengths: For each fairness condition, how it is assumed.
  func find(assuming strengths: [Fairness.Strength?]) throws(SetHalt) -> SetComponent? {
    self.strengths = strengths
    defer { workspace.graphBytes = 0 }
    // Cores are numbered as they are found, so this order prefers short lassos.
    let components = product.components
    let firstNodes = components.offsets.dropLast().map { components.elements[$0] }
    for row in firstNodes.indices.sorted(by: { firstNodes[$0] < firstNodes[$1] }) {
      for node in components[row] { candidates[node] = product.reached[node] }
      var open = [SetComponent(components[row], in: product, within: candidates)]
      workspace.graphBytes = 3 * open[0].byteCount

      while var component = open.popLast() {
        try workspace.pause()
        dropUnbalancedEdges(of: &component)
        guard hasAllMarks(component) else { continue }
        if let parts = component.parts {
          open += parts.reversed()
          continue
        }

        let offers = offers(in: component)
        try cutStates(of: component, offers)
        if try !dropDeadEdges(of: &component), try !shrink(component, offers) { return component }
        open.append(component)
      }
    }
    return nil
  }

  private func hasAllMarks(_ component: SetComponent) -> Bool {
    !component.edges.isEmpty
      && component.edges.reduce(0) { $0 | product.marks(of: $1) }.nonzeroBitCount == product.automaton.markCount
  }

  /// The offers of each assumed condition, in the order of the conditions.
  private func offers(in component: SetComponent) -> [(condition: Int, offers: [Offer])] {
    var offers: [Int: [Offer]] = [:]
    for node in component.nodes where !candidates[node].isEmpty {
      var steps: [LearnedStep] = []
      images.forEachStep(from: product.core(of: node)) { step in
        if case let condition = images.condition(of: step), condition >= 0, strengths[condition] != nil {
          steps.append(step)
        }
      }
      steps.sort { images.condition(of: $0) < images.condition(of: $1) }

      var rest = steps[...]
      while let condition = rest.first.map(images.condition) {
        let own = rest.prefix { images.condition(of: $0) == condition }
        offers[condition, default: []].append(Offer(node: node, steps: own))
        rest = rest[own.endIndex...]
      }
    }
    return offers.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  private func candidates(of node: Int32, enablingNoneOf steps: some Collection<LearnedStep>) -> Diagram {
    images.lists(of: candidates[node], enablingNoneOf: steps, in: product.core(of: node))
  }

  // MARK: Rule 1

  /// A cycle sends every message that it receives, and consumes every message that it sends. Afterwards, `traffic` is
  /// that of the remaining edges.
  private func dropUnbalancedEdges(of component: inout SetComponent) {
    var count = -1
    while exchange(&count, with: component.edges.count) != component.edges.count {
      traffic.measure(component.edges)
      component.edges.removeAll { !traffic.isBalanced($0.step, in: product.core(of: $0.from)) }
    }
  }

  // MARK: Rule 2

  /// If no edge meets a condition, a strongly fair cycle avoids the states that enable it. A weakly fair cycle avoids
  /// those after which it would stay enabled.
  private func cutStates(of component: SetComponent, _ offers: [(condition: Int, offers: [Offer])]) throws(SetHalt) {
    var isMet = [Bool](repeating: false, count: strengths.count + 1)
    for edge in component.edges { isMet[images.condition(of: edge.step) + 1] = true }

    var nodesWithMessage: [UInt16: Int]?
    for (condition, offers) in offers where !isMet[condition + 1] {
      var lasting: Set<UInt16>?
      if strengths[condition] == .weak { lasting = lastingMessages(of: offers, in: component, &nodesWithMessage) }
      guard lasting?.isEmpty != true else { continue }

      for offer in offers {
        let core = product.core(of: offer.node)
        let steps = offer.steps.lazy.filter { [images] step in
          lasting.map { $0.contains(step.message) && images.isUnconditional(step, in: core) } ?? true
        }
        candidates[offer.node] = candidates(of: offer.node, enablingNoneOf: steps)
        try workspace.pause()
      }
    }
  }

  /// The messages that keep a condition enabled forever: no edge consumes them, and every node in which they can be
  /// received has a step for them. `noMessage` stands for a step that needs none.
  ///
  /// - Parameter nodesWithMessage: The number of nodes in which each message can be received, once it is known.
  private func lastingMessages(
    of offers: [Offer], in component: SetComponent, _ nodesWithMessage: inout [UInt16: Int]?
  ) -> Set<UInt16> {
    var accepting: [UInt16: (count: Int, last: Int32)] = [:]
    for offer in offers {
      for step in offer.steps where images.isUnconditional(step, in: product.core(of: offer.node)) {
        guard !(step.received.map(traffic.isConsumed) ?? false), accepting[step.message]?.last != offer.node else {
          continue
        }
        accepting[step.message] = ((accepting[step.message]?.count ?? 0) + 1, offer.node)
      }
    }

    return Set(
      accepting.filter { message, accepted in
        if accepted.count == component.nodes.count { return true }
        let counts = nodesWithMessage ?? countNodesWithMessage(in: component)
        nodesWithMessage = counts
        return accepted.count == counts[message]
      }.keys)
  }

  private func countNodesWithMessage(in component: SetComponent) -> [UInt16: Int] {
    var counts: [UInt16: Int] = [:]
    for node in component.nodes {
      workspace.model.steps.forEachLearnedMessage(in: product.core(of: node)) { counts[$0, default: 0] += 1 }
    }
    return counts
  }

  // MARK: Rule 3

  /// An edge of a cycle leads from a candidate to a candidate. Returns whether any edge was dropped.
  private func dropDeadEdges(of component: inout SetComponent) throws(SetHalt) -> Bool {
    var count = 0
    for (index, edge) in component.edges.enumerated() where !candidates[edge.to].isEmpty {
      if !image(under: edge).isEmpty {
        component.edges[count] = edge
        count += 1
      }
      if index % 16 == 0 { try workspace.pause() }
    }
    defer { component.edges.removeLast(component.edges.count - count) }
    return count < component.edges.count
  }

  private func image(under edge: ProductEdge) -> Diagram {
    diagrams.intersection(product.image(of: candidates[edge.from], under: edge), candidates[edge.to])
  }

  // MARK: Rule 4

  /// One round of the fixpoint of Emerson and Lei (1986), with successors only: a state on a fair cycle can be reached
  /// from a place where each condition is met, and from each mark. Returns whether any candidate was removed.
  private func shrink(_ component: SetComponent, _ offers: [(condition: Int, offers: [Offer])]) throws(SetHalt) -> Bool
  {
    hasUsedFixpoint = true
    let edgesOf = Dictionary(grouping: component.edges.indices) { images.condition(of: component.edges[$0].step) }
    var hasShrunk = false
    for mark in 0..<product.automaton.markCount {
      let marked = component.edges.indices.filter { product.marks(of: component.edges[$0]) >> mark & 1 == 1 }
      if try keepSuccessors(of: marked, in: component) { hasShrunk = true }
    }

    // The conditions that no edge meets remove the most. Once there is a change, the cheaper rules may apply again.
    for (condition, offers) in offers where edgesOf[condition] == nil {
      if try keepStates(meeting: condition, offers, [], in: component) { hasShrunk = true }
    }
    for (condition, offers) in offers where !hasShrunk {
      guard let edges = edgesOf[condition] else { continue }
      hasShrunk = try keepStates(meeting: condition, offers, edges, in: component)
    }

    // Without marks, a state in which nothing fair is enabled would stay, even if it is not on any cycle.
    if hasShrunk || product.automaton.markCount > 0 { return hasShrunk }
    return try keepSuccessors(of: Array(component.edges.indices), in: component)
  }

  private func keepSuccessors(of edges: [Int], in component: SetComponent) throws(SetHalt) -> Bool {
    for node in component.nodes { kept[node] = .empty }
    try addSuccessors(of: edges, in: component)
    return keep(in: component)
  }

  private func keepStates(meeting condition: Int, _ offers: [Offer], _ edges: [Int], in component: SetComponent)
    throws(SetHalt) -> Bool
  {
    func addDisabledStates() throws(SetHalt) -> Bool {
      var rest = offers[...]
      for node in component.nodes {
        let offer = rest.first?.node == node ? rest.popFirst() : nil
        kept[node] = diagrams.union(
          kept[node], offer.map { candidates(of: node, enablingNoneOf: $0.steps) } ?? candidates[node])
        if offer != nil { try workspace.pause() }
      }
      return component.nodes.contains { kept[$0] != candidates[$0] }
    }

    for node in component.nodes { kept[node] = .empty }
    guard try addDisabledStates() else { return false }
    // Under strong fairness, it is not enough that the condition was disabled earlier.
    let isStrong = strengths[condition] == .strong
    if isStrong { for node in component.nodes { kept[node] = .empty } }
    try addSuccessors(of: edges, in: component)
    if isStrong { _ = try addDisabledStates() }
    return keep(in: component)
  }

  /// Adds the targets of some edges to `kept`, and then all candidates that can be reached from `kept`.
  private func addSuccessors(of edges: [Int], in component: SetComponent) throws(SetHalt) {
    for (position, index) in edges.enumerated() {
      let edge = component.edges[index]
      if kept[edge.to] != candidates[edge.to] { kept[edge.to] = diagrams.union(kept[edge.to], image(under: edge)) }
      if position % 16 == 0 { try workspace.pause() }
    }
    try closure.addSuccessors(to: kept, within: candidates, component)
  }

  private func keep(in component: SetComponent) -> Bool {
    component.nodes.count { exchange(&candidates[$0], with: kept[$0]) != kept[$0] } > 0
  }
}
