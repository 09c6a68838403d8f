import DistCheckRuntime

/// Chooses the evaluations that are also repeated with more messages in flight than the networks have room for.
///
/// A verdict for any number of messages does not rest on a capacity, and an `UnboundedNetwork` starts with a sixteenth
/// of the room that it can get. Trying that many counts in every evaluation would take most of the search's time. So
/// each action and the constraint try them in their first evaluations that count a network, and then in a sample.
struct LargeCounts {
  private static var factor: Int { 16 }
  private static var firstEvaluations: Int { 64 }
  private static var interval: Int { 256 }

  private let all: Range<Int>
  /// How many evaluations have counted a network, for each action and then for the constraint.
  private let evaluations: UnsafeMutableBufferPointer<Int>

  @_optimize(none)
  init(_ networks: Networks, actionCount: Int, in memory: ScratchMemory) {
    let capacities = networks.sites.map(\.capacity)
    all = (capacities.min() ?? 0) + 1..<Self.factor * (capacities.max() ?? 0) + 1
    evaluations = memory.copy(of: [Int](repeating: 0, count: actionCount + 1))
  }

  /// The counts for the next evaluation of an action, or of the constraint if the action is nil.
  func next(forAction action: Int?) -> Range<Int> {
    let index = action ?? evaluations.count - 1
    evaluations[index] += 1
    return evaluations[index] <= Self.firstEvaluations || evaluations[index] % Self.interval == 0 ? all : 0..<0
  }
}
