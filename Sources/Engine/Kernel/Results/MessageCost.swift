/// The number of messages that it takes to reach a goal.
public struct MessageCost: Equatable, Sendable {
  /// The minimum number of messages on any path to the goal.
  public var least: Int
  /// The maximum number of messages on any path to the goal, or nil if the number is unbounded.
  public var greatest: Int?

  public init(least: Int, greatest: Int?) {
    self.least = least
    self.greatest = greatest
  }
}
