import DistCheckJSON

/// Converts the log records and spans of OpenTelemetry's JSON encoding (OTLP), and the spans of Jaeger's, to flat JSON
/// objects.
///
/// An exporter writes batches, grouped by resource, and writes a span when it ends. The order in the file therefore
/// means nothing, so the whole file is collected and sorted.
struct OpenTelemetry {
  private struct Entry {
    var text: String
    var line: Int
    var nanoseconds: Int
    var origin: RecordOrigin
  }

  private var entries: [Entry] = []
  private var isSorted = false
  private(set) var hasSpans = false

  static func isBatch(_ root: LogValue) -> Bool {
    ["resourceLogs", "resourceSpans", "resourceMetrics", "batches"].contains {
      $0 == "batches" ? root[$0][0]["resource"].isPresent : unwrapped(root)[$0].kind == .array
    } || !jaegerTraces(in: root).isEmpty
  }

  /// Version 3 of Jaeger's API wraps a batch in `result`, and Tempo's in `trace`.
  private static func unwrapped(_ root: LogValue) -> LogValue {
    ["result", "trace"].map { root[$0] }.first { $0["resourceSpans"].isPresent } ?? root
  }

  private static func jaegerTraces(in root: LogValue) -> [LogValue] {
    let traces = (try? root["data"].elements) ?? [root["data"].isPresent ? root["data"] : root]
    return traces.contains { $0["spans"][0]["spanID"].isPresent } ? traces : []
  }

  mutating func add(_ batch: LogRecord) throws(LogError) {
    var position = (offset: 0, line: batch.line)
    if let error = try batch.root["errors"].elementsOrNone.first { throw error.error("the export reports an error") }
    for trace in Self.jaegerTraces(in: batch.root) {
      for span in try trace["spans"].elementsOrNone {
        position = batch.position(of: span, from: position)
        try add(jaegerSpan: span, of: trace, line: position.line)
      }
    }

    for (signal, lists) in [("Logs", ["logRecords", "logs"]), ("Spans", ["spans"])] {
      for group in try Self.unwrapped(batch.root)["resource" + signal].elementsOrNone
        + (signal == "Spans" ? batch.root["batches"].elementsOrNone : [])
      {
        let resource = try Self.attributes(group["resource"]["attributes"])
        // Versions before 0.15 call a scope an instrumentation library.
        for scope in try Self.elements(of: group, in: ["scope" + signal, "instrumentationLibrary" + signal]) {
          for item in try Self.elements(of: scope, in: lists) {
            position = batch.position(of: item, from: position)
            try add(item, of: resource, isSpan: signal == "Spans", line: position.line)
          }
        }
      }
    }
  }

  /// The elements of the lists with these names. Any other list is an error, since its records would be silently
  /// ignored.
  private static func elements(of owner: LogValue, in names: [String]) throws(LogError) -> [LogValue] {
    var elements: [LogValue] = []
    for (name, value) in try owner.fields where value.kind == .array || names.contains(name) {
      guard names.contains(name) else {
        throw value.error("OpenTelemetry has no list with this name here; expected \(names[0])")
      }
      elements += try value.elementsOrNone
    }
    return elements
  }

  private typealias Members = [(name: String, text: String)]

  private mutating func add(_ item: LogValue, of resource: Members, isSpan: Bool, line: Int) throws(LogError) {
    // If two fields have the same name, the first one wins.
    var members = try Self.attributes(item["attributes"])
    let count = members.count
    if item["body"].isPresent {
      let body = item["body"]
      if let object = try? body["stringValue"].parsed, object.kind == .object {
        members += try object.fields.map { ($0.name, $0.value.source) }
      }
      members += try Self.attributes(body["kvlistValue"]["values"]) + [("body", try Self.plain(body))]
    }
    members += try item.fields.filter { $0.name != "attributes" }.map { ($0.name, $0.value.source) } + resource

    var nanoseconds = 0
    for name in ["startTimeUnixNano", "timeUnixNano", "observedTimeUnixNano"] where nanoseconds == 0 {
      if item[name].isPresent { nanoseconds = try item[name].integer }
    }
    var origin = Self.origin(of: resource, nanoseconds: nanoseconds)
    if isSpan {
      hasSpans = true
      func span(_ owner: LogValue, _ field: String) -> String? {
        guard let id = try? owner[field].string, id.contains(where: { $0 != "0" }) else { return nil }
        return "\((try? owner["traceId"].string) ?? (try? item["traceId"].string) ?? "")/\(id)".lowercased()
      }
      origin.span = span(item, "spanId")
      origin.causes = ([span(item, "parentSpanId")] + (try item["links"].elementsOrNone).map { span($0, "spanId") })
        .compactMap { $0 }
    }

    entries.append(
      Entry(text: Self.object(members, attributes: count), line: line, nanoseconds: nanoseconds, origin: origin))
  }

  /// Adds a Jaeger span, with its own fields and those that it would have in OTLP.
  private mutating func add(jaegerSpan span: LogValue, of trace: LogValue, line: Int) throws(LogError) {
    let process = span["process"].isPresent ? span["process"] : trace["processes"][try span["processID"].string]
    let resource =
      try [("service.name", JSON.string(process["serviceName"].string).description)] + Self.attributes(process["tags"])
    let (nanoseconds, overflows) = try span["startTime"].integer.multipliedReportingOverflow(by: 1_000)
    guard !overflows else { throw span["startTime"].error("the value is too large to be a time in microseconds") }

    var members = try Self.attributes(span["tags"])
    let count = members.count
    members += [
      ("name", JSON.string(try span["operationName"].string).description), ("startTimeUnixNano", "\(nanoseconds)"),
    ]
    members += try span.fields.filter { $0.name != "tags" }.map { ($0.name, $0.value.source) } + resource

    func id(_ owner: LogValue, _ field: String = "spanID") throws(LogError) -> String {
      "\(try owner["traceID"].string)/\(try owner[field].string)".lowercased()
    }
    var origin = Self.origin(of: resource, nanoseconds: nanoseconds)
    origin.span = try id(span)
    for reference in try span["references"].elementsOrNone { origin.causes.append(try id(reference)) }
    if (try? span["parentSpanID"].string)?.contains(where: { $0 != "0" }) == true {
      origin.causes.append(try id(span, "parentSpanID"))
    }

    hasSpans = true
    entries.append(
      Entry(text: Self.object(members, attributes: count), line: line, nanoseconds: nanoseconds, origin: origin))
  }

  private static func origin(of resource: Members, nanoseconds: Int) -> RecordOrigin {
    let identity = ["service.name", "service.instance.id", "host.name", "hostname", "process.pid"].compactMap { key in
      resource.first { $0.name == key }?.text.filter { $0 != "\"" }
    }
    return RecordOrigin(
      process: identity.isEmpty ? nil : identity.joined(separator: "/"), time: Double(nanoseconds) / 1e9)
  }

  /// Reads the next entry in order of time, except that a span never comes before its parent or a span that it links
  /// to.
  mutating func next(into record: LogRecord, file: String) throws(LogError) -> Bool {
    if !isSorted {
      if let untimed = entries.first(where: { $0.nanoseconds == 0 }), entries.contains(where: { $0.nanoseconds > 0 }) {
        throw LogError(
          "this record has no timestamp although others do, so the records cannot be sorted",
          file: file, line: untimed.line)
      }
      var spans: Set<String> = []
      if let duplicate = entries.first(where: { $0.origin.span.map { !spans.insert($0).inserted } == true }) {
        throw LogError("an earlier span has the same id; remove one of them", file: file, line: duplicate.line)
      }
      sort()
    }

    guard let entry = entries.popLast() else { return false }
    try record.read(Array(entry.text.utf8), file: file, line: entry.line)
    record.origin = entry.origin
    return true
  }

  private mutating func sort() {
    isSorted = true
    var unplaced = Set(entries.compactMap(\.origin.span))
    var waiting: [String: [Entry]] = [:]
    var sorted: [Entry] = []
    var stack = Array(entries.sorted { $0.nanoseconds < $1.nanoseconds }.reversed())
    while let entry = stack.popLast() {
      if let cause = entry.origin.causes.first(where: unplaced.contains) {
        waiting[cause, default: []].append(entry)
        continue
      }
      sorted.append(entry)
      guard let span = entry.origin.span else { continue }
      unplaced.remove(span)
      stack += (waiting.removeValue(forKey: span) ?? []).reversed()
    }
    // Keep the spans that wait for each other, so that the verifier reports their impossible order.
    entries = (sorted + waiting.values.joined().sorted { $0.nanoseconds < $1.nanoseconds }).reversed()
  }

  // MARK: Values

  private static func attributes(_ list: LogValue) throws(LogError) -> Members {
    var members: Members = []
    for pair in try list.elementsOrNone { members.append((try pair["key"].string, try plain(pair["value"]))) }
    return members
  }

  /// Unwraps a typed value, so that `{"intValue": "3"}` becomes `3`. Jaeger's values are plain already.
  private static func plain(_ value: LogValue) throws(LogError) -> String {
    if value.isPresent, value.kind != .object { return value.source }
    guard value.isPresent, let (kind, content) = try value.fields.first else { return "null" }
    switch kind {
    case "intValue": return "\(try content.integer)"
    case "kvlistValue": return object(try attributes(content["values"]))
    case "arrayValue": return "[\(try content["values"].elementsOrNone.map(plain).joined(separator: ","))]"
    default: return content.source
    }
  }

  /// - Parameter attributes: The number of leading members that are attributes. These are all kept, even if their names
  ///   repeat.
  private static func object(_ members: Members, attributes: Int = .max) -> String {
    var writer = JSONWriter(usesShortEscapes: true)
    var seen: Set<String> = []
    writer.beginObject()
    for (index, (name, text)) in members.enumerated() where seen.insert(name).inserted || index < attributes {
      writer.key(name)
      writer.literal(text)
    }
    writer.endObject()
    return writer.text
  }
}

extension LogValue {
  /// The elements of a list, or none if it is missing, since the encoding leaves out empty lists.
  fileprivate var elementsOrNone: [LogValue] {
    get throws(LogError) { isPresent ? try elements : [] }
  }
}

/// The process, time and causes of an event as the log's format gives them, independently of the mapping.
package struct RecordOrigin {
  package var process: String?
  /// The time, in seconds since 1970.
  package var time: Double
  /// The id of the event's span. `causes` has the ids of its parent and of the spans that it links to.
  package var span: String?
  package var causes: [String] = []
}
