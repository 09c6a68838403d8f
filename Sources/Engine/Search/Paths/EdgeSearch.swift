import DistCheckKernel
import DistCheckSymmetry

/// Expands stored states again, and reports the steps that satisfy a condition. Each worker has its own.
final class EdgeSearch {
  /// Receives a state, its successor, and the packed successor.
  typealias Condition = (UnsafePointer<UInt64>, UnsafePointer<UInt64>, [UInt64]) -> Bool

  /// A step between packed states of two levels.
  struct Edge {
    var source: [UInt64]
    var choice: Path.Choice
    var target: [UInt64]

    /// Orders edges by source state and then by instance, so that the order depends on neither workers nor storage.
    func precedes(_ other: Edge) -> Bool {
      if source != other.source { return source.lexicographicallyPrecedes(other.source) }
      return (choice.action, choice.ordinal) < (other.choice.action, other.choice.ordinal)
    }
  }

  private let system: TransitionSystem
  private let packer: StatePacker
  private let control: UnsafeMutablePointer<SearchControl>
  private let isSought: Condition
  private let report: (Edge) -> Void
  private let scan: SuccessorScan
  /// States are expanded in batches, so that one handler for evaluation errors covers many.
  private var batch: [[UInt64]] = []
  private var edges: [Edge] = []
  private var packed: [UInt64]

  init(
    _ system: TransitionSystem, _ symmetry: Symmetry?,
    _ control: UnsafeMutablePointer<SearchControl>, where isSought: @escaping Condition,
    report: @escaping (Edge) -> Void
  ) {
    self.system = system
    self.control = control
    self.isSought = isSought
    self.report = report
    packer = StatePacker(system.packing, symmetry)
    scan = SuccessorScan(system)
    packed = [UInt64](repeating: 0, count: system.packing.width)
  }

  func visit(_ state: UnsafePointer<UInt64>) {
    batch.append(Array(UnsafeBufferPointer(start: state, count: packer.packing.width)))
    if batch.count == 64 { expandBatch() }
  }

  func finish() {
    expandBatch()
    packer.deallocate()
    scan.deallocate()
  }

  private func expandBatch() {
    defer { batch.removeAll(keepingCapacity: true) }
    if control.pointee.isLeft { return }
    do {
      try catchingEvaluationErrors { [self] in
        for source in batch {
          let state = packer.packing.unpack(source)
          scan.forEachSuccessor(of: state) { choice, successor in
            note(source, state, choice, successor)
            return true
          }
        }
      }
    } catch {
      edges = []
      for source in batch where !control.pointee.isLeft { expandCarefully(source) }
    }
    for edge in edges { report(edge) }
    edges = []
  }

  /// Tries each instance by itself, and skips those for which the action or the condition has an evaluation error.
  private func expandCarefully(_ source: [UInt64]) {
    let state = packer.packing.unpack(source)
    for (number, action) in system.actions.enumerated() {
      let instances = unlessFailing { action.instanceCount(state) } ?? 0
      for ordinal in action.ordinals(below: instances, in: state) {
        if control.pointee.isLeft { return }
        let choice = Path.Choice(action: number, ordinal: ordinal)
        ignoringTraps { [self] in
          if let successor = scan.successor(of: state, choice) { note(source, state, choice, successor) }
        }
      }
    }
  }

  private func note(
    _ source: [UInt64], _ state: UnsafePointer<UInt64>, _ choice: Path.Choice, _ successor: UnsafePointer<UInt64>
  ) {
    packer.pack(successor, into: &packed)
    if isSought(state, successor, packed) { edges.append(Edge(source: source, choice: choice, target: packed)) }
  }
}
