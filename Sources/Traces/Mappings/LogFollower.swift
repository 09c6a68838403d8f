import DistCheckConformance
import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs
import DistCheckReporting
import DistCheckRuntime

/// An error that prevents a log from being checked, as opposed to a mismatch with the specification.
package enum LogFailure: Error {
  case log(LogError)
  case mapping(String, at: LogError)
  case usage(String)
  /// The mapping's code had an evaluation error while reading a log line.
  case fault(EvaluationError, at: LogError)
}

/// Interprets log lines with a mapping, and checks them against the specification. Both `distcheck verify` and
/// `LogMonitor` use this class.
package final class LogFollower {
  let system: TransitionSystem
  let interpreter: LogInterpreter
  package let tracker: LogTracker
  @exclusivity(unchecked) private var lineCount = 0
  /// The line that the mapping is reading, and the error that the mapping has thrown.
  @exclusivity(unchecked) private var record: LogRecord?
  @exclusivity(unchecked) private var thrown: (any Error)?
  let use = FieldUse()
  /// The number of lines at the start of the log for which `use` is recorded.
  private let watchedLines: Int
  /// The event of the line that was read last.
  let current: UnsafeMutablePointer<RawEvent>
  /// Nil if the follower takes only the specification's own instances.
  @exclusivity(unchecked) private(set) var openParameters: OpenParameters?

  /// Throws `LogFailure` if the mapping hides or opens an action that does not exist.
  ///
  /// - Parameter takesLoggedInstances: Whether the tracker may take steps that the given system does not have.
  package init(
    _ given: TransitionSystem, _ interpreter: LogInterpreter, _ options: LogTracker.Options, watchedLines: Int = 1000,
    takesLoggedInstances: Bool = false
  ) throws(LogFailure) {
    var system = given
    var open: OpenParameters?
    if takesLoggedInstances, let declared = interpreter.openParameters {
      open = try OpenParameters(declared, in: &system)
    }
    self.system = system
    self.interpreter = interpreter
    self.watchedLines = watchedLines
    var options = options
    interpreter.context.use(system)
    for name in interpreter.hidden.names {
      guard let action = system.actions.firstIndex(where: { $0.name == name }) else {
        throw .mapping(
          "the mapping hides an action \"\(name)\", which the specification does not have", at: LogError(""))
      }
      options.hidden.actions.append(action)
    }
    options.hidden.limit = interpreter.hidden.limit

    if options.hidden.limit > 0 { open?.note(hidden: options.hidden.actions) }
    openParameters = open

    tracker = LogTracker(system, options: options)
    let names = interpreter.context.names
    tracker.naming = { [system] in system.named(by: names) }
    tracker.describeArgument = LogNaming(names: names).argument
    tracker.canOpenParameters = open != nil
    current = .copying([RawEvent()])
  }

  deinit {
    current.deinitialize(count: 1)
    current.deallocate()
  }

  /// Returns nil if the mapping skips the line.
  package func read(_ record: LogRecord) throws(LogFailure) -> RawEvent? {
    try interpret(record)
    return current.pointee.isSkipped ? nil : current.pointee
  }

  private func readRecord() {
    do { try interpreter.read(record!, into: &current.pointee) } catch { thrown = error }
  }

  func interpret(_ record: LogRecord) throws(LogFailure) {
    if self.record !== record {
      self.record = record
      record.context = interpreter.context
      record.log = record.log ?? LogFileContext(name: record.file)
    }
    lineCount += 1
    // The first lines may all come from one file, and another file may have other fields.
    let isWatched = lineCount <= watchedLines || record.line < watchedLines / 10 && lineCount <= 100 * watchedLines
    if isWatched { record.use = use }

    do {
      try catchingTraps(with: Unmanaged.passUnretained(self).toOpaque()) {
        Unmanaged<LogFollower>.fromOpaque($0!).takeUnretainedValue().readRecord()
      }
    } catch { throw .fault(error, at: record.error("")) }
    if isWatched {
      if thrown == nil { use.note(record) }
      record.use = nil
    }

    let flaw = interpreter.context.flaw.take()
    let error: (any Error)? = thrown.take()
    if let unreadable = record.unreadableValue { throw .log(unreadable) }
    if let error { throw .log(error as? LogError ?? record.error("\(error)")) }
    if let error = record.ambiguity { throw .log(error) }
    if let flaw { throw .mapping(flaw, at: record.error("")) }
    if current.pointee.isSkipped { return }
    if openParameters?.isEmpty == false { openParameters?.note(current.pointee.observation, in: record) }
    if current.pointee.observation.parameters.isEmpty { return }
    if let field = current.pointee.observation.parameters.first(where: { !hasParameter(for: $0) }) {
      throw .mapping(
        "the mapping checks \"\(field.name)\" on a parameter of type \(field.type), "
          + "but none of the line's steps has such a parameter",
        at: record.error(""))
    }
  }

  /// Whether any step that the line may correspond to has a parameter of the field's type. If none has, the field would
  /// never be compared.
  private func hasParameter(for field: ParameterField) -> Bool {
    let alternatives = current.pointee.observation.alternatives
    if alternatives.isEmpty { return system.actions.contains { $0.parameterTypes.contains { $0 == field.type } } }
    return alternatives.contains { steps in
      steps.contains { step in
        step.action.map { system.actions[$0].parameterTypes.contains { $0 == field.type } } ?? true
      }
    }
  }

  /// Lets lines refer to identities by number, unless the mapping has declared their names.
  package func numberIdentities() {
    let layouts = [system.layout] + system.actions.flatMap(\.parameterTypes).compactMap { try? Layout.of($0) }
    for kind in layouts.flatMap(\.identityKinds) {
      let table = interpreter.context.names.table(kind.type, name: kind.name, capacity: kind.count)
      if !table.isDeclared { try? table.declare((0..<kind.count).map(String.init)) }
    }
  }

  package func advance(_ event: RawEvent) -> LogTracker.Outcome { tracker.advance(event.observation) }

  /// Explains briefly why an event was rejected. This is used by `LogMonitor` and by model-based testing.
  package func explanation(of observation: Observation, number: Int, text: String) -> String {
    VerificationReport.Rejection(
      tracker.explain(observation), hints: tracker.hints(observation, before: nil, following: []),
      place: .init(file: "event", line: number, text: text), actor: observation.actor?().description,
      placeOfLine: { ("event", $0) }
    ).explanation
  }

  /// Treats the identities that no line has named as interchangeable. Call it only after all lines have been read.
  func mergeUnnamed() {
    guard interpreter.identitiesComeFromLines, system.flawOfSymmetry() == nil else { return }
    let names = interpreter.context.names
    tracker.mergeStates(upTo: system.interchangeable.map { ($0, names.existing($0.type)?.named ?? 0) })
  }
}
