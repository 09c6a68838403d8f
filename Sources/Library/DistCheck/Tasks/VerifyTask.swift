import CDistCheckEngine
import DistCheckConformance
import DistCheckExplanations
import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs
import DistCheckMessages
import DistCheckReporting

/// Runs trace validation on a log. It uses the mapping that was compiled with the specification, or distcheck's own log
/// format if there is none.
struct VerifyTask: ModelTask {
  let target: Target
  let request: Request.Verification
  private let system: TransitionSystem

  init(_ program: Program, _ subject: Request.Subject, _ given: Request.Verification) throws(Event.Failure) {
    var program = program
    var request = given
    if let entry = program.logEntry {
      request.log = try entry.adapted(request.log)
      let begun = try entry.begin(with: request.log)
      program.logEntry?.begun = begun
    }
    target = try program.mapped(subject)
    self.request = request
    system = try program.logEntry == nil ? target.system().named() : target.system()
  }

  func run() throws(Event.Failure) {
    let entry = target.program.logEntry
    if let guards = request.guards { return explain(guards) }

    let verified = target.sampling(system)
    var thresholds = VerificationThresholds()
    thresholds.poolBytes = 8 << 20
    var unused = entry?.begun
    channel.beginSearch(timeoutMilliseconds: request.timeoutMilliseconds, memory: request.memory)
    do {
      var report = try LogVerification.report(
        of: verified, request, specification: specification, pattern: nil, thresholds: thresholds
      ) { try unused.take() ?? entry?.begin(with: request.log) ?? NativeLog(system) }
      report.notes += try target.refuseHiddenInputs(in: system, .logged, verified.sample)
      channel.send(.verified(Event.Verification(report)))
    } catch {
      switch error as? LogFailure {
      case nil: throw error as? Event.Failure ?? .reading(error)
      case .log(let error): throw .reading(error)
      case .usage(let reason): throw .usage(reason)
      case .mapping(let reason, let location):
        let position = location.file.map { file in location.line.map { "\(file):\($0): " } ?? "\(file): " }
        throw .notASpecification("\(position ?? "")\(reason)")
      case .fault(let fault, let location):
        throw .evaluation(fault, in: "the mapping fails at \(location.file ?? ""):\(location.line ?? 0)")
      }
    }
  }

  /// For each instance, sends the condition of its guard that is false, or nil if that cannot be determined.
  private func explain(_ guards: Request.Verification.Guards) {
    channel.beginSearch()
    let names = LogNameTables()
    for table in guards.names { names.reported[table.type] = table.names }
    let system = system.named(by: names)
    let explainer = programCode(at: guards.code).flatMap {
      system.isTranslatable ? Explainer(system, $0, specification: specification) : nil
    }
    for instance in guards.instances {
      let action = system.actions[instance.action]
      let reason = try? explainer?.reason(action, instance.ordinal, isDisabledIn: instance.words)
      channel.send(.explained(reason.map { report(on: action.name, $0) }))
    }
  }
}

extension SpecificationProgram.LogEntry {
  /// The log, with the mapping's settings for reading its files.
  fileprivate func adapted(_ given: Request.Log) throws(Event.Failure) -> Request.Log {
    var log = given
    log.readsSpanEvents = readsSpanEvents
    let mapped = try evaluate("pattern(for:) of \(name) failed") { given.names.map(pattern) }.get()
    log.choosePatterns(mapped: { mapped[given.names.firstIndex(of: $0)!] }, isStopped: { ce_interrupted() })
    return log
  }

  /// A mapping that is ready for the first line.
  fileprivate func begin(with log: Request.Log) throws(Event.Failure) -> LogInterpreter {
    let interpreter = try evaluate("creating the mapping \(name) failed") { self.interpreter() }.get()
    let preview = try log.preview(context: interpreter.context)
    try evaluate("\(name) failed before reading the first line") { try interpreter.begin(preview) }
      .mapError(Event.Failure.reading).get()
    return interpreter
  }

  func sizes(for log: Request.Log) throws(Event.Failure) -> [Int] {
    let preview = try adapted(log).preview(context: LogContext())
    let sizes = try evaluate("sizes(_:) of \(name) failed") { try self.sizes(preview) }.mapError(
      Event.Failure.reading
    ).get()

    guard sizes.count == sizeNames.count else {
      let names = sizeNames.joined(separator: ", ")
      throw .specification(
        .notASpecification,
        sizes.isEmpty
          ? "\(name) has the size parameters \(names); return them from sizes(_:), or set them with -D"
          : "\(name) has the size parameters \(names), but sizes(_:) returns \(counted(sizes.count, "value"))")
    }

    for (sizeName, size) in zip(sizeNames, sizes) where size < 1 {
      throw .specification(
        .notASpecification, "sizes(_:) of \(name) returns \(sizeName) = \(size); it must be at least 1")
    }
    return sizes
  }
}

extension Event.Failure {
  fileprivate static func reading(_ error: any Error) -> Self {
    error is LogSource.Stopped
      ? .inconclusive("interrupted while the mapping was reading ahead") : .notASpecification("\(error)")
  }
}

extension Request.Log {
  /// The configuration and the lines, for a mapping that reads ahead.
  fileprivate func preview(context: LogContext) throws(Event.Failure) -> LogPreview {
    do throws(LogError) {
      var records: [LogRecord] = []
      for path in configurations { records += try LogConfiguration.records(of: path, in: self, context) }
      return LogPreview(
        configuration: LogConfiguration(records: records), isComplete: firstLine == nil, context: context
      ) { body in
        let record = LogRecord()
        record.context = context
        if let line = firstLine {
          try record.read(Array(line.utf8), file: names.first ?? "", line: 1)
          _ = try body(record.root)
          return
        }
        for source in LogSource.all(of: self, pattern: nil, keepsPipes: true, isStopped: { ce_interrupted() }) {
          guard try source.forEachRecord(in: record, body) else { return }
        }
      }
    } catch { throw .notASpecification("\(error)") }
  }

}

extension LogConfiguration {
  /// A configuration file must contain only JSON, so any other line is an error.
  fileprivate static func records(of path: String, in log: Request.Log, _ context: LogContext) throws(LogError)
    -> [LogRecord]
  {
    let spool = log.spools[path].map { Spool(path: $0, isKept: true) }
    let reader = try LogReader(
      path: path, name: spool == nil ? path : "--config", format: .json, spool: spool, isStopped: { ce_interrupted() })
    var records = [LogRecord]()
    var record = LogRecord()
    while try reader.next(into: record) {
      record.context = context
      records.append(record)
      record = LogRecord()
    }
    if let other = reader.otherText.first {
      throw LogError("this line is not valid JSON", file: reader.name, line: other.line)
    }
    return records
  }
}
