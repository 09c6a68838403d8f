import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Tests determinism and symmetry on the firings of a `StepSample`.
final class FiringCheck {
  struct Task {
    let firing: StepSample.Firing
    /// Whether the action has few firings, so that each deserves a more thorough test.
    let isRare: Bool
    let testsSymmetry: Bool
  }

  /// The number of permutations to try on a firing of a rare action. With up to four identities, they put any two in both orders.
  /// Swapping neighbours is not enough, because it keeps the order of two candidates that are not neighbours.
  private static let permutationsIfRare: Int = 12

  private let system: TransitionSystem
  private let determinism: DeterminismCheck
  private let symmetry: SymmetryCheck?
  private let orbitSize: Int
  private let scan: SuccessorScan
  /// Hashes of the tests that have passed. Many instances have the same states in their reservoirs.
  private var passed: Set<UInt64> = []

  init(_ system: TransitionSystem, _ determinism: DeterminismCheck, _ symmetry: SymmetryCheck?) {
    self.system = system
    self.determinism = determinism
    self.symmetry = symmetry
    orbitSize = Int(min(Double(Self.permutationsIfRare), system.symmetry?.permutationCount ?? 1))
    scan = SuccessorScan(system)
  }

  deinit { scan.deallocate() }

  func flaw(of task: Task) -> Flaw? {
    let firing = task.firing
    let isRare = task.isRare
    let flaw = unlessPassed(firing.state, test: firing.choice.action) {
      determinism.examine(action: firing.choice.action, in: firing.state, rounds: isRare ? 4 : 1)
    }
    if let flaw { return flaw }
    guard task.testsSymmetry, symmetry != nil else { return nil }
    if let flaw = asymmetry(of: firing.state, isRare: isRare) { return flaw }

    // A property may only begin to matter after a rare step.
    let target = unlessFailing { [scan] in scan.successor(of: firing.state, firing.choice) }
    return target.flatMap { asymmetry(of: system.canonical($0), isRare: isRare) }
  }

  private func asymmetry(of state: [UInt64], isRare: Bool) -> Flaw? {
    unlessPassed(state, test: isRare ? -1 : -2) {
      let seed = Int(hash(state, width: state.count) >> 8)
      for image in 0..<(isRare ? orbitSize : 1) {
        if let flaw = symmetry?.asymmetry(of: state, thorough: image == 0, seed: seed + image) { return flaw }
      }
      return nil
    }
  }

  /// A test that has failed is repeated, so that the findings do not depend on which worker has which firings.
  private func unlessPassed(_ state: [UInt64], test: Int, _ run: () -> Flaw?) -> Flaw? {
    let key = mix(hash(state, width: state.count), test.word)
    guard !passed.contains(key) else { return nil }
    let flaw = run()
    if flaw == nil { passed.insert(key) }
    return flaw
  }
}
