import DistCheckConformance
import DistCheckKernel
import DistCheckMappings
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckStateSpace

/// Tracks all states of a specification that match the driver's replies, as `verify` does for the lines of a log.
///
/// A reply may omit fields, and the implementation may take hidden steps, so several states can match. The judge turns
/// each reply into one or more `Observation`s, and a `LogTracker` keeps the states that fit them. A run fails when no
/// state fits. With a log mapping, the mapping makes the observations. Without one, `StateComparison` compares the
/// reply's `state`.
///
/// This file starts a run and advances the tracker. The extensions choose the steps to request (`+Requests`), follow
/// replies (`+Replies`, `+LogLines`) and describe failures (`+Findings`).
///
/// The judge keeps these invariants:
///
/// - Once a run has begun, the tracker has at least one state, because a rejected observation leaves the states as they
///   were. The judge can therefore try a weaker observation next, or compare those states with the reply.
/// - The first reply fixes which actions are hidden or refusable.
/// - The driver's session overwrites `reply` in place, so `reply` is always the latest reply.
final class ModelJudge: Judge {
  let system: TransitionSystem
  let reply: Reply
  let coverage: Coverage
  let table: StepTable
  let comparison: StateComparison
  let omissions: OmittedFields
  let results: ResultCheck
  /// The size of a state, in words.
  let words: Int
  /// Makes the interpreter of the log mapping. Nil if the replies are compared directly.
  let mapping: (() throws(Halt) -> LogInterpreter)?

  // MARK: The current run

  @exclusivity(unchecked) private(set) var tracker: LogTracker
  /// Applies the log mapping, if there is one. `tracker` is then the follower's tracker.
  @exclusivity(unchecked) private(set) var follower: LogFollower?
  /// The notes of the replies, keyed by the tracker's line numbers.
  @exclusivity(unchecked) private(set) var notes: [Int: [String]] = [:]
  /// The step that was last requested. The closures in `askedStepAndState` read it from here, so they need not be
  /// rebuilt for each step.
  @exclusivity(unchecked) var asked: Step = Step("", [])
  /// A state in which the last step was requested.
  @exclusivity(unchecked) private(set) var source: [UInt64]

  // MARK: Settings

  /// Whether each action is hidden, and whether the driver can refuse the action. Both are empty before the first run.
  @exclusivity(unchecked) private(set) var isHidden: [Bool] = []
  @exclusivity(unchecked) private(set) var isRefusable: [Bool] = []
  /// The `refuses` member of the first reply.
  private var refuses: JSON = .null
  /// Whether a refusable step may be requested before any run has encountered it. This is true when replaying a saved
  /// run.
  var trustsSteps: Bool = false
  /// The state graph, if a tour needs to know which of its edges were taken.
  @exclusivity(unchecked) var graph: StateGraph?

  // MARK: Values that all runs reuse

  /// An observation that takes no step, and keeps the states that match the reply.
  @exclusivity(unchecked) private(set) var stateAlone: Observation = Observation()
  /// For each action, an observation that checks whether the requested step leads to the state in the reply.
  @exclusivity(unchecked) private(set) var askedStepAndState: [Observation] = []
  /// For each action, the value of `coverage.steps` when the action was last counted as taken.
  @exclusivity(unchecked) private var lastCounted: [Int] = []
  /// The refusable steps among the first `examined` steps of `table.met`.
  var knownProbes: (steps: [Step], examined: Int) = ([], 0)

  init(
    _ system: TransitionSystem, _ reply: Reply, _ coverage: Coverage, _ options: LogTracker.Options,
    mapping: (() throws(Halt) -> LogInterpreter)?
  ) throws(Halt) {
    results = try ResultCheck(system, reply, coverage)
    self.system = system
    self.reply = reply
    self.coverage = coverage
    self.mapping = mapping
    table = StepTable(system)
    tracker = LogTracker(system, options: options)
    comparison = StateComparison(system, reply)
    omissions = OmittedFields(system, reply, coverage)
    words = system.layout.words
    source = system.initialStates[0]
    coverage.actions = system.actions.map { .init(name: $0.name) }
    lastCounted = system.actions.map { _ in -1 }

    stateAlone.alternatives = [[]]
    stateAlone.fields = [Self.stateField { [comparison] state in comparison.agrees(with: state) }]
    askedStepAndState = system.actions.indices.map { action in
      var observation = stateAlone
      var pattern = StepPattern(action: action)
      pattern.admits = { [unowned self] state, choice in table.step(choice, in: state).hash == asked.hash }
      observation.alternatives = [[pattern]]
      return observation
    }
  }

  /// A field of an observation that tests the state after the observed steps.
  static func stateField(_ agrees: @escaping (UnsafePointer<UInt64>) -> Bool) -> StateField {
    StateField(name: "state", isBefore: false) { question in
      guard case .agreement(_, let after) = question else { return .text("") }
      return .agrees(agrees(after.assumingMemoryBound(to: UInt64.self)))
    }
  }

  var hasHidden: Bool { isHidden.contains(true) }

  // MARK: Starting a run

  func begin(initial: Int) throws(Halt) {
    if let mapping { try startFollower(mapping()) }
    if tracker.onStep == nil {
      tracker.onStep = { [unowned self] state, choice in noteTaken(choice, in: state) }
    }

    if isHidden.isEmpty { try learnActions() }
    try refuseLateSettings()
    comparison.beginRun(initial: initial)
    notes = [:]

    let outcome: LogTracker.Outcome
    do { outcome = try tracker.begin(in: initial..<initial + 1) } catch { throw .evaluation(error) }
    comparison.forgetReply()
    _ = try isFitting(outcome)
    guard mapping == nil else { return }
    guard try advance(stateAlone) else { throw difference(after: "reset") }
    omissions.examine(isStep: false, among: tracker.stateCount) { UnsafePointer(tracker.current[$0]) }
  }

  /// Starts a run with a fresh log mapping, because a mapping can keep state between lines.
  private func startFollower(_ interpreter: LogInterpreter) throws(Halt) {
    var options = tracker.options
    options.hidden = HiddenSteps()
    let fresh: LogFollower
    do { fresh = try LogFollower(system, interpreter, options, watchedLines: 0) } catch { throw Self.halt(error) }
    follower = fresh
    fresh.numberIdentities()
    tracker = fresh.tracker
  }

  private func learnActions() throws(Halt) {
    refuses = reply.fields.refuses.map(reply.json) ?? .array([])
    let names = system.actions.map { JSON.string($0.name) }
    let refusesAll = refuses == true
    let listsOnlyActions = refuses == .array(refuses.array.filter(names.contains))
    guard refusesAll || listsOnlyActions else {
      throw .malformed(
        "\"refuses\" must be true or an array of action names; "
          + "the actions are \(system.actionNames.joined(separator: ", "))")
    }
    isHidden = names.indices.map(tracker.options.hidden.actions.contains)
    isRefusable = names.indices.map { action in
      if isHidden[action] { return false }
      return refusesAll ? !system.actions[action].isAlwaysFault : refuses.array.contains(names[action])
    }
  }

  /// Rejects a reply that changes the settings, since only the first reply decides which steps are requested.
  func refuseLateSettings() throws(Halt) {
    if mapping == nil, reply.fields.steps != nil {
      throw .malformed("this reply has \"steps\", but the first reply did not")
    }
    if let later = reply.fields.refuses, reply.json(later).sorted(arrays: true) != refuses.sorted(arrays: true) {
      throw .malformed("\"refuses\" has changed since the first reply")
    }
  }

  // MARK: Advancing the tracker

  func willAsk() {
    for word in 0..<words { source[word] = tracker.current[0][word] }
  }

  /// Moves on to the states that fit an observation. Returns false, and keeps the current states, if none fits.
  func advance(_ observation: Observation) throws(Halt) -> Bool { try isFitting(track(observation)) }

  func track(_ observation: Observation) -> LogTracker.Outcome {
    if !reply.notes.isEmpty { notes[tracker.lineCount + 1] = reply.notes }
    return tracker.advance(observation)
  }

  /// Whether an observation fits. An outcome that ends the run is thrown.
  private func isFitting(_ outcome: LogTracker.Outcome) throws(Halt) -> Bool {
    // Stop on an evaluation error. The tracker's recovery would try steps other than the one that the driver was asked
    // to take.
    if let failure = tracker.lastError, !hasHidden { throw halt(failure.0) }
    switch outcome {
    case .fits: return true
    case .rejected: return false
    case .stopped: throw .stopped
    case .tooMany: throw .unchecked("more than \(grouped(tracker.options.maxStates)) states match the replies")
    case .fails(let error, _): throw halt(error)
    case .broken(let property):
      // If the implementation did not reach the violating state, report a state mismatch rather than a violation.
      if mapping == nil, !hasHidden, !replyMatchesSomeState { return true }
      throw violation(ofProperty: property)
    }
  }

  private var replyMatchesSomeState: Bool {
    (0..<tracker.stateCount).contains { comparison.agrees(with: tracker.current[$0]) }
  }

  /// Records the coverage of a step that the tracker has matched.
  private func noteTaken(_ choice: Path.Choice, in state: UnsafePointer<UInt64>) {
    // One request can match in many states, but counts only once for each action.
    if lastCounted[choice.action] != coverage.steps { coverage.actions[choice.action].taken += 1 }
    lastCounted[choice.action] = coverage.steps
    guard let graph, let node = graph.states.index(of: state), let edge = graph.edge(choice, from: node) else { return }
    coverage.isTaken[edge] = true
  }

  // MARK: Evaluation errors

  /// Runs the specification's code outside the tracker, and turns an evaluation error into a `Halt`.
  ///
  /// The error leaves `body` by a long jump, so `body` must not hold `inout` access to a captured variable while it
  /// runs the specification.
  func evaluate(_ body: @escaping () -> Void) throws(Halt) {
    do { try catchingTraps(body) } catch { throw halt(error, Halt.outOfBounds) }
  }

  /// The search renumbers counters, but a run does not. So with counters, an evaluation error may only mean that the
  /// run has outgrown the model, and `ending` says how to end that run.
  private func halt(_ error: EvaluationError, _ ending: (String) -> Halt = Halt.unchecked) -> Halt {
    guard system.renumber != nil else { return .evaluation(error) }
    return ending("the specification has an evaluation error at larger counter values: \(error.message)")
  }
}
