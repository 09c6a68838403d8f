import DistCheckCore
import DistCheckGraphs

/// How many messages a step sends, counted in the networks of the state.
///
/// A step that receives takes one message away, unless that stays. What it sends is what there is more afterwards; or what there is
/// that was not there before, where that is more, because the step threw other messages away. On a network that only grows, a
/// message that was sent before is not sent again.
struct MessageCount {
  private struct NetworkField {
    var offset: Int
    var list: Layout.List
  }

  private let system: TransitionSystem
  private let networks: [NetworkField]

  /// - Returns: nil where the state has no network.
  init?(_ system: TransitionSystem) {
    self.system = system
    var networks: [NetworkField] = []
    func visit(_ layout: Layout, at offset: Int) {
      switch layout.kind {
      case .list(let list):
        if list.links != nil { networks.append(NetworkField(offset: offset, list: list)) }
      case .record(let fields): for field in fields { visit(field.layout, at: offset + field.offset) }
      case .hidden(_, let shown): visit(shown.layout, at: offset + shown.offset)
      case .map(let keys, let value): for k in keys.indices { visit(value, at: offset + k * value.stride) }
      case .integer, .ordinal, .enumeration, .subset, .packet: break
      }
    }
    visit(system.layout, at: 0)
    if networks.isEmpty { return nil }
    self.networks = networks
  }

  func sent(_ before: UnsafeRawPointer, _ choice: Path.Choice, _ after: UnsafeRawPointer) -> Int {
    let action = system.actions[choice.action]
    let received = action.takesMessage?(before, choice.ordinal) ?? false ? 1 : 0
    var (more, new) = (received, 0)
    for network in networks {
      let (old, now) = (messages(network, before), messages(network, after))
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
    let (list, start) = (network.list, state + network.offset)
    let count = Int(start.loadUnaligned(fromByteOffset: list.countOffset, as: UInt16.self))
    return (0..<count).map { k in
      Array(
        UnsafeRawBufferPointer(
          start: start + list.elementsOffset + k * list.element.stride, count: list.element.size))
    }
  }
}

extension StateGraph {
  /// How many messages each transition sends; nil where the state has no network.
  func messageCounts() -> [Int]? {
    guard let count = MessageCount(system) else { return nil }
    var sent: [Int] = []
    sent.reserveCapacity(edges.count)
    for node in 0..<self.count {
      for edge in edges(from: node) { sent.append(count.sent(states[node], edge.choice, states[Int(edge.target)])) }
    }
    return sent
  }

  /// The least and the greatest number of messages on a path from an initial state to the first state with a goal, exactly.
  /// Paths that never reach a goal are ignored.
  ///
  /// - Parameter weights: By transition, as ``messageCounts()`` has them.
  /// - Returns: nil where the goal cannot be reached.
  func cost(until goals: [Bool], weights: [Int]) -> MessageCost? {
    let reaching = reaching(goals)
    guard let least = distance(from: initial, to: { goals[$0] }, weights: weights) else { return nil }
    return MessageCost(least: least, greatest: greatestCost(goals, reaching, weights))
  }

  /// The longest path among states before the goal; nil where one of their cycles sends messages.
  private func greatestCost(_ goals: [Bool], _ reaching: [Bool], _ weights: [Int]) -> Int? {
    func isBefore(_ node: Int) -> Bool { reaching[node] && !goals[node] }
    let (components, componentCount) = stronglyConnectedComponents(where: isBefore)
    // Components are numbered from the last on, so each comes after all that it leads to.
    var members = [[Int]](repeating: [], count: componentCount)
    for node in 0..<count where components[node] >= 0 { members[components[node]].append(node) }
    var most = [Int](repeating: 0, count: members.count)
    var isReachable = [Bool](repeating: false, count: members.count)
    for node in initial where components[node] >= 0 { isReachable[components[node]] = true }
    for component in members.indices.reversed() where isReachable[component] {
      for node in members[component] {
        for index in starts[node]..<starts[node + 1] {
          let target = components[Int(edges[index].target)]
          if target == component && weights[index] > 0 { return nil }
          if target >= 0 { isReachable[target] = true }
        }
      }
    }
    for component in members.indices where isReachable[component] {
      for node in members[component] {
        for index in starts[node]..<starts[node + 1] {
          let target = Int(edges[index].target)
          if goals[target] {
            most[component] = max(most[component], weights[index])
          } else if components[target] >= 0 && components[target] != component {
            most[component] = max(most[component], weights[index] + most[components[target]])
          }
        }
      }
    }
    return initial.map { components[$0] >= 0 ? most[components[$0]] : 0 }.max()
  }
}
