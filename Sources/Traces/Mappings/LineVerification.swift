import DistCheckConformance
import DistCheckLogs
import DistCheckReporting

/// Verifies a log whose lines are totally ordered. It tracks all matching states breadth-first, and switches to a
/// depth-first search if that becomes too expensive.
final class LineVerification {
  private struct Line {
    var observation: Observation
    var place: VerificationReport.Place
    var isUnfinished: Bool
    /// Whether this entry is a placeholder for an event that was lost in a damaged line.
    var isSubstitute: Bool
  }

  private let pass: LogVerification
  private let source: LogSource
  private let tracker: LogTracker
  private let record: LogRecord
  private let event: UnsafeMutablePointer<RawEvent>
  /// Whether the line in `record` has been read but not yet checked.
  @exclusivity(unchecked) private var isPending = true
  @exclusivity(unchecked) private var locations = LineLocations()
  @exclusivity(unchecked) private var unused = UnusedOrder()
  /// The observation of the previous line. It is valid only if `hasPrevious` is true.
  @exclusivity(unchecked) private var previous = Observation()
  @exclusivity(unchecked) private var hasPrevious = false
  /// The observation for the line in `record`. It is held here while placeholders for earlier lost events are checked.
  @exclusivity(unchecked) private var postponed: Observation?

  private static let maxFollowing = 20

  /// `record` is the first line, which the mapping has already interpreted.
  init(_ pass: LogVerification, _ record: LogRecord) {
    self.pass = pass
    self.record = record
    source = pass.sources[0]
    tracker = pass.tracker
    event = pass.follower.current
  }

  func run() throws -> VerificationReport {
    if pass.request.strategy == .depth { return try followDepthFirst([]) }
    let triesDepth = pass.request.strategy == .automatic && !pass.request.explains
    // Copy these properties to local variables, to avoid reference counting in the loop.
    let thresholds = pass.thresholds
    let tracker = self.tracker
    let source = self.source
    let record = self.record
    let event = self.event
    if triesDepth { tracker.lineWorkLimit = thresholds.maxLineWork }
    tracker.pendingLines = { [unowned self] in [previous, postponed ?? previous] }
    defer { tracker.pendingLines = { [] } }

    while try next() {
      let work = tracker.work
      locations.note(tracker.lineCount + 1, part: source.index, file: record.file, line: record.line)
      let outcome = tracker.advance(event.pointee.observation)
      guard case .fits = outcome else {
        if outcome == .tooMany && triesDepth && !tracker.isStopped { return try followDepthFirst([line]) }
        return conclude(outcome, line, following: following)
      }

      swap(&previous, &event.pointee.observation)
      hasPrevious = true
      guard tracker.work - work > thresholds.lineWork else { continue }
      if tracker.isStopped { return concluding { pass.stopped() } }
      if triesDepth && tracker.work > thresholds.totalWork { return try followDepthFirst([]) }
    }
    return concluding { pass.report(.accepted) }
  }

  private func next() throws -> Bool {
    if postponed != nil { return nextAfterLoss() }
    while try isPending || source.interpretNext(record, by: pass.follower) {
      isPending = false
      if event.pointee.hasOrderingInformation { unused.note(event.pointee, record) }
      if event.pointee.isSkipped { continue }
      pass.noteChecked(record, in: source)
      guard source.lostEvents > 0 else { return true }
      postponed = event.pointee.observation
      return nextAfterLoss()
    }
    return false
  }

  /// Inserts a placeholder for each lost event, so that the rest of the log can still be checked. A placeholder matches
  /// any one step, or no step.
  private func nextAfterLoss() -> Bool {
    if source.lostEvents > 0 {
      source.lostEvents -= 1
      event.pointee.observation = Observation()
      event.pointee.observation.alternatives = [[], [StepPattern(action: nil)]]
    } else if let observation = postponed.take() {
      event.pointee.observation = observation
    }
    return true
  }

  private var line: Line {
    Line(
      observation: event.pointee.observation,
      place: .init(file: record.file, line: record.line, text: record.text(limit: LogVerification.longestText)),
      isUnfinished: record.doubt == .unfinished, isSubstitute: postponed != nil)
  }

  /// Reads the lines after a rejected line, which help to choose between possible corrections. A log that is still
  /// being written may not have them yet.
  private func following() -> [Observation] {
    var following: [Observation] = []
    source.patience = .now + .milliseconds(300)
    while following.count < Self.maxFollowing, (try? next()) == true { following.append(event.pointee.observation) }
    return following
  }

  // MARK: Depth-first search

  /// Checks the rest of the log depth-first. If that gives no verdict, it falls back to breadth-first.
  private func followDepthFirst(_ first: [Line]) throws -> VerificationReport {
    tracker.lineWorkLimit = .max
    tracker.sweeper = nil
    var lines = first
    while try next() { lines.append(line) }
    let before = tracker.lineCount

    let (search, outcome) = search(lines.map(\.observation))
    if outcome == .unsettled { return followBreadthFirst(lines) }
    pass.draft.strategy = "depth"

    if outcome == .accepted {
      search.noteCoverage()
      if pass.request.wantsTimeline { adopt(search, lines, after: before) }
      return concluding { pass.report(.accepted) }
    }

    let count = search.followedCount
    guard outcome == .rejected else {
      noteUnchecked(lines[count...])
      if let place = lines.dropFirst(count).first?.place {
        pass.draft.notes.append("the best behaviour got as far as \(place.file):\(place.line)")
      }
      return concluding { pass.stopped(outcome == .tooMany ? "states" : nil) }
    }

    adopt(search, lines, after: before)
    noteUnchecked(lines[(count + 1)...])
    return conclude(.rejected, lines[count]) { lines[(count + 1)...].prefix(Self.maxFollowing).map(\.observation) }
  }

  private func adopt(_ search: DepthFirstVerification, _ lines: [Line], after before: Int) {
    for (index, line) in lines.prefix(search.followedCount).enumerated() {
      locations.note(before + index + 1, file: line.place.file, line: line.place.line)
    }
    tracker.adopt(search, at: search.furthest[0], lineCount: before + search.followedCount)
  }

  /// Runs the depth-first search. How soon it finds a matching behaviour is partly a matter of luck, so it makes two
  /// short attempts with different search orders before an unbounded attempt. Only the last attempt merges states that
  /// the log cannot tell apart, since merging costs time for each state.
  private func search(_ observations: [Observation]) -> (DepthFirstVerification, DepthFirstVerification.Outcome) {
    let order = TotalOrder(count: observations.count)
    let budget = pass.thresholds.shortAttempt ?? 20 * observations.count + 10_000
    for isReversed in [false, true] {
      let search = DepthFirstVerification(tracker, observations, order: order, budget: budget, isReversed: isReversed)
      let outcome = search.run()
      if outcome != .gaveUp { return (search, outcome) }
    }

    pass.follower.mergeUnnamed()
    let search = DepthFirstVerification(tracker, observations, order: order)
    return (search, search.run())
  }

  private func followBreadthFirst(_ lines: [Line]) -> VerificationReport {
    for (index, line) in lines.enumerated() {
      locations.note(tracker.lineCount + 1, file: line.place.file, line: line.place.line)
      let outcome = index & 255 == 255 && tracker.isStopped ? .stopped : tracker.advance(line.observation)
      guard case .fits = outcome else {
        noteUnchecked(lines[(index + 1)...])
        return conclude(outcome, line) { lines[(index + 1)...].prefix(Self.maxFollowing).map(\.observation) }
      }
      previous = line.observation
      hasPrevious = true
    }
    return concluding { pass.report(.accepted) }
  }

  private func noteUnchecked(_ lines: ArraySlice<Line>) {
    pass.noteUnchecked(lines.lazy.filter { !$0.isSubstitute }.map { ($0.place.file, $0.observation) })
  }

  // MARK: Reports

  /// `following` returns some of the lines after `line`.
  private func conclude(_ outcome: LogTracker.Outcome, _ line: Line, following: () -> [Observation])
    -> VerificationReport
  {
    var report = concluding {
      switch outcome {
      case .fits, .stopped: pass.stopped()
      case .tooMany: pass.stopped("states")
      case .broken(let property): pass.broken(property, at: line.place)
      case .fails(let fault, let part): pass.failed(fault, part, at: line.place)
      case .rejected: pass.report(.rejected)
      }
    }
    guard report.verdict != .inconclusive else { return report }
    // Check for truncation last, because reading further lines can reveal that an earlier line was truncated.
    defer { doubtFailure(at: line) }

    if pass.request.wantsTimeline {
      let title = report.verdict == .violated ? report.timeline.popLast()?.title : nil
      report.timeline.append(
        .init(
          process: line.observation.actor?().description ?? source.name, place: line.place, title: title, kind: .blamed)
      )
    }

    guard outcome == .rejected else { return report }
    let hints = tracker.hints(line.observation, before: hasPrevious ? previous : nil, following: following())
    report.rejection = pass.rejection(of: line.observation, at: line.place, hints: hints) { locations.location(of: $0) }
    return report
  }

  private func doubtFailure(at line: Line) {
    if line.isUnfinished { pass.doubtFailure(atUnfinishedLine: line.place.line, of: line.place.file) }

    // A lost line is replaced with one arbitrary step. That is not enough if lines can stand for several steps, if the
    // mapping keeps state between lines, or if the step may have had any arguments.
    let interpreter = pass.follower.interpreter
    let trustsSubstitutes =
      !interpreter.remembersLines && !interpreter.context.hasSequences
      && pass.follower.openParameters?.isEmpty != false
    let position = source.position(file: line.place.file, line: line.place.line)
    pass.doubtFailure(
      after: (source.lostLines + source.possibleLosses).filter {
        // Spans are exported when they end, so even the last batch can contain the span that started first.
        $0.isBatch && pass.request.mayBeTruncated || $0.position <= position && !($0.isBounded && trustsSubstitutes)
      })
  }

  private func concluding(_ report: () -> VerificationReport) -> VerificationReport {
    pass.draft.notes += unused.notes
    if let text = unused.contradiction { pass.gaps.append((.unusedOrder, text)) }
    if let text = unused.clocks.gap(includesStart: pass.draft.beginsAsSpecified) {
      pass.gaps.append((.missingLines, text))
    }
    if let (fault, part, line) = tracker.firstError { pass.noteError(fault, part, at: locations.location(of: line)) }
    if let (property, line) = tracker.firstBroken {
      let location = locations.location(of: line)
      pass.draft.possiblyBroken = .init(
        property: pass.follower.system.properties[property].name,
        place: .init(file: location.file, line: location.line, text: ""))
    }

    if pass.request.explains { pass.draft.graph = tracker.drawing { [locations] in locations.location(of: $0).line } }
    if pass.request.wantsTimeline {
      pass.draft.timeline = tracker.lastTitles(30).map { line, title, actor in
        let location = locations.location(of: line)
        return .init(
          process: actor ?? source.name, place: .init(file: location.file, line: location.line, text: ""), title: title,
          kind: .fits)
      }
    }
    return report()
  }
}

/// Maps the index of each checked event to its file and line number. Consecutive lines share one entry, so a file
/// without skipped lines needs only one.
private struct LineLocations {
  private var runs: [(first: Int, file: String, line: Int)] = []

  /// The index of the current rotated file (`part`), and the difference between line numbers and event indices in that
  /// file (`lead`).
  private var last = (part: -1, lead: 0)

  /// The file name is evaluated only if a new entry is needed.
  @inline(__always)
  mutating func note(_ number: Int, part: Int, file: @autoclosure () -> String, line: Int) {
    if last == (part, line - number) { return }
    last = (part, line - number)
    note(number, file: file(), line: line)
  }

  mutating func note(_ number: Int, file: String, line: Int) {
    if let last = runs.last, line - last.line == number - last.first, last.file == file { return }
    // Each skipped line starts a new entry. Drop the old entries to limit memory, since reports need only recent ones.
    if runs.count > 100_000 { runs.removeFirst(50_000) }
    runs.append((number, file, line))
  }

  func location(of number: Int) -> (file: String, line: Int) {
    guard let run = runs.last(where: { $0.first <= number }) else { return (runs.first?.file ?? "", 0) }
    return (run.file, run.line + number - run.first)
  }
}
