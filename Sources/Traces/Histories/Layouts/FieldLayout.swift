/// How the fields of a home-made history correspond to those that the reader knows. `ItemTranslator` applies it.
struct FieldLayout: Sendable {
  enum Role: String, CaseIterable {
    case start, end, duration, status, found, result, error, timeout, expected, key, value, request
    case ifVersion = "if-version"
    case ifAbsent = "if-absent"
    case version
    /// The first part of a key that is spread over two fields, and a list of a key and its values.
    case scope, arguments
    /// The field has a name that the reader knows, but another meaning.
    case none
  }

  var hasRecords: Bool = false
  /// The role of each field that has to be translated. A nested field has a name such as `value.key`.
  var roles: [String: Role] = [:]
  /// The fields for an event's type and for the operation, if their values have to be translated.
  var typeField: String?
  var functionField: String?
  var translatesWords: Bool = false
  /// The file's own words for an invocation and a completion.
  var eventWords: (call: String, reply: String)?
  /// Whether the end of an operation has another unit than its start. `scale` then has the two units.
  var convertsEnd: Bool = false
  /// The units of a duration and of a moment, in nanoseconds.
  var scale: RecordedDuration.Scale = (1, 1)
  /// Whether `found` is true if nothing was found.
  var isFoundNegated: Bool = false
  /// Whether reads have their results in `value`, although there is a field for results.
  var readsValues: Bool = false
  /// Whether reads have a `value` inside their reply, so that a reply without one has found nothing.
  var repliesHaveValues: Bool = false
  /// The texts in the field for results that are errors rather than values.
  var errorsInResults: Set<String> = []
  /// Whether each value is a map with a single entry, which stands for a key and a value.
  var hasEntries: Bool = false
  /// Whether numbers are compared as text.
  var comparesText: Bool = false
  /// Whether `--outcome` makes some writes conditional.
  var hasConditionalWrites: Bool = false
  /// Whether reads return a version in the field in which updates have their condition.
  var isConditionAlsoVersion: Bool = false
  /// For each function, the position of the value in a list of arguments.
  var valuePositions: [String: Int] = [:]
  /// The fields in which records or events have their request, the reply to an update, and the result
  /// of a query.
  var requestField: String?
  var replyField: String = "value"
  var returnedField: String = "value"
  /// The fields that have a role, whether or not they have to be translated.
  var explained: Set<String> = []
  /// The top-level fields that say what an operation does and when.
  var essentialFields: Set<String> = []
  /// The names of the functions in the sample, in the file's spelling.
  var functionNames: Set<String> = []
  /// The fields that a refusal suggests for a role.
  var candidates: [ReadingOptions.Field: String] = [:]
  /// The field deep inside the reply in which reads have the values that were written.
  var nestedResult: String?
  /// The choices that were made, in the form of `--field`, for the report.
  var choices: [String] = []

  var translates: Bool { !roles.isEmpty || translatesWords || hasEntries || comparesText || hasConditionalWrites }

  /// The positions in an item's list of arguments that have a role.
  func usedArguments(of item: EventText) -> [Int] {
    let name = item.members(0).first { item.shown($0.name) == functionField }.map { item.shown($0.value) }
    // Only the queries and `cas` have no position for their value.
    return name.flatMap { valuePositions[$0] }.map { [0, $0] } ?? [0, 1, 2]
  }

  func field(for role: Role) -> String? { roles.first { $0.value == role }?.key }

  /// The name under which the reader would know a table's column.
  func standardName(of column: String) -> String {
    switch roles[column] {
    case nil: column
    case .duration: field(for: .start) == nil ? "start" : "end"
    case .result: "output"
    case .request: "input"
    case .arguments: "value"
    case .none?, .scope: ""
    case let role?: role.rawValue
    }
  }
}

extension ReadingOptions {
  /// The roles that `--field` can set besides those of `Field`.
  package enum Role: String, CaseIterable, Sendable {
    case start, end, duration, status, found, result, error, timeout, expected
    case ifVersion = "if-version"
    case ifAbsent = "if-absent"
    case version
  }

  /// Applies `--field ROLE=NAME`. Returns false if there is no such role.
  @discardableResult
  package mutating func setField(_ role: String, to name: String) -> Bool {
    if let field = Field(rawValue: role) { fields[field] = name }
    if let role = Role(rawValue: role) { roles[role] = name }
    return Field(rawValue: role) != nil || Role(rawValue: role) != nil
  }

  /// The options that `apply(_:)` knows.
  static let choices: Set<String> = [
    "--field", "--function", "--ignore", "--ignore-reply", "--cells", "--keys", "--time-unit", "--type", "--error",
    "--outcome", "--versions", "--allow",
  ]

  /// Whether the value has the form that the option requires.
  static func isValid(_ option: HistoryGap.Option) -> Bool {
    switch option.name {
    case "--field", "--function", "--error": option.value.contains("=")
    case "--outcome": OutcomeRule(option.value) != nil
    case "--allow": HistoryGap.Kind(rawValue: option.value) != nil
    case "--cells": Cells(rawValue: option.value) != nil
    case "--keys": Keys(rawValue: option.value) != nil
    case "--time-unit": TimeUnit(rawValue: option.value) != nil
    case "--type": RecordedHistory.ObjectType(rawValue: option.value) != nil
    default: true
    }
  }

  /// Applies one of the options that choose a reading.
  mutating func apply(_ option: HistoryGap.Option) {
    let parts = option.value.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    switch option.name {
    case "--field": setField(parts[0], to: parts[1])
    case "--ignore": ignored.insert(option.value)
    case "--ignore-reply": acknowledged.insert(option.value)
    case "--allow": allowedGaps.insert(HistoryGap.Kind(rawValue: option.value)!)
    case "--versions":
      if parts.count == 1 { versions.kind = nil }
      _ = versions.add(option.value)
    case "--function": setFunction(parts[0], to: parts[1])
    case "--outcome": outcomes.append(OutcomeRule(option.value)!)
    case "--type": type = RecordedHistory.ObjectType(rawValue: option.value)
    case "--cells": cells = Cells(rawValue: option.value)
    case "--keys": keys = Keys(rawValue: option.value)
    case "--time-unit": timeUnit = TimeUnit(rawValue: option.value)
    case "--error":
      let sign = option.value.lastIndex(of: "=")!
      setError(String(option.value[..<sign]), to: String(option.value[sign...].dropFirst()))
    default: preconditionFailure("\(option.name) does not choose a reading")
    }
  }

  /// The meaning of `--error` for a text that is no error at all.
  package static var success: String { "ok" }

  /// Applies `--error TEXT=MEANING`.
  package mutating func setError(_ text: String, to meaning: String) {
    if let meaning = ErrorMeaning(rawValue: meaning) { errors.append((text, meaning)) } else { successes.insert(text) }
  }

  /// The end of a refusal that says how to name a field.
  func advice(on field: Field) -> String {
    layout.candidates[field].map { "if it is in \($0), pass --field \(field.rawValue)=\($0)" }
      ?? "if the field has a different name, pass --field \(field.rawValue)=NAME"
  }
}
