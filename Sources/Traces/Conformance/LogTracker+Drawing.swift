import DistCheckKernel

extension LogTracker {
  private static let maxDrawnLines = 30
  private static let maxDrawnNodes = 200

  /// Draws the behaviours that match the log as a graph in text. For each of the last lines, it lists the steps that
  /// the line may correspond to, each with the numbers of the steps that it can follow.
  ///
  /// - Parameter lineNumber: Converts the number of a followed line to its line number in the file.
  package func drawing(_ lineNumber: (Int) -> Int) -> [String] {
    drawing { (step: BehaviourHistory.Node) in "line \(lineNumber(Int(step.line)))" }
  }

  func drawing(_ place: (BehaviourHistory.Node) -> String) -> [String] {
    refreshShown()
    var isLive = Set<Int32>()
    let parents = Dictionary(grouping: history.edges, by: \.child)
    var pending = (0..<current.count).map { current.note($0).node }
    let firstLine = max(0, lineCount - Self.maxDrawnLines + 1)
    while let node = pending.popLast() {
      guard node >= 0, Int(history.nodes[Int(node)].line) >= firstLine, isLive.insert(node).inserted else { continue }
      pending.append(history.nodes[Int(node)].parent)
      pending += parents[node, default: []].map(\.parent)
    }

    let drawn = isLive.sorted()
    let numbers = Dictionary(uniqueKeysWithValues: drawn.enumerated().map { ($1, $0 + 1) })
    var lines: [String] = []
    var last: String?
    let width = max(10, (drawn.suffix(Self.maxDrawnNodes).map { place(history.nodes[Int($0)]).count }.max() ?? 0) + 1)
    func padded(_ head: String) -> String { head + String(repeating: " ", count: width - head.count) }

    var states: [Int32: [UInt64]] = [:]
    for node in drawn.suffix(Self.maxDrawnNodes) {
      let step = history.nodes[Int(node)]
      guard step.action >= 0 else {
        let number = system.initialStates.count > 1 ? " \(step.ordinal + 1)" : ""
        lines.append("\(padded(""))\(numbers[node] ?? 0). Initial state\(number)")
        continue
      }
      let head = place(step) == last ? "" : place(step)
      last = place(step)
      let ways = [step.parent] + parents[node, default: []].map(\.parent)
      let origins = ways.compactMap { numbers[$0] }.map { "\($0)" }
      let from = origins.isEmpty ? "" : " after \(origins.joined(separator: " or "))"
      let title =
        state(of: step.parent, &states).map {
          shown.title(of: step.choice, in: $0) + (step.isHidden ? " (hidden)" : "")
        }
        ?? system.actions[Int(step.action)].name
      lines.append("\(padded(head))\(numbers[node] ?? 0). \(title)\(from)")
    }

    let dropped = drawn.count - Self.maxDrawnNodes
    return dropped > 0 ? ["… \(dropped) earlier step\(dropped == 1 ? "" : "s")"] + lines : lines
  }

  /// Reconstructs the state at a node. Returns nil if the beginning of the behaviour has been forgotten.
  ///
  /// - Parameter known: A cache of reconstructed states, which saves replaying from the beginning.
  private func state(of node: Int32, _ known: inout [Int32: [UInt64]]) -> [UInt64]? {
    var open: [Int32] = []
    var node = node
    while node >= 0, known[node] == nil, history.nodes[Int(node)].action >= 0 {
      open.append(node)
      node = history.nodes[Int(node)].parent
    }
    guard node >= 0 else { return nil }
    var state: [UInt64]? = known[node] ?? system.initialStates[Int(history.nodes[Int(node)].ordinal)]
    for (distance, next) in open.enumerated().reversed() {
      state = state.flatMap { matcher.successor(of: $0, history.nodes[Int(next)].choice) }
      if distance < Self.maxDrawnNodes { known[next] = state }
    }
    return state
  }
}
