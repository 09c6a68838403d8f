import DistCheckKernel
import DistCheckSymmetry

extension Path {
  /// Finds the choices that lead through a chain of packed states, or through their orbits under symmetry. If several
  /// choices lead to the same state, takes the first.
  ///
  /// Instances with evaluation errors are skipped. Returns nil if there is no such path, which means that the
  /// specification is not symmetric or not deterministic.
  init?(through chain: [[UInt64]], of system: TransitionSystem, control: UnsafeMutablePointer<SearchControl>? = nil) {
    let packer = StatePacker(system.packing, system.symmetry)
    defer { packer.deallocate() }
    guard let initial = system.initialStates.firstIndex(where: { packer.pack($0) == chain[0] }) else { return nil }
    self.init(initial: initial, choices: [])
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var state = system.initialStates[initial]
    for target in chain.dropFirst() {
      if control?.pointee.isLeft ?? false { return nil }
      guard let step = Self.firstStep(from: state, to: target, scan, packer) else { return nil }
      choices.append(step.choice)
      state = step.state
    }
  }

  private static func firstStep(
    from state: [UInt64], to target: [UInt64], _ scan: SuccessorScan, _ packer: StatePacker
  ) -> (choice: Choice, state: [UInt64])? {
    var found: (choice: Choice, state: [UInt64])?
    var packed = target
    func note(_ choice: Choice, _ successor: UnsafePointer<UInt64>) {
      packer.pack(successor, into: &packed)
      if packed == target { found = (choice, Array(UnsafeBufferPointer(start: successor, count: state.count))) }
    }

    do {
      try catchingEvaluationErrors {
        scan.forEachSuccessor(of: state) { choice, successor in
          note(choice, successor)
          return found == nil
        }
      }
    } catch {
      scan.forEachInstance(of: state) { choice, result in
        if case .success(let successor?) = result {
          // Packing can trap, because under symmetry it runs the specification's own code to permute identities.
          ignoringTraps { note(choice, successor) }
        }
        return found == nil
      }
    }
    return found
  }
}
