import CDistCheckEngine
import DistCheckConformance
import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckSystem

/// Runs one pass over a log's files, and builds the report. `LineVerification` or `ProcessVerification` does the actual
/// checking.
package final class LogVerification {
  /// What a pass does differently, because an earlier pass had to start again.
  struct Manner {
    /// Whether all events of several processes are read before any of them is checked.
    var isWhole: Bool = false
    var hasLeapDay: Bool = false
    /// The lines at which an earlier search has got stuck.
    var stuckAt: String?
    var isHasty: Bool = true
    /// Whether hidden steps have to be taken as early as possible.
    var needsHiddenSteps: Bool = false
    /// Whether the search is a sweep of all orders. It is tried at most once.
    var sweeps: Bool = false
    var hasSwept: Bool = false
  }

  /// A `CutSearch` has to be repeated in another way.
  struct NeedsRepetition: Error { let manner: Manner }

  let follower: LogFollower
  let request: Request.Verification
  let thresholds: VerificationThresholds
  let sources: [LogSource]
  /// What the logs have shown about their timestamps and their duplicates.
  let shared: LogFileContext.Shared
  /// The report without its verdict. It is filled during the pass.
  var draft: VerificationReport
  /// The number of lines for which the mapping declared neither a step nor a value.
  @exclusivity(unchecked) var blankLines = 0
  private(set) var firstBlankLine: String?
  /// A message about missing or damaged lines that may have caused the failure, including what the user can do.
  var possibleCause: String?
  /// A message about a behaviour that ended in an evaluation error, and that might otherwise fit a rejected log.
  private(set) var abandonedBehaviour: String?
  /// The places where the log is assumed to be complete. Undetected truncation there could explain a failure.
  var assumedComplete: [LostLine] = []

  var gaps: [(kind: Request.Verification.Gap, text: String)] = []

  var tracker: LogTracker { follower.tracker }

  /// `interpreter` makes a mapping that is ready for the first line, because the log may have to be read twice.
  package static func report(
    of system: TransitionSystem, _ request: Request.Verification, specification: String, pattern: String?,
    thresholds: VerificationThresholds = VerificationThresholds(), interpreter: () throws -> LogInterpreter
  ) throws -> VerificationReport {
    var mapping = try interpreter()
    let start = ContinuousClock.now
    let deadline = request.timeoutMilliseconds.map { start + .milliseconds($0) }
    var memoryGuard = MemoryGuard(limit: Bounds(memory: request.memory).memory)
    var isFull = false

    func isStopped() -> Bool {
      let now = ContinuousClock.now
      isFull = isFull || memoryGuard.isExceeded(at: now)
      return isFull || ce_interrupted() || deadline.map { now >= $0 } ?? false
    }

    let rotations = try RotationOrder.groups(of: request.log, pattern: pattern, isStopped: isStopped) {
      try LogFollower(system, try interpreter(), LogTracker.Options())
    }

    func pass(_ groups: [[Int]], _ manner: Manner = Manner()) throws -> VerificationReport {
      let shared = LogFileContext.Shared(hasLeapDay: manner.hasLeapDay)
      var next = manner
      do {
        let verification = try LogVerification(
          system, mapping, request, specification, pattern, thresholds, groups, shared, isStopped: isStopped)
        return try followingLargeValues { try verification.run(manner) }
      } catch is NeedsWholeLog where !manner.isWhole || shared.hasMissedLeapDay {
        next.isWhole = true
        next.hasLeapDay = shared.hasLeapDay
      } catch let error as NeedsRepetition {
        next = error.manner
      }
      mapping = try interpreter()
      return try pass(groups, next)
    }

    var report = try pass(rotations.map(\.order))
    let isAccepted = report.verdict == .accepted
    let alternatives = rotations.map { $0.isContradicted || !isAccepted ? $0.alternative ?? $0.order : $0.order }
    if report.verdict != .inconclusive, alternatives != rotations.map(\.order) {
      mapping = try interpreter()
      // An order in which the log cannot be read is not the order in which it was written.
      if let other = try? pass(alternatives).verdict, other == .inconclusive || (other == .accepted) != isAccepted {
        report.notes.append(
          "the verdict depends on the order of the rotated files, which their timestamps do not settle; "
            + "concatenate the files, oldest first")
        report = inconclusive(report)
      }
    }
    if isFull, report.stopReason == "time" { report.stopReason = "memory" }
    report.seconds = ((ContinuousClock.now - start) / .microseconds(1)).rounded() / 1e6
    report.peakMemory = MachineMemory.peak
    return report
  }

  private init(
    _ system: TransitionSystem, _ interpreter: LogInterpreter, _ request: Request.Verification, _ specification: String,
    _ pattern: String?, _ thresholds: VerificationThresholds, _ groups: [[Int]], _ shared: LogFileContext.Shared,
    isStopped: @escaping () -> Bool
  ) throws {
    self.request = request
    self.shared = shared
    self.thresholds = thresholds
    let isPartial = interpreter.order != .file || request.log.paths.count > 1
    sources = LogSource.all(
      of: request.log, groups, shared, pattern: pattern, keepsPipes: isPartial, isStopped: isStopped)
    draft = VerificationReport(
      specification: specification, mapping: request.mapping, logs: request.log.names, verdict: .accepted,
      strategy: "breadth")
    draft.notes = system.fixedInputs.notes + system.presentation.links.map(\.text)

    var system = system
    if let states = interpreter.initialStates(system.layout) {
      system.initialStates = states.map { system.canonical($0) }
      draft.beginsAsSpecified = false
    }

    var options = LogTracker.Options()
    options.maxStates = request.maxStates ?? options.maxStates
    options.countsCoverage = request.countsCoverage
    options.keepsAllWays = request.explains
    options.isStopped = isStopped
    // With several processes, coverage is counted at the end, along the behaviour that was found.
    if isPartial && request.countsCoverage { options.historyLimit = 1 << 28 }

    follower = try LogFollower(system, interpreter, options, takesLoggedInstances: true)
    draft.notes += follower.openParameters?.notes(system) ?? []
    tracker.sweeper = thresholds.poolBytes.flatMap { PoolSweeper(system, maxBytes: $0) }
    for source in sources { source.fieldsRead = { [use = follower.use] in use.found } }
  }

  private func run(_ manner: Manner) throws -> VerificationReport {
    defer { for action in follower.system.actions { action.logged?.restore() } }
    do {
      if case .broken(let property) = try tracker.begin() { return broken(property, at: nil) }
    } catch { return failed(error, "the initial states", at: nil) }

    do {
      let record = LogRecord()
      let report: VerificationReport
      if sources.count > 1 || follower.interpreter.order != .file {
        report = try ProcessVerification(self).run(manner, first: nil)
      } else if try !readFirstLine(into: record) {
        report = self.report(.accepted)
      } else if record.origin?.span != nil {
        report = try ProcessVerification(self).run(manner, first: record)
      } else {
        report = try LineVerification(self, record).run()
      }

      return doubtingNames(in: try namingGaps(in: report))
    } catch is LogSource.Stopped {
      return stopped()
    } catch let error as ImpossibleOrder {
      throw LogFailure.log(LogError(error.reason, file: error.file, line: error.line))
    }
  }

  /// Reads up to the first relevant line of a single log, which reveals whether the log consists of tracing spans.
  /// Returns false if there is no such line.
  private func readFirstLine(into record: LogRecord) throws -> Bool {
    while try sources[0].interpretNext(record, by: follower) {
      let event = follower.current.pointee
      if !event.isSkipped || event.hasOrderingInformation || record.origin != nil { return true }
    }
    return false
  }

  func noteChecked(_ record: LogRecord, in source: LogSource) {
    let event = follower.current
    if event.pointee.observation.saysSomething { source.file.counts.checked += 1 }
    if event.pointee.observation.alternatives.isEmpty, event.pointee.observation.isBlank {
      blankLines += 1
      firstBlankLine = firstBlankLine ?? "\(record.file):\(record.line)"
    }
  }

  /// Undoes `noteChecked(_:in:)` for lines that were read, but that the verification never reached.
  func noteUnchecked(_ lines: some Sequence<(file: String, observation: Observation)>) {
    let files = Dictionary(sources.flatMap(\.files).map { ($0.counts.name, $0) }) { first, _ in first }
    for line in lines where line.observation.saysSomething { files[line.file]?.counts.checked -= 1 }
  }

  // MARK: Reports

  func report(_ verdict: VerificationReport.Verdict) -> VerificationReport {
    var report = draft
    report.verdict = verdict
    report.constants = follower.system.constants.map { JSON.Member(key: $0.name, value: JSON($0.value)) }
    report.files = sources.flatMap(\.counts)
    for file in sources.flatMap(\.files) {
      report.lines += file.counts.matched
      report.skippedLines += file.counts.skipped + file.passedOver
    }

    report.states = report.strategy == "depth" && verdict == .accepted ? 1 : tracker.stateCount
    report.mostStates = tracker.mostStates
    if request.mapping != nil {
      report.fieldsNotRead = follower.use.notRead
      report.fieldsNotFound = follower.use.notFound
    }

    report.names = follower.interpreter.context.names.all.map { .init(type: $0.type, names: $0.names) }
    report.notes += notesOnNames

    if request.countsCoverage {
      // Record coverage for the final states. The strategies that find a single behaviour have already done so.
      if report.strategy == "breadth" && report.ordering.means == [.lines] { tracker.noteLastStates() }
      report.goals = tracker.coverage.goals.map {
        .init(property: $0.property, kind: $0.kind.rawValue, states: $0.states)
      }
      report.coverage = tracker.coverage.actions.filter { !$0.isImplicit }.map {
        .init(name: $0.name, isOptional: $0.isOptional, taken: $0.taken, enabled: $0.enabled, disabled: $0.disabled)
      }
    }

    if verdict != .accepted && verdict != .inconclusive { report.trace = trace }
    return report
  }

  private var notesOnNames: [String] {
    follower.interpreter.context.names.byType.compactMap { _, name, table in
      guard let repeated = table.repeated.first, table.names.count < table.capacity else { return nil }
      return
        "the name \"\(repeated)\" is given twice, so names cover only \(table.names.count) of the "
        + "\(table.capacity) values of \(name); in sizes(_:), count the configuration's `names`, not its `elements`"
    }
  }

  var trace: Report.Trace? {
    guard let found = tracker.trace(of: 0, isWhole: request.wantsTrace) else { return nil }

    // A trace of only the last step has no `system`, so take the locations of the `Assert` statements from the
    // tracker's state layout.
    var trace = Report.Trace(found)
    if !tracker.isReplayable { trace.token = "" }
    if found.system == nil {
      trace.presentation.assertions = TracePresentation(layout: tracker.shown.layout).assertions
    }
    return trace
  }

  func stopped(_ reason: String? = nil) -> VerificationReport {
    var report = report(.inconclusive)
    if reason == "states" { report.limit = request.maxStates ?? LogTracker.Options().maxStates }
    report.stopReason = reason ?? (ce_interrupted() ? "interrupt" : "time")
    return report
  }

  /// `place` is the line that violates the property, or nil if an initial state violates it.
  func broken(_ property: Int, at place: VerificationReport.Place?) -> VerificationReport {
    var report = report(.violated)
    report.possiblyBroken = nil
    report.broken = .init(property: follower.system.properties[property].name, place: place ?? beginning)
    return report
  }

  func failed(_ fault: EvaluationError, _ part: String, at place: VerificationReport.Place?) -> VerificationReport {
    var report = report(.specificationError)
    report.fault = .init(message: fault.message, part: part, place: place ?? beginning)
    return report
  }

  private var beginning: VerificationReport.Place { .init(file: request.log.names[0], line: 0, text: "") }

  /// Adds a note about an evaluation error. The behaviour with the failing step was abandoned, although it might have
  /// matched the log in a larger model.
  func noteError(_ fault: EvaluationError, _ part: String, at place: (file: String, line: Int)) {
    draft.notes.append(
      "at \(place.file):\(place.line), \(part) fails: \(fault.message); "
        + "behaviours that take this step were not checked")
    abandonedBehaviour = "such a behaviour may fit the log; to get a verdict, fix that error, or make the type larger"
  }

  func rejection(
    of observation: Observation, at place: VerificationReport.Place, hints: [Hint],
    placeOfLine: (Int) -> (file: String, line: Int) = { ("", $0) }
  ) -> VerificationReport.Rejection {
    var rejection = VerificationReport.Rejection(
      tracker.explain(observation), hints: hints, place: place, actor: observation.actor?().description,
      placeOfLine: placeOfLine)
    for (index, candidate) in rejection.candidates.enumerated() where candidate.reason == "not enabled" {
      // A guard is explained in another process, which has neither the pooled values nor the logged instances.
      guard let (state, choice) = tracker.disabledInstances[candidate.step], !follower.system.hasPooledValues,
        !follower.system.isLogged(choice)
      else { continue }
      rejection.candidates[index].instance = .init(action: choice.action, ordinal: choice.ordinal, words: state)
    }
    return rejection
  }

  /// The maximum number of characters of a line that a report quotes.
  static let longestText = 600
}
