import DistCheckLogs

/// Notices the records that differ in kind from all earlier ones, such as the first read after a phase of writes.
struct Novelty {
  private static var maxWords: Int { 32 }
  private static var maxNumbers: Int { 4 }
  private static var maxFields: Int { 1_024 }

  /// For each field, the hashes of its first values without a digit, and of its first other values.
  private var values: [UInt64: (words: Set<UInt64>, numbers: Set<UInt64>)] = [:]

  /// Whether an item has a new field, or a new value in a field that has few.
  mutating func isNew(_ event: EventText) -> Bool { isNew(0, in: event, parent: 0) }

  mutating func isNew(_ text: UnsafeRawBufferPointer, in field: UInt64) -> Bool {
    guard values.count < Self.maxFields else { return false }
    let hash = Self.hash(text, seed: 0)
    return text.contains { $0 &- 48 < 10 }
      ? Self.add(hash, to: &values[field, default: ([], [])].numbers, limit: Self.maxNumbers)
      : Self.add(hash, to: &values[field, default: ([], [])].words, limit: Self.maxWords)
  }

  private mutating func isNew(_ map: EventText.Value, in event: EventText, parent: UInt64) -> Bool {
    var result = false
    for (name, value) in event.members(map) {
      let field = Self.hash(event.text(name), seed: parent)
      if event.kind(value) == .object, parent == 0 {
        result = isNew(value, in: event, parent: field) || result
      } else {
        result = isNew(event.text(event.isComposite(value) ? name : value), in: field) || result
      }
    }
    return result
  }

  private static func add(_ hash: UInt64, to known: inout Set<UInt64>, limit: Int) -> Bool {
    known.count < limit && known.insert(hash).inserted
  }

  /// FNV-1a.
  private static func hash(_ text: UnsafeRawBufferPointer, seed: UInt64) -> UInt64 {
    text.reduce(seed ^ 0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
  }
}
