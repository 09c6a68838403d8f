/// Gives one id to the spellings of a version, such as `"e1"`, `W/"e1"` and `e1` for an ETag.
struct VersionSpellings {
  private let names: Names
  /// For each version that has several spellings, the id that stands for all of them.
  private var representatives: [Int32: Int32] = [:]

  init(_ names: Names) {
    self.names = names
    var firstIDs: [String: Int32] = [:]
    for id in 0..<Int32(names.count) {
      guard let bare = Self.unwrapped(names[id]) else { continue }
      let first = firstIDs[bare] ?? names.existingNumber(of: bare) ?? id
      firstIDs[bare] = first
      if first != id { representatives[id] = first }
    }
  }

  /// The token without the quotes or brackets around it, or nil if it has none.
  private static func unwrapped(_ text: String) -> String? {
    func isWrapping(_ byte: UInt8) -> Bool { "\"'[]".utf8.contains(byte) }
    guard text.utf8.last.map(isWrapping) == true else { return nil }
    var bare = text.trimmingPrefix("W/").utf8.drop(while: isWrapping)
    while bare.last.map(isWrapping) == true { bare = bare.dropLast() }
    return bare.isEmpty ? nil : String(bare)
  }

  func unify(in operations: inout [RecordedHistory.Operation]) {
    guard !representatives.isEmpty else { return }
    for (index, operation) in operations.enumerated() {
      // HTTP lets a server refuse a weak ETag even if it is current.
      if operation.answer == 0, case .version(let id) = operation.condition, names[id].hasPrefix("W/") {
        operations[index].span.outcome = .failed
      }
      operations[index].version = representatives[operation.version] ?? operation.version
      guard case .version(let id) = operation.condition, let representative = representatives[id] else { continue }
      operations[index].condition = .version(representative)
    }
  }
}
