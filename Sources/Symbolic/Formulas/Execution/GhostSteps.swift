import DistCheckKernel

/// Adds the steps that would succeed if ghost fields, which exist only for properties, were ignored.
///
/// A search erases a ghost that no property reads, and then takes steps in which that ghost would overflow or trap. A
/// proof has to cover those steps too. So a step that can fail is translated again, from a state in which a free
/// variable for each ghost says whether the ghost is erased. The solver may erase only the ghosts that keep the step
/// from being taken. An erased ghost keeps its old value, so a lemma about that ghost is usually not inductive.
package struct GhostSteps {
  private struct Ghost {
    /// The byte range of each copy of the field. The last byte is a marker, which is non-zero if the ghost is erased.
    var sites: [Range<Int>]
    /// For each copy of the ghost field, the bytes that it holds while it is erased, excluding the marker byte.
    var erasedValues: [[Term]]
    var mark: UInt64
    var isErased: Term
  }

  private let formulas: SystemFormulas
  private let ghosts: [Ghost]
  private var terms: Terms { formulas.terms }

  /// Creates fresh solver variables for the ghost fields. All actions can share them within one step, but each step of
  /// a run needs its own.
  package init(_ formulas: SystemFormulas) {
    self.formulas = formulas
    let sites = formulas.system.layout.sites { $0 == .ghost }
    ghosts = sites.map(\.field).withoutRepetitions.enumerated().map { index, field in
      let copies = sites.filter { $0.field == field }
      return Ghost(
        sites: copies.map { $0.offset..<$0.offset + $0.layout.size },
        erasedValues: copies.map { Self.erasedValue(of: $0.layout, named: "\(field) at \($0.offset)", formulas.terms) },
        mark: UInt64(index + 1), isErased: formulas.terms.variable("\(field) is erased", width: 1, 0...1))
    }
  }

  /// An erased container is empty, as in a search. An erased number can have any value, because no single value suits
  /// both a step that counts up and one that counts down.
  private static func erasedValue(of ghost: Layout, named name: String, _ terms: Terms) -> [Term] {
    var isNumber = false
    if case .hidden(_, let shown) = ghost.kind {
      switch shown.layout.kind {
      case .integer, .ordinal: isNumber = true
      default: break
      }
    }

    return (0..<ghost.size - 1).map { byte in
      isNumber ? terms.variable("byte \(byte) of erased \(name)", width: 8, 0...255) : terms.constant(0, 8)
    }
  }

  /// The formulas of an action instance, extended so that an error in a ghost field cannot disable it.
  package func step(_ action: ActionTable, _ ordinal: Int, from state: [Term]? = nil) throws(Untranslatable)
    -> SystemFormulas.Step
  {
    let exact = try formulas.step(action, ordinal, from: state)
    return try extending(exact, action, ordinal, from: state ?? formulas.state.bytes) ?? exact
  }

  /// Extends a step with the cases in which it succeeds only if ghost fields are erased.
  ///
  /// - Parameter exact: The step with all ghosts stored.
  /// - Returns: Nil if no ghost can make that step fail.
  func extending(_ exact: SystemFormulas.Step, _ action: ActionTable, _ ordinal: Int, from state: [Term])
    throws(Untranslatable) -> SystemFormulas.Step?
  {
    guard !ghosts.isEmpty, !exact.failures.isEmpty else { return nil }
    let erased = try formulas.step(action, ordinal, from: erasing(ghosts, in: state))
    let inputs = Set(terms.parts(of: [erased.isEnabled]))
    let suspects = ghosts.filter { inputs.contains($0.isErased) }
    guard !suspects.isEmpty else { return nil }

    // The solver may erase a ghost field only if the step fails when that field is stored. So when one ghost field
    // overflows, the others are still stored.
    var conditions = [erased.isEnabled, terms.not(exact.isEnabled)]
    conditions += ghosts.filter { !inputs.contains($0.isErased) }.map { terms.not($0.isErased) }
    for ghost in suspects where suspects.count > 1 {
      let others = suspects.filter { $0.isErased != ghost.isErased }
      let stored = try formulas.step(action, ordinal, from: erasing(others, in: state))
      conditions.append(terms.not(terms.and(ghost.isErased, stored.isEnabled)))
    }
    let overflows = terms.all(conditions)

    var successor = erased.successor
    for ghost in suspects {
      for offset in ghost.sites.joined() {
        successor[offset] = terms.choose(ghost.isErased, state[offset], successor[offset])
      }
    }

    var step = exact
    step.isEnabled = terms.or(exact.isEnabled, overflows)
    step.successor = zip(exact.successor, successor).map { terms.choose(exact.isEnabled, $0, $1) }
    step.strays += erased.strays
    return step
  }

  /// Returns a symbolic state in which a solver variable decides, for each chosen ghost field, whether that field is
  /// erased.
  private func erasing(_ chosen: [Ghost], in state: [Term]) -> [Term] {
    var bytes = state
    for ghost in chosen {
      for (site, value) in zip(ghost.sites, ghost.erasedValues) {
        for (offset, erased) in zip(site, value + [terms.constant(ghost.mark, 8)]) {
          bytes[offset] = terms.choose(ghost.isErased, erased, state[offset])
        }
      }
    }
    return bytes
  }
}
