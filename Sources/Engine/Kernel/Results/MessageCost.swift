/// The number of messages that it takes to reach a goal.
package struct MessageCost: Equatable, Sendable {
  /// The minimum number of messages on any path to the goal.
  package var least: Int
  /// The maximum number of messages on any path to the goal, or nil if the number is unbounded.
  package var greatest: Int?

  package init(least: Int, greatest: Int?) {
    self.least = least
    self.greatest = greatest
  }
}
