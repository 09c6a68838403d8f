import DistCheckKernel
import DistCheckRuntime

/// States that the compiled code reaches, each with a path to it.
///
/// Unlike a search, this exploration continues when an instance fails. As in a proof, such an instance does not count
/// as a step.
package final class ReachedStates {
  private let code: NativeCode
  private let isStopped: () -> Bool
  private let graph: NumberedGraph

  package init(_ system: TransitionSystem, isStopped: @escaping () -> Bool) {
    self.isStopped = isStopped
    code = NativeCode(system)
    graph = NumberedGraph(words: system.layout.words, initial: system.initialStates)
  }

  /// The initial states come first.
  package var states: [[UInt64]] { (0..<graph.states.count).map(graph.states.state) }

  var isComplete: Bool { graph.expanded == graph.states.count }

  /// Call this before any random walk.
  ///
  /// - Returns: Whether all states within `steps` steps of an initial state have been found.
  @discardableResult
  package func explore(steps: Int = .max, atMost limit: Int) -> Bool {
    while !isComplete, graph.depth(of: graph.expanded) < steps {
      guard graph.states.count < limit, !isStopped(), let node = graph.takeNext() else { return false }
      for (choice, state) in code.successors(of: graph.states.state(node)) { graph.add(state, from: node, by: choice) }
    }
    return true
  }

  /// Adds states by taking random walks from the states found so far. The walks are the same in every run.
  package func walk(steps: Int) {
    var random = RandomSource(seed: 0, walk: 0)
    var current = graph.states.count - 1
    var idle = 0
    for _ in 0..<steps where !isComplete && !isStopped() {
      let successors = code.successors(of: graph.states.state(current))
      if successors.isEmpty || idle > 20 {
        current = random.below(graph.states.count)
        idle = 0
        continue
      }
      let (choice, state) = successors[random.below(successors.count)]
      let added = graph.add(state, from: current, by: choice)
      current = added.index
      idle = added.isNew ? 0 : idle + 1
    }
  }

  /// A run to a state or step in which a property is false, or has an evaluation error.
  package func violation(of property: PropertyTable) -> DistCheckKernel.Path? {
    for node in 0..<graph.states.count where !isStopped() {
      switch property.predicate {
      case .always(let holds):
        if (try? code.holds(holds, in: graph.states.state(node))) != true { return graph.path(to: node) }
      case .step where node < graph.expanded:
        guard let choice = code.step(from: graph.states.state(node), breaking: property) else { continue }
        return graph.path(to: node).appending(choice)
      default: return nil
      }
    }
    return nil
  }
}
