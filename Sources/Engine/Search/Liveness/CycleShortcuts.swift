import DistCheckKernel

/// The facts that tell the liveness check that a step is not on any cycle. Each fact says that all steps respect some
/// order.
struct CycleShortcuts {
  /// Whether every step leads to the next breadth-first level, which rules out all cycles.
  var isAcyclic: Bool = false
  /// For each word of a packed state, the bits that steps only ever set (`rising`) or only ever clear (`falling`).
  var oneWayBits: [(rising: UInt64, falling: UInt64)] = []
  /// The strongly connected components of each state part's values. A step between components cannot be on a cycle.
  var partComponents: PartComponents?

  /// Tests the facts on the steps that the compiled code takes from a sample of the stored states.
  ///
  /// - Parameter interval: The sample contains one state in every `interval`.
  /// - Returns: The first fact that is false, with its packed state.
  func flaw<Store: NumberedStore>(
    of system: TransitionSystem, in store: Store, frontierRuns: [FrontierRun], interval: Int,
    _ control: UnsafeMutablePointer<SearchControl>
  ) -> (Flaw, [UInt64])? {
    let compiled = NumberedExpansion(system, system.packing, store, usesTables: false)
    let tabled = compiled.probe.partKeys.map { _ in NumberedExpansion(system, system.packing, store) }
    guard isAcyclic || !oneWayBits.isEmpty || tabled != nil else { return nil }

    // Ignore an evaluation error here. The liveness check will hit it again and report it.
    return unlessFailing {
      var found: (Flaw, [UInt64])?
      var distance = 0
      store.forEachNumber(frontierRuns: frontierRuns) { number in
        distance = (distance == 0 ? interval : distance) - 1
        guard distance == interval - 1 else { return true }
        found = flaw(at: number, compiled, tabled).map { ($0, compiled.loadPacked(number)) }
        return found == nil && !control.pointee.isStopped
      }
      return found
    }
  }

  private func flaw<Store>(at number: Int, _ compiled: NumberedExpansion<Store>, _ tabled: NumberedExpansion<Store>?)
    -> Flaw?
  {
    func steps(_ expansion: NumberedExpansion<Store>) -> [(action: Int32, ordinal: UInt32, target: Int)] {
      var steps: [(action: Int32, ordinal: UInt32, target: Int)] = []
      expansion.load(number)
      expansion.forEachStep { steps.append((expansion.actions[$0], expansion.ordinals[$0], expansion.numbers[$0])) }
      return steps
    }

    let real = steps(compiled)
    if let tabled, !steps(tabled).elementsEqual(real, by: ==) {
      return .tablesDisagree(about: "the successor of a step")
    }
    let before = compiled.packedState
    for (_, _, target) in real where target >= 0 {
      let after = compiled.loadPacked(target)
      if isAcyclic && compiled.label(of: after) != compiled.label(of: before) + 1 { return .cycleMissed }
      for (word, (rising, falling)) in oneWayBits.enumerated() {
        if before[word] & ~after[word] & rising | after[word] & ~before[word] & falling != 0 { return .cycleMissed }
      }
      if let partComponents, let keys = compiled.probe.partKeys,
        !partComponents.admits(from: keys.state(inSlot: number), to: keys.state(inSlot: target))
      {
        return .tablesDisagree(about: "which steps are part of a cycle")
      }
    }
    return nil
  }
}
