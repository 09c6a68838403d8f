/// The number of messages that it takes to reach a goal.
public struct MessageCost: Equatable, Sendable {
  /// The number on the path with the fewest messages.
  public var least: Int
  /// The number on the path with the most messages, or nil if there is no maximum.
  public var greatest: Int?

  public init(least: Int, greatest: Int?) {
    self.least = least
    self.greatest = greatest
  }
}
