import DistCheckDriving
import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs
import DistCheckMessages
import DistCheckReporting
import DistCheckScenarios
import DistCheckSearch

/// The options for model-based testing, such as the number and length of the runs.
public typealias DriveOptions = DistCheckMessages.DriveOptions
/// The result of model-based testing. Its description includes the shrunk failure, if there is one.
public typealias DriveReport = DistCheckMessages.DriveReport

/// The actions of a specification that declares only a state and properties, and leaves the steps to the code under
/// test. The driver lists the steps and reports the states.
///
/// ```swift
/// var actions: Actions<State> { DriverSteps() }
/// ```
///
/// Whatever a `partial` reply omits keeps its previous value. In other replies, an omitted key of a map becomes nil or
/// empty if its type allows this. Any other omission makes the run inconclusive if it could hide a change. If your code
/// can remove a struct from a map, make the map's values optional.
///
/// A run fails if a value does not fit its type, or if `mayStop` is false and the driver lists either no steps or only
/// faults. A replay passes if only its last step is no longer offered but was offered earlier in the run, because a bug
/// fix often makes that step impossible.
@inlinable @inline(__always)
public func DriverSteps<State>(file: String = #fileID, line: Int = #line) -> Action<State> {
  Action(driverStepsName, file: file, line: line) { _ in refuseSearch() }
}

@usableFromInline var driverStepsName: String { TransitionSystem.driverSteps }
@usableFromInline func refuseSearch() {
  specificationFailure("a specification with DriverSteps() gets its steps from a driver; use distcheck drive")
}

/// Connects a specification to real code in the same process, for model-based testing. Any error that it throws is
/// reported as a finding.
///
/// With `distcheck drive --log`, a reply for which the mapping names no action stands for the requested step. A reply
/// of the form `{"lines": […]}` can contain any number of log lines. If none of them is a step, distcheck assumes that
/// the code did nothing, so check the report for actions that were "never taken". The lines must refer to identities by
/// number, unless the mapping's `begin` declares their names.
///
/// These limits apply to drivers:
/// - A reply can be at most 16 MB long, and at most 100,000 states can be consistent with the replies.
/// - Shrinking stops after 30 seconds, and finding the counterexamples that serve as tests stops after five.
/// - A driver's process has five seconds to exit, or `--reply-timeout` if that is longer. It is then killed, and the
///   run is inconclusive.
/// - distcheck does not notice that a reply omits a changed struct from a map that is inside a collection, an optional
///   or an enum.
/// - Drivers for earlier releases do not support some crashes inside a handler, such as `put.reply: crash before
///   sending`, so distcheck requests those only if they have a `--weight`.
public protocol Driver {
  /// A reply as in the protocol of `distcheck drive`, such as `["state": ["holder": holder]]`. Values can be numbers, strings,
  /// optionals, collections, structs and enums.
  typealias Reply = [String: Any]

  /// Resets the code under test for a new run.
  mutating func reset(seed: Int, initial: LogValue) throws -> Reply
  /// Executes one action in the code under test. An identity is passed as its number: `try arguments[0].integer`.
  mutating func take(_ action: String, _ arguments: [LogValue]) throws -> Reply
}

/// Runs model-based tests: the specification chooses steps, and the driver executes them. The first failing run is
/// shrunk.
///
/// Use it in tests: `#expect(try drive(Lock<3>(), LockDriver()).agrees)`.
@inlinable @inline(__always)
public func drive<S: Specification>(
  _ specification: S, _ driver: some Driver, _ options: DriveOptions = DriveOptions()
)
  throws -> DriveReport
{
  try drive(Model("\(S.self)", specification), driver, options, beside: S.models)
}

/// Runs model-based tests for a model. The scenarios and the counterexamples of the other models are run first.
public func drive(
  _ model: Model, _ driver: some Driver, _ options: DriveOptions = DriveOptions(), beside others: Models = []
) throws -> DriveReport {
  var system = try model.lowered()
  let note = system.removeAddedCrashes(unlessNamedIn: options)

  let campaign = Campaign(system, options) { false }
  campaign.sources = others.sources(for: system, seed: options.seed)
  var report = try campaign.run([LocalDriver(driver)])
  report.model = model.name
  if let note { report.notes.append(note) }
  return report
}

extension [Model] {
  /// The executions that model-based testing tries first: the scenarios, and the counterexamples of the models that
  /// must fail.
  func sources(for system: TransitionSystem, seed: Int) -> [Campaign.Source] {
    filter { $0.script != nil || $0.expectation.outcome != .holds }.map { model in
      Campaign.Source(name: model.name, isScenario: model.script != nil) { time in
        guard let own = try? model.lowered().withoutHiddenInputTest else { return nil }
        let result =
          model.script.map { ScriptRun($0, in: own).result } ?? Checker(own, bounds: Bounds(timeout: time)).check()
        let trace =
          result.scenarioTrace ?? result.properties.first { $0.verdict == .violated && $0.trace != nil }?.trace
        return trace.flatMap { Plan($0.path, of: own.withGrowingCounters, for: system, seed: seed) }
      }
    }
  }
}

private final class LocalDriver: DriverConnection {
  private let pristine: any Driver
  private var driver: any Driver
  private let record: LogRecord = LogRecord()
  private var line: UnsafeMutableRawBufferPointer = .allocate(byteCount: 0, alignment: 1)

  init(_ driver: any Driver) {
    pristine = driver
    self.driver = driver
  }

  deinit { line.deallocate() }

  func exchange(_ request: [UInt8], isImpatient: Bool) -> UnsafeRawBufferPointer {
    let reply: Driver.Reply
    do {
      try record.read(request.dropLast(), file: "request", line: 1)
      let root = record.root
      let reset = root["reset"]
      reply =
        try reset.isPresent
        ? driver.reset(seed: reset["seed"].integer, initial: reset["initial"])
        : driver.take(root["action"].string, root["args"].elements)
    } catch { reply = ["error": "\(error)"] }

    let text = Self.json(reply).description.utf8
    line.deallocate()
    line = .allocate(byteCount: text.count, alignment: 1)
    line.copyBytes(from: text)
    return UnsafeRawBufferPointer(line)
  }

  func close() -> (errors: [String], surplus: String?) {
    driver = pristine
    return ([], nil)
  }

  func finish() -> DriverEnding { .clean }

  private static func json(_ value: Any) -> JSON {
    let mirror = Mirror(reflecting: value)
    let children = mirror.children.map(\.value)
    if mirror.displayStyle == .optional { return children.first.map(json) ?? .null }
    if let number = value as? any BinaryInteger {
      return Int(exactly: number).map(JSON.integer) ?? .string("\(number)")
    }
    if let truth = value as? Bool { return .boolean(truth) }
    if let number = value as? any BinaryFloatingPoint { return JSON(Value.double(number)) }
    if value is Duration { return .string("\(value)") }
    // The mirror of `Data` does not list its bytes.
    if let bytes = value as? any RandomAccessCollection<UInt8> { return .array(bytes.map { JSON.integer(Int($0)) }) }

    switch mirror.displayStyle {
    case .collection, .set: return .array(children.map(json))
    case .dictionary:
      let pairs = children.map { Mirror(reflecting: $0).children.map { json($0.value) } }
      // JSON object keys must be strings, so a dictionary with struct or collection keys becomes a list of pairs.
      if pairs.contains(where: { !$0[0].members.isEmpty || $0[0] == .array($0[0].array) }) {
        return .array(pairs.map(JSON.array).sorted { $0.description < $1.description })
      }
      return .object(
        pairs.map { JSON.Member(key: $0[0].string ?? $0[0].description, value: $0[1]) }.sorted { $0.key < $1.key })
    case .enum where !children.isEmpty:
      let name = JSON(mirror.children.first?.label)
      let payload = json(children[0])
      let style = Mirror(reflecting: children[0]).displayStyle
      let isOneValue = style == .enum || style == .dictionary && type(of: children[0]) != Driver.Reply.self
      return (isOneValue || payload.members.isEmpty ? .object(["value": payload]) : payload).with("case", name)
    case .struct, .class, .tuple:
      return .object(
        mirror.children.map { JSON.Member(key: String(($0.label ?? "").drop { $0 == "." }), value: json($0.value)) })
    default: return .string("\(value)")
    }
  }
}
