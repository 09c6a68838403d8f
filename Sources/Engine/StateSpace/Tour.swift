/// A transition tour: runs that together take every transition of a graph, handed out one at a time.
///
/// A run goes to the first state that has an untaken transition. From there it keeps taking untaken transitions, or
/// short paths to them, for as long as it finds any. Aho, Dahbura, Lee and Uyar (1991) find the shortest tour of a
/// strongly connected graph, but the graphs of protocols are seldom strongly connected.
package final class Tour {
  private let graph: StateGraph
  private let longest: Int
  @exclusivity(unchecked) private var isLeft: [Bool]
  @exclusivity(unchecked) private var leftCounts: [Int32]
  /// For each state, the last step of a shortest path to it.
  @exclusivity(unchecked) private var parents: [(state: Int32, edge: Int32)]
  /// For each state, the number of the last search that saw it, or `Int32.max` once it leads to no untaken transition.
  @exclusivity(unchecked) private var marks: [Int32]
  @exclusivity(unchecked) private var searches: Int32 = 0
  @exclusivity(unchecked) private var queue: [(state: Int, edge: Int, from: Int)] = []
  /// All transitions from states with lower numbers have been taken.
  private var first = 0

  /// - Parameters:
  ///   - longest: The approximate maximum number of steps in a run after its first new transition.
  ///   - isWanted: Whether the transitions of an action have to be taken.
  package init(_ graph: StateGraph, longest: Int = .max, isWanted: (Int) -> Bool = { _ in true }) {
    self.graph = graph
    self.longest = longest
    isLeft = graph.edges.map { isWanted(Int($0.action)) }
    leftCounts = Array(repeating: 0, count: graph.count)
    marks = Array(repeating: 0, count: graph.count)
    parents = Array(repeating: (-1, -1), count: graph.count)
    for state in 0..<graph.count {
      for edge in graph.edgeIndices(from: state) {
        let target = graph.target(ofEdge: edge)
        if isLeft[edge] { leftCounts[state] += 1 }
        if parents[target].edge < 0, target >= graph.initial.count { parents[target] = (Int32(state), Int32(edge)) }
      }
    }
  }

  /// Returns the initial state and the edge indices of the next run, or nil at the end of the tour.
  package func nextRun() -> (start: Int, edges: [Int])? {
    while first < graph.count, leftCounts[first] == 0 { first += 1 }
    guard first < graph.count else { return nil }

    var start = first
    var path = [Int]()
    while parents[start].edge >= 0 {
      path.append(Int(parents[start].edge))
      start = Int(parents[start].state)
    }
    path.reverse()

    extend(&path, from: first)
    return (start, path)
  }

  package func extend(_ run: inout [Int], from start: Int) {
    var state = start
    let count = run.count
    while run.count - count < longest {
      if leftCounts[state] == 0 {
        guard let next = approach(from: state, &run) else { return }
        state = next
      }
      // Prefer a self-loop: it costs nothing now, but would cost a whole run later.
      let edges = graph.edgeIndices(from: state)
      let edge = edges.first { isLeft[$0] && graph.target(ofEdge: $0) == state } ?? edges.first { isLeft[$0] }!
      isLeft[edge] = false
      leftCounts[state] -= 1
      run.append(edge)
      state = graph.target(ofEdge: edge)
    }
  }

  /// Marks a transition as not taken, because a run ended before reaching it. Transitions from states numbered `first`
  /// or lower are not retried, which guarantees that the tour ends.
  package func giveBack(_ edge: Int, of state: Int) {
    guard state > first, !isLeft[edge] else { return }
    isLeft[edge] = true
    leftCounts[state] += 1
  }

  /// Appends a shortest path to a state that has a transition left, if one is near.
  private func approach(from start: Int, _ run: inout [Int]) -> Int? {
    guard marks[start] != .max else { return nil }

    searches += 1
    queue.removeAll(keepingCapacity: true)
    queue.append((start, -1, -1))
    marks[start] = searches

    var head = 0
    while head < queue.count {
      guard head < 256 + min(run.count, 4096) else { return nil }
      for edge in graph.edgeIndices(from: queue[head].state) {
        let target = graph.target(ofEdge: edge)
        guard marks[target] < searches else { continue }
        marks[target] = searches
        queue.append((target, edge, head))
        guard leftCounts[target] > 0 else { continue }

        var index = queue.count - 1
        let count = run.count
        while index > 0 {
          run.append(queue[index].edge)
          index = queue[index].from
        }
        run[count...].reverse()
        return target
      }
      head += 1
    }

    for (state, _, _) in queue { marks[state] = .max }
    return nil
  }
}
