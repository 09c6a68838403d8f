import DistCheckJSON

/// Parses lines of key-value pairs, such as `level=info msg="became leader" term=3`, which commas may separate.
enum Logfmt {
  static func start(in line: [UInt8]) -> Int? {
    line.split(whereSeparator: \.isSpace).first { word in
      word.firstIndex(of: UInt8(ascii: "=")).map { isKey(word[..<$0]) } ?? false
    }?.startIndex
  }

  /// The pairs of a line, or nil if a quote is not closed. A key without a value stands for `true`. Other words are
  /// skipped, because programs print values with spaces and do not quote them.
  static func fields(of line: ArraySlice<UInt8>) -> [TextField]? {
    var rest = line
    var fields: [TextField] = []
    var hasCommas = false
    let comma: UInt8 = UInt8(ascii: ",")
    while let first = rest.first {
      var key: [UInt8]?
      if first == UInt8(ascii: "\"") {
        guard let quoted = value(&rest) else { return nil }
        key = Array(quoted.bytes)
      } else {
        let word = rest.prefix { $0 != UInt8(ascii: "=") && !$0.isSpace }
        // A comma stands alone after a quoted value.
        if word.elementsEqual([comma]) { hasCommas = true }
        let name: ArraySlice<UInt8> = hasCommas && word.last == comma ? word.dropLast() : word
        key = isKey(name) ? Array(name) : nil
        rest = rest.dropFirst(word.count)
      }

      var content = TextValue.text(ArraySlice("true".utf8))
      if rest.first == UInt8(ascii: "=") {
        rest = rest.dropFirst()
        let isQuoted = rest.first == UInt8(ascii: "\"")
        guard let given = value(&rest) else { return nil }
        // If the quoted text ends with `=` and a word follows directly, the closing quote really opens a later value.
        // This value was truncated.
        if rest.first?.isLetter == true || rest.first?.isDigit == true, case .text(let text) = given,
          text.last == UInt8(ascii: "=")
        {
          return nil
        }
        content = given
        if !isQuoted, given.bytes.last == comma,
          hasCommas || (given.bytes.count > 1 ? !rest.isEmpty : beginsWithPair(rest))
        {
          content = TextValue(unquoted: given.bytes.dropLast())
          hasCommas = true
        }
      }
      if let key { fields.append((key.text, content)) }
      rest = rest.drop(while: \.isSpace)
    }
    return fields
  }

  static func keys(_ keys: [String], begin whole: [String]) -> Bool {
    guard let last = keys.last, keys.count <= whole.count else { return false }
    return whole.starts(with: keys.dropLast()) && whole[keys.count - 1].hasPrefix(last)
  }

  /// Finds a second event that was appended to a truncated line, by looking for a repetition of the line's first two
  /// keys.
  ///
  /// - Parameters:
  ///   - firstKey: The key with which events begin, if it is known.
  ///   - prefixWords: The number of words before the pairs of each event.
  static func appendedEvent(in line: ArraySlice<UInt8>, firstKey: String?, prefixWords: @autoclosure () -> Int) -> Int?
  {
    let equals = UInt8(ascii: "=")
    let quote = UInt8(ascii: "\"")
    let key = firstKey.map { ArraySlice($0.utf8) } ?? line.prefix { $0 != equals }
    guard
      let end = line.indices.dropFirst(key.count + 1).first(where: { line[$0] == equals && line[..<$0].ends(with: key) }
      )
    else { return nil }

    let offset = end - key.count
    // An odd number of quotes means that the key is inside a quoted value.
    guard line[offset...].count(where: { $0 == quote }) % 2 == 0, let second = fields(of: line[offset...]),
      second.count > 1, let first = fields(of: line[..<offset]) ?? fields(of: line[..<offset] + [quote])
    else { return nil }

    // Do not count the words of the second event's prefix, such as its timestamp, as keys of the first event.
    let own = line[..<offset].split(whereSeparator: \.isSpace).count - prefixWords()
    return keys(first.prefix(own > 1 ? 2 : 1).map(\.name), begin: second.map(\.name)) ? offset : nil
  }

  private static func beginsWithPair(_ text: ArraySlice<UInt8>) -> Bool {
    let word = text.drop(while: \.isSpace).prefix { !$0.isSpace }
    return word.firstIndex(of: UInt8(ascii: "=")).map { isKey(word[..<$0]) } ?? false
  }

  private static func isKey(_ bytes: ArraySlice<UInt8>) -> Bool {
    !bytes.isEmpty && bytes.allSatisfy { $0.isLetter || $0.isDigit || $0.isOne(of: "_-./@:[]") }
  }

  private static func value(_ rest: inout ArraySlice<UInt8>) -> TextValue? {
    guard rest.first == UInt8(ascii: "\"") else {
      let word = rest.prefix { !$0.isSpace }
      rest = rest.dropFirst(word.count)
      return TextValue(unquoted: word)
    }
    var end = rest.startIndex + 1
    while end < rest.endIndex, rest[end] != UInt8(ascii: "\"") { end += rest[end] == UInt8(ascii: "\\") ? 2 : 1 }
    guard end < rest.endIndex else { return nil }
    let quoted = Array(rest[...end])
    rest = rest[(end + 1)...]
    // Decode escape sequences as in JSON, which most loggers follow. Leave any other escapes unchanged.
    var json = JSONText()
    let isJSON = quoted.withUnsafeBytes { (try? json.parse($0)) != nil }
    let inner = Array(quoted.dropFirst().dropLast())
    return .text(isJSON ? ArraySlice(inner.withUnsafeBytes(unescaped).utf8) : inner[...])
  }
}
