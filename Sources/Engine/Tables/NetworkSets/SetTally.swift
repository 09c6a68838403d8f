import DistCheckKernel
import DistCheckRuntime

/// Counts the steps of the explored states. A count that does not fit is `UInt64.max`.
final class SetTally {
  /// For each action, the states in which it is enabled, and its steps.
  let enabled: FlatList<UInt64> = FlatList()
  let taken: FlatList<UInt64> = FlatList()
  /// The steps into states that the state constraint excludes.
  private(set) var outside: UInt64 = 0

  private let model: SetModel
  private let diagrams: Diagrams
  private let sets: ReachedSets
  private let covers: UnsafeMutableBufferPointer<StepCover>
  private let heads: HeadCounts
  /// Whether `heads` are those of the current core.
  private var hasHeadCounts: Bool = false
  private var cores: Range<Int>

  init(_ model: SetModel, _ sets: ReachedSets) {
    self.model = model
    self.sets = sets
    diagrams = model.diagrams
    heads = HeadCounts(model.diagrams)
    cores = sets.cores
    covers = .copy(of: model.parts.actions.map { _ in StepCover() })
    enabled.append(repeating: 0, count: covers.count)
    taken.append(repeating: 0, count: covers.count)
  }

  deinit {
    for cover in covers { cover.deallocate() }
    covers.deallocate()
    enabled.deallocate()
    taken.deallocate()
  }

  var isFinished: Bool { cores.isEmpty }

  /// Counts the steps of one core.
  func advance() {
    let core = cores.removeFirst()
    let set = sets[core].explored
    hasHeadCounts = false
    model.steps.forEachStep(from: core, set, where: { !countQuickly($0, in: set) }) { step in
      guard case .leads(let target, let effect) = step.result else { return }
      taken[step.action] = taken[step.action].saturatingSum(diagrams[step.others].count)
      outside = outside.saturatingSum(excludedCount(of: step, effect, in: target))
      covers[step.action].add(step, step.others, in: model)
    }

    for action in covers.indices where !covers[action].isEmpty {
      let disabled = covers[action].takeUncovered(of: set, in: model)
      let isExact = diagrams[set].count < .max
      let count =
        isExact
        ? diagrams[set].count &- diagrams[disabled].count : diagrams[diagrams.subtracting(disabled, from: set)].count
      enabled[action] = enabled[action].saturatingSum(count)
    }
  }

  /// Counts an unconditional step without building the set of its states, unless more has to be known about them.
  private func countQuickly(_ move: SetSteps.Move, in set: Diagram) -> Bool {
    let message = model.steps.isCertain(move) ? nil : move.received
    guard model.plainStatus(of: CompiledParts.constraint, in: Int(move.target)) == .holds,
      !model.effects.mayOverflow(set, under: model.effects[move.effect, receiving: move.received])
    else { return false }

    if message != nil && !exchange(&hasHeadCounts, with: true) { heads.count(in: set) }
    let action = Int(move.action)
    taken[action] = taken[action].saturatingSum(message.map { heads[$0] } ?? diagrams[set].count)
    covers[action].addUnconditionalStep(receiving: message)
    return true
  }

  private func excludedCount(of step: SetStep, _ effect: Effect, in target: Int) -> UInt64 {
    if let status = model.plainStatus(of: CompiledParts.constraint, in: target) {
      return status == .holds ? 0 : diagrams[step.others].count
    }
    let image = model.effects.image(of: step.others, under: effect)
    let inside = model.lists(of: image, satisfying: CompiledParts.constraint, in: target)
    return model.effects.sourceCount(among: step.others, under: effect, into: diagrams.subtracting(inside, from: image))
  }
}
