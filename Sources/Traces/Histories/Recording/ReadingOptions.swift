/// The user's settings for reading a file. The reader infers those that are not given.
public struct ReadingOptions: Sendable {
  /// The fields of an event that mean something to the reader.
  public enum Field: String, CaseIterable, Sendable { case process, type, f, key, value, time, final }

  /// Whether each value is a pair of a key and a value, as `jepsen.independent` writes them.
  public enum Keys: String, CaseIterable, Sendable { case pairs, none }

  public var type: RecordedHistory.ObjectType?
  public var workload: RecordedHistory.Workload?
  /// The initial value of registers, counters and accounts, in JSON or EDN.
  public var initial: String?
  public var keys: Keys?
  /// The names that the file uses for fields. ``absent`` means that the file has no such field.
  public var fields: [Field: String] = [:]
  /// Maps the function names in the file to those in ``functionNames``.
  public var functions: [String: String] = [:]
  /// The functions and processes whose events are ignored, and the fields of replies that are ignored.
  public var ignored: Set<String> = []
  /// The functions whose replies are plain acknowledgements, and carry no result.
  package var acknowledged: Set<String> = []
  /// The meaning of the errors that contain each text. The longest match counts.
  package var errors: [(text: String, meaning: ErrorMeaning)] = []
  /// The kinds of gap that the user accepts. They do not prevent a verdict of "holds".
  package var allowedGaps: Set<HistoryGap.Kind> = []
  /// Whether a file that looks complete may have lost its last lines, and whether lost lines may repeat values.
  package var mayBeTruncated: Bool = false
  /// Whether a bank lets its accounts be overdrawn.
  public var allowsNegativeBalances = false
  /// The models that will be checked. They decide between types that fit the file equally well.
  public var models: [ConsistencyModel] = []

  public static let absent = "none"
  public static let functionNames = Function.allCases.map { "\($0.name)" }

  public init(type: RecordedHistory.ObjectType? = nil) { self.type = type }
}

extension RecordedHistory {
  /// Kinds of histories whose operations are not a ``Call``. The ``type`` of such a history is meaningless.
  public enum Workload: String, CaseIterable, Sendable {
    case uniqueIDs = "unique-ids"
    /// A log with offsets, to which producers send and which consumers poll.
    case kafka
    /// A type that the user has written.
    case object
  }

  /// The types that are read like a user's own, but are built in.
  enum Service: String { case echo, etcd }

  /// How the reader understood a file.
  public struct Reading: Sendable {
    /// Where the keys come from, such as `field key` or `pairs`. It is nil if the file has one object, or transactions.
    public var keys: String?
    /// The field that names the process; nil if the format has no fields, or if the file names no process.
    public var processField: String?
    /// The initial value of the objects, as the report shows it. It is nil for types whose initial value is fixed.
    public var initial: String?
    /// The line at which a signal or the time limit ended the reading; nil if the whole file was read.
    public var stoppedAtLine: Int?
  }

  /// Another interpretation of the same file. A verdict counts only if both interpretations give it.
  struct Rival: Sendable {
    var history: RecordedHistory
    /// The question that the file leaves open, and the option that settles it.
    var question: String
    /// Whether the question makes the whole report worthless, rather than only some of its verdicts.
    var isEssential: Bool
    var role: Role = .alternative
    /// The options that rule out this interpretation.
    var options: [HistoryGap.Option] = []

    enum Role {
      case alternative
      /// Both interpretations leave out some order within a client, so a violation in either counts.
      case fewerOrders
      /// The rival orders a client's operations more than the file does, so it can only confirm a model.
      case moreOrders
      /// The rival keeps the order of each client, but breaks ties between their times arbitrarily.
      case finerTimes
      /// The rival checks replies that may be mere acknowledgements, so it can only confirm a model.
      case moreAnswers
    }
  }
}
