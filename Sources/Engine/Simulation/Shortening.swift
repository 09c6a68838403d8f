internal import CDistCheckEngine
import DistCheckKernel

/// Makes an execution that ends with something wrong shorter: cuts loops, leaves out steps, looks for short cuts.
///
/// Leaving out steps is delta debugging (Zeller, Hildebrandt, Simplifying and Isolating Failure-Inducing Input, 2002).
/// The steps that remain are taken again by action and arguments, and those that are no longer enabled are left out, too.
/// Short cuts are searched breadth-first, from each state of the run and from the initial state.
///
/// Its budget is counted in states expanded, not in time, so that the result is always the same; the time limit is
/// only there for specifications that are very slow. The result is not a shortest execution, but often is.
final class Shortening {
  /// States that may be expanded.
  private static let budget = 150_000
  private static let windowBudget = 1_000
  private static let timeLimit = Duration.seconds(2)

  private let system: TransitionSystem
  private let expansion: GoalExpansion
  private let packing: Packing
  private var work: Int = Shortening.budget
  private let deadline = ContinuousClock.now + Shortening.timeLimit

  init(_ system: TransitionSystem, _ goal: ExecutionGoal) {
    self.system = system
    expansion = GoalExpansion(system, goal)
    packing = system.packing
  }

  /// A step of the run. Its arguments identify it in states where it has another ordinal.
  private struct Step {
    var choice: Path.Choice
    var arguments: [Value]
  }

  /// The states up to the one whose expansion reaches the goal, and the steps between them.
  private struct Run {
    var initial: Int
    var states: [[UInt64]]
    var steps: [Step]
    var last: Path.Choice?
  }

  private var isOver: Bool { work <= 0 || ContinuousClock.now > deadline || ce_interrupted() }

  /// A shorter execution to the same goal; nil when none was found.
  func shortened(_ execution: Execution) -> Execution? {
    guard execution.length > 1, var run = replay(execution.path) else { return nil }
    cutLoops(&run)
    leaveOutSteps(&run)
    takeShortCuts(&run)
    if let shortest = shortCut(from: 0, on: run, budget: work) { run = shortest }
    var shorter = Execution(
      goal: execution.goal, path: Path(initial: run.initial, choices: run.steps.map(\.choice)), last: run.last)
    if case .fault(.action(let action), _) = execution.goal { shorter.locate(action, in: system) }
    return shorter.length < execution.length && isReal(shorter) ? shorter : nil
  }

  /// Takes the execution again, up to where it reaches the goal. Nil when it does not.
  private func replay(_ path: Path) -> Run? {
    walk(path.choices, from: path.initial) { choice, state in
      guard let next = expansion.successor(choice) else { return .ends }
      return .takes(
        Step(choice: choice, arguments: system.actions[choice.action].arguments(state, choice.ordinal)), next)
    }
  }

  private enum Move {
    case takes(Step, [UInt64])
    case leavesOut
    case ends
  }

  /// Goes on from state to state, as each of the moves says, until the goal is reached. Nil when it is not.
  private func walk<Item>(_ items: [Item], from initial: Int, _ move: (Item, [UInt64]) -> Move) -> Run? {
    var run = Run(initial: initial, states: [system.initialStates[initial]], steps: [])
    var items = items[...]
    while true {
      switch expansion.expand(run.states.last!) {
      case .goal(let last):
        run.last = last
        return run
      case .failed: return nil
      case .successors: break
      }
      guard let item = items.popFirst() else { return nil }
      switch move(item, run.states.last!) {
      case .takes(let step, let next):
        run.steps.append(step)
        run.states.append(next)
      case .leavesOut: break
      case .ends: return nil
      }
    }
  }

  /// Whether it can be taken again, and ends with the same thing.
  private func isReal(_ execution: Execution) -> Bool {
    guard let run = replay(execution.path), run.steps.count == execution.path.choices.count else { return false }
    let path = execution.path.appending(execution.last)
    return run.last == execution.last && (try? Trace(path, of: system, failing: execution.failing)) != nil
  }

  // MARK: Loops

  /// By packed state, its last position in a run.
  private func lastPositions(in run: Run) -> [[UInt64]: Int] {
    Dictionary(zip(run.states.map { packing.pack($0) }, run.states.indices)) { $1 }
  }

  private func cutLoops(_ run: inout Run) {
    let last = lastPositions(in: run)
    var kept = [last[packing.pack(run.states[0])]!]
    while let end = kept.last, end < run.steps.count { kept.append(last[packing.pack(run.states[end + 1])]!) }
    run.states = kept.map { run.states[$0] }
    run.steps = kept.dropLast().map { run.steps[$0] }
  }

  // MARK: Leaving out steps

  private func leaveOutSteps(_ run: inout Run) {
    var size = max(1, run.steps.count / 2)
    while !isOver && !run.steps.isEmpty {
      let before = run.steps.count
      var first = 0
      while first < run.steps.count && !isOver {
        var steps = run.steps
        steps.removeSubrange(first..<min(first + size, steps.count))
        if let shorter = follow(steps, from: run.initial), shorter.steps.count < run.steps.count {
          run = shorter
        } else {
          first += size
        }
      }
      if size > 1 { size /= 2 } else if run.steps.count == before { return }
      size = min(size, max(1, run.steps.count))
    }
  }

  /// Takes those of the steps that can be taken, until the goal is reached.
  private func follow(_ steps: [Step], from initial: Int) -> Run? {
    walk(steps, from: initial) { step, state in
      if isOver { return .ends }
      work -= 1
      guard let (choice, next) = expansion.successor(of: state, action: step.choice.action, arguments: step.arguments)
      else { return .leavesOut }
      return .takes(Step(choice: choice, arguments: step.arguments), next)
    }
  }

  // MARK: Short cuts

  private func takeShortCuts(_ run: inout Run) {
    var position = 0
    while position + 1 < run.states.count && work > Self.budget / 2 && !isOver {
      if let shorter = shortCut(from: position, on: run, budget: Self.windowBudget) {
        run = shorter
      } else {
        position += 1
      }
    }
  }

  /// Searches from a state of the run for the goal, and for later states of the run, and takes what saves most.
  private func shortCut(from position: Int, on run: Run, budget: Int) -> Run? {
    let later = lastPositions(in: run)
    let graph = NumberedGraph(words: packing.width, initial: [packing.pack(run.states[position])])
    var best: (saving: Int, node: Int, joins: Int)?
    while let node = graph.takeNext(), node < budget, !isOver {
      work -= 1
      let depth = graph.depth(of: node)
      // Nothing that is found from here on can save more.
      if depth >= run.states.count - 1 - position - (best?.saving ?? 0) { break }
      switch expansion.expand(packing.unpack(graph.states.state(node))) {
      case .failed: break
      case .goal: return join(run, position, graph.path(to: node).choices)
      case .successors:
        expansion.forEachSuccessor { choice, successor in
          let packed = packing.pack(successor)
          let added = graph.add(packed, from: node, by: choice)
          guard added.isNew, let joined = later[packed] else { return }
          let saving = joined - position - (depth + 1)
          if saving > best?.saving ?? 0 { best = (saving, added.index, joined) }
        }
      }
    }
    guard let best else { return nil }
    return join(run, position, graph.path(to: best.node).choices + run.steps[best.joins...].map(\.choice))
  }

  /// The run up to a position, and then other steps; nil unless that is shorter and reaches the goal.
  private func join(_ run: Run, _ position: Int, _ rest: [Path.Choice]) -> Run? {
    let path = Path(initial: run.initial, choices: run.steps[..<position].map(\.choice) + rest)
    return path.choices.count < run.steps.count ? replay(path) : nil
  }
}

extension Path {
  /// A shorter path whose last step violates the same property; nil if none was found.
  package func shortened(violating property: Int, of system: TransitionSystem) -> Path? {
    let execution = Execution(
      goal: .violation(property), path: Path(initial: initial, choices: choices.dropLast()), last: choices.last)
    return Shortening(system, execution.goal).shortened(execution).map { $0.path.appending($0.last) }
  }
}
