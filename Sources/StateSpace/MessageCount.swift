import DistCheckCore

/// How many messages a step sends, counted in the networks of the state.
///
/// A step that receives takes one message away, unless that stays. What it sends is what there is more afterwards; or what there is
/// that was not there before, where that is more, because the step threw other messages away. On a network that only grows, a
/// message that was sent before is not sent again.
struct MessageCount {
  private struct Place {
    var offset: Int
    var list: Layout.List
  }

  private let system: TransitionSystem
  private let places: [Place]

  /// - Returns: nil where the state has no network.
  init?(_ system: TransitionSystem) {
    self.system = system
    var places: [Place] = []
    func visit(_ layout: Layout, at offset: Int) {
      switch layout.kind {
      case .list(let list):
        if list.links != nil { places.append(Place(offset: offset, list: list)) }
      case .record(let fields): for field in fields { visit(field.layout, at: offset + field.offset) }
      case .hidden(_, let shown): visit(shown.layout, at: offset + shown.offset)
      case .map(let keys, let value): for k in keys.indices { visit(value, at: offset + k * value.stride) }
      case .integer, .ordinal, .enumeration, .subset, .packet: break
      }
    }
    visit(system.layout, at: 0)
    if places.isEmpty { return nil }
    self.places = places
  }

  func sent(_ before: UnsafeRawPointer, _ choice: Path.Choice, _ after: UnsafeRawPointer) -> Int {
    let action = system.actions[choice.action]
    let received = action.takesMessage?(before, choice.ordinal) ?? false ? 1 : 0
    var (more, new) = (received, 0)
    for place in places {
      let (old, now) = (messages(place, before), messages(place, after))
      more += now.count - old.count
      var rest: [[UInt8]: Int] = [:]
      for message in old { rest[message, default: 0] += 1 }
      for message in now {
        if let count = rest[message], count > 0 { rest[message] = count - 1 } else { new += 1 }
      }
    }
    return max(more, new)
  }

  private func messages(_ place: Place, _ state: UnsafeRawPointer) -> [[UInt8]] {
    let (list, start) = (place.list, state + place.offset)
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

  /// The least and the greatest number of messages on a way from an initial state to the first state with a goal, exactly. Ways
  /// that never come to one are not looked at.
  ///
  /// - Parameter weights: By transition, as ``messageCounts()`` has them.
  /// - Returns: nil where the goal cannot be reached.
  func cost(until goals: [Bool], weights: [Int]) -> MessageCost? {
    let reaching = reaching(goals)
    guard let least = leastCost(goals, weights) else { return nil }
    return MessageCost(least: least, greatest: greatestCost(goals, reaching, weights))
  }

  /// Dial's variant of Dijkstra's algorithm (1969): states by their cost so far.
  private func leastCost(_ goals: [Bool], _ weights: [Int]) -> Int? {
    var known = [Int](repeating: .max, count: count)
    var buckets = [initial]
    for node in initial { known[node] = 0 }
    var cost = 0
    while cost < buckets.count {
      var place = 0
      while place < buckets[cost].count {
        let node = buckets[cost][place]
        place += 1
        guard known[node] == cost else { continue }
        if goals[node] { return cost }
        for index in starts[node]..<starts[node + 1] {
          let (target, next) = (Int(edges[index].target), cost + weights[index])
          guard next < known[target] else { continue }
          known[target] = next
          while buckets.count <= next { buckets.append([]) }
          buckets[next].append(target)
        }
      }
      cost += 1
    }
    return nil
  }

  /// The longest way among states before the goal; nil where one of their cycles sends messages.
  private func greatestCost(_ goals: [Bool], _ reaching: [Bool], _ weights: [Int]) -> Int? {
    func isBefore(_ node: Int) -> Bool { reaching[node] && !goals[node] }
    let components = components(of: isBefore)
    // Components are numbered from the last on, so each comes after all that it leads to.
    var members = [[Int]](repeating: [], count: (components.max() ?? -1) + 1)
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

  /// The strongly connected components of some of the states, each with a number that is greater than those of all that it leads to;
  /// -1 for all other states. Tarjan 1972, without recursion.
  private func components(of isIncluded: (Int) -> Bool) -> [Int] {
    var component = [Int](repeating: -1, count: count)
    var (index, low) = ([Int](repeating: -1, count: count), [Int](repeating: 0, count: count))
    var (open, path): ([Int], [(node: Int, next: Int)]) = ([], [])
    var (visited, found) = (0, 0)
    for root in 0..<count where isIncluded(root) && index[root] < 0 {
      path.append((root, starts[root]))
      while let (node, next) = path.last {
        if index[node] < 0 {
          (index[node], low[node]) = (visited, visited)
          visited += 1
          open.append(node)
        }
        if next < starts[node + 1] {
          path[path.count - 1].next += 1
          let target = Int(edges[next].target)
          guard isIncluded(target) else { continue }
          if index[target] < 0 {
            path.append((target, starts[target]))
          } else if component[target] < 0 {
            low[node] = min(low[node], index[target])
          }
          continue
        }
        path.removeLast()
        if let parent = path.last?.node { low[parent] = min(low[parent], low[node]) }
        guard low[node] == index[node] else { continue }
        while let member = open.popLast() {
          component[member] = found
          if member == node { break }
        }
        found += 1
      }
    }
    return component
  }
}
