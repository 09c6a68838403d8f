import DistCheckKernel
import DistCheckRuntime

/// Runs the specification on a *core* (a state with empty networks) plus at most one message. Each thread has its own
/// runner.
///
/// Call its methods inside `guarded`. They raise the signal `networkRead` if other messages could change a result.
struct StepRunner {
  struct Step {
    var action: Int
    var ordinal: Int
    var changesCore: Bool
    /// The index of the step's first message in the list of sent messages.
    var firstSent: Int
    var sentCount: Int
    /// Whether the step calls `removeAll`.
    var removes: Bool
    /// The record of the received message.
    var message: UnsafePointer<UInt64>?

    var sent: Range<Int> { firstSent..<firstSent &+ sentCount }
    var isIdle: Bool { !changesCore && sentCount == 0 }
    /// Whether the step leads to another state. Otherwise it can only add messages to this one.
    var advances: Bool { changesCore || removes && sentCount > 0 }
  }

  struct Action {
    var index: Int
    var expand: Closure
    var instanceCount: Closure
  }

  /// Identifies the code that is being evaluated, so that an evaluation error can be attributed to it.
  struct Position {
    var part: SpecificationPart = .constraint
    /// Whether the evaluation is being repeated with other messages in flight.
    var isHypothetical: Bool = false
  }

  private static var batchSize: Int { 8 }

  let networks: Networks
  let others: OtherMessages
  private unowned(unsafe) let removals: Removals
  /// The number of words before the counters of the fault budget.
  let ownWords: Int
  let position: UnsafeMutablePointer<Position>
  /// The core from which steps are taken. The caller fills it in, and then calls `begin()`.
  let core: UnsafeMutablePointer<UInt64>
  let steps: FlatList<Step> = FlatList()
  /// The states that are passed to the specification's code. Their networks are sealed, so that reads are detected.
  let source: UnsafeMutablePointer<UInt64>
  let successors: UnsafeMutablePointer<UInt64>
  let constraint: Closure

  private let targets: FlatList<UInt64> = FlatList()
  private let records: FlatList<UInt64> = FlatList()
  private let spontaneousActions: UnsafeMutableBufferPointer<Action>
  private let receivingActions: UnsafeMutableBufferPointer<UnsafeMutableBufferPointer<Action>>
  private let buffer: UnsafeMutablePointer<SuccessorBuffer>
  private let ordinals: UnsafeMutablePointer<UInt32>
  private let unusedBytes: Blanks

  /// The runner does not retain the system's closures, so the system must outlive it.
  @_optimize(none)
  init(_ system: TransitionSystem, _ networks: Networks, in memory: ScratchMemory) {
    var actions: [Int?: [Action]] = [:]
    // Skip the actions that lose messages. Losing a message has the same effect as never receiving it.
    for (index, action) in system.actions.enumerated() where action.lossOffset == nil {
      actions[system.network(of: action), default: []].append(
        Action(index: index, expand: Closure(of: action.expand), instanceCount: Closure(ofCount: action.instanceCount)))
    }

    self.networks = networks
    spontaneousActions = memory.copy(of: actions[nil] ?? [])
    receivingActions = UnsafeMutableBufferPointer(
      start: memory.allocate(networks.sites.count), count: networks.sites.count)
    for network in networks.sites.indices { receivingActions[network] = memory.copy(of: actions[network] ?? []) }
    buffer = memory.allocate(1)
    others = OtherMessages(networks, LargeCounts(networks, actionCount: system.actions.count, in: memory))
    let refusesPredicates = system.codeFacts?.hasImpureMessagePredicate ?? false
    removals = Unmanaged.passRetained(Removals(networks, refusesPredicates: refusesPredicates)).takeUnretainedValue()
    ownWords = (system.ownLayout ?? system.layout).words
    position = memory.copy(of: [Position()]).baseAddress!
    core = memory.zeros(networks.stateWords)
    source = memory.zeros(networks.stateWords)
    successors = memory.zeros(Self.batchSize * networks.stateWords)
    ordinals = memory.zeros(Self.batchSize)
    constraint = Closure(of: system.isWithinConstraint)
    unusedBytes = Blanks(system.layout)
  }

  func deallocate() {
    others.deallocate()
    removals.deallocate()
    Unmanaged.passUnretained(removals).release()
    steps.deallocate()
    targets.deallocate()
    records.deallocate()
  }

  /// Runs the body, and returns the evaluation error that ended it, if any.
  ///
  /// - Parameter isTrial: Whether errors are expected, and will not be reported.
  @inline(never)
  func guarded(isTrial: Bool, _ body: @escaping () -> Void) -> EvaluationError? {
    var failure: EvaluationError?
    others.answering {
      removals.answering {
        do throws(EvaluationError) {
          if isTrial { try catchingTraps(wantsFrames: false, body) } else { try catchingEvaluationErrors(body) }
        } catch { failure = error }
      }
    }
    return failure
  }

  // MARK: Steps

  /// The state after a step, without its messages.
  func target(of step: Int) -> UnsafeMutablePointer<UInt64> {
    steps[step].changesCore ? targets.base + step &* networks.stateWords : core
  }

  func record(_ index: Int) -> UnsafePointer<UInt64> {
    // For a step that sends nothing, the index can be one past the last record.
    assert(index >= 0 && index * networks.recordWords <= records.count)
    return UnsafePointer(records.base + index &* networks.recordWords)
  }

  func removeSteps(from first: Int = 0) {
    steps.truncate(to: first)
    targets.truncate(to: first &* networks.stateWords)
    records.truncate(to: recordCount &* networks.recordWords)
  }

  private var recordCount: Int { steps.count == 0 ? 0 : steps[steps.count &- 1].sent.upperBound }

  func begin() {
    networks.seal(core, into: source)
    removeSteps()
  }

  @inline(never)
  func addSpontaneousSteps() {
    others.reset(limit: .max)
    for action in spontaneousActions {
      position.pointee = Position(part: .action(action.index))
      addSteps(of: action, 0..<Int.max, receiving: nil)
      if others.queries.count > 0 { checkQueries(of: action, receiving: nil) }
    }
  }

  /// The search spends most of its time here.
  @inline(never)
  func addSteps(receiving message: UnsafePointer<UInt64>) {
    networks.insert(message, into: source)
    others.reset(limit: .max)
    resetBuffer()

    for action in receivingActions[Int(truncatingIfNeeded: message[0])] {
      position.pointee = Position(part: .action(action.index))
      // Run only the first instance. The second differs only in leaving the message in flight, which this search does
      // anyway.
      _ = expand(action, from: 0, to: 1)
      if buffer.pointee.room < Self.batchSize { takeSuccessors(of: action.index, receiving: message) }
      if _slowPath(others.queries.count > 0) { checkQueries(of: action, receiving: message) }
    }
    networks.remove(message, from: source)
  }

  @inline(never)
  func addSteps(of action: Action, _ instances: Range<Int>, receiving message: UnsafePointer<UInt64>?) {
    resetBuffer()
    var next = instances.lowerBound
    repeat {
      next = expand(action, from: next, to: instances.upperBound)
      if buffer.pointee.room < Self.batchSize { takeSuccessors(of: action.index, receiving: message) }
    } while next >= 0
  }

  @inline(__always)
  private func expand(_ action: Action, from first: Int, to limit: Int) -> Int {
    let next = evaluating {
      action.expand.call(UnsafeRawPointer(source).word, UnsafeRawPointer(buffer).word, first.word, limit.word)
    }
    return Int(truncatingIfNeeded: next)
  }

  private func resetBuffer() {
    buffer.initialize(
      to: SuccessorBuffer(next: successors, room: Self.batchSize, stride: 8 &* networks.stateWords, ordinals: ordinals))
  }

  @inline(never)
  private func takeSuccessors(of action: Int, receiving message: UnsafePointer<UInt64>?) {
    for k in 0..<Self.batchSize &- buffer.pointee.room {
      let state = successors + k &* networks.stateWords
      let firstSent = recordCount
      let removes = hasRemoved(in: state)
      // If the received message is removed, a copy of it in the successor is a new one.
      let sentCount = addRecords(in: state, except: removes ? nil : message)
      steps.append(
        Step(
          action: action, ordinal: Int(ordinals[k]), changesCore: addTarget(state), firstSent: firstSent,
          sentCount: sentCount, removes: removes, message: message))
    }
    resetBuffer()
  }

  /// Whether `removeAll` has changed the seal of a network in a successor.
  @inline(__always)
  private func hasRemoved(in state: UnsafePointer<UInt64>) -> Bool {
    var hasRemoved = false
    for network in networks.sites.indices where networks.seal(of: network, in: state) != network {
      // Otherwise the network has been replaced as a whole.
      if removals.network(ofSeal: networks.seal(of: network, in: state)) != network { raiseSignal(.networkRead) }
      hasRemoved = true
    }
    return hasRemoved
  }

  /// Takes the messages that a step drops with `removeAll` out of a set.
  @inline(never)
  func applyRemoval(of index: Int, to set: MessageSet, _ table: MessageTable) {
    let step = steps[index]
    let end = steps.count
    let actions = step.message.map { receivingActions[Int($0[0])] } ?? spontaneousActions
    position.pointee = Position(part: .action(step.action))
    others.reset(limit: .max)

    if let message = step.message { networks.insert(message, into: source) }
    removals.applyingPredicates(to: set, table) {
      for action in actions where action.index == step.action {
        addSteps(of: action, step.ordinal..<step.ordinal + 1, receiving: step.message)
      }
      // The step must be the same as when its predicates were not called.
      guard steps.count == end + 1, includes(index, end), includes(end, index) else { raiseSignal(.networkRead) }
      return UnsafeRawPointer(successors)
    }
    if let message = step.message { networks.remove(message, from: source) }
    removeSteps(from: end)
  }

  /// Appends the records of the messages in a successor, and returns their number.
  private func addRecords(in state: UnsafePointer<UInt64>, except received: UnsafePointer<UInt64>?) -> Int {
    var count = 0
    for network in networks.sites.indices {
      for index in 0..<networks.count(of: network, in: state) {
        let record = records.extend(by: networks.recordWords)
        networks.writeRecord(of: networks.address(ofMessage: index, of: network, in: state), in: network, to: record)
        if let received, equal(received, record, width: networks.recordWords) {
          records.truncate(to: records.count &- networks.recordWords)
        } else {
          count &+= 1
        }
      }
    }
    return count
  }

  /// Appends the core of a successor, and returns whether it has changed. An unchanged core is not written.
  private func addTarget(_ state: UnsafeMutablePointer<UInt64>) -> Bool {
    let target = targets.extend(by: networks.stateWords)
    var difference: UInt64 = 0
    for word in 0..<networks.stateWords { difference |= state[word] & networks.coreBits[word] ^ core[word] }
    if difference == 0 { return false }

    // The difference may be only in the unused payload bytes of an enum.
    unusedBytes.clear(state)
    for word in 0..<networks.stateWords { target[word] = state[word] & networks.coreBits[word] }
    return !equal(target, core, width: networks.stateWords)
  }

  // MARK: Predicates

  func look(at target: UnsafePointer<UInt64>) {
    networks.seal(target, into: successors)
  }

  func holds(_ property: PropertyCheck) -> Bool {
    position.pointee = Position(part: .property(property.index))
    others.reset(limit: 0)
    return evaluate(property.predicate, isStep: property.kind == .step)
  }

  func evaluate(_ predicate: Closure, isStep: Bool = false) -> Bool {
    let after = UnsafeRawPointer(successors).word
    return evaluating { predicate.call(isStep ? UnsafeRawPointer(source).word : after, after) } & 1 == 1
  }
}

struct PropertyCheck {
  var index: Int
  var kind: CheckResult.Property.Kind
  var predicate: Closure
  var isActive: Bool = true
}
