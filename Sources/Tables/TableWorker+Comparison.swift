internal import CDistCheckEngine
import DistCheckCore
import DistCheckSymmetry

extension TableWorker {
  /// Whether the plain code says the same of a source as the last walk, which was `done`.
  package func agreesWithCode(at source: Int) -> Bool {
    let comparison = Comparison(self, source)
    defer { comparison.deallocate() }
    ignoringFaults { comparison.compare() }
    return comparison.agrees
  }
}

/// A class, because an evaluation error leaves it by a jump.
private final class Comparison {
  private let worker: TableWorker
  private let source: Int
  private let system: TransitionSystem
  private let scan: SuccessorScan
  private let packer: StatePacker
  /// False also where the code fails.
  private(set) var agrees = false

  init(_ worker: TableWorker, _ source: Int) {
    (self.worker, self.source, system) = (worker, source, worker.tables.code.system)
    (scan, packer) = (SuccessorScan(system), StatePacker(system.packing, worker.symmetry))
  }

  func deallocate() {
    scan.deallocate()
    packer.deallocate()
  }

  func compare() {
    let walk = worker.walk.pointee
    var state = [UInt64](repeating: 0, count: system.packing.stateWords)
    worker.write(walk.sources[source], to: &state)
    var outcomes = (0..<walk.outcomeCount).map { walk.outcomes[$0] }.filter { $0 >> 32 == source }
    let steps = (0..<walk.successorCount).filter { walk.steps[$0] >> 32 == source }
    var isSame = true
    scan.forEachSuccessor(of: state) { choice, successor in
      let index = outcomes.firstIndex { item in
        worker.outcome(item).action == choice.action && worker.outcome(item).ordinal == choice.ordinal
      }
      guard let item = index.map({ outcomes.remove(at: $0) }), isUneventful(state, successor) else {
        isSame = false
        return false
      }
      var packed = system.packing.pack(state)
      let after = Array(UnsafeBufferPointer(start: successor, count: state.count))
      let isStep = system.packing.pack(after) != packed && evaluating { system.isWithinConstraint(successor) }
      guard let step = steps.first(where: { walk.steps[$0] == item }) else {
        isSame = !isStep
        return isSame
      }
      worker.restore(walk.successors[step], into: &packed)
      isSame = isStep && packed == packer.pack(after)
      return isSame
    }
    agrees = isSame && outcomes.isEmpty
  }

  private func isUneventful(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> Bool {
    let (code, open) = (worker.tables.code, worker.tables.shared.pointee.openPredicates)
    return code.predicates.indices.allSatisfy { number in
      guard open >> number & 1 == 1 else { return true }
      let (predicate, first) = (code.predicates[number], number >= code.firstStepProperty ? before : after)
      return (evaluating { predicate.holds.plain.call(first.word, after.word) } & 1 == 1) == predicate.isUsuallyTrue
    }
  }
}
