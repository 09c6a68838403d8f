import DistCheckRuntime

/// A step that the sweep has learned for a core. It applies to every list that has its message and meets its conditions.
struct LearnedStep: BitwiseCopyable {
  let target: UInt32
  let effect: UInt32
  /// The conditions of its variant, or 0 if it does not depend on other messages.
  let conditions: UInt32
  let message: UInt16
  let action: UInt16

  init(_ move: SetSteps.Move, conditions: UInt32 = 0) {
    target = move.target
    effect = move.effect
    self.conditions = conditions
    message = move.message
    action = move.action
  }

  /// Not a step of the system. It leaves every list as it is.
  static var standstill: LearnedStep {
    LearnedStep(SetSteps.Move(target: .max, effect: 0, message: SetSteps.Move.noMessage, action: .max))
  }

  var isStandstill: Bool { target == .max }
  var received: UInt16? { message == SetSteps.Move.noMessage ? nil : message }
}

/// Applies learned steps to sets of lists. As in every temporal property, a step that changes nothing does not count.
final class StepImages {
  let model: SetModel
  let diagrams: Diagrams
  let effects: Effects
  private let chosen: FlatList<LearnedStep> = FlatList()

  init(_ model: SetModel) {
    self.model = model
    diagrams = model.diagrams
    effects = model.effects
  }

  deinit { chosen.deallocate() }

  @inline(__always)
  func effect(of step: LearnedStep) -> Effect { effects[step.effect, receiving: step.received] }

  /// The fairness condition, or -1.
  @inline(__always)
  func condition(of step: LearnedStep) -> Int { Int(effects.label(of: step.effect).condition) }

  /// Calls the body with the steps of a core, except those that never change the state.
  @inline(__always)
  func forEachStep(from core: Int, _ body: (LearnedStep) -> Void) {
    model.steps.forEachLearnedStep(from: core) { step in
      if step.target == core, case let effect = effect(of: step), effect.kept == step.received,
        effect.isLocal && effect.sent.isEmpty
      {
        return
      }
      body(step)
    }
  }

  /// Whether a step is enabled in every list from which its message can be received.
  func isUnconditional(_ step: LearnedStep, in core: Int) -> Bool {
    step.conditions == 0
      && (step.target != core || !effects.mayChangeNothing(effect(of: step), receiving: step.received))
  }

  /// The lists of a set in which a step is enabled, without the received message.
  private func others(_ set: Diagram, _ step: LearnedStep, in core: Int) -> Diagram {
    var others = step.received.map { diagrams.taking(diagrams.order[$0], from: set) } ?? set
    if step.conditions != 0 { others = model.variants.lists(of: others, meeting: step.conditions) }
    guard step.target == core && !others.isEmpty else { return others }
    let unchanged = effects.unchanged(among: others, under: effect(of: step), receiving: step.received)
    return unchanged.isEmpty ? others : diagrams.subtracting(unchanged, from: others)
  }

  func lists(of set: Diagram, enabling step: LearnedStep, in core: Int) -> Diagram {
    model.steps.sources(others(set, step, in: core), receiving: step.received)
  }

  func image(of set: Diagram, under step: LearnedStep, in core: Int) -> Diagram {
    let others = others(set, step, in: core)
    return others.isEmpty ? others : effects.image(of: others, under: effect(of: step))
  }

  /// The lists of a set that a step turns into one of the targets.
  func sources(among set: Diagram, under step: LearnedStep, in core: Int, into targets: Diagram) -> Diagram {
    let others = targets.isEmpty ? targets : others(set, step, in: core)
    guard !others.isEmpty else { return others }
    let sources = effects.sources(among: others, under: effect(of: step), into: targets)
    return model.steps.sources(sources, receiving: step.received)
  }

  /// The lists of a set in which none of the chosen steps of its core is enabled.
  @inline(__always)
  func lists(of set: Diagram, in core: Int, enablingNo isChosen: (LearnedStep) -> Bool) -> Diagram {
    chosen.removeAll()
    forEachStep(from: core) { if isChosen($0) { chosen.append($0) } }
    return lists(of: set, enablingNoneOf: chosen.elements, in: core)
  }

  func lists(of set: Diagram, enablingNoneOf steps: UnsafeMutableBufferPointer<LearnedStep>, in core: Int) -> Diagram {
    if set.isEmpty || steps.contains(where: { $0.received == nil && isUnconditional($0, in: core) }) { return .empty }

    for step in steps where isUnconditional(step, in: core) { model.filters.list(step.message) }
    var rest = diagrams.lackingHeads(in: model.filters[model.filters.takeListed()], set)
    for step in steps where !rest.isEmpty && !isUnconditional(step, in: core) {
      rest = diagrams.subtracting(lists(of: rest, enabling: step, in: core), from: rest)
    }
    return rest
  }
}
