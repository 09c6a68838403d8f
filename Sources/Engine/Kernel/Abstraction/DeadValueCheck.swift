/// Uses the compiled code to test that a state behaves like the reduced state that is stored for it.
///
/// The check removes dead values one after another, as a search does. So each analysis is tested on the result of the
/// earlier ones.
package final class DeadValueCheck {
  private let system: TransitionSystem
  private let scan: SuccessorScan
  private let removals: [Removal]
  private let predicates: [(UnsafeRawPointer) -> Bool]

  private struct Removal {
    var subject: String
    var remove: (UnsafeMutableRawPointer) -> Void
    /// Removes the dead messages of a network. Nil if the dead value is a field.
    var dropper: MessageDropper?
  }

  /// - Parameter system: The system, with actions that do not remove dead values.
  package init(_ values: DeadValues, in system: TransitionSystem) {
    self.system = system
    scan = SuccessorScan(system)
    removals =
      values.fields.map { Removal(subject: "the field \($0.name)", remove: FieldResetter([$0]).reset) }
      + values.messages.map { messages in
        let dropper = MessageDropper(messages, system)
        return Removal(subject: "a message of \(messages.name)", remove: dropper.drop, dropper: dropper)
      }
    let atoms = system.properties.filter { !$0.isTemporal }.flatMap(\.predicate.atoms)
    predicates =
      [system.isWithinConstraint] + atoms.compactMap { if case .state(let holds) = $0 { holds } else { nil } }
  }

  deinit { scan.deallocate() }

  /// Describes a removed value that turns out to affect behaviour, or returns nil. An evaluation error, such as a full
  /// network, does not count as evidence.
  package func flaw(in given: [UInt64]) -> String? {
    var state = given
    for removal in removals {
      let image = state.changed(by: removal.remove)
      guard image != state else { continue }
      let isAlike = unlessFailing { [self, state] in behaveAlike(state, image, removal) } ?? true
      guard isAlike else { return "\(removal.subject) is still in use" }
      state = image
    }
    return nil
  }

  private func behaveAlike(_ state: [UInt64], _ image: [UInt64], _ removal: Removal) -> Bool {
    // Ignore evaluation errors, which are allowed in a goal that has already been reached, so that the other
    // comparisons still run.
    for holds in predicates where unlessFailing({ evaluating { holds(state) != holds(image) } }) == true {
      return false
    }
    guard system.isWithinConstraint(state) else { return true }

    let steps = scan.steps(from: state)
    let others = scan.steps(from: image)
    let targets = steps.map { $0.target.changed(by: removal.remove) }
    let otherTargets = others.map { $0.target.changed(by: removal.remove) }
    guard let dropper = removal.dropper else {
      return steps.map(\.choice) == others.map(\.choice) && targets == otherTargets
        && (!system.isStuck { action in steps.contains { $0.choice.action == action } }
          || system.mayStop(state) == system.mayStop(image))
    }
    return dropper.receipts(in: state, of: system)?.state == image && Set(targets).isSubset(of: otherTargets + [image])
  }
}
