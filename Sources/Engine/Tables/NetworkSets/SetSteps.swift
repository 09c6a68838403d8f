import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// One instance of an action, in all states of a core in which it has the same result.
struct SetStep {
  enum Result {
    case leads(toCore: Int, Effect)
    /// The action or a step property has an evaluation error.
    case fails(SpecificationPart)
    case violates(property: Int)
  }

  let action: Int
  let message: UInt16?
  /// The lists of these states, without the received message.
  let others: Diagram
  /// Whether these are all the lists in question from which the message can be received.
  let isUnconditional: Bool
  let result: Result
  var label: StepLabel = .none
}

/// The steps of each core. They are learned when a set first has a message that can be received in that core.
final class SetSteps {
  /// A step that does not depend on other messages, or a reference to a `Branch`.
  struct Move: BitwiseCopyable {
    /// The core, `branch`, or `nothing` if the entry only says that the message has been learned.
    let target: UInt32
    /// The number of the effect, or of the branch.
    let effect: UInt32
    /// The number of the received message, or `noMessage`.
    let message: UInt16
    let action: UInt16

    fileprivate static var branch: UInt32 { .max }
    fileprivate static var nothing: UInt32 { .max - 1 }
    static var noMessage: UInt16 { .max }

    @inline(__always) var received: UInt16? { message == Self.noMessage ? nil : message }
  }

  /// An instance, or its check of one step property, whose result depends on other messages or is a finding.
  private struct Branch {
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

  private struct Row {
    var moves: UnsafeMutablePointer<Move>?
    var count: Int
  }

  /// A measure of the time spent here, in the unit of `Diagrams.work`.
  private(set) var work: Int = 0
  private var rows: PagedList<Row>
  private var branches: PagedList<Branch>
  private var moveCount: Int = 0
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
  private let effects: Effects
  private let variants: Variants
  private let learner: SetLearner
  private let parts: CompiledParts
  private let messages: MessageNumbers

  init(
    _ diagrams: Diagrams, _ survey: MessageSurvey, _ effects: Effects, _ variants: Variants, _ learner: SetLearner,
    maxBytes: Int
  )
    throws(OutOfMemory)
  {
    let rows = try PagedList<Row>(maxBytes: maxBytes)
    guard let branches = try? PagedList<Branch>(maxBytes: maxBytes) else {
      rows.deallocate()
      throw OutOfMemory()
    }
    self.rows = rows
    self.branches = branches
    self.diagrams = diagrams
    self.survey = survey
    self.effects = effects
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
    for core in 0..<rows.count { free(rows[core].moves) }
    rows.deallocate()
    branches.deallocate()
    added.deallocate()
    isSplit.deallocate()
    chosenSets.deallocate()
    isUnscreenable.deallocate()
    newHeads.deallocate()
    isScreenedOut.deallocate()
    free(learnedMarks)
  }

  var byteCount: Int { 2 * rows.byteCount + branches.byteCount + moveCount * MemoryLayout<Move>.stride }
  var isNearlyFull: Bool { rows.isNearlyFull || branches.isNearlyFull }

  private func moves(of core: Int) -> UnsafeMutableBufferPointer<Move> {
    rows.grow(to: core &+ 1)
    return UnsafeMutableBufferPointer(start: rows[core].moves, count: rows[core].count)
  }

  // MARK: Taking steps

  /// Calls the body with the steps of the states that have this core and a list of a set. Calls must not be nested.
  ///
  /// - Parameters:
  ///   - set: The set may grow during the call. Later steps then also get the new lists.
  ///   - isWanted: Lets the caller skip unconditional steps cheaply.
  func forEachStep(
    from core: Int, _ set: @autoclosure () -> Diagram, where isWanted: (Move) -> Bool = { _ in true },
    _ body: (SetStep) -> Void
  ) {
    guard !set().isEmpty else { return }
    learnSteps(from: core, set())

    var current = -1
    var situation = Situation(core: core, message: nil, others: .empty)
    for move in moves(of: core) where isOffered(move) {
      guard move.target == Move.branch || isWanted(move) else { continue }
      guard !diagrams.isAborted else { return }
      if move.target != Move.branch && effects.keepsMessage(move.effect) && isCertain(move) && set() == survey.set {
        // Taking the message out of every list, and putting it back, would rebuild the diagram twice.
        take(move, nil, set(), isUnconditional: true, body)
        continue
      }

      if current != Int(move.message) {
        current = Int(move.message)
        let others = Situation(core: core, message: move.received, among: set()).others(diagrams)
        situation = Situation(core: core, message: move.received, others: others, isSurveyed: set() == survey.set)
      }
      if move.target == Move.branch {
        take(branches.base + Int(move.effect), Int(move.action), situation, body)
      } else {
        take(move, situation.message, situation.others(diagrams), isUnconditional: true, body)
      }
    }
  }

  /// Whether a move is a step that some list of the surveyed set can take.
  @inline(__always)
  private func isOffered(_ move: Move) -> Bool {
    move.target != Move.nothing && move.received.map(survey.isHead) ?? true
  }

  /// Whether every list of the surveyed set has the message of a move.
  @inline(__always)
  func isCertain(_ move: Move) -> Bool { move.received.map(survey.isCertain) ?? true }

  /// Whether a move that stays in its core leaves every list of the surveyed set as it is.
  @inline(__always)
  func changesNoList(_ move: Move) -> Bool {
    let effect = effects[move.effect, receiving: move.received]
    return effect.kept == move.received && effect.isLocal && effect.sent.allSatisfy { survey.isCertain(UInt16($0)) }
  }

  /// Whether one step leads from all states of a set to another core. Crashes do not count.
  func alwaysLeaves(_ core: Int, _ set: Diagram) -> Bool {
    learnSteps(from: core, set)
    return moves(of: core).contains {
      $0.target < Move.nothing && $0.target != core && isCertain($0) && !parts.actions[Int($0.action)].isCrash
    }
  }

  /// Calls the body with each step that has been learned for a core, in no particular set.
  @inline(__always)
  func forEachLearnedStep(from core: Int, _ body: (LearnedStep) -> Void) {
    let moves = moves(of: core)
    work &+= 1 &+ moves.count / 2
    for move in moves where move.target != Move.nothing {
      guard move.target == Move.branch else {
        body(LearnedStep(move))
        continue
      }
      guard branches[move.effect].property < 0 else { continue }
      variants.forEach(in: branches[move.effect].variants) { conditions, result in
        for index in stride(from: 1, to: result.count, by: 2) {
          let move = Move(target: result[index], effect: result[index + 1], message: move.message, action: move.action)
          body(LearnedStep(move, conditions: conditions))
        }
      }
    }
  }

  /// Calls the body once with each message that could be received in some state of a core, even if nothing receives it.
  func forEachLearnedMessage(in core: Int, _ body: (UInt16) -> Void) {
    var last = Move.noMessage
    for move in moves(of: core) where move.message != last && move.message != Move.noMessage {
      last = move.message
      body(last)
    }
  }

  /// Whether a learned step of a core can lead to another core.
  func mayLead(from core: Int, to target: Int) -> Bool {
    moves(of: core).contains { $0.target == target || $0.target == Move.branch }
  }

  /// The lists of the states in which a step is taken.
  func sources(_ others: Diagram, receiving message: UInt16?) -> Diagram {
    message.map { diagrams.prepending(diagrams.order[$0], to: others) } ?? others
  }

  @inline(__always)
  private func take(
    _ move: Move, _ message: UInt16?, _ others: Diagram, isUnconditional: Bool, _ body: (SetStep) -> Void
  ) {
    work &+= 1
    let action = Int(move.action)
    let effect = effects[move.effect, receiving: message]
    let failing = effects.overflowing(among: others, under: effect)
    var others = others
    if !failing.isEmpty {
      body(
        SetStep(
          action: action, message: message, others: failing, isUnconditional: false, result: .fails(.action(action)))
      )
      others = diagrams.subtracting(failing, from: others)
    }
    guard !others.isEmpty else { return }
    body(
      SetStep(
        action: action, message: message, others: others, isUnconditional: isUnconditional && failing.isEmpty,
        result: .leads(toCore: Int(move.target), effect), label: effects.label(of: move.effect)))
  }

  private func take(
    _ branch: UnsafeMutablePointer<Branch>, _ action: Int, _ situation: Situation, _ body: (SetStep) -> Void
  ) {
    let message = situation.message
    let others = situation.others(diagrams)
    let job = branch.pointee.job(of: action)
    let part = branch.pointee.property < 0 ? .action(action) : parts.stepProperties[Int(branch.pointee.property)].part
    variants.partition(situation, by: job, branch.pointer(to: \.variants)!) {
      lists, result in
      func report(_ result: SetStep.Result) {
        body(SetStep(action: action, message: message, others: lists, isUnconditional: false, result: result))
      }

      if result[0] == SetLearner.Status.isError.rawValue { return report(.fails(part)) }
      if case .property(let property) = part {
        if result[0] == SetLearner.Status.isFalse.rawValue { report(.violates(property: property)) }
        return
      }
      for index in stride(from: 1, to: result.count, by: 2) {
        let move = Move(target: result[index], effect: result[index + 1], message: 0, action: UInt16(action))
        take(move, message, lists, isUnconditional: lists == others, body)
      }
    }
  }

  // MARK: Learning

  /// Surveys a set, and learns the steps for those of its messages that are new in the core.
  private func learnSteps(from core: Int, _ set: Diagram) {
    survey.take(of: set)
    visit &+= 1
    for move in moves(of: core) { learnedMarks[Int(move.message)] = visit }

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
    guard added.count > 0 else { return }

    let count = rows[core].count
    let memory = realloc(rows[core].moves, (count + added.count) * MemoryLayout<Move>.stride)!
    let moves = memory.assumingMemoryBound(to: Move.self)
    (moves + count).initialize(from: added.base, count: added.count)
    rows[core] = Row(moves: moves, count: count + added.count)
    moveCount += added.count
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
      } else if action.isLoss, let known = knownLoss(index, in: core) {
        added.append(Move(target: known.target, effect: known.effect, message: head, action: known.action))
      } else if isSplit[index] || !learnAllInstances(of: index, situation) {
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
  private func knownLoss(_ action: Int, in core: Int) -> Move? {
    func isLoss(_ move: Move) -> Bool { move.action == action && move.target < Move.nothing }
    return isSplit[action] ? nil : moves(of: core).first(where: isLoss) ?? added.elements.first(where: isLoss)
  }

  /// Returns false if the result depends on other messages, or is a finding.
  private func learnAllInstances(of action: Int, _ situation: Situation) -> Bool {
    guard learner.learn(SealedRunner.Job(index: action), situation), !learner.hasConditions,
      learner.status == .holds
    else { return false }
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
    for instance in count.map({ 0..<$0 }) ?? -1..<0 {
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
          if learner.result.count == 1 { break }
          addLearnedMoves(of: action, receiving: situation.message)
        }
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
