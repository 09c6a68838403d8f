import DistCheckLogs
import DistCheckMessages
import DistCheckReporting

/// Reads the lines of one log, which is one file or a group of rotated files, and counts how many are matched, skipped
/// and checked.
package final class LogSource {
  /// Reading was stopped by a signal or a limit.
  package struct Stopped: Error {}

  final class File {
    let path: String
    let spool: Spool?
    let pattern: String?
    @exclusivity(unchecked) var counts: VerificationReport.File
    /// The error from the first line that was treated as unrelated text because the mapping could not read it.
    var firstDismissal: LogFailure?
    /// The number of lines without fields: unrelated text and empty lines.
    var passedOver = 0
    /// The file's reader. It is kept to find out later whether any skipped lines may have been events.
    var reader: LogReader?
    var damage: [LogError] = []

    init(path: String, spool: Spool?, pattern: String?, _ counts: VerificationReport.File) {
      self.path = path
      self.spool = spool
      self.pattern = pattern
      self.counts = counts
    }
  }

  let files: [File]
  private let readsSpanEvents: Bool
  /// The file and the line of the first span that has events which the mapping has not looked at.
  private(set) var firstUnreadSpanEvents: String?
  private let isStopped: () -> Bool
  @exclusivity(unchecked) private var reader: LogReader?
  @exclusivity(unchecked) private(set) var index = -1
  /// The deadline for waiting on a pipe, or nil to wait indefinitely.
  var patience: ContinuousClock.Instant?
  var fieldsRead: () -> [String] = { [] }
  private var wasStopped = false
  private let context: LogFileContext
  /// The number of events that may have been lost in damaged lines, and that still need a placeholder step.
  @exclusivity(unchecked) var lostEvents: Int = 0

  /// Rotated files are grouped into one source. `keepsPipes` says whether the log may have to be read a second time.
  package static func all(of log: Request.Log, pattern: String?, keepsPipes: Bool, isStopped: @escaping () -> Bool)
    -> [LogSource]
  {
    all(of: log, log.groups, LogFileContext.Shared(), pattern: pattern, keepsPipes: keepsPipes, isStopped: isStopped)
  }

  /// - Parameter groups: For each log, the indices of its files, in the order in which to read them.
  static func all(
    of log: Request.Log, _ groups: [[Int]], _ shared: LogFileContext.Shared, pattern: String?, keepsPipes: Bool,
    isStopped: @escaping () -> Bool
  ) -> [LogSource] {
    groups.map { group in
      let files = group.map { index in
        File(
          path: log.paths[index], spool: log.spools[log.paths[index]].map { Spool(path: $0, isKept: keepsPipes) },
          pattern: log.pattern(ofFile: log.names[index], default: pattern),
          VerificationReport.File(name: log.names[index], log: log.names[group.last!]))
      }
      return LogSource(files, shared, readsSpanEvents: log.readsSpanEvents, isStopped: isStopped)
    }
  }

  private init(_ files: [File], _ shared: LogFileContext.Shared, readsSpanEvents: Bool, isStopped: @escaping () -> Bool)
  {
    self.files = files
    self.readsSpanEvents = readsSpanEvents
    self.isStopped = isStopped
    file = files[0]
    context = LogFileContext(name: files[0].counts.log, shared: shared)
  }

  var name: String { files[0].counts.log }

  /// The file of the line that was read last.
  @exclusivity(unchecked) private(set) var file: File

  var counts: [VerificationReport.File] {
    noteProgress()
    return files.map(\.counts)
  }

  private func noteProgress() {
    guard let reader else { return }
    file.passedOver = reader.passedOver
    if let error = (file.damage.suffix(1) + reader.lateLosses).first(where: \.isCutOff) {
      file.counts.cutOff = .init(file: file.counts.name, line: error.line ?? 0, text: error.reason)
    }
    file.counts.read = reader.line
    file.counts.format = reader.description
    file.counts.other = reader.otherLines
    file.counts.otherText = reader.otherText.map { .init(file: reader.name, line: $0.line, text: $0.text) }
  }

  // MARK: Reading

  private func next(into record: LogRecord) throws -> Bool {
    while true {
      do throws(LogError) {
        if let reader, try reader.next(into: record) { return true }
      } catch {
        if wasStopped { throw Stopped() }
        guard error.lostEvents > 0 else { throw error }
        noteDamage(error)
        if !error.isCutOff { continue }
      }

      if wasStopped { throw Stopped() }
      noteProgress()
      let earlier = reader.take()
      earlier?.close()
      guard index + 1 < files.count else { return false }

      index += 1
      file = files[index]
      let name = file.counts.name
      reader = try LogReader(
        path: file.path, name: name, format: LogFormat(path: name, pattern: file.pattern), spool: file.spool
      ) {
        [unowned self] in
        wasStopped = isStopped() || patience.map { ContinuousClock.now > $0 } ?? false
        return wasStopped
      }
      file.reader = reader
      record.log = context
      reader?.context = context
      reader?.readsSpanEvents = readsSpanEvents
      reader?.suspects.fields = fieldsRead
      reader?.isStopped = { [unowned self] in
        wasStopped = isStopped()
        return wasStopped
      }
      guard let earlier else { continue }
      if try reader?.resume(after: earlier) == true, files[index - 1].counts.cutOff.take() != nil,
        let completed = files[index - 1].damage.popLast()
      {
        lostEvents = max(0, lostEvents - completed.lostEvents)
      }
    }
  }

  private func noteDamage(_ error: LogError) {
    file.damage.append(error)
    if error.lostEvents < .max { lostEvents += error.lostEvents }
  }

  func noteCut(_ record: LogRecord, because reason: String) {
    let isLast = record.doubt == .unfinished
    let lead = isLast ? "the last line has no newline and may be cut off" : "the line seems to be cut off"
    var error = record.error("\(lead): \(reason)").losing(events: 1)
    error.isCutOff = isLast
    noteDamage(error)
  }

  /// Whether to discard a doubtful line as truncated or unrelated text, now that the mapping has tried to read it.
  private func dismisses(_ record: LogRecord, after failure: LogFailure?, isSkipped: Bool = false) -> Bool {
    guard let reader else { return false }
    if let error = failure?.error, record.doubt == .unfinished || reader.looksCut(record, isUnreadable: true) {
      noteCut(record, because: error.path.isEmpty ? error.reason : "\(error.path): \(error.reason)")
      return true
    }
    if failure == nil, reader.looksCut(record, isSkipped: isSkipped) {
      noteCut(record, because: "it looks like a truncated copy of an earlier event")
      return true
    }
    guard record.doubt != nil || failure != nil else { return false }

    let form = reader.description
    guard reader.dismisses(record, after: failure?.error) else { return false }
    if file.firstDismissal == nil, case .log(var error)? = failure {
      error.reason += " (the line was read as \(form), and no other line is an event)"
      file.firstDismissal = .log(error)
    }
    return true
  }

  /// Runs the mapping on the next line that has fields. Returns false at the end of the log.
  func interpretNext(_ record: LogRecord, by follower: LogFollower) throws -> Bool {
    while try next(into: record) {
      if record.doubt == nil, !record.isText {
        try follower.interpret(record)
      } else if try !interpretTentatively(record, by: follower) {
        continue
      }

      if record.hasUnreadSpanEvents { firstUnreadSpanEvents = firstUnreadSpanEvents ?? "\(record.file):\(record.line)" }
      file.counts.matched += 1
      if follower.current.pointee.isSkipped { file.counts.skipped += 1 } else { reader?.hasEvents = true }
      if file.counts.matched & 1023 == 0, isStopped() { throw Stopped() }
      return true
    }
    return false
  }

  /// Runs the mapping on a line that may be truncated or unrelated text. Returns whether the line is a complete event.
  private func interpretTentatively(_ record: LogRecord, by follower: LogFollower) throws(LogFailure) -> Bool {
    let names = follower.interpreter.context.names
    let known = names.counts
    var failure: LogFailure?
    do { try follower.interpret(record) } catch { failure = error }

    let isSkipped = failure == nil && follower.current.pointee.isSkipped
    if dismisses(record, after: failure, isSkipped: isSkipped) {
      names.restore(known)
      return false
    }
    if let failure { throw failure }
    if !isSkipped { reader?.noteComplete(record) }
    return true
  }

  /// Visits each line that has fields. Returns false if the body has returned false.
  package func forEachRecord(in record: LogRecord, _ body: (LogValue) throws -> Bool) throws -> Bool {
    while try next(into: record) {
      do { guard try body(record.root) else { return false } } catch {
        if dismisses(record, after: .log(error as? LogError ?? record.error("\(error)"))) { continue }
        throw error
      }
      if !dismisses(record, after: nil) {
        file.counts.matched += 1
        reader?.noteComplete(record)
      }
      if file.counts.matched & 1023 == 0, isStopped() { throw Stopped() }
    }
    return true
  }

  /// Nil if any line of this log was checked.
  var uncheckedFailure: LogFailure? {
    let counts = counts
    guard counts.allSatisfy({ $0.checked == 0 }) else { return nil }
    func sum(_ count: (VerificationReport.File) -> Int) -> Int { counts.map(count).reduce(0, +) }
    let read = sum(\.read)
    let matched = sum(\.matched)
    if matched == 0, let failure = files.lazy.compactMap(\.firstDismissal).first { return failure }
    if matched == 0, let lost = lostLines.first { return .log(lost.error) }

    let lines = "the log's \(counted(matched > 0 ? matched : read, "line"))"
    let reason =
      if matched > 0 {
        "nothing was checked: "
          + "the mapping \(sum(\.skipped) == matched ? "skips all of" : "finds no step or value in") \(lines)"
      } else if sum(\.other) == 0 {
        read == 0 ? "the log is empty" : "there are no events in \(lines)"
      } else if files.contains(where: { $0.pattern != nil }) {
        "the pattern matches nothing in \(lines)"
      } else {
        "found no JSON, logfmt or CSV with a field that the mapping reads in \(lines); for plain text, pass --pattern"
      }
    return .log(LogError(reason, file: name))
  }
}

extension Request.Log {
  /// For each log, the indices of its files, in the order that their names suggest.
  var groups: [[Int]] { separatesFiles ? names.indices.map { [$0] } : RotatedFiles.groups(of: names) }
}

extension LogFailure {
  var error: LogError {
    switch self {
    case .log(let error): error
    case .mapping(let reason, _), .usage(let reason): LogError(reason)
    case .fault(let fault, _): LogError(fault.message)
    }
  }
}
