import DistCheckRuntime
import DistCheckTemporal

/// A node of the product: a pair of an automaton state and a stored state.
///
/// Both fit in 32 bits, because `NodeOrder.array` refuses larger products.
private struct ProductNode: Hashable, Comparable {
  private let rawAutomatonState: UInt32
  private let rawNumber: UInt32

  var automatonState: Int { Int(rawAutomatonState) }
  var number: Int { Int(rawNumber) }

  init(automatonState: Int, number: Int) {
    rawAutomatonState = UInt32(automatonState)
    rawNumber = UInt32(number)
  }

  init(index: Int, in numbering: ProductNumbering) {
    self.init(automatonState: numbering.automatonState(at: index), number: numbering.state(at: index))
  }

  /// The node's index in arrays that cover the whole product, which is how `ProductSearch` identifies it.
  func index(in numbering: ProductNumbering) -> Int {
    assert(number < numbering.stateLimit)
    return numbering.index(automatonState: automatonState, state: number)
  }

  static func < (left: ProductNode, right: ProductNode) -> Bool {
    (left.rawAutomatonState, left.rawNumber) < (right.rawAutomatonState, right.rawNumber)
  }
}

/// Finds a short lasso, once a product search has shown that one exists.
///
/// The finder explores the product again, breadth-first from the initial states, until the stem alone would be as long
/// as the best lasso so far. It considers each node that is on a fair cycle or in which a behaviour may stop, and looks
/// for the shortest fair loop through that node. While its budget lasts, that search is exact, over pairs of a node and
/// a mark set. Afterwards it is greedy, and always heads for the nearest missing mark.
///
/// Each level is sorted by the contents of its states, so the lasso depends only on the specification.
final class LassoFinder<Store: NumberedStore> {
  private let search: ProductSearch<Store>
  private let automaton: ProductAutomaton
  private let expansion: NumberedExpansion<Store>
  private let numbering: ProductNumbering
  private let shouldStop: () -> Bool
  /// Whether time has run out. Every long-running loop checks this.
  private var isGivenUp = false
  private var cache: [ProductNode: Outgoing] = [:]
  /// The remaining work budget for finding shortest loops, counted in visited (node, mark set) pairs.
  private var budget: Int
  /// For each node, one plus the index of the node from which it was first reached. An initial node is its own parent.
  /// The nodes that are waiting to enter the automaton come last.
  private let memory: PagedMemory
  private let parents: UnsafeMutablePointer<UInt32>

  private struct Edge {
    var target: ProductNode
    var set: UInt32
    var step: NumberedLasso.Step
  }

  private struct Outgoing {
    var set: UInt32
    var edges: [Edge]
    var canStop: Bool
  }

  /// A node on a candidate loop, with the mark set of the path that leads to it.
  private struct Visit {
    var node: ProductNode
    var parent = -1
    var edge: Edge?
    var set = MarkSets.identity
    var depth = 0
  }

  private struct Candidate {
    var node: ProductNode
    var depth: Int
    var loop: [Edge]
    var length: Int { depth + loop.count }
  }

  init(_ search: ProductSearch<Store>, budget: Int, shouldStop: @escaping () -> Bool) throws(OutOfMemory) {
    self.search = search
    automaton = search.automaton
    expansion = search.expansion
    self.budget = budget
    self.shouldStop = shouldStop
    numbering = ProductNumbering(stateLimit: expansion.store.numberLimit)
    memory = try NodeOrder.array(nodes: numbering.nodeCount(automatonStates: automaton.stateCount + 1))
    parents = memory.base.assumingMemoryBound(to: UInt32.self)
  }

  deinit { memory.release() }

  private func mustGiveUp() -> Bool {
    if !isGivenUp { isGivenUp = shouldStop() }
    return isGivenUp
  }

  /// The extra automaton state of the nodes that have not entered the automaton yet.
  private var waiting: Int { automaton.stateCount }

  private func index(of node: ProductNode) -> Int { node.index(in: numbering) }

  private func isFair(_ node: ProductNode) -> Bool { search.isFair(index(of: node)) }

  /// Returns a shortest or nearly shortest lasso, or nil if time ran out.
  func find(from initial: [Int]) -> NumberedLasso? {
    var level: [ProductNode] = []
    for number in initial {
      if automaton.automaton.entersAnywhere {
        discover(ProductNode(automatonState: waiting, number: number), from: nil, &level)
      } else {
        for entry in entries(of: number) { discover(entry, from: nil, &level) }
      }
    }

    var best: Candidate?
    var depth = 0
    while !level.isEmpty && depth < best?.length ?? Int.max {
      // Entering the automaton is not a step of the system, so the entry nodes belong to the current level.
      for node in level where node.automatonState == waiting {
        for entry in entries(of: node.number) { discover(entry, from: node, &level) }
      }
      guard let inOrder = sorted(level) else { return nil }
      level = inOrder

      var next: [ProductNode] = []
      for node in level {
        if mustGiveUp() { return nil }
        if node.automatonState == waiting {
          expansion.load(node.number)
          expansion.forEachStep { k in
            guard expansion.numbers[k] >= 0 else { return }
            discover(ProductNode(automatonState: waiting, number: expansion.numbers[k]), from: node, &next)
          }
          continue
        }
        let outgoing = expand(node)
        consider(node, outgoing, depth, &best)
        if isGivenUp { return nil }
        for edge in outgoing.edges { discover(edge.target, from: node, &next) }
      }
      level = next
      depth += 1
    }
    return best.map(lasso)
  }

  private func discover(_ node: ProductNode, from parent: ProductNode?, _ level: inout [ProductNode]) {
    guard parents[index(of: node)] == 0 else { return }
    parents[index(of: node)] = UInt32(index(of: parent ?? node) + 1)
    level.append(node)
  }

  /// Returns nil for an initial node.
  private func parent(of node: ProductNode) -> ProductNode? {
    let parent = ProductNode(index: Int(parents[index(of: node)]) - 1, in: numbering)
    return parent == node ? nil : parent
  }

  /// Sorts nodes by the contents of their states, and then by their automaton states. Returns nil if time ran out.
  private func sorted(_ nodes: [ProductNode]) -> [ProductNode]? {
    var keys: [[UInt64]] = []
    keys.reserveCapacity(nodes.count)
    for node in nodes {
      if keys.count & 4095 == 4095 && mustGiveUp() { return nil }
      keys.append(expansion.loadPacked(node.number))
    }
    return nodes.indices.sorted {
      keys[$0] == keys[$1]
        ? nodes[$0].automatonState < nodes[$1].automatonState : keys[$0].lexicographicallyPrecedes(keys[$1])
    }.map { nodes[$0] }
  }

  private func entries(of number: Int) -> [ProductNode] {
    expansion.load(number)
    let letter = automaton.letter(expansion.source)
    return automaton.automaton.entries.filter { $0.admits(letter) }.map {
      ProductNode(automatonState: $0.state, number: number)
    }
  }

  /// The outgoing edges of a node, in the order of exploration.
  private func expand(_ node: ProductNode) -> Outgoing {
    if let known = cache[node] { return known }
    let automatonState = node.automatonState
    expansion.load(node.number)
    let letter = automaton.letter(expansion.source)
    let transitions = automaton.automaton.states[automatonState]

    var edges: [Edge] = []
    var enabled: [Int] = []
    // `members` has the state that each edge leads to. `taken` has the combined mark set of all steps to each such
    // state, whichever instance the edge names. Under symmetry, two members of one orbit count as two states.
    var members: [[UInt64]] = []
    var taken: [[UInt64]: UInt32] = [:]
    var conditionsTaken: [[UInt64]: Set<Int>] = [:]
    expansion.forEachStep { k in
      var step = expansion.step(k)
      let condition = search.conditions.condition(of: step.action, step.ordinal, in: expansion.source)
      if condition >= 0 { enabled.append(condition) }
      guard step.number >= 0 else { return }
      let member = expansion.member(k)
      taken[member] = search.sets.union(
        taken[member] ?? MarkSets.identity, search.sets.step(marks: 0, condition: condition))
      if expansion.system.isSymmetric && condition >= 0 { conditionsTaken[member, default: []].insert(condition) }

      let stepLetter = automaton.letter(expansion.source, expansion.successor(k))
      step.letter = stepLetter
      for transition in transitions where transition.admits(letter | stepLetter) {
        let stepSet = search.sets.step(marks: transition.marks, condition: condition)
        let target = ProductNode(automatonState: transition.target, number: step.number)
        edges.append(Edge(target: target, set: stepSet, step: step))
        members.append(member)
      }
    }

    for (index, member) in members.enumerated() {
      edges[index].set = search.sets.union(edges[index].set, taken[member]!)
      edges[index].step.conditions = conditionsTaken[member] ?? []
    }
    search.sets.beginState()
    for condition in enabled { search.sets.enable(condition) }
    let set = search.sets.endState()
    let result = Outgoing(
      set: set, edges: edges,
      canStop: search.sets.hasNothingEnabled(set) && automaton.acceptsStop(expansion.source, from: automatonState))

    if isFair(node) {
      if cache.count == 1 << 16 { cache.removeAll(keepingCapacity: true) }
      cache[node] = result
    }
    return result
  }

  // MARK: Loops

  /// Replaces `best` if a shorter lasso has a stem that ends at this node.
  private func consider(_ node: ProductNode, _ outgoing: Outgoing, _ depth: Int, _ best: inout Candidate?) {
    guard depth < best?.length ?? Int.max else { return }
    if outgoing.canStop {
      best = Candidate(node: node, depth: depth, loop: [])
    } else if isFair(node), let loop = shortestLoop(from: node, shorterThan: (best?.length ?? Int.max) - depth) {
      best = Candidate(node: node, depth: depth, loop: loop)
    } else if isFair(node), best == nil, let loop = greedyLoop(from: node) {
      best = Candidate(node: node, depth: depth, loop: loop)
    }
  }

  /// Returns a shortest fair loop, or nil if the loop is too long, the budget is used up, or time ran out.
  private func shortestLoop(from start: ProductNode, shorterThan limit: Int) -> [Edge]? {
    var visits = [Visit(node: start)]
    var seen: Set<UInt64> = []
    var index = 0
    while index < visits.count && budget > 0 && !mustGiveUp() {
      let visit = visits[index]
      if visit.depth + 1 >= limit { return nil }
      budget -= 1
      let outgoing = expand(visit.node)
      let set = search.sets.union(visit.set, outgoing.set)
      for edge in outgoing.edges where isFair(edge.target) {
        let after = search.sets.union(set, edge.set)
        if edge.target == start && search.sets.isFair(after) {
          return path(through: edge, from: index, in: visits)
        }
        if seen.insert(UInt64(self.index(of: edge.target)) << 32 | UInt64(after)).inserted {
          visits.append(Visit(node: edge.target, parent: index, edge: edge, set: after, depth: visit.depth + 1))
        }
      }
      index += 1
    }
    return nil
  }

  /// Builds a fair loop by always going to the nearest missing mark, and then back to the start. Returns nil if time
  /// ran out.
  private func greedyLoop(from start: ProductNode) -> [Edge]? {
    guard let component = component(of: start) else { return nil }
    // The loop must take every condition that is enabled somewhere in the component, unless the loop disables it.
    var whole = MarkSets.identity
    for node in component.sorted() {
      if mustGiveUp() { return nil }
      whole = search.sets.union(whole, expand(node).set)
    }

    var loop = [Edge]()
    var node = start
    var set = MarkSets.identity
    while true {
      set = search.sets.union(set, expand(node).set)
      let lacking = search.sets.lacking(set, of: whole)
      if lacking == 0 && node == start { return loop }
      let path = self.path(from: node, within: component) { edge in
        if lacking == 0 { return edge.target == start }
        let after = search.sets.union(search.sets.union(set, edge.set), expand(edge.target).set)
        return search.sets.lacking(after, of: whole) < lacking
      }
      guard let path else { return nil }
      for edge in path {
        set = search.sets.union(search.sets.union(set, expand(node).set), edge.set)
        node = edge.target
      }
      loop += path
    }
  }

  /// The fair nodes in the strongly connected component of a node, or nil if time ran out. Edges can also lead to other
  /// fair components, from which there is no way back.
  private func component(of start: ProductNode) -> Set<ProductNode>? {
    var predecessors: [ProductNode: [ProductNode]] = [start: []]
    var open = [start]
    while let node = open.popLast() {
      if mustGiveUp() { return nil }
      for edge in expand(node).edges where isFair(edge.target) {
        if predecessors[edge.target] == nil { open.append(edge.target) }
        predecessors[edge.target, default: []].append(node)
      }
    }

    var component: Set<ProductNode> = [start]
    open = [start]
    while let node = open.popLast() { open += (predecessors[node] ?? []).filter { component.insert($0).inserted } }
    return component
  }

  /// The shortest path within a component from a node to the first edge that satisfies `isSought`. Returns nil if time
  /// ran out.
  private func path(
    from start: ProductNode, within component: Set<ProductNode>, to isSought: (Edge) -> Bool
  ) -> [Edge]? {
    var visits = [Visit(node: start)]
    var known: Set<ProductNode> = [start]
    var index = 0
    while index < visits.count {
      if mustGiveUp() { return nil }
      for edge in expand(visits[index].node).edges where component.contains(edge.target) {
        if isSought(edge) {
          return path(through: edge, from: index, in: visits)
        }
        if known.insert(edge.target).inserted { visits.append(Visit(node: edge.target, parent: index, edge: edge)) }
      }
      index += 1
    }
    preconditionFailure("found no fair cycle in a component that was marked as fair")
  }

  private func path(through last: Edge, from index: Int, in visits: [Visit]) -> [Edge] {
    var path = [last]
    var index = index
    while let edge = visits[index].edge {
      path.append(edge)
      index = visits[index].parent
    }
    return path.reversed()
  }

  // MARK: The result

  private func lasso(_ candidate: Candidate) -> NumberedLasso {
    var nodes = [candidate.node]
    while let parent = parent(of: nodes.last!) { nodes.append(parent) }
    nodes.reverse()

    var steps: [NumberedLasso.Step] = []
    for (node, target) in zip(nodes, nodes.dropFirst()) {
      // Skip the edge that enters the automaton, because it is not a step of the system.
      if node.automatonState == waiting && target.automatonState != waiting { continue }
      steps.append(step(from: node, to: target))
    }
    return NumberedLasso(initial: nodes[0].number, steps: steps + candidate.loop.map { $0.step }, loop: steps.count)
  }

  private func step(from node: ProductNode, to target: ProductNode) -> NumberedLasso.Step {
    if node.automatonState != waiting {
      var step = expand(node).edges.first { $0.target == target }!.step
      step.conditions = []  // fairness does not constrain the stem
      return step
    }
    expansion.load(node.number)
    while !expansion.isDone {
      for k in 0..<expansion.advance() where expansion.numbers[k] == target.number { return expansion.step(k) }
    }
    preconditionFailure("a step of the product graph no longer exists")
  }
}
