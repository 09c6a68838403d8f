import DistCheckKernel
import DistCheckRuntime
import DistCheckSaturation
import DistCheckSymmetry

/// Tests the facts on which a saturated search relies, on samples of real states.
struct SaturationSamples {
  let system: TransitionSystem
  let search: SaturatedSearch
  let control: UnsafeMutablePointer<SearchControl>

  func flawOfSpecification(testsSymmetry: Bool) -> Flaw? {
    let determinism = DeterminismCheck(system)
    let symmetry = testsSymmetry ? system.symmetry.map { SymmetryCheck($0, system) } : nil
    defer { symmetry?.deallocate() }
    if system.start == nil, let flaw = symmetry?.asymmetryOfInitialStates() { return flaw }

    let first = min(search.storedStates, symmetry == nil ? 16 : 500)
    let later = stride(from: first, to: search.storedStates, by: max(1, search.storedStates / first))
    for (position, number) in (Array(0..<first) + later).enumerated() where !control.pointee.isStopped {
      for state in states(of: number) {
        if let flaw = symmetry?.asymmetry(of: state, thorough: position < first, seed: number) { return flaw }
        guard position < 32 || position % 64 == 0 else { continue }

        let packed = system.packing.pack(state)
        if var flaw = determinism.examine(packed, .state(packed, depth: 1, nil)) {
          if flaw.namesState { flaw.message += " (\(system.text(packed)))" }
          return flaw
        }
      }
    }

    let check = FiringCheck(system, determinism, symmetry)
    let contents = search.sample.contents
    let groups = contents.ofRareActions + contents.ofRareInstances + contents.ofOthers.map { [$0[0]] }
    for (index, firings) in groups.enumerated() {
      let isRare = index < contents.ofRareActions.count && firings.count <= StepSample.firingsPerInstance
      for firing in firings where !control.pointee.isStopped {
        guard var flaw = check.flaw(of: FiringCheck.Task(firing: firing, isRare: isRare, testsSymmetry: true)) else {
          continue
        }
        if flaw.namesState { flaw.message += " (\(system.text(system.packing.pack(firing.state))))" }
        return flaw
      }
    }
    return nil
  }

  private func states(of number: Int) -> [[UInt64]] {
    let core = search.core(of: number)
    return [core]
      + search.records(of: number).map { record in
        var state = core
        search.networks.insert(record, into: &state)
        return state
      }
  }

  /// Looks for a reachable state that the finished search does not cover, by taking random walks through the
  /// specification with its real networks.
  func uncoveredState() -> [UInt64]? {
    let interpreter = MoveInterpreter(system, search.networks)
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    for walk in 0..<16 + min(search.exploredStates / 2_000, 1_000) where !control.pointee.isStopped {
      var random = RandomSource(seed: 0, walk: walk)
      var state = system.initialStates[random.below(system.initialStates.count)]
      guard interpreter.mayContinue(from: state) else { continue }

      for _ in 0..<400 where !system.actions.isEmpty {
        let action = random.below(system.actions.count)
        guard let steps = unlessFailing({ [state] in scan.steps(from: state, action: action) }), !steps.isEmpty else {
          continue
        }
        let step = steps[random.below(steps.count)]
        guard interpreter.mayContinue(from: step.target) else { continue }

        state = withoutCharge(for: step.choice, from: state, to: step.target)
        if !search.covers(state) { return state }
      }
    }
    return nil
  }

  /// The search does not charge losses and duplicates to the fault budget, so a walk must not either.
  private func withoutCharge(for choice: Path.Choice, from source: [UInt64], to target: [UInt64]) -> [UInt64] {
    let action = system.actions[choice.action]
    guard action.lossOffset != nil || action.networkOffset != nil && !action.isAlwaysFault else { return target }

    let words = (system.ownLayout ?? system.layout).words
    return Array(target[..<words] + source[words...])
  }
}
