import DistCheckConformance
import DistCheckKernel
import DistCheckLogs
import DistCheckMappings
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckStateSpace

/// Tracks all states of a specification that match the driver's replies, as `verify` does for the lines of a log.
final class ModelJudge: Judge {
  private let system: TransitionSystem
  private let reply: Reply
  private let coverage: Coverage
  private let mapping: (() throws(Halt) -> LogInterpreter)?
  let table: StepTable
  @exclusivity(unchecked) private var tracker: LogTracker
  @exclusivity(unchecked) private var follower: LogFollower?
  @exclusivity(unchecked) var graph: StateGraph?
  /// Whether each action is hidden, and whether the driver can refuse the action.
  @exclusivity(unchecked) private(set) var isHidden: [Bool] = []
  @exclusivity(unchecked) private(set) var isRefusable: [Bool] = []
  /// Whether a refusable step may be requested before any run has encountered it. This is true when replaying a saved
  /// run.
  var trustsSteps: Bool = false
  private let decoder: PlainDecoder
  /// Nil for a view without a layout.
  private lazy var viewDecoders: [PlainDecoder?] = system.views.map { view in
    view.layout.map { PlainDecoder($0, hasDefaults: true) }
  }
  private let hasMapOfStructs: Bool
  private let results: ResultCheck
  private var initial: Int = 0
  /// The initial state of the current run as JSON, cached when a comparison first needs it.
  private var initialJSON: JSON?
  /// The notes of the replies, keyed by the tracker's line numbers.
  @exclusivity(unchecked) private var notes: [Int: [String]] = [:]
  private var refuses: JSON = .null
  private let scratch: UnsafeMutablePointer<UInt64>
  private let words: Int

  /// The step that was last requested. The closures in `usual` read it from here, so they need not be rebuilt for each
  /// step.
  @exclusivity(unchecked) private var asked: Step = Step("", [])
  /// For each action, a reusable observation that checks whether the requested step leads to the state in the reply.
  @exclusivity(unchecked) private var usual: [Observation] = []
  @exclusivity(unchecked) private var stateAlone: Observation = Observation()
  @exclusivity(unchecked) private var reported: JSON?
  @exclusivity(unchecked) private var lastCounted: [Int] = []
  /// A state in which the last step was requested.
  @exclusivity(unchecked) private(set) var source: [UInt64]
  /// Hashes of the (state, reply) pairs that are known to agree. They are cached because runs revisit states often.
  @exclusivity(unchecked) private var agreed: [UInt64] = Array(repeating: 0, count: 1 << 16)
  private var knownProbes: (steps: [Step], count: Int) = ([], 0)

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
    decoder = PlainDecoder(system.layout, hasDefaults: true)
    hasMapOfStructs = decoder.hasMapOfStructs
    words = system.layout.words
    scratch = .allocate(capacity: system.layout.words)
    source = system.initialStates[0]
    coverage.actions = system.actions.map { .init(name: $0.name) }
    lastCounted = system.actions.map { _ in -1 }

    stateAlone.alternatives = [[]]
    stateAlone.fields = [Self.field { [unowned self] in agrees($0) }]
    usual = system.actions.indices.map { action in
      var observation = stateAlone
      var pattern = StepPattern(action: action)
      pattern.admits = { [unowned self] in table.step($1, in: $0).hash == asked.hash }
      observation.alternatives = [[pattern]]
      return observation
    }
  }

  deinit { scratch.deallocate() }

  private static func field(_ agrees: @escaping (UnsafePointer<UInt64>) -> Bool) -> StateField {
    StateField(name: "state", isBefore: false) { question in
      guard case .agreement(_, let after) = question else { return .text("") }
      return .agrees(agrees(after.assumingMemoryBound(to: UInt64.self)))
    }
  }

  /// Whether the reply matches a state. As a fast path, it decodes the reply into a copy of the state, and compares
  /// values only if the copy has changed.
  private func agrees(_ state: UnsafePointer<UInt64>) -> Bool {
    guard let value = reply.fields.state else { return true }
    let key = mix(hash(state, width: words), reply.hash &+ UInt64(initial))
    if agreed[Int(key >> 48)] == key { return true }
    scratch.update(from: state, count: words)
    let isSame = (try? decoder.decode(value, of: reply, to: scratch)) != nil && equal(scratch, state, width: words)
    guard isSame || differences(state).isEmpty else { return false }
    agreed[Int(key >> 48)] = key
    return true
  }

  private func differences(_ state: UnsafePointer<UInt64>) -> [DriveReport.Difference] {
    reported = reported ?? reply.fields.state.map(completed)
    return reported.map {
      system.shownValue(of: Array(UnsafeBufferPointer(start: state, count: words))).differences(from: $0)
    } ?? []
  }

  private func completed(_ state: Int) -> JSON {
    let first: JSON = initialJSON ?? JSON(system.shownValue(of: system.initialStates[initial]))
    initialJSON = first

    let isPartial = reply.fields.partial != nil
    var json = decoder.completed(reply.json(state), initial: first, isPartial: isPartial)
    for case (let own?, let shown) in zip(viewDecoders, first.members.suffix(system.views.count)) {
      json = json.replacing(shown.key, by: own.completed(json[shown.key], initial: shown.value, isPartial: isPartial))
    }
    return json
  }

  // MARK: Steps that can be requested

  var stateHash: UInt64 { hash(tracker.current[0], width: words) }
  private var hasHidden: Bool { isHidden.contains(true) }

  var node: Int? { graph?.states.index(of: tracker.current[0]) }
  func isOnly(_ state: UnsafePointer<UInt64>) -> Bool {
    tracker.stateCount == 1 && equal(tracker.current[0], state, width: words)
  }
  func fits(_ state: UnsafePointer<UInt64>) -> Bool {
    tracker.afterHiddenSteps { tracker.current.index(of: state) != nil }
  }

  var probes: [Step] {
    knownProbes.steps += table.met[knownProbes.count...].filter { table.action(of: $0).map { isRefusable[$0] } == true }
    knownProbes.count = table.met.count
    return knownProbes.steps
  }

  private func evaluate(_ body: @escaping () -> Void) throws(Halt) {
    do { try catchingTraps(body) } catch { throw halt(error, Halt.outOfBounds) }
  }

  private func halt(_ error: EvaluationError, _ ending: (String) -> Halt = Halt.unchecked) -> Halt {
    system.renumber == nil
      ? .evaluation(error)
      : ending("the specification has an evaluation error at larger counter values: \(error.message)")
  }

  func canAsk(_ step: Step) throws(Halt) -> Bool {
    guard let action = table.action(of: step), !isHidden[action] else { return false }
    // A scenario of a larger model may name identities that the driver does not have.
    if isRefusable[action], trustsSteps || table.met.contains(where: { $0.hash == step.hash }) { return true }
    var count = 0
    try evaluate { [self] in
      count = tracker.afterHiddenSteps {
        (0..<tracker.stateCount).count { table.isEnabled(step, in: tracker.current[$0]) }
      }
    }
    return count > 0 && (hasHidden || count == tracker.stateCount)
  }

  func options(into steps: inout [Step]) throws(Halt) {
    var found: [Step] = []
    swap(&found, &steps)
    try evaluate { [self] in
      tracker.afterHiddenSteps {
        for state in 0..<(hasHidden ? min(16, tracker.stateCount) : 1) {
          for action in isHidden.indices where !isHidden[action] {
            table.forEachEnabled(action, in: tracker.current[state]) { step in
              let isNew = state == 0 ? found.last?.hash != step.hash : !found.contains { $0.hash == step.hash }
              if isNew,
                hasHidden || (1..<tracker.stateCount).allSatisfy({ table.isEnabled(step, in: tracker.current[$0]) })
              {
                found.append(step)
              }
              return true
            }
          }
        }
      }
    }
    swap(&found, &steps)
  }

  // MARK: Replies

  func begin(initial: Int) throws(Halt) {
    if let mapping {
      // Start each run with a fresh log mapping, because a mapping can keep state between lines.
      var options = tracker.options
      options.hidden = HiddenSteps()
      let interpreter = try mapping()
      do { follower = try LogFollower(system, interpreter, options, watchedLines: 0) } catch { throw Self.halt(error) }
      follower!.numberIdentities()
      tracker = follower!.tracker
    }
    if tracker.onStep == nil { tracker.onStep = { [unowned self] in note($1, in: $0) } }

    if isHidden.isEmpty { try learnActions() }
    try refuseLateSettings()
    if initial != self.initial { initialJSON = .none }
    self.initial = initial
    notes = [:]

    let outcome: LogTracker.Outcome
    do { outcome = try tracker.begin(in: initial..<initial + 1) } catch { throw .evaluation(error) }
    reported = nil
    _ = try isFitting(outcome)
    if mapping == nil, try !advance(stateAlone) { throw difference(after: "reset") }
  }

  private func learnActions() throws(Halt) {
    refuses = reply.fields.refuses.map(reply.json) ?? .array([])
    let names = system.actions.map { JSON.string($0.name) }
    guard refuses == true || refuses == .array(refuses.array.filter(names.contains)) else {
      throw .malformed(
        "\"refuses\" must be true or an array of action names; "
          + "the actions are \(system.actionNames.joined(separator: ", "))")
    }
    isHidden = names.indices.map(tracker.options.hidden.actions.contains)
    isRefusable = names.indices.map {
      !isHidden[$0] && (refuses == true ? !system.actions[$0].isAlwaysFault : refuses.array.contains(names[$0]))
    }
  }

  /// Rejects a reply that changes the settings, since only the first reply decides which steps are requested.
  private func refuseLateSettings() throws(Halt) {
    if mapping == nil, reply.fields.steps != nil {
      throw .malformed("this reply has \"steps\", but the first reply did not")
    }
    if let later = reply.fields.refuses, reply.json(later).sorted(arrays: true) != refuses.sorted(arrays: true) {
      throw .malformed("\"refuses\" has changed since the first reply")
    }
  }

  private func note(_ choice: Path.Choice, in state: UnsafePointer<UInt64>) {
    if lastCounted[choice.action] != coverage.steps { coverage.actions[choice.action].taken += 1 }
    lastCounted[choice.action] = coverage.steps
    guard let graph, let node = graph.states.index(of: state), let edge = graph.edge(choice, from: node) else { return }
    coverage.isTaken[edge] = true
  }

  func willAsk() { for word in 0..<words { source[word] = tracker.current[0][word] } }

  func follow(_ step: Step) throws(Halt) {
    let action = table.action(of: step)!
    asked = step
    reported = nil
    try refuseLateSettings()

    if let reason = reply.fields.refused {
      var disabled = stateAlone
      disabled.fields = [Self.field { [table] in !table.isEnabled(step, in: $0) }]
      guard try advance(disabled) else {
        let text = reply.kind(reason) == .boolean ? "" : ": \(reply.string(reason).prefix(300))"
        throw .found(Finding(.refused, "the code refuses \(step.title), which the specification enables\(text)"))
      }
      coverage.actions[action].refused += 1
      if mapping == nil, try !advance(stateAlone) { throw difference(after: "refusing \(step.title)", then: step) }
      if let follower, reply.fields.lines ?? reply.fields.state ?? reply.fields.other != nil {
        try followLines(by: follower, asked: [[]])
      }
    } else if let follower {
      try followLines(by: follower, asked: usual[action].alternatives)
    } else {
      try followStep(action, named: reply.step(insteadOf: step))
    }

    if mapping == nil { coverage.noteFields(of: reply) }
    if mapping == nil, hasMapOfStructs { noteLostRow() }
    coverage.maxStates = max(coverage.maxStates, tracker.stateCount)

    var isWithin = false
    try evaluate { [self] in
      isWithin = (0..<tracker.stateCount).contains { system.isWithinConstraint(tracker.current[$0]) }
    }
    if !isWithin { throw .outOfBounds("the state is outside the state constraint") }
  }

  /// Notes when a reply omits a struct from a map, although that struct no longer has its initial value. The
  /// implementation may have lost the entry, and the comparison would not notice.
  private func noteLostRow() {
    guard coverage.unchecked == nil, reply.fields.partial == nil, let state = reply.fields.state else { return }
    var lost: String?
    for index in 0..<tracker.stateCount {
      lost = decoder.lostKey(
        in: state, of: reply, tracker.current[index], initial: system.initialStates[initial], ofStructs: true)
      if lost == nil { return }
    }
    if let lost { coverage.noteLostKey(lost) }
  }

  /// `named` is the step that the implementation took instead of the requested step.
  private func followStep(_ action: Int, named: Step?) throws(Halt) {
    let taken = named ?? asked
    let hasResult = try results.expect(taken, asked: asked)
    if named == nil, !hasHidden, !hasResult, try advance(usual[action]) { return }

    var bare = Observation()
    bare.alternatives = named == nil ? usual[action].alternatives : try patterns(of: taken)
    var returning = bare
    returning.fields = [
      StateField(name: "result", isBefore: false) { [results] question in
        guard case .agreement(let before, let after) = question else { return .text("") }
        return .agrees(results.agrees(before, after))
      }
    ]

    guard try advance(hasResult ? returning : bare) else {
      if hasResult, try advance(bare) { throw results.difference(after: taken, trace: trace(of: 0)) }
      var finding = Finding(.forbidden, "the code takes \(taken.title), which the specification does not enable")
      finding.trace = trace(of: 0, then: taken)
      throw .found(finding)
    }
    guard try advance(stateAlone) else { throw difference(after: taken.title) }
  }

  private func patterns(of taken: Step) throws(Halt) -> [[StepPattern]] {
    guard let action = table.action(of: taken) else {
      throw .malformed("the action \"\(taken.action)\" is not one of \(system.actionNames.joined(separator: ", "))")
    }
    var pattern = StepPattern(action: action)
    pattern.admits = { [arguments = system.actions[action].arguments] state, choice in
      arguments(state, choice.ordinal).starts(with: taken.arguments) { $0.agrees(with: $1) }
    }
    return [[pattern]]
  }

  private func followLines(by follower: LogFollower, asked pattern: [[StepPattern]]) throws(Halt) {
    guard reply.fields.lines.map(reply.kind) ?? .array == .array else { throw .malformed("\"lines\" must be an array") }
    if reply.fields.lines != nil, reply.fields.state != nil {
      coverage.unchecked = "the mapping reads only \"lines\", and ignores \"state\" in the same reply"
    }

    let record = LogRecord()
    for line in reply.fields.lines.map({ Array(reply.children($0)) }) ?? [0] {
      do {
        try record.read(
          reply.json(line).string.map { Array($0.utf8) } ?? Array(reply.source(line)), file: "reply", line: 1)
      } catch { throw .malformed(error.reason) }

      var read: Observation?
      do { read = try follower.read(record)?.observation } catch {
        // Ignore the mapping's error if the driver refused the step, since such a reply need not have the usual fields.
        if case .log = error, line == 0, reply.fields.refused != nil, reply.fields.state == nil { return }
        throw Self.halt(error)
      }

      guard var observation = read ?? (line == 0 ? Observation() : nil) else { continue }
      if line == 0, observation.alternatives.isEmpty || reply.fields.refused != nil {
        observation.alternatives = pattern
      }
      if observation.isBlank {
        coverage.unchecked =
          "the mapping gives no step or value for one of the \"lines\"; to ignore it, call event.skip()"
      }
      for name in observation.fields.map(\.name) + observation.parameters.map(\.name) {
        coverage.note(field: fnv1a(name.utf8), name)
      }
      if try advance(observation) { continue }

      var finding = Finding(.difference, "the code differs after \(asked.title)")
      if line == 0, observation.alternatives.first?.first?.admits != nil {
        observation.alternatives[0][0].arguments = arguments(of: asked)
      }
      finding.details = follower.explanation(of: observation, number: tracker.lineCount, text: record.text(limit: 600))
        .split(separator: "\n").map(String.init)
      throw .found(finding)
    }
  }

  private func arguments(of step: Step) -> [StepPattern.Argument] {
    guard let action = table.action(of: step), case .ordinals(1..., let counts) = system.actions[action].identity,
      var rest = (0..<counts().reduce(1, *)).first(where: {
        table.step(.init(action: action, ordinal: $0), in: source).hash == step.hash
      })
    else { return [] }
    return counts().map { count in
      defer { rest /= count }
      return .ordinal(rest % count)
    }
  }

  private static func halt(_ failure: LogFailure) -> Halt {
    switch failure {
    case .log(let error):
      .malformed("the mapping cannot read the reply: \(error.path.isEmpty ? "" : "\(error.path): ")\(error.reason)")
    case .mapping(let reason, _), .usage(let reason):
      .failed(.init(code: Status.notASpecification.rawValue, message: reason))
    case .fault(let error, _): .evaluation(error)
    }
  }

  private func advance(_ observation: Observation) throws(Halt) -> Bool { try isFitting(track(observation)) }

  private func track(_ observation: Observation) -> LogTracker.Outcome {
    if !reply.notes.isEmpty { notes[tracker.lineCount + 1] = reply.notes }
    return tracker.advance(observation)
  }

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
      if mapping == nil, !hasHidden, !(0..<tracker.stateCount).contains(where: { agrees(tracker.current[$0]) }) {
        return true
      }
      var finding = Finding(violating: system.properties[property].name)
      finding.trace = trace(of: 0)
      finding.details = ["the specification allows these steps, so the model violates the property too"]
      throw .found(finding)
    }
  }

  // MARK: Findings

  private func difference(after title: String, then step: Step? = nil) -> Halt {
    var finding = Finding(.difference, "the code differs after \(title)")
    let all = (0..<min(1000, tracker.stateCount)).map { differences(tracker.current[$0]) }
    let nearest = all.indices.min { all[$0].count < all[$1].count }!
    finding.differences = Array(all[nearest].prefix(20))
    finding.trace = trace(of: nearest, then: step)
    finding.message +=
      " in " + all[nearest].prefix(3).map(\.path).joined(separator: ", ") + (all[nearest].count > 3 ? ", …" : "")

    if tracker.stateCount > 1 {
      finding.details = ["this is the closest of \(grouped(tracker.stateCount)) possible states"]
    }
    if let state = reply.fields.state,
      system.shownValue(of: tracker.current.state(nearest)).agrees(with: reply.json(state))
    {
      finding.details.append(
        "that key is missing from the reply; if the driver omits keys on purpose, add \"partial\": true to the reply")
    }
    if hasHidden {
      finding.details.append(
        "no sequence of up to \(counted(tracker.options.hidden.limit, "hidden step")) explains the difference")
    }
    return .found(finding)
  }

  func trace(then step: Step?) -> Report.Trace? {
    guard let step else { return trace(of: 0) }
    var observation = Observation()
    asked = step
    observation.alternatives = usual[table.action(of: step)!].alternatives
    return trace(of: 0, then: track(observation) == .rejected ? step : nil)
  }

  private func trace(of index: Int, then step: Step? = nil) -> Report.Trace? {
    guard var trace = unlessFailing({ [tracker] in tracker.trace(of: index) }) else { return nil }
    if let step { trace.append(step) }
    let own = tracker.lines(to: index).map { $0.flatMap { notes[$0] } ?? [] }
    return Report.Trace(trace, notes: own + (step == nil ? [] : [reply.notes]))
  }
}
