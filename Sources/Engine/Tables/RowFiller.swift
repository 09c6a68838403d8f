internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Runs the specification whenever a lookup (a *descent* of the decision tree) misses in the transition cache. Each
/// thread has its own filler.
///
/// The lookup is written in C, and calls back with a `Task`. For each task, the filler restores a state from the
/// numbers of its parts, loads the state into the `Tracer`, and runs actions or predicates on it. This file has the
/// callbacks. `RowFiller+Rows.swift` fills rows, `RowFiller+Branching.swift` chooses their edges, and
/// `RowFiller+Predicates.swift` evaluates the state constraint and the properties.
///
/// The filler keeps these invariants:
///
/// - A result is cached only under dimensions that include every byte that the code has touched.
/// - The filler never restructures the cache, because other threads are reading it. It requests a change, and the next
///   maintenance makes that change.
/// - An evaluation error, or code that cannot be traced, leaves a task by a long jump back to `perform`. The jump runs
///   no `defer` and releases nothing, so a task should own no memory while it runs the specification. Anything that
///   must survive the jump is a stored property, and the filler itself is stored behind a pointer.
///
/// Frequently called methods take `tables` as a parameter, although it is also a property. Swift then need not retain
/// the object for each use.
struct RowFiller {
  /// What the lookup needs from the specification. Every task returns a word, which is 0 if the task has failed.
  private enum Task {
    /// Fills a row, and returns its `Row.word`.
    case fill(tag: RowTag)
    /// Evaluates a predicate after an outcome, or in the source state if `outcome` is 0. Returns a `ce_answer`.
    case evaluate(predicate: Int, outcome: UInt32)
    /// Returns 1 if the source state may have no steps without being a deadlock.
    case mayStop
    /// Evaluates the uncached invariants and goals in the successor of a step.
    case evaluateDirectly(step: Int)
    /// Evaluates the uncached properties for all outcomes that the cache lookup has listed.
    case evaluateListed
  }

  // MARK: Results and statistics

  /// Whether the specification had an evaluation error during the last cache lookup.
  private(set) var hasFailed: Bool = false
  var filledRows: Int = 0
  /// The successors from the last cache lookup that violate an invariant or reach a goal.
  var findings: [(property: Int, state: [UInt64])] = []
  /// For each predicate, how often its answer was not cached.
  let evaluations: UnsafeMutableBufferPointer<Int> = .copy(of: Array(repeating: 0, count: Int(CE_MOST_DIMENSIONS)))
  /// How often each action was traced since the rows were cleared.
  let traceCounts: UnsafeMutablePointer<Int>

  // MARK: The cache and the specification

  unowned(unsafe) let tables: TransitionTables
  unowned(unsafe) let numbers: PartNumbers
  unowned(unsafe) let sample: StepSample
  let descent: UnsafeMutablePointer<ce_descent>
  /// A packing with room for counters that are not renumbered.
  let packing: Packing
  /// Renumbers the counters of a state in place. Nil if the specification has no counters.
  let renumber: ((UnsafeMutableRawPointer) -> Void)?
  private let mayStop: Closure
  let significantBits: UnsafeMutableBufferPointer<UInt64>
  let dimensionsOfByte: UnsafeMutableBufferPointer<UInt64>
  let atoms: UnsafeMutableBufferPointer<Partition.Atom>
  /// For each part, the set of parts that belong to the same kind of identities.
  let siblings: UnsafeMutableBufferPointer<UInt64>
  /// A set of dimensions has a bit for each part, followed by a bit for each projection. So projection `k` is dimension
  /// `partCount + k`.
  let partCount: Int

  // MARK: Working memory

  var tracer: Tracer
  var row: RowBuilder = RowBuilder()
  private let memory: ScratchMemory = ScratchMemory()
  /// The most recently restored state.
  let state: UnsafeMutablePointer<UInt64>
  /// The number of each part of `state`, or `.max` if the part has to be written again.
  let stateNumbers: UnsafeMutablePointer<UInt64>
  /// The generation of the cache for which the tracer's taints and the builder's reserved memory are valid.
  private var generation: Int = 0
  /// Whether the cache's maintenance can run after this lookup, so that it is worth requesting a larger projection.
  private(set) var isExploring: Bool = true

  // A task runs inside a C function, which cannot capture values. So its arguments and its result are stored here.
  private var task: Task = .mayStop
  /// The index of the task's state in `descent.sources`.
  private(set) var source: Int = 0
  private var result: UInt64 = 0

  init(_ tables: TransitionTables, _ tracer: Tracer, _ descent: UnsafeMutablePointer<ce_descent>) {
    self.tables = tables
    numbers = tables.numbers
    sample = tables.code.sample
    self.tracer = tracer
    self.descent = descent
    let system = tables.code.system
    renumber = system.renumber
    mayStop = Closure(of: system.mayStop)
    packing = renumber == nil ? system.packing : Packing(CounterSets.widened(system.layout))
    significantBits = memory.copy(of: tables.partition.significantBits)
    atoms = memory.copy(of: tables.partition.atoms)
    dimensionsOfByte = tables.dimensionsOfByte
    partCount = numbers.partCount
    siblings = memory.copy(of: Self.siblings(in: tables.partition))
    traceCounts = memory.zeros(system.actions.count)
    state = memory.zeros(tracer.words)
    stateNumbers = memory.allocate(partCount)
    stateNumbers.initialize(repeating: .max, count: partCount)
  }

  /// A part that belongs to no identity has no siblings. Any other part counts as its own sibling.
  private static func siblings(in partition: Partition) -> [UInt64] {
    let kinds = partition.owners.map(\.kind)
    return kinds.map { kind in
      guard kind != nil else { return 0 }
      var parts: UInt64 = 0
      for part in kinds.indices where kinds[part] == kind { parts |= 1 << part }
      return parts
    }
  }

  func deallocate() {
    tracer.deallocate()
    row.deallocate()
    evaluations.deallocate()
    memory.deallocate()
  }

  // MARK: Callbacks from the cache lookup

  static func connect(_ filler: UnsafeMutablePointer<RowFiller>, to descent: UnsafeMutablePointer<ce_descent>) {
    descent.pointee.context = UnsafeMutableRawPointer(filler)
    descent.pointee.fill = { context, source, tag in
      RowFiller.perform(.fill(tag: RowTag(word: tag)), context, source)
    }
    descent.pointee.evaluate = { context, source, outcome, predicate in
      let answer = RowFiller.perform(.evaluate(predicate: predicate, outcome: outcome), context, source)
      return ce_answer(UInt32(answer))
    }
    descent.pointee.renumber = { context, numbered in
      let filler = context!.assumingMemoryBound(to: RowFiller.self)
      return filler.pointee.renumberCounters(in: &numbered!.pointee)
    }
    descent.pointee.mayStop = { context, source in RowFiller.perform(.mayStop, context, source) != 0 }
  }

  /// Evaluates the properties whose results are not cached, because they have no projection. The successors must
  /// already have depth labels. Returns false if the compiled code has to explore the block.
  static func evaluateDirectly(_ filler: UnsafeMutablePointer<RowFiller>) -> Bool {
    let descent = filler.pointee.descent
    let tables = filler.pointee.tables
    let stepProperties = tables.directPredicates & (UInt64.max << tables.code.firstStepProperty)
    let hasStateProperties = tables.directPredicates != stepProperties

    // Invariants and goals are evaluated only in new states, which have the label 0.
    if hasStateProperties {
      for step in 0..<descent.pointee.stepCount where descent.pointee.labels[step] == 0 {
        guard perform(.evaluateDirectly(step: step), filler, 0) != 0 else { return false }
      }
    }

    // Step properties apply to every outcome, and `descent.successors` lacks the states outside the constraint. Both
    // cases need a full list of each source's outcomes.
    guard stepProperties != 0 || descent.pointee.outsideCount > 0 else { return true }
    for source in 0..<descent.pointee.sourceCount {
      guard ce_list_outcomes(descent, source), perform(.evaluateListed, filler, source) != 0 else { return false }
    }
    return true
  }

  /// - Parameter isExploring: Whether the caller can run the cache's maintenance afterwards.
  mutating func beginDescent(isExploring: Bool) {
    self.isExploring = isExploring
    descent.pointee.needsChange = false
    hasFailed = false
    findings = []
    guard generation != tables.generation else { return }
    generation = tables.generation
    tracer.forgetTaints()
    row.forgetMemory()
  }

  /// Asks the next maintenance to restructure the cache, and marks the results of the current lookup as unreliable.
  mutating func requestChange(_ changeRequest: TransitionTables.ChangeRequest) {
    descent.pointee.needsChange = true
    tables.add(changeRequest)
  }

  // MARK: Running a task

  /// Runs a task, and catches a long jump out of it. Returns the task's result, or 0 after a jump.
  private static func perform(_ task: Task, _ context: UnsafeMutableRawPointer?, _ source: Int) -> UInt64 {
    let filler = context!.assumingMemoryBound(to: RowFiller.self)
    filler.pointee.task = task
    filler.pointee.source = source
    let isDone = filler.pointee.tracer.withStates(filler) { context, trace in
      let filler = context!.assumingMemoryBound(to: RowFiller.self)
      filler.pointee.tracer.begin(trace!)
      filler.pointee.result = Unmanaged.passUnretained(filler.pointee.tables)._withUnsafeGuaranteedRef {
        filler.pointee.performTask($0)
      }
    }

    if isDone { return filler.pointee.result }
    filler.pointee.handleAbortedTask()
    return 0
  }

  /// Finds out why a long jump has ended the task. Unless the tracing is to blame, the cause is an evaluation error.
  private mutating func handleAbortedTask() {
    var element: UInt64 = 0
    if ce_trace_is_incomplete(), let list = ce_unlisted_element(&element) {
      // A split list has no count for this element.
      numbers.note(unknown: element, of: list.pointee)
    } else if ce_trace_is_in_scan() {
      // Abandon this cache. Its replacement will not split lists, so it may be able to trace this code.
      tables.giveUp()
    } else if ce_trace_is_incomplete() {
      requestChange(.untraced(function: tracer.running))
    } else {
      hasFailed = true
    }
  }

  private mutating func performTask(_ tables: TransitionTables) -> UInt64 {
    if case .evaluateDirectly(let step) = task {
      assert(step >= 0 && step < descent.pointee.stepCount)
      restore(descent.pointee.successors[step], tables.numbers)
    } else {
      assert(source >= 0 && source < Int(CE_DESCENT_SOURCES))
      restore(descent.pointee.sources[source], tables.numbers)
    }
    tracer.load(state)
    switch task {
    case .fill(let tag): return fill(tag, tables)?.word ?? 0
    case .evaluate(let predicate, let outcome): return UInt64(evaluate(predicate, after: outcome).rawValue)
    case .evaluateDirectly: return evaluate(directly: tables.directPredicates, areOfSteps: false) ? 1 : 0
    case .evaluateListed: return evaluateListed() ? 1 : 0
    case .mayStop: return evaluating { mayStop.call(UnsafeRawPointer(state).word) } & 1
    }
  }

  // MARK: Restoring states

  /// Decodes a state into `state`. Consecutive states have most parts in common, so only the other parts are written.
  private func restore(_ numbered: ce_numbers, _ numbers: PartNumbers) {
    var isChanged = partCount == 0
    for part in 0..<partCount {
      let number = ce_extract_number(numbered, numbers.parts[part].bits)
      guard stateNumbers[part] != number else { continue }
      stateNumbers[part] = number
      isChanged = true
      numbers.write(Int(truncatingIfNeeded: number), of: part, to: state)
    }
    if isChanged { numbers.composeLists(in: state) }
  }

  /// Renumbers the counters of an encoded state. Returns false if the result cannot be encoded.
  private func renumberCounters(in numbered: inout ce_numbers) -> Bool {
    restore(numbered, numbers)
    renumber?(state)
    // Renumbering has changed `state` in place, so the next `restore` must write every part.
    stateNumbers.update(repeating: .max, count: partCount)
    guard let renumbered = numbers.numbers(of: state) else { return false }
    numbered = renumbered
    return true
  }
}
