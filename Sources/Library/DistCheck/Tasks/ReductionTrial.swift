import DistCheckKernel
import DistCheckSearch

/// Searches the first levels of a system with and without a reduction, to see whether the reduction is worth restarting
/// the search.
struct ReductionTrial {
  private var system: TransitionSystem
  private var bounds = Bounds(maxStates: 200_000)
  private var states = 0
  /// Whether the plain search overflows a container, which a reduced search may avoid.
  private var lacksRoom = false

  init(_ whole: TransitionSystem) {
    system = whole
    system.properties = []
    system.mayStop = { _ in true }
    system.isSymmetric = false

    let first = search(system)
    lacksRoom = first.fault?.fault.isForLackOfRoom ?? false
    if !first.isComplete { bounds.maxDepth = max(2, first.depth - 1) }
    states = first.isComplete ? first.distinctStates : search(system).distinctStates
  }

  /// Whether partial-order reduction saves at least a tenth of the states. A smaller gain is not worthwhile, because
  /// choosing steps takes time.
  func pays(_ relation: StepRelation) -> Bool {
    var reduced = system
    reduced.reductions.relation = relation
    return lacksRoom || search(reduced).distinctStates * 10 <= states * 9
  }

  /// Whether resetting dead fields saves at least 2% of the states. Values tend to become dead late in a run, so a small
  /// gain in the first levels of the search is enough.
  func pays(_ fields: DeadFields) -> Bool {
    var reduced = system
    reduced.reductions.deadFields = fields
    return !fields.isEmpty && (lacksRoom || search(reduced).distinctStates * 50 <= states * 49)
  }

  private func search(_ system: TransitionSystem) -> CheckResult {
    Checker(system, bounds: bounds, options: SearchOptions(threads: 1)).check()
  }
}
