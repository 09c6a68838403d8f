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
    @exclusivity(unchecked) var counts: VerificationReport.File
    /// The failure at the first line that the mapping could not read, and that was therefore treated as unrelated text.
    var firstDismissal: LogFailure?
    /// The number of lines without fields: unrelated text and empty lines.
    var passedOver = 0
    /// The file's reader, which is kept only if some of the unrelated text may be an event.
    var reader: LogReader?

    init(path: String, spool: Spool?, _ counts: VerificationReport.File) {
      self.path = path
      self.spool = spool
      self.counts = counts
    }
  }

  let files: [File]
  private let pattern: String?
  private let isStopped: () -> Bool
  @exclusivity(unchecked) private var reader: LogReader?
  @exclusivity(unchecked) private(set) var index = -1
  /// If set, reading gives up at this moment rather than wait for a pipe.
  var patience: ContinuousClock.Instant?
  var fieldsRead: () -> [String] = { [] }
  private var wasStopped = false

  /// - Parameter keepsPipes: Whether the log may have to be read a second time.
  package static func all(of log: Request.Log, pattern: String?, keepsPipes: Bool, isStopped: @escaping () -> Bool)
    -> [LogSource]
  {
    let groups = log.separatesFiles ? log.names.indices.map { [$0] } : RotatedFiles.groups(of: log.names)
    return groups.map { group in
      let files = group.map { index in
        File(
          path: log.paths[index], spool: log.spools[log.paths[index]].map { Spool(path: $0, isKept: keepsPipes) },
          VerificationReport.File(name: log.names[index], log: log.names[group.last!]))
      }
      return LogSource(files, pattern: log.pattern ?? pattern, isStopped: isStopped)
    }
  }

  private init(_ files: [File], pattern: String?, isStopped: @escaping () -> Bool) {
    self.files = files
    self.pattern = pattern
    self.isStopped = isStopped
    file = files[0]
  }

  var name: String { files[0].counts.log }

  /// The file of the line that was read last.
  @exclusivity(unchecked) private(set) var file: File

  /// The current line counts of each file.
  var counts: [VerificationReport.File] {
    noteProgress()
    return files.map(\.counts)
  }

  private func noteProgress() {
    guard let reader else { return }
    file.passedOver = reader.passedOver
    if !reader.suspects.isEmpty { file.reader = reader }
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
        guard error.isCutOff else { throw error }
        file.counts.cutOff = .init(file: file.counts.name, line: error.line ?? 0, text: error.reason)
      }

      if wasStopped { throw Stopped() }
      noteProgress()
      let earlier = reader.take()
      guard index + 1 < files.count else { return false }

      index += 1
      file = files[index]
      let name = file.counts.name
      reader = try LogReader(
        path: file.path, name: name, format: LogFormat(path: name, pattern: pattern), spool: file.spool
      ) {
        [unowned self] in
        wasStopped = isStopped() || patience.map { ContinuousClock.now > $0 } ?? false
        return wasStopped
      }
      reader?.suspects.fields = fieldsRead
      reader?.isStopped = { [unowned self] in
        wasStopped = isStopped()
        return wasStopped
      }
      if let earlier, try reader?.resume(after: earlier) == true { files[index - 1].counts.cutOff = nil }
    }
  }

  /// Whether a doubtful line should be treated as no event, now that the mapping has tried to read it.
  private func dismisses(_ record: LogRecord, after failure: LogFailure?) -> Bool {
    guard let doubt = record.doubt, let reader else { return false }
    if doubt == .unfinished, let failure, file.counts.matched > 0 {
      let reason =
        "the last line has no newline and may be cut off: "
        + "\(failure.error.path.isEmpty ? "" : "\(failure.error.path): ")\(failure.error.reason)"
      file.counts.cutOff = .init(file: record.file, line: record.line, text: reason)
      return true
    }

    let form = reader.description
    guard reader.dismisses(record, after: failure?.error) else { return false }
    if file.firstDismissal == nil, case .log(var error)? = failure {
      error.reason += " (the line was read as \(form), and no other line is an event)"
      file.firstDismissal = .log(error)
    }
    return true
  }

  /// Advances to the next line with fields, and lets the follower interpret it.
  ///
  /// - Returns: False at the end of the log.
  func interpretNext(_ record: LogRecord, by follower: LogFollower) throws -> Bool {
    while try next(into: record) {
      do throws(LogFailure) { try follower.interpret(record) } catch {
        if dismisses(record, after: error) { continue }
        throw error
      }
      if record.doubt != nil, dismisses(record, after: nil) { continue }
      file.counts.matched += 1
      if follower.current.pointee.isSkipped { file.counts.skipped += 1 }
      if file.counts.matched & 1023 == 0, isStopped() { throw Stopped() }
      return true
    }
    return false
  }

  /// Calls the body with each line that has fields.
  ///
  /// - Returns: False if the body has returned false.
  package func forEachRecord(in record: LogRecord, _ body: (LogValue) throws -> Bool) throws -> Bool {
    while try next(into: record) {
      do { guard try body(record.root) else { return false } } catch {
        if dismisses(record, after: .log(error as? LogError ?? record.error("\(error)"))) { continue }
        throw error
      }
      if !dismisses(record, after: nil) { file.counts.matched += 1 }
      if file.counts.matched & 1023 == 0, isStopped() { throw Stopped() }
    }
    return true
  }

  /// An error for a line that was treated as unrelated text, although it has fields that the mapping reads.
  func lostEvent() -> LogError? {
    noteProgress()
    return files.lazy.compactMap { $0.reader?.suspects.lostEvent() }.first
  }

  /// The error to report if no line of this log was checked, or nil if any line was.
  var uncheckedFailure: LogFailure? {
    let counts = counts
    guard counts.allSatisfy({ $0.checked == 0 }) else { return nil }
    func sum(_ count: (VerificationReport.File) -> Int) -> Int { counts.map(count).reduce(0, +) }
    let read = sum(\.read)
    let matched = sum(\.matched)
    if matched == 0, let failure = files.lazy.compactMap(\.firstDismissal).first { return failure }
    if matched == 0, let cutOff = counts.lazy.compactMap(\.cutOff).first {
      return .log(LogError(cutOff.text, file: cutOff.file, line: cutOff.line))
    }

    let lines = "the log's \(counted(matched > 0 ? matched : read, "line"))"
    let reason =
      if matched > 0 {
        "nothing was checked: "
          + "the mapping \(sum(\.skipped) == matched ? "skips all of" : "finds no step or value in") \(lines)"
      } else if sum(\.other) == 0 {
        read == 0 ? "the log is empty" : "there are no events in \(lines)"
      } else if pattern != nil {
        "the pattern matches nothing in \(lines)"
      } else {
        "found no JSON, logfmt or CSV with a field that the mapping reads in \(lines); for plain text, pass --pattern"
      }
    return .log(LogError(reason, file: name))
  }
}

extension LogFailure {
  /// The failure as a `LogError`.
  fileprivate var error: LogError {
    switch self {
    case .log(let error): error
    case .mapping(let reason, _), .usage(let reason): LogError(reason)
    case .fault(let fault, _): LogError(fault.message)
    }
  }
}
