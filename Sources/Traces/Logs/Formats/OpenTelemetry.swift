import DistCheckJSON

/// Converts the log records and spans of OpenTelemetry's JSON encoding (OTLP), and the spans of Jaeger and Zipkin, to
/// flat JSON objects.
///
/// An exporter writes batches, grouped by resource, and writes a span when it ends. The order in the file therefore
/// means nothing, so the whole file is collected and sorted.
struct OpenTelemetry {
  private struct Entry {
    var text: String
    var line: Int
    var origin: RecordOrigin
    var nanoseconds: Int { origin.nanoseconds }
    /// The attribute `log.record.uid`, which identifies a log record.
    var uid: String?
    /// Set if the record's batch repeats earlier records, but nothing shows that the exporter sent it again.
    var repetition: Repetition?
  }

  /// A batch of log records that equal earlier ones, and that count as new events.
  struct Repetition {
    var line: Int
    var count: Int
  }

  /// The records seen so far in all files, used to detect duplicates. An exporter resends a batch if it gets no
  /// acknowledgement.
  final class Delivered {
    fileprivate var records: Set<[String]> = []
    fileprivate var uids: Set<String> = []
  }

  private let delivered: Delivered
  /// Whether each event of a span becomes an entry of its own.
  private let splitsEvents: Bool
  private(set) var duplicates: Int = 0
  /// The first repeated batch that has a record among those read so far.
  private(set) var repetition: Repetition?
  /// The first line from which the batches may be out of chronological order.
  private(set) var firstUnorderedLine: Int = .max
  /// The first record of which the SDK has dropped a part, with a phrase such as `40 events`.
  private(set) var firstDropped: (line: Int, part: String)?
  private var latestTime: Int = 0
  private var entries: [Entry] = []
  private var isSorted = false
  private(set) var hasSpans = false

  init(delivered: Delivered, splitsEvents: Bool) {
    self.delivered = delivered
    self.splitsEvents = splitsEvents
  }

  static func isBatch(_ root: LogValue) -> Bool {
    ["resourceLogs", "resourceSpans", "resourceMetrics", "resource_logs", "resource_spans", "resource_metrics"].contains
    {
      unwrapped(root)[$0].kind == .array
    } || root["batches"][0]["resource"].isPresent || !jaegerTraces(in: root).isEmpty
      || [root, root[0], root[0][0]].contains(where: isZipkinSpan)
  }

  private static let zipkinFields: Set<String> = [
    "traceId", "id", "parentId", "name", "kind", "timestamp", "duration", "debug", "shared", "localEndpoint",
    "remoteEndpoint", "annotations", "tags",
  ]

  /// Whether a JSON object is a Zipkin span. An ordinary log line can have a trace id and tags too, but also has fields
  /// that Zipkin does not define.
  private static func isZipkinSpan(_ value: LogValue) -> Bool {
    guard value["traceId"].kind == .string, value["id"].kind == .string else { return false }
    if value["localEndpoint"].kind == .object { return true }
    return value["tags"].kind == .object && (try? value.fields.allSatisfy { zipkinFields.contains($0.name) }) == true
  }

  /// Extracts the Zipkin spans from a list of spans, as reporters send it, or from a list of such lists, as the API
  /// returns it.
  private static func zipkinSpans(in value: LogValue) -> [LogValue] {
    if value.kind == .array { return ((try? value.elements) ?? []).flatMap(zipkinSpans) }
    return value["traceId"].isPresent && value["id"].isPresent ? [value] : []
  }

  /// Removes the wrapper around a batch: `result` in version 3 of Jaeger's API, or `trace` in Tempo's.
  private static func unwrapped(_ root: LogValue) -> LogValue {
    ["result", "trace"].map { root[$0] }.first { $0["resourceSpans"].isPresent || $0["resource_spans"].isPresent }
      ?? root
  }

  private static func jaegerTraces(in root: LogValue) -> [LogValue] {
    let traces = (try? root["data"].elements) ?? [root["data"].isPresent ? root["data"] : root]
    return traces.contains { $0["spans"][0]["spanID"].isPresent } ? traces : []
  }

  mutating func add(_ given: LogRecord) throws(LogError) {
    let isOTLP = Self.jaegerTraces(in: given.root).isEmpty && Self.zipkinSpans(in: given.root).isEmpty
    let batch = isOTLP ? try SnakeCase.converted(given) : given
    let start = entries.count
    try addEntries(of: batch)

    let times = entries[start...].map(\.nanoseconds)
    if times.contains(where: { $0 < latestTime }) { firstUnorderedLine = 0 }
    // A lone Zipkin span comes from a longer list, whose spans can be in any order.
    if Self.isZipkinSpan(batch.root) { firstUnorderedLine = min(firstUnorderedLine, batch.line) }
    latestTime = max(latestTime, times.max() ?? 0)
  }

  /// Removes the log records from `start` onwards if the exporter has sent their batch again.
  ///
  /// A process can log the same record twice within one tick of its clock. A repeated batch is therefore known to be a
  /// retry only if it has several timestamps, because the clock would otherwise have run backwards.
  private mutating func removeResentBatch(from start: Int) {
    let added = Array(entries[start...])
    guard let first = added.first, added.allSatisfy({ $0.nanoseconds > 0 }), !isNew(added) else { return }

    if added.contains(where: { $0.nanoseconds != first.nanoseconds }) {
      duplicates += added.count
      entries.removeSubrange(start...)
    } else {
      entries[start].repetition = Repetition(line: first.line, count: added.count)
    }
  }

  private func isNew(_ added: [Entry]) -> Bool {
    let known = delivered.records.count
    delivered.records.formUnion(added.map { [$0.origin.resource, $0.text] })
    return delivered.records.count > known
  }

  private mutating func append(_ entry: Entry) {
    let isFirst = entry.origin.span != nil ? isNew([entry]) : entry.uid.map { delivered.uids.insert($0).inserted }
    if isFirst == false { duplicates += 1 } else { entries.append(entry) }
  }

  private mutating func addEntries(of batch: LogRecord) throws(LogError) {
    var position = (offset: 0, line: batch.line)
    for span in Self.zipkinSpans(in: batch.root) {
      position = batch.position(of: span, from: position)
      try add(zipkinSpan: span, line: position.line)
    }

    if batch.root["data"].isPresent, let error = try batch.root["errors"].elementsOrNone.first {
      throw error.error("the Jaeger export contains an error")
    }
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
        // Before OTLP 0.15, a scope was called an instrumentation library.
        for scope in try Self.elements(of: group, in: ["scope" + signal, "instrumentationLibrary" + signal]) {
          let start = entries.count
          for item in try Self.elements(of: scope, in: lists) {
            position = batch.position(of: item, from: position)
            try add(item, of: resource, isSpan: signal == "Spans", line: position.line)
          }
          if signal == "Logs" { removeResentBatch(from: start) }
        }
      }
    }
  }

  /// The elements of the arrays with the given field names. Unknown fields are ignored, as OTLP requires.
  private static func elements(of owner: LogValue, in names: [String]) throws(LogError) -> [LogValue] {
    var elements: [LogValue] = []
    for (name, value) in try owner.fields where names.contains(name) { elements += try value.elementsOrNone }
    return elements
  }

  private typealias Members = [(name: String, text: String)]

  private mutating func add(_ item: LogValue, of resource: Members, isSpan: Bool, line: Int) throws(LogError) {
    // If two fields have the same name, the first one wins.
    var members = try Self.attributes(item["attributes"])
    let count = members.count
    if item["body"].isPresent {
      let body = item["body"]
      if body["stringValue"].stringIfPresent?.utf8.contains(UInt8(ascii: "{")) == true,
        let object = try? body["stringValue"].parseString().get(), object.kind == .object
      {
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
      func span(_ field: String) -> String? {
        guard let id = item[field].stringIfPresent, id.contains(where: { $0 != "0" }) else { return nil }
        return "\(item["traceId"].stringIfPresent ?? "")/\(id)".lowercased()
      }
      origin.span = span("spanId")
      // Span links do not imply causal order, because a span can link to another span that started after it.
      origin.causes = span("parentSpanId").map { [$0] } ?? []
    }

    let uid = members[..<count].first { $0.name == "log.record.uid" && $0.text != "null" && $0.text != "\"\"" }?.text
    let text = Self.object(members, attributes: count)
    guard isSpan else {
      noteDropped(from: members, line: line)
      return append(Entry(text: text, line: line, origin: origin, uid: uid))
    }
    try append(span: Entry(text: text, line: line, origin: origin), members, item, events: "events") {
      event throws(LogError) in
      let time = event["timeUnixNano"].isPresent ? try event["timeUnixNano"].integer : nanoseconds
      return (
        time, try Self.attributes(event["attributes"]) + [("name", JSON(event["name"].stringIfPresent).description)]
      )
    }
  }

  /// The fields that count what an SDK has dropped. Jaeger and Zipkin have them as tags.
  private static let droppedCounts: [String: String] = [
    "droppedEventsCount": "event", "otel.dropped_events_count": "event", "droppedAttributesCount": "attribute",
    "otel.dropped_attributes_count": "attribute",
  ]

  private mutating func noteDropped(from members: Members, line: Int) {
    for (name, text) in members where firstDropped == nil {
      guard let part = Self.droppedCounts[name], let count = Double(text.filter { $0 != "\"" }), count >= 1 else {
        continue
      }
      firstDropped = (line, "\(text.filter { $0 != "\"" }) \(part)\(count == 1 ? "" : "s")")
    }
  }

  /// Adds a span, and its events if they count as entries.
  ///
  /// - Parameters:
  ///   - field: The span's field that lists its events.
  ///   - read: Returns an event's time in nanoseconds, and its fields.
  private mutating func append(
    span: Entry, _ members: Members, _ value: LogValue, events field: String,
    _ read: (LogValue) throws(LogError) -> (time: Int, members: Members)
  ) throws(LogError) {
    var span = span
    let events = value[field].kind == .array ? try value[field].elements : []
    noteDropped(from: members, line: span.line)
    for count in events.map({ $0["droppedAttributesCount"] }) where count.isPresent {
      noteDropped(from: [("droppedAttributesCount", count.source)], line: span.line)
    }
    if !splitsEvents, !events.isEmpty { span.origin.fieldOfEvents = field }
    append(span)
    guard splitsEvents else { return }

    let inherited: Members = members.filter { $0.name != field }.map {
      ($0.name == "name" ? "span.name" : $0.name, $0.text)
    }
    var origin = span.origin
    for (index, event) in try events.map(read).sorted(by: { $0.time < $1.time }).enumerated() {
      // The events of a span keep their order, even if they have the same time.
      origin.causes = origin.span.map { [$0] } ?? []
      origin.span = span.origin.span.map { "\($0), event \(index + 1)" }
      origin.nanoseconds = event.time
      let fields: Members =
        event.members + [("timeUnixNano", "\(event.time)"), ("span.event", "\(index + 1)")] + inherited
      append(Entry(text: Self.object(fields, attributes: 0), line: span.line, origin: origin))
    }
  }

  /// Adds a Jaeger span, with its own fields and those that it would have in OTLP.
  private mutating func add(jaegerSpan span: LogValue, of trace: LogValue, line: Int) throws(LogError) {
    let process = span["process"].isPresent ? span["process"] : trace["processes"][try span["processID"].string]
    let resource =
      try [("service.name", JSON.string(process["serviceName"].string).description)] + Self.attributes(process["tags"])
    let nanoseconds = try Self.nanoseconds(span["startTime"])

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
    // Jaeger stores OpenTelemetry's links as FOLLOWS_FROM references.
    for reference in try span["references"].elementsOrNone where !reference["refType"].isString("FOLLOWS_FROM") {
      origin.causes.append(try id(reference))
    }
    if span["parentSpanID"].stringIfPresent?.contains(where: { $0 != "0" }) == true {
      origin.causes.append(try id(span, "parentSpanID"))
    }

    hasSpans = true
    let entry = Entry(text: Self.object(members, attributes: count), line: line, origin: origin)
    try append(span: entry, members, span, events: "logs") { event throws(LogError) in
      let fields = try Self.attributes(event["fields"])
      let name: Members = fields.filter { $0.name == "event" }.map { ("name", $0.text) }
      return (try Self.nanoseconds(event["timestamp"]), fields + name)
    }
  }

  /// Adds a span in version 2 of Zipkin's format, with its own fields and those that it would have in OTLP.
  private mutating func add(zipkinSpan span: LogValue, line: Int) throws(LogError) {
    let endpoint = span["localEndpoint"]
    var resource: Members = []
    // Do not identify a process by its port, because one process can use several ports.
    for (name, field) in [("service.name", "serviceName"), ("ipv4", "ipv4"), ("ipv6", "ipv6")]
    where endpoint[field].isPresent {
      resource.append((name, endpoint[field].source))
    }

    let nanoseconds = span["timestamp"].isPresent ? try Self.nanoseconds(span["timestamp"]) : 0
    var members: Members = try span.fields.map { ($0.name, $0.value.source) }
    if span["tags"].isPresent { members += try span["tags"].fields.map { ($0.name, $0.value.source) } }
    members += [("startTimeUnixNano", "\(nanoseconds)")] + resource

    let trace = try span["traceId"].string
    let id = "\(trace)/\(try span["id"].string)".lowercased()
    var origin = Self.origin(of: resource, nanoseconds: nanoseconds)
    if span["shared"].isPresent, (try? span["shared"].boolean) == true {
      // In Zipkin, a server span shares the id of its client span, and retries create several server spans. Add the
      // time to make the id unique.
      origin.span = "\(id) at \(nanoseconds)"
      origin.causes = [id]
    } else {
      origin.span = id
      if let parent = span["parentId"].stringIfPresent, parent.contains(where: { $0 != "0" }) {
        origin.causes = ["\(trace)/\(parent)".lowercased()]
      }
    }

    hasSpans = true
    let entry = Entry(text: Self.object(members, attributes: 0), line: line, origin: origin)
    try append(span: entry, members, span, events: "annotations") { event throws(LogError) in
      (try Self.nanoseconds(event["timestamp"]), [("name", JSON(event["value"].stringIfPresent).description)])
    }
  }

  private static func nanoseconds(_ microseconds: LogValue) throws(LogError) -> Int {
    let (nanoseconds, overflows) = try microseconds.integer.multipliedReportingOverflow(by: 1_000)
    guard !overflows else { throw microseconds.error("the value is too large to be a time in microseconds") }
    return nanoseconds
  }

  private static func origin(of resource: Members, nanoseconds: Int) -> RecordOrigin {
    let identity = ["service.name", "service.instance.id", "host.name", "hostname", "process.pid"].compactMap { key in
      resource.first { $0.name == key }?.text.filter { $0 != "\"" }
    }
    return RecordOrigin(
      process: identity.isEmpty ? nil : identity.joined(separator: "/"),
      resource: resource.isEmpty ? "" : object(resource.sorted { $0.name < $1.name }), nanoseconds: nanoseconds)
  }

  /// Reads the next entry in order of time, except that a span never comes before its parent.
  mutating func next(into record: LogRecord, file: String) throws(LogError) -> Bool {
    if !isSorted {
      if let untimed = entries.first(where: { $0.nanoseconds == 0 }), entries.contains(where: { $0.nanoseconds > 0 }) {
        throw LogError(
          "this record has no timestamp although others do, so the records cannot be sorted",
          file: file, line: untimed.line)
      }
      var spans: Set<String> = []
      if let duplicate = entries.first(where: { $0.origin.span.map { !spans.insert($0).inserted } == true }) {
        throw LogError(
          "an earlier span has the same id but different content; remove one of them", file: file, line: duplicate.line)
      }
      sort()
    }

    guard let entry = entries.popLast() else { return false }
    try record.read(Array(entry.text.utf8), file: file, line: entry.line)
    record.origin = entry.origin
    repetition = repetition ?? entry.repetition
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
    // Keep any spans whose parent links form a cycle, so that the verifier can report the cycle.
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
    let kinds = ["stringValue", "intValue", "boolValue", "doubleValue", "bytesValue", "arrayValue", "kvlistValue"]
    guard let kind = kinds.first(where: { value[$0].isPresent }) else { return "null" }
    let content = value[kind]
    switch kind {
    case "intValue": return "\(try content.integer)"
    case "kvlistValue": return object(try attributes(content["values"]))
    case "arrayValue": return "[\(try content["values"].elementsOrNone.map(plain).joined(separator: ","))]"
    default: return content.source
    }
  }

  /// `attributes` is the number of leading members that are attributes. These are all kept, even if their names repeat.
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
  /// A missing list has no elements, since the encoding leaves out empty lists.
  fileprivate var elementsOrNone: [LogValue] {
    get throws(LogError) { isPresent ? try elements : [] }
  }
}

/// The process, time and causes of an event as the log's format gives them, independently of the mapping.
package struct RecordOrigin {
  /// A short name for the process, which other processes may share.
  package var process: String?
  /// All attributes of the resource, which together identify the process.
  package var resource: String
  package var nanoseconds: Int
  /// The time, in seconds since 1970.
  package var time: Double { Double(nanoseconds) / 1e9 }
  /// The id of the event's span. `causes` has the ids of its parents.
  package var span: String?
  package var causes: [String] = []
  /// The field that lists the span's events, until the mapping has read it. Nil if there are none.
  var fieldOfEvents: String?
}

extension LogValue {
  /// This is faster than `try? string`, which scans the whole batch to build an error.
  fileprivate var stringIfPresent: String? { kind == .string ? try? string : nil }
}
