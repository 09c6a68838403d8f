public import DistCheckTemporal

/// A formula over predicates of the specification that every fair behaviour must satisfy.
@usableFromInline
package struct TemporalProperty {
  /// A predicate on one position of a behaviour.
  @usableFromInline
  package enum Atom {
    /// A predicate on the state at that position.
    case state((UnsafeRawPointer) -> Bool)
    /// A predicate on the step that is taken at that position. After a behaviour has stopped, the predicate is
    /// evaluated on a step that changes nothing.
    case step((_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> Bool)

    /// The value of the atom in a state, or nil for a step atom.
    @inlinable
    package func value(_ state: UnsafeRawPointer) -> Bool? {
      if case .state(let holds) = self { holds(state) } else { nil }
    }
  }

  /// The formula. Its atoms are indices into `atoms`, of which there can be at most 64.
  @usableFromInline package var formula: LTL
  @usableFromInline package var atoms: [Atom]
  /// Formulas without temporal operators that act as premises of the property. If none of them is ever true, the
  /// property holds vacuously.
  @usableFromInline package var triggers: [LTL]
  /// Each `enabled` or `taken` atom, with the indices of the actions that it runs.
  package var actionsOfAtoms: [(atom: Int, actions: [Int])] = []

  @usableFromInline
  package init(formula: LTL, atoms: [Atom], triggers: [LTL] = []) {
    self.formula = formula
    self.atoms = atoms
    self.triggers = triggers
  }

  package var hasSteps: Bool {
    atoms.contains { if case .step = $0 { true } else { false } }
  }

  /// The atoms that are true of a step, and of the state in which it is taken: bit k stands for atom k.
  @inlinable
  package func letter(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> UInt64 {
    var letter: UInt64 = 0
    for (index, atom) in atoms.enumerated() {
      let holds =
        switch atom {
        case .state(let holds): holds(before)
        case .step(let holds): holds(before, after)
        }
      if holds { letter |= 1 << UInt64(index) }
    }
    return letter
  }

  /// Whether the property has triggers, and none of them involves a step.
  package var canBeVacuous: Bool { !triggers.isEmpty && triggers.allSatisfy { $0.atoms & ~stateAtoms == 0 } }

  /// A function that tests whether any trigger is true in a state. Nil unless the property `canBeVacuous`.
  package var trigger: ((UnsafeRawPointer) -> Bool)? {
    guard canBeVacuous else { return nil }
    return { [self] state in
      var letter: UInt64 = 0
      for (index, atom) in atoms.enumerated() where atom.value(state) == true { letter |= 1 << UInt64(index) }
      return triggers.contains { $0.value(letter) }
    }
  }

  package var stateAtoms: UInt64 {
    atoms.indices.reduce(0) { if case .state = atoms[$1] { $0 | 1 << UInt64($1) } else { $0 } }
  }
}

extension TemporalProperty {
  /// The property that every behaviour violates. A search for its violations finds any fair behaviour.
  package static var never: TemporalProperty { TemporalProperty(formula: .constant(false), atoms: []) }

  /// The automaton of the behaviours that violate the property.
  ///
  /// - Throws: `AutomatonError` if the formula is too large.
  package func automatonOfViolations() throws(AutomatonError) -> BuchiAutomaton {
    try BuchiAutomaton(formula.negated, entryAtoms: stateAtoms)
  }

  /// - Throws: `AutomatonError` if the formula is too large to be checked.
  package func validate() throws(AutomatonError) {
    _ = try automatonOfViolations()
  }
}
