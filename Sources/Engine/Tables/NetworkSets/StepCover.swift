import DistCheckRuntime

/// Gathers steps of one set, to find the states in which none of them is enabled.
///
/// Most steps are enabled wherever their message can be received. One operation then handles all of them.
struct StepCover {
  private let heads: FlatList<UInt16> = FlatList()
  /// The states of the steps that depend on other messages.
  private var conditional: Diagram = .empty
  private var coversAll: Bool = false

  func deallocate() { heads.deallocate() }

  var isEmpty: Bool { !coversAll && heads.count == 0 && conditional.isEmpty }

  /// - Parameter others: The part of the step's lists to add.
  mutating func add(_ step: SetStep, _ others: Diagram, in model: SetModel) {
    if step.isUnconditional && others == step.others {
      addUnconditionalStep(receiving: step.message)
    } else if !coversAll {
      conditional = model.diagrams.union(conditional, model.steps.sources(others, receiving: step.message))
    }
  }

  mutating func addUnconditionalStep(receiving message: UInt16?) {
    if let message { heads.append(message) } else { coversAll = true }
  }

  /// Returns the states without a step, and empties the cover.
  mutating func takeUncovered(of set: Diagram, in model: SetModel) -> Diagram {
    defer {
      heads.removeAll()
      conditional = .empty
      coversAll = false
    }
    if coversAll { return .empty }
    for message in heads.elements { model.filters.list(message) }
    let filter = model.filters[model.filters.takeListed()]
    return model.diagrams.subtracting(conditional, from: model.diagrams.lackingHeads(in: filter, set))
  }
}
