import DistCheckKernel
import DistCheckRuntime

/// A state in which a search of network sets has found something.
package struct SetFinding {
  package enum Kind: Equatable {
    /// The state violates an invariant, or is the witness of a `sometimes` property.
    case property(Int)
    case deadlock
    /// A property, the constraint or `mayStop` has an evaluation error in the state.
    case error(SpecificationPart)
    /// A step from the state has an evaluation error in this part, or violates it.
    case step(SpecificationPart, isError: Bool)
  }

  package let kind: Kind
  package let state: [UInt64]
  /// The depth of the state, or 0 if it was not found level by level.
  package let depth: Int
}

/// Checks the properties, the state constraint and `mayStop` on sets of states, and keeps the first finding of each kind.
final class SetJudge {
  private(set) var findings: [SetFinding] = []
  /// Whether there is a finding other than a witness.
  private(set) var hasFinalFinding: Bool = false
  /// Whether `mayStop` was false in some state.
  private(set) var isRestricted: Bool = false

  private let model: SetModel
  private let diagrams: Diagrams
  private let parts: CompiledParts
  /// For each predicate, whether it is evaluated, and whether it has a witness.
  private let isSought: FlatList<Bool> = FlatList()
  private let isWitnessed: FlatList<Bool> = FlatList()
  /// For each core, whether its predicates have been checked, and do not depend on the messages.
  private let isSettled: FlatList<Bool> = FlatList()
  private var cover: StepCover = StepCover()

  /// - Parameter reachedGoals: The `sometimes` properties that need no witness.
  init(_ model: SetModel, reachedGoals: Set<Int>) {
    self.model = model
    diagrams = model.diagrams
    parts = model.parts
    for predicate in parts.predicates {
      isSought.append(!reachedGoals.contains { predicate.part == .property($0) })
      isWitnessed.append(false)
    }
  }

  deinit {
    for list in [isSought, isWitnessed, isSettled] { list.deallocate() }
    cover.deallocate()
  }

  /// Like the explicit search, the pass by levels evaluates a goal only up to the level of its witness.
  func dropWitnessedGoals() {
    for goal in parts.goals where isWitnessed[goal] { isSought[goal] = false }
  }

  private func note(_ kind: SetFinding.Kind, _ core: Int, _ lists: Diagram, depth: Int, isFinal: Bool = true) {
    guard !diagrams.isAborted, !findings.contains(where: { $0.kind == kind }) else { return }
    let state = model.learner.state(Situation(core: core, message: nil, among: lists))
    findings.append(SetFinding(kind: kind, state: state, depth: depth))
    if isFinal { hasFinalFinding = true }
  }

  // MARK: States

  @inline(__always)
  private func isSettled(_ core: Int) -> Bool { core < isSettled.count && isSettled[core] }

  /// Checks some new states, and returns those that are within the state constraint.
  @inline(__always)
  func admit(_ set: Diagram, to core: Int, depth: Int) -> Diagram {
    guard isSettled(core) else { return check(set, in: core, depth: depth) }
    return model.plainStatus(of: CompiledParts.constraint, in: core) == .holds ? set : .empty
  }

  /// Like `admit`, but checks only the states outside the constraint. The caller has to admit the others later.
  func constrain(_ set: Diagram, to core: Int) -> Diagram {
    guard !set.isEmpty else { return set }
    let inside = model.lists(of: set, satisfying: CompiledParts.constraint, in: core)
    if inside != set { _ = admit(diagrams.subtracting(inside, from: set), to: core, depth: 0) }
    return inside
  }

  private func check(_ set: Diagram, in core: Int, depth: Int) -> Diagram {
    guard !set.isEmpty else { return set }
    var inside = set
    var isPlain = true
    for predicate in 0..<parts.atoms.lowerBound where predicate != CompiledParts.mayStop && isSought[predicate] {
      let part = parts.predicates[predicate].part
      let isGoal = parts.goals.contains(predicate)
      model.partition(set, by: predicate, in: core) { lists, status in
        if part == .constraint && status != .holds { inside = diagrams.subtracting(lists, from: inside) }
        if status == .isError { return note(.error(part), core, lists, depth: depth) }

        guard case .property(let property) = part, (status == .holds) == isGoal, !isWitnessed[predicate] else { return }
        isWitnessed[predicate] = true
        note(.property(property), core, lists, depth: depth, isFinal: !isGoal)
      }
      isPlain = isPlain && model.plainStatus(of: predicate, in: core) != nil
    }

    if core >= isSettled.count { isSettled.append(repeating: false, count: core + 1 - isSettled.count) }
    isSettled[core] = isPlain
    return inside
  }

  // MARK: Steps

  /// Notes a step that has no successor.
  func noteFinding(of step: SetStep, in core: Int, depth: Int) {
    let sources = model.steps.sources(step.others, receiving: step.message)
    switch step.result {
    case .leads: break
    case .fails(let part): note(.step(part, isError: true), core, sources, depth: depth)
    case .violates(let property): note(.step(.property(property), isError: false), core, sources, depth: depth)
    }
  }

  // MARK: Stopping

  /// The equivalent of `Expander.checkStopping`.
  func checkStopping(_ set: Diagram, in core: Int, depth: Int) {
    guard !set.isEmpty else { return }
    if !isRestricted { isRestricted = model.lists(of: set, satisfying: CompiledParts.mayStop, in: core) != set }
    guard isRestricted, model.plainStatus(of: CompiledParts.mayStop, in: core) != .holds,
      !model.steps.alwaysLeaves(core, set)
    else { return }

    func isWanted(_ move: SetSteps.Move) -> Bool {
      guard !parts.actions[Int(move.action)].isCrash else { return false }
      guard move.target != core else { return !model.steps.changesNoList(move) }
      cover.addUnconditionalStep(receiving: move.received)
      return false
    }
    model.steps.forEachStep(from: core, set, where: isWanted) { step in
      guard !parts.actions[step.action].isCrash else { return }
      cover.add(step, diagrams.subtracting(unchangedLists(of: step, in: core), from: step.others), in: model)
    }
    let idle = cover.takeUncovered(of: set, in: model)
    model.partition(idle, by: CompiledParts.mayStop, in: core) { lists, status in
      if status != .holds { note(status == .isError ? .error(.mayStop) : .deadlock, core, lists, depth: depth) }
    }
  }

  private func unchangedLists(of step: SetStep, in core: Int) -> Diagram {
    guard case .leads(core, let effect) = step.result else { return .empty }
    return model.effects.unchanged(among: step.others, under: effect, receiving: step.message)
  }
}
