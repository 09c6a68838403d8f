import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Learns the moves of a core. It decides which actions run for which messages, and which instances run together.
final class MoveFinder {
  typealias Move = SetSteps.Move

  /// An instance, or its check of one step property, whose result depends on other messages or is a finding.
  struct Branch {
    /// The ordinal, or -1 for all instances.
    let instance: Int32
    /// The position in `CompiledParts.stepProperties`, or -1 for the step itself.
    let property: Int32
    var variants: Variants.Chain = Variants.Chain()

    func job(of action: Int) -> SealedRunner.Job {
      var job = SealedRunner.Job(index: action)
      if instance >= 0 { job = SealedRunner.Job(index: action, first: Int(instance), limit: Int(instance) + 1) }
      job.checks = property < 0 ? .none : .only(Int(property))
      return job
    }
  }

  private(set) var branches: PagedList<Branch>
  /// The moves that the current core had before.
  private var known: UnsafeMutableBufferPointer<Move> = .init(start: nil, count: 0)
  private let added: FlatList<Move> = FlatList()
  /// For each action, whether its instances are learned one by one.
  private let isSplit: UnsafeMutablePointer<Bool>

  /// For each action, a bit for each observed set from which it has been able to choose.
  private let chosenSets: UnsafeMutablePointer<UInt8>
  /// For each action, whether its guard has needed more than the chosen message.
  private let isUnscreenable: UnsafeMutablePointer<Bool>
  private let newHeads: FlatList<UInt16> = FlatList()
  /// For each of `newHeads` and each action, whether the action cannot choose that message.
  private let isScreenedOut: FlatList<Bool> = FlatList()
  private let learnedMarks: UnsafeMutablePointer<Int>
  private var visit: Int = 0

  private let diagrams: Diagrams
  private let survey: MessageSurvey
  private let variants: Variants
  private let learner: SetLearner
  private let parts: CompiledParts
  private let messages: MessageNumbers

  init(_ diagrams: Diagrams, _ survey: MessageSurvey, _ variants: Variants, _ learner: SetLearner, maxBytes: Int)
    throws(OutOfMemory)
  {
    branches = try PagedList(maxBytes: maxBytes)
    self.diagrams = diagrams
    self.survey = survey
    self.variants = variants
    self.learner = learner
    parts = learner.parts
    messages = diagrams.messages
    isSplit = .filled(with: false, count: parts.actions.count)
    isUnscreenable = .filled(with: false, count: parts.actions.count)
    chosenSets = .filled(with: 0, count: parts.actions.count)
    learnedMarks = calloc(1 << 16, MemoryLayout<Int>.size)!.bindMemory(to: Int.self, capacity: 1 << 16)
  }

  deinit {
    branches.deallocate()
    added.deallocate()
    isSplit.deallocate()
    chosenSets.deallocate()
    isUnscreenable.deallocate()
    newHeads.deallocate()
    isScreenedOut.deallocate()
    free(learnedMarks)
  }

  /// The moves for those messages of the surveyed set that have none yet. The list lasts until the next call.
  func newMoves(from core: Int, _ set: Diagram, besides known: UnsafeMutableBufferPointer<Move>) -> FlatList<Move> {
    self.known = known
    visit &+= 1
    for move in known { learnedMarks[Int(move.message)] = visit }

    added.removeAll()
    // The steps without a message come first, because they show which observed sets an action chooses from.
    if learnedMarks[Int(Move.noMessage)] != visit {
      learnActions(in: core, receiving: Move.noMessage, set) { _ in true }
    }

    newHeads.removeAll()
    for head in survey.heads.elements where learnedMarks[Int(head)] != visit { newHeads.append(head) }
    screenNewHeads(in: core, set)
    for (position, head) in newHeads.elements.enumerated() {
      learnActions(in: core, receiving: head, set) { !isScreenedOut[position &* parts.actions.count &+ $0] }
    }
    return added
  }

  /// A guard rejects most messages, and one run can find out which.
  private func screenNewHeads(in core: Int, _ set: Diagram) {
    isScreenedOut.removeAll()
    isScreenedOut.append(repeating: false, count: newHeads.count &* parts.actions.count)
    guard newHeads.count > 1 else { return }

    let situation = Situation(core: core, message: nil, among: set, isSurveyed: true)
    for action in parts.actions.indices where chosenSets[action] != 0 && !isUnscreenable[action] {
      guard let passed = learner.screen(newHeads, for: action, situation) else {
        isUnscreenable[action] = true
        continue
      }
      for (position, head) in newHeads.elements.enumerated() {
        isScreenedOut[position &* parts.actions.count &+ action] = !passed.elements.contains(head)
      }
    }
  }

  @inline(__always)
  private func learnActions(
    in core: Int, receiving head: UInt16, _ set: Diagram, where isTried: (_ action: Int) -> Bool
  ) {
    let count = added.count
    defer {
      if added.count == count { added.append(Move(target: Move.nothing, effect: 0, message: head, action: 0)) }
    }

    let message = head == Move.noMessage ? nil : head
    let facts = message.map { messages.facts[Int($0)] }
    let situation = Situation(core: core, message: message, among: set, isSurveyed: true)

    for (index, action) in parts.actions.enumerated()
    where isTried(index) && mayReceive(index, from: facts.map { Int($0.network) }) {
      if action.choosesMessage && facts?.order == .fifo {
        return learner.giveUp(because: .action(index), "chooses among the messages of a FIFO network")
      } else if action.isLoss, let known = knownLoss(index) {
        added.append(Move(target: known.target, effect: known.effect, message: head, action: known.action))
      } else if isSplit[index] || !learnTogether(0..<Int.max, of: index, situation) {
        isSplit[index] = true
        learnEachInstance(of: index, situation)
      }
    }
  }

  @inline(__always)
  private func mayReceive(_ action: Int, from network: Int?) -> Bool {
    parts.actions[action].network == network || network.map { chosenSets[action] &>> $0 & 1 == 1 } ?? false
  }

  private func noteChosenSets(of action: Int) {
    if parts.actions[action].listsChoices { chosenSets[action] |= learner.views?.listedSets ?? 0 }
  }

  /// An action that only loses messages treats all of them alike.
  private func knownLoss(_ action: Int) -> Move? {
    func isLoss(_ move: Move) -> Bool { move.action == action && move.target < Move.nothing }
    return isSplit[action] ? nil : known.first(where: isLoss) ?? added.elements.first(where: isLoss)
  }

  /// Returns false if the result depends on other messages, or is a finding.
  private func learnTogether(_ instances: Range<Int>, of action: Int, _ situation: Situation) -> Bool {
    let job = SealedRunner.Job(index: action, first: instances.lowerBound, limit: instances.upperBound)
    guard learner.learn(job, situation), !learner.hasConditions, learner.status == .holds else { return false }
    noteChosenSets(of: action)
    learner.offerSteps(of: action, situation)
    addLearnedMoves(of: action, receiving: situation.message)
    return true
  }

  /// Instances that ask different questions would multiply the variants of a common branch.
  private func learnEachInstance(of action: Int, _ situation: Situation) {
    let count = learner.instanceCount(of: action, situation)
    noteChosenSets(of: action)
    // An evaluation error may have cut the listing short.
    if count == nil && learner.views != nil && parts.actions[action].listsChoices { chosenSets[action] = .max }
    guard let count else { return learn(instance: -1, of: action, situation) }
    learnApart(0..<count, of: action, situation)
  }

  /// Usually, only a few of many instances get far enough to ask a question. The others are learned in large groups.
  private func learnApart(_ instances: Range<Int>, of action: Int, _ situation: Situation) {
    let groupCount = 8
    guard instances.count > groupCount else {
      for instance in instances { learn(instance: instance, of: action, situation) }
      return
    }

    let size = max(3, (instances.count + groupCount - 1) / groupCount)
    for first in stride(from: instances.lowerBound, to: instances.upperBound, by: size) where !diagrams.isAborted {
      let group = first..<min(first + size, instances.upperBound)
      if !learnTogether(group, of: action, situation) { learnApart(group, of: action, situation) }
    }
  }

  /// - Parameter instance: An ordinal, or -1 for all instances.
  private func learn(instance: Int, of action: Int, _ situation: Situation) {
    for property in -1..<parts.stepProperties.count {
      var branch = Branch(instance: Int32(instance), property: Int32(property))
      guard learner.learn(branch.job(of: action), situation) else { return }
      if property < 0 { learner.offerSteps(of: action, situation) }

      if learner.hasConditions || learner.status != .holds {
        variants.addLearned(to: &branch.variants)
        added.append(
          Move(
            target: Move.branch, effect: branches.append(branch), message: situation.message ?? Move.noMessage,
            action: UInt16(action)))
      } else if property < 0 {
        if learner.result.count == 1 { return }
        addLearnedMoves(of: action, receiving: situation.message)
      }
    }
  }

  private func addLearnedMoves(of action: Int, receiving message: UInt16?) {
    let result = learner.result
    for index in stride(from: 1, to: result.count, by: 2) {
      added.append(
        Move(
          target: result[index], effect: result[index + 1], message: message ?? Move.noMessage, action: UInt16(action)))
    }
  }
}
