extension SpecificationFile {
  /// Whether the `mayStop` of a specification is plainly `true`. "No deadlock" then says nothing.
  package func mayAlwaysStop(_ specification: String) -> Bool {
    sources.contains { file in
      guard file.source[...].has("func mayStop") else { return false }
      var scanner = SourceScanner(file.source)
      var previous: SourceScanner.Token?
      var depth = 0
      var isWithin = false
      while var token = scanner.next() {
        if depth == 0, case .word(let name) = token,
          scanner.isWord(previous, "struct") || scanner.isWord(previous, "extension")
        {
          isWithin = scanner.text(name) == specification
        }
        if isWithin, depth == 1, scanner.isWord(previous, "func"), scanner.isWord(token, "mayStop") {
          while token != .sign(UInt8(ascii: "{")), let next = scanner.next() { token = next }
          let body = [scanner.next(), scanner.next()]
          return scanner.isWord(body[0], "true") && body[1] == .sign(UInt8(ascii: "}"))
        }
        if token == .sign(UInt8(ascii: "{")) { depth += 1 }
        if token == .sign(UInt8(ascii: "}")) { depth -= 1 }
        previous = token
      }
      return false
    }
  }
}
