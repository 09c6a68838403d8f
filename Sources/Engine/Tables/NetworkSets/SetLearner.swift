internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// The states in which some code is to be run.
struct Situation {
  let core: Int
  /// The received message, if any.
  let message: UInt16?
  private let lists: Diagram
  /// Whether the lists still have the received message. Most code runs without them, so it is taken only on demand.
  private let haveMessage: Bool
  /// Whether the states are among those of the `MessageSurvey`.
  let isSurveyed: Bool

  /// - Parameter others: The lists without the received message.
  init(core: Int, message: UInt16?, others: Diagram, isSurveyed: Bool = false) {
    self.isSurveyed = isSurveyed
    self.core = core
    self.message = message
    lists = others
    haveMessage = false
  }

  /// The states of a set in which a message can be received.
  init(core: Int, message: UInt16?, among set: Diagram, isSurveyed: Bool = false) {
    self.isSurveyed = isSurveyed
    self.core = core
    self.message = message
    lists = set
    haveMessage = true
  }

  /// The lists without the received message.
  func others(_ diagrams: Diagrams) -> Diagram {
    guard haveMessage, let message else { return lists }
    return diagrams.taking(diagrams.order[message], from: lists)
  }
}

/// Runs a `SealedRunner` for a set of lists, and converts its result to numbers.
///
/// The answers to all queries come from one list of the set, so the code only ever runs as it would in a real state.
final class SetLearner {
  enum Status: UInt32, CaseIterable {
    /// A predicate is true, or an action has its steps.
    case holds
    /// A predicate is false, or a step violates a property.
    case isFalse
    case isError
  }

  let queries: NetworkQueries
  /// Nil unless the state has observed sets.
  let views: SetViews?
  /// The result of the last `learn`: its status, and then the target and the effect of each step.
  let result: FlatList<UInt32> = FlatList()
  private(set) var runCount: Int = 0
  private(set) var offerCount: Int = 0
  /// The parts that have passed a network a predicate.
  private(set) var filteringParts: [SpecificationPart] = []
  private(set) var obstacle: NetworkSetStatistics.Obstacle?
  /// The part that was being evaluated when the search was stopped, if any.
  private(set) var unfinished: SpecificationPart?

  let system: TransitionSystem
  let sample: StepSample
  let parts: CompiledParts
  let coder: ContentCoder
  private let diagrams: Diagrams
  private let effects: Effects
  private let control: UnsafeMutablePointer<SearchControl>
  private let runner: SealedRunner
  private let scan: SuccessorScan
  private let batch: SuccessorBatch
  private let listWords: UnsafeMutablePointer<UInt64>
  private let picked: FlatList<UInt16> = FlatList()
  private let maxCandidates: Int
  /// For each action, whether its `each:` parameter has needed all candidates.
  private let listsWholly: FlatList<Bool> = FlatList()
  private var predicateRunCount: Int = 0
  private var loaded: Situation = Situation(core: -1, message: nil, others: .empty)

  init(
    _ system: TransitionSystem, _ parts: CompiledParts, _ coder: ContentCoder, _ diagrams: Diagrams,
    _ filters: MessageFilters, _ survey: MessageSurvey, _ effects: Effects,
    _ control: UnsafeMutablePointer<SearchControl>, maxCandidates: Int,
    labeller: StepLabeller?, in memory: ScratchMemory
  ) {
    self.system = system
    self.parts = parts
    self.coder = coder
    self.diagrams = diagrams
    self.effects = effects
    self.control = control
    self.maxCandidates = maxCandidates
    sample = StepSample(system)
    queries = NetworkQueries(coder.numbers, diagrams, filters, survey, control, in: memory)
    queries.refusesPredicates = system.codeFacts.map { $0.hasImpureMessagePredicate || !$0.isKnown } ?? false
    views = system.reductions.observedSets.isEmpty ? nil : SetViews(queries, coder, filters, in: memory)
    listsWholly.append(repeating: false, count: parts.actions.count)
    runner = SealedRunner(parts, coder, sample, queries, views: views, labeller: labeller, in: memory)
    scan = SuccessorScan(system)
    batch = SuccessorBatch(stateWords: coder.stateWords, in: memory)
    listWords = memory.zeros(coder.listWords)
  }

  deinit {
    result.deallocate()
    picked.deallocate()
    listsWholly.deallocate()
    scan.deallocate()
  }

  var status: Status { Status(rawValue: result[0]).unsafelyUnwrapped }
  var hasConditions: Bool { queries.conditions.count > 0 }
  private var isStopped: Bool { control.pointee.isStopped }

  /// How a network orders its messages in the core of the last `learn`.
  func order(of network: Int) -> MessageNumbers.Order { runner.order(of: network) }

  // MARK: Learning

  /// Returns false if the search cannot go on.
  func learn(_ job: SealedRunner.Job, _ situation: Situation) -> Bool {
    guard !diagrams.isAborted else { return false }
    load(situation)
    var outcome: SealedRunner.Outcome
    repeat {
      queries.beginRun()
      outcome = run(job)
    } while outcome == .failed && !runner.wasAbandoned && excludesFailedCandidate() || widensListing(of: job)

    if runner.wasAbandoned && !isStopped {
      giveUp(
        because: part(of: job),
        "passes \(views == nil ? "the network" : "a set") a predicate that takes too long for some message")
      return false
    }

    result.removeAll()
    switch outcome {
    case .done, .violation:
      forEachWord(of: outcome, job) { result.append($0) }
      return !queries.hasUsedPredicates || isFreeOfSideEffects(job)
    case .failed:
      result.append(Status.isError.rawValue)
      return confirmsError(job, situation)
    case .returnsMessage:
      giveUp(because: part(of: job), "puts the message that it receives back on a FIFO network")
      return false
    case .needsWholeState:
      let reason = queries.refusal?.rawValue ?? "uses a network as a whole"
      let part = parts.lastPart.pointee
      queries.beginRun()
      giveUp(because: part, reason, frames: runner.frames(of: job))
      return false
    }
  }

  /// Tries the guards of an action on some messages of observed sets, all in one run.
  ///
  /// - Returns: The messages that the action may choose, or nil if that run cannot tell.
  func screen(_ messages: FlatList<UInt16>, for action: Int, _ situation: Situation) -> FlatList<UInt16>? {
    guard let views, !diagrams.isAborted else { return nil }
    load(situation)
    queries.beginRun()
    views.screened.append(messages.base, count: messages.count)
    defer { views.screened.removeAll() }
    let outcome = run(SealedRunner.Job(index: action))
    return outcome == .done && !hasConditions && runner.steps.count == 0 ? views.passed : nil
  }

  /// Returns nil if the number depends on the messages in flight.
  func instanceCount(of action: Int, _ situation: Situation) -> Int? {
    load(situation)
    var count: Int?
    repeat {
      queries.beginRun()
      views?.listsPartially = !listsWholly[action]
      runCount &+= 1
      count = runner.instanceCount(of: action)
    } while widensListing(of: SealedRunner.Job(index: action))
    return hasConditions ? nil : count
  }

  private func load(_ situation: Situation) {
    if coder.messages.count > maxCandidates { queries.usesFewCandidates = true }
    queries.begin(situation)
    guard loaded.core != situation.core || loaded.message != situation.message else { return }
    runner.begin(core: situation.core, receiving: situation.message, isLoaded: loaded.core == situation.core)
    loaded = situation
  }

  private func run(_ job: SealedRunner.Job) -> SealedRunner.Outcome {
    runCount &+= 1
    views?.listsPartially = !job.isPredicate && !listsWholly[job.index]
    return runner.run(job)
  }

  /// Returns whether the run has to be repeated, with all candidates.
  private func widensListing(of job: SealedRunner.Job) -> Bool {
    guard views?.needsAllCandidates == true else { return false }
    listsWholly[job.index] = true
    return true
  }

  private func excludesFailedCandidate() -> Bool {
    if let views { return views.excludesFailedCandidate() }
    guard queries.excludesFailedCandidate() else { return false }
    // An evaluation error is slow, and most of them come from messages of other cores.
    queries.usesFewCandidates = true
    return true
  }

  @inline(__always)
  private func forEachWord(of outcome: SealedRunner.Outcome, _ job: SealedRunner.Job, _ body: (UInt32) -> Void) {
    let holds = job.isPredicate ? runner.value : outcome == .done
    body((holds ? Status.holds : .isFalse).rawValue)
    guard holds else { return }

    for (index, step) in runner.steps.elements.enumerated() {
      let sent = UnsafeBufferPointer(start: runner.sent.base + Int(step.firstSent), count: Int(step.sentCount))
      let keepsMessage = loaded.message != nil && !step.takesMessage
      diagrams.order.note(sending: sent, after: loaded.message)
      body(step.target)
      let label = index < runner.labels.count ? runner.labels[index] : .none
      body(effects.number(keepsMessage: keepsMessage, queries.changes[index], label, sent: sent))
    }
  }

  /// The search relies on this fact: calling a predicate on messages that are not in flight changes nothing.
  ///
  /// `PredicateProbe` notices a change to a variable on the stack. A change on the heap has to show in the result.
  private func isFreeOfSideEffects(_ job: SealedRunner.Job) -> Bool {
    predicateRunCount += 1
    if !filteringParts.contains(part(of: job)) { filteringParts.append(part(of: job)) }
    let isThorough = predicateRunCount <= 64 || predicateRunCount % 256 == 0
    let callCounts = 0..<(isThorough ? 1 + min(32, queries.mostCandidates) : 1)
    if callCounts.allSatisfy({ hasSameResult(job, callingPredicates: $0) }) { return true }
    giveUp(because: part(of: job), NetworkQueries.Refusal.sideEffect.rawValue)
    return false
  }

  private func hasSameResult(_ job: SealedRunner.Job, callingPredicates callCount: Int) -> Bool {
    queries.beginReplay(callingPredicates: callCount)
    let outcome = run(job)
    guard outcome == .done || outcome == .violation else { return false }

    var count = 0
    var isSame = true
    forEachWord(of: outcome, job) { word in
      isSame = isSame && count < result.count && result[count] == word
      count += 1
    }
    return isSame && count == result.count
  }

  /// Real code stops at the first message that decides a predicate, so it may never reach the one that has failed.
  private func confirmsError(_ job: SealedRunner.Job, _ situation: Situation) -> Bool {
    guard !coder.numbers.isExhausted else {
      giveUp(Self.tooManyValues)
      return false
    }

    let failedPart = parts.lastPart.pointee
    let state = state(situation, queries.witness)
    let isHarmless = unlessFailing { [parts, batch] in
      if job.isPredicate { return parts.holds(job.index, in: state) }
      let instances = situation.message == nil ? job.first..<job.limit : 0..<Int.max
      return parts.forEachSuccessor(of: state, action: job.index, instances, batch, checking: job.checks) {
        _, _ in true
      }
    }
    if isHarmless != nil { giveUp(because: failedPart, "fails on some combinations of messages") }
    return isHarmless == nil
  }

  // MARK: Giving up

  static var tooManyValues: NetworkSetStatistics.Obstacle {
    NetworkSetStatistics.Obstacle(reason: "the model has too many different messages or cores")
  }

  func part(of job: SealedRunner.Job) -> SpecificationPart {
    job.isPredicate ? parts.predicates[job.index].part : .action(job.index)
  }

  func giveUp(because part: SpecificationPart, _ predicate: String, frames: [UInt64] = []) {
    giveUp(obstacle(in: part, predicate, frames: frames))
  }

  func obstacle(in part: SpecificationPart, _ predicate: String, frames: [UInt64] = []) -> NetworkSetStatistics.Obstacle
  {
    var obstacle = NetworkSetStatistics.Obstacle(reason: "\(part.name(in: system)) \(predicate)")
    obstacle.frames = frames
    switch part {
    case .action(let action): obstacle.line = system.actions[action].location.line
    case .property(let property): obstacle.line = system.properties[property].location.line
    case .constraint, .mayStop: break
    }
    return obstacle
  }

  func giveUp(_ obstacle: NetworkSetStatistics.Obstacle) {
    if runner.wasAbandoned && isStopped {
      unfinished = parts.lastPart.pointee
    } else if !diagrams.isAborted {
      self.obstacle = obstacle
    }
    diagrams.abort()
  }

  // MARK: Real states

  /// Any one of the real states of a situation.
  func state(_ situation: Situation) -> [UInt64] {
    diagrams.pickAny(of: situation.others(diagrams), seed: runCount.word, into: picked)
    return state(situation, picked)
  }

  private func state(_ situation: Situation, _ others: FlatList<UInt16>) -> [UInt64] {
    var list = MessageList.Builder(at: listWords)
    if let received = situation.message { list.send(received, coder.messages.facts) }
    for message in others.elements { list.send(message, coder.messages.facts) }
    var state = [UInt64](repeating: 0, count: coder.stateWords)
    coder.write(ContentCoder.Content(core: situation.core, list: list.finish()), to: &state)
    return state
  }

  /// The core of a real state, and the set that has only its list. Nil if they have no numbers.
  func content(of state: [UInt64]) -> (core: Int, set: Diagram)? {
    coder.content(of: state, listAt: listWords).map { ($0.core, diagrams.only($0.list.messages)) }
  }

  /// Offers the steps that were just learned to the sample.
  ///
  /// Which of them it takes depends on a hash of their serial number. A hash of the state would favour the steps that
  /// many lists allow.
  func offerSteps(of action: Int, _ situation: Situation) {
    let rank = hash(runCount.word)
    let threshold = sample.threshold(of: StepSample.reservoir(ofAction: action))
    guard runner.steps.elements.contains(where: { rank < max(threshold, sample.threshold(of: Int($0.reservoir))) })
    else { return }

    let state = hasConditions ? state(situation, queries.witness) : state(situation)
    ignoringTraps { [scan, sample] in
      scan.forEachSuccessor(of: state, action: action) { choice, _ in
        sample.offer(choice, in: state, hash: rank)
        return true
      }
    }
    _ = sample.endLevel()
    offerCount += 1
  }
}
