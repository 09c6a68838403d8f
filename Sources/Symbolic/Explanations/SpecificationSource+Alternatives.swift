import DistCheckFormulas

extension SpecificationSource {
  /// One operand of `||` in the source. If it is true, later alternatives are not evaluated.
  struct Alternative: Hashable {
    var range: Range<Int>
    /// The offset at which the next alternative begins, or nil for the last one.
    var next: Int?
    var line: Int
    var text: String
  }

  /// The alternative that a source position belongs to within its statement, or nil if the statement has only one.
  func alternative(at position: SourcePosition) -> Alternative? {
    guard var offset = offset(of: position) else { return nil }
    while let group = group(around: offset) {
      // An operand of `||` starts after the previous `||`, or at the start of its statement or argument.
      var start = group.start
      var isOnlyAlternative = true
      var depth = 0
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
          isOnlyAlternative = !isOr
          if isOr { index += 1 }
        }
        index += 1
      }

      if !isOnlyAlternative { return alternative(start..<min(index, group.end), next: nil) }
      if group.isBody { return nil }
      offset = group.start - 1
    }
    return nil
  }

  private func alternative(_ range: Range<Int>, next: Int?) -> Alternative {
    var end = range.upperBound
    var start = min(end, skippingSpace(range.lowerBound))
    for word in ["return ", "guard ", "if "] where text[start..<end].starts(with: word.utf8) {
      start += word.utf8.count
    }
    while end > start, text[end - 1] == 32 || text[end - 1] == 10 { end -= 1 }
    return Alternative(
      range: start..<end, next: next.map { skippingSpace($0) }, line: line(of: start), text: words(in: start..<end))
  }

  /// The brackets around a position, or the body of its closure.
  private func group(around offset: Int) -> (start: Int, end: Int, isBody: Bool)? {
    guard let open = unmatched("([{", ")]}", from: offset - 1, by: -1) else { return nil }
    let end = unmatched(")]}", "([{", from: open + 1, by: 1) ?? text.count
    let isBody = text[open] == UInt8(ascii: "{")
    return (isBody ? bodyStart(after: open) : open + 1, end, isBody)
  }
}
