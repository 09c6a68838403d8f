extension JSON {
  /// Parses a JSON text. Returns nil if the text is malformed, longer than 2 GB, or nested more than 400 deep.
  ///
  /// It accepts more than `JSONText` does: duplicate keys, control characters in strings, and numbers such as
  /// `+1`, `01` and `.5`.
  package init?(parsing text: String) {
    var text = text
    let parsed = text.withUTF8 { utf8 -> JSON? in
      let bytes = UnsafeRawBufferPointer(utf8)
      guard bytes.count < Int(Int32.max) else { return nil }
      var tokens: [JSONText.Token] = []
      var parser = JSONParser<LenientGrammar>(bytes: bytes)
      do { try parser.parse(into: &tokens) } catch { return nil }
      return TreeBuilder(bytes: bytes, tokens: tokens).value(at: 0)
    }
    guard let parsed else { return nil }
    self = parsed
  }
}

private struct TreeBuilder {
  let bytes: UnsafeRawBufferPointer
  let tokens: [JSONText.Token]

  /// Returns nil if the value contains a malformed number.
  func value(at index: Int) -> JSON? {
    let token = tokens[index]
    switch token.kind {
    case .null: return JSON.null
    case .boolean: return .boolean(bytes[Int(token.start)] == UInt8(ascii: "t"))
    case .integer, .number: return number(text(of: token))
    case .string, .escapedString: return .string(text(of: token))
    case .array: return array(at: index)
    case .object: return object(at: index)
    }
  }

  private func number(_ numeral: String) -> JSON? {
    if let integer = Int(numeral) { return .integer(integer) }
    return Double(numeral).map { .number($0) }
  }

  private func array(at index: Int) -> JSON? {
    var elements: [JSON] = []
    var child = index + 1
    while child < Int(tokens[index].next) {
      guard let element = value(at: child) else { return nil }
      elements.append(element)
      child = Int(tokens[child].next)
    }
    return .array(elements)
  }

  private func object(at index: Int) -> JSON? {
    var members: [JSON.Member] = []
    var child = index + 1
    while child < Int(tokens[index].next) {
      guard let value = value(at: child + 1) else { return nil }
      members.append(JSON.Member(key: text(of: tokens[child]), value: value))
      child = Int(tokens[child + 1].next)
    }
    return .object(members)
  }

  private func text(of token: JSONText.Token) -> String {
    let text = UnsafeRawBufferPointer(rebasing: bytes[Int(token.start)..<Int(token.end)])
    return token.kind == .escapedString ? unescaped(text) : String(decoding: text, as: UTF8.self)
  }
}
