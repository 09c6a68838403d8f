import DistCheckLogs
import DistCheckMessages
import DistCheckReporting

// Decides how the parts of a log that were not checked affect its verdict.
extension LogVerification {
  /// Adjusts the verdict for the parts of the log that were not checked. Acceptance requires the user to allow those
  /// gaps, and a rejection stands only if they cannot have caused it.
  func namingGaps(in given: VerificationReport) throws(LogFailure) -> VerificationReport {
    var report = given
    let isCutOff = report.files.contains { $0.cutOff != nil }
    if report.verdict == .accepted {
      let idle = sources.compactMap(\.uncheckedFailure)
      if idle.count == sources.count {
        guard isCutOff else { throw idle[0] }
        return Self.inconclusive(report)
      }
      for failure in idle { gaps.append((.missingLines, failure.error.description)) }
    }

    for source in sources { addGaps(of: source, isAccepted: report.verdict == .accepted) }
    if report.verdict != .accepted { possibleCause = possibleCause ?? unreadFile ?? follower.openParameters?.doubt }
    addGapOfSpanEvents(isAccepted: report.verdict == .accepted)
    addGapsOfDroppedParts(isAccepted: report.verdict == .accepted)
    if report.verdict == .rejected { possibleCause = possibleCause ?? abandonedBehaviour }
    if let firstBlankLine {
      let text =
        "the mapping gives no step or value for \(counted(blankLines, "line")), starting at \(firstBlankLine); "
        + "such a line matches one step of any action; to ignore it, call event.skip()"
      gaps.append((.unmappedLines, text))
    }
    report.notes += gaps.map(\.text)

    let duplicates = sources.flatMap(\.files).reduce(0) { $0 + ($1.reader?.duplicates ?? 0) }
    if duplicates > 0 { report.notes.append("ignored \(counted(duplicates, "record")) that the exporter sent twice") }
    if report.verdict != .accepted, report.verdict != .inconclusive { noteRepeatedBatch() }

    if let possibleCause, report.verdict != .inconclusive {
      report.notes.append(possibleCause)
      return Self.inconclusive(report)
    }

    if let places = placesAssumedComplete, report.verdict != .inconclusive {
      guard !request.mayBeTruncated else {
        report.notes.append("events that were lost \(places) may be the cause")
        return Self.inconclusive(report)
      }
      report.notes.append("this verdict assumes that no events were lost \(places); otherwise, pass --truncated")
    }

    let kinds = gaps.map(\.kind) + (isCutOff ? [.cutOff] : [])
    let open = kinds.withoutRepetitions.filter { !request.allowedGaps.contains($0) }
    guard report.verdict == .accepted, !open.isEmpty else { return report }
    report.unallowedGaps = open.map(\.rawValue)
    report.notes.append(report.adviceOnGaps)
    return Self.inconclusive(report)
  }

  /// Says that a failure may be due to log records that were kept although they repeat earlier ones. Such records
  /// can be events of their own, or a retry of the exporter.
  private func noteRepeatedBatch() {
    for file in sources.flatMap(\.files) {
      guard let (line, count) = file.reader?.repeatedBatch else { continue }
      let text =
        "\(file.counts.name):\(line) repeats \(counted(count, "earlier record")); if the exporter sent the batch twice, "
        + "remove the copy, or give each record the attribute log.record.uid"
      possibleCause = possibleCause ?? text
    }
  }

  /// Describes a file that has text but no events, whose events a failure may be missing.
  private var unreadFile: String? {
    guard !request.allowedGaps.contains(.missingLines),
      let file = sources.flatMap(\.counts).first(where: { $0.matched == 0 && $0.other > 0 })
    else { return nil }
    return "no line of \(file.name) was read; give it a pattern with --pattern \("\(file.name)=REGEX".shellWord), "
      + "or pass --allow missing-lines if it has no events"
  }

  private func addGapOfSpanEvents(isAccepted: Bool) {
    guard let place = sources.lazy.compactMap(\.firstUnreadSpanEvents).first else { return }
    let text =
      "the mapping does not read the events of the span at \(place); to get each event as a line, declare "
      + "`static var readsSpanEvents: Bool { true }` in the mapping"
    if isAccepted || request.allowedGaps.contains(.unmappedLines) {
      gaps.append((.unmappedLines, text))
    } else {
      possibleCause = possibleCause ?? "\(text); if they are no steps, pass --allow unmapped-lines"
    }
  }

  private func addGapsOfDroppedParts(isAccepted: Bool) {
    for file in sources.flatMap(\.files) {
      guard let (line, part) = file.reader?.firstDropped else { continue }
      let text: String =
        "\(file.counts.name):\(line): OpenTelemetry has dropped \(part) of this record; raise the SDK's limit, such as "
        + "OTEL_SPAN_EVENT_COUNT_LIMIT or OTEL_ATTRIBUTE_COUNT_LIMIT"
      if isAccepted || request.allowedGaps.contains(.missingLines) {
        gaps.append((.missingLines, text))
      } else {
        possibleCause = possibleCause ?? "\(text); if no step is missing, pass --allow missing-lines"
      }
    }
  }

  /// Makes the verdict inconclusive if it may depend on the order in which the names appear in the log.
  func doubtingNames(in given: VerificationReport) -> VerificationReport {
    let doubts: [NameDoubt] = follower.doubtfulNames
    guard !doubts.isEmpty, given.verdict != .inconclusive || given.stopReason == "unchecked" else { return given }
    var report: VerificationReport = Self.inconclusive(given)
    report.stopReason = "names"
    report.notes += doubts.flatMap { doubt in
      [doubt.reason, "list them in that order in the mapping's begin(_:): try log.\(doubt.call)"] + doubt.alternative
    }
    return report
  }

  private var placesAssumedComplete: String? {
    guard !assumedComplete.isEmpty else { return nil }
    let places = assumedComplete.prefix(3).map { lost -> String in
      let file = lost.error.file ?? ""
      return lost.kind == .end ? "at the end of \(file)" : "after the prefix at \(file):\(lost.error.line ?? 1)"
    }
    return (places + (assumedComplete.count > 3 ? ["in other files"] : [])).joined(separator: " or ")
  }

  private func addGaps(of source: LogSource, isAccepted: Bool) {
    if let missing = RotatedFiles.firstMissing(among: source.files.map(\.counts.name)) {
      gaps.append((.missingLines, "\(missing) is missing from the rotated files, so its lines were not checked"))
    }
    if isAccepted, source.uncheckedFailure == nil {
      for file in source.counts where file.matched == 0 && file.other > 0 {
        gaps.append((.missingLines, "\(file.name) has text, but no events"))
      }
    }

    let lost = source.lostLines
    for line in lost where line.kind == .suspect { gaps.append((.missingLines, line.error.description)) }
    // Leave out a truncated last line here, because the report already mentions it next to the file's line counts.
    let damaged = lost.filter { $0.kind == .damaged && !$0.error.isCutOff }
    for line in damaged.prefix(3) { gaps.append((.cutOff, "a damaged line was skipped: \(line.error)")) }
    if damaged.count > 3 {
      gaps.append((.cutOff, "\(source.name) has \(grouped(damaged.count)) damaged lines in total"))
    }
  }

  static func inconclusive(_ given: VerificationReport) -> VerificationReport {
    var report = given
    report.verdict = .inconclusive
    report.stopReason = "unchecked"
    if let broken = report.broken.take() {
      report.notes.append(
        "the readable part of the log violates \"\(broken.property)\" at \(broken.place.file):\(broken.place.line)")
    }
    if let fault = report.fault.take() {
      report.notes.append("at \(fault.place.file):\(fault.place.line), \(fault.part) fails: \(fault.message)")
    }
    return report
  }

  /// Marks a failure as uncertain, because an event may have been lost in one of the given lines.
  func doubtFailure(after lines: [LostLine]) {
    let allowsSuspects = request.allowedGaps.contains(.missingLines)
    assumedComplete += lines.filter { $0.kind == .end || $0.kind == .barePrefix }
    guard let line = lines.first(where: { $0.kind == .damaged || $0.kind == .suspect && !allowsSuspects }) else {
      return
    }
    let advice =
      line.kind == .damaged ? "repair or remove that line" : "pass --allow missing-lines if it is not an event"
    possibleCause =
      "an event may have been lost at \(line.error.file ?? ""):\(line.error.line ?? 1); to get a verdict, \(advice)"
  }

  /// Records that a failure is not certain, because its line may be incomplete, like `term=1` instead of `term=12`.
  func doubtFailure(atUnfinishedLine line: Int, of file: String) {
    possibleCause = "\(file):\(line) has no newline, so it may be cut off; if the line is complete, add a newline"
  }
}
