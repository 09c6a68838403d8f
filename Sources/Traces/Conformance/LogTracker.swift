import DistCheckKernel
import DistCheckRuntime

/// Follows a log through a specification: after each line it has the set of all states that the specification can be in.
///
/// The log is rejected by the line after which that set is empty. A state is left out of it only when no step that the
/// specification allows leads to it, so whatever is rejected is no behaviour of the specification as long as the mapping
/// says no more than the log does; and whatever is accepted is one.
///
/// The state constraint bounds a search, and is not asked. Invariants and properties of steps are evaluated in every state
/// and for every step. A behaviour that breaks one is followed further, but told from those that break none; once there are
/// none of these, the log breaks the property.
///
/// Memory is proportional to the set; see `BehaviourHistory` for what is kept of the past. Time for each line is
/// proportional to the instances that it may stand for, in every state of the set.
public final class LogTracker {
  public struct Options {
    /// No more states are kept at a time.
    public var maxStates = 1_000_000
    /// Bytes that the set of states may take.
    public var memory = 2 << 30
    public var hidden = HiddenSteps()
    /// Whether it is counted what the log exercises.
    public var countsCoverage = false
    public var historyLimit = 1 << 20
    /// Whether every path to a state is kept, for ``drawing(_:)``, and not the first alone.
    public var keepsAllWays = false
    /// Asked now and then; true stops the line at work.
    public var isStopped: () -> Bool = { false }

    public init() {}
  }

  public enum Outcome: Equatable {
    /// So many states are left.
    case fits(Int)
    case rejected
    /// Every behaviour that is left has broken a property, by its index.
    case broken(property: Int)
    /// There are more states than may be kept.
    case tooMany
    case stopped
    /// The specification fails wherever it could go on.
    case fails(EvaluationError, place: String)
  }

  let system: TransitionSystem
  /// The same system as a person is to see it: with the names that a log has for identities.
  public private(set) var shown: TransitionSystem
  /// Makes it what it is to be now, before a person is told something.
  public var naming: (() -> TransitionSystem)?
  /// Is told of each step that fits a line, with the state before it.
  @exclusivity(unchecked) package var onStep: ((UnsafePointer<UInt64>, Path.Choice) -> Void)?
  package let options: Options
  let matcher: StepMatcher
  let history: BehaviourHistory
  /// Makes the keys by which states are compared; nil if states are their own keys.
  @exclusivity(unchecked) private(set) var merging: StateMerging?
  @exclusivity(unchecked) package private(set) var lastError: Fault?
  private let hiddenLimit: Int
  private let hasProperties: Bool
  private let invariants: [PropertyChecks.StateCheck]
  private let stepProperties: [PropertyChecks.StepCheck]

  /// The states before the line that is read next, or before the one that was rejected.
  @exclusivity(unchecked) package private(set) var current: StateSet
  /// Those before the line before that.
  @exclusivity(unchecked) private(set) var previous: StateSet
  @exclusivity(unchecked) private var next: StateSet
  /// The states before a line, with those that hidden steps lead to. They are kept apart from `current`, so that a line
  /// that is tried again gets no more hidden steps than the first time.
  private var withHidden: StateSet
  /// Set while a line is only tried out: then nothing is recorded of it.
  @exclusivity(unchecked) private var isTrial = false
  @exclusivity(unchecked) private var stopPolls = 0
  /// Whether coverage is counted in all states that fit, and not along one behaviour at the end.
  @exclusivity(unchecked) private var countsCoverage: Bool
  /// Where a step has first failed although the line fitted by other steps.
  package private(set) var firstError: (fault: EvaluationError, part: String, line: Int)?
  /// Of the last explanation, by title, the instances that were not enabled, each with a state in which it was not.
  package private(set) var disabledInstances: [String: (state: [UInt64], choice: Path.Choice)] = [:]
  let workerState: UnsafeMutablePointer<WorkerState> = .copying([WorkerState()])
  @exclusivity(unchecked) private var actors: [(line: Int, actor: (() -> Value)?)] = []
  /// The indices of the states in a set that hidden steps have changed.
  @exclusivity(unchecked) private var changed: [Int] = []

  /// A line that takes more than so many instances is given up as one with too many states.
  @exclusivity(unchecked) public var lineWorkLimit = Int.max

  /// How many lines were followed.
  @exclusivity(unchecked) public private(set) var lineCount = 0
  /// The most states that there were after a line.
  @exclusivity(unchecked) public private(set) var mostStates = 0
  /// Steps that broke a property though another behaviour of the same log does not.
  public private(set) var firstBroken: (property: Int, line: Int)?
  public let coverage: LogCoverage

  /// An evaluation error, and the part of the specification that has it.
  package typealias Fault = (EvaluationError, String)

  /// The values that have to survive the jump of an evaluation error.
  struct WorkerState {
    var parent: Int32 = -1
    var broken: Int32 = -1
    var isHidden = false
    var isTooMany = false
    var part: SpecificationPart?
  }

  public init(_ system: TransitionSystem, options: Options = Options()) {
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
    (invariants, stepProperties) = (checks.invariants, checks.steps)
    hasProperties = !checks.invariants.isEmpty || !checks.steps.isEmpty
  }

  deinit {
    workerState.deallocate()
  }

  /// Begins in the states of a set, whatever led to them.
  func adopt(_ set: StateSet) {
    for index in 0..<set.count { _ = insert(set[index], into: current, broken: set.note(index).broken) }
  }

  /// A tracker in the same states, which goes its own way.
  public func copy() -> LogTracker {
    let other = LogTracker(system, options: options)
    other.naming = naming
    other.adopt(current)
    return other
  }

  /// One of the states; nil where there is none.
  public var firstState: Value? {
    refreshShown()
    return current.count > 0 ? shown.layout.value(at: current[0]) : nil
  }

  /// The steps that are enabled in at least one of the first states, each once, up to a limit. An action that fails has none.
  public func enabledSteps(limit: Int, ofFirst states: Int = .max) -> [(action: String, arguments: [Value])] {
    refreshShown()
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var found: [(action: String, arguments: [Value])] = []
    var titles: Set<String> = []
    for index in 0..<min(current.count, states) {
      let state = current.state(index)
      for number in system.actions.indices {
        ignoringTraps { [action = shown.actions[number]] in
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

  /// From now on new sets keep one of the states that differ only in an exchange of identities of these kinds, but of those
  /// that are named, whose bits are set.
  ///
  /// That is lawful where no line that is still to be followed tells such identities apart: then it fits one such state
  /// exactly if it fits the other. It is the specification that says which kinds are interchangeable.
  public func mergeStates(upTo kinds: [(kind: Layout.IdentityKind, named: UInt64)]) {
    merging = StateMerging(system.layout, kinds) ?? merging
  }

  /// Replaces the current states.
  func replaceCurrent(by set: StateSet, lineCount: Int) {
    current = set
    previous.removeAll()
    self.lineCount = lineCount
    mostStates = max(mostStates, set.count)
  }

  /// Adds a state to a set, under its key if states are merged.
  func insert(_ state: UnsafePointer<UInt64>, into set: StateSet, broken: Int32) -> (index: Int, isNew: Bool) {
    guard let merging, set.hasKeys else { return set.insert(state, broken: broken) }
    return set.insert(state, key: merging.key(of: state), broken: broken)
  }

  /// How many states there are.
  public var stateCount: Int { current.count }

  func refreshShown() { if let naming { shown = naming() } }

  /// Whether whoever asked for it wants it to stop.
  public var isStopped: Bool { options.isStopped() }

  /// `isStopped` for an inner loop: it asks only now and then.
  var isStoppedSeldom: Bool {
    stopPolls &+= 1
    return stopPolls & 255 == 0 && isStopped
  }

  /// How many instances of actions were tried, about.
  public var work: Int { matcher.work }

  // MARK: Beginning

  /// Begins in the initial states.
  ///
  /// - Throws: `EvaluationError` where a property cannot be evaluated in one.
  public func begin() throws(EvaluationError) -> Outcome { try begin(in: system.initialStates.indices) }

  /// Forgets all lines, and begins in some of the initial states.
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

  /// Follows a line. Where it cannot be followed the states before it stay, for ``explain(_:)``.
  public func advance(_ observation: Observation) -> Outcome {
    if history.isFull { history.collect([previous, current]) }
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

  /// Why the line that ``advance(_:)`` has just rejected cannot be followed.
  public func explain(_ observation: Observation) -> Rejection {
    refreshShown()
    let analysis = RejectionAnalysis(self, observation)
    defer { disabledInstances = analysis.disabledInstances }
    return afterHiddenSteps(analysis.rejection)
  }

  /// Counts what is true of the states at the end of a log, which no line follows.
  public func noteLastStates() {
    guard options.countsCoverage else { return }
    for index in 0..<current.count {
      ignoringTraps { [coverage, current] in coverage.noteGoals(in: current[index]) }
    }
  }

  private static let rememberedActors = 512

  /// Who acted in one of the last lines.
  func noteActor(_ observation: Observation, line: Int) {
    if actors.isEmpty && observation.actor == nil { return }
    if actors.isEmpty { actors = Array(repeating: (-1, nil), count: Self.rememberedActors) }
    actors[line % Self.rememberedActors] = (line, observation.actor)
  }

  /// Who acted, as far as that was said and is remembered.
  func actor(ofLine line: Int) -> Value? {
    guard !actors.isEmpty, line >= 0, actors[line % Self.rememberedActors].line == line else { return nil }
    return actors[line % Self.rememberedActors].actor?()
  }

  /// Replaces a set by the states after hidden steps and a line.
  ///
  /// - Returns: Why that was not done to its end, if it was not. `lastError` says what has failed.
  private func step(_ observation: Observation, from source: StateSet, into target: StateSet) -> Outcome? {
    var source = source
    target.removeAll()
    if lastError != nil { lastError = nil }
    if hiddenLimit > 0 {
      let (closed, isDone, failure) = addingHidden(to: source)
      if !isDone { return options.isStopped() ? .stopped : .tooMany }
      (source, lastError) = (closed, failure)
      if !isTrial { mostStates = max(mostStates, source.count) }
    }
    let (work, instance) = (matcher.work, matcher.onlyInstance(of: observation))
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

  /// A guard can fail that the line has nothing to do with.
  private func noteEnabled(in state: UnsafePointer<UInt64>) {
    ignoringTraps { [coverage] in coverage.noteEnabled(in: state) }
  }

  /// Replaces a set by the states after one of the events of several processes.
  ///
  /// - Parameter number: How many events there are up to this one.
  func step(_ event: LoggedEvent, number: Int, from source: StateSet, into target: StateSet) -> Outcome? {
    let before = lineCount
    (lineCount, history.event, countsCoverage) = (number, UInt32(truncatingIfNeeded: event.number), false)
    defer { lineCount = before }
    return step(event.observation, from: source, into: target)
  }

  /// Replaces a set by the states after a line, and records neither history nor coverage.
  func tryOut(_ observation: Observation, from source: StateSet, into target: StateSet) -> StateSet {
    isTrial = true
    defer { isTrial = false }
    _ = step(observation, from: source, into: target)
    return target
  }

  /// A line in one state. It holds no references, since it is made for each of them.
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

  /// Adds the states after a line in one state to a set, and says whether an evaluation error has ended that early.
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

  /// Takes note of a state that a line, or a hidden step, leads to.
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

  /// The property that the steps of the trail break first, or a state that they lead to; -1 where there is none. Without a step
  /// there is nothing that was not looked at before.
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

  /// The outcome of a line that has left at least one state.
  private func outcome(of set: StateSet) -> Outcome {
    mostStates = max(mostStates, set.count)
    for index in 0..<set.count where set.note(index).broken < 0 { return .fits(set.count) }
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

  /// Runs the body in the states in which a line can happen: the current ones, and those that hidden steps lead to.
  package func afterHiddenSteps<Result>(_ body: () -> Result) -> Result {
    guard options.hidden.limit > 0 else { return body() }
    let (plain, counted) = (current, countsCoverage)
    countsCoverage = false
    current = addingHidden(to: plain).0
    defer { (current, countsCoverage) = (plain, counted) }
    return body()
  }

  /// Adds what hidden steps lead to, level by level.
  ///
  /// - Returns: False where there are too many states, or where it was stopped; and what fails.
  func addHidden(to set: StateSet) -> (Bool, Fault?) {
    var fault: Fault?
    // The states that the last level has added, or has reached again without breaking a property.
    var level = Array(0..<set.count)
    for _ in 0..<options.hidden.limit where !level.isEmpty {
      changed.removeAll(keepingCapacity: true)
      // As they are now: what this level changes counts for the next one.
      let sources = level.map { (index: $0, note: set.note($0)) }
      for (number, source) in sources.enumerated() {
        if number & 63 == 63 && options.isStopped() { return (false, fault) }
        workerState.pointee = WorkerState(parent: source.note.node, broken: source.note.broken, isHidden: true)
        // The set may move while it grows.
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

  /// A set of the same kind, empty.
  func emptySet() -> StateSet { StateSet(words: system.layout.words, keyWords: merging?.width ?? 0) }
}
