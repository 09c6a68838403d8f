import DistCheckLogs

/// Parses a list, a tuple, a set or a dictionary as Python prints it, which is how its `csv` module writes them:
/// `['a', None, (1, True)]`.
struct PythonLiteral {
  private enum Failure: Error { case invalid, tooDeep }

  private let text: UnsafeRawBufferPointer
  private var offset: Int = 0

  /// Returns false, and leaves the buffer unchanged, if the text is not a Python literal.
  static func parse(_ text: UnsafeRawBufferPointer, into buffer: inout EventBuffer) throws(JSONText.Failure) -> Bool {
    let start = buffer.nextValue
    var parser = PythonLiteral(text: text)
    do {
      try parser.value(&buffer, level: 0)
      if parser.offset == text.count { return true }
    } catch {
      if error == .tooDeep { throw .tooDeep(at: parser.offset) }
    }
    buffer.removeAll(from: start)
    return false
  }

  private mutating func skip(_ word: StaticString) -> Bool {
    while offset < text.count, text[offset] <= 0x20 { offset += 1 }
    let end = offset + word.utf8CodeUnitCount
    guard end <= text.count, isEqual(UnsafeRawBufferPointer(rebasing: text[offset..<end]), word) else { return false }
    offset = end
    return true
  }

  private mutating func value(_ buffer: inout EventBuffer, level: Int) throws(Failure) {
    guard level < JSONText.mostLevels else { throw .tooDeep }
    if skip("'") || skip("\"") { return try string(&buffer) }
    if skip("[") { return try collection(until: "]", &buffer, level) }
    if skip("(") { return try collection(until: ")", &buffer, level) }
    if skip("{") { return try collection(until: "}", &buffer, level) }

    if skip("None") {
      buffer.append(.null, word: "null")
    } else if skip("True") {
      buffer.append(.boolean, word: "true")
    } else if skip("False") {
      buffer.append(.boolean, word: "false")
    } else if skip("set()") {
      let set = buffer.open(.array)
      buffer.convert(set, toSet: true)
      buffer.close(set)
    } else if skip("Decimal('") {
      try number(&buffer)
      guard skip("')") else { throw .invalid }
    } else if skip("UUID('") {
      try string(&buffer)
      guard skip(")") else { throw .invalid }
    } else if skip("b'") || skip("b\"") {
      try bytes(&buffer)
    } else {
      try number(&buffer)
    }
  }

  private mutating func collection(until closing: StaticString, _ buffer: inout EventBuffer, _ level: Int)
    throws(Failure)
  {
    let collection = buffer.open(.array)
    let hasBraces = closing.utf8Start[0] == UInt8(ascii: "}")
    var isMap: Bool?
    while !skip(closing) {
      try value(&buffer, level: level + 1)
      let hasValue = hasBraces && skip(":")
      guard hasValue == isMap ?? hasValue else { throw .invalid }
      isMap = hasValue
      if hasValue { try value(&buffer, level: level + 1) }

      if skip(closing) { break }
      guard skip(",") else { throw .invalid }
    }
    if hasBraces { buffer.convert(collection, toSet: isMap == false) }
    buffer.close(collection)
  }

  private mutating func number(_ buffer: inout EventBuffer) throws(Failure) {
    let word = UnsafeRawBufferPointer(rebasing: text[offset...].prefix { $0 > 0x20 && !",:)]}'".utf8.contains($0) })
    offset += word.count
    if let kind = CellLiteral.numberKind(of: word) {
      buffer.append(kind, word)
    } else if isEqual(word, "inf") || isEqual(word, "-inf") || isEqual(word, "nan") {
      // In a cell of its own, such a word is text.
      buffer.append(.string, word)
    } else {
      throw .invalid
    }
  }

  /// Parses the rest of a `bytes` object. It keeps its prefix and quotes, as it does in a cell of its own.
  private mutating func bytes(_ buffer: inout EventBuffer) throws(Failure) {
    let start = offset - 2
    let value = buffer.nextValue
    try string(&buffer)
    buffer.removeAll(from: value)
    buffer.append(.string, UnsafeRawBufferPointer(rebasing: text[start..<offset]))
  }

  /// Parses the rest of a string, after its opening quote.
  private mutating func string(_ buffer: inout EventBuffer) throws(Failure) {
    let quote = text[offset - 1]
    var content: [UInt8] = []
    while let byte = next() {
      if byte == quote { return content.withUnsafeBytes { _ = buffer.append(.string, $0) } }
      if byte == UInt8(ascii: "\\") { content += try escaped().utf8 } else { content.append(byte) }
    }
    throw .invalid
  }

  private mutating func escaped() throws(Failure) -> Unicode.Scalar {
    let letter = Unicode.Scalar(next() ?? 0)
    let length: Int
    switch letter {
    case "\\", "'", "\"": return letter
    case "n": return "\n"
    case "r": return "\r"
    case "t": return "\t"
    case "x": length = 2
    case "u": length = 4
    case "U": length = 8
    default: throw .invalid
    }

    let digits = String(decoding: text[offset...].prefix(length), as: UTF8.self)
    guard digits.count == length, let scalar = UInt32(digits, radix: 16).flatMap({ Unicode.Scalar($0) }) else {
      throw .invalid
    }
    offset += length
    return scalar
  }

  private mutating func next() -> UInt8? {
    guard offset < text.count else { return nil }
    offset += 1
    return text[offset - 1]
  }
}
