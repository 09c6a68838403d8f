import DistCheckKernel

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

  /// - Parameter model: It must have been made inside `makingConstants`.
  package init(_ model: Model) { self.model = model }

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
        return joined
      }
    }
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
      && identity.parameterCount == other.identity.parameterCount && fairness == other.fairness && fault == other.fault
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
