import DistCheckConformance
import DistCheckKernel
import DistCheckMappings
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckStateSpace
import DistCheckSystem
import Synchronization

/// Model-based testing of one implementation. A campaign runs the scenarios and counterexamples, a tour of the model's
/// transitions, and random walks. It stops when a run fails.
package final class Campaign {
  /// The source of a planned run: a scenario, or a model that is expected to have a counterexample.
  package struct Source {
    var name: String
    var isScenario: Bool
    /// Finds the steps to run. Returns nil if there is no such execution, or if none is found within the given time.
    var plan: (Duration) -> Plan?

    package init(name: String, isScenario: Bool, plan: @escaping (Duration) -> Plan?) {
      self.name = name
      self.isScenario = isScenario
      self.plan = plan
    }
  }

  package var sources: [Source] = []
  package var mapping: (() throws(Halt) -> LogInterpreter)?
  package var onProgress: (String) -> Void = { _ in }

  private let system: TransitionSystem
  private let options: DriveOptions
  private let isInterrupted: () -> Bool
  private let start: ContinuousClock.Instant = .now
  @exclusivity(unchecked) private var deadline: ContinuousClock.Instant?
  private var sessions: [DriverSession] = []
  private var graph: StateGraph?
  private let isOver: Atomic<Bool> = Atomic(false)

  /// Guards `report`, `failure` and the tour, which the workers share.
  private let lock: ConditionVariable = ConditionVariable()
  private var report: DriveReport
  private var failure: (halt: Halt, session: DriverSession, origin: String)?
  private var lastShown: ContinuousClock.Instant = .now

  package init(_ given: TransitionSystem, _ options: DriveOptions, isInterrupted: @escaping () -> Bool) {
    system = given.withGrowingCounters
    self.options = options
    self.isInterrupted = isInterrupted
    report = DriveReport(seed: options.seed)
    deadline = options.timeoutMilliseconds.map { start + .milliseconds($0) }
  }

  package func isStopped() -> Bool { isStopped(grace: .zero) }

  /// Whether to stop waiting for a reply. A request that is pending when the time is up gets a grace period, to find
  /// out whether the driver replies or hangs.
  package func givesUpWaiting() -> Bool { isStopped(grace: .milliseconds(5500)) }

  private func isStopped(grace: Duration) -> Bool {
    isOver.load(ordering: .relaxed) || isInterrupted() || deadline.map { .now > $0 + grace } ?? false
  }

  package func run(_ connections: [any DriverConnection]) throws(Event.Failure) -> DriveReport {
    defer { for connection in connections { connection.close() } }
    let ticks = clock()
    let tracking = try trackerOptions()
    sessions = connections.map { DriverSession($0, system, tracking, mapping: mapping) }

    if let text = options.replay { replay(text) } else { try explore() }
    report.add(sessions, of: system, graph, isMapped: mapping != nil, isReplay: options.replay != nil)
    report.notes += system.fixedInputs.notes + system.presentation.links.map(\.text)

    if failure == nil, options.replay == nil, !isInterrupted() { repeatAWalk() }
    if failure == nil { finishDrivers() }

    if case .failed(let error)? = failure?.halt { throw error }
    if report.agrees, failure == nil, options.replay == nil {
      try requireWeighted(among: sessions.flatMap(\.coverage.actions).map(\.name))
    }

    if let (halt, session, origin) = failure, case .found(let finding) = halt {
      for other in sessions where other !== session { other.connection.close() }
      report.verdict = .differs
      report.stopReason = nil
      report.finding = investigate(finding, in: session)
      report.finding?.origin = origin
    }

    report.seconds = (ContinuousClock.now - start) / .seconds(1)
    report.ownSeconds = Double(clock() - ticks) / 1e6
    return report
  }

  private func requireWeighted(among actions: [String]) throws(Event.Failure) {
    guard let name = options.weights.keys.sorted().first(where: { !actions.contains($0) }) else { return }
    throw .init(
      code: Status.usage.rawValue,
      message: "--weight \(name): there is no such action; "
        + "the actions are \(actions.withoutRepetitions.joined(separator: ", "))")
  }

  private func trackerOptions() throws(Event.Failure) -> LogTracker.Options {
    var tracking = LogTracker.Options()
    tracking.maxStates = 100_000
    tracking.historyLimit = 1 << 18
    tracking.isStopped = { [unowned self] in isStopped() }
    for name in options.hidden {
      guard let action = system.actions.firstIndex(where: { $0.name == name }) else {
        throw .init(
          code: Status.usage.rawValue,
          message:
            "--hidden \(name): there is no such action; the actions are \(system.actionNames.joined(separator: ", "))")
      }
      tracking.hidden = HiddenSteps(actions: tracking.hidden.actions + [action], limit: options.hiddenSteps)
    }
    return tracking
  }

  /// Executes one test run, and records whether it failed or ended early.
  ///
  /// - Returns: Whether the campaign should continue.
  @discardableResult
  private func attempt(_ origin: @autoclosure () -> String, in session: DriverSession, _ run: () throws(Halt) -> Void)
    -> Bool
  {
    do { try run() } catch {
      switch error {
      case .stopped: return false
      case .outOfBounds(let reason): session.coverage.endings[reason, default: 0] += 1
      case .unchecked(let reason):
        session.coverage.unchecked = "a reply was not compared with the specification: \(reason)"
      case .found, .failed:
        lock.withLock { failure = failure ?? (error, session, origin()) }
        isOver.store(true, ordering: .relaxed)
        return false
      }
    }
    if session === sessions[0] { show("\(origin()): \(grouped(session.coverage.steps * sessions.count)) steps") }
    return true
  }

  private func show(_ text: @autoclosure () -> String) {
    guard .now - lastShown > .milliseconds(200) else { return }
    lastShown = .now
    onProgress("\(text()), \(formatted(seconds: (lastShown - start) / .seconds(1)))")
  }

  private func noteStop(during work: String) {
    lock.withLock {
      report.stopReason = report.stopReason ?? "\(isInterrupted() ? "interrupted" : "time ran out") during \(work)"
    }
  }

  // MARK: Phases

  private func replay(_ text: String) {
    let session = sessions[0]
    var plan = Plan(seed: 0, initial: 0)
    let isWhole = attempt("the replay", in: session) { () throws(Halt) in
      plan = try Plan(parsing: text, for: system)
      report.seed = plan.seed
      try session.follow(plan, isSaved: true)
    }
    guard isWhole else { return noteStop(during: "the replay") }

    guard
      let index = plan.steps.indices.first(where: {
        $0 >= session.run.steps.count || session.run.steps[$0] !== plan.steps[$0]
      })
    else { return }
    let text =
      "\(counted(plan.steps.count - session.run.steps.count, "step")) could not be taken, "
      + "starting with step \(index + 1), \(plan.steps[index].title)"
    // A driver that lists its own steps refuses a step by leaving it out of that list.
    let isRefused =
      index == plan.steps.count - 1 && session.coverage.endings.isEmpty
      && (session.judge as? ThinJudge)?.hasListed(plan.steps[index]) == true
    guard isRefused else { return report.stopReason = text }
    report.notes.append("the driver no longer lists the last step, \(plan.steps[index].title)")
  }

  private func explore() throws(Event.Failure) {
    let pool = WorkerPool(count: sessions.count)
    pool.run { number in
      let session = sessions[number]
      if !attempt(
        "the first reset", in: session, { () throws(Halt) in try session.reset(seed: options.seed, initial: 0) })
      {
        noteStop(during: "the first reset")
      }
    }

    guard report.stopReason == nil else { return }
    if let judge = sessions[0].judge as? ModelJudge {
      try requireWeighted(among: system.actions.map(\.name))
      guard followSources() else { return noteStop(during: "the replay of scenarios and counterexamples") }
      // Reserve a quarter of the time for random walks.
      let whole = deadline
      if options.walks != 0 { deadline = whole.map { $0 - ($0 - .now) / 4 } }
      findGraph()
      if let graph {
        let tour = Tour(graph, longest: 10 * options.depth) { !judge.isHidden[$0] }
        pool.run { follow(tour, graph, in: sessions[$0]) }
      }
      deadline = whole
    }

    let count = options.walks ?? (deadline == nil ? 1000 : .max)
    pool.run { worker in
      let session = sessions[worker]
      for number in stride(from: worker, to: count, by: sessions.count) {
        guard !isOver.load(ordering: .relaxed),
          attempt(
            "walk \(grouped(number + 1))", in: session,
            { () throws(Halt) in try session.walk(number, options) })
        else {
          if count < .max || givesUpWaiting() || number == worker { noteStop(during: "the random walks") }
          return
        }
        lock.withLock { report.walks += 1 }
      }
    }
  }

  private func followSources() -> Bool {
    var time: Duration = min(.seconds(5), deadline.map { ($0 - .now) / 4 } ?? .seconds(5))
    var missed: [String] = []
    var partial: [String] = []
    for source in sources.filter(\.isScenario) + sources.filter({ !$0.isScenario }) {
      let before = ContinuousClock.now
      let plan = source.isScenario || time > .milliseconds(10) ? source.plan(time / 2) : nil
      time -= .now - before
      guard let plan else {
        missed.append(source.name)
        continue
      }

      let origin = source.isScenario ? "the scenario" : "the counterexample for"
      guard
        attempt("\(origin) \"\(source.name)\"", in: sessions[0], { () throws(Halt) in try sessions[0].follow(plan) })
      else { return false }
      if sessions[0].run.steps.count < plan.steps.count { partial.append(source.name) }
      if source.isScenario { report.scenarios += 1 } else { report.counterexamples += 1 }
    }

    for (names, text) in [
      (missed, "time ran out before an execution was found for"),
      (partial, "some steps are not enabled in this model, and were skipped while replaying"),
    ] where !names.isEmpty {
      let shown = names.prefix(3).map { "\"\($0)\"" }.joined(separator: ", ")
      let more = names.count > 3 ? " and \(names.count - 3) more" : ""
      report.notes.append("\(text) \(shown)\(more)")
    }
    return true
  }

  private func findGraph() {
    guard system.renumber == nil else {
      return report.notes.append("the transition tour was skipped, because the model's counters are unbounded")
    }
    do {
      graph = try StateGraph(system, limit: options.maxStates, memory: 4 << 30) {
        show("exploring the model")
        return isStopped()
      }
      if graph!.count <= options.maxStates { return }
    } catch {
      if case .stopped = error { return noteStop(during: "the exploration of the model") }
      if case .fault(let fault) = error { attempt("", in: sessions[0]) { () throws(Halt) in throw .evaluation(fault) } }
    }

    graph = nil
    report.notes.append(
      "the transition tour was skipped, because the model exceeds \(counted(options.maxStates, "state")) or 4 GB; "
        + "see --max-states")
  }

  private func follow(_ tour: Tour, _ graph: StateGraph, in session: DriverSession) {
    guard let judge = session.judge as? ModelJudge else { return }
    let runner = TourRunner(tour, graph, session, judge, lock)
    while let (start, edges) = lock.withLock({ tour.nextRun() }) {
      let number = lock.withLock {
        report.tourRuns += 1
        return report.tourRuns
      }
      guard
        attempt(
          "the tour", in: session,
          { () throws(Halt) in try runner.run(from: start, edges, seed: (options.seed &+ number) & 0x7FFF_FFFF) })
      else {
        return noteStop(during: "the tour")
      }
    }
  }

  /// Repeats the last run and compares the replies. Code that agrees with the model may still be nondeterministic,
  /// which would make a later failure hard to reproduce.
  private func repeatAWalk() {
    let session = sessions[0]
    guard report.stopReason == nil, session.judge != nil else { return }
    deadline = deadline.map { $0 + .seconds(1) }
    let plan = session.run
    let replies = session.replies
    if attempt("a repeated run", in: session, { () throws(Halt) in try session.follow(plan) }) {
      report.nondeterminism = session.firstDifference(from: replies)
    }
  }

  /// Ends the drivers and checks their exit statuses, which is how a race detector or a sanitizer reports a problem.
  private func finishDrivers() {
    let whole = deadline.take()
    WorkerPool(count: sessions.count).run { number in
      let ending = sessions[number].connection.finish()
      lock.withLock {
        if case .failed(let finding) = ending {
          sessions[number].endsEachRun = true
          failure = failure ?? (.found(finding), sessions[number], "the driver's shutdown")
        } else if case .killed = ending, isInterrupted(), report.agrees {
          report.verdict = .inconclusive
          report.stopReason = "interrupted during the driver's shutdown"
        } else if case .killed = ending {
          let text =
            "driver \(number) did not exit when its input was closed, so it was killed and has no exit status; "
            + "make it exit at the end of its input, or give it more time with --reply-timeout"
          guard report.agrees else { return report.notes.append(text) }
          report.verdict = .inconclusive
          report.stopReason = text
        }
      }
    }
    deadline = whole.map { max($0, .now) }
  }

  // MARK: Failures

  private func investigate(_ first: Finding, in session: DriverSession) -> Finding {
    isOver.store(false, ordering: .relaxed)
    let end = min(.now + .seconds(30), deadline.map { $0 + .seconds(5) } ?? .now + .seconds(30))
    deadline = end

    var first = first
    if session.endsEachRun {
      guard options.replay != nil || (try? session.repeatRun(thatEndsWith: first)) == true else {
        first.details.append("no single run reproduces this failure, so no replay file is saved")
        return first
      }
      first.trace = session.judge.trace(then: nil)
    }

    var plan = session.run
    var finding = first
    var replies = session.replies
    let count = plan.steps.count
    let (errors, surplus) = session.connection.close()
    if let surplus, first.kind != .malformed { finding = Finding(malformed: surplus) }
    if !session.endsEachRun { finding.standardError = errors }

    var shortcut: Plan?
    if let judge = session.judge as? ModelJudge, let graph, let last = plan.steps.last,
      let node = graph.states.index(of: judge.source)
    {
      shortcut = Plan(graph.path(to: node), of: system, for: system, seed: plan.seed)
      shortcut?.steps.append(last)
    }

    /// Runs a plan in a new process.
    func repeated(_ plan: Plan) -> Finding? {
      var found = try? session.finding { () throws(Halt) in try session.follow(plan) }
      if found?.isLike(first) == false { found = nil }
      let errors = session.connection.close().errors
      if !session.endsEachRun { found?.standardError = errors }
      report.nondeterminism = report.nondeterminism ?? session.firstDifference(from: replies)
      replies = session.replies
      return found
    }

    session.isImpatient = first.kind == .hangs

    func shrink() {
      let shrinker = Shrinker(session, plan, finding)
      // Reserve a fifth of the time for repeating the shrunk run.
      deadline = end - (end - .now) / 5
      session.isStopped = { [unowned self, weak shrinker] in
        show("shrinking \(count) steps: \(shrinker?.plan.steps.count ?? count)")
        return isStopped()
      }
      let isDone = (try? shrinker.shrink(shortcut: shortcut)) != nil
      session.connection.close()

      deadline = end
      replies = []
      let results = (0..<3).compactMap { _ in repeated(shrinker.plan) }
      if let found = results.first ?? (isStopped() || report.nondeterminism != nil ? shrinker.finding : nil) {
        plan = shrinker.plan
        finding = found
      }
      if first.kind == .hangs { finding.message = first.message }
      if !isDone { finding.details.append("shrinking was stopped early, so a shorter failing run may exist") }
      if results.count < 3, !isStopped() {
        report.nondeterminism =
          report.nondeterminism ?? "the shrunk run fails in only \(results.count) of 3 fresh driver processes"
      }
    }

    if options.replay == nil, surplus == nil, count > 0 || first.kind == .difference || first.kind == .violation {
      if repeated(plan) ?? repeated(plan) ?? repeated(plan) != nil {
        shrink()
      } else if !isStopped() {
        report.nondeterminism = report.nondeterminism ?? "the same requests pass in a fresh driver process"
        finding.details.append(
          "the failure did not recur in three fresh driver processes; check that reset clears all state")
      }
    }

    finding.requests = plan.requests(in: system)
    finding.originalSteps = count
    finding.trace?.token = ""
    return finding
  }
}

extension TransitionSystem {
  /// A copy of the system whose counters keep growing, because real code does not renumber its counters.
  package var withGrowingCounters: TransitionSystem {
    var system = self
    guard renumber != nil else { return system }
    system.presentation.growth = nil
    for index in actions.indices { system.actions[index].expand = actions[index].unnumbered ?? actions[index].expand }
    for index in properties.indices {
      system.properties[index].predicate = properties[index].writtenPredicate ?? properties[index].predicate
    }
    return system
  }
}
