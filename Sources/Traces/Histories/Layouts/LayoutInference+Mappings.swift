import DistCheckLogs

extension LayoutInference {
  /// Refuses what a mapping has made of a file if it has overlooked the values, as it does if it misspells their field.
  /// Every read would then seem to contradict the writes.
  func requireMappedValues() throws(LogError) {
    let writes = items.filter { [.write, .put].contains(function(of: $0)) }
    let reads = reads
    guard !writes.isEmpty, !reads.isEmpty else { return }

    let hasValues = writes.contains { $0["value"] != nil }
    // A null comes from a field that exists.
    let hasResults = reads.contains { $0["output"] ?? $0["value"] ?? $0[FieldSample.nullName("output")] != nil }
    guard hasValues != hasResults else { return }
    throw LogError(
      "the mapping has given no \(hasValues ? "read a result" : "write a value"); check how it spells the name of that field",
      file: file)
  }
}
