internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// A step as the cache remembers it: what it does to the core, and to the messages in flight.
struct RememberedStep {
  var target: UInt32
  var action: UInt16
  /// The reservoir of the instance in the `StepSample`.
  var reservoir: UInt16
  var takesMessage: Bool
  /// The messages that the step sends are at this position in a list that is kept beside the steps.
  var firstSent: UInt32
  var sentCount: UInt32
}

/// A call of a network's `count` or `contains`, with its result for the messages other than the received one.
struct NetworkAnswer {
  var isCount: Bool
  /// The network that is counted, or the message that is looked for.
  var subject: UInt16
  var value: UInt16 = 0

  /// The result of the same call in another state.
  @inline(__always)
  func value(in list: MessageList, received: UInt16?, _ facts: UnsafePointer<MessageNumbers.Facts>) -> UInt16 {
    var matches: UInt16 = 0
    if isCount {
      for message in list.messages where facts[Int(message)].network == subject { matches &+= 1 }
      if let received, facts[Int(received)].network == subject { matches &-= 1 }
      return matches
    }
    for message in list.messages where message == subject { matches &+= 1 }
    return matches > (received == subject ? 1 : 0) ? 1 : 0
  }
}

/// Runs a part of the specification on a core and at most one message. Each thread has its own runner.
///
/// The networks are sealed, so the code can learn about the other messages only through `count` and `contains`, whose
/// results the runner records. Any other access ends the evaluation. The result of a finished evaluation is therefore
/// valid in every state with the same core, the same received message and the same recorded results.
///
/// For network sets, `NetworkQueries` gives and records the answers instead, and also allows predicates over messages.
/// If the state has observed sets in the place of networks, `SetViews` stand for them.
final class SealedRunner {
  /// Some instances of an action, or a predicate.
  struct Job {
    /// An index into `CompiledParts.actions`, or into `CompiledParts.predicates`.
    var index: Int
    var isPredicate: Bool = false
    /// The ordinals of the action's instances to run.
    var first: Int = 0
    var limit: Int = .max
    var checks: CompiledParts.StepChecks = .all
  }

  enum Outcome {
    case done
    /// A step violates a property.
    case violation
    /// The result depends on the other messages in some other way.
    case needsWholeState
    /// The step has received a message of a FIFO network, and has put it back.
    case returnsMessage
    /// The specification has an evaluation error, or a value could not get a number.
    case failed
  }

  /// The results of the last `run`.
  let steps: FlatList<RememberedStep> = FlatList()
  let sent: FlatList<UInt16> = FlatList()
  let answers: FlatList<NetworkAnswer> = FlatList()
  /// The label of each step, if the runner has a `StepLabeller`.
  let labels: FlatList<StepLabel> = FlatList()
  private(set) var value: Bool = false
  /// Whether the last `run` did not end, and was abandoned by the watchdog.
  private(set) var wasAbandoned: Bool = false

  private let parts: CompiledParts
  private let coder: ContentCoder
  private let sample: StepSample
  private let queries: NetworkQueries?
  private let views: SetViews?
  private let labeller: StepLabeller?
  private let reservoirs: ReservoirMemo = ReservoirMemo()
  private let source: UnsafeMutablePointer<UInt64>
  private let record: UnsafeMutablePointer<UInt64>
  private let batch: SuccessorBatch
  private var list: MessageList?
  private var received: UInt16?
  private var job: Job = Job(index: 0)
  private var outcome: Outcome = .done

  init(
    _ parts: CompiledParts, _ coder: ContentCoder, _ sample: StepSample, _ queries: NetworkQueries? = nil,
    views: SetViews? = nil, labeller: StepLabeller? = nil, in memory: ScratchMemory
  ) {
    self.views = views
    self.queries = queries
    self.labeller = labeller
    self.parts = parts
    self.coder = coder
    self.sample = sample
    source = memory.zeros(coder.stateWords)
    record = memory.allocate(coder.messages.recordWords)
    batch = SuccessorBatch(stateWords: coder.stateWords, in: memory)
  }

  deinit {
    steps.deallocate()
    sent.deallocate()
    answers.deallocate()
    labels.deallocate()
    reservoirs.deallocate()
  }

  /// Prepares to run code in a state. The state's list must stay in place until the last `run`.
  func begin(_ content: ContentCoder.Content, receiving message: UInt16?) {
    list = content.list
    begin(core: content.core, receiving: message)
  }

  /// Prepares to run code whose `NetworkQueries` know the other messages.
  ///
  /// - Parameter isLoaded: Whether the last call had the same core.
  func begin(core: Int, receiving message: UInt16?, isLoaded: Bool = false) {
    received = message
    if isLoaded && views != nil { return }
    coder.write(core: core, to: source)
    if let views { return views.seal(source) }
    if let message { coder.append(message, to: source) }

    let bytes = UnsafeMutableRawPointer(source).assumingMemoryBound(to: UInt8.self)
    for (number, network) in coder.messages.networks.enumerated() {
      bytes[network.transport] |= Layout.NetworkSite.seal(number: number)
    }
  }

  func run(_ job: Job) -> Outcome {
    self.job = job
    steps.removeAll()
    sent.removeAll()
    labels.removeAll()
    return guarded { Unmanaged<SealedRunner>.fromOpaque($0!)._withUnsafeGuaranteedRef { $0.runJob() } }
  }

  /// Runs a job that needs the whole state again, and returns the code addresses at which it ends.
  func frames(of job: Job) -> [UInt64] {
    self.job = job
    var frames: [UInt64] = []
    answering {
      do throws(EvaluationError) { try catchingTraps { [self] in runJob() } } catch { frames = error.frames }
    }
    _ = ce_take_network_reflection()
    return frames
  }

  /// How a network orders its messages in the core of the last `begin`.
  func order(of network: Int) -> MessageNumbers.Order {
    let offset = coder.messages.networks[network].transport
    return MessageNumbers.Order(transport: UnsafeRawPointer(source).load(fromByteOffset: offset, as: UInt8.self))
  }

  /// Returns nil if the number of instances depends on the messages in flight.
  func instanceCount(of action: Int) -> Int? {
    job = Job(index: action)
    let outcome = guarded { context in
      Unmanaged<SealedRunner>.fromOpaque(context!)._withUnsafeGuaranteedRef { runner in
        runner.job.limit = runner.parts.instanceCount(of: runner.job.index, in: runner.source)
      }
    }
    return outcome == .done && answers.count == 0 ? job.limit : nil
  }

  /// This calls `ce_guard` itself, because `catchingTraps` allocates memory.
  private func guarded(_ body: @convention(c) (UnsafeMutableRawPointer?) -> Void) -> Outcome {
    answers.removeAll()
    outcome = .done

    var fault = ce_fault()
    answering { ce_guard(body, Unmanaged.passUnretained(self).toOpaque(), &fault, false) }
    wasAbandoned = fault.kind == CE_ENDLESS

    let hasReflected = ce_take_network_reflection()
    if fault.kind == CE_OK { return hasReflected && outcome != .failed ? .needsWholeState : outcome }
    return fault.kind == CE_SIGNAL && fault.signal == Signal.Kind.networkRead.rawValue ? .needsWholeState : .failed
  }

  @inline(__always)
  private func answering(_ body: () -> Void) {
    if let views { return views.answering(body) }
    ce_answer_network_queries(Unmanaged.passUnretained(self).toOpaque()) { context, transport, message, shown in
      Unmanaged<SealedRunner>.fromOpaque(context!)._withUnsafeGuaranteedRef { $0.answer(transport, message, shown) }
    }
    if let queries {
      queries.probe.stackTop = ce_stack_position()
      ce_answer_network_filters(Unmanaged.passUnretained(queries).toOpaque()) { context, call, transport, value in
        Unmanaged<NetworkQueries>.fromOpaque(context!)._withUnsafeGuaranteedRef { $0.filter(call, transport, value) }
      }
    }
    body()
    queries?.endRun()
    ce_answer_network_queries(nil, nil)
    ce_answer_network_filters(nil, nil)
  }

  private func network(sealedAs transport: UInt8) -> Int {
    queries?.network(sealedAs: transport) ?? Layout.NetworkSite.number(sealedAs: transport)
  }

  /// - Parameter message: The argument of `contains`, or nil for `count`.
  private func answer(_ transport: UInt8, _ message: UnsafeRawPointer?, _ shown: Int) -> Int {
    let network = network(sealedAs: transport)
    var answer = NetworkAnswer(isCount: message == nil, subject: UInt16(network))
    if let message {
      coder.messages.writeRecord(of: message, in: network, transport: transport, to: record)
      guard let number = coder.numbers.message(of: record) else { raiseSignal(.networkRead) }
      if let queries { return queries.contains(number, transport) }
      answer.subject = number
    } else if let queries {
      return queries.count(transport, shown: shown)
    } else if MessageNumbers.Order(transport: transport) == .growing {
      // A message that was just sent would be counted twice if it is also among the others.
      raiseSignal(.networkRead)
    }

    answer.value = answer.value(in: list.unsafelyUnwrapped, received: received, coder.messages.facts)
    if !answers.elements.contains(where: { $0.isCount == answer.isCount && $0.subject == answer.subject }) {
      answers.append(answer)
    }
    return Int(answer.value)
  }

  private func runJob() {
    if job.isPredicate { return value = parts.holds(job.index, in: source) }
    let instances = job.first..<job.limit
    let isComplete = parts.forEachSuccessor(of: source, action: job.index, instances, batch, checking: job.checks) {
      successor, ordinal in
      outcome = addStep(to: successor, ordinal: ordinal)
      return outcome == .done
    }
    if !isComplete && outcome == .done { outcome = .violation }
  }

  private func addStep(to successor: UnsafeMutablePointer<UInt64>, ordinal: Int) -> Outcome {
    let firstSent = sent.count
    var takesMessage = false
    if let views {
      takesMessage = views.noteChanges(in: successor, addingSentTo: sent)
    } else if case let outcome = noteMessages(in: successor, ordinal: ordinal, &takesMessage), outcome != .done {
      return outcome
    }
    guard let target = coder.numbers.core(of: successor) else { return .failed }

    if let labeller, job.checks.includesStep {
      labels.append(
        labeller.label(of: Path.Choice(action: job.index, ordinal: ordinal), received, source, successor, parts))
    }
    steps.append(
      RememberedStep(
        target: UInt32(target), action: UInt16(job.index), reservoir: reservoir(ofInstance: ordinal),
        takesMessage: takesMessage, firstSent: UInt32(firstSent), sentCount: UInt32(sent.count - firstSent)))
    return .done
  }

  private func reservoir(ofInstance ordinal: Int) -> UInt16 {
    func find() -> UInt16 { UInt16(sample.reservoir(ofAction: job.index, ordinal: ordinal, in: source)) }
    // The step cache's sample must not depend on which thread has met an instance first.
    let isFixed = parts.actions[job.index].hasFixedArguments || received != nil && queries != nil
    guard isFixed && sample.tellsInstancesApart[job.index] else { return find() }
    return reservoirs.reservoir(ofAction: job.index, ordinal: ordinal, receiving: received, find)
  }

  /// Adds the messages that a successor's sealed networks show to `sent`.
  private func noteMessages(in successor: UnsafeMutablePointer<UInt64>, ordinal: Int, _ takesMessage: inout Bool)
    -> Outcome
  {
    // A network without its seal has been replaced as a whole.
    let bytes = UnsafeMutableRawPointer(successor).assumingMemoryBound(to: UInt8.self)
    for (number, site) in coder.messages.networks.enumerated() where network(sealedAs: bytes[site.transport]) != number
    {
      return .needsWholeState
    }
    // If `removeAll` has hidden the received message, any copy in the successor was sent afterwards.
    let removal = queries?.noteChanges(in: bytes)
    let isRemoved = received.map { removal?.contains($0) ?? false } ?? false

    // On a FIFO network, a message that stays in flight differs from one that is received and sent again.
    var mayStay = received != nil && !isRemoved
    if mayStay, let received, coder.messages.facts[Int(received)].order == .fifo {
      mayStay = !parts.takesMessage(action: job.index, ordinal: ordinal, in: source)
    }

    takesMessage = received != nil
    var isBack = false
    let hasNumbers = coder.forEachMessage(in: successor) { message in
      if !mayStay && message == received { isBack = true }
      if mayStay && takesMessage && message == received { takesMessage = false } else { sent.append(message) }
    }
    // The step has either sent the message again, or restored a copy of the network that has it at the head of its link.
    if isBack && !isRemoved { return .returnsMessage }
    return hasNumbers ? .done : .failed
  }
}
