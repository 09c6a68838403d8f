/// How often an action was enabled, was taken, and led to a new state.
public struct ActionCoverage: Equatable, Sendable {
  /// The number of states in which at least one instance was enabled.
  public var enabled = 0
  /// The number of instances taken, which is the number of states that the action generated.
  public var taken = 0
  /// The number of instances that led to a state which no shorter path reaches.
  public var newStates = 0

  public init() {}

  package static func += (left: inout ActionCoverage, right: ActionCoverage) {
    left.enabled += right.enabled
    left.taken += right.taken
    left.newStates += right.newStates
  }
}
