import DistCheckKernel
import DistCheckRuntime

/// Extends each step of a search by the private steps that follow it.
///
/// A step is *private* if its closures use nothing but the thread's own locals, and it changes nothing that is visible
/// from outside. Such a step can be moved before the steps of all other threads (Lipton, "Reduction: a method of proving
/// properties of parallel programs", 1975). Privacy is tested each time, and a step that fails the test stays an ordinary
/// step. So every state of the search is reachable in the specification.
final class StepMerger {
  /// The action of the step that is extended.
  struct Origin {
    let role: Int?
    /// The index of the service whose messages the action serves, loses or sends as replies.
    let service: Int?
    /// Whether the action's steps can be skipped, because the state before each step covers the state after it.
    let isNeedless: Bool
  }

  /// The outcomes of the attempts to merge an action. Worker threads set these flags, but never clear them.
  struct Record {
    var wasTried: Bool = false
    var wasPrivate: Bool = false
    var wasMerged: Bool = false
    var hasDrained: Bool = false
    var hasTrapped: Bool = false
    var isExcluded: Bool = false
  }

  /// What one branch of a choice does in a state.
  enum BranchOutcome {
    /// The branch is private. With the private steps after it, it takes the thread to this line.
    case leads(to: Int)
    /// The guard is false, and no other thread can change that.
    case staysDisabled
    case isObservable
  }

  /// The state that is being extended, with scratch memory.
  private struct Work {
    let state: UnsafeMutableRawPointer
    let next: UnsafeMutableRawPointer
    let me: UnsafeMutableRawPointer
    let value: UnsafeMutableRawPointer
    /// Receives the merged steps, for a trace.
    let choices: UnsafeMutablePointer<[Path.Choice]>?
    var takesReplies: Bool = true
    var stepCount: Int = 0
  }

  /// A private loop may never end. After this many steps, the rest are ordinary steps.
  private static let maxSteps: Int = 32

  let records: UnsafeMutableBufferPointer<Record>
  let threads: UnsafeBufferPointer<MergedThread>
  let stateSize: Int
  /// Whether a merged step may add to `earlierClasses`. During a search, all states have to be checked for the same lines.
  @exclusivity(unchecked) var isLearning: Bool = true
  /// The late requests to serve as early as possible, because they have no effect. `CallReduction` chooses them after
  /// its preliminary random walks, and before the search.
  @exclusivity(unchecked) var drained: UnsafeBufferPointer<RequestDrain.Entry> = .init(start: nil, count: 0)
  let services: UnsafeBufferPointer<MergedService>
  private let stepProperties: UnsafeBufferPointer<Closure>
  private let constraint: Closure
  private let counters: UnsafePointer<Normalizer>?
  private let packing: Packing
  private let meSize: Int
  private let hasFreeTimeouts: Bool
  private let splitsCrashes: Bool
  private let forbiddenState: UnsafeMutableRawPointer
  private let objections: Objections
  /// Keeps the contexts of the closures alive.
  private let rules: MergeRules

  /// - Parameter forbiddenState: Inaccessible memory of the size of a state.
  init(
    _ rules: MergeRules, _ normalizer: UnsafePointer<Normalizer>?, _ objections: Objections,
    forbiddenState: UnsafeMutableRawPointer
  ) {
    let system = rules.system
    self.rules = rules
    self.objections = objections
    self.forbiddenState = forbiddenState
    records = .copy(of: system.actions.map { _ in Record() })
    threads = .init(lasting: rules.threads)
    services = .init(lasting: rules.services)
    stepProperties = .init(
      lasting: system.properties.compactMap {
        if case .step(let holds) = $0.predicate { Closure(ofStep: holds) } else { nil }
      })
    constraint = Closure(of: system.isWithinConstraint)
    counters = system.renumber == nil ? nil : normalizer
    packing = system.packing
    stateSize = 8 * system.layout.words
    meSize = rules.programs.roles.map(\.declaration.meSize).max() ?? 0
    hasFreeTimeouts = rules.isUnlimited(.delay)
    splitsCrashes = rules.splitsCrashes
  }

  // MARK: Extending steps

  func extend(initial state: UnsafeMutableRawPointer, noting choices: UnsafeMutablePointer<[Path.Choice]>? = nil) {
    guard constraint.holds(state) else { return }

    working(on: state, choices) { work in
      // Merging a reply relies on the caller timing out in an earlier state, but an initial state has none before it.
      work.takesReplies = false
      for index in threads.indices {
        for process in 0..<threads[index].processCount { run(threads.baseAddress! + index, process, &work) }
      }
    }
  }

  /// Takes the private steps that have become possible in the step from `source` to `state`. The counters of `state`
  /// need not have been renumbered.
  func extend(
    _ state: UnsafeMutableRawPointer, from source: UnsafeRawPointer, by origin: Origin,
    noting choices: UnsafeMutablePointer<[Path.Choice]>? = nil
  ) {
    counters?.pointee.renumberIfNeeded(state)
    packing.clearUnusedPayloads(state.assumingMemoryBound(to: UInt64.self))
    // Do not extend a step that violates a step property, so that the search can report it.
    for property in stepProperties where !property.holds(source, UnsafeRawPointer(state).word) { return }
    guard constraint.holds(state) else {
      if splitsCrashes { objections.raise(.constraint) }
      return
    }

    let service = origin.service.map { services.baseAddress! + $0 }
    if origin.isNeedless || service?.pointee.isWasted(from: source, to: state) == true {
      return state.copyMemory(from: source, byteCount: stateSize)
    }

    let mover = mover(from: source, to: state, by: origin)
    let reply = service?.pointee.replies.added(from: source, to: state)
    guard mover != nil || reply != nil || !drained.isEmpty else { return }

    working(on: state, choices) { work in
      if let service, let reply {
        let canBeOmitted = service.pointee.isCovered && service.pointee.isReadOnly(from: source, to: state)
        deliver(reply, of: service, canBeOmitted: canBeOmitted, &work)
      }

      for index in threads.indices where threads[index].role == origin.role {
        guard let mover else { break }
        let thread = threads.baseAddress! + index
        if thread.pointee.line(of: mover, in: source) != thread.pointee.line(of: mover, in: state) {
          run(thread, mover, &work)
        }
      }

      for entry in drained { drain(entry, &work) }
    }
  }

  private func mover(from source: UnsafeRawPointer, to state: UnsafeRawPointer, by origin: Origin) -> Int? {
    var mover: Int?
    for thread in threads {
      for process in 0..<thread.processCount
      where thread.line(of: process, in: source) != thread.line(of: process, in: state) {
        if thread.role != origin.role || mover ?? process != process { objections.raise(.replacement) }
        mover = process
      }
    }
    return mover
  }

  private func working(
    on state: UnsafeMutableRawPointer, _ choices: UnsafeMutablePointer<[Path.Choice]>?, _ body: (inout Work) -> Void
  ) {
    // Allocate each buffer separately, because only small allocations go on the stack.
    withScratch(stateSize) { next in
      withScratch(meSize) { me in
        withScratch(stateSize + 32) { value in
          var work = Work(state: state, next: next, me: me, value: value, choices: choices)
          // An action does not write the padding at the end of its successor.
          next.copyMemory(from: state, byteCount: stateSize)
          body(&work)
          if work.stepCount > 0 { counters?.pointee.renumberIfNeeded(state) }
        }
      }
    }
  }

  // MARK: Private steps

  private func run(_ thread: UnsafePointer<MergedThread>, _ process: Int, _ work: inout Work) {
    for _ in 0..<Self.maxSteps {
      guard let step = thread.pointee.steps[thread.pointee.line(of: process, in: work.state)] else { return }

      var ordinal = process
      if step.probe == nil {
        // The instances of a `ForEach` combine the process with an element.
        ordinal = -1
        repeat {
          ordinal = step.expand.firstEnabled(in: work.state, from: ordinal + 1)
        } while ordinal >= 0 && ordinal % thread.pointee.processCount != process
      }
      guard ordinal >= 0, attempt(step, ordinal, thread, process, value: work.value, work) else { return }

      let service = step.repliedService.map { services.baseAddress! + $0 }
      let reply = service?.pointee.replies.added(from: work.state, to: work.next)
      commit(step, ordinal, &work)
      if let service, let reply, work.takesReplies { deliver(reply, of: service, canBeOmitted: false, &work) }
    }
  }

  /// Merges the caller's receipt of a new reply into the current step. It does so only if the search still explores an
  /// equivalent of the executions in which the caller never receives that reply.
  ///
  /// - Parameter canBeOmitted: Whether the server has changed nothing. If such a reply is never taken, the server might
  ///   as well not have served the request.
  private func deliver(_ reply: Int, of service: UnsafePointer<MergedService>, canBeOmitted: Bool, _ work: inout Work) {
    let (process, port) = service.pointee.replies.receiver(of: reply, in: work.state)
    let thread = threads.baseAddress! + service.pointee.callers[port]
    guard let receipt = thread.pointee.receipts[thread.pointee.line(of: process, in: work.state)],
      !receipt.canHideCrash,
      canBeOmitted || hasNoAlternative(to: receipt, of: service, thread, process, work),
      attempt(receipt.step, reply, thread, process, value: service.pointee.replies.reply(reply, in: work.state), work)
    else { return }

    commit(receipt.step, reply, &work)
    run(thread, process, &work)
  }

  /// Whether a loss, a timeout or a reply from another target would lead to nothing new.
  private func hasNoAlternative(
    to receipt: MergedReceipt, of service: UnsafePointer<MergedService>, _ thread: UnsafePointer<MergedThread>,
    _ process: Int, _ work: Work
  ) -> Bool {
    guard receipt.needsNoChoice else { return false }

    let canBeLost = service.pointee.loss?.firstEnabled(in: work.state, from: 0) ?? -1 >= 0
    guard let timeout = receipt.timeout, timeout.expand.firstEnabled(in: work.state, from: process) == process else {
      return !canBeLost
    }

    // A private timeout has the same result just before the server's step, where the search takes it anyway. If the
    // fault budget does not limit timeouts, that earlier timeout also represents the one after a lost reply.
    return receipt.canTimeOutEarly && (hasFreeTimeouts || !canBeLost)
      && attempt(timeout, process, thread, process, value: work.value, work)
  }

  /// Writes the successor of a step to `work.next`, and returns whether the step is enabled and private.
  private func attempt(
    _ step: MergedStep, _ ordinal: Int, _ thread: UnsafePointer<MergedThread>, _ process: Int,
    value: UnsafeMutableRawPointer, _ work: Work
  ) -> Bool {
    let record = records.baseAddress! + step.action
    guard !record.pointee.isExcluded else { return false }
    if !record.pointee.wasTried { record.pointee.wasTried = true }

    guard step.expand.take(ordinal, from: work.state, into: work.next, stride: stateSize), !hasFreshCounter(work.next)
    else { return false }
    packing.clearUnusedPayloads(work.next.assumingMemoryBound(to: UInt64.self))
    guard thread.pointee.looksSame(process, work.state, work.next) else { return false }

    let isWaiting = step.waits.contains(thread.pointee.line(of: process, in: work.next))
    if let outcome = probe(step, thread, process, value: value, leavesStatement: !isWaiting, work) {
      if outcome == .hasTrapped { record.pointee.hasTrapped = true }
      guard outcome == .isPrivate else { return false }
    }

    let earlier = thread.pointee.earlierClasses
    let source = thread.pointee.line(of: process, in: work.state)
    let target = thread.pointee.line(of: process, in: work.next)
    if isLearning { earlier[target] |= earlier[source] }
    guard earlier[source] & ~earlier[target] == 0 else { return false }

    if !record.pointee.wasPrivate { record.pointee.wasPrivate = true }
    return true
  }

  /// Returns nil if the step runs no closure.
  private func probe(
    _ step: MergedStep, _ thread: UnsafePointer<MergedThread>, _ process: Int, value: UnsafeMutableRawPointer,
    leavesStatement: Bool, _ work: Work
  ) -> ProbeRun.Outcome? {
    guard let probe = step.probe else { return nil }

    let arguments = PrivacyProbe.Arguments(
      forbiddenState: forbiddenState, me: work.me, value: value, state: work.state, process: process,
      step: step.table, ownLocals: thread.pointee.ownLocals)
    var run = ProbeRun(probe: probe, thread: thread, leavesStatement: leavesStatement, arguments: arguments)
    return run.outcome()
  }

  /// Whether a step has created a new counter value with `makeLargest()`. Such a value depends on all other counters,
  /// although the step does not read them.
  private func hasFreshCounter(_ state: UnsafeRawPointer) -> Bool {
    guard let counters else { return false }
    let bytes = state.assumingMemoryBound(to: UInt8.self)
    return counters.pointee.counters.contains { sites in
      sites.contains { bytes[$0.offset] >= firstFreshCounter && $0.value(in: state) != 0 }
    }
  }

  private func commit(_ step: MergedStep, _ ordinal: Int, _ work: inout Work) {
    advance(by: Path.Choice(action: step.action, ordinal: ordinal), &work)
    if !records[step.action].wasMerged { records[step.action].wasMerged = true }
  }

  private func advance(by choice: Path.Choice, _ work: inout Work) {
    work.state.copyMemory(from: work.next, byteCount: stateSize)
    work.stepCount += 1
    work.choices?.pointee.append(choice)
  }

  // MARK: Choices

  func outcome(
    of step: MergedStep, element: Int, _ thread: UnsafePointer<MergedThread>, _ process: Int, in state: UnsafeRawPointer
  ) -> BranchOutcome {
    let ordinal = element * thread.pointee.processCount + process
    var outcome = BranchOutcome.isObservable

    withScratch(stateSize) { copy in
      copy.copyMemory(from: state, byteCount: stateSize)
      working(on: copy, nil) { work in
        work.value.storeBytes(of: element, as: Int.self)
        if step.expand.firstEnabled(in: state, from: ordinal) != ordinal {
          let result = probe(step, thread, process, value: work.value, leavesStatement: false, work)
          if result == .isFalse { outcome = .staysDisabled }
        } else if attempt(step, ordinal, thread, process, value: work.value, work) {
          advance(by: Path.Choice(action: step.action, ordinal: ordinal), &work)
          run(thread, process, &work)
          outcome = .leads(to: thread.pointee.line(of: process, in: copy))
        }
      }
    }
    return outcome
  }

  // MARK: Late requests

  private func drain(_ entry: RequestDrain.Entry, _ work: inout Work) {
    let list = entry.service.requests
    var index = 0
    while index < list.count(in: work.state) {
      guard entry.matches(list.request(index, in: work.state)), let choice = serve(index, entry, work) else {
        index += 1
        continue
      }

      advance(by: choice, &work)
      if !records[choice.action].hasDrained { records[choice.action].hasDrained = true }
      // The request before this one may have become the last on its connection.
      index = max(0, index - 1)
    }
  }

  /// Finds a step that only removes the request at an index, and writes its successor to `work.next`.
  private func serve(_ index: Int, _ entry: RequestDrain.Entry, _ work: Work) -> Path.Choice? {
    let list = entry.service.requests
    for server in entry.servers {
      var ordinal = server.expand.firstEnabled(in: work.state, from: 0)
      while ordinal >= 0 {
        if server.messageOffset(work.state, ordinal) == list.first + index * list.stride,
          server.expand.take(ordinal, from: work.state, into: work.next, stride: stateSize),
          list.count(in: work.next) < list.count(in: work.state)
        {
          packing.clearUnusedPayloads(work.next.assumingMemoryBound(to: UInt64.self))
          if entry.service.changesOnlyRequests(from: work.state, to: work.next) {
            return Path.Choice(action: server.action, ordinal: ordinal)
          }
        }
        ordinal = server.expand.firstEnabled(in: work.state, from: ordinal + 1)
      }
    }
    return nil
  }
}
