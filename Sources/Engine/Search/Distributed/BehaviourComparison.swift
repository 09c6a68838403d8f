import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime

/// Checks that the specification behaves the same on all ranks, by having every rank evaluate the same sample of each
/// level.
///
/// A specification could read an environment variable or a file that differs between machines. Each state is explored
/// by only one rank, so the search would then mix the behaviours of different specifications.
final class BehaviourComparison {
  private let system: TransitionSystem
  private let evaluation: StateEvaluation
  private let scan: SuccessorScan
  /// A hash of the declaration of each part of the specification.
  private let forms: [UInt64]
  /// A sample of packed states from the current level, stored contiguously.
  private var sample: [UInt64] = []

  init(_ system: TransitionSystem) {
    self.system = system
    evaluation = StateEvaluation(system)
    scan = SuccessorScan(system)
    forms = system.actions.map { mix(0, $0.fault?.name ?? "") } + system.properties.map(\.form) + [0, 0]
  }

  deinit { scan.deallocate() }

  /// Takes this rank's sample of the level. Call this before the level is explored, because exploring recycles the
  /// frontier.
  func sampleLevel(_ search: BreadthFirstSearch<some StateStore>, _ world: Communicator) {
    let count = max(1, search.thresholds.statesOnAllRanks / world.size)
    let level = search.frontier.sample(count, entryWords: search.arena.entryWords)
    sample = []
    search.forEachState(of: level, part: 0, of: 1) {
      sample += UnsafeBufferPointer(start: $0, count: system.packing.width)
    }
  }

  /// Returns the error to report if the ranks disagree about the level that they have explored. This is a collective
  /// operation.
  func disagreement(_ search: BreadthFirstSearch<some StateStore>, _ world: Communicator) -> FileError? {
    guard world.size > 1 else { return nil }

    world.shareValues(of: sample, in: system)
    let words = Array(world.allGather(sample).joined())
    var sums = forms
    for first in stride(from: 0, to: words.count, by: system.packing.width) where !search.isStopped {
      let state = system.packing.unpack(Array(words[first..<first + system.packing.width]))
      evaluation.evaluate(state)
      for action in system.actions.indices { sums[action] &+= fairInstances(of: action, in: state) }
      for part in sums.indices { sums[part] = mix(sums[part] &+ 1, evaluation.hashes[part]) }
    }

    // A nondeterministic specification gets its own error message.
    let hasFlaw = search.workerStates.contains { $0.pointee.findings.flaw != nil }
    let all = world.allGather(search.isStopped || hasFlaw ? [] : sums)
    guard !all.contains([]), let other = all.firstIndex(where: { $0 != all[0] }) else { return nil }
    let part = StateEvaluation.name(of: sums.indices.last { all[0][$0] != all[other][$0] }!, in: system)
    return FileError(
      "rank \(other)",
      reason: "\(part) behaves differently than on rank 0, at depth \(search.depth); "
        + "check whether it reads an environment variable or a file",
      isRefusal: true)
  }

  private func fairInstances(of action: Int, in state: [UInt64]) -> UInt64 {
    guard let isFair = system.actions[action].writtenConditions else { return 0 }
    var fair: [Int] = []
    ignoringTraps { [scan] in
      let moves = scan.steps(from: state, action: action).filter { $0.target != state }
      fair = moves.map(\.choice.ordinal).filter { ordinal in evaluating { isFair(state, ordinal) } }
    }
    return fair.reduce(0) { mix($0 &+ 1, UInt64($1)) }
  }
}

extension PropertyTable {
  /// A hash of the property's temporal formula, or of its kind if it is not temporal.
  fileprivate var form: UInt64 {
    if case .temporal(let property) = predicate { mix(0, "\(property.formula)") } else { mix(0, kind.rawValue) }
  }
}
