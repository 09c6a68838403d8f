/// A more abstract specification, together with a mapping from concrete states to abstract states.
///
/// (Refinement mappings: Abadi and Lamport, "The Existence of Refinement Mappings", 1991.)
@usableFromInline
package struct Refinement {
  /// The name of the abstract specification in reports, such as `Consensus<2>`.
  @usableFromInline package let name: String
  @usableFromInline package let abstract: TransitionSystem
  /// Writes the abstract state that a state stands for. The memory must be zeroed.
  @usableFromInline package let map: (_ state: UnsafeRawPointer, _ image: UnsafeMutableRawPointer) -> Void

  @usableFromInline
  package init(
    name: String, abstract: TransitionSystem, map: @escaping (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void
  ) {
    self.name = name
    self.abstract = abstract
    self.map = map
  }

  /// Whether a step maps to a step of the abstract specification, or leaves the abstract state unchanged.
  @usableFromInline
  package func allows(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> Bool {
    StepMatch.with(abstract.packing) { match in
      map(before, match.before)
      map(after, match.after)
      match.begin()
      if !match.isChange { return true }
      for action in abstract.actions where match.isStep(action.expand, from: match.before, 0, .max) { return true }
      return false
    }
  }

  /// Whether a state maps to an initial state of the abstract specification.
  package func begins(in state: [UInt64]) -> Bool { abstract.initialStates.contains(image(of: state)) }

  /// The abstract state that a state stands for.
  @usableFromInline
  package func image(of state: [UInt64]) -> [UInt64] {
    abstract.canonical([UInt64](repeating: 0, count: abstract.layout.words).changed { map(state, $0) })
  }
}

extension Refinement {
  /// The predicate by which a search checks the refinement.
  ///
  /// The initial states are known in advance. If one of them does not map to an abstract initial state, the predicate
  /// reports that violation, because a search reaches initial states before any step. Otherwise the predicate checks
  /// only steps.
  @usableFromInline
  package func predicate(from initialStates: [[UInt64]], _ layout: Layout) -> PropertyTable.Predicate {
    let packing = Packing(layout)
    // Ignore evaluation errors in the mapping. The search will hit them again, and report their location.
    let wrong = initialStates.map { packing.canonical($0) }.filter { state in
      unlessFailing { begins(in: state) } != true
    }
    if wrong.isEmpty { return .step(allows) }
    return .always { state in
      let zeros = [UInt64](repeating: 0, count: layout.words)
      let words = packing.canonical(zeros.changed { $0.copyMemory(from: state, byteCount: layout.size) })
      return !wrong.contains(words) || begins(in: words)
    }
  }

  /// A step, or an initial state, as the abstract specification sees it.
  @usableFromInline
  package struct Image {
    /// The name of the abstract specification.
    @usableFromInline package var name: String
    @usableFromInline package var state: Value
    /// The changes to the abstract state, or nil for an initial state.
    @usableFromInline package var changes: [Change]?
  }

  /// A step as the abstract specification sees it, or nil if the mapping fails.
  @usableFromInline
  package func image(of state: [UInt64], after before: [UInt64]?) -> Image? {
    let layout = abstract.layout
    return unlessFailing {
      let value = layout.value(at: self.image(of: state))
      let changes = before.map { Value.changes(from: layout.value(at: self.image(of: $0)), to: value) }
      return Image(name: name, state: value, changes: changes)
    }
  }
}
