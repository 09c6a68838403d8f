import DistCheckReporting

/// The options for model-based testing, such as the number and length of the runs.
public struct DriveOptions: ReflectedCodable, Sendable {
  public var seed: Int
  /// The number of random walks. By default, walks continue until the timeout, or there are 1,000 if no timeout is set.
  public var walks: Int?
  /// The maximum number of steps in a walk.
  public var depth: Int = 100
  /// The tour that covers every transition is skipped if the model has more states than this.
  public var maxStates: Int = 2_000_000
  public var timeoutMilliseconds: Int?
  /// The actions that the code under test takes without being asked. Up to `hiddenSteps` of these steps can come before
  /// each requested step, and up to as many after it.
  public var hidden: [String] = []
  public var hiddenSteps: Int = 3
  /// The weights of actions in walks. For the other actions, each walk draws random weights of at most 1.
  public var weights: [String: Double] = [:]
  /// The text of a saved failure. If it is set, only that failure is replayed.
  public var replay: String?

  public init(seed: Int = 0, walks: Int? = nil) {
    self.seed = seed
    self.walks = walks
  }
}
