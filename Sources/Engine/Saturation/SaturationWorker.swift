import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

final class SaturationWorker {
  enum Phase {
    /// Checks the properties of a state, and adds all messages that can be sent without changing anything but the
    /// networks.
    case saturation
    /// Takes the steps that change something other than the networks.
    case expansion
  }

  let runner: StepRunner
  let comparison: EffectComparison
  let coverage: UnsafeMutableBufferPointer<ActionCoverage>
  private(set) var statesOutsideConstraint: Int = 0
  private(set) var hasRemovedMessages: Bool = false

  private let store: CoverStore
  private let sample: StepSample
  private let sampledState: UnsafeMutablePointer<UInt64>
  private let checks: UnsafeMutableBufferPointer<PropertyCheck>
  private let canonicalizer: Canonicalizer?
  /// For each action, the last state in which it was counted as enabled.
  private let lastEnabled: UnsafeMutableBufferPointer<Int>
  private let sets: FlatList<UInt64> = FlatList()
  /// The `MessageTable` number of each message that the collected steps send.
  private let sent: FlatList<Int> = FlatList()
  /// The stored state and the runner's step that are being examined.
  private var state: Int = 0
  private var step: Int?

  private var messages: MessageTable { store.classes.messages }
  private var graph: LocalGraph { store.classes.graph }
  private var inFlight: MessageSet { MessageSet(words: sets.base, width: store.setWidth) }

  @_optimize(none)
  init(
    _ system: TransitionSystem, _ networks: Networks, _ store: CoverStore, _ sample: StepSample,
    _ checks: UnsafeMutableBufferPointer<PropertyCheck>, in memory: ScratchMemory
  ) {
    self.store = store
    self.sample = sample
    sampledState = memory.zeros(networks.stateWords)
    self.checks = checks
    runner = StepRunner(system, networks, in: memory)
    comparison = EffectComparison(runner, store.classes)
    canonicalizer = system.symmetry.map { Canonicalizer($0) }
    coverage = memory.copy(of: Array(repeating: ActionCoverage(), count: system.actions.count))
    lastEnabled = memory.copy(of: Array(repeating: -1, count: system.actions.count))
  }

  /// A deinitialiser might never run, because an evaluation error can leak a reference to the worker.
  func deallocate() {
    runner.deallocate()
    comparison.deallocate()
    canonicalizer?.deallocate()
    sets.deallocate()
    sent.deallocate()
  }

  /// Returns the number of the permutation that makes the core canonical.
  @inline(never)
  func canonicalize(_ core: UnsafeMutablePointer<UInt64>) -> Int {
    canonicalizer?.permutationNumber(canonicalizing: core) ?? 0
  }

  func process(
    _ chunk: Chunk, of frontier: FlatList<Int32>, _ phase: Phase, _ control: UnsafeMutablePointer<SearchControl>
  ) {
    sets.removeAll()
    sets.append(repeating: 0, count: 2 * store.setWidth)

    let error = runner.guarded(isTrial: false) { [self] in
      while let position = chunk.pending.first, !control.pointee.isStopped {
        state = Int(frontier[position])
        guard store.states[state].isCovered || visit(phase, chunk) else { return }
        chunk.pending.removeFirst()
      }
    }
    guard let error else { return }

    var finding = finding(runner.position.pointee.part)
    finding.error = error
    finding.readsNetwork = error.signal.map { $0.kind == .networkRead } ?? runner.position.pointee.isHypothetical
    chunk.findings.append(finding)
  }

  /// - Returns: False if the state sends a message that has no number yet.
  private func visit(_ phase: Phase, _ chunk: Chunk) -> Bool {
    let stored = store.states[state]
    step = nil
    graph.unpack(Int(stored.core), into: runner.core)
    runner.begin()
    if phase == .saturation && stored.version < 0 { checkCore(chunk) }

    // A stored state can be outside the constraint only if it is an initial state.
    if stored.parent < 0 {
      runner.look(at: runner.core)
      guard runner.isWithinConstraint() else { return true }
    }

    let isSaturated = saturate(Int(stored.core), chunk)
    if phase == .saturation {
      store.messages(of: state).assign(inFlight)
    } else if isSaturated {
      expand(Int(stored.core), chunk)
    }
    return isSaturated
  }

  // MARK: Steps

  /// Collects all steps of the state in the runner, and the saturated messages in `inFlight`.
  private func saturate(_ core: Int, _ chunk: Chunk) -> Bool {
    let inFlight = inFlight
    let received = MessageSet(words: inFlight.words + inFlight.width, width: inFlight.width)
    inFlight.assign(store.messages(of: state))
    received.removeAll()
    sent.removeAll()

    addSteps(receiving: nil, chunk)
    while let message = inFlight.first(notIn: received) {
      received.insert(message)
      let isAlive = store.classes.forEachEquivalent(of: message, in: core) {
        received.insert($0)
        return true
      }
      if isAlive { addSteps(receiving: messages.records[message], chunk) }
    }
    return chunk.unknownMessages.count == 0
  }

  @inline(never)
  private func addSteps(receiving message: UnsafePointer<UInt64>?, _ chunk: Chunk) {
    let first = runner.steps.count
    if let message { runner.addSteps(receiving: message) } else { runner.addSpontaneousSteps() }

    for index in first..<runner.steps.count {
      if !runner.steps[index].isIdle { offerToSample(index, receiving: message) }
      for record in runner.steps[index].sent {
        guard let number = messages.records.number(of: runner.record(record)) else {
          chunk.unknownMessages.append(runner.record(record), count: runner.networks.recordWords)
          continue
        }
        sent.append(number)
        if !runner.steps[index].advances { inFlight.insert(number) }
      }
    }
  }

  /// An instance is told from others by its message, and its firing is sampled with only that message in flight.
  private func offerToSample(_ index: Int, receiving message: UnsafePointer<UInt64>?) {
    let action = runner.steps[index].action
    let content = message.map { hash($0, width: runner.networks.recordWords) } ?? 0
    let value = hash(mix(content, state.word &+ 1))
    let ofAction = StepSample.reservoir(ofAction: action)
    let ofInstance =
      sample.tellsInstancesApart[action]
      ? sample.reservoir(ofAction: action, key: mix(content, runner.steps[index].ordinal.word)) : StepSample.none
    guard value < max(sample.threshold(of: ofAction), sample.threshold(of: ofInstance)) else { return }

    graph.unpack(Int(store.states[state].core), into: sampledState)
    if let message { runner.networks.insert(message, into: sampledState) }
    let choice = Path.Choice(action: action, ordinal: runner.steps[index].ordinal)
    sample.offer(choice, in: sampledState, hash: value, to: ofAction)
    sample.offer(choice, in: sampledState, hash: value, to: ofInstance)
  }

  private func expand(_ core: Int, _ chunk: Chunk) {
    let isCounted = store.states[state].version < 0
    for index in runner.steps.indices {
      if isCounted { count(runner.steps[index].action) }
      guard runner.steps[index].advances else { continue }

      step = nil
      let kept = keptMessages(after: index)
      step = index
      runner.look(at: runner.target(of: index))
      for check in checks where check.isActive && check.kind == .step && !runner.holds(check) { note(check, in: chunk) }

      if runner.isWithinConstraint() {
        offer(index, keeping: kept, from: core, chunk)
      } else {
        if isCounted { statesOutsideConstraint += 1 }
        checkInvariantsAndGoals(chunk)
      }
    }
  }

  /// The messages in flight that a step does not remove.
  private func keptMessages(after index: Int) -> MessageSet {
    guard runner.steps[index].removes else { return inFlight }
    let kept = MessageSet(words: inFlight.words + inFlight.width, width: inFlight.width)
    kept.assign(inFlight)
    runner.applyRemoval(of: index, to: kept, messages)
    hasRemovedMessages = true
    return kept
  }

  private func count(_ action: Int) {
    coverage[action].taken += 1
    if exchange(&lastEnabled[action], with: state) != state { coverage[action].enabled += 1 }
  }

  /// Adds the successor of a step to the chunk's candidates, unless it would add nothing to the store or the local
  /// graph.
  private func offer(_ index: Int, keeping inFlight: MessageSet, from core: Int, _ chunk: Chunk) {
    let messages = messages
    let start = chunk.words.count
    let packed = chunk.words.extend(by: graph.cores.width &+ inFlight.width)
    let permutation = canonicalize(runner.target(of: index))
    graph.coreProjection.pack(runner.target(of: index), into: packed)

    let set = MessageSet(words: packed + graph.cores.width, width: inFlight.width)
    set.removeAll()
    messages.insertImages(of: inFlight, under: permutation, into: set)
    for record in runner.steps[index].sent { set.insert(messages.image(of: sent[record], under: permutation)) }

    if let target = graph.cores.number(of: packed), store.covers(set, in: target),
      graph.hasEdges(from: core, to: target, permutation: permutation),
      runner.steps[index].sent.allSatisfy({
        store.possible.contains(messages.image(of: sent[$0], under: permutation), in: target)
      })
    {
      return chunk.words.truncate(to: start)
    }
    chunk.candidates.append(
      Chunk.Candidate(parent: state, action: runner.steps[index].action, permutation: permutation))
  }

  // MARK: Properties

  private func checkCore(_ chunk: Chunk) {
    runner.look(at: runner.core)
    checkInvariantsAndGoals(chunk)

    // The search skips many steps that change only the network, so it cannot judge a property that forbids them.
    for check in checks where check.isActive && check.kind == .step && !runner.holds(check) {
      note(check, in: chunk, readsNetwork: true)
    }
  }

  @inline(never)
  private func checkInvariantsAndGoals(_ chunk: Chunk) {
    for check in checks where check.isActive && check.kind != .step {
      if runner.holds(check) == (check.kind == .sometimes) { note(check, in: chunk) }
    }
  }

  @inline(never)
  private func note(_ check: PropertyCheck, in chunk: Chunk, readsNetwork: Bool = false) {
    var finding = finding(.property(check.index))
    finding.readsNetwork = readsNetwork
    chunk.findings.append(finding)
  }

  private func finding(_ part: SpecificationPart) -> SaturationFinding {
    let target = step.map {
      Array(UnsafeBufferPointer(start: runner.target(of: $0), count: runner.networks.stateWords))
    }
    return SaturationFinding(part: part, state: state, target: target)
  }
}
