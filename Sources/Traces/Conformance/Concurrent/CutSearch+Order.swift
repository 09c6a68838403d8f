import DistCheckKernel

// Reads the longest order of events from the levels that are still in memory.
extension CutSearch {
  /// For each level from the oldest on, the node through which a node of the deepest level was reached.
  func ancestors(of last: Int) -> [Int] {
    var nodes = [last]
    for number in stride(from: deepest, to: lowest, by: -1) {
      nodes.append(Int(level(number).parents[nodes[nodes.count - 1]]))
    }
    return nodes.reversed()
  }

  func sequence(through nodes: [Int]) -> EventSequence {
    let first = level(lowest).nodes[nodes[0]]
    var order = EventSequence(
      from: first, width: stateWords, at: Array(UnsafeBufferPointer(start: cut(of: first), count: events.capacity)))
    for (offset, index) in nodes.enumerated().dropFirst() {
      let node = level(lowest + offset).nodes[index]
      guard let process = order.cut.indices.first(where: { order.cut[$0] != cut(of: node)[$0] }),
        let event = events.processes[process][Int(order.cut[process])]
      else { preconditionFailure("a node does not follow its parent") }
      order.append(event, leadingTo: node)
    }
    return order
  }
}
