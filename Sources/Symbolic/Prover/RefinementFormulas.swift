import DistCheckFormulas
import DistCheckKernel

/// Builds the formula for a refinement violation: a step that the abstract specification does not allow.
///
/// The abstract states before and after the step have their own variables, which are constrained to be the images of
/// the concrete states under the mapping. This keeps the formulas of the abstract actions small.
struct RefinementFormulas {
  /// True if the abstract specification does not allow the step, or if the mapping fails.
  let isBroken: Term
  /// True if the abstract states are the images of the concrete ones.
  private let areImages: Term
  private let refinement: Refinement
  private let before: StateVariables
  private let after: StateVariables

  init(
    _ refinement: Refinement, _ formulas: SystemFormulas, from source: [Term], to target: [Term]
  ) throws(Untranslatable) {
    let terms = formulas.terms
    let layout = refinement.abstract.layout
    let abstract = SystemFormulas(refinement.abstract, named: "abstract", beside: formulas)
    self.refinement = refinement
    before = abstract.state
    after = abstract.newState(named: "abstract next")

    let first = try formulas.image(of: source, by: refinement.map, layout)
    let second = try formulas.image(of: target, by: refinement.map, layout)

    var isAllowed = after.isMeant(by: before.bytes)
    for action in refinement.abstract.actions {
      for ordinal in 0..<(try abstract.instanceLimit(of: action)) {
        let step = try abstract.step(action, ordinal)
        isAllowed = terms.or(
          isAllowed, terms.all([step.isEnabled, abstract.staysInMemory, after.isMeant(by: step.successor)]))
      }
    }

    areImages = terms.and(before.isMeant(by: first.bytes), after.isMeant(by: second.bytes))
    // If the solver variables cannot represent a mapped state, conservatively treat the step as a violation.
    let areKnown = terms.and(before.canBeMeant(by: first.bytes, terms), after.canBeMeant(by: second.bytes, terms))
    let areDefined = terms.and(first.isDefined, second.isDefined)
    isBroken = terms.or(terms.not(terms.and(areDefined, areKnown)), terms.and(areImages, terms.not(isAllowed)))
  }

  /// Finds a step on which formulas and compiled code disagree, since wrong formulas could prove anything.
  ///
  /// - Parameter next: The variables that `isBroken` uses for the state after the step.
  func difference(
    in states: [[UInt64]], _ translation: TranslatedSystem, _ next: StateVariables, isStopped: () -> Bool
  ) -> String? {
    let formulas = translation.formulas
    let system = translation.formulas.system
    let code = NativeCode(system)
    var evaluation = Evaluation(of: [isBroken, areImages], formulas.terms)
    for state in states where !isStopped() {
      // It is enough to test one instance of each action.
      var last = -1
      for instance in translation.instances where instance.action != last {
        guard let successor = try? code.successor(of: state, system.actions[instance.action], instance.ordinal),
          let (source, target, isAllowed) = images(state, successor)
        else { continue }
        last = instance.action

        var values = formulas.values(of: state)
        next.read(successor, into: &values)
        before.read(source, into: &values)
        after.read(target, into: &values)
        evaluation.run(values)

        if evaluation[areImages] == 0 || (evaluation[isBroken] == 0) != isAllowed {
          let name = system.actions[last].name
          return "\(refinement.name) \(isAllowed ? "allows" : "does not allow") a step of \(name)"
        }
      }
    }
    return nil
  }

  /// Uses the compiled code to map both states to the abstract specification, and to check whether it allows the step.
  /// Nil if that code fails.
  private func images(_ state: [UInt64], _ successor: [UInt64]) -> ([UInt64], [UInt64], isAllowed: Bool)? {
    unlessFailing { () -> ([UInt64], [UInt64], isAllowed: Bool)? in
      (refinement.image(of: state), refinement.image(of: successor), refinement.allows(state, successor))
    }
  }
}
