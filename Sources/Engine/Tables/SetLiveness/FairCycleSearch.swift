import DistCheckGraphs
import DistCheckKernel
import DistCheckRuntime

/// Looks for a fair cycle with all marks of the automaton, in one component of a product at a time.
///
/// `candidates` are the states that may still lie on such a cycle. Four rules remove edges and candidates, and the
/// component splits as it loses edges. Only the last rule, which is needed for exactness, closes sets under steps.
final class FairCycleSearch {
  /// A step that belongs to an assumed condition, whether it stays in the component or not.
  private struct FairStep: BitwiseCopyable {
    let node: Int32
    let condition: Int32
    let step: LearnedStep
    let isUnconditional: Bool

    /// Identifies the condition together with the message.
    var receipt: Int { Int(condition) << 16 | Int(step.message) }
  }

  let candidates: DiagramArray
  /// Whether rule 4 has been needed for some component.
  private(set) var hasUsedFixpoint: Bool = false

  private let product: SetProduct
  private let workspace: SetWorkspace
  private let diagrams: Diagrams
  private let images: StepImages
  private let closure: SetClosure
  private let kept: DiagramArray
  private let disabled: DiagramArray
  private var traffic: MessageTraffic
  private var strengths: [Fairness.Strength?] = []
  /// The fair steps of the current component, in the order of their nodes.
  private let fairSteps: FlatList<FairStep> = FlatList()
  private let chosen: FlatList<LearnedStep> = FlatList()
  /// The rows of the product's components, except those that are known to have no cycle under any fairness.
  private var rows: [Int]

  init(_ product: SetProduct) {
    self.product = product
    workspace = product.workspace
    diagrams = workspace.diagrams
    images = workspace.images
    closure = SetClosure(product)
    traffic = MessageTraffic(images)
    candidates = DiagramArray(count: product.nodeCount, in: workspace)
    kept = DiagramArray(count: product.nodeCount, in: workspace)
    disabled = DiagramArray(count: product.nodeCount, in: workspace)

    // Cores are numbered as they are found, so this order prefers short lassos.
    let components = product.components
    let firstNodes = components.offsets.dropLast().map { components.elements[$0] }
    rows = firstNodes.indices.sorted { firstNodes[$0] < firstNodes[$1] }
  }

  deinit {
    fairSteps.deallocate()
    chosen.deallocate()
  }

  /// Returns a component with a fair cycle, or nil if there is none. Among the `candidates` of the result, every
  /// strongly connected set of states that no other candidate leads to is fair, and has all marks.
  ///
  /// - Parameter strengths: For each fairness condition, how it is assumed.
  func find(assuming strengths: [Fairness.Strength?]) throws(SetHalt) -> SetComponent? {
    self.strengths = strengths
    var acyclic: Set<Int> = []
    defer {
      workspace.graphBytes = 0
      rows.removeAll(where: acyclic.contains)
    }

    for row in rows {
      let nodes = product.components[row]
      for node in nodes { candidates[node] = product.reached[node] }
      var whole = SetComponent(nodes, in: product, within: candidates)
      workspace.graphBytes = 3 * whole.byteCount
      dropUnbalancedEdges(of: &whole)
      try workspace.pause()
      if !hasAllMarks(whole) { acyclic.insert(row) } else if let found = try find(in: whole) { return found }
    }
    return nil
  }

  /// - Parameter whole: The component to which rule 1 was applied last.
  private func find(in whole: consuming SetComponent) throws(SetHalt) -> SetComponent? {
    var open = [whole]
    var isBalanced = true
    while var component = open.popLast() {
      if !exchange(&isBalanced, with: false) { dropUnbalancedEdges(of: &component) }
      try workspace.pause()
      guard hasAllMarks(component) else { continue }
      if let parts = component.parts {
        open += parts.reversed()
        continue
      }

      listFairSteps(of: component)
      try cutStates(of: component)
      if try !dropDeadEdges(of: &component), try !shrink(component) { return component }
      open.append(component)
    }
    return nil
  }

  private func hasAllMarks(_ component: SetComponent) -> Bool {
    !component.edges.isEmpty
      && component.edges.reduce(0) { $0 | product.marks(of: $1) }.nonzeroBitCount == product.automaton.markCount
  }

  private func listFairSteps(of component: SetComponent) {
    fairSteps.removeAll()
    for node in component.nodes where !candidates[node].isEmpty {
      let core = product.core(of: node)
      images.forEachStep(from: core) { step in
        guard case let condition = images.condition(of: step), condition >= 0, strengths[condition] != nil else {
          return
        }
        fairSteps.append(
          FairStep(
            node: node, condition: Int32(condition), step: step, isUnconditional: images.isUnconditional(step, in: core)
          ))
      }
    }
    workspace.addWork(fairSteps.count)
  }

  /// Removes the lists in which one of some steps is enabled. The steps must be in the order of their nodes.
  private func removeLists(
    from sets: DiagramArray, enabling steps: some Collection<FairStep>, where isChosen: (FairStep) -> Bool
  )
    throws(SetHalt)
  {
    var index = steps.startIndex
    while index != steps.endIndex {
      let node = steps[index].node
      chosen.removeAll()
      while index != steps.endIndex && steps[index].node == node {
        if isChosen(steps[index]) { chosen.append(steps[index].step) }
        steps.formIndex(after: &index)
      }
      guard chosen.count > 0 else { continue }
      sets[node] = images.lists(of: sets[node], enablingNoneOf: chosen.elements, in: product.core(of: node))
      try workspace.pause()
    }
  }

  // MARK: Rule 1

  /// A cycle sends every message that it receives, and consumes every message that it sends. Afterwards, `traffic` is
  /// that of the remaining edges.
  private func dropUnbalancedEdges(of component: inout SetComponent) {
    var count = -1
    while exchange(&count, with: component.edges.count) != component.edges.count {
      workspace.addWork(count)
      traffic.measure(component.edges)
      component.edges.removeAll { !traffic.isBalanced($0.step, in: product.core(of: $0.from)) }
    }
  }

  // MARK: Rule 2

  /// If no edge meets a condition, a strongly fair cycle avoids the states that enable it. A weakly fair cycle avoids
  /// those after which it would stay enabled.
  private func cutStates(of component: SetComponent) throws(SetHalt) {
    var unmet = strengths
    for edge in component.edges {
      if case let condition = images.condition(of: edge.step), condition >= 0 { unmet[condition] = nil }
    }
    let lasting = lastingReceipts(in: component) { unmet[$0] == .weak }
    try removeLists(from: candidates, enabling: fairSteps.elements) { step in
      guard let strength = unmet[Int(step.condition)] else { return false }
      return strength == .strong || step.isUnconditional && lasting.contains(step.receipt)
    }
  }

  /// The conditions and messages such that the message keeps the condition enabled forever: no edge consumes it, and
  /// every node in which it can be received has a step for it. `noMessage` stands for a step that needs none.
  private func lastingReceipts(in component: SetComponent, of isWanted: (_ condition: Int) -> Bool) -> Set<Int> {
    var accepting: [Int: (count: Int, last: Int32)] = [:]
    for fair in fairSteps.elements where fair.isUnconditional && isWanted(Int(fair.condition)) {
      guard !(fair.step.received.map(traffic.isConsumed) ?? false) else { continue }
      let known = accepting[fair.receipt] ?? (0, -1)
      if known.last != fair.node { accepting[fair.receipt] = (known.count + 1, fair.node) }
    }

    let needsCounts = accepting.values.contains { $0.count < component.nodes.count }
    let counts = needsCounts ? countNodesWithMessage(in: component) : []
    let lasting = accepting.filter { receipt, accepted in
      let message = receipt & 0xFFFF
      return accepted.count == (message < counts.count ? counts[message] : component.nodes.count)
    }
    return Set(lasting.keys)
  }

  /// For each message, the number of nodes in which it can be received.
  private func countNodesWithMessage(in component: SetComponent) -> [Int] {
    var counts = [Int](repeating: 0, count: diagrams.messages.count)
    for node in component.nodes {
      workspace.model.steps.forEachLearnedMessage(in: product.core(of: node)) { counts[Int($0)] += 1 }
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
  private func shrink(_ component: SetComponent) throws(SetHalt) -> Bool {
    hasUsedFixpoint = true
    let edgesOf = CompressedRows<Int, Int>(rowCount: strengths.count + 1, count: component.edges.count) {
      1 + images.condition(of: component.edges[$0].step)
    } element: {
      $0
    }
    let stepsOf = CompressedRows<Int, FairStep>(rowCount: strengths.count, count: fairSteps.count) {
      Int(fairSteps[$0].condition)
    } element: {
      fairSteps[$0]
    }
    let offered = strengths.indices.filter { !stepsOf[$0].isEmpty }

    var hasShrunk = false
    for mark in 0..<product.automaton.markCount {
      let marked = component.edges.indices.filter { product.marks(of: component.edges[$0]) >> mark & 1 == 1 }
      if try keepSuccessors(of: marked[...], in: component) { hasShrunk = true }
    }

    // The conditions that no edge meets remove the most. Once there is a change, the cheaper rules may apply again.
    for condition in offered where edgesOf[1 + condition].isEmpty {
      if try keepStates(meeting: condition, stepsOf[condition], [], in: component) { hasShrunk = true }
    }
    for condition in offered where !hasShrunk && !edgesOf[1 + condition].isEmpty {
      hasShrunk = try keepStates(meeting: condition, stepsOf[condition], edgesOf[1 + condition], in: component)
    }

    // Without marks, a state in which nothing fair is enabled would stay, even if it is not on any cycle.
    if hasShrunk || product.automaton.markCount > 0 { return hasShrunk }
    return try keepSuccessors(of: ArraySlice(component.edges.indices), in: component)
  }

  private func keepSuccessors(of edges: ArraySlice<Int>, in component: SetComponent) throws(SetHalt) -> Bool {
    for node in component.nodes { kept[node] = .empty }
    try addSuccessors(of: edges, in: component)
    return keep(in: component)
  }

  private func keepStates(
    meeting condition: Int, _ steps: ArraySlice<FairStep>, _ edges: ArraySlice<Int>, in component: SetComponent
  ) throws(SetHalt) -> Bool {
    workspace.addWork(component.nodes.count)
    for node in component.nodes { disabled[node] = candidates[node] }
    try removeLists(from: disabled, enabling: steps) { _ in true }
    guard component.nodes.contains(where: { disabled[$0] != candidates[$0] }) else { return false }

    // Under strong fairness, it is not enough that the condition was disabled earlier.
    let isStrong = strengths[condition] == .strong
    for node in component.nodes { kept[node] = isStrong ? .empty : disabled[node] }
    try addSuccessors(of: edges, in: component)
    for node in component.nodes where isStrong {
      kept[node] = diagrams.union(kept[node], disabled[node])
      try workspace.pause()
    }
    return keep(in: component)
  }

  /// Adds the targets of some edges to `kept`, and then all candidates that can be reached from `kept`.
  private func addSuccessors(of edges: ArraySlice<Int>, in component: SetComponent) throws(SetHalt) {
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
