import DistCheckLogs

extension LayoutInference {
  /// Refuses what a mapping has made of a file if it has overlooked the values, as it does if it misspells their field.
  /// Every read would then seem to contradict the writes.
  func requireMappedValues() throws(LogError) {
    let writes = items.filter { [.write, .put].contains(function(of: $0)) }
    for (property, own, others) in [("value", writes, reads), ("result", reads, writes)] {
      func texts(_ name: String, in items: [Item]) -> Set<String> {
        Set(cells(name, in: items).map(\.text).filter { !OutcomeWords.isPlaceholder($0) })
      }
      let isResult = property == "result"
      guard cells(isResult ? "output" : "value", in: own).isEmpty, !own.isEmpty else { continue }
      let values = texts(isResult ? "value" : "output", in: others)
      let overlooked = unusedNested.first { name in
        2 * texts(name, in: own).intersection(values).count > texts(name, in: own).count
      }
      // A store may lose every value, but a test does not write null alone.
      guard overlooked != nil || !isResult && !values.isEmpty else { continue }
      throw LogError(
        "the mapping has given no \(isResult ? "read" : "write") a \(property)"
          + (overlooked.map { ", and has never read the field \($0.trimmingPrefix("unread."))" } ?? "")
          + "; check how it spells the names of fields", file: file)
    }
  }
}
