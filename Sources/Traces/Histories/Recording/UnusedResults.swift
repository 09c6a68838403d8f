/// Looks for results that are recorded in a field which no check reads, such as `"result"` next to `"value": null`.
struct UnusedResults {
  private struct Field {
    /// The invocation lines of the operations that completed with this field, but without a result.
    var lines: [Int32] = []
    /// Whether the field's name or form shows that it holds results.
    var looksLikeResult: Bool = false
    /// Whether the field disagrees with a result in `value`.
    var contradictsValue: Bool = false
  }

  private static let resultNames: Set<String> = [
    "result", "results", "res", "output", "out", "response", "resp", "reply", "answer", "return", "returned", "ret",
    "retval", "returnvalue", "readvalue", "val", "values", "got", "observed",
  ]

  private var fields: [String: Field] = [:]
  /// The fields that also occur in invocations or plain acknowledgements, and so cannot be results. Examples are node
  /// names and latencies.
  private var metadata: Set<String> = []
  /// Whether any read has returned something in `value`.
  private var hasValues: Bool = false
  private var hasAcknowledgements: Bool = false

  mutating func noteInvocation(_ event: EventText, _ known: EventFields) {
    guard !hasValues else { return }
    for (name, _) in known.others(in: event) { metadata.insert(name) }
  }

  /// Looks for unchecked result fields in the completion of a successful operation, which was invoked in `line`.
  mutating func noteCompletion(_ event: EventText, _ known: EventFields, of function: Function, line: Int) {
    guard !hasValues || known.hasOthers && Self.hasTellingName(event) else { return }
    let value = known.value.flatMap { event.kind($0) == .null ? nil : $0 }
    let steps = function == .txn ? value.map { event.elements($0).compactMap(event.access) } ?? [] : []
    let reads = steps.filter { $0.kind == .read }
    let isRead = function.returnsValue || !reads.isEmpty
    // If values are `[KEY VALUE]` pairs, a read without a result appears as `[KEY nil]`.
    let results = function == .txn ? reads.map(\.value) : [value.map { event.pair($0)?.1 ?? $0 }]

    if isRead, results.contains(where: { $0.map(event.kind) ?? .null != .null }) { hasValues = true }
    if !isRead { hasAcknowledgements = true }

    for (name, other) in known.others(in: event) {
      let plainName = Self.plain(name)
      var differs: Bool { value.map(event.shown) != event.shown(other) }
      if isRead {
        let looksLikeResult = Self.resultNames.contains(plainName) || event.isTransaction(other)
        guard looksLikeResult || !hasValues, differs, !Self.isStatus(other, event) else { continue }
        let contradicts = looksLikeResult && value.map(event.kind) == event.kind(other) && !event.isComposite(other)
        add(name, line, looksLikeResult: looksLikeResult, contradictsValue: contradicts)
      } else if !hasValues {
        metadata.insert(name)
      }
    }
  }

  /// Whether the event has an unused field whose name suggests a result. Once `value` is known to hold the results,
  /// this fast test is enough.
  private static func hasTellingName(_ event: EventText) -> Bool {
    event.members(0).contains { name, _ in
      EventFields.standardField(event.text(name)) == nil && resultNames.contains(plain(event.string(name)))
    }
  }

  private static func plain(_ name: String) -> String {
    name.utf8.allSatisfy { $0 >= UInt8(ascii: "a") } ? name : name.lowercased().filter(\.isLetter)
  }

  private static func isStatus(_ value: EventText.Value, _ event: EventText) -> Bool {
    event.isFalse(value) || ["", "ok", "success", "true"].contains(event.shown(value).lowercased())
  }

  private mutating func add(_ name: String, _ line: Int, looksLikeResult: Bool, contradictsValue: Bool) {
    fields[name, default: Field()].lines.append(Int32(truncatingIfNeeded: line))
    if looksLikeResult { fields[name]?.looksLikeResult = true }
    if contradictsValue { fields[name]?.contradictsValue = true }
  }

  func report(in history: inout RecordedHistory, _ options: ReadingOptions) {
    for (name, field) in fields.sorted(by: { $0.key < $1.key }) where !options.ignored.contains(name) {
      let isOnlyInReads = hasAcknowledgements && !metadata.contains(name)
      guard field.contradictsValue || !hasValues && (field.looksLikeResult || isOnlyInReads) else { continue }
      history.gaps.note(
        "the field \(name) seems to hold the result of the operation in line \(field.lines[0]), but is not checked; "
          + "to check it, pass \(HistoryGap.Option("--field", "value=\(name)")); "
          + "if it is irrelevant, pass \(HistoryGap.Option("--ignore", name))", acceptedBy: .init("--ignore", name))
      history.damage.doubtfulLines.formUnion(field.lines)
      history.damage.doubt = history.gaps.last
    }
  }
}
