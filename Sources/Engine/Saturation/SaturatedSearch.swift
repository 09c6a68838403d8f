import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Finds the *cores* (states without their messages) that a system can reach with any number of messages in flight.
///
/// Each network is treated as a set that only grows. Steps that only add messages are taken immediately, which
/// *saturates* the state. A state is dropped if a stored state covers it (see `CoverStore`).
/// Documentation/Engine/Saturation.md explains why no reachable core is missed.
package final class SaturatedSearch {
  package enum Ending {
    case complete
    /// The search was stopped early, for the reason that `SearchControl` records.
    case stopped
    case decided
    case tooManyMessages
    /// The specification is nondeterministic: receiving the same message in the same state gave different results.
    case inconsistent
  }

  package static var messageLimit: Int { 16_384 }
  package static var permutationLimit: Int { 5_040 }

  package let networks: Networks
  package let sample: StepSample
  /// Called for each finding. After an evaluation error it must call `stopChecking` or `end`, or the search would
  /// repeat the failing evaluation.
  package var onFinding: (SaturationFinding) -> Void = { _ in }
  package var onProgress: () -> Void = {}
  package var endsAfterLevel: Bool = false
  package private(set) var exploredStates: Int = 0
  package private(set) var depth: Int = 0

  let system: TransitionSystem
  let store: CoverStore
  let workers: [SaturationWorker]
  let group: SmallGroup?
  var graph: LocalGraph { store.classes.graph }
  var messages: MessageTable { store.classes.messages }

  private let bounds: Bounds
  private let thresholds: SearchThresholds
  private let control: UnsafeMutablePointer<SearchControl>
  private let memory: ScratchMemory
  private let pool: WorkerPool
  private let receivers: Receivers
  private let learner: ClassLearner
  private let checks: UnsafeMutableBufferPointer<PropertyCheck>
  private let chunks: [Chunk]
  private var frontier: FlatList<Int32> = FlatList()
  private var nextFrontier: FlatList<Int32> = FlatList()
  private var ending: Ending?
  private var isCutByDepth: Bool = false
  private var expansionsSinceLearning: Int = 0
  private var exploredAtLastRepair: Int = 0

  /// - Parameter properties: The indices of the invariants, goals and step properties to check.
  @_optimize(none)
  package init(
    _ system: TransitionSystem, checking properties: [Int], _ bounds: Bounds, _ thresholds: SearchThresholds,
    _ pool: WorkerPool, _ control: UnsafeMutablePointer<SearchControl>
  ) {
    let memory = ScratchMemory()
    self.memory = memory
    self.system = system
    sample = system.sample ?? StepSample(system)
    self.bounds = bounds
    self.thresholds = thresholds
    self.pool = pool
    self.control = control
    group = system.symmetry.map(SmallGroup.init)
    networks = Networks(system.layout, in: memory)
    receivers = Receivers(system)

    let graph = LocalGraph(networks, receivers, group, in: memory)
    let messages = MessageTable(
      networks, receiverCount: graph.receiverCount, permutationCount: 1 + (group?.count ?? 0), in: memory)
    store = CoverStore(MessageClasses(messages: messages, graph: graph))

    var checks: [PropertyCheck] = []
    for index in properties {
      let property = system.properties[index]
      let predicate: Closure
      switch property.predicate {
      case .always(let holds), .sometimes(let holds): predicate = Closure(of: holds)
      case .step(let holds): predicate = Closure(ofStep: holds)
      case .possible, .temporal: preconditionFailure("only states and steps can be checked")
      }
      checks.append(PropertyCheck(index: index, kind: property.kind, predicate: predicate))
    }
    self.checks = memory.copy(of: checks)

    var workers: [SaturationWorker] = []
    for _ in 0..<pool.count {
      workers.append(SaturationWorker(system, networks, store, sample, self.checks, in: memory))
    }
    self.workers = workers
    learner = ClassLearner(store, workers, pool, control)
    chunks = (0..<4 * thresholds.saturationChunk).map { _ in Chunk() }
  }

  deinit {
    for worker in workers { worker.deallocate() }
    frontier.deallocate()
    nextFrontier.deallocate()
    graph.deallocate()
    messages.deallocate()
    store.classes.deallocate()
    store.deallocate()
    memory.deallocate()
  }

  package var queuedStates: Int { nextFrontier.count }
  package var byteCount: Int {
    store.byteCount + graph.byteCount + messages.byteCount + learner.byteCount + system.poolBytes
  }

  package func stopChecking(_ property: Int) {
    for index in checks.indices where checks[index].index == property { checks[index].isActive = false }
  }

  package func end() { ending = .decided }

  private var isOver: Bool { ending != nil || control.pointee.isStopped }

  package func run() -> Ending {
    for state in system.initialStates {
      for record in networks.messages(in: state) { addMessage(record) }
    }
    addInitialStates()

    while !isOver {
      if nextFrontier.count > 0 {
        exploreLevel()
        _ = sample.endLevel()
      } else if isCutByDepth {
        control.pointee.request(.maxDepth)
      } else if !learner.verify(onProgress: onProgress) {
        return .inconsistent
      } else if learner.isUpToDate && !isOver {
        return .complete
      }
      if !isOver { updateClasses() }
    }
    return ending ?? .stopped
  }

  // MARK: Learning

  /// Updates the message classes, and re-expands the states that were expanded with incorrect classes. Both tasks are
  /// postponed until they are cheap compared with the search so far, or until the frontier is empty.
  private func updateClasses() {
    let isIdle = nextFrontier.count == 0
    if !learner.isUpToDate && (isIdle || expansionsSinceLearning * thresholds.learningEffort >= learner.cost) {
      learner.learn()
      expansionsSinceLearning = 0
    }

    guard isIdle || expansionsSinceLearning == 0 && exploredStates >= 3 * exploredAtLastRepair else { return }
    exploredAtLastRepair = exploredStates
    addInitialStates()
    for number in store.states.indices {
      let state = store.states[number]
      if !state.isCovered && state.version >= 0 && learner.isOutdated(state) { nextFrontier.append(Int32(number)) }
    }
  }

  // MARK: Levels

  private func addInitialStates() {
    for state in system.initialStates {
      withStoredForm(of: state) { packed, set, permutation in
        add(
          CoverStore.State(core: Int32(graph.insert(packed)), parent: -1, permutation: Int32(permutation), depth: 1),
          set)
      }
    }
  }

  @discardableResult
  private func add(_ state: CoverStore.State, _ set: MessageSet) -> Bool {
    guard let number = store.insert(state, set) else { return false }
    if bounds.extent.exceededBound(depth: Int(state.depth)) != nil {
      isCutByDepth = true
    } else {
      nextFrontier.append(Int32(number))
      depth = max(depth, Int(state.depth))
    }
    return true
  }

  private func exploreLevel() {
    swap(&frontier, &nextFrontier)
    nextFrontier.removeAll()

    // Saturating the whole level first lets its states cover each other before any of them is expanded.
    for phase in [SaturationWorker.Phase.saturation, .expansion] {
      var first = 0
      while first < frontier.count && !isOver {
        var size = min(frontier.count - first, chunks.count * thresholds.saturationChunk)
        if phase == .expansion {
          let state = store.states[Int(frontier[first])]
          if let bound = bounds.extent.exceededBound(states: exploredStates + 1), !state.isCovered, state.version < 0 {
            return control.pointee.request(bound)
          }
          size = max(1, min(size, bounds.extent.statesLeft(after: exploredStates)))
        }

        process(first..<first + size, phase)
        first += size
      }
      if endsAfterLevel { return end() }
    }
  }

  private func process(_ batch: Range<Int>, _ phase: SaturationWorker.Phase) {
    var open: [Chunk] = []
    for first in stride(from: batch.lowerBound, to: batch.upperBound, by: thresholds.saturationChunk) {
      let chunk = chunks[open.count]
      chunk.pending = first..<min(first + thresholds.saturationChunk, batch.upperBound)
      open.append(chunk)
    }
    let states = batch.map { Int(frontier[$0]) }.filter { !store.states[$0].isCovered }

    while !open.isEmpty && !isOver {
      pool.forEachRange(of: open.count, by: 1) { worker, range in
        workers[worker].process(open[range.lowerBound], of: frontier, phase, control)
        return true
      }

      // Add the successors before any new messages, because adding messages changes the width of the message sets.
      for chunk in open { addCandidates(of: chunk) }
      for chunk in open { addFindingsAndMessages(of: chunk) }
      open = open.filter { !$0.pending.isEmpty }

      if byteCount > bounds.memory || store.states.count > Int32.max / 2 { control.pointee.request(.memory) }
      onProgress()
    }

    for state in states {
      if phase == .expansion {
        if store.states[state].version < 0 { exploredStates += 1 }
        store.states[state].version = learner.version
        expansionsSinceLearning += 1
      } else if !store.states[state].isCovered {
        store.possible.add(store.messages(of: state), in: Int(store.states[state].core))
        store.dropStates(coveredBy: state)
      }
    }
  }

  private func addCandidates(of chunk: Chunk) {
    let coverage = workers[0].coverage
    for index in chunk.candidates.indices {
      let candidate = chunk.candidates[index]
      let parent = store.states[candidate.parent]
      let packed = chunk.words.base + index * (graph.cores.width + store.setWidth)
      let core = graph.insert(packed)
      graph.addEdges(from: Int(parent.core), to: core, permutation: candidate.permutation)

      let state = CoverStore.State(
        core: Int32(core), parent: Int32(candidate.parent), permutation: Int32(candidate.permutation),
        depth: parent.depth + 1)
      if add(state, MessageSet(words: packed + graph.cores.width, width: store.setWidth)) {
        coverage[candidate.action].newStates += 1
      }
    }
    chunk.candidates.removeAll()
    chunk.words.removeAll()
  }

  private func addFindingsAndMessages(of chunk: Chunk) {
    for finding in chunk.findings where ending == nil { onFinding(finding) }
    chunk.findings = []

    for offset in stride(from: 0, to: chunk.unknownMessages.count, by: networks.recordWords) where !isOver {
      addMessage(chunk.unknownMessages.base + offset)
    }
    chunk.unknownMessages.removeAll()
  }

  @inline(never)
  private func addMessage(_ record: UnsafePointer<UInt64>) {
    let width = store.setWidth
    messages.insert(record, receivers, group, core: networks.core(of: system.initialStates[0]))
    store.widenSets(from: width)
    if messages.count > Self.messageLimit { ending = .tooManyMessages }
  }
}
