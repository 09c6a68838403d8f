import DistCheckKernel

/// The functions of a `TracedSystem` that bypass the transition cache, and run as compiled code. All other functions
/// are still cached.
package struct DirectCode {
  /// The actions and predicates whose traces reached unknown code, numbered as in `TracedSystem.part(of:)`.
  var untraceable: Set<Int> = []
  /// The actions that read so much of the state that their cached results are seldom reused.
  var wasteful: Set<Int> = []

  func contains(_ function: Int) -> Bool { untraceable.contains(function) || wasteful.contains(function) }

  func names(in code: TracedSystem) -> [String] {
    untraceable.union(wasteful).sorted().map { code.part(of: $0).name(in: code.system) }
  }

  /// The reason why the transition cache cannot be used, if any. It must be able to trace the state constraint and at
  /// least one action.
  func obstacle(in code: TracedSystem) -> TableObstacle? {
    if untraceable.contains(code.actions.count) { return .untraceable(.constraint, in: code.system) }
    return untraceable.isSuperset(of: code.actions.indices) ? .untraceable(.action(0), in: code.system) : nil
  }

  /// The few actions that cause most of the cache misses. Empty if the misses are spread over all actions.
  ///
  /// - Parameter traces: How often each action was traced for these source states.
  package static func wastefulActions(traces: [Int], sources: Int) -> Set<Int> {
    let wasteful = Set(traces.indices.filter { 2 * traces[$0] > sources })
    let others = traces.indices.reduce(0) { $0 + (wasteful.contains($1) ? 0 : traces[$1]) }
    return 2 * wasteful.count <= traces.count && 2 * others <= sources ? wasteful : []
  }
}
