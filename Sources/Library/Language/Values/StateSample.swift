import DistCheckKernel
import DistCheckRuntime

/// A sample of reachable states, each with a path to it. A small system is covered completely. For a larger one, the
/// sample mixes shallow and deep states.
struct StateSample {
  struct Entry {
    let state: [UInt64]
    /// The index of the predecessor in `entries`, or of the initial state if there is no `choice`.
    fileprivate let origin: Int
    fileprivate let choice: Path.Choice?
  }

  private(set) var entries: [Entry] = []
  let isComplete: Bool

  /// - Parameter stepLimit: The number of steps after which no further state is added.
  init(of system: TransitionSystem, stepLimit: Int, until limit: EvaluationLimit) {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    let initial = system.initialStates.prefix(stepLimit + 1)
    var waiting = ArraySlice(initial.enumerated().map { Entry(state: $1, origin: $0, choice: nil) })
    var seen = Set(initial)
    var random = RandomSource(seed: 0, walk: 0)
    var stepCount = 0

    while !waiting.isEmpty, stepCount < stepLimit, !limit.isReached {
      // The first half of the sample is breadth-first. The second half follows random successors of recent states.
      let entry =
        2 * stepCount < stepLimit
        ? waiting.removeFirst() : waiting.remove(at: waiting.endIndex - 1 - random.below(min(4, waiting.count)))
      let steps =
        unlessFailing {
          evaluating { system.isWithinConstraint(entry.state) } ? scan.steps(from: entry.state) : []
        } ?? []

      for step in steps where seen.insert(step.target).inserted {
        waiting.append(Entry(state: step.target, origin: entries.count, choice: step.choice))
      }
      entries.append(entry)
      stepCount += max(1, steps.count)
    }
    isComplete = waiting.isEmpty
  }

  func path(to entry: Entry) -> Path {
    var entry = entry
    var choices: [Path.Choice] = []
    while let choice = entry.choice {
      choices.append(choice)
      entry = entries[entry.origin]
    }
    return Path(initial: entry.origin, choices: choices.reversed())
  }
}
