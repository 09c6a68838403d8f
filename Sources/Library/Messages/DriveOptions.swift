import DistCheckReporting

/// How much a specification asks of the code that it drives.
public struct DriveOptions: ReflectedCodable, Sendable {
  public var seed: Int
  /// How many random walks there are. By default they go on until the time is up, or else there are 1,000.
  public var walks: Int?
  /// The most steps of a walk.
  public var depth: Int = 100
  /// A model with more states gets no tour.
  public var maxStates: Int = 2_000_000
  public var timeoutMilliseconds: Int?
  /// Actions that the code takes by itself, and how many such steps can come before a step, and after it.
  public var hidden: [String] = []
  public var hiddenSteps: Int = 3
  /// The weights of actions in walks. Each walk draws the weights of the other actions, from 1 down.
  public var weights: [String: Double] = [:]
  /// The text of a saved failure. If it is set, only that is run.
  public var replay: String?

  public init(seed: Int = 0, walks: Int? = nil) { (self.seed, self.walks) = (seed, walks) }
}
