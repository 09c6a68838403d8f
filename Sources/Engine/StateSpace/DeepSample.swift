import DistCheckKernel
import DistCheckRuntime

/// Adds states from deep in the state space to the first states of a breadth-first search.
///
/// Each probe takes a random walk away from the known states, and then searches breadth-first from a state of that
/// walk. Walks alone would not do: a field's cost shows only in states that differ in nothing else, and such states
/// are close to each other.
final class DeepSample {
  /// One probe adds at most this fraction of the sample.
  private static let minProbes: Int = 6
  /// Probes near the end of an execution find few states, so more probes may be needed.
  private static let maxProbes: Int = 24
  private static let walkLength: Int = 64
  /// States with more elements in Swift collections are left out. A collection might double in every step.
  private static let maxElements: Int = 2_000

  private let system: TransitionSystem
  private let states: StateSet
  private let scan: SuccessorScan
  private let isOver: () -> Bool
  private let sizes: PooledSizes = PooledSizes()
  private let collections: PooledSizes.Fields
  private var random: RandomSource = RandomSource(seed: 0, walk: 0)

  init(_ system: TransitionSystem, extending states: StateSet, until isOver: @escaping () -> Bool) {
    self.system = system
    self.states = states
    self.isOver = isOver
    scan = SuccessorScan(system)
    collections = PooledSizes.fields(of: system.layout)
  }

  deinit { scan.deallocate() }

  /// Adds up to `count` new states.
  ///
  /// - Parameter frontier: The indices of the states whose successors may be unknown.
  func add(_ count: Int, beyond frontier: Range<Int>) {
    let end = states.count + count
    for _ in 0..<Self.maxProbes where states.count < end && !frontier.isEmpty {
      let trail = walk(from: states.state(frontier.lowerBound + random.below(frontier.count)))
      let limit = min(end, states.count + count / Self.minProbes + 1)
      search(from: trail[random.below(trail.count)], upTo: limit)
    }
  }

  private func walk(from start: [UInt64]) -> [[UInt64]] {
    var trail = [start]
    while trail.count < Self.walkLength {
      let candidates = successors(of: trail[trail.count - 1]).filter { !trail.contains($0) }
      if candidates.isEmpty { break }
      trail.append(candidates[random.below(candidates.count)])
    }
    return trail
  }

  private func search(from start: [UInt64], upTo limit: Int) {
    func expand(_ state: [UInt64]) {
      for successor in successors(of: state) where states.count < limit { _ = states.insert(successor, broken: -1) }
    }

    var next = states.count
    expand(start)
    while next < states.count && states.count < limit {
      expand(states.state(next))
      next += 1
    }
  }

  /// The successors within the state constraint. There are none after an evaluation error, or when time has run out.
  private func successors(of state: [UInt64]) -> [[UInt64]] {
    guard !isOver() else { return [] }

    var found: [[UInt64]] = []
    var count = 0
    let isDone: Bool? = unlessFailing { [system, scan] in
      scan.forEachSuccessor(of: state) { _, successor in
        if evaluating({ system.isWithinConstraint(successor) }) {
          found.append(system.canonical(Array(UnsafeBufferPointer(start: successor, count: state.count))))
        }
        // A state can have millions of successors.
        count += 1
        return count < 10_000
      }
      return true
    }
    return isDone == nil ? [] : found.filter { sizes.total(of: collections, at: $0) <= Self.maxElements }
  }
}
