import DistCheckConformance
import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs

/// Compares a running program with a specification: the program passes each line of its log to the monitor.
///
/// ```swift
/// let monitor = try LogMonitor(TwoPhaseCommitLog<3>())
/// …
/// guard try monitor.observe(line).fits else { fatalError("\(monitor.explanation)") }
/// ```
/// If an event says exactly which step was taken, checking the event evaluates an action's guard and effect only once
/// or a few times. Otherwise the time grows with the number of states that match, which is never more than `maxStates`.
/// Memory does not grow with the number of events, except that each distinct string or Swift collection is kept. Use a
/// monitor from one thread at a time.
///
/// Events are checked in the order in which they are observed, regardless of ``LogMapping/order``.
/// ``LogMapping/begin(_:)`` is not called, because there is no log to look at beforehand, so declare names with
/// ``names(_:are:)``. An open parameter for which an event gives no argument takes only the values that the
/// specification lists.
public final class LogMonitor<Mapping: LogMapping> {
  /// The result of the events so far.
  public enum Verdict: Equatable {
    /// The events so far match the specification, which can now be in the given number of states.
    case fits(states: Int)
    /// No behaviour of the specification matches the events.
    case rejected
    /// Every behaviour that matches the events violates the named property.
    case broken(property: String)
    /// The monitor has given up, because more than `maxStates` states match the events.
    case tooManyStates
    /// The specification had an evaluation error.
    case failed(String)

    /// Whether all events so far are known to match. This is false after the monitor has given up.
    public var fits: Bool { if case .fits = self { true } else { false } }
  }

  let follower: LogFollower
  private let record = LogRecord()
  /// The number of events observed so far.
  public private(set) var eventCount = 0
  /// The current verdict. Once it is anything but ``Verdict/fits(states:)``, it no longer changes.
  public private(set) var verdict: Verdict
  /// The number of names that were known when they were last examined.
  private var nameCount: Int = 0
  /// A few lines that explain why the last event was rejected, or why the monitor has given up. Otherwise it is empty.
  public private(set) var explanation = ""

  /// Creates a monitor that tracks at most `maxStates` possible states.
  ///
  /// - Throws: `SpecificationError` if the specification is invalid, or `LogError` if the mapping hides an action that
  ///   does not exist.
  @inlinable @inline(__always)
  public convenience init(_ mapping: Mapping, maxStates: Int = 10_000) throws {
    try self.init(MappedLog(mapping), try mapping.specification.lowered(), maxStates)
  }

  @usableFromInline
  init(_ mapped: MappedLog<Mapping>, _ system: TransitionSystem, _ maxStates: Int) throws {
    var system = system
    if let states = mapped.initialStates(system.layout) { system.initialStates = states.map { system.canonical($0) } }
    var options = LogTracker.Options()
    options.maxStates = maxStates
    options.historyLimit = 1 << 14
    do {
      follower = try LogFollower(system, mapped, options, watchedLines: 0, takesLoggedInstances: true)
    } catch { throw LogMonitor.error(error) }
    verdict = .fits(states: 0)
    verdict = Self.verdict(try follower.tracker.begin(), system)
  }

  /// Declares the names that the lines use for the identities of a type, in order. Call it before the first line, for
  /// each type that is not interchangeable.
  ///
  /// - Throws: `LogError` if there are more names than identities.
  public func names<Kind, let size: Int>(_ type: ID<Kind, size>.Type, are names: [String]) throws(LogError) {
    let kind: Layout.IdentityKind = ID<Kind, size>.kind
    try follower.interpreter.context.names.table(kind.type, name: kind.name, capacity: kind.count).declare(names)
  }

  private func requireKnownIdentities() throws(LogError) {
    let count: Int = follower.interpreter.context.names.byType.reduce(0) { $0 + $1.table.names.count }
    guard count != nameCount else { return }
    if let doubt = follower.doubtfulNames.first {
      let advice: [String] = ["list them in that order before the first line: try monitor.\(doubt.call)"]
      throw record.error(([doubt.reason] + advice + doubt.alternative).joined(separator: "; "))
    }
    nameCount = count
  }

  /// Checks the next line of the program's log.
  ///
  /// - Throws: `LogError` for a line that cannot be read; it counts as not observed.
  @discardableResult
  public func observe(_ line: String) throws -> Verdict {
    guard case .fits = verdict else { return verdict }
    try record.read(Array(line.utf8), file: "event", line: eventCount + 1)
    let event: RawEvent?
    do { event = try follower.read(record) } catch { throw Self.error(error) }
    try requireKnownIdentities()
    eventCount += 1
    guard let event else { return verdict }
    return follow(event.observation, shown: record.text(limit: 600))
  }

  /// Checks an event directly, without parsing a log line. The closure describes the event, as
  /// ``LogMapping/read(_:_:)`` does.
  @discardableResult
  public func observe(_ say: (inout LogEvent<Mapping.Spec>) throws -> Void) throws -> Verdict {
    guard case .fits = verdict else { return verdict }
    var event = LogEvent<Mapping.Spec>(follower.interpreter.context)
    try say(&event)
    if let flaw = follower.interpreter.context.flaw.take() { throw LogError(flaw, file: "event", line: eventCount + 1) }
    eventCount += 1
    if event.raw.isSkipped { return verdict }
    return follow(event.raw.observation, shown: "event \(eventCount)")
  }

  private func follow(_ observation: Observation, shown text: String) -> Verdict {
    verdict = Self.verdict(followingLargeValues { follower.tracker.advance(observation) }, follower.system)
    if verdict == .rejected { explanation = follower.explanation(of: observation, number: eventCount, text: text) }
    if verdict == .tooManyStates { explanation = "too many states fit event \(eventCount); raise maxStates" }
    return verdict
  }

  private static func verdict(_ outcome: LogTracker.Outcome, _ system: TransitionSystem) -> Verdict {
    switch outcome {
    case .fits(let count): .fits(states: count)
    case .rejected: .rejected
    case .broken(let property): .broken(property: system.properties[property].name)
    case .tooMany, .stopped: .tooManyStates
    case .fails(let fault, let part): .failed("\(part): \(fault.message)")
    }
  }

  private static func error(_ failure: LogFailure) -> any Error {
    switch failure {
    case .log(let error): error
    case .usage(let reason): LogError(reason)
    case .mapping(let reason, let location): LogError(reason, file: location.file, line: location.line)
    case .fault(let fault, let location):
      LogError("the mapping fails: \(fault.message)", file: location.file, line: location.line)
    }
  }
}
