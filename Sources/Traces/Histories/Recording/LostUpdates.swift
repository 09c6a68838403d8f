/// Guesses which values the operations in damaged lines may have written.
///
/// Damaged lines cannot be parsed, so they are split into words. At worst, a false match makes a verdict inconclusive.
struct LostUpdates {
  private var words: Set<String> = []

  mutating func add(_ remains: some Collection<UInt8>, _ options: ReadingOptions) {
    let words = Self.words(in: String(decoding: remains.prefix(4096), as: UTF8.self))
    let deletions = ["delete"] + options.functions.filter { $0.value == "delete" }.keys.flatMap(Self.words)
    if words.contains(where: { word in word.count > 1 && deletions.contains { $0.hasPrefix(word) } }) {
      self.words.insert("nil")
    }

    let writes = ["write", "put", "cas"]
    let names = writes + options.functions.filter { writes.contains($0.value) }.keys.flatMap(Self.words)
    guard let function = words.firstIndex(where: names.contains) else { return }
    // A value has at most three words: an optional key, followed by one word or by the two arguments of a `cas`.
    let field = words.firstIndex(of: options.fields[.value]?.lowercased() ?? "value")
    self.words.formUnion(field.map { words[($0 + 1)...].prefix(3) } ?? words[(function + 1)...])
  }

  func values(in history: RecordedHistory) -> Set<Int32> {
    guard !words.isEmpty, !history.hasTransactions else { return [] }
    let all = [Names.none] + (0..<Int32(history.names.count))
    return Set(all.filter { Self.words(in: history.names[$0]).first.map(words.contains) == true })
  }

  private static func words(in text: String) -> [String] {
    text.lowercased().split { !$0.isLetter && !$0.isNumber }.map { $0 == "null" || $0 == "none" ? "nil" : String($0) }
  }
}
