/// A token of a source file, for code that reads declarations. Unlike `SourceTokens`, it shows where strings are.
struct SourceWord {
  /// The text of every string literal.
  static let string: String = "\""

  let text: String
  let startsLine: Bool
  /// The index in `SourceTokens`. For a string, it is that of the next token.
  let token: Int
  /// For an opening parenthesis, square bracket or brace, the distance to the matching one. Otherwise 0.
  var span: Int = 0

  static func all(in source: String, _ code: SourceTokens) -> [SourceWord] {
    let bytes = Array(source.utf8)
    var words: [SourceWord] = []
    var openers: [Int] = []
    var end = 0
    for (index, token) in code.tokens.enumerated() {
      // Between two tokens, there are only spaces, comments and strings.
      var startsLine = false
      var isBlank = true
      while end < token.offset {
        let next = isBlank ? endOfComment(at: end, in: bytes) ?? end + 1 : end + 1
        if isBlank, next == end + 1, bytes[end] > UInt8(ascii: " ") {
          isBlank = false
          words.append(SourceWord(text: string, startsLine: startsLine, token: index))
        }
        if bytes[end..<next].contains(UInt8(ascii: "\n")) { startsLine = true }
        end = min(next, token.offset)
      }

      switch bytes[end] {
      case UInt8(ascii: "("), UInt8(ascii: "["), UInt8(ascii: "{"): openers.append(words.count)
      case UInt8(ascii: ")"), UInt8(ascii: "]"), UInt8(ascii: "}"):
        if let opener = openers.popLast() { words[opener].span = words.count - opener }
      default: break
      }
      words.append(SourceWord(text: token.text, startsLine: startsLine, token: index))
      end += token.text.utf8.count
    }
    return words
  }

  /// Nil if no comment begins there.
  private static func endOfComment(at start: Int, in bytes: [UInt8]) -> Int? {
    if bytes[start...].starts(with: "//".utf8) {
      return bytes[start...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count
    }
    guard bytes[start...].starts(with: "/*".utf8) else { return nil }
    var depth = 0
    var index = start
    repeat {
      let change = bytes[index...].starts(with: "/*".utf8) ? 1 : bytes[index...].starts(with: "*/".utf8) ? -1 : 0
      depth += change
      index += change == 0 ? 1 : 2
    } while depth > 0 && index < bytes.count
    return index
  }

  var isName: Bool { text.first.map { $0.isLetter || $0 == "_" } ?? false }
}

extension ArraySlice<SourceWord> {
  /// The words after the first one, or after the matching bracket if the first word is an opening bracket.
  var afterGroup: Self {
    guard first?.text == "<" else { return dropFirst((first?.span ?? 0) + 1) }
    var depth = 0
    let end = firstIndex { word in
      if word.text == "<" { depth += 1 }
      if word.text == ">" { depth -= 1 }
      return depth == 0
    }
    return self[(end ?? startIndex)...].dropFirst()
  }

  /// The words that `afterGroup` leaves out.
  var group: Self { self[..<afterGroup.startIndex] }

  /// The words after the arguments and the trailing closure at the start, if there are any.
  var afterCall: Self {
    let rest = first?.text == "(" ? afterGroup : self
    return rest.first?.text == "{" ? rest.afterGroup : rest
  }

  /// The qualified name at the start, such as `Node.Map<Int>`: its last name, that name's generic arguments, and the
  /// words that follow.
  var path: (name: String, arguments: Self, rest: Self)? {
    guard let first, first.isName else { return nil }
    let after = dropFirst()
    let isGeneric = after.first?.text == "<" && first.text.first?.isUppercase == true
    let rest = isGeneric ? after.afterGroup : after
    if rest.first?.text == ".", let longer = rest.dropFirst().path { return longer }
    return (first.text, after[..<rest.startIndex], rest)
  }

  /// The words outside all brackets and generic arguments. Of a pair of brackets, only the opening one is included.
  var outline: [(index: Int, text: String)] { outlineIndices.map { ($0, self[$0].text) } }

  private var outlineIndices: some Sequence<Int> {
    sequence(first: startIndex) { index in
      let isComparison =
        self[index].text == "<" && (index == startIndex || self[index - 1].text.first?.isUppercase != true)
      return isComparison ? index + 1 : self[index...].afterGroup.startIndex
    }.lazy.prefix { $0 < endIndex }
  }

  /// The parts of a list that commas separate.
  var items: [Self] {
    let commas = outline.filter { $0.text == "," }.map(\.index)
    return zip([startIndex] + commas.map { $0 + 1 }, commas + [endIndex]).map { self[$0..<$1] }.filter { !$0.isEmpty }
  }

  /// The words up to the end of the statement or the declaration.
  var statement: Self {
    let end = outlineIndices.first { index in
      if [";", "}", ")"].contains(self[index].text) { return true }
      guard index > startIndex, self[index].startsLine, ![".", "{"].contains(self[index].text) else { return false }
      return !["=", ":", ","].contains(self[index - 1].text)
    }
    return self[..<(end ?? endIndex)]
  }
}
