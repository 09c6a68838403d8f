import DistCheckJSON
import DistCheckLogs
import DistCheckMappings

/// Runs a ``HistoryMapping`` on a file for `distcheck history`, and hands the command operation records in JSON.
@_documentation(visibility: internal)
public final class HistoryMappingHost {
  /// Receives a `MappedLine.Kind`, a line number and a text. It returns false to stop the reading.
  public typealias Receiver = @convention(c) (UnsafeMutableRawPointer?, Int, Int, UnsafePointer<CChar>) -> Bool

  private struct Operation {
    let line: Int
    /// The record's fields in JSON.
    var fields: [String: String]
    /// The fields of the operation's lines that the mapping had not read by then, by their paths.
    var unread: [[String]: String]
  }

  private var mapping: any HistoryMapping
  private let receive: (MappedLine.Kind, Int, String) -> Bool
  private let record: LogRecord = LogRecord()
  private let use: FieldUse = FieldUse()
  private let isForObject: Bool
  private var operations: [Operation] = []
  /// The index of each operation that waits for its second line, and whether it has a time of its own.
  private var pending: [String: (index: Int, hasTime: Bool)] = [:]
  private var asksForKeys: Bool = false

  /// - Parameters:
  ///   - mapping: The user's mapping.
  ///   - isForObject: Whether the operations are those of a ``RecordedObject``, which gets its results as they are.
  ///   - context: Passed back to `receiver`.
  ///   - receiver: Gets the operations, and hears of every other line.
  public init(_ mapping: some HistoryMapping, isForObject: Bool, context: UnsafeMutableRawPointer?, receiver: Receiver)
  {
    self.mapping = mapping
    self.isForObject = isForObject
    receive = { kind, line, text in receiver(context, kind.rawValue, line, text) }
    record.context = LogContext()
    record.use = use
  }

  /// Reads a file. `pattern` is a regular expression for its lines, or nil to detect their form.
  public func read(_ path: UnsafePointer<CChar>, name: UnsafePointer<CChar>, pattern: UnsafePointer<CChar>?) {
    let name = String(cString: name)
    do throws(LogError) {
      let format = pattern.map { LogFormat.pattern(String(cString: $0)) } ?? .json
      let log = try LogReader(path: String(cString: path), name: name, format: format) { [receive] in
        !receive(.progress, 0, "")
      }
      record.log = log.context
      try read(log)
    } catch {
      _ = receive(.error, error.line ?? 0, LogError(error.reason, path: error.path).description)
    }
  }

  private func read(_ log: LogReader) throws(LogError) {
    func passSkippedLines() {
      for (line, bytes) in log.takeSkippedLines() {
        _ = receive(log.isCutEvent(bytes) ? .damaged : .skipped, line, String(decoding: bytes, as: UTF8.self))
      }
    }
    log.isStopped = { [unowned self, unowned log] in
      for (line, bytes) in log.takeSkippedLines() {
        _ = receive(.skipped, line, String(decoding: bytes, as: UTF8.self))
      }
      return !receive(.progress, log.line, "")
    }

    while receive(.progress, log.line, "") {
      do {
        guard try log.next(into: record) else { break }
      } catch  where error.lostEvents > 0 || error.isCutOff {
        _ = receive(.damaged, error.line ?? log.line, String(decoding: log.lastText, as: UTF8.self))
        if error.isCutOff { break }
        continue
      }
      try interpretRecord(of: log)
      passSkippedLines()
    }
    passSkippedLines()
    for loss in log.lateLosses { _ = receive(.damaged, loss.line ?? 0, "") }
    try reportMissedFields()
    for operation in operations { _ = receive(.operation, operation.line, json(of: operation)) }
  }

  /// A misspelt field is missing from every line, so the operations would lose their keys or conditions in silence.
  private func reportMissedFields() throws(LogError) {
    let missed = use.notFound.filter { !use.wasRead($0) }
    if asksForKeys, !missed.isEmpty, operations.allSatisfy({ $0.fields["key"] == nil }) {
      throw LogError(
        "the mapping has given no operation a key; no line has a field called \(missed.joined(separator: " or "))")
    }
    guard !missed.isEmpty else { return }

    let unread = Set(operations.lazy.flatMap(\.unread.keys).compactMap(\.last)).filter { !use.wasRead($0) }
    for name in missed { _ = receive(.missedField, 0, name) }
    for name in unread { _ = receive(.unreadField, 0, name) }
  }

  private func interpretRecord(of log: LogReader) throws(LogError) {
    var found: [RecordedOperation] = []
    var failure: LogError?
    _ = receive(.entersMapping, record.line, "")
    do { found = try mapping.operations(in: record.root) } catch {
      failure = error as? LogError ?? record.error("\(error)")
    }
    let parts = found.map { (id: $0.id?.recordedJSON, fields: Self.fields(of: $0)) }
    _ = receive(.progress, record.line, "")

    if log.looksCut(record, isUnreadable: failure != nil, isSkipped: found.isEmpty)
      || failure != nil && record.doubt == .unfinished
    {
      return _ = receive(.damaged, record.line, record.text(limit: 4_096))
    }
    if found.isEmpty, log.dismisses(record, after: failure) { return }
    if let failure = failure ?? record.ambiguity { throw failure }
    guard !found.isEmpty else { return _ = receive(.unrelated, record.line, "") }

    asksForKeys = asksForKeys || found.contains { $0.key != nil }
    log.hasEvents = true
    log.noteComplete(record)
    record.use = nil
    let unread = found.count == 1 ? unreadFields(in: record.root, path: []) : [:]
    record.use = use
    for (id, fields) in parts { try add(fields, id: id, unread: unread) }
  }

  private func add(_ fields: [String: String], id: String?, unread: [[String]: String]) throws(LogError) {
    guard let id, let (index, hasTime) = pending.removeValue(forKey: id) else {
      var operation = Operation(line: record.line, fields: fields, unread: unread)
      guard fields["f"] != nil, fields["start"] != nil || id != nil else {
        throw record.error(
          id.map { "no earlier line has the id \($0), and this operation has no function" }
            ?? "the mapping has given an operation no \(fields["f"] == nil ? "function" : "start")")
      }
      if let id {
        pending[id] = (operations.count, fields["start"] != nil)
        operation.fields["start"] = fields["start"] ?? "\(record.line)"
        operation.fields["end"] = nil
      }
      return operations.append(operation)
    }

    guard fields["start"] == nil || fields["end"] != nil else {
      throw record.error("the operation with the id \(id) from line \(operations[index].line) starts again")
    }
    guard hasTime == (fields["end"] != nil) || fields["status"] == #""info""# else {
      throw record.error("give an operation both a start and an end, or neither")
    }
    let start = operations[index].fields["start"]
    operations[index].fields.merge(fields.filter { $1 != "null" || $0 == "output" }) { $1 }
    operations[index].fields["start"] = start
    if !hasTime { operations[index].fields["end"] = "\(record.line)" }
    operations[index].unread.merge(unread) { $1 }
  }

  // MARK: Records

  private static func fields(of operation: RecordedOperation) -> [String: String] {
    let status: String? =
      switch operation.outcome {
      case nil: nil
      case .ok: "ok"
      case .failed, .refused: "fail"
      case .unknown: "info"
      }
    // The outcome is the mapping's own word, so no error may cast doubt on it.
    let error = operation.outcome == .refused ? "compare failed" : operation.outcome == .failed ? nil : operation.error
    let values: [String: (any RecordedValue)?] = [
      "f": operation.function, "process": operation.process, "key": operation.key, "value": operation.value,
      "output": operation.result, "start": operation.start, "end": operation.end, "status": status, "error": error,
      "if-value": operation.expected, "if-version": operation.ifVersion, "version": operation.version,
      "if-absent": operation.ifAbsent ? true : nil, "final": operation.isFinal ? true : nil,
    ]
    return values.compactMapValues { $0?.recordedJSON }
  }

  /// A map that was read, but none of whose fields were, has been used as a whole.
  private func unreadFields(in map: LogValue, path: [String]) -> [[String]: String] {
    guard let fields = try? map.fields, path.isEmpty || fields.contains(where: { use.wasRead($0.name) }) else {
      return [:]
    }
    var unread: [[String]: String] = [:]
    for (name, value) in fields where value.isPresent {
      if !use.wasRead(name) {
        unread[path + [name]] = value.json
      } else if value.kind == .object {
        unread.merge(unreadFields(in: value, path: path + [name])) { $1 }
      }
    }
    return unread
  }

  private func json(of operation: Operation) -> String {
    var fields = operation.fields
    for name in ["value", "end"] where fields[name] == nil { fields[name] = "null" }
    // The reader would take a result that is a map for a reply with a status.
    if let result = fields["output"], result.hasPrefix("{"), !isForObject {
      fields["output"] = #"{"value":\#(result)}"#
    }

    let unread = operation.unread.filter { !use.wasRead($0.key.last!) }.map { ($0.joined(separator: "."), $1) }
    if !unread.isEmpty { fields["unread"] = Self.object(unread) }
    return Self.object(fields.map { ($0, $1) })
  }

  private static func object(_ members: [(String, String)]) -> String {
    "{\(members.sorted(by: <).map { "\(JSON.string($0).description):\($1)" }.joined(separator: ","))}"
  }
}
