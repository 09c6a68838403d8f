import DistCheckRuntime

/// Looks for a request and its reply that share a link, as they do between client 0 and server 0.
///
/// A message is a reply if it is sent by the step that takes the request. If the messages name their sender, it is also
/// a reply if its action sends on that link only after a message has been taken from it. The search examines a sample
/// of the steps, which is the same in every run.
struct SharedLinkSearch {
  typealias Exchange = (request: Value, reply: Value)

  private struct Link: Hashable {
    /// The position of the network in its collection.
    let network: Int
    let key: [UInt64]

    var hasSender: Bool { key[0] >> 32 != 0 }
  }

  private struct Sender: Hashable {
    let action: Int
    let link: Link
  }

  private struct Node {
    let state: [UInt64]
    let queues: [Link: [Value]]
    /// The last message that was taken from each link on the way to this state.
    var taken: [Link: Value] = [:]
  }

  private let system: TransitionSystem
  private let network: DeclaredNetwork
  private let order: AddressOrder
  private let limit: EvaluationLimit
  private var immediate: Exchange?
  private var delayed: [(sender: Sender, exchange: Exchange)] = []
  /// The senders that have sent a message without waiting for one.
  private var unprompted: Set<Sender> = []

  /// Returns nil if the types of the addresses tell the two directions apart.
  init?(_ network: DeclaredNetwork, of system: TransitionSystem, until limit: EvaluationLimit) {
    guard let order = network.list.links?.addressOrder(), order.mayJoinDirections else { return nil }
    self.system = system
    self.network = network
    self.order = order
    self.limit = limit
  }

  /// - Parameters:
  ///   - nearStart: The number of steps to examine breadth-first.
  ///   - inWalks: The number of steps to examine in random walks, if the first part has not seen every state.
  ///   - firings: Steps that the run has sampled, which include the rare ones.
  mutating func run(nearStart: Int, inWalks: Int, firings: [StepSample.Firing]) -> Exchange? {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    // A step can fail in a state that the run has not explored. That is not a finding of the run.
    holdingTrapMessages {
      guard !searchBreadthFirst(steps: nearStart, scan) else { return }
      walk(steps: inWalks, scan)
      examine(firings, scan)
    } isReported: { _ in
      false
    }
    return immediate ?? delayed.first { !unprompted.contains($0.sender) }?.exchange
  }

  /// Returns whether nothing is left to find.
  private mutating func searchBreadthFirst(steps: Int, _ scan: SuccessorScan) -> Bool {
    var queue = system.initialStates.prefix(steps).map(node)
    var seen = Set(queue.map(\.state))
    var rest = steps
    var next = 0
    while next < queue.count {
      for action in system.actions.indices {
        for state in successors(of: queue[next].state, by: action, scan) {
          if rest == 0 { return false }
          rest -= 1
          let target = examine(action, from: queue[next], to: state)
          if immediate != nil { return true }
          if seen.insert(state).inserted { queue.append(target) }
        }
      }
      next += 1
    }
    return system.initialStates.count <= steps
  }

  private mutating func walk(steps: Int, _ scan: SuccessorScan) {
    var seed: UInt64 = 0
    func random(below count: Int) -> Int {
      seed += 1
      return Int(mix(0x9E37_79B9_7F4A_7C15, seed) >> 1) % count
    }

    var current: Node?
    for step in 0..<steps where immediate == nil {
      let source = current ?? node(system.initialStates[random(below: system.initialStates.count)])
      let first = random(below: system.actions.count)
      current = nil
      for offset in system.actions.indices where current == nil {
        let action = (first + offset) % system.actions.count
        let states = successors(of: source.state, by: action, scan)
        if !states.isEmpty { current = examine(action, from: source, to: states[random(below: states.count)]) }
      }
      if step % 250 == 249 { current = nil }
    }
  }

  /// Without the path to a firing, only an immediate reply can be recognised, and no sender counts as unprompted.
  private mutating func examine(_ firings: [StepSample.Firing], _ scan: SuccessorScan) {
    let earlier = unprompted
    for firing in firings where immediate == nil && system.actions.indices.contains(firing.choice.action) {
      let state = system.state(from: firing.state)
      for target in successors(of: state, by: firing.choice.action, scan) {
        _ = examine(firing.choice.action, from: node(state), to: target)
      }
    }
    unprompted = earlier
  }

  private func successors(of state: [UInt64], by action: Int, _ scan: SuccessorScan) -> [[UInt64]] {
    guard !limit.isReached else { return [] }
    return unlessFailing { [system] in
      evaluating { system.isWithinConstraint(state) } ? scan.steps(from: state, action: action).map(\.target) : []
    } ?? []
  }

  private func node(_ state: [UInt64]) -> Node {
    let all = network.messages(in: state) { message in
      order.keyOfBothDirections(message).map { (key: $0, value: network.list.element.value(at: message)) }
    }
    var queues: [Link: [Value]] = [:]
    for (index, messages) in all.enumerated() {
      for (key, value) in messages { queues[Link(network: index, key: key), default: []].append(value) }
    }
    return Node(state: state, queues: queues)
  }

  private mutating func examine(_ action: Int, from source: Node, to state: [UInt64]) -> Node {
    var target = node(state)
    target.taken = source.taken
    let links = Set(source.queues.keys).union(target.queues.keys).sorted {
      $0.network != $1.network ? $0.network < $1.network : $0.key.lexicographicallyPrecedes($1.key)
    }

    for link in links {
      let old = source.queues[link] ?? []
      let new = target.queues[link] ?? []
      let removed = old.indices.first { new.starts(with: old[$0...]) } ?? old.count
      let request = removed == 1 && !system.actions[action].isAlwaysFault ? old[0] : nil
      if let request { target.taken[link] = request }
      // A message that was in the queue already has only moved.
      guard let reply = new.dropFirst(old.count - removed).first(where: { !old.contains($0) }) else { continue }

      let sender = Sender(action: action, link: link)
      if let request {
        immediate = immediate ?? (request, reply)
      } else if link.hasSender, let earlier = source.taken[link] {
        if !delayed.contains(where: { $0.sender == sender }) { delayed.append((sender, (earlier, reply))) }
      } else {
        unprompted.insert(sender)
      }
    }
    return target
  }
}
