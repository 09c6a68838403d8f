import DistCheckKernel
import DistCheckRuntime

/// The states in which a model is tested for hidden inputs. A test that runs out of work leaves out the last ones.
struct StateSample {
  struct Entry {
    let state: [UInt64]
    /// Replays a path to the state. It returns nil if no path is known.
    let trace: () -> Trace?
  }

  private(set) var entries: [Entry] = []
  /// Whether the sample has all reachable states.
  private(set) var isComplete: Bool = false

  /// - Parameter stepLimit: The number of steps after which no further reachable state is added.
  init(_ scope: HiddenInputs.Scope, of system: TransitionSystem, stepLimit: Int, until limit: EvaluationLimit) {
    let visited = interleaved(system.actions.map { $0.visited?.states ?? [] }).map { system.state(from: $0) }

    switch scope {
    case .visited: entries = visited.map { Entry(state: $0) { nil } }
    case .traces(let traces): entries = traces.flatMap { Self.entries(along: $0, system) }
    case .reachable, .randomNumbers:
      explore(system, stepLimit: stepLimit, until: limit)
      let known = Dictionary(entries.map { ($0.state, $0) }) { first, _ in first }
      entries = interleaved([entries, visited.map { known[$0] ?? Entry(state: $0) { nil } }])
    }

    var seen: Set<[UInt64]> = []
    entries.removeAll { !seen.insert($0.state).inserted }
  }

  private static func entries(along trace: Trace, _ system: TransitionSystem) -> [Entry] {
    let own = trace.system ?? system
    let states = unlessFailing { try? trace.path.states(in: own) } ?? []
    return states.enumerated().map { length, state in
      let path = Path(initial: trace.path.initial, choices: Array(trace.path.choices.prefix(length)))
      return Entry(state: system.state(from: state)) { unlessFailing { try? Trace(path, of: own) } }
    }
  }

  /// Adds all reachable states of a small system. Of a larger one, it adds shallow and deep states.
  private mutating func explore(_ system: TransitionSystem, stepLimit: Int, until limit: EvaluationLimit) {
    /// The origin is the index of the predecessor in `nodes`, or that of the initial state if there is no choice.
    typealias Node = (state: [UInt64], origin: Int, choice: Path.Choice?)

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    let initial = system.initialStates.prefix(stepLimit + 1)
    var nodes: [Node] = []
    var waiting = initial.enumerated().map { index, state -> Node in (state, index, nil) }[...]
    var seen = Set(initial)
    var random = RandomSource(seed: 0, walk: 0)
    var stepCount = 0

    while !waiting.isEmpty, stepCount < stepLimit, !limit.isReached {
      // The first half of the sample is breadth-first. The second half follows random successors of recent states.
      let isBreadthFirst: Bool = 2 * stepCount < stepLimit
      let last: Int = waiting.endIndex - 1
      let node = isBreadthFirst ? waiting.removeFirst() : waiting.remove(at: last - random.below(min(4, waiting.count)))
      let steps =
        unlessFailing {
          evaluating { system.isWithinConstraint(node.state) } ? scan.steps(from: node.state) : []
        } ?? []

      for step in steps where seen.insert(step.target).inserted {
        waiting.append((step.target, nodes.count, step.choice))
      }
      nodes.append(node)
      stepCount += max(1, steps.count)
    }

    isComplete = waiting.isEmpty
    entries = nodes.map { [nodes] node in
      Entry(state: node.state) {
        let ancestors = Array(sequence(first: node) { $0.choice == nil ? nil : nodes[$0.origin] }.reversed())
        let path = Path(initial: ancestors[0].origin, choices: ancestors.compactMap(\.choice))
        return unlessFailing { try? Trace(path, of: system) }
      }
    }
  }
}

extension TransitionSystem {
  /// Adapts a state of a variant of this system, which may have other hidden fields such as fault counts. Missing
  /// fields are zero.
  fileprivate func state(from words: [UInt64]) -> [UInt64] {
    canonical((words + [UInt64](repeating: 0, count: layout.words)).prefix(layout.words).map(\.self))
  }
}

func interleaved<Element>(_ lists: [[Element]]) -> [Element] {
  let longest: Int = lists.map(\.count).max() ?? 0
  var elements: [Element] = []
  for index in 0..<longest {
    for list in lists where index < list.count { elements.append(list[index]) }
  }
  return elements
}
