import DistCheckLogs

/// A first pass over a history, which collects the sample from which its layout is inferred.
struct Survey {
  /// A larger file is judged by its beginning.
  private static var maxBytes: Int { 128 << 20 }

  let sample: FieldSample
  /// Whether the file is in a format that has named fields.
  let hasFields: Bool
  /// The first line of a file without events that looks like a record in a log.
  let firstLogLine: Int?
  /// Why the file is no history, if it has neither events nor a table. Another pass would find nothing else.
  private(set) var refusal: LogError?

  /// Errors are ignored here, because the reading itself reports them.
  init(_ source: HistorySource, _ options: ReadingOptions) {
    var surveyor = HistoryReader(file: source.name, options: options)
    surveyor.events.sample = FieldSample(size: options.sampleSize)
    surveyor.tableLines = []

    var lines = 0
    let isRead: Void? = try? source.read(into: &surveyor) { surveyor in
      lines += 1
      if surveyor.byteCount > HistoryReader.maxPreamble, surveyor.isFormatUnknown, surveyor.tableLines == nil {
        return true
      }
      // Text with commas can look like a table. Without a known function it will be refused, whatever follows.
      if lines == options.sampleSize, surveyor.isFormatUnknown, options.workload == nil, options.functions.isEmpty,
        surveyor.tableLines.flatMap({ FieldSample(table: $0, size: 200) })?.hasKnownFunction == false
      {
        return true
      }
      guard surveyor.hasFields, surveyor.byteCount <= Self.maxBytes else { return true }
      // Testing the sample once is enough, because it has its first items by then.
      return lines == 2 * options.sampleSize
        && surveyor.events.sample.map { !$0.items.isEmpty && $0.isStandard } == true
    }

    hasFields = surveyor.hasFields
    firstLogLine = surveyor.firstLogLine
    let items = (hasFields ? surveyor.events.sample : nil) ?? FieldSample(size: 0)
    let table = hasFields && items.items.isEmpty ? surveyor.tableLines : nil
    sample = table.flatMap { FieldSample(table: $0, size: options.sampleSize) } ?? items

    guard isRead != nil, surveyor.isFormatUnknown, sample.items.isEmpty, !options.isJoined else { return }
    do { _ = try surveyor.finish() } catch { refusal = error }
  }

  /// Whether some field names an operation that is known.
  func namesFunction(_ options: ReadingOptions) -> Bool {
    sample.items.contains { item in
      item.values.contains { $0.type == .string && options.meaning(ofFunction: $0.text) != nil }
    }
  }
}
