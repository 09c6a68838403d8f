/// The user's settings for reading a file. The reader infers those that are not given.
package struct ReadingOptions: Sendable {
  /// The event fields that the reader recognises.
  package enum Field: String, CaseIterable, Sendable { case process, type, f, key, value, time, final }

  /// Whether each value is a pair of a key and a value, as `jepsen.independent` writes them.
  package enum Keys: String, CaseIterable, Sendable { case pairs, none }

  /// How to read the cells of a CSV file that look like numbers, Booleans, nil or collections. In other files, `text`
  /// makes a number equal to the string with its digits.
  package enum Cells: String, CaseIterable, Sendable { case text, typed }

  package enum TimeUnit: String, CaseIterable, Sendable {
    case seconds, milliseconds, microseconds, nanoseconds

    var nanoseconds: Int128 {
      switch self {
      case .seconds: 1_000_000_000
      case .milliseconds: 1_000_000
      case .microseconds: 1_000
      case .nanoseconds: 1
      }
    }
  }

  package var type: RecordedHistory.ObjectType?
  package var workload: RecordedHistory.Workload?
  /// The initial value of registers, counters and accounts, in JSON or EDN.
  package var initial: String?
  package var keys: Keys?
  package var cells: Cells?
  package var versions: VersionOptions = VersionOptions()
  /// The unit of the times that are numbers.
  package var timeUnit: TimeUnit?
  /// The names that the file uses for fields. ``absent`` means that the file has no such field.
  package var fields: [Field: String] = [:]
  package var roles: [Role: String] = [:]
  /// Maps the function names in the file to those in ``functionNames``.
  package var functions: [String: String] = [:]
  /// The names in the file, in lower case, of the functions that write only to a missing key.
  var creations: Set<String> = []
  /// The functions and processes whose events are ignored, and the fields of replies that are ignored.
  package var ignored: Set<String> = []
  /// The functions whose replies are plain acknowledgements, and carry no result.
  package var acknowledged: Set<String> = []
  /// Rules that classify an error by a substring of its message. The longest matching substring wins.
  package var errors: [(text: String, meaning: ErrorMeaning)] = []
  /// Rules that say what the values of a field mean for an operation.
  package var outcomes: [OutcomeRule] = []
  /// A regular expression whose named groups are the fields of a line of text.
  package var pattern: String?
  /// The line of a log at which to give up if no operation has been found.
  var lastHopefulLine: Int = .max
  /// The statuses and error texts that mean success, and the statuses that mean `ok: false`.
  var successes: Set<String> = []
  var refusals: Set<String> = []
  /// What has been inferred about the fields.
  var layout: FieldLayout = FieldLayout()
  /// Whether several files form the history.
  var isJoined: Bool = false
  /// The number of records or events from which the layout is inferred.
  var sampleSize: Int = 2_000
  /// The kinds of unchecked input that the user accepts with `--allow`. They do not prevent a verdict of "holds".
  package var allowedGaps: Set<HistoryGap.Kind> = []
  /// Whether to assume that the file may have lost its last lines, even if it looks complete. The lost lines may then
  /// also have written values that other lines write.
  package var mayBeTruncated: Bool = false
  /// Whether a bank lets its accounts be overdrawn.
  package var allowsNegativeBalances = false
  /// The consistency models that will be checked. They break the tie if several data types match the file equally well.
  package var models: [ConsistencyModel] = []

  package static let absent = "none"
  package static let functionNames = Function.allCases.map { "\($0.name)" }

  package init(type: RecordedHistory.ObjectType? = nil) { self.type = type }

  static func initialOption(_ literal: String) -> String {
    guard literal.count <= 100 else { return "--initial VALUE" }
    let isPlain = literal.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
    let escaped = literal.unicodeScalars.map { $0 == "'" ? #"'\''"# : String($0) }.joined()
    return "--initial " + (isPlain ? literal : "'\(escaped)'")
  }

  /// The meanings of `--function` that add a condition to a function.
  package static let creationNames: [String: String] = ["write-if-absent": "write", "put-if-absent": "put"]

  /// Applies `--function NAME=MEANING`. A user-defined type has its own meanings.
  package mutating func setFunction(_ name: String, to meaning: String) {
    let plain = workload == .object ? nil : Self.creationNames[meaning]
    functions[name] = plain ?? meaning
    if plain == nil { creations.remove(name.lowercased()) } else { creations.insert(name.lowercased()) }
  }

  func isCreation(_ name: @autoclosure () -> String) -> Bool {
    !creations.isEmpty && creations.contains(name().lowercased())
  }

  func function(named name: String) -> Function? { Function(named: functions[name] ?? name) }

  /// Besides the reader's own names, this knows Redis's, and those of `--function` in any case.
  func meaning(ofFunction name: String) -> String? {
    if let known = function(named: name) { return "\(known.name)" }
    return functions.first { $0.key.lowercased() == name.lowercased() }?.value
      ?? (workload == nil && !ignored.contains(name) ? ["set": "write", "del": "delete"][name.lowercased()] : nil)
  }

  /// The outcome that `--error` gives to exactly this status.
  func outcome(declaredFor word: String) -> RecordedHistory.Outcome? {
    switch errors.last(where: { $0.text == word })?.meaning {
    case .info: .unknown
    case .fail: .failed
    case .absent, .mismatch, nil: nil
    }
  }
}

extension RecordedHistory {
  /// The workloads whose operations cannot be represented as a ``Call``. Such a history does not use ``type``.
  package enum Workload: String, CaseIterable, Sendable {
    case uniqueIDs = "unique-ids"
    /// A log with offsets, to which producers send and which consumers poll.
    case kafka
    /// A user-defined data type.
    case object
  }

  /// The built-in data types whose operations are parsed in the same way as those of user-defined types.
  enum Service: String { case echo, etcd }

  /// Describes how the file was interpreted, for the report.
  package struct Reading: Sendable {
    /// Where the keys come from, such as `field key` or `pairs`. It is nil if the history has only one object, or
    /// consists of transactions.
    package var keys: String?
    /// The field that names the process; nil if the format has no fields, or if the file names no process.
    package var processField: String?
    /// The initial value of the objects, as the report shows it. It is nil for types whose initial value is fixed.
    package var initial: String?
    /// The line at which a signal or the time limit stopped the reader; nil if the whole file was read.
    package var stoppedAtLine: Int?
  }

  /// An alternative interpretation of an ambiguous file. A verdict is reported only if both interpretations agree.
  struct Rival: Sendable {
    var history: RecordedHistory
    /// A message that describes the ambiguity, and the option that resolves it.
    var question: String
    /// Whether the ambiguity invalidates the whole report, rather than only some verdicts.
    var isEssential: Bool
    var role: Role = .alternative
    /// The options that rule out this interpretation.
    var options: [HistoryGap.Option] = []
    /// The options that choose each of the two interpretations.
    var readings: [[HistoryGap.Option]] = []
    /// The only verdict that this interpretation can overturn, if it is weaker or stronger than the main one.
    var refutes: Refutation?

    enum Refutation { case holding, violation }

    enum Role {
      case alternative
      /// Fields have other roles, or cells have other types. A model on which the two interpretations disagree is
      /// inconclusive.
      case otherReading
      /// Each interpretation drops some program-order constraints, so a violation in either one is real.
      case fewerOrders
      /// The alternative adds program-order constraints that the file does not guarantee. It can show that a model
      /// holds, but not that it is violated.
      case moreOrders
      /// The alternative respects each client's program order, but breaks ties between equal timestamps arbitrarily.
      case finerTimes
      /// The alternative checks replies that may be plain acknowledgements. It can show that a model holds, but not
      /// that it is violated.
      case moreAnswers
    }
  }
}
