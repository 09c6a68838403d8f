/// States, numbered in the order in which they are found, each with the step that first led to it.
///
/// The graph serves small, single-threaded explorations. They expand states in the order of their numbers, which is
/// breadth-first. Each exploration defines its own successors, and stores the other edges itself if it needs them.
package final class NumberedGraph {
  /// How a state was first reached. For an initial state, the depth is 0 and the ordinal is its index in
  /// `initialStates`.
  private typealias Origin = (parent: Int32, action: Int32, ordinal: UInt32, depth: Int32)

  package let states: StateSet
  @exclusivity(unchecked) private var origins: [Origin] = []
  /// The expanded states are the ones with the lowest numbers.
  @exclusivity(unchecked) package private(set) var expanded: Int = 0

  package init(words: Int, initial: [[UInt64]]) {
    states = StateSet(words: words)
    for (index, state) in initial.enumerated() where states.insert(state).isNew {
      origins.append((-1, -1, UInt32(index), 0))
    }
  }

  /// Adds a successor, given in canonical bytes, unless it is known.
  @discardableResult
  package func add(_ state: UnsafePointer<UInt64>, from parent: Int, by choice: Path.Choice) -> (
    index: Int, isNew: Bool
  ) {
    let added = states.insert(state)
    guard added.isNew else { return added }
    let depth = origins[parent].depth + 1
    origins.append((Int32(parent), Int32(choice.action), UInt32(truncatingIfNeeded: choice.ordinal), depth))
    return added
  }

  /// Marks the state as expanded. Returns nil if none is left.
  package func takeNext() -> Int? {
    guard expanded < states.count else { return nil }
    expanded += 1
    return expanded - 1
  }

  package func depth(of node: Int) -> Int { Int(origins[node].depth) }

  package func path(to node: Int) -> Path {
    var choices: [Path.Choice] = []
    var origin = origins[node]
    while origin.depth > 0 {
      choices.append(Path.Choice(action: Int(origin.action), ordinal: Int(origin.ordinal)))
      origin = origins[Int(origin.parent)]
    }
    return Path(initial: Int(origin.ordinal), choices: choices.reversed())
  }
}
