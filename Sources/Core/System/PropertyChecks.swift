/// What a search evaluates of each state and each step, by kind, so that the loops over them are short.
///
/// These are structures and not tuples, because Swift calls a function in an array of tuples through two others.
package struct PropertyChecks {
  package struct StateCheck {
    /// Which of the properties it is.
    package let index: Int
    package let holds: (UnsafeRawPointer) -> Bool
  }
  package struct StepCheck {
    package let index: Int
    package let holds: (UnsafeRawPointer, UnsafeRawPointer) -> Bool
  }

  package private(set) var invariants: [StateCheck] = []
  package private(set) var steps: [StepCheck] = []
  /// The `sometimes` properties.
  package private(set) var goals: [StateCheck] = []

  package init(_ system: TransitionSystem) {
    for (index, property) in system.properties.enumerated() {
      switch property.predicate {
      case .always(let holds): invariants.append(StateCheck(index: index, holds: holds))
      case .step(let holds): steps.append(StepCheck(index: index, holds: holds))
      case .sometimes(let holds): goals.append(StateCheck(index: index, holds: holds))
      case .possible, .temporal: break
      }
    }
  }
}
