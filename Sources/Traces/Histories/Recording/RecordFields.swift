import DistCheckLogs

/// The fields of one operation record. A field can be in the record itself, in its request or in its reply.
struct RecordFields {
  typealias Members = RecordLayout.Members

  let event: EventText
  let record: Members
  let input: Members
  let output: Members
  /// Whether the checker receives the whole request and reply, as with `--object`.
  let isWhole: Bool
  /// The id of the operation's name, and the built-in function that it stands for.
  var name: Int32 = 0
  var function: Function?

  init(_ event: EventText, _ layout: inout RecordLayout, isWhole: Bool) {
    self.event = event
    self.isWhole = isWhole
    record = layout.members(of: 0, in: event)
    input = layout.members(of: record[.input], in: event)
    output = layout.members(of: record[.output], in: event)
  }

  var request: EventText.Value? { record[.input] }
  var reply: EventText.Value? { record[.output] }

  var argument: EventText.Value? {
    let value = input[.value] ?? record[.argument]
    return isWhole ? request ?? value : value ?? request.flatMap { event.kind($0) == .object ? nil : $0 }
  }

  func field(_ role: RecordLayout.Role) -> EventText.Value? { input[role] ?? record[role] }

  /// Looks up a field in the reply, and then in the record. Zero values such as `""` and `false` count as missing.
  func text(_ role: RecordLayout.Role) -> String? { nonZeroText(output[role]) ?? nonZeroText(record[role]) }

  func nonZeroText(_ value: EventText.Value?) -> String? {
    guard let value, case let text = event.shown(value), !OperationRecords.isZero(text) else { return nil }
    return text
  }

  func isFalse(_ flag: EventText.Value) -> Bool { event.truth(flag) == false }
}
