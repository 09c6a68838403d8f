/// What a search has done with network sets.
package struct NetworkSetStatistics: Equatable, Sendable {
  /// Why the search has gone back to single states.
  package struct Obstacle: Equatable, Sendable {
    /// This is phrased so that it can follow "because".
    package var reason: String
    /// The line of the specification that is responsible, and its file if that is not the main one.
    package var line: Int?
    package var file: String?
    /// Code addresses from which the command can find a more exact line; see `EvaluationError.frames`.
    package var frames: [UInt64] = []
    /// Whether the sets have disagreed with the specification.
    package var isFailedTest: Bool = false

    package init(reason: String) { self.reason = reason }

    package static var slowness: Obstacle {
      Obstacle(reason: "they did not find states much faster; --network-sets always uses them anyway")
    }
  }

  /// Nil if the result comes from the network sets.
  package var obstacle: Obstacle?
  /// The number of distinct states if messages are ignored.
  package var cores: Int = 0
  /// If this is false, the depth is a lower bound, and the steps that led to new states were not counted.
  package var hasExactDepth: Bool = true
  /// If this is false, the counts of steps are lower bounds, because the search was stopped before it counted them.
  package var hasCountedSteps: Bool = true
  /// What a stopped search has met without having found a path to it, such as `a deadlock`.
  package var suspicion: String?

  /// Whether some temporal property holds that the cheap rules about cycles could not prove. Only tests read this.
  package var hasUsedFixpoint: Bool = false
  package var threads: Int = 1

  package init(obstacle: Obstacle? = nil) { self.obstacle = obstacle }

  package var isUsed: Bool { obstacle == nil }
}
