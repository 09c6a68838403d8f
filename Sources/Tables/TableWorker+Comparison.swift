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
    var state = [UInt64](repeating: 0, count: worker.numbers.words)
    worker.write(walk.sources[source], to: &state)
    state.removeLast(state.count - system.packing.stateWords)
    var outcomes = (0..<walk.outcomeCount).map { walk.outcomes[$0] }.filter { $0.source == source }
    let steps = (0..<walk.stepCount).filter { walk.steps[$0].source == source }
    var isSame = true
    scan.forEachSuccessor(of: state) { choice, successor in
      let index = outcomes.firstIndex { item in
        worker.outcome(item).action == choice.action && worker.outcome(item).ordinal == choice.ordinal
      }
      guard let item = index.map({ outcomes.remove(at: $0) }),
        case let step = steps.first(where: { walk.steps[$0] == item }),
        isUneventful(state, successor, isStored: step.map { walk.labels[Int(walk.targets[$0])] != 0 } ?? false)
      else {
        isSame = false
        return false
      }
      var packed = system.packing.pack(state)
      let after = Array(UnsafeBufferPointer(start: successor, count: state.count))
      let isStep = system.packing.pack(after) != packed && evaluating { system.isWithinConstraint(successor) }
      guard let step else {
        isSame = !isStep
        return isSame
      }
      worker.restore(walk.successors[Int(walk.targets[step])], into: &packed)
      isSame = isStep && packed == packer.pack(after)
      return isSame
    }
    agrees = isSame && outcomes.isEmpty
  }

  /// - Parameter isStored: Whether another block has found the successor, and all that is to be reported of it.
  private func isUneventful(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer, isStored: Bool) -> Bool {
    let code = worker.tables.code
    return worker.tables.shared.pointee.askedPredicates.bits.allSatisfy { number in
      if number < code.firstStepProperty && isStored { return true }
      if worker.findings.contains(where: { $0.property == code.predicates[number].property }) { return true }
      let (predicate, first) = (code.predicates[number], number >= code.firstStepProperty ? before : after)
      return (evaluating { predicate.holds.plain.call(first.word, after.word) } & 1 == 1) == predicate.isUsuallyTrue
    }
  }
}
