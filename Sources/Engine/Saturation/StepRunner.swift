import DistCheckKernel
import DistCheckRuntime

/// Runs the specification on a core with at most one message in flight. Each thread has its own runner.
///
/// Call its methods inside `guarded`. They fail with `NetworkSite.brokenSeal` if other messages could change a result.
struct StepRunner {
  struct Step {
    var action: Int
    var ordinal: Int
    var changesCore: Bool
    /// The index of the first record that the step sends.
    var firstSent: Int
    var sentCount: Int

    var sent: Range<Int> { firstSent..<firstSent &+ sentCount }
    var isIdle: Bool { !changesCore && sentCount == 0 }
  }

  struct Action {
    var index: Int
    var expand: Closure
    var instanceCount: Closure
    /// The network from which the action takes a message, or -1 if it takes none.
    var network: Int
  }

  /// The evaluation that is running, which is what an evaluation error is blamed on.
  struct Position {
    var part: SpecificationPart = .constraint
    /// Whether the evaluation is being repeated with other messages in flight.
    var isHypothetical: Bool = false
  }

  private static var batchSize: Int { 8 }

  let networks: Networks
  let others: OtherMessages
  /// The number of words before the counters of the fault budget.
  let ownWords: Int
  let position: UnsafeMutablePointer<Position>
  /// The core from which steps are taken. The caller fills it in.
  let core: UnsafeMutablePointer<UInt64>
  let steps: FlatList<Step> = FlatList()
  /// The sealed states that the specification sees.
  let source: UnsafeMutablePointer<UInt64>
  let successors: UnsafeMutablePointer<UInt64>
  let constraint: Closure

  private let targets: FlatList<UInt64> = FlatList()
  private let records: FlatList<UInt64> = FlatList()
  private let actions: UnsafeMutableBufferPointer<Action>
  private let ordinals: UnsafeMutablePointer<UInt32>
  private let blanks: Blanks

  /// The system has to outlive the runner, which does not retain its closures.
  @_optimize(none)
  init(_ system: TransitionSystem, _ networks: Networks, in memory: ScratchMemory) {
    var actions: [Action] = []
    // Losing a message does nothing that not receiving it could not do.
    for (index, action) in system.actions.enumerated() where action.lossOffset == nil {
      actions.append(
        Action(
          index: index, expand: Closure(of: action.expand), instanceCount: Closure(ofCount: action.instanceCount),
          network: system.network(of: action) ?? -1))
    }

    self.networks = networks
    self.actions = memory.copy(of: actions)
    others = OtherMessages(networks)
    ownWords = (system.ownLayout ?? system.layout).words
    position = memory.copy(of: [Position()]).baseAddress!
    core = memory.zeros(networks.stateWords)
    source = memory.zeros(networks.stateWords)
    successors = memory.zeros(Self.batchSize * networks.stateWords)
    ordinals = memory.zeros(Self.batchSize)
    constraint = Closure(of: system.isWithinConstraint)
    blanks = Blanks(system.layout)
  }

  func deallocate() {
    others.deallocate()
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
      do throws(EvaluationError) {
        if isTrial { try catchingTraps(wantsFrames: false, body) } else { try catchingEvaluationErrors(body) }
      } catch { failure = error }
    }
    return failure
  }

  // MARK: Steps

  /// The core after a step.
  func target(of step: Int) -> UnsafeMutablePointer<UInt64> { targets.base + step &* networks.stateWords }
  func record(_ index: Int) -> UnsafePointer<UInt64> { UnsafePointer(records.base + index &* networks.recordWords) }

  func removeSteps(from first: Int = 0) {
    steps.truncate(to: first)
    targets.truncate(to: first &* networks.stateWords)
    records.truncate(to: recordCount &* networks.recordWords)
  }

  private var recordCount: Int { steps.count == 0 ? 0 : steps[steps.count &- 1].sent.upperBound }

  /// Appends the steps that receive a message or, if the message is nil, the steps that need none.
  @inline(never)
  func addSteps(receiving message: UnsafePointer<UInt64>?) {
    networks.seal(core, into: source)
    var network = -1
    if let message {
      networks.insert(message, into: source)
      network = Int(message[0])
    }

    others.reset(limit: .max)
    for action in actions where action.network == network {
      position.pointee = Position(part: .action(action.index))
      // The second receipt of a message only leaves it in flight, where it stays anyway.
      addSteps(of: action, 0..<(message == nil ? .max : 1), receiving: message)
      if others.queries.count > 0 { checkQueries(of: action, receiving: message) }
    }
  }

  @inline(never)
  func addSteps(of action: Action, _ instances: Range<Int>, receiving message: UnsafePointer<UInt64>?) {
    var next = instances.lowerBound
    repeat {
      var buffer = SuccessorBuffer(
        next: successors, room: Self.batchSize, stride: 8 &* networks.stateWords, ordinals: ordinals)
      let result = withUnsafeMutablePointer(to: &buffer) { buffer in
        evaluating {
          action.expand.call(
            UnsafeRawPointer(source).word, UnsafeRawPointer(buffer).word, next.word, instances.upperBound.word)
        }
      }
      next = Int(truncatingIfNeeded: result)

      for k in 0..<Self.batchSize &- buffer.room {
        addStep(to: successors + k &* networks.stateWords, action.index, Int(ordinals[k]), receiving: message)
      }
    } while next >= 0
  }

  private func addStep(
    to state: UnsafeMutablePointer<UInt64>, _ action: Int, _ ordinal: Int, receiving message: UnsafePointer<UInt64>?
  ) {
    var step = Step(action: action, ordinal: ordinal, changesCore: false, firstSent: recordCount, sentCount: 0)
    for network in networks.sites.indices {
      if !networks.isSealed(network, in: state) { specificationFailure(Layout.NetworkSite.brokenSeal) }

      for index in 0..<networks.count(of: network, in: state) {
        let record = records.extend(by: networks.recordWords)
        networks.writeRecord(of: networks.address(ofMessage: index, of: network, in: state), in: network, to: record)
        if let message, equal(message, record, width: networks.recordWords) {
          records.truncate(to: records.count &- networks.recordWords)
        } else {
          step.sentCount &+= 1
        }
      }
    }

    blanks.clear(state)
    let target = targets.extend(by: networks.stateWords)
    var difference: UInt64 = 0
    for word in 0..<networks.stateWords {
      let value = state[word] & networks.coreBits[word]
      difference |= value ^ core[word]
      target[word] = value
    }
    step.changesCore = difference != 0
    steps.append(step)
  }

  // MARK: Predicates

  /// Prepares to evaluate predicates on the step from `core` to a target.
  func look(at target: UnsafePointer<UInt64>) {
    networks.seal(core, into: source)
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

/// An invariant, a goal or a step property that the search evaluates.
struct PropertyCheck {
  var index: Int
  var kind: CheckResult.Property.Kind
  var predicate: Closure
  var isActive: Bool = true
}
