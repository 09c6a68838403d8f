import DistCheckGraphs
import DistCheckKernel

/// Counts the messages that a step sends, by comparing the networks of the state before and after the step.
///
/// A receiving step removes one message, unless the message stays in the network. So the number of messages sent is the
/// growth of the networks, plus one if a message was removed in this way. That sum is too low if the step also discards
/// messages, so the number of messages that are new in the networks is used if it is greater. On a network that only
/// grows, repeating an earlier message does not count as sending.
struct MessageCount {
  private typealias NetworkField = (offset: Int, list: Layout.List)

  private let system: TransitionSystem
  private let networks: [NetworkField]

  init?(_ system: TransitionSystem) {
    self.system = system
    networks = StateSummary.fields(of: system.layout, named: "", at: 0).compactMap { field -> NetworkField? in
      if case .list(let list) = field.layout.kind, list.links != nil { (field.offset, list) } else { nil }
    }
    if networks.isEmpty { return nil }
  }

  func sent(_ before: UnsafeRawPointer, _ choice: Path.Choice, _ after: UnsafeRawPointer) -> Int {
    let action = system.actions[choice.action]
    let received = action.takesMessage?(before, choice.ordinal) ?? false ? 1 : 0
    var more = received
    var new = 0
    for network in networks {
      let old = messages(network, before)
      let now = messages(network, after)
      more += now.count - old.count
      var rest: [[UInt8]: Int] = [:]
      for message in old { rest[message, default: 0] += 1 }
      for message in now {
        if let count = rest[message], count > 0 { rest[message] = count - 1 } else { new += 1 }
      }
    }
    return max(more, new)
  }

  private func messages(_ network: NetworkField, _ state: UnsafeRawPointer) -> [[UInt8]] {
    let list = network.list
    let start = state + network.offset
    return (0..<list.count(at: start)).map { k in
      Array(UnsafeRawBufferPointer(start: start + list.offset(of: k), count: list.element.size))
    }
  }
}

extension StateGraph {
  /// Returns nil if the state has no network.
  func messageCounts() -> [Int]? {
    guard let count = MessageCount(system) else { return nil }
    return (0..<self.count).flatMap { node in
      edges(from: node).map { count.sent(states[node], $0.choice, states[Int($0.target)]) }
    }
  }

  /// The exact minimum and maximum number of messages on a path from an initial state to its first goal state.
  /// Paths that never reach a goal are ignored.
  ///
  /// - Parameter weights: The number of messages for each transition, from ``messageCounts()``.
  /// - Returns: Nil if the goal cannot be reached.
  func cost(until goals: [Bool], weights: [Int]) -> MessageCost? {
    let reaching = reaching(goals)
    guard let least = distance(from: initial, to: { goals[$0] }, weights: weights) else { return nil }
    return MessageCost(least: least, greatest: greatestCost(goals, reaching, weights))
  }

  /// The cost of the longest path through the states before the goal, or nil if a cycle among them sends messages.
  private func greatestCost(_ goals: [Bool], _ reaching: [Bool], _ weights: [Int]) -> Int? {
    func isBefore(_ node: Int) -> Bool { reaching[node] && !goals[node] }
    let (components, componentCount) = stronglyConnectedComponents(where: isBefore)

    // Components are numbered in reverse topological order, so each comes after all components that it leads to.
    var members = [[Int]](repeating: [], count: componentCount)
    for node in 0..<count where components[node] >= 0 { members[components[node]].append(node) }

    // For each component, the maximum number of messages on a path to it, or nil while no path is known.
    var most = [Int?](repeating: nil, count: componentCount)
    for node in initial where components[node] >= 0 { most[components[node]] = 0 }

    var greatest = 0
    for component in members.indices.reversed() {
      guard let sent = most[component] else { continue }
      for index in members[component].lazy.flatMap(edgeIndices(from:)) {
        let next = components[target(ofEdge: index)]
        if next == component && weights[index] > 0 { return nil }
        if next >= 0 { most[next] = max(most[next] ?? 0, sent + weights[index]) }
        if goals[target(ofEdge: index)] { greatest = max(greatest, sent + weights[index]) }
      }
    }
    return greatest
  }
}
