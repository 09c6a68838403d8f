import CDistCheckEngine
import DistCheckKernel
import Synchronization

/// A model that the command has compiled a second time, against flat collections.
///
/// The two versions have the same images, so the engine cannot tell their states apart. A search runs the guards,
/// effects and properties of the flat version. Everything else comes from the user's own version, which is the
/// *reference*.
package final class FlatCode {
  /// Whether the program contains flat code.
  nonisolated(unsafe) package static var isLinked: Bool = false

  private let model: Model
  /// Why the flat code cannot be trusted, once that is known.
  package var objection: String?

  /// Whether the reference takes over the evaluations that flat code cannot decide. That costs time in all others, so it
  /// is left to searches that cannot start again with Swift's own collections.
  private let fallsBack: Bool
  private let fallbackCount: Atomic<Int> = Atomic(0)
  package var hasUsedReference: Bool { fallbackCount.load(ordering: .relaxed) > 0 }

  /// - Parameter model: It must have been made inside `makingConstants`.
  package init(_ model: Model, canStartAgain: Bool = true) {
    let facts = ProgramTraits.codeFacts.filter { $0.specification == model.specificationName }
    self.model = model
    fallsBack = !canStartAgain && facts.contains(where: \.hasUnusualIndices)
    if facts.contains(where: \.hasImpureClosure) { ce_distrust_closures() }
  }

  /// Runs flat code whose collections have to outlast the current evaluation.
  package static func makingConstants<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> Result {
    try ValueCache.makingConstants(body)
  }

  /// A model that is like the reference, but runs this code. If that is impossible, lowering it sets `objection`.
  package func replacingFunctions(of reference: Model) -> Model {
    reference.with { model in
      model.lower = { [self] change throws(SpecificationError) in
        let system = try reference.lower(change)
        guard let flat = try? Self.makingConstants({ () throws(SpecificationError) in try self.model.lower(change) })
        else { return refusing(system, "the rewritten model cannot be set up") }

        guard flat.hasPooledValues, flat.layout.hasSameImages(as: system.layout) else {
          return refusing(system, "the rewritten state has another layout")
        }
        guard Set(flat.initialStates) == Set(system.initialStates), let joined = system.running(flat) else {
          return refusing(system, "the rewritten model has other initial states, actions or properties")
        }
        return fallsBack ? fallingBack(from: joined, to: system) : joined
      }
    }
  }

  private func fallingBack(from flat: TransitionSystem, to reference: TransitionSystem) -> TransitionSystem {
    func decided<Result>(by flat: @escaping () -> Result, or reference: () -> Result) -> Result {
      var result: Result?
      let isEvaluating = ce_is_evaluating()
      do { try catchingTraps(wantsFrames: false) { result = flat() } } catch {
        // The error has left the evaluation.
        if isEvaluating { ce_enter() }
        guard [.undecidedIndex, .fullArena].contains(error.signal?.kind) else { return flat() }
        fallbackCount.add(1, ordering: .relaxed)
      }
      return result ?? reference()
    }
    func atom(_ flat: TemporalProperty.Atom, _ reference: TemporalProperty.Atom) -> TemporalProperty.Atom {
      switch (flat, reference) {
      case (.state(let flat), .state(let reference)): .state(predicate(flat, reference))
      case (.step(let flat), .step(let reference)): .step(binary(flat, reference))
      default: reference
      }
    }
    func predicate<Result>(
      _ flat: @escaping (UnsafeRawPointer) -> Result, _ reference: @escaping (UnsafeRawPointer) -> Result
    )
      -> (UnsafeRawPointer) -> Result
    {
      { state in decided(by: { flat(state) }, or: { reference(state) }) }
    }
    func binary<Other>(
      _ flat: @escaping (UnsafeRawPointer, Other) -> Bool, _ reference: @escaping (UnsafeRawPointer, Other) -> Bool
    ) -> (UnsafeRawPointer, Other) -> Bool {
      { state, other in decided(by: { flat(state, other) }, or: { reference(state, other) }) }
    }

    var system = flat
    system.isWithinConstraint = predicate(flat.isWithinConstraint, reference.isWithinConstraint)
    system.mayStop = predicate(flat.mayStop, reference.mayStop)
    for (index, action) in reference.actions.enumerated() {
      let own = flat.actions[index]
      system.actions[index].expand = { state, buffer, first, limit in
        decided(by: { own.expand(state, buffer, first, limit) }, or: { action.expand(state, buffer, first, limit) })
      }
      system.actions[index].instanceCount = predicate(own.instanceCount, action.instanceCount)
    }
    for (index, property) in reference.properties.enumerated() {
      let atoms = zip(flat.properties[index].predicate.atoms, property.predicate.atoms).map(atom)
      system.properties[index].predicate = property.predicate.replacingAtoms(by: atoms)
    }
    return system
  }

  private func refusing(_ system: TransitionSystem, _ reason: String) -> TransitionSystem {
    objection = reason
    return system
  }
}

extension TransitionSystem {
  /// Returns nil if the two systems do not have the same parts.
  fileprivate func running(_ flat: TransitionSystem) -> TransitionSystem? {
    guard actions.map(\.name) == flat.actions.map(\.name), properties.map(\.name) == flat.properties.map(\.name),
      zip(actions, flat.actions).allSatisfy({ $0.numbersInstances(like: $1) })
    else { return nil }

    var system = self
    system.isWithinConstraint = flat.isWithinConstraint
    system.mayStop = flat.mayStop
    system.poolUsage = flat.poolUsage
    system.reductions.observedSets = (flat.ownLayout ?? flat.layout).setsOfMessages
    for (index, action) in flat.actions.enumerated() {
      system.actions[index].expand = action.expand
      system.actions[index].bare = action.bare
      system.actions[index].instanceCount = action.instanceCount
      system.actions[index].identity = action.identity
      system.actions[index].isFair = action.isFair
      system.actions[index].isFaulty = action.isFaulty
      system.actions[index].takesMessage = action.takesMessage
    }
    for (index, property) in flat.properties.enumerated() { system.properties[index].predicate = property.predicate }
    return system
  }
}

extension ActionTable {
  /// Another initialiser of `Action` may have been chosen for a flat collection.
  fileprivate func numbersInstances(like other: ActionTable) -> Bool {
    listsChoices == other.listsChoices && networkOffset == other.networkOffset && choiceOffset == other.choiceOffset
      && listingOffset == other.listingOffset && identity.parameterCount == other.identity.parameterCount
      && fairness == other.fairness && fault == other.fault
  }
}

extension Layout {
  /// Whether the bytes of the two layouts mean the same, at any depth.
  fileprivate func hasSameImages(as other: Layout) -> Bool {
    func outline(_ layout: Layout) -> [UInt64] {
      [layout.size.word, layout.stride.word] + Packing.significantBits(layout)
        + layout.sites(where: \.isPooled).map(\.offset.word)
    }
    func parts(_ layout: Layout) -> [[UInt64]] {
      layout.pooledFields.flatMap { field in field.type.tags.map { field.type.element(tag: $0).map(outline) ?? [] } }
    }
    return outline(self) == outline(other) && pooledFields.map(\.type.form) == other.pooledFields.map(\.type.form)
      && parts(self) == parts(other)
  }
}

extension PropertyTable.Predicate {
  fileprivate func replacingAtoms(by atoms: [TemporalProperty.Atom]) -> Self {
    switch (self, atoms.first) {
    case (.always, .state(let holds)): return .always(holds)
    case (.sometimes, .state(let holds)): return .sometimes(holds)
    case (.possible, .state(let holds)): return .possible(holds)
    case (.step, .step(let holds)): return .step(holds)
    case (.temporal(var temporal), _):
      temporal.atoms = atoms
      return .temporal(temporal)
    default: return self
    }
  }
}
