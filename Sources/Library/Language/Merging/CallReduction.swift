import DistCheckKernel
import DistCheckRuntime

/// Reduces the search of a program with calls, by merging private steps and skipping covered states.
///
/// A step is private if no other thread or property can observe it. A state is covered if another state differs from it
/// only by having extra late requests or by having used fewer faults. See Documentation/Engine/MergedCalls.md.
///
/// The reduction starts with the assumption that nothing observes the processes or their messages. Whenever the search
/// disproves an assumption, it restarts with a weaker reduction.
final class CallReduction: CallReducing {
  struct Settings {
    var merges: Bool
    var covers: Bool
    /// Whether to serve late requests that have no effect as early as possible. A request is late if its caller no
    /// longer waits for the reply. `refutedShapes` lists the kinds of request that turned out to have an effect after
    /// all.
    var drains: Bool
    var refutedShapes: Set<RequestShape> = []
    /// Whether to give up if the plain search, which can use the transition cache, is probably faster.
    var needsGain: Bool
    var prefersChoices: Bool = true
    var inspectedMarks: Set<Int> = []
    /// Whether a crash before a reply is the same as the handler's step followed by a crash. A `Step` property or the
    /// state constraint can see the difference. A quorum call that ends early relies on this, because a late request
    /// has no crash before its reply.
    var splitsCrashes: Bool = true
    var hasSetters: Bool = SourceTraits.hasSetters
  }

  /// The parts of the reduction that are built for one search, and replaced when the search restarts.
  private struct Attempt {
    let rules: MergeRules
    let merger: StepMerger
    let monitor: MergeMonitor
    let objections: Objections
    let origins: [StepMerger.Origin]
    let priority: ChoicePriority
    var drain: RequestDrain?

    var refutedShapes: [RequestShape] { drain?.refutedShapes ?? [] }
    var isOutdated: Bool { monitor.hasNewObservations || !objections.raised.isEmpty || !refutedShapes.isEmpty }
  }

  var settings: Settings
  private let programs: ProgramLowering
  private let normalizer: UnsafePointer<Normalizer>?
  private let forbiddenState: PagedMemory?
  private var attempt: Attempt?
  private var notes: [String] = []

  init(_ programs: ProgramLowering, _ normalizer: UnsafePointer<Normalizer>?, _ plan: SearchPlan) {
    self.programs = programs
    self.normalizer = normalizer
    settings = Settings(
      merges: plan.isOn(.mergedCalls), covers: plan.isOn(.covering), drains: plan.isOn(.lateRequests),
      needsGain: plan.requestedFeatures.wanted.contains(.tables) && !plan.requestedFeatures.demanded.contains(.tables))
    forbiddenState = PagedMemory(byteCount: programs.layout.stride, sparse: true, largePages: false)
    forbiddenState?.forbid(first: programs.layout.stride)

    // Privacy probes work only if reading this memory traps, so check that it does.
    let isReadable = forbiddenState.map { memory in unlessFailing { memory.base.load(as: UInt8.self) } != nil }
    if isReadable != false { giveUp(because: "memory protection is not available on this system") }
  }

  deinit { forbiddenState?.release() }

  var isActive: Bool { settings.merges || settings.covers }

  var isOutdated: Bool { attempt?.isOutdated ?? false }

  func keepPathsShort() { settings.prefersChoices = false }

  // MARK: Reducing

  func applied(to system: TransitionSystem) -> TransitionSystem {
    if system.failsToRefineAtOnce { giveUp(because: "an initial state violates the refinement") }
    if system.properties.contains(where: { $0.kind == .step }) { settings.splitsCrashes = false }

    while true {
      for objection in attempt?.objections.raised ?? [] { accept(objection) }
      settings.refutedShapes.formUnion(attempt?.refutedShapes ?? [])
      attempt = nil
      guard isActive, let forbiddenState else {
        for observations in programs.roles.flatMap(\.observations) { observations.endRecording() }
        return system
      }

      for observations in programs.roles.flatMap(\.observations) { observations.beginRecording() }
      let rules = MergeRules(programs, marked(system), settings)
      let objections = Objections()
      let monitor = MergeMonitor(rules, objections)
      let merger = StepMerger(rules, normalizer, objections, forbiddenState: forbiddenState.base)
      let origins = system.actions.indices.map {
        StepMerger.Origin(
          role: programs.flows[$0]?.role, service: rules.channel(ofAction: $0), isNeedless: rules.isNeedlessLoss($0))
      }
      var attempt = Attempt(
        rules: rules, merger: merger, monitor: monitor, objections: objections, origins: origins,
        priority: ChoicePriority(rules.choices, merger, objections))
      self.attempt = attempt
      guard survivesWalks(attempt) else { continue }

      attempt.drain = chooseDrain(attempt)
      if let drain = attempt.drain { merger.drained = drain.entries }
      self.attempt = attempt
      if !isOutdated { giveUpUnlessWorthwhile(attempt) }
      if isActive && !isOutdated { return reduced(by: attempt) }
    }
  }

  /// A copy of the system whose services are marked, so that any code that inspects their messages fails.
  private func marked(_ system: TransitionSystem) -> TransitionSystem {
    let channels = MergeRules(programs, system, settings).channels
    let fields = channels.map(\.service.site.field)
    let states = system.initialStates.map { state in
      state.changed { state in
        let bytes = state.assumingMemoryBound(to: UInt8.self)
        for channel in channels { bytes[channel.replies.transport] |= channel.mark << InertRequests.markShift }
      }
    }

    var marked = system
    marked.setLayout(system.layout.withMarks(inNetwork: 1, of: fields), initialStates: states)
    marked.ownLayout = system.ownLayout?.withMarks(inNetwork: 1, of: fields)
    return marked
  }

  private func reduced(by attempt: Attempt) -> TransitionSystem {
    let rules = attempt.rules
    var reduced = rules.system
    reduced.initialStates = leavingEndlessEvaluations(after: .seconds(5)) {
      rules.system.initialStates.map { start(from: $0, attempt).state }
    }
    // Drop the `Show` values. They appear only in traces, so their reads must not count as observations.
    reduced.views = []

    let preferred = attempt.priority.actions
    for (index, origin) in attempt.origins.enumerated() {
      let priority = preferred.isEmpty || preferred.contains(index) ? nil : attempt.priority
      let action = rules.unnumbered(index)
      reduced.actions[index].expand = { [merger = attempt.merger] state, buffer, first, limit in
        if priority?.isPending(in: state) == true { return -1 }

        var successor = buffer.pointee.next
        let next = action.expand(state, buffer, first, limit)
        while successor < buffer.pointee.next {
          merger.extend(successor, from: state, by: origin)
          successor += buffer.pointee.stride
        }
        return next
      }
    }

    reduced.properties = reduced.properties.map { checkingSkippedLines($0, attempt) }
    let test = PropertyTable.Predicate.always {
      [monitor = attempt.monitor, priority = attempt.priority, drain = attempt.drain] state in
      guard monitor.check(state) else { return true }
      priority.check(state)
      drain?.check(state)
      return true
    }
    reduced.properties.append(
      PropertyTable(
        name: "reduced calls hide nothing", location: programs.roles[0].declaration.location, predicate: test))

    if !coveredFields(rules).isEmpty {
      reduced.reductions.covering = Covering(
        lists: coveredChannels(rules).map(\.requests), faultCounts: rules.faultCounts)
    }
    return reduced
  }

  private func checkingSkippedLines(_ property: PropertyTable, _ attempt: Attempt) -> PropertyTable {
    // These invariants run parts of a program, which need the real program counters.
    guard !(programs.assertions.map(\.name) + [LateRequests.testName]).contains(property.name) else { return property }

    var checked = property
    switch property.predicate {
    case .always(let holds):
      checked.predicate = .always(SkippedLineCheck(holds, usualValue: true, attempt.merger, attempt.objections).value)
    case .sometimes(let holds):
      checked.predicate = .sometimes(
        SkippedLineCheck(holds, usualValue: false, attempt.merger, attempt.objections).value)
    case .step, .possible, .temporal: break
    }
    return checked
  }

  private func coveredChannels(_ rules: MergeRules) -> [MergeRules.Channel] {
    rules.channels.filter { rules.isCovered($0) && $0.hasLateRequests }
  }

  private func coveredFields(_ rules: MergeRules) -> [String] {
    coveredChannels(rules).map(\.service.site.field)
      + (settings.covers && !rules.faultCounts.isEmpty ? ["fault budget"] : [])
  }

  /// An initial state after its private steps. If one of them fails, the search takes them one by one.
  private func start(from initial: [UInt64], _ attempt: Attempt) -> (state: [UInt64], choices: [Path.Choice]) {
    let extended: (state: [UInt64], choices: [Path.Choice])? = unlessFailing {
      var choices: [Path.Choice] = []
      let state = initial.changed { state in evaluating { attempt.merger.extend(initial: state, noting: &choices) } }
      return (attempt.rules.system.canonical(state), choices)
    }
    return extended ?? (initial, [])
  }

  // MARK: Learning

  /// Runs a few random walks, which find most of the code that observes processes or messages long before a search
  /// would. They also show which steps are not worth trying to merge, and which lines merged steps skip. None of this
  /// affects the verdict.
  ///
  /// - Returns: False if the attempt has to be replaced.
  private func survivesWalks(_ attempt: Attempt) -> Bool {
    SideBudget.current.run(.preparation, atMost: .seconds(5)) { survivesWalks(attempt, until: $0) }
  }

  private func survivesWalks(_ attempt: Attempt, until limit: EvaluationLimit) -> Bool {
    let system = reduced(by: attempt)
    let records = attempt.merger.records

    for seed in 0..<8 where !limit.isReached {
      let walk = PlainWalk(system, seed: seed)
      do {
        try catchingTraps(wantsFrames: false) { walk.take(steps: 60, evaluating: true, checksLiveness: false) }
      } catch {
        if learn(from: error) { return false }
      }
      if isOutdated { return false }

      // Stop trying to merge actions whose probes have trapped, because handling a signal takes far longer than a step.
      for action in records.indices where records[action].hasTrapped { records[action].isExcluded = true }
    }

    attempt.merger.isLearning = false
    attempt.priority.endLearning()
    for (action, record) in records.enumerated() {
      records[action] = StepMerger.Record(isExcluded: record.isExcluded || record.wasTried && !record.wasPrivate)
    }
    return true
  }

  /// Chooses the late requests to serve early, which are those that have no effect in any state of a few random walks.
  /// The search then repeats this test in the states that it reaches.
  private func chooseDrain(_ attempt: Attempt) -> RequestDrain? {
    guard settings.merges, settings.drains, attempt.rules.channels.contains(where: \.hasLateRequests) else {
      return nil
    }
    return SideBudget.current.run(.preparation, atMost: .seconds(5)) { chooseDrain(attempt, until: $0) }
  }

  private func chooseDrain(_ attempt: Attempt, until limit: EvaluationLimit) -> RequestDrain? {
    let channels = attempt.rules.channels.filter(\.hasLateRequests)
    let system = reduced(by: attempt)
    let states = PlainWalk.sample(of: system, walks: 16, steps: 60, until: limit)

    var chosen: [RequestShape] = []
    var room = RequestShape.maxProbes
    for shape in channels.flatMap({ RequestShape.all(of: $0, in: states) }) {
      guard shape.cost <= room, !settings.refutedShapes.contains(shape), !limit.isReached else { continue }

      let drain = RequestDrain([shape], attempt.rules, attempt.merger.services, normalizer)
      let isInert: Bool? = unlessFailing {
        for state in states { evaluating { drain.check(state) } }
        return true
      }
      guard isInert == true else { continue }
      chosen.append(shape)
      room -= shape.cost
    }
    return chosen.isEmpty ? nil : RequestDrain(chosen, attempt.rules, attempt.merger.services, normalizer)
  }

  private func giveUpUnlessWorthwhile(_ attempt: Attempt) {
    guard settings.needsGain, attempt.drain == nil, attempt.priority.actions.isEmpty else { return }

    let obstacle = SideBudget.current.run(.preparation, atMost: .seconds(5)) { _ in
      GainEstimate(rules: attempt.rules, merger: attempt.merger, origins: attempt.origins).obstacle()
    }
    guard let call = obstacle else { return }

    giveUp(
      because: "the replies of \"\(call)\" cannot be merged, so the plain search is probably faster; "
        + "collect them with into:, or pass --tables never to reduce anyway")
  }

  private func learn(from error: EvaluationError) -> Bool {
    guard case .messages(let mark)? = ErasedRead(error), settings.inspectedMarks.insert(mark).inserted else {
      return false
    }

    for channel in attempt?.rules.channels ?? [] where channel.mark == mark {
      notes.append(
        "the calls of \(channel.service.site.field) were not reduced, because some code inspects its messages")
    }
    return true
  }

  private func accept(_ objection: Objections.Kind) {
    switch objection {
    case .deadlock where settings.covers:
      settings.covers = false
      notes.append("no covering, because in some state only a late request or a fault prevents a deadlock")
    case .deadlock: giveUp(because: "a skipped state may be a deadlock")
    case .stuttering: giveUp(because: "a Step property is false for a step that changes nothing")
    case .replacement: giveUp(because: "an effect replaces a whole Processes, Method or Service value")
    case .constraint: settings.splitsCrashes = false
    case .choice: settings.prefersChoices = false
    case .observation: break
    }
  }

  private func giveUp(because reason: String) {
    if isActive { notes = ["calls were not reduced, because \(reason)"] }
    settings.merges = false
    settings.covers = false
  }

  func refine(after fault: CheckResult.Fault) -> ErasureLesson { learn(from: fault.fault) ? .learned : .unrelated }

  /// Turns the reduction off, and returns whether it was on. An error in a merged step would be blamed on the step
  /// before it, so the plain search has to find the error again.
  func withdraw(after fault: CheckResult.Fault?) -> Bool {
    guard isActive else { return false }
    if attempt?.drain != nil {
      // The probes also run handlers in states that no request reaches, where a correct handler may fail.
      settings.drains = false
      return true
    }

    giveUp(because: fault == nil ? "a trace could not be completed" : "the reduced search hit an evaluation error")
    return true
  }

  // MARK: Results

  func lift(_ path: Path, from abstract: TransitionSystem, to concrete: TransitionSystem, isDeadlock: Bool) -> Path? {
    guard let attempt else { return path }
    let system = attempt.rules.system
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    var (state, choices) = start(from: system.initialStates[path.initial], attempt)
    for choice in path.choices {
      guard let next = scan.successor(of: state, choice) else { return nil }
      choices.append(choice)
      state = next.changed { next in
        evaluating { attempt.merger.extend(next, from: state, by: attempt.origins[choice.action], noting: &choices) }
      }
    }
    return Path(initial: path.initial, choices: choices)
  }

  func describe(in result: inout CheckResult) {
    result.facts.callNotes = notes
    guard let attempt else { return }

    // Remove the monitor's internal invariant from the results. It is the last invariant, before the deadlock check.
    if let index = result.properties.lastIndex(where: { $0.kind == .always }) { result.properties.remove(at: index) }
    result.facts.coveredFields = coveredFields(attempt.rules)
    result.facts.hasServedRequestsEarly = attempt.merger.records.contains { $0.hasDrained }

    let preferred = attempt.priority.actions
    for (index, record) in attempt.merger.records.enumerated() {
      let name = result.actions[index].name
      if preferred.contains(index) { result.facts.mergedSteps.append("\(name) (choice)") }
      // This server might have been enabled if another one had not served its requests early.
      if attempt.drain?.hasTakenProbe[index] == true && result.actions[index].coverage.enabled == 0 {
        result.actions[index].isOptional = true
      }
      guard record.wasMerged || record.hasDrained else { continue }

      result.facts.mergedSteps.append(record.wasMerged ? name : "\(name) (late request)")
      // The search has not counted these steps, but the report must not say that the action was never enabled.
      result.actions[index].coverage.enabled = max(1, result.actions[index].coverage.enabled)
      result.actions[index].coverage.taken = max(1, result.actions[index].coverage.taken)
    }
  }
}
