/// Text that was not read as an event, but may be one.
package struct SuspectText {
  /// The fields that the mapping reads. They are known only after its first event.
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

  /// An error for the first text that contains two of the mapping's fields, and so was probably an event.
  package func lostEvent() -> LogError? {
    let fields = fields()
    for (line, bytes) in waiting where !fields.isEmpty {
      // Node.js prints the keys of an object without quotes.
      let signs = ["=", "\":", "\\\":", "':"] + (bytes.contains(UInt8(ascii: "{")) ? [":"] : [])
      let words = bytes.split { !$0.isLetter && !$0.isDigit && !$0.isOne(of: "_-.@") }
      let keys = words.filter { word in
        // The parameters of a URL in an access log describe a request, not an event.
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
