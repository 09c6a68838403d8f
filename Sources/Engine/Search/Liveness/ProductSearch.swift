import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem
import DistCheckTemporal

/// Looks for fair behaviours that violate a property. These are cycles in the product of the stored states and the
/// automaton of violations, and states in which a behaviour may stop.
///
/// The search makes one depth-first pass over the product, which it generates on the fly. It finds strongly connected
/// components with the path-based algorithm (Gabow, "Path-based depth-first search for strong and biconnected
/// components", 2000), and keeps the combined mark set of each candidate component (Couvreur, "On-the-fly verification
/// of linear temporal logic", 1999). If a component fails only a strong condition, it is searched again without the
/// states in which that condition is enabled (Emerson, Lei, "Modalities for model checking", 1987), at most once for
/// each strong condition. Apart from those repetitions, the time is linear in the size of the product.
///
/// Several searches can share the nodes of a product, each on its own thread, and skip the nodes that another has
/// finished (Renault et al., "Parallel explicit model checking for generalized Büchi automata", TACAS 2015). A search
/// that reaches a node on another search's path waits until that node is finished. To prevent deadlock, only the search
/// with the lower number keeps its path while it waits; the other one releases its path and starts again.
///
/// The search takes four bytes for each node of the product, and eight to twenty for each node on the current path.
final class ProductSearch<Store: NumberedStore> {
  let automaton: ProductAutomaton
  let conditions: FairnessConditions
  let sets: MarkSets
  let expansion: NumberedExpansion<Store>
  private let numbering: ProductNumbering
  /// Called periodically with the bytes in use. Returns true if the search should give up.
  private let shouldStop: (Int) -> Bool
  /// Whether to stop at the first violation, because the caller does not need a shortest one.
  private let isQuick: Bool
  private let maxVisits: Int

  /// The status of each node. Positions refer to the `live` stack, and are counted from 1.
  private let order: NodeOrder
  private let ownsOrder: Bool
  private let live: PagedStack<UInt32>
  private let roots: PagedStack<Root>
  /// The nodes to visit, each with the mark set of the step that leads to it. Below the successors of a node is a
  /// marker for that node.
  private let pending: PagedStack<Pending>
  private let admitted: UnsafeMutablePointer<BuchiAutomaton.Transition>
  /// The cached mark sets of steps, for automata with few marks. Exclusivity is unchecked, as in `MarkSets`.
  @exclusivity(unchecked) private var stepSets: [UInt32] = []
  private let markSpan: Int
  /// Whether it pays to discard new successors early if the automaton has no transition for them.
  private let dismissesMany: Bool
  /// Whether the automaton accepts stopping, keyed by the true atoms and the automaton state.
  private var stops: [[UInt64]: Bool] = [:]
  /// Actions whose successors are visited last, because a violation is expected to avoid them.
  private let postponed: UInt64
  /// While a component is searched again, states in which one of these conditions is enabled are skipped.
  @exclusivity(unchecked) private var forbidden: [UInt64] = []

  private var entered = 0
  /// The number of visits to nodes. Some nodes are visited more than once.
  private(set) var visited = 0
  private(set) var hasFairCycle = false
  private(set) var hasFairStop = false
  /// Whether a step led to a state that is not stored, because a constraint or a bound excludes it. The value is
  /// meaningless if the search follows only cycles.
  private(set) var isCut = false
  private(set) var isGivenUp = false
  /// Whether the search gave up because its path had more nodes than a shared `NodeOrder` can number.
  private(set) var isPathTooLong = false

  var isViolated: Bool { hasFairCycle || hasFairStop }

  /// The root of a candidate component.
  private struct Root {
    var position: UInt32
    var set: UInt32
    var incoming: UInt32
  }

  private struct Pending {
    var node: UInt32
    /// The mark set of the step, or `marker` for a node whose successors are above it on the stack.
    var set: UInt32
    @inline(__always) static var marker: UInt32 { .max }
  }

  /// - Parameters:
  ///   - worker: The number of this search among those that share the nodes, or nil if it runs alone.
  ///   - first: The search that owns the shared nodes, unless it is this one.
  ///   - postponed: A bit mask of the actions to try last.
  init(
    _ automaton: ProductAutomaton, _ conditions: FairnessConditions, strengths: [Fairness.Strength?],
    _ expansion: NumberedExpansion<Store>, worker: Int? = nil, beside first: ProductSearch? = nil, isQuick: Bool,
    maxVisits: Int = .max, postponed: UInt64 = 0, shouldStop: @escaping (Int) -> Bool
  ) throws(OutOfMemory) {
    self.automaton = automaton
    self.conditions = conditions
    self.expansion = expansion
    self.isQuick = isQuick
    self.maxVisits = maxVisits
    self.postponed = postponed
    self.shouldStop = shouldStop

    numbering = ProductNumbering(stateLimit: expansion.store.numberLimit)
    let nodes: NodeOrder
    if let first {
      nodes = first.order
    } else {
      nodes = try NodeOrder(nodes: numbering.nodeCount(automatonStates: automaton.stateCount))
    }
    order = worker.map { nodes.shared(by: $0) } ?? nodes
    ownsOrder = first == nil

    live = try PagedStack()
    roots = try PagedStack()
    pending = try PagedStack()
    sets = MarkSets(conditions, strengths: strengths, marks: automaton.automaton.markCount)
    admitted = .allocateLines(capacity: max(1, automaton.degree))
    dismissesMany = automaton.dismissesMany && !(automaton.entersCycles && automaton.stateCount == 1)
    markSpan = automaton.automaton.markCount > 4 ? 0 : 1 << automaton.automaton.markCount
  }

  deinit {
    if ownsOrder { order.release() }
    live.release()
    roots.release()
    pending.release()
    admitted.deallocate()
  }

  var byteCount: Int {
    (ownsOrder ? order.byteCount : 0) + live.byteCount + roots.byteCount + pending.byteCount + sets.byteCount
  }

  /// Whether a node is on a fair and accepting cycle. This is known for all nodes after a search that was not quick.
  func isFair(_ node: Int) -> Bool { order[node] == NodeOrder.fair }

  /// Merges the findings of another search that shared the nodes. Both searches must have finished.
  func add(_ other: ProductSearch) {
    visited += other.visited
    hasFairCycle = hasFairCycle || other.hasFairCycle
    hasFairStop = hasFairStop || other.hasFairStop
    isCut = isCut || other.isCut
    isGivenUp = isGivenUp || other.isGivenUp
    isPathTooLong = isPathTooLong || other.isPathTooLong
  }

  // MARK: Entering the product

  /// Searches from a state, at each entry of the automaton that admits the state.
  ///
  /// - Parameter known: The states that the entries admit, if they have been precomputed.
  func enter(_ number: Int, known: EntryStates? = nil) {
    entered &+= 1
    if entered & 0xFFF == 0 && shouldStop(byteCount) { isGivenUp = true }
    if let known {
      guard known.contains(number) else { return }
      expansion.probe.prefetch(number: known.nearest(after: number))
    } else if number &+ 8 < numbering.stateLimit {
      expansion.probe.prefetch(number: number &+ 8)
    }

    for entry in automaton.entries {
      let node = numbering.index(automatonState: entry.state, state: number)
      if order[node] != 0 || isGivenUp { continue }
      if entry.positive | entry.negative != 0 && (known == nil || automaton.entries.count > 1) {
        expansion.load(number)
        let letter = automaton.letter(expansion.source)
        if !entry.admits(letter) || isDismissed(node, letter) { continue }
      }
      search(from: node)
    }
  }

  private func search(from node: Int) {
    let base = pending.count
    pending.push(Pending(node: UInt32(truncatingIfNeeded: node), set: MarkSets.identity))
    while pending.count > base {
      if isGivenUp { return pending.removeLast(to: base) }
      if sets.isCrowded { forgetSets() }
      let next = pending.pop()
      let position = order[Int(next.node)]
      if next.set == Pending.marker {
        if roots.top.position == position { close() }
      } else if position == 0 {
        visit(Int(next.node), incoming: next.set)
      } else if position < NodeOrder.taken {
        merge(position, next.set)
        stopIfViolated()
      } else if position == NodeOrder.taken {
        giveWay(to: next, from: node, base)
      }
    }
  }

  /// Handles the case that the next node to visit is on another search's path.
  private func giveWay(to next: Pending, from start: Int, _ base: Int) {
    // The other search will explore everything that this node leads to.
    if live.count == 0 { return }

    let node = Int(next.node)
    let other = order.owner(of: node)
    if other == 0 || order.isBefore(other) {
      pending.push(next)
    } else {
      for index in 0..<live.count { order.leave(Int(live[index])) }
      visited &-= live.count
      live.removeLast(to: 0)
      roots.removeLast(to: 0)
      pending.removeLast(to: base)
      pending.push(Pending(node: UInt32(truncatingIfNeeded: start), set: MarkSets.identity))
    }

    while other != 0 && order.owner(of: node) == other && !isGivenUp {
      sched_yield()
      if shouldStop(byteCount) { isGivenUp = true }
    }
  }

  // MARK: Nodes

  private func visit(_ node: Int, incoming: UInt32) {
    visited &+= 1
    if visited > maxVisits || visited & 63 == 0 && shouldStop(byteCount) {
      isGivenUp = true
      return
    }

    let automatonState = numbering.automatonState(at: node)
    let number = numbering.state(at: node)
    expansion.load(number)
    let admittedCount = admit(from: automatonState)
    if admittedCount == 0 || !forbidden.isEmpty && isForbidden(number) {
      if !order.dismiss(node) { visited &-= 1 }
      return
    }

    let position = UInt32(truncatingIfNeeded: live.count &+ 1)
    if position > order.maxPosition {
      isPathTooLong = true
      isGivenUp = true
      return
    }
    guard order.take(node, to: position) else {
      visited &-= 1
      return pending.push(Pending(node: UInt32(truncatingIfNeeded: node), set: incoming))
    }
    live.push(UInt32(truncatingIfNeeded: node))
    roots.push(
      Root(position: UInt32(truncatingIfNeeded: live.count), set: MarkSets.identity, incoming: incoming))
    pending.push(Pending(node: UInt32(truncatingIfNeeded: node), set: Pending.marker))

    sets.beginState()
    var postponedEnd = pending.count
    while !expansion.isDone {
      let count = advance()
      let first = numbering.index(automatonState: admitted[0].target, state: 0)
      for k in 0..<count where expansion.numbers[k] >= 0 { order.prefetch(first &+ expansion.numbers[k]) }
      for k in 0..<count {
        let condition = condition(k)
        if condition >= 0 { sets.enable(condition) }
        let successor = expansion.numbers[k]
        if successor < 0 {
          isCut = true
          continue
        }
        let letter = automaton.hasSteps ? automaton.letter(expansion.source, expansion.successor(k)) : 0
        var successorLetter: UInt64?
        for transition in 0..<admittedCount where isAdmitted(transition, letter) {
          let target = numbering.index(automatonState: admitted[transition].target, state: successor)
          let position = order[target]
          if position > NodeOrder.taken { continue }
          if position == 0 && dismissesMany {
            // Evaluate the predicates while the successor is unpacked, which saves loading it from the store later.
            if successorLetter == nil { successorLetter = automaton.letter(expansion.successor(k)) }
            if isDismissed(target, successorLetter!) { continue }
          }
          let set = set(marks: admitted[transition].marks, condition: condition)
          if position == 0 || position == NodeOrder.taken {
            expansion.probe.prefetch(number: successor)
            pending.push(Pending(node: UInt32(truncatingIfNeeded: target), set: set))
            if postponed >> UInt64(expansion.actions[k]) & 1 != 0 {
              // Entries lower on the stack are visited later.
              let other = pending[postponedEnd]
              pending[postponedEnd] = pending.top
              pending.top = other
              postponedEnd &+= 1
            }
          } else {
            merge(position, set)
          }
        }
      }
    }

    let set = sets.endState()
    roots.top.set = sets.union(roots.top.set, set)
    stopIfViolated()
    if !hasFairStop && sets.hasNothingEnabled(set) && acceptsStop(from: automatonState) {
      hasFairStop = true
      if isQuick { isGivenUp = true }
    }
  }

  private func advance() -> Int { expansion.advance(onCyclesOf: automaton.entersCycles ? automaton : nil) }

  private func forgetSets() {
    sets.forget { keep in
      for index in 0..<roots.count {
        roots[index].set = keep(roots[index].set)
        roots[index].incoming = keep(roots[index].incoming)
      }
      for index in 0..<pending.count where pending[index].set != Pending.marker {
        pending[index].set = keep(pending[index].set)
      }
    }
    stepSets = []
  }

  private func acceptsStop(from automatonState: Int) -> Bool {
    let letter = automaton.letter(expansion.source) | automaton.letter(expansion.source, expansion.source)
    let key = [letter, UInt64(automatonState)]
    if let isAccepted = stops[key] { return isAccepted }
    let isAccepted = automaton.automaton.accepts(constant: letter, from: automatonState)
    stops[key] = isAccepted
    return isAccepted
  }

  /// If the automaton has no transition from this node for the given atoms, marks the node as finished and returns
  /// true.
  @inline(__always)
  private func isDismissed(_ node: Int, _ letter: UInt64) -> Bool {
    let automatonState = numbering.automatonState(at: node)
    if automaton.admitsAny(from: automatonState..<automatonState &+ 1, ofState: letter) { return false }
    if order.dismiss(node) { visited &+= 1 }
    return true
  }

  @inline(__always)
  private func admit(from automatonState: Int) -> Int {
    assert(automatonState >= 0 && automatonState < automaton.stateCount)
    let letter = automaton.letter(expansion.source)
    var count = 0
    for index in automaton.starts[automatonState]..<automaton.starts[automatonState &+ 1] {
      let transition = automaton.transitions[index]
      if automaton.admits(transition, ofState: letter) {
        admitted[count] = transition
        count &+= 1
      }
    }
    return count
  }

  @inline(__always)
  private func isAdmitted(_ transition: Int, _ letter: UInt64) -> Bool {
    if !automaton.hasSteps { return true }
    let positive = admitted[transition].positive & ~automaton.stateAtoms
    return letter & positive == positive && letter & admitted[transition].negative == 0
  }

  @inline(__always)
  private func condition(_ k: Int) -> Int {
    if conditions.assumptions.isEmpty { return -1 }
    return conditions.condition(of: Int(expansion.actions[k]), Int(expansion.ordinals[k]), in: expansion.source)
  }

  @inline(__always)
  private func set(marks: UInt64, condition: Int) -> UInt32 {
    if markSpan == 0 { return sets.step(marks: marks, condition: condition) }
    let index = (condition &+ 1) &* markSpan &+ Int(truncatingIfNeeded: marks)
    if index < stepSets.count && stepSets[index] != .max { return stepSets[index] }
    return makeSet(marks, condition, index)
  }

  @inline(never)
  private func makeSet(_ marks: UInt64, _ condition: Int, _ index: Int) -> UInt32 {
    while stepSets.count <= index { stepSets.append(.max) }
    stepSets[index] = sets.step(marks: marks, condition: condition)
    return stepSets[index]
  }

  private func isForbidden(_ number: Int) -> Bool {
    sets.beginState()
    while !expansion.isDone {
      for k in 0..<advance() {
        let condition = condition(k)
        if condition >= 0 { sets.enable(condition) }
      }
    }
    if sets.isEnabled(sets.endState(), anyOf: forbidden) { return true }
    expansion.load(number)
    return false
  }

  // MARK: Components

  /// Handles a step back to a live node: merges that node's candidate component with all later ones.
  @inline(__always)
  private func merge(_ position: UInt32, _ set: UInt32) {
    var set = set
    while roots.top.position > position {
      let root = roots.pop()
      set = sets.union(set, sets.union(root.set, root.incoming))
    }
    roots.top.set = sets.union(roots.top.set, set)
  }

  /// In a quick search, stops if the top candidate component already contains a fair and accepting cycle. Call this
  /// only once the mark sets of all its states are known.
  @inline(__always)
  private func stopIfViolated() {
    if isQuick && sets.isKnownFair(roots.top.set) {
      hasFairCycle = true
      isGivenUp = true
    }
  }

  private func close() {
    let root = roots.pop()
    let first = Int(root.position) - 1
    if sets.isFair(root.set) {
      hasFairCycle = true
      if isQuick { isGivenUp = true }
      for index in first..<live.count { order.close(Int(live[index]), as: NodeOrder.fair) }
      return live.removeLast(to: first)
    }
    if !sets.excludesFairCycles(root.set) { return searchAgain(first, without: sets.unfair(root.set)) }
    for index in first..<live.count { order.close(Int(live[index]), as: NodeOrder.dead) }
    live.removeLast(to: first)
  }

  /// Repeats the search of a component in which some strong fairness conditions are enabled but never taken. A
  /// behaviour that stays in the component is fair only if it avoids the states in which those conditions are enabled.
  private func searchAgain(_ first: Int, without conditions: [UInt64]) {
    let nodes = (first..<live.count).map { live[$0] }
    live.removeLast(to: first)
    for node in nodes { order.reserve(Int(node)) }
    let outer = forbidden
    forbidden = conditions.indices.map { conditions[$0] | ($0 < outer.count ? outer[$0] : 0) }
    for node in nodes where order[Int(node)] == 0 && !isGivenUp { search(from: Int(node)) }
    forbidden = outer
  }
}
