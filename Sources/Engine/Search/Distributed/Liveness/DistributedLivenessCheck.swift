import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry
import DistCheckTemporal

/// Checks the temporal properties of a distributed search, once all states are explored or a bound is reached. Every
/// method is a collective operation, which all ranks must call.
struct DistributedLivenessCheck {
  let system: TransitionSystem
  let liveness: Liveness
  let rounds: Rounds
  /// The depth at which a bound has ended the search; nil if all states are explored.
  let lastLevel: Int?
  /// Whether the state constraint has excluded any state.
  let isConstrained: Bool
  var findings: Findings = Findings(propertyCount: 0)

  private var isExplored: Bool { lastLevel == nil }

  mutating func run(_ pool: WorkerPool) {
    var searched = system
    // Per-instance fairness rules out symmetry, because an orbit does not show which process took a step.
    if system.hasFairnessWithinOrbits { searched.isSymmetric = false }

    // To look for any fair behaviour, search for a violation of the property `false`.
    let anything = try? ProductAutomaton(violating: .never)
    let graph = ReversedGraph(searched, rounds)
    defer { liveness.current = nil }

    do throws(LivenessOutcome.Obstacle) {
      liveness.current = liveness.properties[0].index
      let error = try graph.explore(liveness.properties.map(\.automaton) + [anything!], lastLevel: lastLevel, pool)
      if share(error) { return }

      for (number, property) in liveness.properties.enumerated() {
        liveness.current = property.index
        let product = ReversedProduct(graph, property.automaton.automaton, property: number)
        try check(property, product)
      }

      // If every fair behaviour leaves the state constraint, nothing was really checked.
      guard isExplored, isConstrained, !liveness.isViolated else { return }
      let product = ReversedProduct(graph, anything!.automaton, property: liveness.properties.count)
      if try DistributedViolation(in: product, assumptions: graph.conditions.assumptions.map(\.strength)) == nil {
        liveness.retractVerdicts(because: .noBehaviour)
      }
    } catch {
      if !liveness.isViolated { liveness.retractVerdicts(because: error) }
      for property in liveness.properties where liveness.outcomes[property.index] == nil {
        liveness.outcomes[property.index] = LivenessOutcome(obstacle: error)
      }
    }
  }

  /// Returns whether any rank had an evaluation error.
  private mutating func share(_ error: Findings.FailedEvaluation?) -> Bool {
    var own = Findings(propertyCount: 0)
    if var error, case .property(let number) = error.part, case .state(let state, let depth, _) = error.at {
      let packer = StatePacker(system.packing, system.symmetry)
      defer { packer.deallocate() }
      error.part = .property(liveness.properties[min(number, liveness.properties.count - 1)].index)
      error.at = .state(packer.pack(system.packing.unpack(state)), depth: depth, nil)
      own.note(error)
    }

    rounds.world.shareValues(of: own.states, in: system)
    var writer = WordWriter()
    own.write(to: &writer)
    for var reader in rounds.world.allGather(writer.words).map({ WordReader($0) }) { findings.merge(Findings(&reader)) }
    return findings.evaluationError != nil
  }

  private func check(_ property: Liveness.Property, _ product: ReversedProduct) throws(LivenessOutcome.Obstacle) {
    let graph = product.graph
    let declared = property.conditions.assumptions.map(\.strength) as [Fairness.Strength?]
    var outcome = LivenessOutcome(productStates: rounds.world.sum(graph.states.count * product.waiting))
    outcome.isCut = isExplored ? try isCut(product, property.automaton) : true

    if let violation = try DistributedViolation(in: product, assumptions: declared) {
      outcome.isViolated = true
      // Record the violation now, so that it is reported even if building the lasso is interrupted.
      liveness.outcomes[property.index] = outcome
      outcome.lasso = try violation.lasso(property.automaton, property.conditions)
      outcome.hasFailedReplay = outcome.lasso == nil
    } else if isExplored, let exit = try exit(from: product, property) {
      outcome = exit
    } else if isExplored {
      let triggers = property.automaton.property.trigger == nil ? [] : property.automaton.property.triggers
      let letters = graph.valuations.compactMap { $0.letters.dropFirst(product.property).first }
      let triggered = letters.count { letter in triggers.contains { $0.value(letter) } }
      outcome.isVacuous = rounds.world.sum(triggered) == 0 && !triggers.isEmpty
      if liveness.explains || outcome.isCheapToExplain(assumptions: declared.count) {
        outcome.needs = try property.conditions.needs { weaker, _ throws(LivenessOutcome.Obstacle) in
          try DistributedViolation(in: product, assumptions: weaker) != nil
        }
      }
    }

    liveness.outcomes[property.index] = outcome
  }

  /// The outcome of a property to which a behaviour still owes something when it leaves the state constraint, or nil.
  private func exit(from product: ReversedProduct, _ property: Liveness.Property) throws(LivenessOutcome.Obstacle)
    -> LivenessOutcome?
  {
    guard isConstrained, !system.checksLivenessWithinConstraint else { return nil }
    let obligations = Obligations(property.automaton)
    if let path = obligations.startOutside(in: system) { return LivenessOutcome(leavingBy: path) }

    let exits = product.graph.valuations.map { $0.exits[product.property] ?? [] }
    let paths = PathsToGoal(product)
    let start = try paths.searchFromInitialStates(includesWaiting: true) {
      exits[product.valuation(of: $0)].contains(product.automatonState(of: $0))
    }
    guard let start else { return nil }

    let (strides, end) = paths.path(from: start)
    let stem = product.lasso(from: start, strides, loop: strides.count, property.automaton, property.conditions)
    let state = product.automatonState(of: ReversedProduct.place(of: end).node)
    return LivenessOutcome(leavingBy: stem.flatMap { obligations.extending($0.path, in: state, of: system) })
  }

  /// Whether some step leaves the state constraint in the middle of a possible violation.
  private func isCut(_ product: ReversedProduct, _ automaton: ProductAutomaton) throws(LivenessOutcome.Obstacle) -> Bool
  {
    let leaves = product.graph.valuations.map(\.leavesConstraint)
    return try PathsToGoal(product).searchFromInitialStates { node in
      let valuation = product.valuation(of: node)
      let state = product.automatonState(of: node)
      return leaves[valuation] && automaton.admitsAny(from: state..<state + 1, ofState: product.stateLetters[valuation])
    } != nil
  }
}
