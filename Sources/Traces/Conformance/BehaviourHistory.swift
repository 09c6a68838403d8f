import DistCheckKernel

/// Records how states were reached, as a tree of steps. Only the branches that lead to live states are kept.
///
/// A log can be endless, so the number of nodes is limited. At the limit, dead branches are dropped. If that is not
/// enough, the oldest steps are forgotten, and paths no longer begin in an initial state.
///
/// Adding a step takes constant time, amortised.
final class BehaviourHistory {
  struct Node {
    /// The previous node, or -1 for an initial state or if the earlier steps have been forgotten.
    var parent: Int32
    /// The index of the action, or -1 for an initial state.
    var action: Int32
    var ordinal: UInt32
    /// The number of log lines read when the step was taken. The step either matches the last of those lines, or is an
    /// unlogged step just before it.
    var line: UInt32
    /// Whether the step was taken without being logged.
    var isHidden: Bool
    /// The step's event, if the log has several processes: its file in `files`, its line there, and its number.
    var file: UInt16 = 0
    var lineInFile: UInt32 = 0
    var event: UInt32 = 0

    var choice: Path.Choice { Path.Choice(action: Int(action), ordinal: Int(ordinal)) }
  }

  /// An additional edge into a state that had already been reached.
  typealias Edge = (child: Int32, parent: Int32)

  @exclusivity(unchecked) private(set) var nodes: [Node] = []
  @exclusivity(unchecked) private var file: UInt16 = 0
  @exclusivity(unchecked) private var lineInFile: UInt32 = 0
  @exclusivity(unchecked) private var event: UInt32 = 0
  @exclusivity(unchecked) private var files: [String] = []
  /// For each process, the file of its latest event.
  @exclusivity(unchecked) private var lastFiles: [UInt16] = []
  /// The additional edges, which are recorded only if all behaviours are to be drawn.
  private(set) var edges: [Edge] = []
  private let limit: Int

  init(limit: Int = 1 << 20) { self.limit = limit }

  /// Says which event the next steps belong to.
  func begin(_ next: LoggedEvent) {
    while lastFiles.count <= next.process { lastFiles.append(.max) }
    if lastFiles[next.process] == .max || files[Int(lastFiles[next.process])] != next.file {
      if !files.contains(next.file) { files.append(next.file) }
      lastFiles[next.process] = UInt16(clamping: files.firstIndex(of: next.file) ?? 0)
    }
    file = lastFiles[next.process]
    lineInFile = UInt32(truncatingIfNeeded: next.line)
    event = UInt32(truncatingIfNeeded: next.number)
  }

  /// Nil if the log has only one process.
  func place(of node: Node) -> (file: String, line: Int)? {
    node.file < files.count ? (files[Int(node.file)], Int(node.lineInFile)) : nil
  }

  func add(parent: Int32, _ choice: Path.Choice, line: Int, isHidden: Bool) -> Int32 {
    nodes.append(
      Node(
        parent: parent, action: Int32(choice.action), ordinal: UInt32(truncatingIfNeeded: choice.ordinal),
        line: UInt32(truncatingIfNeeded: line), isHidden: isHidden, file: file, lineInFile: lineInFile,
        event: event))
    return Int32(nodes.count - 1)
  }

  func addInitial(_ number: Int) -> Int32 {
    nodes.append(Node(parent: -1, action: -1, ordinal: UInt32(number), line: 0, isHidden: false))
    return Int32(nodes.count - 1)
  }

  func addEdge(to child: Int32, from parent: Int32) {
    // Skip the edge if either node has been discarded, or if the edge limit is reached.
    guard child >= 0, parent >= 0, edges.count < limit else { return }
    edges.append((child, parent))
  }

  /// Whether any remaining step belongs to a behaviour that is known from its initial state on.
  var hasBeginning: Bool { nodes.contains { $0.action < 0 } }

  var isFull: Bool { nodes.count >= limit }

  /// Removes the nodes that do not lead to a state in `sets`, and renumbers the remaining nodes.
  func collect(_ sets: [StateSet]) {
    var isLive = [Bool](repeating: false, count: nodes.count)
    for set in sets {
      for index in 0..<set.count {
        var node = set.note(index).node
        while node >= 0, !isLive[Int(node)] {
          isLive[Int(node)] = true
          node = nodes[Int(node)].parent
        }
      }
    }

    // Dropping dead nodes may not free enough. Children come after their parents, so the oldest nodes are dropped
    // first.
    let live = isLive.count { $0 }
    var excess = max(0, live - limit / 2)
    var numbers = [Int32](repeating: -1, count: nodes.count)
    var kept: [Node] = []
    kept.reserveCapacity(live - excess)
    for index in nodes.indices where isLive[index] {
      if excess > 0 {
        excess -= 1
        continue
      }
      var node = nodes[index]
      if node.parent >= 0 { node.parent = numbers[Int(node.parent)] }
      numbers[index] = Int32(kept.count)
      kept.append(node)
    }
    nodes = kept

    edges = edges.map { (numbers[Int($0.child)], numbers[Int($0.parent)]) }
    edges.removeAll { $0.child < 0 || $0.parent < 0 }
    for set in sets {
      for index in 0..<set.count {
        let node = set.note(index).node
        if node >= 0 { set.setNode(numbers[Int(node)], of: index) }
      }
    }
  }

  /// The steps that lead to a node, in the order in which they were taken.
  func steps(to node: Int32, last count: Int = .max) -> [Node] {
    var steps: [Node] = []
    var node = node
    while node >= 0, steps.count < count {
      steps.append(nodes[Int(node)])
      node = nodes[Int(node)].parent
    }
    steps.reverse()
    return steps
  }
}
