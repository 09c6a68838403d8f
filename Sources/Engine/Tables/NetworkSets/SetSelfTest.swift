import DistCheckKernel
import DistCheckRuntime

/// Compares the result of a search with the real specification, on the sample of steps and on random walks.
final class SetSelfTest {
  /// A fact on which the search relies. The raw value says what is wrong if it is false.
  enum Fact: String {
    /// Every reachable state is in the set of its core, and in only one share.
    case closure = "a random walk has left the computed sets"
    /// A step depends only on the core, on the received message, and on the answers to its queries.
    case steps = "a learned step differs from the real one"
    /// The same for the properties and their atoms, the constraint and `mayStop`.
    case predicates = "a learned property differs from the real one"
    /// No pooled value has a number that stands for a view of an observed set.
    case views = "a value has the number of a view"
  }

  private struct Successor: Comparable {
    let action: Int
    let core: Int
    let list: UInt32
    let label: StepLabel

    static func < (left: Successor, right: Successor) -> Bool {
      (left.action, left.core, left.list, left.label.condition, left.label.stepAtoms)
        < (right.action, right.core, right.list, right.label.condition, right.label.stepAtoms)
    }
  }

  private static var walkLength: Int { 200 }
  /// All steps are compared in one of this many states of a walk.
  private static var comparisonInterval: Int { 8 }

  private let model: SetModel
  private let system: TransitionSystem
  private let sets: ReachedSets
  private let scan: SuccessorScan
  private let reachedGoals: Set<Int>

  /// - Parameter reachedGoals: The `sometimes` properties that the search has not evaluated everywhere.
  init(_ model: SetModel, _ sets: ReachedSets, reachedGoals: Set<Int>) {
    self.model = model
    self.sets = sets
    self.reachedGoals = reachedGoals
    system = model.system
    scan = SuccessorScan(system)
  }

  deinit { scan.deallocate() }

  /// - Parameters:
  ///   - depth: The depth up to which the sets have all states.
  ///   - helpers: The tests of the other shares, if there are any.
  func falseFact(steps: Int, depth: Int, helpers: [SetSelfTest]) -> Fact? {
    if model.learner.views != nil && !SetViews.haveNumbersOfTheirOwn { return .views }
    let all = [self] + helpers
    for test in all {
      for firing in test.model.learner.sample.contents.all where !test.model.diagrams.isAborted {
        if let fact = test.falseFact(in: firing.state, action: firing.choice.action) { return fact }
      }
    }

    var stepsLeft = steps
    var seed = 0
    while stepsLeft > 0 && !model.diagrams.isAborted {
      let walk = PlainWalk(system, seed: seed)
      seed += 1
      for length in 1...min(Self.walkLength, max(1, depth)) {
        stepsLeft -= 1
        let state = system.canonical(walk.state)
        guard unlessFailing({ [system] in evaluating { system.isWithinConstraint(state) } }) == true else { break }
        guard case let owners = all.filter({ $0.hasReached(state) }), owners.count == 1 else { return .closure }
        if stepsLeft % Self.comparisonInterval == 0, let fact = owners[0].falseFact(in: state, action: nil) {
          return fact
        }
        guard length < depth, unlessFailing({ walk.step() }) == true else { break }
      }
    }
    return nil
  }

  private func hasReached(_ state: [UInt64]) -> Bool {
    model.learner.content(of: state).map { contains($0.set, sets[$0.core].reached) } ?? false
  }

  private func contains(_ list: Diagram, _ set: Diagram) -> Bool { model.diagrams.subtracting(set, from: list).isEmpty }

  private func falseFact(in state: [UInt64], action: Int?) -> Fact? {
    guard let (core, list) = model.learner.content(of: state) else { return .closure }
    guard contains(list, sets[core].explored) else { return nil }
    guard stepsAgree(in: state, core, list, action: action) else { return .steps }
    return action != nil || predicatesAgree(in: state, core, list) ? nil : .predicates
  }

  private func stepsAgree(in state: [UInt64], _ core: Int, _ list: Diagram, action: Int?) -> Bool {
    var learned: [Successor] = []
    var violated: Set<Int> = []
    var fails = false
    model.steps.forEachStep(from: core, list, where: { action == nil || action == Int($0.action) }) { step in
      guard action == nil || action == step.action else { return }
      switch step.result {
      case .leads(let target, let effect):
        let successor = model.effects.image(of: step.others, under: effect)
        let isIdle = target == core && successor == list
        learned.append(
          Successor(
            action: step.action, core: target, list: successor.node, label: compared(step.label, isIdle: isIdle)))
      case .fails: fails = true
      case .violates(let property): violated.insert(property)
      }
    }

    let real = unlessFailing { [scan, checks = model.checks, labeller = model.labeller, parts = model.parts] in
      let steps = scan.steps(from: state, action: action)
      let violated = checks.steps.filter { check in
        !steps.allSatisfy { step in evaluating { check.holds(state, step.target) } }
      }
      let labels = steps.map { labeller?.label(of: $0.choice, nil, state, $0.target, parts) ?? .none }
      return (steps: steps, labels: labels, violated: Set(violated.map(\.index)))
    }
    guard let real, !fails else { return real == nil && fails }
    let successors = zip(real.steps, real.labels).compactMap { step, label in
      model.learner.content(of: step.target).map {
        let label = compared(label, isIdle: $0.core == core && $0.set == list)
        return Successor(action: step.choice.action, core: $0.core, list: $0.set.node, label: label)
      }
    }
    return successors.sorted() == learned.sorted() && real.violated == violated
  }

  /// The label of a step that changes nothing is never used. `TakenAtomCheck` decides whether `taken` atoms are exact.
  private func compared(_ label: StepLabel, isIdle: Bool) -> StepLabel {
    isIdle ? .none : StepLabel(condition: label.condition, stepAtoms: label.stepAtoms & ~model.atoms.takenAtoms)
  }

  private func predicatesAgree(in state: [UInt64], _ core: Int, _ list: Diagram) -> Bool {
    model.parts.predicates.indices.allSatisfy { predicate in
      if case .property(let property) = model.parts.predicates[predicate].part, reachedGoals.contains(property) {
        return true
      }
      var learned: SetLearner.Status?
      model.partition(list, by: predicate, in: core) { learned = $1 }
      let real = unlessFailing { [parts = model.parts] in parts.holds(predicate, in: state) }
      return learned == real.map { $0 ? .holds : .isFalse } ?? .isError
    }
  }
}
