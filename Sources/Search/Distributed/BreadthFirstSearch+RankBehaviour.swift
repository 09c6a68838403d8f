import DistCheckCluster
import DistCheckCore
import DistCheckRuntime

/// A specification can read a variable or a file that differs from machine to machine. Each state is explored by one rank only, so
/// the search would be that of no specification. Therefore all ranks evaluate the same sample of each level.
extension BreadthFirstSearch {
  /// Before the level is explored, and its frontier given back.
  func sampleLevel(for rank: Rank) {
    let sample = frontier.sample(max(1, thresholds.statesOnAllRanks / rank.world.size), entryWords: arena.entryWords)
    rank.sample = []
    forEachState(of: sample, part: 0, of: 1) { rank.sample += UnsafeBufferPointer(start: $0, count: packing.width) }
  }

  /// A collective. Stops the search if the ranks disagree about the level that they have explored.
  func compareBehaviour(_ rank: Rank) {
    guard rank.world.size > 1 else { return }
    let words = Array(rank.world.allGather(rank.sample).joined())
    let evaluation = StateEvaluation(system, packing)
    var sums = system.actions.map { mix(0, $0.fault?.name ?? "") } + system.properties.map(\.form) + [0, 0]
    for first in stride(from: 0, to: words.count, by: packing.width) where !isStopped {
      let state = packing.unpack(Array(words[first..<first + packing.width]))
      evaluation.evaluate(state)
      for action in system.actions.indices { sums[action] &+= fairInstances(of: action, in: state) }
      for part in sums.indices { sums[part] = mix(sums[part] &+ 1, evaluation.hashes[part]) }
    }
    // A specification that is not deterministic has a message of its own.
    let all = rank.world.allGather(isStopped || workerStates.contains { $0.pointee.findings.flaw != nil } ? [] : sums)
    guard !all.contains([]), let other = all.firstIndex(where: { $0 != all[0] }) else { return }
    let part = StateEvaluation.name(of: sums.indices.last { all[0][$0] != all[other][$0] }!, in: system)
    rank.diskFailure = FileError(
      "rank \(other)",
      reason: "\(part) behaves differently than on rank 0, at depth \(depth); it may read a variable or a file",
      isRefusal: true)
    control.pointee.request(.disk)
  }

  /// A hash of the enabled instances that satisfy the condition of `fair(where:)`.
  private func fairInstances(of action: Int, in state: [UInt64]) -> UInt64 {
    guard let isFair = system.actions[action].isFair else { return 0 }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var fair: [Int] = []
    ignoringFaults {
      let moves = scan.steps(from: state, action: action).filter { $0.target != state }
      fair = moves.map(\.choice.ordinal).filter { ordinal in evaluating { isFair(state, ordinal) } }
    }
    return fair.reduce(0) { mix($0 &+ 1, UInt64($1)) }
  }
}

extension PropertyTable {
  /// A hash of what it says about its conditions.
  fileprivate var form: UInt64 {
    if case .temporal(let property) = predicate { mix(0, "\(property.formula)") } else { mix(0, kind.rawValue) }
  }
}
