// Reads telemetry exports from OpenTelemetry, Jaeger and Zipkin.
extension LogReader {
  /// Reads the rest of the file.
  ///
  /// - Parameter first: The first batch, or nil if only truncated batches were found.
  func collectTelemetry(from first: LogRecord?) throws(LogError) {
    var batches = OpenTelemetry(delivered: context.shared.delivered, splitsEvents: readsSpanEvents)
    isCollectingTelemetry = true

    var added = 0
    // Ignore errors, since a truncated batch may have lost its `resource` field. It is reported as a gap in any case.
    func addCutBatches() {
      for batch in cutBatches[added...] { try? batches.add(batch) }
      added = cutBatches.count
    }

    while let record = first {
      addCutBatches()
      if OpenTelemetry.isBatch(record.root) {
        try batches.add(record)
      } else {
        noteOther(record)
      }
      guard try nextIntact(into: record) else { break }
    }

    addCutBatches()
    if let cutOff = pendingCutOff.take() { lostBatches.append(cutOff) }
    telemetry = batches
  }

  private func nextIntact(into record: LogRecord) throws(LogError) -> Bool {
    while true {
      do { return try nextWithFields(into: record) != nil } catch {
        guard error.lostEvents > 0 else { throw error }
        lostBatches.append(error)
        if error.isCutOff { return false }
      }
    }
  }

  /// Salvages the complete records from a truncated telemetry batch. Other documents are ignored.
  func keepRecords(ofCutBatch document: JSONSplitter.Document) {
    let batch = LogRecord()
    guard
      let bytes = JSONFragment.closing(
        document.bytes[...], afterElementOf: ["spans", "logRecords", "log_records", "logs"]),
      parse(bytes, into: batch, line: document.line) == nil, OpenTelemetry.isBatch(batch.root)
    else { return }
    cutBatches.append(batch)
  }

  /// The first line whose records may have happened after the records lost at `line`. Nil unless the file is telemetry.
  ///
  /// The records within a batch can be in any order. The batches are assumed to be in chronological order, unless some
  /// of them overlap in time.
  package func firstLine(affectedByLossAt line: Int) -> Int? {
    telemetry.map { min(line, $0.firstUnorderedLine, cutBatches.first?.line ?? .max, unclosedArrayLine ?? .max) }
  }

  /// The first record of which the SDK has dropped a part, with a phrase such as `40 events`.
  package var firstDropped: (line: Int, part: String)? { telemetry?.firstDropped }

  package var duplicates: Int { telemetry?.duplicates ?? 0 }

  /// The first batch of log records that repeats earlier records, but was not dropped, with its number of records.
  package var repeatedBatch: (line: Int, count: Int)? { telemetry?.repetition.map { ($0.line, $0.count) } }
}
