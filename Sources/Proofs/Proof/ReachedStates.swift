import DistCheckCore
import DistCheckRuntime

/// States that the compiled code reaches, each with a path to it.
///
/// Unlike a search, it goes on where an instance fails. Such an instance is no step, as in a proof.
final class ReachedStates {
  private let system: TransitionSystem
  private let code: NativeCode
  private let isStopped: () -> Bool
  /// The initial states come first.
  private(set) var states: [[UInt64]] = []
  private var numbers: [[UInt64]: Int] = [:]
  private var origins: [(parent: Int, choice: Path.Choice, depth: Int)] = []
  /// How many of the first states have all their successors here.
  private var expanded = 0

  private typealias Path = DistCheckCore.Path

  init(_ system: TransitionSystem, isStopped: @escaping () -> Bool) {
    (self.system, self.isStopped) = (system, isStopped)
    code = NativeCode(system)
    for (index, state) in system.initialStates.enumerated() {
      add(state, (-1, Path.Choice(action: -1, ordinal: index), 0))
    }
  }

  /// Whether these are all reachable states.
  var isComplete: Bool { expanded == states.count }

  /// Breadth first, before any walk.
  ///
  /// - Returns: Whether all states that are so many steps from an initial one are here.
  @discardableResult
  func explore(steps: Int = .max, atMost limit: Int) -> Bool {
    while !isComplete, origins[expanded].depth < steps {
      if states.count >= limit || isStopped() { return false }
      let (parent, depth) = (expanded, origins[expanded].depth + 1)
      for (choice, state) in code.successors(of: states[parent]) { add(state, (parent, choice, depth)) }
      expanded += 1
    }
    return true
  }

  /// Random walks from the states so far. They are the same in each run.
  func walk(steps: Int) {
    var random = RandomSource(seed: 0, walk: 0)
    var (current, idle) = (states.count - 1, 0)
    for _ in 0..<steps where !isComplete && !isStopped() {
      let successors = code.successors(of: states[current])
      if successors.isEmpty || idle > 20 {
        (current, idle) = (random.below(states.count), 0)
        continue
      }
      let (choice, state) = successors[random.below(successors.count)]
      let count = states.count
      current = add(state, (current, choice, origins[current].depth + 1))
      idle = states.count > count ? 0 : idle + 1
    }
  }

  @discardableResult
  private func add(_ state: [UInt64], _ origin: (Int, Path.Choice, Int)) -> Int {
    if let known = numbers[state] { return known }
    numbers[state] = states.count
    states.append(state)
    origins.append(origin)
    return states.count - 1
  }

  // MARK: Violations

  /// A run to a state in which a property is false, or to a step that breaks it. Also one in which the property fails.
  func violation(of property: PropertyTable) -> DistCheckCore.Path? {
    for number in states.indices where !isStopped() {
      switch property.predicate {
      case .always(let holds):
        if (try? code.holds(holds, in: states[number])) != true { return path(to: number) }
      case .step where number < expanded:
        if let choice = code.step(from: states[number], breaking: property) {
          var path = path(to: number)
          path.choices.append(choice)
          return path
        }
      default: return nil
      }
    }
    return nil
  }

  private func path(to number: Int) -> Path {
    var (number, choices) = (number, [Path.Choice]())
    while origins[number].parent >= 0 {
      choices.append(origins[number].choice)
      number = origins[number].parent
    }
    return Path(initial: origins[number].choice.ordinal, choices: choices.reversed())
  }
}
