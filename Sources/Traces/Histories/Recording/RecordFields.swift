import DistCheckJSON
import DistCheckLogs

/// The fields of one operation record. A field can be in the record itself, in its request or in its reply.
struct RecordFields {
  typealias Members = OperationRecords.Members

  let event: EventText
  let record: Members
  let request: EventText.Value?
  let reply: EventText.Value?
  /// The members of the request.
  let input: Members
  /// The members of the reply.
  let output: Members
  /// Whether the checker receives the whole request and reply, as with `--object`.
  let isWhole: Bool
  /// The operation's name, as the file spells it.
  private(set) var name: String = "call"
  private(set) var function: Function?
  /// The JSON members that the invocation event and the completion event share.
  private(set) var common: String = ""
  private let names: [ReadingOptions.Field: [String]]

  /// - Parameter names: The names that each field can have in the file.
  init(_ event: EventText, _ record: Members, names: [ReadingOptions.Field: [String]], _ builder: HistoryBuilder) {
    self.event = event
    self.record = record
    self.names = names
    request = record[["input"]]
    reply = record[["output", "result"]]
    input = Members(event, request)
    output = Members(event, reply)
    isWhole = builder.workload == .object

    if let recorded = field(.f) { name = event.shown(recorded) }
    if !isWhole { function = builder.options.function(named: name) }
    common = "\"f\":\(JSON.string(name))" + member("key", field(.key)) + member("final", field(.final))
  }

  var argument: EventText.Value? {
    isWhole ? request ?? field(.value) : field(.value) ?? request.flatMap { event.kind($0) == .object ? nil : $0 }
  }

  /// Looks up a field in the request, and then in the record.
  func field(_ field: ReadingOptions.Field) -> EventText.Value? {
    input[names[field]!] ?? record[names[field]!.filter { field != .value || $0 != "result" && $0 != "output" }]
  }

  /// Looks up a field in the reply, and then in the record. Zero values such as `""` and `false` count as missing.
  func text(_ name: String) -> String? {
    [output[[name]], record[[name]]].compactMap { $0.map(event.shown) }.first { !OperationRecords.isZero($0) }
  }

  /// A JSON member preceded by a comma, or an empty string if there is no value.
  func member(_ name: String, _ value: EventText.Value?) -> String {
    value.map { ",\"\(name)\":\(event.json($0))" } ?? ""
  }

  func isFalse(_ flag: EventText.Value) -> Bool { event.truth(flag) == false }
}
