import DistCheckJSON
import DistCheckLogs

/// A table with one event in each row, whose header names the fields.
///
/// Cells have no types. A cell that parses as a number, a Boolean, or a list or map in JSON or EDN is read as such. All
/// other cells are strings.
struct CSVEvents {
  private let table: CSV
  private var names: [String] { table.names }
  /// A row whose quotes are not closed yet, and its first line.
  private var open: (text: [UInt8], line: Int)?

  init?(header: UnsafeRawBufferPointer) {
    guard let table = CSV(header: Array(header), allowsOneColumn: false) else { return nil }
    self.table = table
  }

  var hasTypeColumn: Bool { names.contains { ["type", "call"].contains($0.lowercased()) } }

  mutating func take(_ line: UnsafeRawBufferPointer, _ number: Int, _ events: inout EventParser) throws(LogError) {
    let earlier = open.take()
    let row: [UInt8] = earlier.map { $0.text + [10] + line } ?? Array(line)
    let first = earlier?.line ?? number
    guard let cells = table.cells(of: row) else {
      open = (row, first)
      if number - first > 1000 { try finish(events.builder) }
      return
    }
    guard cells.contains(where: { !$0.bytes.isEmpty }) else { return }
    guard cells.count <= names.count else {
      throw events.builder.error(
        "the row has \(cells.count) cells, but the header has \(names.count); "
          + "put quotes around a cell that contains a list", first)
    }
    let members = zip(names, cells).filter { !$0.0.isEmpty }.map { "\(JSON.string($0)) \(Self.edn($1.bytes))" }
    try events.take(Array("{\(members.joined(separator: " "))}".utf8)[...], first, isJSON: false)
  }

  func finish(_ builder: HistoryBuilder) throws(LogError) {
    if let open { throw builder.error("a quote that opens here is not closed", open.line) }
  }

  private static func edn(_ cell: [UInt8]) -> String {
    let text = String(decoding: cell, as: UTF8.self)
    switch text {
    case "", "nil", "null", "None": return "nil"
    case "true", "True", "TRUE", "false", "False", "FALSE": return text.lowercased()
    default: break
    }
    let isValue = "[{#:".utf8.contains(cell[0]) || Double(text)?.isFinite == true && !text.contains("x")
    let parsed = isValue ? SavedEvent(parsing: cell) : nil
    return (try? parsed?.withText { edn($0, 0) }) ?? JSON.string(text).description
  }

  private static func edn(_ event: EventText, _ value: EventText.Value) -> String {
    switch event.kind(value) {
    case .array:
      let elements = event.elements(value).map { edn(event, $0) }.joined(separator: " ")
      return event.isSet(value) ? "#{\(elements)}" : "[\(elements)]"
    case .object:
      return "{" + event.members(value).map { "\(edn(event, $0)) \(edn(event, $1))" }.joined(separator: " ") + "}"
    case .string, .escapedString: return event.json(value)
    default: return event.shown(value)
    }
  }
}
