import DistCheckKernel
import DistCheckRuntime

/// Follows a log through a specification, keeping the set of all states that the specification can be in after each
/// line.
///
/// The log is rejected at the line after which that set is empty. A state is left out only if no allowed step leads to
/// it. So a rejected log is not a behaviour of the specification, provided that the mapping imposes no constraints
/// beyond what the log records. An accepted log is always a behaviour.
///
/// The state constraint only bounds a search, so it is ignored here. Invariants and step properties are evaluated in
/// every state and for every step. A behaviour that breaks one is marked and followed further. The log violates the
/// property once only marked behaviours remain.
///
/// Memory is proportional to the set; see `BehaviourHistory` for how much of the past is kept. The time for a line is
/// proportional to the number of states times the action instances that the line may correspond to.
package final class LogTracker {
  package struct Options {
    /// The maximum number of states to keep at a time.
    package var maxStates = 1_000_000
    /// The maximum size of the set of states, in bytes.
    package var memory = 2 << 30
    package var hidden = HiddenSteps()
    /// Whether to count which parts of the specification the log exercises.
    package var countsCoverage = false
    package var historyLimit = 1 << 20
    /// Whether to keep every path to a state, for ``drawing(_:)``, rather than only the first.
    package var keepsAllWays = false
    /// Polled periodically. Returning true abandons the current line.
    package var isStopped: () -> Bool = { false }

    package init() {}
  }

  package enum Outcome: Equatable {
    /// The line matches. The payload is the number of states that the specification can now be in.
    case fits(Int)
    case rejected
    /// Every remaining behaviour has violated a property. The payload is the index of one such property.
    case broken(property: Int)
    /// The set of states has exceeded its limit.
    case tooMany
    case stopped
    /// Every step that could continue the log ends in an evaluation error.
    case fails(EvaluationError, place: String)
  }

  let system: TransitionSystem
  /// The system as reports show it, with the log's names for identities.
  package private(set) var shown: TransitionSystem
  /// Recomputes `shown` with the names that the log has used so far. The tracker calls this before it builds a report.
  package var naming: (() -> TransitionSystem)?
  /// Turns the bytes that identify an argument into its value, with the log's names for identities.
  package var describeArgument: (([UInt8], Any.Type) -> Value?)?
  /// Whether the log's mapping can declare `openParameters`, so that a rejection may suggest it.
  package var canOpenParameters: Bool = false
  /// Called with each step that matches a line, and with the state before that step.
  @exclusivity(unchecked) package var onStep: ((UnsafePointer<UInt64>, Path.Choice) -> Void)?
  package let options: Options
  let matcher: StepMatcher
  let history: BehaviourHistory
  /// Computes the keys under which symmetric states are merged. Nil if states are compared directly.
  @exclusivity(unchecked) private(set) var merging: StateMerging?
  @exclusivity(unchecked) package private(set) var lastError: Fault?
  private let hiddenLimit: Int
  private let hasProperties: Bool
  private let invariants: [PropertyChecks.StateCheck]
  private let stepProperties: [PropertyChecks.StepCheck]

  /// The states that the specification can be in before the next log line. After a rejection, these are the states
  /// before the rejected line.
  @exclusivity(unchecked) package private(set) var current: StateSet
  /// The states one line earlier than `current`.
  @exclusivity(unchecked) private(set) var previous: StateSet
  @exclusivity(unchecked) private var next: StateSet
  /// The current states, plus those that unlogged steps can reach. This set is separate from `current`, so that
  /// retrying a line does not allow further unlogged steps.
  private var withHidden: StateSet
  /// Whether a line is being matched speculatively, without recording history or coverage.
  @exclusivity(unchecked) private var isTrial = false
  @exclusivity(unchecked) private var stopPolls = 0
  /// Whether coverage is counted in all states that match, rather than along one behaviour at the end.
  @exclusivity(unchecked) private var countsCoverage: Bool
  /// The first evaluation error that did not end the verification, because another step matched the same line.
  package private(set) var firstError: (fault: EvaluationError, part: String, line: Int)?
  /// The disabled instances in the last explanation, keyed by title, each with a state in which it was disabled.
  package private(set) var disabledInstances: [String: (state: [UInt64], choice: Path.Choice)] = [:]
  let workerState: UnsafeMutablePointer<WorkerState> = .copying([WorkerState()])
  @exclusivity(unchecked) private var actors: [(line: Int, actor: (() -> Value)?)] = []
  /// The indices of the states that unlogged steps have added or updated.
  @exclusivity(unchecked) private var changed: [Int] = []

  /// The maximum number of action instances to try for one log line. Exceeding it gives the outcome `tooMany`.
  @exclusivity(unchecked) package var lineWorkLimit = Int.max

  /// The number of log lines matched so far.
  @exclusivity(unchecked) package private(set) var lineCount = 0
  /// The largest number of states after any line.
  @exclusivity(unchecked) package private(set) var mostStates = 0
  /// The first property that any matching behaviour violated, and the log line. Other matching behaviours may satisfy
  /// the property.
  package private(set) var firstBroken: (property: Int, line: Int)?
  package let coverage: LogCoverage
  /// Frees the pooled values of the states that no longer fit. It is nil unless the tracker has the pool to itself.
  @exclusivity(unchecked) package var sweeper: PoolSweeper?
  /// The lines that the caller has read, and may still pass to the tracker.
  package var pendingLines: () -> [Observation] = { [] }

  /// An evaluation error, and the part of the specification in which it occurred.
  package typealias Fault = (EvaluationError, String)

  /// The values that have to survive when an evaluation error jumps out of the specification.
  struct WorkerState {
    var parent: Int32 = -1
    var broken: Int32 = StateSet.nothingBroken
    var isHidden = false
    var isTooMany = false
    var part: SpecificationPart?
  }

  package init(_ system: TransitionSystem, options: Options = Options()) {
    self.system = system
    shown = system
    self.options = options
    hiddenLimit = options.hidden.limit
    matcher = StepMatcher(system)
    history = BehaviourHistory(limit: options.historyLimit)

    let words = system.layout.words
    current = StateSet(words: words)
    previous = StateSet(words: words)
    next = StateSet(words: words)
    withHidden = StateSet(words: words)

    countsCoverage = options.countsCoverage
    coverage = LogCoverage(system)
    let checks = PropertyChecks(system)
    invariants = checks.invariants
    stepProperties = checks.steps
    hasProperties = !checks.invariants.isEmpty || !checks.steps.isEmpty
  }

  deinit {
    workerState.deallocate()
  }

  /// Restarts the tracker from the given states, without the steps that led to them.
  func adopt(_ set: StateSet) {
    for index in 0..<set.count { _ = insert(set[index], into: current, broken: set.note(index).broken) }
  }

  /// Returns an independent tracker in the same states.
  package func copy() -> LogTracker {
    let other = LogTracker(system, options: options)
    other.naming = naming
    other.adopt(current)
    return other
  }

  /// One of the current states, or nil if there is none.
  package var firstState: Value? {
    refreshShown()
    return current.count > 0 ? shown.layout.value(at: current[0]) : nil
  }

  /// Returns the distinct steps that are enabled in any of the first `states` states, up to a limit. An action that
  /// fails contributes no steps.
  package func enabledSteps(limit: Int, ofFirst states: Int = .max) -> [(action: String, arguments: [Value])] {
    enabledSteps(limit: limit, ofFirst: states, abridgesWideActions: false)
  }

  /// - Parameter abridgesWideActions: Whether an action with very many instances gets one entry, without arguments.
  func enabledSteps(limit: Int, ofFirst states: Int, abridgesWideActions: Bool) -> [(
    action: String, arguments: [Value]
  )] {
    refreshShown()
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var found: [(action: String, arguments: [Value])] = []
    var titles: Set<String> = []
    for index in 0..<min(current.count, states) {
      let state = current.state(index)
      for number in system.actions.indices {
        ignoringTraps { [matcher, action = shown.actions[number]] in
          if abridgesWideActions, matcher.isWide(number, in: state) {
            guard !titles.contains(action.name), action.mayBeEnabled(in: state) else { return }
            titles.insert(action.name)
            return found.append((action.name, [.name("…")]))
          }
          scan.forEachSuccessor(of: state, action: number) { choice, _ in
            let arguments = action.arguments(state, choice.ordinal)
            let title = TransitionSystem.title(action.name, arguments)
            if titles.insert(title).inserted { found.append((action.name, arguments)) }
            return found.count < limit
          }
        }
      }
    }
    return found
  }

  /// Enables symmetry reduction for state sets that are created from now on. Those sets merge states that differ only
  /// by a permutation of identities of the given kinds. Identities whose bits are set in `named` are never permuted.
  ///
  /// This is sound if no remaining line distinguishes the unnamed identities, since a line then matches either all of
  /// the merged states or none of them. The specification declares which kinds are interchangeable.
  package func mergeStates(upTo kinds: [(kind: Layout.IdentityKind, named: UInt64)]) {
    merging = StateMerging(system.layout, kinds) ?? merging
  }

  func replaceCurrent(by set: StateSet, lineCount: Int) {
    current = set
    previous.removeAll()
    self.lineCount = lineCount
    mostStates = max(mostStates, set.count)
  }

  func insert(_ state: UnsafePointer<UInt64>, into set: StateSet, broken: Int32) -> (index: Int, isNew: Bool) {
    guard let merging, set.hasKeys else { return set.insert(state, broken: broken) }
    return set.insert(state, key: merging.key(of: state), broken: broken)
  }

  /// The number of current states.
  package var stateCount: Int { current.count }

  func refreshShown() { if let naming { shown = naming() } }

  /// Whether the caller has asked the tracker to stop.
  package var isStopped: Bool { options.isStopped() }

  /// A cheap `isStopped` for inner loops, which polls only on every 256th call.
  var isStoppedSeldom: Bool {
    stopPolls &+= 1
    return stopPolls & 255 == 0 && isStopped
  }

  /// The approximate number of action instances tried so far.
  package var work: Int { matcher.work }

  // MARK: Beginning

  /// Starts tracking from the specification's initial states.
  ///
  /// - Throws: `EvaluationError` if a property cannot be evaluated in an initial state.
  package func begin() throws(EvaluationError) -> Outcome { try begin(in: system.initialStates.indices) }

  /// Restarts the tracker from the initial states with the given indices.
  package func begin(in numbers: Range<Int>) throws(EvaluationError) -> Outcome {
    let set = current
    set.removeAll()
    lastError = nil
    replaceCurrent(by: set, lineCount: 0)
    try catchingEvaluationErrors { [self] in
      for number in numbers {
        let state = system.initialStates[number]
        let (index, isNew) = insert(state, into: set, broken: brokenInvariant(state))
        if isNew { set.setNode(history.addInitial(number), of: index) }
      }
    }
    return outcome(of: current)
  }

  // MARK: Lines

  /// Advances the tracker by one log line. If the line does not match, the states stay unchanged, so that
  /// ``explain(_:)`` can use them.
  package func advance(_ observation: Observation) -> Outcome {
    if history.isFull { collectHistory(keeping: [previous, current]) }
    if sweeper?.isDue == true { sweep(keeping: [], [observation]) }
    lineCount += 1
    noteActor(observation, line: lineCount)

    if let stop = step(observation, from: current, into: next) {
      lineCount -= 1
      return stop
    }

    if next.count == 0 { return lastError.map { .fails($0, place: $1) } ?? .rejected }
    if let fault = lastError, firstError == nil { firstError = (fault.0, fault.1, lineCount) }
    swap(&previous, &current)
    swap(&current, &next)
    return outcome(of: current)
  }

  /// Explains why the line that ``advance(_:)`` has just rejected cannot be followed.
  package func explain(_ observation: Observation) -> Rejection {
    refreshShown()
    let analysis = RejectionAnalysis(self, observation)
    defer { disabledInstances = analysis.disabledInstances }
    return afterHiddenSteps(analysis.rejection)
  }

  /// Records the coverage goals that hold at the end of the log. Each line records coverage only for the states before
  /// it.
  package func noteLastStates() {
    guard options.countsCoverage else { return }
    for index in 0..<current.count {
      ignoringTraps { [coverage, current] in coverage.noteGoals(in: current[index]) }
    }
  }

  private static let rememberedActors = 512

  /// Only the most recent lines are remembered.
  func noteActor(_ observation: Observation, line: Int) {
    if actors.isEmpty && observation.actor == nil { return }
    if actors.isEmpty { actors = Array(repeating: (-1, nil), count: Self.rememberedActors) }
    actors[line % Self.rememberedActors] = (line, observation.actor)
  }

  /// Nil unless the mapping named an actor, and the line is still remembered.
  func actor(ofLine line: Int) -> Value? {
    guard !actors.isEmpty, line >= 0, actors[line % Self.rememberedActors].line == line else { return nil }
    return actors[line % Self.rememberedActors].actor?()
  }

  /// Fills `target` with the states that hidden steps and then a line lead to from `source`.
  ///
  /// - Returns: The reason if it stopped early, and otherwise nil. Evaluation errors are left in `lastError`.
  private func step(_ observation: Observation, from source: StateSet, into target: StateSet, skipsHidden: Bool = false)
    -> Outcome?
  {
    var source = source
    target.removeAll()
    if lastError != nil { lastError = nil }

    if hiddenLimit > 0, !skipsHidden {
      let (closed, isDone, failure) = addingHidden(to: source)
      if !isDone { return options.isStopped() ? .stopped : .tooMany }
      source = closed
      lastError = failure
      if !isTrial { mostStates = max(mostStates, source.count) }
    }

    let work = matcher.work
    let instance = matcher.onlyInstance(of: observation)
    for index in 0..<source.count {
      if index & 63 == 63 && options.isStopped() { return .stopped }
      if matcher.work &- work > lineWorkLimit { return .tooMany }
      workerState.pointee = WorkerState(parent: source.note(index).node, broken: source.note(index).broken)
      if countsCoverage && !isTrial { noteEnabled(in: source[index]) }
      if fails(observation, instance, from: source[index], into: target) {
        lastError = Recovery(self, observation, source.state(index), target).run() ?? lastError
      }
      if workerState.pointee.isTooMany { return .tooMany }
    }
    return nil
  }

  /// Ignores traps, since a guard that is unrelated to the line may fail.
  private func noteEnabled(in state: UnsafePointer<UInt64>) {
    ignoringTraps { [coverage] in coverage.noteEnabled(in: state) }
  }

  /// Fills `target` with the states after one event of a log with several processes.
  ///
  /// - Parameter number: The number of events up to and including this one.
  func step(_ event: LoggedEvent, number: Int, from source: StateSet, into target: StateSet) -> Outcome? {
    let before = lineCount
    lineCount = number
    history.begin(event)
    countsCoverage = false
    defer { lineCount = before }
    return step(event.observation, from: source, into: target)
  }

  /// Has the effect of an earlier `step` for the same event and state, which has found at most one instance.
  func repeatStep(
    _ event: LoggedEvent, number: Int, by choice: Path.Choice?, from parent: Int32, to state: UnsafePointer<UInt64>,
    _ target: StateSet
  ) {
    target.removeAll()
    if lastError != nil { lastError = nil }
    guard let choice else { return }
    history.begin(event)
    target.setNode(history.add(parent: parent, choice, line: number, isHidden: false), of: target.insert(state).index)
  }

  /// Fills `target` with the states after a line, without recording history or coverage.
  ///
  /// - Parameter isLazy: Whether to take hidden steps only if the line does not fit without them.
  func tryOut(_ observation: Observation, from source: StateSet, into target: StateSet, isLazy: Bool = false)
    -> StateSet
  {
    isTrial = true
    defer { isTrial = false }
    if isLazy, hiddenLimit > 0 {
      _ = step(observation, from: source, into: target, skipsHidden: true)
      if target.count > 0 { return target }
    }
    _ = step(observation, from: source, into: target)
    return target
  }

  /// The states after a line. Unlike `tryOut`, this returns nil if an error or a limit may have hidden one of them.
  func allResults(of observation: Observation, from source: StateSet) -> StateSet? {
    isTrial = true
    defer { isTrial = false }
    let target = StateSet(words: source.words)
    return step(observation, from: source, into: target) == nil && lastError == nil ? target : nil
  }

  /// The arguments for matching one log line from one state. A job is created for every state, so it avoids reference
  /// counting.
  private struct Job {
    let tracker: Unmanaged<LogTracker>
    let observation: UnsafePointer<Observation>
    let instance: Path.Choice?
    let origin: UnsafePointer<UInt64>
    let target: Unmanaged<StateSet>

    func run() {
      tracker._withUnsafeGuaranteedRef { tracker in
        target._withUnsafeGuaranteedRef { target in
          guard let instance else {
            return tracker.matcher.forEachMatch(from: origin, observation.pointee) {
              tracker.reach($0, from: origin, target)
            }
          }
          if let state = tracker.matcher.match(instance, from: origin, observation) {
            tracker.reach(state, from: origin, target)
          }
        }
      }
    }
  }

  /// Adds to `target` the states that a line leads to from one state. Returns true if an evaluation error ended that
  /// early.
  private func fails(
    _ observation: borrowing Observation, _ instance: Path.Choice?, from origin: UnsafePointer<UInt64>,
    into target: StateSet
  ) -> Bool {
    withUnsafePointer(to: observation) { observation in
      var job = Job(
        tracker: .passUnretained(self), observation: observation, instance: instance, origin: origin,
        target: .passUnretained(target))
      return withUnsafeMutablePointer(to: &job) { job in
        fault(in: job) { $0!.assumingMemoryBound(to: Job.self).pointee.run() } != nil
      }
    }
  }

  func reach(_ state: UnsafePointer<UInt64>, from origin: UnsafePointer<UInt64>, _ target: StateSet) {
    matcher.packing.pointee.clearPadding(UnsafeMutablePointer(mutating: state))
    let inherited = workerState.pointee.broken
    let broken = inherited < 0 && hasProperties ? brokenOnTheWay(origin, state) : inherited
    let (index, isNew) = insert(state, into: target, broken: broken)
    if isNew && workerState.pointee.isHidden { changed.append(index) }
    if isNew, target.count > 1, target.count > options.maxStates || target.memory > options.memory {
      workerState.pointee.isTooMany = true
    }
    if isTrial { return }

    if let onStep, !workerState.pointee.isHidden {
      for step in matcher.trail.indices {
        onStep(step == 0 ? origin : matcher.intermediate(step - 1), matcher.trail[step])
      }
    }
    if countsCoverage { coverage.noteTaken(matcher.trail, line: lineCount) }

    if isNew {
      if broken >= 0 && inherited < 0 && firstBroken == nil { firstBroken = (Int(broken), lineCount) }
      var node = workerState.pointee.parent
      for step in 0..<matcher.trail.count {
        node = history.add(parent: node, matcher.trail[step], line: lineCount, isHidden: workerState.pointee.isHidden)
      }
      target.setNode(node, of: index)
    }
    if !isNew && options.keepsAllWays && matcher.trail.count == 1 {
      history.addEdge(to: target.note(index).node, from: workerState.pointee.parent)
    }
  }

  private func brokenInvariant(_ state: UnsafePointer<UInt64>) -> Int32 {
    for property in invariants {
      workerState.pointee.part = .property(property.index)
      let holds = evaluating { property.holds(state) }
      if !holds { return Int32(property.index) }
    }
    workerState.pointee.part = nil
    return -1
  }

  /// The index of the first property that the steps just matched violate, or -1 if there is none. If no step was taken,
  /// nothing is checked, because the state has been checked before.
  func brokenOnTheWay(_ origin: UnsafePointer<UInt64>, _ state: UnsafePointer<UInt64>) -> Int32 {
    let count = matcher.trail.count
    var before = origin
    for step in 0..<count {
      let after = step == count - 1 ? state : matcher.intermediate(step)
      let broken = brokenInvariant(after)
      if broken >= 0 { return broken }
      for property in stepProperties {
        workerState.pointee.part = .property(property.index)
        let holds = evaluating { property.holds(before, after) }
        if !holds { return Int32(property.index) }
      }
      workerState.pointee.part = nil
      before = after
    }
    return -1
  }

  /// The outcome of a log line that matched, given the non-empty set of states after it.
  private func outcome(of set: StateSet) -> Outcome {
    mostStates = max(mostStates, set.count)
    for index in 0..<set.count where !set.note(index).isBroken { return .fits(set.count) }
    return .broken(property: Int(set.note(0).broken))
  }

  // MARK: Hidden steps

  /// The states of a set, and those that hidden steps lead to. The result is valid until the next call.
  private func addingHidden(to set: StateSet) -> (StateSet, isDone: Bool, Fault?) {
    withHidden.removeAll()
    for index in 0..<set.count {
      let note = set.note(index)
      withHidden.setNode(note.node, of: withHidden.insert(set[index], broken: note.broken).index)
    }
    let (isDone, fault) = addHidden(to: withHidden)
    return (withHidden, isDone, fault)
  }

  /// Runs the body with `current` extended to all states in which a line can happen, including those after hidden
  /// steps.
  package func afterHiddenSteps<Result>(_ body: () -> Result) -> Result {
    guard options.hidden.limit > 0 else { return body() }
    let plain = current
    let counted = countsCoverage
    countsCoverage = false
    current = addingHidden(to: plain).0
    defer {
      current = plain
      countsCoverage = counted
    }
    return body()
  }

  /// Adds the states that hidden steps lead to, level by level.
  ///
  /// - Returns: A flag that is false if the work was stopped or found too many states, and an evaluation error if one
  ///   occurred.
  func addHidden(to set: StateSet) -> (Bool, Fault?) {
    var fault: Fault?
    // The states that the last level has added, or has reached again without violating a property.
    var level = Array(0..<set.count)
    for _ in 0..<options.hidden.limit where !level.isEmpty {
      changed.removeAll(keepingCapacity: true)
      // Copy each state's metadata now, because updates made in this iteration must not take effect until the next one.
      let sources = level.map { (index: $0, note: set.note($0)) }
      for (number, source) in sources.enumerated() {
        if number & 63 == 63 && options.isStopped() { return (false, fault) }

        workerState.pointee = WorkerState(parent: source.note.node, broken: source.note.broken, isHidden: true)
        // Copy the state, since the set's storage may move as it grows.
        let origin = set.state(source.index)
        do {
          try catchingEvaluationErrors { [self] in
            matcher.forEachStep(from: origin, actions: options.hidden.actions) { [self] state in
              origin.withUnsafeBufferPointer { reach(state, from: $0.baseAddress!, set) }
            }
          }
        } catch {
          var steps = Observation()
          steps.alternatives = options.hidden.actions.map { [StepPattern(action: $0)] }
          fault = Recovery(self, steps, origin, set).run() ?? fault
        }
        if workerState.pointee.isTooMany { return (false, fault) }
      }
      level = changed
    }
    return (true, fault)
  }

  func emptySet() -> StateSet { StateSet(words: system.layout.words, keyWords: merging?.width ?? 0) }
}

extension ActionTable {
  /// Whether an instance is enabled. It is also true if there are too many to tell quickly.
  fileprivate func mayBeEnabled(in state: UnsafeRawPointer) -> Bool {
    constantInstanceCount > 100_000 || firstEnabled(in: state, from: 0, .max) >= 0
  }
}
