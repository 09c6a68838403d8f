// Converts text from a log or a driver into the bytes of a value.
extension Layout {
  package var isReal: Bool { feature == .floatingPoint || feature == .duration }

  /// Writes a string, or a real number as traces print it. Returns false if the text is not a value of the type.
  package func store(parsing text: String, at target: UnsafeMutableRawPointer) -> Bool {
    switch feature {
    case .pooled(let type)? where type.form == .text:
      let isCharacter = typeName == "Character"
      guard !isCharacter || text.count == 1 else { return false }
      // A `Character` cannot be empty, so the empty pool entry represents the null character.
      PooledContent(text: isCharacter && text == "\0" ? "" : text).store(at: target, size: size)
    case .floatingPoint? where size == 4:
      guard let number = Float(text) else { return false }
      target.storeBytes(of: number, as: Float.self)
    case .floatingPoint?:
      guard let number = Double(text) else { return false }
      target.storeBytes(of: number, as: Double.self)
    case .duration?:
      guard let duration = Duration(parsing: text) else { return false }
      target.storeBytes(of: duration, as: Duration.self)
    default: return false
    }
    return true
  }

  package func image<Failure>(_ write: (UnsafeMutableRawPointer) throws(Failure) -> Void) throws(Failure) -> [UInt8] {
    let memory = UnsafeMutableRawBufferPointer.allocate(byteCount: max(8, size), alignment: 16)
    defer { memory.deallocate() }
    memory.initializeMemory(as: UInt8.self, repeating: 0)

    try write(memory.baseAddress!)
    return Array(memory)
  }
}

extension Duration {
  /// Reads `1.5 seconds`, to the nearest nanosecond.
  fileprivate init?(parsing text: String) {
    let unit = " seconds"
    guard text.hasSuffix(unit), let seconds = Double(text.dropLast(unit.count)),
      let nanoseconds = Int(exactly: (seconds * 1e9).rounded())
    else { return nil }
    self = .nanoseconds(nanoseconds)
  }
}

extension PooledType {
  /// The cases of a pooled enum, in the order of their tags. Other types have none.
  package var cases: [(name: String, payload: Layout?)] {
    guard case .cases(let names, _) = form else { return [] }
    return zip(names, tags).map { ($0, element(tag: $1)) }
  }

  /// The text of a set's element, or of the key of a dictionary's entry. No two elements may have the same key.
  package func key(of image: [UInt8]) -> String {
    guard let element = element() else { return "" }
    // The key is at the beginning of an entry.
    return (form == .dictionary ? element.storedFields[0].layout : element).value(at: image).description
  }
}
