/// The syntax of SMT-LIB, without the strings, quoted names and comments that `Encoding` never writes.
struct SExpression {
  /// The text of an atom; empty for a list.
  var word: String = ""
  var items: [SExpression] = []

  static func all(in text: String) throws -> [SExpression] {
    var open: [[SExpression]] = [[]]
    var word: [UInt8] = []
    for byte in (text + "\n").utf8 {
      guard byte <= UInt8(ascii: " ") || byte == UInt8(ascii: "(") || byte == UInt8(ascii: ")") else {
        word.append(byte)
        continue
      }
      if !word.isEmpty { open[open.count - 1].append(SExpression(word: String(decoding: word, as: UTF8.self))) }
      word.removeAll(keepingCapacity: true)
      if byte == UInt8(ascii: "(") { open.append([]) }
      guard byte == UInt8(ascii: ")") else { continue }
      let list = SExpression(items: open.removeLast())
      guard !open.isEmpty else { break }
      open[open.count - 1].append(list)
    }
    guard open.count == 1 else { throw Disagreement(subject: "an SMT query has unbalanced parentheses") }
    return open[0]
  }
}
