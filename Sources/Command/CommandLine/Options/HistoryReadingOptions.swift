import ArgumentParser
import DistCheckHistories

extension HistoryGap.Kind: ExpressibleByArgument {}
extension ReadingOptions.Cells: ExpressibleByArgument {}
extension ReadingOptions.TimeUnit: ExpressibleByArgument {}

/// The settings that `distcheck history` would otherwise infer from a file.
struct HistoryReadingOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      """
      The type of the store's objects, if it cannot be inferred from the operations: \
      \(Self.types.joined(separator: ", ")).
      """,
      valueName: "type"))
  var type: String?

  @Option(
    help: ArgumentHelp("Check against the RecordedObject in this Swift file.", valueName: "file"), completion: .file())
  var object: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The initial value of registers, counters or accounts, in JSON or EDN.", valueName: "value"))
  var initial: String?

  @Option(help: ArgumentHelp("Whether values are key-value pairs (pairs) or have no key (none).", valueName: "kind"))
  var keys: String?

  @Option(
    help: ArgumentHelp(
      "Whether values, such as CSV cells, are compared as they are written (text), or by their types, so that 1.1 equals 1.10 (typed).",
      valueName: "kind"))
  var cells: ReadingOptions.Cells?

  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp(
      """
      How the store chooses versions (counter, increasing or opaque), or what a placeholder in a condition means \
      (absent, any or version), as in 0=absent. Repeatable.
      """,
      valueName: "kind"))
  var versions: [String] = []

  @Option(help: ArgumentHelp("The unit of the times that are numbers.", valueName: "unit"))
  var timeUnit: ReadingOptions.TimeUnit?

  @Option(
    name: .customLong("field"), parsing: .singleValue,
    help: ArgumentHelp(
      """
      The name that the file uses for one of the fields \(Self.fieldNames), as in process=client. Use "none" if the \
      file has no such field. A duration can have a unit, as in duration=took:ms.
      """,
      valueName: "field=name"))
  var fields: [String] = []

  @Option(
    name: .customLong("function"), parsing: .singleValue,
    help: ArgumentHelp(
      "Map a function name in the file to a known function, as in upsert=write or create=write-if-absent.",
      valueName: "name=function"))
  var functions: [String] = []

  @Option(
    name: .customLong("ignore"), parsing: .singleValue,
    help: ArgumentHelp(
      "Ignore the events of this function or process, or ignore this unused field.", valueName: "name")
  )
  var ignored: [String] = []

  @Option(
    name: .customLong("ignore-reply"), parsing: .singleValue,
    help: ArgumentHelp(
      "Treat the replies to this function as plain acknowledgements, and ignore their values.", valueName: "function"))
  var acknowledged: [String] = []

  @Option(
    name: .customLong("error"), parsing: .singleValue,
    help: ArgumentHelp(
      "How to interpret error messages and statuses that contain this text: \(Self.meanings).",
      valueName: "text=meaning"),
    transform: { text in
      guard let sign = text.lastIndex(of: "="), case let meaning = String(text[sign...].dropFirst()),
        ErrorMeaning(rawValue: meaning) != nil || meaning == ReadingOptions.success
      else { throw ValidationError("write TEXT=MEANING, where MEANING is one of \(Self.meanings)") }
      return (String(text[..<sign]), meaning)
    })
  var errors: [(String, String)] = []

  @Option(
    name: .customLong("outcome"), parsing: .singleValue,
    help: ArgumentHelp(
      """
      What a value in a field means for its operation, as in info:acked=false: \(Self.outcomeMeanings). In the value, * \
      stands for any text, and null for a missing field.
      """,
      valueName: "meaning:field=value"),
    transform: { text in
      guard let rule = OutcomeRule(text) else {
        throw ValidationError("write MEANING:FIELD=VALUE, where MEANING is one of \(Self.outcomeMeanings)")
      }
      return rule
    })
  var outcomes: [OutcomeRule] = []

  @Option(
    help: ArgumentHelp(
      "For plain text, a regular expression whose named groups are the fields of a line.", valueName: "regex"))
  var pattern: String?

  @Option(
    help: ArgumentHelp("Find the operations with the HistoryMapping in this Swift file.", valueName: "file"),
    completion: .file())
  var mapping: String?

  @Option(
    name: .customLong("allow"), parsing: .singleValue,
    help: ArgumentHelp(
      "Accept the history even if part of it could not be checked for this reason. Repeatable.", valueName: "gap"))
  var allowedGaps: [HistoryGap.Kind] = []

  @Flag(help: "Assume that the file may be truncated, and report only violations that missing lines cannot explain.")
  var truncated: Bool = false

  @Flag(help: "In a bank history, allow accounts to be overdrawn.")
  var negativeBalances = false

  private static let types =
    RecordedHistory.ObjectType.allCases.map(\.rawValue) + [RecordedHistory.Workload.uniqueIDs, .kafka].map(\.rawValue)
  private static let meanings: String = (ErrorMeaning.allCases.map(\.rawValue) + [ReadingOptions.success]).joined(
    separator: ", ")
  private static let outcomeMeanings: String = OutcomeRule.Meaning.allCases.map(\.rawValue).joined(separator: ", ")
  private static let roles: [String] =
    ReadingOptions.Field.allCases.map(\.rawValue) + ReadingOptions.Role.allCases.map(\.rawValue)
  private static let fieldNames: String = roles.joined(separator: ", ")

  func validate() throws {
    if let type, !Self.types.contains(type) {
      throw ValidationError("--type \(type): is not one of \(Self.types.joined(separator: ", "))")
    }
    if object != nil, type != nil || initial != nil {
      throw ValidationError("--object already defines the type and the initial state; leave out --type and --initial")
    }
    if let keys, ReadingOptions.Keys(rawValue: keys) == nil {
      throw ValidationError(
        "--keys \(keys): write pairs or none; to name the field that holds the key, use --field key=NAME")
    }

    for text in fields where Self.halves(text).map({ Self.roles.contains($0.left) }) != true {
      throw ValidationError("--field \(text): write FIELD=NAME, where FIELD is one of \(Self.fieldNames)")
    }
    var versionOptions = VersionOptions()
    for text in versions where !versionOptions.add(text) {
      throw ValidationError(
        "--versions \(text): write one of counter, increasing and opaque, or one meaning for each placeholder, "
          + "as in 0=absent, 0=any or 0=version")
    }
    for name in acknowledged where !ReadingOptions.functionNames.contains(name) {
      throw ValidationError("--ignore-reply \(name): unknown function; use a name such as add or remove")
    }

    let known = ReadingOptions.functionNames + ReadingOptions.creationNames.keys.sorted()
    for text in functions where Self.halves(text).map({ object != nil || known.contains($0.right) }) != true {
      throw ValidationError(
        "--function \(text): write NAME=FUNCTION, where FUNCTION is one of \(known.joined(separator: ", "))")
    }
  }

  var options: ReadingOptions {
    var options = ReadingOptions(type: type.flatMap { RecordedHistory.ObjectType(rawValue: $0) })
    options.workload = object == nil ? type.flatMap { RecordedHistory.Workload(rawValue: $0) } : .object
    options.initial = initial
    options.cells = cells
    for text in versions { _ = options.versions.add(text) }
    options.timeUnit = timeUnit
    options.keys = keys.flatMap { ReadingOptions.Keys(rawValue: $0) }
    for (role, name) in fields.compactMap(Self.halves) { options.setField(role, to: name) }
    for (name, function) in functions.compactMap(Self.halves) { options.setFunction(name, to: function) }
    options.ignored = Set(ignored.map { Self.name($0[...]) })
    options.allowsNegativeBalances = negativeBalances
    options.acknowledged = Set(acknowledged)
    for (text, meaning) in errors { options.setError(text, to: meaning) }
    options.outcomes = outcomes
    options.pattern = pattern
    options.allowedGaps = Set(allowedGaps)
    options.mayBeTruncated = truncated
    return options
  }

  private static func halves(_ text: String) -> (left: String, right: String)? {
    let parts = text.split(separator: "=", maxSplits: 1).map(name)
    return parts.count == 2 ? (parts[0], parts[1]) : nil
  }

  private static func name(_ text: Substring) -> String { String(text.hasPrefix(":") ? text.dropFirst() : text) }
}
