import DistCheckKernel
import DistCheckRuntime
import DistCheckStateSpace

/// Writes behaviours of a specification step by step: either random ones, or a set that takes every transition of a
/// small model.
package final class BehaviourWriter {
  package struct Step {
    /// The name of the action, or nil for the initial state.
    package var action: String?
    package var arguments: [Value]
    /// The parts of the state that the step changes, with their new values. For the initial state, these are all parts.
    package var changes: [(path: String, text: String)]
  }

  private let system: TransitionSystem
  private var random: RandomSource
  /// A cache of the arguments that are the same in all states, keyed by action and ordinal.
  private var fixedArguments: [Int: [Value]] = [:]

  /// Creates a writer for the behaviours of a system.
  ///
  /// - Parameter seed: The random seed. The same seed gives the same behaviours.
  package init(_ system: TransitionSystem, seed: Int) {
    self.system = system
    random = RandomSource(seed: seed, walk: 0)
  }

  private func beginning(_ state: [UInt64]) -> Step {
    Step(action: nil, arguments: [], changes: system.layout.value(at: state).lines())
  }

  private typealias Parts = [(path: String, value: Value)]

  private func parts(_ state: UnsafePointer<UInt64>) -> Parts { system.layout.value(at: state).parts() }

  private func step(_ choice: Path.Choice, in state: UnsafePointer<UInt64>, _ old: Parts, _ new: Parts) -> Step {
    // The old and new states may have different parts, because an optional struct gains its fields when it becomes
    // non-nil.
    let changes = new.indices.compactMap { index -> (path: String, text: String)? in
      let (path, value) = new[index]
      let earlier = index < old.count && old[index].path == path ? old[index] : old.first { $0.path == path }
      return earlier?.value == value ? nil : (path, value.description)
    }
    return Step(
      action: system.actions[choice.action].name,
      arguments: arguments(of: choice, in: state), changes: changes)
  }

  private func arguments(of choice: Path.Choice, in state: UnsafePointer<UInt64>) -> [Value] {
    let key = choice.action << 32 | choice.ordinal
    if let known = fixedArguments[key] { return known }
    let action = system.actions[choice.action]
    let arguments = action.arguments(state, choice.ordinal)
    if case .ordinals(1..., _) = action.identity, action.messageOffset == nil, !system.hasChance,
      fixedArguments.count < 100_000
    {
      fixedArguments[key] = arguments
    }
    return arguments
  }

  // MARK: Random behaviours

  /// Returns a random behaviour of `length` steps, or fewer if it reaches a dead end. It stays within the state
  /// constraint.
  package func walk(length: Int) throws(EvaluationError) -> [Step] {
    let walk = PlainWalk(system, random: random)
    defer { random = walk.random }
    var steps = [beginning(walk.state)]
    while steps.count <= length {
      let before = walk.state
      guard let choice = try walk.stepEvenly() else { break }
      steps.append(step(choice, in: before, parts(before), parts(walk.state)))
    }
    return steps
  }

  /// Returns a random number in `0..<count`.
  package func below(_ count: Int) -> Int { random.below(count) }

  // MARK: Tours

  /// Returns behaviours that together take every reachable transition at least once, or nil if the model has more
  /// states than `limit`.
  package func tour(limit: Int) throws(EvaluationError) -> [[Step]]? {
    let graph: StateGraph
    do throws(StateGraph.Obstacle) { graph = try StateGraph(system, limit: limit) } catch {
      if case .fault(let fault) = error { throw fault }
      return nil
    }
    var runs: [[Step]] = []
    forEachRun(of: graph, as: { $0 }) { run in
      runs.append(run)
      return true
    }
    return runs
  }

  /// Calls the body with each run of a `Tour`, until it returns false. A cache saves most repeated conversions of a
  /// step.
  package func forEachRun<Form>(of graph: StateGraph, as form: (Step) -> Form, _ body: ([Form]) -> Bool) {
    let tour = Tour(graph)
    var forms: [Int: Form] = [:]
    var parts: [Int: Parts] = [:]
    func known<Result>(_ key: Int, in cache: inout [Int: Result], _ make: () -> Result) -> Result {
      if let known = cache[key] { return known }
      if cache.count > 100_000 { cache = [:] }
      cache[key] = make()
      return cache[key]!
    }

    while let (start, edges) = tour.nextRun() {
      var run = [known(-1 - start, in: &forms) { form(beginning(graph.states.state(start))) }]
      var state = start
      for edge in edges {
        let choice = graph.edges[edge].choice
        let target = graph.target(ofEdge: edge)
        run.append(
          known(edge, in: &forms) {
            let old = known(state, in: &parts) { self.parts(graph.states[state]) }
            let new = known(target, in: &parts) { self.parts(graph.states[target]) }
            return form(step(choice, in: graph.states[state], old, new))
          })
        state = target
      }
      guard body(run) else { return }
    }
  }
}
