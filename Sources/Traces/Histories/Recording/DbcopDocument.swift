import DistCheckLogs

/// Reads the JSON format of dbcop: a list of transactions for each session, either alone or as the `data` of an object.
///
/// A read of null returns the initial value. So does a read of version 0, unless a transaction writes that version.
struct DbcopDocument {
  private typealias Access = (isWrite: Bool, key: EventText.Value, version: EventText.Value)

  private let text: EventText
  private let data: EventText.Value

  init?(_ text: EventText) {
    guard let data = text.member("params", of: 0) == nil ? 0 : text.member("data", of: 0), text.kind(data) == .array
    else { return nil }
    self.text = text
    self.data = data
  }

  /// Shortens a document that is cut off to its complete transactions, and closes its brackets.
  static func closing(_ text: [UInt8]) -> [UInt8]? {
    let isWrapped = text.first == UInt8(ascii: "{")
    let session = Array((isWrapped ? "{[[" : "[[").utf8)
    var strings = BracketCounter(allowsEDN: false)
    var open: [UInt8] = []
    var end: Int?
    for (offset, byte) in text.enumerated() {
      _ = strings.take(byte)
      if strings.isQuoted { continue }
      if "{[".utf8.contains(byte) { open.append(byte) }
      if "}]".utf8.contains(byte), open.popLast() == UInt8(ascii: "{"), open == session { end = offset }
    }
    return end.map { Array(text[...$0]) + (isWrapped ? "]]}" : "]]").utf8 }
  }

  func read(into builder: inout HistoryBuilder, isCutOff: Bool) throws(LogError) {
    var all: [(session: Int, isCommitted: Bool, accesses: [Access])] = []
    func damaged(_ value: EventText.Value, _ what: String) -> LogError {
      builder.error("\(text.json(value).prefix(60)) is not a valid dbcop \(what)", text.line)
    }

    for (number, session) in text.elements(data).enumerated() {
      guard text.kind(session) == .array else { throw damaged(session, "session") }
      for transaction in text.elements(session) {
        guard let events = text.member("events", of: transaction), text.kind(events) == .array,
          let isCommitted = flag("committed", of: transaction) ?? flag("success", of: transaction)
        else { throw damaged(transaction, "transaction") }
        all.append((number, isCommitted, []))
        for event in text.elements(events) where flag("success", of: event) != false {
          guard let access = access(event), !access.isWrite || text.kind(access.version) != .null else {
            throw damaged(event, "event")
          }
          all[all.count - 1].accesses.append(access)
        }
      }
    }

    let zeroed = Set(
      all.flatMap(\.accesses).filter { $0.isWrite && text.integer($0.version) == 0 }.map { text.shown($0.key) })

    for (index, transaction) in all.enumerated() {
      var accesses: [RecordedHistory.Access] = []
      for (isWrite, name, version) in transaction.accesses {
        let key = builder.number(ofKey: name, text)
        // The write of version 0 may be in the part that was cut off.
        let isInitial =
          text.integer(version) == 0 && !isCutOff && !zeroed.contains(text.shown(name))
          && builder.options.initial == nil
        accesses.append(
          .init(
            kind: isWrite ? .write : .read, key: key,
            value: isInitial ? Names.none : try builder.number(text, version, key)))
      }
      try builder.add(
        transaction: accesses, process: String(transaction.session), line: index + 1,
        outcome: transaction.isCommitted ? .ok : .failed)
    }
    builder.remarks.append("The file is a single document, so line numbers refer to transactions.")
  }

  private func flag(_ name: StaticString, of object: EventText.Value) -> Bool? {
    text.member(name, of: object).flatMap { text.kind($0) == .boolean ? !text.isFalse($0) : nil }
  }

  /// Reads `{"Write": {"variable": 0, "version": 1}}`, `["w", 0, 1]`, or the older `{"write": true, "variable": 0, "value": 1}`.
  private func access(_ event: EventText.Value) -> Access? {
    if case let parts = Array(text.elements(event)), parts.count == 3, ["r", "w"].contains(text.string(parts[0])) {
      return (text.isText(parts[0], "w"), parts[1], parts[2])
    }
    let write = text.member("Write", of: event)
    let fields = write ?? text.member("Read", of: event) ?? event
    guard let isWrite = fields == event ? flag("write", of: event) : write != nil,
      let key = text.member("variable", of: fields),
      let version = text.member("version", of: fields) ?? text.member("value", of: fields)
    else { return nil }
    return (isWrite, key, version)
  }
}
