import DistCheckKernel
import DistCheckRuntime

/// The states in which a model is tested for hidden inputs. A test that runs out of work leaves out the last ones.
struct StateSample {
  struct Entry {
    let state: [UInt64]
    /// Whether a rare step starts or ends in the state. Such states come first, and no test leaves them out.
    var isRare: Bool = false
    /// The parts that the test of iteration orders evaluates.
    var focus: Focus = .all
    /// Replays a path to the state. It returns nil if no path is known.
    let trace: () -> Trace?
  }

  /// A large model has hundreds of rare instances, and testing every action beside each would take too long.
  enum Focus: Hashable {
    case all
    case action(Int)
    case predicates
    case named([String])
  }

  /// The number of firings that count as rare, for actions and again for instances.
  private static var maxRareFirings: Int { 256 }
  /// The number of firings of the rarest instances around which all parts are tested.
  private static var wholeFiringsOfInstances: Int { 12 }

  private(set) var entries: [Entry] = []
  /// Whether the sample has all reachable states.
  private(set) var isComplete: Bool = false

  init(only entry: Entry? = nil) { entries = entry.map { [$0] } ?? [] }

  /// - Parameter stepLimit: The number of steps after which no further reachable state is added.
  init(
    _ scope: HiddenInputs.Scope, of system: TransitionSystem, _ steps: StepSample?, stepLimit: Int,
    until limit: EvaluationLimit
  ) {
    switch scope {
    case .nothing: break
    case .visited, .logged: add(steps, of: system, until: limit)
    case .traces(let traces): entries = traces.flatMap { Self.entries(along: $0, system) }
    case .failure(let trace): entries = trace.flatMap { Self.lastEntry(of: $0, system) }.map { [$0] } ?? []
    case .reachable, .searched:
      // The firings come first, in case the time runs out.
      add(steps, of: system, until: limit)
      let fired = entries
      explore(system, stepLimit: stepLimit, until: limit)
      if !isComplete { merge(fired) }
    }

    var seen: [[UInt64]: Set<Focus>] = [:]
    entries.removeAll {
      seen[$0.state]?.contains(.all) == true || !seen[$0.state, default: []].insert($0.focus).inserted
    }
  }

  /// Adds the states in which a run has taken its sampled steps. After a rare step, a property may begin to matter, so
  /// the step's successor is added too.
  private mutating func add(_ steps: StepSample?, of system: TransitionSystem, until limit: EvaluationLimit) {
    guard let contents = steps?.contents else { return }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    var later: [StepSample.Firing] = []
    for (reservoirs, isOfAction) in [(contents.ofRareActions, true), (contents.ofRareInstances, false)] {
      let firings = interleaved(reservoirs)
      later += firings.dropFirst(Self.maxRareFirings)
      for (index, firing) in firings.prefix(Self.maxRareFirings).enumerated() {
        let state = system.state(from: firing.state)
        let isWhole = isOfAction || index < Self.wholeFiringsOfInstances
        entries.append(Entry(state: state, isRare: true, focus: isWhole ? .all : .action(firing.choice.action)) { nil })
        guard !limit.isReached, system.actions.indices.contains(firing.choice.action),
          let target = unlessFailing({ scan.successor(of: state, firing.choice) })
        else { continue }
        entries.append(
          Entry(state: system.canonical(target), isRare: true, focus: isWhole ? .all : .predicates) { nil })
      }
    }
    entries += interleaved([later, interleaved(contents.ofOthers)]).map {
      Entry(state: system.state(from: $0.state)) { nil }
    }
  }

  /// Mixes the explored states with those of a run. The latter get a path if they have been explored too.
  private mutating func merge(_ fired: [Entry]) {
    let known = Dictionary(entries.map { ($0.state, $0.trace) }) { first, _ in first }
    let traced = fired.map {
      Entry(state: $0.state, isRare: $0.isRare, focus: $0.focus, trace: known[$0.state] ?? $0.trace)
    }
    entries = traced.filter(\.isRare) + interleaved([entries, traced.filter { !$0.isRare }])
  }

  /// The state in which a run has failed. The last step of its trace may have no result.
  private static func lastEntry(of trace: Trace, _ system: TransitionSystem) -> Entry? {
    trace.lastReachedState(in: system).map { state, path in
      Entry(state: state, isRare: true) { unlessFailing { try? Trace(path, of: system) } }
    }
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

func interleaved<Element>(_ lists: [[Element]]) -> [Element] {
  let longest: Int = lists.map(\.count).max() ?? 0
  var elements: [Element] = []
  for index in 0..<longest {
    for list in lists where index < list.count { elements.append(list[index]) }
  }
  return elements
}

extension Trace {
  /// The last state of a trace whose last step may fail, and the path to that state.
  func lastReachedState(in system: TransitionSystem) -> (state: [UInt64], path: Path)? {
    let shorter = Path(initial: path.initial, choices: Array(path.choices.dropLast()))
    for path in [path, shorter] {
      if let state = unlessFailing({ try? path.states(in: self.system ?? system).last }) {
        return (system.state(from: state), path)
      }
    }
    return nil
  }
}
