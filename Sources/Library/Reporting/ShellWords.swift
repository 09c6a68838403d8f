extension String {
  /// The string quoted as a single shell word, without line breaks.
  package var shellWord: String {
    let isPlain = unicodeScalars.allSatisfy {
      $0.properties.isAlphabetic || "0123456789/._-+,:@%=".unicodeScalars.contains($0)
    }
    if isPlain && !isEmpty { return self }
    guard visible().utf8.count > utf8.count else { return "'\(replacingScalars(["'": "'\\''"]))'" }
    // Only `$'…'` quoting can escape control characters. Shells have long supported it, but POSIX added it only in
    // 2024.
    let bytes = utf8.map { byte in
      (0x20..<0x7F).contains(byte) && byte != UInt8(ascii: "'") && byte != UInt8(ascii: "\\")
        ? String(UnicodeScalar(byte)) : "\\" + String((512 + Int(byte)), radix: 8).dropFirst()
    }
    return "$'\(bytes.joined())'"
  }

  /// A model name quoted as a shell word. Double quotes are used if the shell would not change the text inside them.
  var shellName: String {
    visible().unicodeScalars.contains { "\"$`\\!".unicodeScalars.contains($0) } ? shellWord : "\"\(self)\""
  }

  /// A path quoted as a shell word. A path that would look like an option gets the prefix `./`.
  package var shellPath: String { (utf8.first == UInt8(ascii: "-") ? "./\(self)" : self).shellWord }

  /// Splits a command line into words, undoing the quoting of `shellWord`.
  package var shellWords: [String] {
    var words: [String] = []
    var word: [UInt8]?
    var rest = Array(utf8)[...]
    while let byte = rest.popFirst() {
      switch Unicode.Scalar(byte) {
      case " ", "\t", "\r", "\n":
        if let bytes = word.take() { words.append(String(decoding: bytes, as: UTF8.self)) }
      case "\\": word = (word ?? []) + [rest.popFirst() ?? byte]
      case "'", "\"":
        let quoted = rest.prefix { $0 != byte }
        word = (word ?? []) + quoted
        rest = rest.dropFirst(quoted.count + 1)
      case "$" where rest.first == UInt8(ascii: "'"):
        var quoted = rest.dropFirst().prefix { $0 != UInt8(ascii: "'") }
        rest = rest.dropFirst(quoted.count + 2)
        while let byte = quoted.popFirst() {
          let code =
            byte == UInt8(ascii: "\\") ? UInt8(String(decoding: quoted.prefix(3), as: UTF8.self), radix: 8) : nil
          word = (word ?? []) + [code ?? byte]
          quoted = quoted.dropFirst(code == nil ? 0 : 3)
        }
      default: word = (word ?? []) + [byte]
      }
    }
    return words + (word.map { [String(decoding: $0, as: UTF8.self)] } ?? [])
  }
}
