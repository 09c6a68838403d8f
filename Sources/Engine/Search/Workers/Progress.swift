/// A snapshot of the progress of a search.
package struct Progress {
  package var distinctStates: Int
  package var generatedStates: Int
  /// The current depth of the search. Initial states are at depth 1.
  package var depth: Int
  /// The number of states that have been found but not yet explored.
  package var queued: Int
  package var elapsed: Duration
  /// The temporal property that is being checked while exploration is paused, if any.
  package var property: String?
  /// How many states, or sets of states, the check of that property has looked at.
  package var visits: Int = 0
  /// The maintenance work that has paused exploration, if any. Checking a temporal property does not count.
  package var activity: Activity?
  /// The peak memory use of the process, in bytes.
  package var memory: Int
  /// In a distributed search, the number of distinct states on each rank.
  package var statesOfRanks: [Int] = []
  /// The number of cores, while the search uses network sets. Its depth is then 0 unless it goes level by level.
  package var coreCount: Int?
  /// Whether the search runs the specification's code so rarely that optimising that code would gain little.
  package var hardlyRunsCode: Bool = false

  /// Maintenance work on the state store, during which no states are explored.
  package enum Activity: String, Sendable {
    case growing = "making room for more states"
    case spilling = "moving states to disk"
    case merging = "looking up new states on disk"
    case choosingTrees = "choosing how states are kept"
    case goingOver = "going over to whole states"

    /// The raw values are released API, so they cannot be reworded.
    package var message: String {
      switch self {
      case .choosingTrees: "optimising state compression"
      case .goingOver: "switching to uncompressed storage"
      case .growing, .spilling, .merging: rawValue
      }
    }
  }
}

extension Progress {
  package init(distinctStates: Int, generatedStates: Int, depth: Int, queued: Int, elapsed: Duration, memory: Int) {
    self.init(
      distinctStates: distinctStates, generatedStates: generatedStates, depth: depth, queued: queued, elapsed: elapsed,
      property: nil, memory: memory)
  }
}
