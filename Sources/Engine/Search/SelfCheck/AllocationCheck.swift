internal import CDistCheckEngine
import DistCheckKernel

extension TransitionSystem {
  /// The parts of the specification that allocate memory in one of the first states, in declaration order.
  ///
  /// This repeats evaluations that a search has already made, so they must terminate. Each part is evaluated twice,
  /// because allocations during the first evaluation alone are one-time set-up.
  package func allocations() -> [Allocation] {
    // Every change of a Swift collection allocates, so there would be nothing to learn from the list.
    if hasPooledValues { return [] }

    let check = AllocationCheck(self)
    check.run()
    return check.parts.indices.compactMap { number in
      check.found[number].map { Allocation(place: check.parts[number].part.name(in: self), frames: $0) }
    }
  }
}

private final class AllocationCheck {
  private static let maxStates = 64

  private let system: TransitionSystem
  private let scan: SuccessorScan
  private let fault = UnsafeMutablePointer<ce_fault>.allocate(capacity: 1)
  let parts: [(part: SpecificationPart, evaluate: ([UInt64]) -> Void)]
  /// The stack frames of an allocation, keyed by the index of the part.
  private(set) var found: [Int: [UInt64]] = [:]

  init(_ system: TransitionSystem) {
    self.system = system
    let scan = SuccessorScan(system)
    self.scan = scan
    fault.initialize(to: ce_fault())

    var parts: [(part: SpecificationPart, evaluate: ([UInt64]) -> Void)] = system.actions.indices.map { action in
      (.action(action), { state in scan.forEachSuccessor(of: state, action: action) { _, _ in true } })
    }
    for (index, property) in system.properties.enumerated() {
      switch property.predicate {
      case .always(let holds), .sometimes(let holds), .possible(let holds):
        parts.append((.property(index), { state in _ = holds(state) }))
      case .step, .temporal: break
      }
    }
    parts.append((.constraint, { state in _ = system.isWithinConstraint(state) }))
    parts.append((.mayStop, { state in _ = system.mayStop(state) }))
    self.parts = parts
  }

  deinit {
    scan.deallocate()
    fault.deallocate()
  }

  func run() {
    let packing = system.packing
    var states = Array(system.initialStates.prefix(Self.maxStates))
    var known = Set(states.map { packing.pack($0) })
    var next = 0
    while next < states.count {
      let state = states[next]
      next += 1
      for number in parts.indices where found[number] == nil { watch(number, state) }

      var successors: [[UInt64]] = []
      ignoringTraps { [system, scan] in
        guard system.isWithinConstraint(state) else { return }
        scan.forEachSuccessor(of: state) { _, successor in
          successors.append(Array(UnsafeBufferPointer(start: successor, count: packing.stateWords)))
          return successors.count < Self.maxStates
        }
      }
      for state in successors
      where states.count < Self.maxStates && known.insert(packing.pack(state)).inserted { states.append(state) }
    }
  }

  private func watch(_ number: Int, _ state: [UInt64]) {
    ignoringTraps { [fault, evaluate = parts[number].evaluate] in
      evaluate(state)
      ce_watch_allocations(fault)
      evaluate(state)
      ce_watch_allocations(nil)
    }
    ce_watch_allocations(nil)
    if fault.pointee.frameCount > 0 { found[number] = EvaluationError(fault.pointee).frames }
    fault.pointee.frameCount = 0
  }
}
