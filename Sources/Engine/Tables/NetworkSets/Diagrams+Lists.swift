import DistCheckRuntime

// Reads single lists and messages from a diagram.
extension Diagrams {
  /// Replaces the elements of `list` with a shortest list of a set that is not empty.
  func pickShortest(of set: Diagram, into list: FlatList<UInt16>) {
    pick(from: set, into: list) { self[$0.others].shortest > self[$0.tails].shortest }
  }

  /// The subset that has only a shortest list of a set that is not empty.
  func shortest(of set: Diagram) -> Diagram {
    if set.isLeaf { return set }
    let root = self[set]
    guard self[root.others].shortest > self[root.tails].shortest else { return shortest(of: root.others) }
    return node(root.key, shortest(of: root.tails), .empty)
  }

  /// Like `pickShortest`, for a list that a seed selects. All lists are about equally likely.
  func pickAny(of set: Diagram, seed: UInt64, into list: FlatList<UInt16>) {
    var index = hash(seed) % max(1, self[set].count)
    pick(from: set, into: list) { node in
      if index < self[node.tails].count || node.others.isEmpty { return true }
      index &-= self[node.tails].count
      return false
    }
  }

  @inline(__always)
  private func pick(from set: Diagram, into list: FlatList<UInt16>, takes: (Node) -> Bool) {
    list.removeAll()
    var set = set
    while !set.isLeaf {
      let node = self[set]
      let isTaken = takes(node)
      if isTaken { list.append(node.key.message) }
      set = isTaken ? node.tails : node.others
    }
  }

  /// The set that has only the list of these messages, sent in this order.
  func only(_ sent: some Sequence<UInt16>) -> Diagram {
    sent.reduce(.silent) { sending(order[$1], to: $0) }
  }

  /// Calls the body at least once with each message that occurs in a set, and says whether that occurrence is the
  /// oldest of its queue.
  @inline(__always)
  func forEachMessage(in set: Diagram, _ body: (_ message: UInt16, _ isHead: Bool) -> Void) {
    // A node is marked with `traversal`, plus 1 if it was met as a head.
    let traversal = beginTraversal()
    endTraversal(at: traversal + 2)

    func visit(_ set: Diagram, behind queue: UInt32) {
      var set = set
      while !set.isLeaf {
        let node = nodes.base + Int(set.node)
        let isHead = node.pointee.key.queue != queue
        let mark = traversal &+ (isHead ? 1 : 0)
        if node.pointee.mark >= mark { return }
        node.pointee.mark = mark
        body(node.pointee.key.message, isHead)
        visit(node.pointee.tails, behind: node.pointee.key.queue)
        set = node.pointee.others
      }
    }
    visit(set, behind: .max)
  }
}
