import DistCheckKernel
import DistCheckRuntime

/// Finds all reachable states in the fastest order, which does not give their depths.
///
/// The sweep goes through the cores again and again. It first closes the set of a core under the steps
/// that stay in that core, and only then passes the set on. Closed sets have far smaller diagrams than the sets of one
/// depth have, as in saturation (Ciardo, Lüttgen, Siminiceanu 2001).
///
/// A core gets its states in many small parts, so the properties are checked only when it has its turn.
final class Sweep: SetPass {
  private struct Core: BitwiseCopyable {
    /// A bit for each network under whose losses the core's set is kept closed, and for each that has been tested.
    var lossyNetworks: UInt8 = 0
    var testedNetworks: UInt8 = 0
    /// Whether this sweep has evaluated the constraint, although another share owns the core.
    var hasTriedConstraint: Bool = false
  }

  let judge: SetJudge
  private let model: SetModel
  private let diagrams: Diagrams
  private let sets: ReachedSets
  private let cores: FlatList<Core> = FlatList()
  private var queue: CoreQueue = CoreQueue()
  /// The actions that lose messages without using a fault budget.
  private let losses: FlatList<Int> = FlatList()
  private let lossyNetworks: UInt8
  /// Nil unless the sweep has only a share of the cores.
  private var mail: CoreMail?

  init(_ model: SetModel, _ sets: ReachedSets, _ judge: SetJudge) {
    self.model = model
    self.sets = sets
    self.judge = judge
    diagrams = model.diagrams

    var networks: UInt8 = 0
    for (index, action) in model.parts.actions.enumerated() where action.isLoss {
      guard let network = action.network,
        model.system.faultLimits?.allowsAnyNumber(of: model.system.actions[index].fault) ?? true
      else { continue }
      losses.append(index)
      networks |= 1 << network
    }
    lossyNetworks = networks
  }

  deinit {
    cores.deallocate()
    queue.deallocate()
    losses.deallocate()
  }

  var isFinished: Bool { queue.count == 0 || judge.hasFinalFinding }

  func addInitial(_ set: Diagram, to core: Int) -> Bool {
    prepare(core)
    if add(set, to: core, isClosed: false) { queue.insert(core) }
    return !model.lists(of: set, satisfying: CompiledParts.constraint, in: core).isEmpty
  }

  func advance() {
    let core = queue.take()
    let before = sets[core].explored
    while sets[core].explored != sets[core].reached && !diagrams.isAborted && !judge.hasFinalFinding {
      takeSteps(within: core)
    }

    guard !judge.hasFinalFinding else { return }
    let set = unexplored(in: core, besides: before)
    model.steps.forEachStep(from: core, set, where: { $0.target != core }) { step in
      guard case .leads(let target, let effect) = step.result else {
        return judge.noteFinding(of: step, in: core, depth: 0)
      }
      if target != core && take(step, effect, from: core, to: target) { queue.insert(target) }
    }
    judge.checkStopping(set, in: core, depth: 0)
  }

  /// The difference of two sets that are closed under loss is not closed, and its diagram is often larger than theirs.
  private func unexplored(in core: Int, besides explored: Diagram) -> Diagram {
    cores[core].lossyNetworks != 0 ? sets[core].reached : diagrams.subtracting(explored, from: sets[core].reached)
  }

  private func takeSteps(within core: Int) {
    let lossy = cores[core].lossyNetworks
    let facts = diagrams.messages.facts
    func isWanted(_ move: SetSteps.Move) -> Bool {
      guard move.target == core else { return false }
      guard model.effects.onlyTakes(move.effect) else { return !model.steps.changesNoList(move) }
      return move.message != SetSteps.Move.noMessage && lossy &>> facts[Int(move.message)].network & 1 == 0
    }

    let set = unexplored(in: core, besides: sets[core].explored)
    model.survey.take(of: set)
    _ = judge.admit(set, to: core, depth: 0)
    guard !judge.hasFinalFinding else { return }

    sets[core].explored = sets[core].reached
    model.steps.forEachStep(from: core, lossy != 0 ? sets[core].reached : set, where: isWanted) { step in
      guard case .leads(let target, let effect) = step.result else {
        return judge.noteFinding(of: step, in: core, depth: 0)
      }
      if target == core { _ = take(step, effect, from: core, to: core) }
    }
  }

  /// Returns whether the step has led to a new state.
  private func take(_ step: SetStep, _ effect: Effect, from core: Int, to target: Int) -> Bool {
    prepare(target)
    // A message that the target can lose need not be sent at all, unless the constraint might exclude that step.
    let lossy = cores[target].lossyNetworks
    let staysClosed =
      step.isUnconditional && lossy & ~cores[core].lossyNetworks == 0
      && model.plainStatus(of: CompiledParts.constraint, in: target) == .holds
    let image = model.effects.image(of: step.others, under: effect, losingIn: staysClosed ? lossy : 0)
    guard let mail, !mail.owns(target) else { return add(image, to: target, isClosed: staysClosed) }

    mail.send(image, to: target, closedIn: staysClosed ? lossy : 0)
    if lossy != 0 && !exchange(&cores[target].hasTriedConstraint, with: true) {
      _ = model.lists(of: image, satisfying: CompiledParts.constraint, in: target)
    }
    return false
  }

  private func add(_ set: Diagram, to core: Int, isClosed: Bool) -> Bool {
    let lossy = isClosed ? 0 : cores[core].lossyNetworks
    if model.plainStatus(of: CompiledParts.constraint, in: core) == .holds {
      return sets.add(diagrams.closingUnderLoss(in: lossy, set), to: core)
    }

    let inside = judge.constrain(diagrams.subtracting(sets[core].reached, from: set), to: core)
    guard sets.add(inside, to: core) else { return false }
    let afterLosses = diagrams.subtracting(sets[core].reached, from: diagrams.closingUnderLoss(in: lossy, inside))
    if model.lists(of: afterLosses, satisfying: CompiledParts.constraint, in: core) == afterLosses {
      sets.add(afterLosses, to: core)
    } else {
      // The constraint interrupts some sequences of losses, so they have to be taken one by one.
      cores[core] = Core(lossyNetworks: 0, testedNetworks: lossyNetworks)
    }
    return true
  }

  // MARK: Shares

  /// Hands the cores of other shares over to them.
  func share(through mail: CoreMail) {
    self.mail = mail
    for core in sets.cores where !sets[core].reached.isEmpty && !mail.owns(core) {
      mail.send(sets.remove(core), to: core, closedIn: 0)
    }
  }

  /// - Parameter networks: A bit for each network under whose losses the set is closed.
  func receive(_ set: Diagram, in core: Int, closedIn networks: UInt8) {
    prepare(core)
    if add(set, to: core, isClosed: cores[core].lossyNetworks & ~networks == 0) { queue.insert(core) }
  }

  // MARK: Losses

  @inline(__always)
  private func prepare(_ core: Int) {
    if core >= cores.count { cores.append(repeating: Core(), count: core &+ 1 &- cores.count) }
    if cores[core].testedNetworks != lossyNetworks { findLosses(in: core) }
  }

  /// Finds the networks that can lose any message at any time. A network is tested once it has had a message.
  private func findLosses(in core: Int) {
    let messages = diagrams.messages
    let tested = cores[core].testedNetworks
    for action in losses.elements {
      guard let network = model.parts.actions[action].network, tested >> network & 1 == 0,
        let message = (0..<messages.count).first(where: { messages.facts[$0].network == network })
      else { continue }
      cores[core].testedNetworks |= 1 << network

      let job = SealedRunner.Job(index: action, checks: .none)
      let learner = model.learner
      guard learner.learn(job, Situation(core: core, message: UInt16(message), others: .silent)),
        !learner.hasConditions,
        learner.result.count == 3, learner.result[1] == core, model.effects.onlyTakes(learner.result[2]),
        learner.order(of: network) != .fifo
      else { continue }
      cores[core].lossyNetworks |= 1 << network
    }
  }
}
