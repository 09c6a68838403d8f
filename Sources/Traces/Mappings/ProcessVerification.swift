import DistCheckConformance
import DistCheckKernel
import DistCheckLogs
import DistCheckReporting

/// Verifies the logs of several processes, by searching for an interleaving of their events that the specification
/// allows.
final class ProcessVerification {
  private let pass: LogVerification
  private let tracker: LogTracker
  private let skew: Double?
  /// Whether the search is still running, so that newly read lines may still be checked.
  private var isFollowing = true
  private var hasSpans = false
  /// The last lines of text files that do not end with a newline, and so may be truncated.
  private var unfinished: [(file: String, line: Int)] = []
  private var clocks: ClockAudit = ClockAudit()
  /// The names of the logs whose lines are not in order of time.
  private var unsortedLogs: Set<String> = []
  /// The process name for each resource of OpenTelemetry, and the number of resources that share each short name.
  private var processNames: [String: String] = [:]
  private var namesakes: [String: Int] = [:]
  private var ties: SpanTies = SpanTies()

  init(_ pass: LogVerification) {
    self.pass = pass
    tracker = pass.tracker
    skew = if case .partial(let skew) = pass.follower.interpreter.order { skew } else { nil }
  }

  /// `first` is the first line of the only log, if it has been interpreted already. Such a log is read whole.
  func run(_ manner: LogVerification.Manner, first: LogRecord?) throws -> VerificationReport {
    if let skew, !(skew >= 0) {
      throw LogFailure.mapping("the mapping's skew is \(skew), but it must be zero or more", at: LogError(""))
    }

    let isBreadthFirst = pass.request.strategy == .breadth || pass.request.explains
    pass.draft.strategy = isBreadthFirst ? "breadth" : "depth"
    pass.draft.ordering.processes = pass.sources.count
    pass.draft.ordering.means = []
    let events = try ConcurrentEvents(
      pass.sources.map { reader(of: $0, first: first) }, skew: skew,
      lookahead: manner.isWhole || first != nil ? nil : pass.thresholds.lookahead
    ) { [pass] in pass.follower.interpreter.remembersLines }
    if events.isComplete { pass.follower.mergeUnnamed() }

    // A single pipe of spans cannot be read again, so its search must not drop what it may need.
    var thresholds = pass.thresholds
    if manner.needsHiddenSteps || first != nil && events.count > thresholds.window { thresholds.isFrugal = false }
    // A sweep of all orders costs less than the tests of commutation only if steps are slow.
    let maySweep =
      !manner.hasSwept && first == nil && tracker.options.hidden.limit == 0
      && thresholds.isFrugal ?? pass.follower.system.hasPooledValues
    let depthFirst: CutSearch.Method = .depthFirst(isHasty: manner.isHasty && first == nil, yields: maySweep)
    let method: CutSearch.Method = isBreadthFirst ? .breadthFirst : manner.sweeps ? .sweep : depthFirst
    let search = CutSearch(tracker, events, thresholds, method, usesTrials: !pass.request.triesAllOrders)
    var outcome = CutSearch.Outcome.stopped
    var impasse: Impasse?
    do {
      outcome = try search.run()
      if ![.accepted, .needsCare, .needsSweep].contains(outcome) { impasse = try search.impasse() }
    } catch is LogSource.Stopped { outcome = .stopped }
    if impasse == nil { search.adoptBest() }
    thresholds.noteSearch?(search.shortcuts)
    let nextLines = search.nextEvents.prefix(8).map { "\($0.file):\($0.line)" }.joined(separator: ", ")
    if outcome == .needsCare || outcome == .needsSweep {
      var next = manner
      if !manner.sweeps { next.stuckAt = nextLines }
      if !manner.sweeps, outcome == .needsCare { next.isHasty = false }
      next.needsHiddenSteps = manner.needsHiddenSteps || search.needsCoveredNodes
      next.sweeps = maySweep
      next.hasSwept = true
      throw LogVerification.NeedsRepetition(manner: next)
    }
    pass.noteUnchecked(
      search.eventsLeft.lazy.filter { !$0.isSkipped && $0 !== impasse?.blamed }.map { ($0.file, $0.observation) })

    // Collect the events for the report now, before the rest of the log is read.
    search.noteActors()
    if pass.request.wantsTimeline { pass.draft.timeline = timeline(search, impasse) }
    if pass.request.explains { pass.draft.graph = search.drawing() }

    isFollowing = false
    do {
      if outcome == .stuck {
        try events.confirmRejection(ruledOut: impasse?.isRuledOut == true ? impasse?.blamed : nil)
      }
    } catch is LogSource.Stopped { outcome = .stopped }
    noteOrder(of: events, isRejected: impasse != nil)
    if pass.request.countsCoverage { tracker.noteCoverageOfBehaviour() }

    guard outcome != .accepted else { return pass.report(.accepted) }
    if outcome != .stuck, let lines = manner.stuckAt {
      pass.draft.notes.append("an earlier, quicker attempt got stuck at \(lines)")
    }
    guard var impasse else {
      if !nextLines.isEmpty { pass.draft.notes.append("the best event order got as far as \(nextLines)") }
      return pass.stopped(outcome == .tooMany ? "states" : nil)
    }
    if outcome != .stuck { impasse.isConclusive = false }
    doubtFailure(of: events)
    return report(impasse, search, outcome, total: events.count)
  }

  private func reader(of source: LogSource, first: LogRecord?) -> () throws -> LoggedEvent? {
    let record = first ?? LogRecord()
    let event = pass.follower.current
    var isPending = first != nil
    var lastProcess: String?
    var latestTime = -Double.infinity
    return { [unowned self] in
      while try isPending || source.interpretNext(record, by: pass.follower) {
        isPending = false
        if skew != nil, pass.shared.hasMissedLeapDay { throw NeedsWholeLog() }
        if let origin = record.origin { complete(&event.pointee, by: origin) }
        let isSkipped = event.pointee.isSkipped
        // A mapping may skip a line before it has set the line's process.
        let process = event.pointee.process ?? (isSkipped ? lastProcess : nil) ?? source.name
        if let clock = event.pointee.clock { clocks.noteLine(of: process, clock: clock) }
        if isSkipped, event.pointee.sent.isEmpty, event.pointee.received.isEmpty { continue }

        if let skew, !isSkipped {
          let isEarly = event.pointee.time.map { $0 < latestTime - skew } ?? true
          if isEarly, record.doubt == .unfinished {
            source.noteCut(record, because: "its timestamp is missing or too early")
            continue
          }
          if isEarly { unsortedLogs.insert(source.name) }
          latestTime = max(latestTime, event.pointee.time ?? latestTime)
        }
        if !isSkipped, isFollowing { pass.noteChecked(record, in: source) }
        if record.doubt == .unfinished { unfinished.append((record.file, record.line)) }

        lastProcess = process
        let lane = record.origin.map { ties.lane(of: &event.pointee, $0, in: process) } ?? process
        return LoggedEvent(
          event.pointee.observation, isSkipped: isSkipped, process: lane, time: event.pointee.time,
          clock: event.pointee.clock, sent: event.pointee.sent, received: event.pointee.received, file: record.file,
          line: record.line, text: isFollowing ? record.text(limit: LogVerification.longestText) : "")
      }
      return nil
    }
  }

  /// Fills in the process, time and causes from OpenTelemetry, without overriding those that the mapping has set.
  private func complete(_ event: inout RawEvent, by origin: RecordOrigin) {
    event.process = event.process ?? processName(of: origin)
    if skew != nil || origin.time > 0 { event.time = event.time ?? origin.time }
    guard let span = origin.span else { return }
    hasSpans = true
    event.sent.append("span " + span)
    event.received += origin.causes.map { "span " + $0 }
  }

  private func processName(of origin: RecordOrigin) -> String? {
    guard !origin.resource.isEmpty else { return nil }
    if let known = processNames[origin.resource] { return known }

    let name = origin.process ?? "resource"
    let number = namesakes[name, default: 0] + 1
    namesakes[name] = number
    processNames[origin.resource] = number == 1 ? name : "\(name) (\(number))"
    return processNames[origin.resource]
  }

  // MARK: Reports

  /// Marks a failure as uncertain if a lost event could explain it. A lost event is irrelevant if the search got stuck
  /// on an earlier event of the same process.
  private func doubtFailure(of events: ConcurrentEvents) {
    let frontier = events.frontier
    let lacksParents = !events.unsentMessages.isEmpty
    for (number, source) in pass.sources.enumerated() {
      let stops = frontier.filter { $0.source == number }.map { _, event in
        event.map { source.position(file: $0.file, line: $0.line) }
      }
      let isSorted = skew != nil && !unsortedLogs.contains(source.name)

      let reachable = (source.lostLines + source.possibleLosses).filter { lost in
        let stopped = stops.count { $0.map { $0 < lost.position } ?? false }
        if stopped == 0 || events.firstMisplaced != nil { return true }
        // Spans are exported when they end, so a lost batch can contain the parents of spans in earlier batches.
        if lost.isBatch { return pass.request.mayBeTruncated || lacksParents || skew == nil && stopped < stops.count }
        return !isSorted && stopped < stops.count
      }
      pass.doubtFailure(after: reachable)
    }

    pass.possibleCause = pass.possibleCause ?? ties.doubt

    guard !pass.request.allowedGaps.contains(.missingLines), let sign = signOfLostEnd(events) else { return }
    pass.possibleCause =
      pass.possibleCause ?? "\(sign), so a log seems to be cut off; if no step is missing, pass --allow missing-lines"
  }

  /// Describes evidence that a process's log lacks its last events. It applies only to logs that the search has
  /// followed to the end.
  private func signOfLostEnd(_ events: ConcurrentEvents) -> String? {
    guard events.isComplete else { return nil }
    let frontier = events.frontier
    let finished = events.finishedProcesses
    let hasEmptyLog = Set(frontier.map(\.source)).count < pass.sources.count
    if let name = finished.first(where: clocks.lacksEnd) ?? (hasEmptyLog ? events.unknownClockKeys.first : nil) {
      return "the vector clocks refer to more events of \(name) than were logged"
    }

    // A missing parent span is no evidence of truncation, because its service may not have been sampled or exported.
    guard !hasSpans, hasEmptyLog || !finished.isEmpty else { return nil }
    let reached = events.unsentMessages.first { message in
      !frontier.contains { $0.event?.file == message.file && $0.event?.line ?? .max < message.line }
    }
    return reached.map { "the message received at \($0.file):\($0.line) has no matching send" }
  }

  private func noteOrder(of events: ConcurrentEvents, isRejected: Bool) {
    var means: [VerificationReport.Ordering.Means] = []
    if events.hasClocks { means.append(.clocks) }
    if events.hasMessages { means.append(hasSpans ? .spans : .messages) }
    if skew != nil { means.append(.times) }
    let processCount = events.processCount - ties.addedLaneCount
    pass.draft.ordering.processes = processCount
    pass.draft.ordering.skew = skew
    pass.draft.ordering.means = processCount > 1 ? means : [.lines]

    var notes: [String] = []
    if events.hasTimes, skew == nil, Set(events.activeProcesses.map(ties.process)).count > 1 {
      let text = "the timestamps are ignored, because the mapping sets no skew; set its `order` to .partial(skew:)"
      pass.gaps.append((.unusedOrder, text))
    }
    if hasSpans { notes.append("the spans of each service are ordered by their start times") }
    if ties.addedLaneCount > 0 { notes.append("spans with the same start time can have happened in any order") }
    defer { pass.draft.notes += notes }
    if let misplaced = events.firstMisplaced {
      notes.append(
        "some lines are out of order within their process, starting at \(misplaced.file):\(misplaced.line); "
          + "they were sorted by their clocks"
          + (pass.follower.interpreter.remembersLines
            ? ", but the mapping is stateful and has already read them in file order" : ""))
    }

    guard events.isComplete else { return }
    if isRejected { notes += events.clockGaps.prefix(5).map { "\($0), so a line may be missing or skipped there" } }
    for (process, tick) in events.mentionedTicks { clocks.noteMention(of: process, tick: tick) }
    if !isRejected, let text = clocks.gap(includesStart: pass.draft.beginsAsSpecified) {
      pass.gaps.append((.missingLines, text))
    }
    if !events.unknownClockKeys.isEmpty {
      let keys = events.unknownClockKeys.prefix(8).joined(separator: ", ")
      let text = "these vector clock entries are ignored, because they match no process in the log: \(keys)"
      pass.gaps.append((.missingLines, text))
      let processes = events.unmentionedProcesses.prefix(8).joined(separator: ", ")
      if !processes.isEmpty { notes.append("processes that appear in no other process's clock: \(processes)") }
    }

    func examples(_ all: [(id: String, file: String, line: Int)]) -> String {
      let first = all.prefix(3).map { "\($0.id) at \($0.file):\($0.line)" } + (all.count > 3 ? ["…"] : [])
      return all.isEmpty ? "" : ": " + first.joined(separator: ", ")
    }
    let unsent = events.unsentMessages
    let unreceived = events.unreceivedMessages
    if !unsent.isEmpty {
      let text =
        "no send was logged for \(grouped(unsent.count)) of the received messages, "
        + "so they do not constrain the event order"
      pass.gaps.append((.missingLines, text + examples(unsent)))
    }
    if unreceived.count > 0, !hasSpans {
      notes.append(
        "no delivery was logged for \(grouped(unreceived.count)) of the sent messages" + examples(unreceived.known))
    }
  }

  private func report(
    _ impasse: Impasse, _ search: CutSearch, _ outcome: CutSearch.Outcome, total: Int
  ) -> VerificationReport {
    pass.draft.ordering.isReduced = search.isReduced && !impasse.isRuledOut
    if impasse.isRuledOut, impasse.isConclusive {
      let name = impasse.blamed.processName
      pass.draft.notes.append("the earlier lines of \(name) rule out the rejected line, in any order of the others")
    } else if search.isReduced {
      pass.draft.notes.append(
        "some event orders were skipped, because the events commuted in sample runs; pass --all-orders to try them")
    }
    for case (_, .stuck(let event)) in impasse.processes
    where unfinished.contains(where: { $0 == (event.file, event.line) }) {
      pass.doubtFailure(atUnfinishedLine: event.line, of: event.file)
    }

    switch impasse.cause {
    case .breaks(let property, let event) where impasse.isConclusive: return pass.broken(property, at: event?.place)
    case .fails(let fault, let part) where impasse.isConclusive:
      return pass.failed(fault, part, at: impasse.blamed.place)
    default: break
    }

    if let (fault, part, event) = search.firstError { pass.noteError(fault, part, at: (event.file, event.line)) }
    if let (property, event) = search.firstBroken {
      pass.draft.possiblyBroken = .init(property: pass.follower.system.properties[property].name, place: event.place)
    }

    var report = pass.report(.rejected)
    if !impasse.isConclusive {
      let hasRoom = outcome != .tooMany && !search.isTruncated
      let reason: String? = if outcome == .stopped { nil } else if hasRoom { "orders" } else { "states" }
      report = pass.stopped(reason)
      let order =
        skew == nil
        ? "order the events by timestamps, vector clocks or messages"
        : "log vector clocks or message ids, use a smaller skew if the clocks allow it"
      let option = outcome == .stopped ? "allow more time" : hasRoom ? "pass --all-orders" : "raise --max-states"
      let open = search.processesInOpenOrder
      if !open.isEmpty {
        report.notes.append("the order of these processes was still open: \(open.prefix(8).joined(separator: ", "))")
      }
      report.notes.append("to get a verdict, \(order), or \(option)")
      if case .breaks(let property, let event?) = impasse.cause {
        report.notes.append(
          "the event order that matches most of the log violates \"\(pass.follower.system.properties[property].name)\" "
            + "at \(event.file):\(event.line)")
      }
    }

    if case .breaks = impasse.cause { return report }
    report.rejection = rejection(impasse, total: total)
    return report
  }

  private func rejection(_ impasse: Impasse, total: Int) -> VerificationReport.Rejection {
    let blamed = impasse.blamed
    var rejection = pass.rejection(of: blamed.observation, at: blamed.place, hints: impasse.hints)
    // The search for the best order ends as soon as a line is ruled out.
    if !impasse.isRuledOut { rejection.order = .init(followed: impasse.followed, total: total) }
    if impasse.fitsWithoutTimes {
      rejection.hints.insert(
        "The log would fit with a larger skew: the clocks may be further apart than the mapping allows", at: 0)
    }

    for (name, standing) in impasse.processes {
      switch standing {
      case .finished: rejection.processes.append(.init(name: name, standing: .finished))
      case .waits(let event, let other):
        rejection.processes.append(.init(name: name, standing: .waits, place: event.place, waitsFor: other?.place))
      case .stuck(let event):
        rejection.processes.append(.init(name: name, standing: event === blamed ? .blamed : .stuck, place: event.place))
        guard event !== blamed, rejection.others.count < 20 else { continue }
        let other = pass.rejection(of: event.observation, at: event.place, hints: [])
        rejection.others.append(.init(place: event.place, candidates: other.candidates))
      }
    }
    return rejection
  }

  private func timeline(_ search: CutSearch, _ impasse: Impasse?) -> [VerificationReport.Moment] {
    let titles = Dictionary(tracker.lastTitles(2_000).map { ($0.line, $0.title) }) { $1 }
    var blamed = impasse?.blamed
    var stuck: [LoggedEvent] = []
    if case .breaks(_, let event)? = impasse?.cause {
      blamed = event
    } else {
      for case (_, .stuck(let event)) in impasse?.processes ?? [] { stuck.append(event) }
    }

    return search.timeline(eventsPerProcess: 5).map { event, level, isPassed, causes in
      let kind: VerificationReport.Moment.Kind =
        if event === blamed {
          .blamed
        } else if stuck.contains(where: { $0 === event }) {
          .stuck
        } else if !isPassed {
          .waits
        } else {
          event.isSkipped ? .skipped : .fits
        }
      let action = event.action.map { pass.follower.system.actions[$0].name }
      return .init(
        process: event.processName, place: event.place, title: level.flatMap { titles[$0] } ?? action, kind: kind,
        causes: causes)
    }
  }
}

extension LoggedEvent {
  fileprivate var place: VerificationReport.Place { .init(file: file, line: line, text: text) }
}
