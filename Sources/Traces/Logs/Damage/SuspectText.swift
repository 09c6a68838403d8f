/// Collects skipped lines that might be events in an unexpected format.
package struct SuspectText {
  /// Returns the names of the fields that the log mapping reads. The list is empty until the first event has been read.
  package var fields: () -> [String] = { [] }
  private let file: String
  private var waiting: [(line: Int, bytes: [UInt8])] = []
  private var found: LogError?

  init(file: String) { self.file = file }

  mutating func add(_ bytes: some Collection<UInt8>, line: Int) {
    guard found == nil, bytes.contains(where: { $0.isOne(of: "=\"'{") }) else { return }
    waiting.append((line, LinePrefix.withoutColours(bytes)))
    guard waiting.count % 1_000 == 0, !fields().isEmpty else { return }
    found = lostEvent()
    waiting = []
  }

  /// Returns an error for the first skipped line that was probably an event, because it contains two fields that the
  /// mapping reads.
  package func lostEvent() -> LogError? {
    let fields = fields()
    for (line, bytes) in waiting where !fields.isEmpty {
      // Node.js prints the keys of an object without quotes.
      let signs = ["=", "\":", "\\\":", "':"] + (bytes.contains(UInt8(ascii: "{")) ? [":"] : [])
      let words = bytes.split { !$0.isLetter && !$0.isDigit && !$0.isOne(of: "_-.@") }
      let keys = words.filter { word in
        // Ignore URL query parameters such as `?term=3`, which look like fields but are not.
        bytes[..<word.startIndex].last?.isOne(of: "?&") != true
          && signs.contains { bytes[word.endIndex...].starts(with: $0.utf8) }
      }
      let named = fields.filter(keys.map(\.text).contains)
      guard named.count >= min(2, fields.count) else { continue }
      return LogError(
        "the line has fields that the mapping reads (\(named.joined(separator: ", "))), but is not in the same "
          + "format as the other events", file: file, line: line)
    }
    return found
  }
}
