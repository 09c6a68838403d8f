/// Options that control how a simulation chooses its steps, and how much work it may do.
public struct SimulationOptions: Equatable, Sendable {
  public var strategy: SimulationStrategy
  /// The random seed. The same seed, options and specification give the same walks with any number of threads.
  public var seed: Int
  /// The maximum number of states on a walk, including the initial state.
  public var depth: Int
  /// How many walks to make. Nil for no limit.
  public var walks: Int?
  /// The time limit, measured from the start of the simulation.
  public var timeout: Duration?
  public var threads: Int
  /// Whether to shorten a counterexample before returning it.
  public var shortens: Bool
  /// Replaces the usual time limit for shortening. Tests raise it, so that a busy machine gives the same trace.
  package var shorteningTimeLimit: Duration?
  /// The finding to look for, or nil to stop at the first finding of any kind.
  ///
  /// A walk always ends at its first finding. A finding other than the awaited one is reported only if no walk produced
  /// the awaited one. Evaluation errors are the exception: they are always reported.
  public var awaited: Awaited?
  /// Whether to search the states of the walks for fair lassos that violate a temporal property.
  public var checksLiveness = true
  /// Whether swarm walks also restart from states with rare values. Walks of the other strategies never restart.
  public var restarts: Bool = true

  public enum Awaited: Equatable, Sendable {
    case violation(property: String)
    case deadlock
    case fault
  }

  public init(
    strategy: SimulationStrategy = .swarm, seed: Int = 0, depth: Int = 100, walks: Int? = nil,
    timeout: Duration? = nil, threads: Int = 1, shortens: Bool = true,
    awaited: Awaited? = nil
  ) {
    self.strategy = strategy
    self.seed = seed
    self.depth = depth
    self.walks = walks
    self.timeout = timeout
    self.threads = threads
    self.shortens = shortens
    self.awaited = awaited
  }
}

/// How a walk chooses among the enabled instances. An instance that leaves the state constraint is checked but not
/// taken.
public enum SimulationStrategy: Equatable, Sendable {
  /// Each enabled instance is as likely as any other, whatever its action.
  case uniform
  /// Each walk draws a random weight for every action. Each step chooses an enabled action according to these weights,
  /// and then chooses uniformly among that action's instances. A walk that can reach nothing new returns to a random
  /// state that it has visited.
  ///
  /// This is based on swarm testing (Groce, Zhang, Eide, Chen, Regehr, ISSTA 2012), in which each run leaves out some
  /// features, because with uniform choices a rare event stays rare in every run. A weight is never 0, so every
  /// execution remains possible.
  case swarm
  /// Each action has a priority, and the enabled action with the highest one is taken. At random depths, the action
  /// just taken gets the lowest priority.
  ///
  /// See Burckhardt, Kothari, Musuvathi, Nagarakatte, "A Randomized Scheduler with Probabilistic Guarantees of Finding
  /// Bugs", ASPLOS 2010. Documentation/Simulation.md explains how much of that guarantee applies here.
  case priorities(changePoints: Int)
}
