internal import CDistCheckEngine
import DistCheckCore
import DistCheckSymmetry

extension TableWorker {
  /// Whether the plain code says the same of a source as the last walk, which was `done`.
  ///
  /// - Returns: Nil if the tables cannot list its outcomes at present.
  package func agreesWithCode(at source: Int) -> Bool? {
    guard let outcomes = listOutcomes(of: source) else { return nil }
    let comparison = Comparison(self, source)
    defer { comparison.deallocate() }
    ignoringFaults { comparison.compare(Array(outcomes)) }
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

  func compare(_ listed: [ce_listed]) {
    let walk = worker.walk.pointee
    var state = [UInt64](repeating: 0, count: worker.numbers.words)
    worker.write(walk.sources[source], to: &state)
    state.removeLast(state.count - system.packing.stateWords)
    let before = system.packing.pack(state)
    var outcomes = listed
    var steps = (0..<walk.stepCount).filter { walk.steps[$0] >> 16 == source }.map { step in
      var packed = before
      worker.restore(walk.successors[step], into: &packed)
      return (action: Int(walk.steps[step] & 0xFFFF), packed: packed, isStored: walk.labels[step] != 0)
    }
    var isSame = true
    scan.forEachSuccessor(of: state) { choice, successor in
      let after = Array(UnsafeBufferPointer(start: successor, count: state.count))
      let isInside = evaluating { system.isWithinConstraint(successor) }
      let kind = !isInside ? CE_OUTSIDE : system.packing.pack(after) == before ? CE_UNCHANGED : CE_STEP
      let index = outcomes.firstIndex {
        let outcome = walk.outcome(at: $0.outcome)
        return outcome.action == choice.action && outcome.ordinal == choice.ordinal && $0.kind == kind
      }
      let packed = kind == CE_STEP ? packer.pack(after) : nil
      let step = steps.firstIndex { $0.action == choice.action && $0.packed == packed }.map { steps.remove(at: $0) }
      isSame =
        index.map { outcomes.remove(at: $0) } != nil && (step != nil) == (kind == CE_STEP)
        && isUneventful(state, successor, isStored: step?.isStored ?? false)
      return isSame
    }
    agrees = isSame && outcomes.isEmpty && steps.isEmpty
  }

  /// - Parameter isStored: Whether another block has found the successor, and all that is to be reported of it.
  private func isUneventful(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer, isStored: Bool) -> Bool {
    let code = worker.tables.code
    return worker.tables.shared.pointee.askedPredicates.bits.allSatisfy { number in
      if number < code.firstStepProperty && isStored { return true }
      guard let property = code.predicates[number].property,
        !worker.findings.contains(where: { $0.property == property })
      else { return true }
      switch system.properties[property].predicate {
      case .always(let holds): return evaluating { holds(after) }
      case .sometimes(let holds): return !evaluating { holds(after) }
      case .step(let holds): return evaluating { holds(before, after) }
      case .possible, .temporal: return true
      }
    }
  }
}
