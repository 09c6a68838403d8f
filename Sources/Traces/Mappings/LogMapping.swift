import DistCheckLanguage
import DistCheckLogs

/// Translates the log of a real system into steps of a specification, for trace validation. For each line, a mapping
/// declares which steps it can correspond to, and which state values it reports. Anything that the mapping leaves out
/// is unconstrained.
///
/// A mapping is written in a Swift file next to the specification. Each system that implements the specification has
/// its own mapping:
/// ```swift
/// struct TwoPhaseCommitLog<let resourceManagers: Int>: LogMapping {
///   typealias Spec = TwoPhaseCommit<resourceManagers>
///
///   static func sizes(_ log: LogPreview) throws -> [Int] { [try log.configuration["RM"].elements.count] }
///
///   mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
///     let rm = try line["rm"].as(Spec.RM.self)
///     event.is("RMPrepare", rm)
///     event.after("phase", is: try line["phase"].as(Spec.Phase.self)) { s in s.phase[rm] }
///   }
/// }
/// ```
/// Lines come in the order of the log. The mapping can remember things from line to line in stored properties.
///
/// `verify` skips and counts unrelated text, such as stack traces and startup banners. If a skipped line contains two
/// of the field names that the mapping reads in the first 1,000 lines, it might be an event in the wrong format, so
/// `verify` reports the gap `missing-lines`.
///
/// A crash can leave a line incomplete. `verify` skips the damaged part, and reports the gap `cut-off`. In a single
/// ordered log, the cut line stands for one step of any action, or for none, so the later lines are still checked. With
/// several processes, or with a mapping that remembers earlier lines or uses `is(steps:)`, a mismatch after the cut is
/// inconclusive.
///
/// `verify` cannot tell a truncated number, such as `term=1` instead of `term=12`, from a wrong one. If the last line
/// of a text log has no line feed and does not fit, the verdict is therefore inconclusive. Add the line feed if the
/// line is complete.
///
/// These limits apply:
/// - `verify` remembers about a million steps, and a `LogMonitor` remembers 16,384, so the rejection of a very long log
///   may lack the early steps and the replay token. A trace with more than 100,000 steps or 32 MB of states shows only
///   its last step.
/// - `verify` normally streams the log, and keeps about 20 bytes for every message id. It holds the whole log in memory
///   if a single log is checked depth-first, if the log is in OpenTelemetry's format, or if it has to start again. It
///   stops when its memory use has grown by a third of `--memory`.
/// - `verify` frees the strings and collections of states that no longer fit, except while it checks a single log
///   depth-first or treats unnamed identities alike. A step that changes a large collection still copies and hashes it.
/// - A behaviour has no replay token if it uses a value of an open parameter that the specification does not list, or
///   chooses from a collection of more than 256 elements.
/// - `--coverage` counts the steps of only one order of several processes, and counts every step that a cut line could
///   stand for. It does not report on the parts of a condition.
/// - With `--optimize never`, a rejection cannot show the values that a guard read.
/// - In an ITF trace, an absent `String?` reaches the mapping as the string `"nil"`.
/// - `distcheck log` and `distcheck serve` refer to an identity by its number, and to a message by its contents.
public protocol LogMapping {
  associatedtype Spec: Specification

  init()

  /// Returns the values of the mapping's integer generic parameters for a log, such as its number of nodes, in
  /// declaration order. The default is empty.
  static func sizes(_ log: LogPreview) throws -> [Int]

  /// A regular expression for parsing a plain-text log. Its named groups become the fields of each line. The default is
  /// nil, for logs in JSON, logfmt or CSV. `--pattern` overrides it.
  static var pattern: String? { get }

  /// The regular expression for one file, given its name, or nil if that file is in JSON, logfmt or CSV. The default is
  /// ``pattern``.
  ///
  /// Among several files, one in JSON, logfmt or CSV is also read as such if its pattern matches none of its lines.
  static func pattern(for file: String) -> String?

  /// Whether each event of a tracing span is a line of its own. False by default, in which case the span's line has them
  /// in a list.
  ///
  /// Such a line has the event's attributes, its `name` and its `timeUnixNano`. The span's name is in `span.name`, and
  /// the span's other fields keep their names.
  static var readsSpanEvents: Bool { get }

  /// The specification, with its constants set to match the real system. By default, all constants have their default
  /// values. It is read once, after ``begin(_:)``.
  var specification: Spec { get }

  /// The hidden inputs of the specification that the verdict may ignore, as with `accepting` on a model. The default is
  /// none.
  static var accepted: [FixedInput] { get }

  /// The parameters that take any value of their type from the log, as positions for each action's name. There are none
  /// by default.
  ///
  /// ```swift
  /// // Action("Pay", for: ["r1", "r2"], accounts, 1...3)
  /// var openParameters: [String: [Int]] { ["Pay": [0, 2]] }
  /// ```
  /// Positions count from 0, and must be those of `for:` parameters. The values that the specification lists then bound
  /// only its searches. If a step is hidden, or its line lacks an open argument, only the listed values are tried, so a
  /// mismatch is inconclusive.
  var openParameters: [String: [Int]] { get }

  /// The states in which the log can begin. The default, nil, means the initial states of the specification.
  var initial: [Spec.State]? { get }

  /// The actions that can happen without being logged. There are none by default.
  var hidden: HiddenActions { get }

  /// The order in which the lines of several processes happened. By default, that is their order in the file.
  var order: LogOrder { get }

  /// Whether every identity that the mapping uses comes from a name in a log line. False by default.
  ///
  /// This must be false if a closure refers to a specific identity, as in `s.role[0]`. If it is true, symmetry
  /// reduction applies to the interchangeable identities that no line has named: states that differ only by a
  /// permutation of them count as one. For a log that has only event names, that leaves far fewer states to follow.
  var identitiesComeFromLines: Bool { get }

  /// Called before the first line, for example to read names and constants from a configuration.
  mutating func begin(_ log: LogPreview) throws

  /// Translates one log line, by describing it in `event`. If `event` is left empty, the line matches one step of any
  /// action, and the verdict of `distcheck verify` is inconclusive.
  ///
  /// - Throws: `LogError` for a line that cannot be read. The accessors of `LogValue` throw it for you.
  mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws
}

extension LogMapping {
  public static func sizes(_ log: LogPreview) throws -> [Int] { [] }
  public static var pattern: String? { nil }
  public static func pattern(for file: String) -> String? { pattern }
  public static var readsSpanEvents: Bool { false }
  public static var accepted: [FixedInput] { [] }
  public var openParameters: [String: [Int]] { [:] }
  @inlinable public var specification: Spec { Spec() }
  public var initial: [Spec.State]? { nil }
  public var hidden: HiddenActions { HiddenActions() }
  public var order: LogOrder { .file }
  public var identitiesComeFromLines: Bool { false }
  public mutating func begin(_ log: LogPreview) throws {}
}

/// Actions that can be taken between two lines without being logged: `HiddenActions("Lose", "Timeout", atMost: 2)`.
public struct HiddenActions: Sendable {
  var names: [String]
  var limit: Int

  public init() {
    names = []
    limit = 0
  }

  /// Allows up to `limit` steps of the named actions between two lines of the log.
  public init(_ names: String..., atMost limit: Int) {
    self.names = names
    self.limit = limit
  }
}

/// The order in which the lines of a log happened.
public enum LogOrder: Sendable, Equatable {
  /// The events happened in the order in which they appear in the file.
  case file
  /// Each process's events happened in the order of its lines. Events of different processes can interleave in any
  /// order that their vector clocks, messages and timestamps allow.
  ///
  /// - Parameter skew: How far apart the clocks of two processes can be, in the unit of ``LogEvent/time``. If it is
  ///   nil, times do not order the lines.
  case partial(skew: Double? = nil)
}

/// The configuration and the lines of a log, for a mapping to look at before the verification begins.
public struct LogPreview {
  /// The fields of the files passed with `--config`. If a field occurs more than once, its first value is used.
  public let configuration: LogConfiguration
  /// Whether the whole log can be read in advance. This is always true in `distcheck verify`, even if the log is a
  /// pipe.
  public let isComplete: Bool
  let context: LogContext
  private let lines: (_ body: (LogValue) throws -> Bool) throws -> Void

  package init(
    configuration: LogConfiguration, isComplete: Bool, context: LogContext,
    lines: @escaping (_ body: (LogValue) throws -> Bool) throws -> Void
  ) {
    self.isComplete = isComplete
    self.context = context
    self.configuration = configuration
    self.lines = lines
  }

  /// Calls the body with each line of the log until it returns false. If the log is a pipe, this waits for the lines.
  public func forEachLine(_ body: (LogValue) throws -> Bool) throws { try lines(body) }

  /// Returns the distinct names that a field has in the log. This reads the whole log.
  public func distinct(_ field: (LogValue) throws -> LogValue?) throws -> [String] {
    guard isComplete else {
      throw LogError(
        "the log cannot be scanned in advance; set the mapping's sizes with -D", file: "standard input")
    }
    var names: [String] = []
    var seen: Set<String> = []
    try forEachLine { line in
      if let value = try field(line), value.isPresent, seen.insert(try value.name).inserted {
        names.append(try value.name)
        // Stop early: no type can have this many identities, and reading millions of names would take minutes.
        if names.count > 65_535 {
          throw value.error(
            "the field has more than 65,535 distinct names, which exceeds the maximum model size; "
              + "for request ids, see `openParameters` in distcheck help logs")
        }
      }
      return true
    }
    return names
  }
}

/// The fields of configuration files, whose lines are JSON objects.
public struct LogConfiguration {
  let records: [LogRecord]

  package init(records: [LogRecord]) { self.records = records }

  public subscript(name: String) -> LogValue {
    for record in records where record.root[name].isPresent { return record.root[name] }
    return (records.first ?? Self.empty()).root[name]
  }

  private static func empty() -> LogRecord {
    let record = LogRecord()
    try? record.read(Array("{}".utf8), file: "configuration (none was given with --config)", line: 1)
    return record
  }
}
