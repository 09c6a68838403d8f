import DistCheckKernel

extension SimplestPathFinder {
  /// A path from a state to the goal, with the measures of how hard it is to read.
  struct PathSuffix: Comparable {
    /// A bit for each process that takes a step.
    var processes: UInt64 = 0
    var switches = 0
    var faults = 0
    var changes = 0
    /// The number of the process that takes the first step, -1 if no process does, or nil for the empty suffix.
    var first: Int?
    /// The first step, the index of its target state in the next level, and the index of the suffix that continues from
    /// that state.
    var choice = Path.Choice(action: 0, ordinal: 0)
    var target = 0
    var rest = 0

    static func < (left: PathSuffix, right: PathSuffix) -> Bool {
      (left.processes.nonzeroBitCount, left.switches, left.faults, left.changes)
        < (right.processes.nonzeroBitCount, right.switches, right.faults, right.changes)
    }

    /// Whether this suffix is at least as simple as another from the same state, for every possible prefix. The
    /// prefix's last step can add one process switch to either suffix.
    func isAsGood(as other: PathSuffix) -> Bool {
      processes & ~other.processes == 0
        && (switches + (first == other.first ? 0 : 1), faults, changes) <= (other.switches, other.faults, other.changes)
    }
  }

  /// The states at one depth from which the goal can be reached in the remaining steps, and the suffixes worth keeping.
  struct Level {
    var states: [[UInt64]] = []
    var stateIndices: [[UInt64]: Int] = [:]
    var suffixes: [[PathSuffix]] = []
    /// Whether the level is exact: no suffix that might have been better was dropped.
    var isWhole = true

    init(ends: [[UInt64]]) {
      for state in ends where stateIndices[state] == nil {
        stateIndices[state] = states.count
        states.append(state)
        suffixes.append([PathSuffix()])
      }
    }

    /// - Parameter edges: The edges to the next level, in sorted order.
    init(_ edges: [EdgeSearch.Edge], to next: Level, _ reader: StepReader, maxSuffixes: Int) {
      for edge in edges {
        if states.last != edge.source {
          stateIndices[edge.source] = states.count
          states.append(edge.source)
          suffixes.append([])
        }
        let target = next.stateIndices[edge.target]!
        let step = reader.read(edge)
        for (rest, suffix) in next.suffixes[target].enumerated() {
          add(
            PathSuffix(
              processes: suffix.processes | (step.process < 0 ? 0 : 1 << UInt64(step.process)),
              switches: suffix.switches + ((suffix.first ?? step.process) == step.process ? 0 : 1),
              faults: suffix.faults + (step.isFault ? 1 : 0), changes: suffix.changes + step.changes,
              first: step.process,
              choice: edge.choice, target: target, rest: rest))
        }
        if suffixes[states.count - 1].count > maxSuffixes {
          suffixes[states.count - 1] = Array(suffixes[states.count - 1].sorted().prefix(maxSuffixes))
          isWhole = false
        }
      }
    }

    private mutating func add(_ suffix: PathSuffix) {
      let last = states.count - 1
      if suffixes[last].contains(where: { $0.isAsGood(as: suffix) }) { return }
      suffixes[last].removeAll { suffix.isAsGood(as: $0) }
      suffixes[last].append(suffix)
    }

    mutating func keepSimplest(_ count: Int) {
      guard states.count > count else { return }
      let best = suffixes.map { $0.min()! }
      let kept = states.indices.sorted { best[$0] < best[$1] || !(best[$1] < best[$0]) && $0 < $1 }.prefix(count)
        .sorted()
      states = kept.map { states[$0] }
      suffixes = kept.map { suffixes[$0] }
      isWhole = false
      stateIndices = Dictionary(uniqueKeysWithValues: states.enumerated().map { ($1, $0) })
    }
  }

  /// Measures how much each step adds to the complexity of a trace.
  final class StepReader {
    private let system: TransitionSystem
    private let finder: InteractionFinder
    private var processes: [String: Int] = [:]

    init(_ system: TransitionSystem) {
      self.system = system
      finder = InteractionFinder(system)
    }

    /// The number of the process that takes a step (-1 for none), whether the step is a fault, and how many fields it
    /// changes.
    ///
    /// The 64th and all later processes share one number.
    func read(_ edge: EdgeSearch.Edge) -> (process: Int, isFault: Bool, changes: Int) {
      let before = system.packing.unpack(edge.source)
      let after = system.packing.unpack(edge.target)
      let process = finder.process(of: edge.choice, from: before, to: after).map { name in
        let number = processes[name] ?? min(processes.count, 63)
        processes[name] = number
        return number
      }
      let isFault = system.actions[edge.choice.action].fault(of: edge.choice.ordinal, in: before) != nil
      return (process ?? -1, isFault, system.layout.changeCount(from: before, to: after))
    }
  }
}
