/// Uses the compiled code to test that a state behaves like the reduced state that is stored for it.
///
/// The check resets the fields one after another, as a search does. So each analysis is tested on the result of the
/// earlier ones.
package final class DeadFieldCheck {
  private let system: TransitionSystem
  private let scan: SuccessorScan
  private let resetters: [(name: String, resetter: FieldResetter)]
  private let predicates: [(UnsafeRawPointer) -> Bool]

  /// - Parameter system: The system, with actions that do not reset dead fields.
  package init(_ fields: DeadFields, in system: TransitionSystem) {
    self.system = system
    scan = SuccessorScan(system)
    resetters = fields.all.map { ($0.name, FieldResetter([$0])) }
    let atoms = system.properties.filter { !$0.isTemporal }.flatMap(\.predicate.atoms)
    predicates =
      [system.isWithinConstraint] + atoms.compactMap { if case .state(let holds) = $0 { holds } else { nil } }
  }

  deinit { scan.deallocate() }

  /// Describes a field that turns out to affect behaviour, or returns nil. An evaluation error, such as a full
  /// network, does not count as evidence.
  package func flaw(in given: [UInt64]) -> String? {
    var state = given
    for (name, resetter) in resetters {
      let image = state.changed(by: resetter.reset)
      guard image != state else { continue }
      let isAlike = unlessFailing { [self, state] in behaveAlike(state, image, resetter) } ?? true
      guard isAlike else { return "the field \(name) is still in use" }
      state = image
    }
    return nil
  }

  private func behaveAlike(_ state: [UInt64], _ image: [UInt64], _ resetter: FieldResetter) -> Bool {
    // Ignore evaluation errors, which are allowed in a goal that has already been reached, so that the other
    // comparisons still run.
    for holds in predicates where unlessFailing({ evaluating { holds(state) != holds(image) } }) == true {
      return false
    }
    guard system.isWithinConstraint(state) else { return true }

    let steps = scan.steps(from: state)
    let others = scan.steps(from: image)
    let targets = steps.map { $0.target.changed(by: resetter.reset) }
    let otherTargets = others.map { $0.target.changed(by: resetter.reset) }
    return steps.map(\.choice) == others.map(\.choice) && targets == otherTargets
      && (!system.isStandstill(state) || system.mayStop(state) == system.mayStop(image))
  }
}
