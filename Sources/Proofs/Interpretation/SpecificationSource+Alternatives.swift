extension SpecificationSource {
  /// What stands between two `||`: where it is true, what comes after it is not looked at.
  struct Alternative: Hashable {
    var range: Range<Int>
    /// How the next one begins; nil for the last.
    var next: Int?
    var line: Int
    var text: String
  }

  /// The alternative that a source position belongs to, within its statement; nil where there is only one.
  func alternative(at position: CompiledCode.SourcePosition) -> Alternative? {
    guard var offset = offset(of: position) else { return nil }
    while let group = group(around: offset) {
      // One alternative begins where the last `||`, statement or argument before the offset ends.
      var (start, isOne, depth) = (group.start, true, 0)
      var index = start
      while index < group.end {
        let byte = text[index]
        if "([{".utf8.contains(byte) { depth += 1 }
        if ")]}".utf8.contains(byte) { depth -= 1 }
        let isOr = depth == 0 && byte == UInt8(ascii: "|") && index + 1 < group.end && text[index + 1] == byte
        if isOr || depth == 0 && (byte == UInt8(ascii: ",") || byte == 10 && beginsStatement(index + 1)) {
          if index > offset {
            if isOr { return alternative(start..<index, next: index + 2) }
            break
          }
          start = isOr ? index + 2 : index + 1
          isOne = !isOr
          if isOr { index += 1 }
        }
        index += 1
      }
      if !isOne { return alternative(start..<min(index, group.end), next: nil) }
      if group.isBody { return nil }
      offset = group.start - 1
    }
    return nil
  }

  private func alternative(_ range: Range<Int>, next: Int?) -> Alternative {
    var (start, end) = (range.lowerBound, range.upperBound)
    while start < end, text[start] == 32 || text[start] == 10 { start += 1 }
    for word in ["return ", "guard ", "if "] where text[start..<end].starts(with: word.utf8) {
      start += word.utf8.count
    }
    while end > start, text[end - 1] == 32 || text[end - 1] == 10 { end -= 1 }
    return Alternative(
      range: start..<end, next: next.map { skippingSpace($0) }, line: line(of: start), text: words(in: start..<end))
  }

  private func skippingSpace(_ start: Int) -> Int {
    var start = start
    while start < text.count, text[start] == 32 || text[start] == 10 { start += 1 }
    return start
  }

  /// The brackets around a position, or the body of its closure.
  private func group(around offset: Int) -> (start: Int, end: Int, isBody: Bool)? {
    var depth = 0
    var index = offset - 1
    while index >= 0 {
      if ")]}".utf8.contains(text[index]) { depth += 1 }
      if "([{".utf8.contains(text[index]) {
        if depth == 0 { break }
        depth -= 1
      }
      index -= 1
    }
    guard index >= 0 else { return nil }
    let isBody = text[index] == UInt8(ascii: "{")
    var end = index + 1
    depth = 0
    while end < text.count {
      if "([{".utf8.contains(text[end]) { depth += 1 }
      if ")]}".utf8.contains(text[end]) {
        if depth == 0 { break }
        depth -= 1
      }
      end += 1
    }
    return (isBody ? bodyStart(after: index) : index + 1, end, isBody)
  }
}
