/// Converts between the values of registers and their bytes in memory.
final class ByteCoding {
  private let terms: Terms
  /// Maps the bytes of each stored value back to its original term. Concatenating the bytes instead would give a larger
  /// term with looser bounds.
  private var wholes: [[Term]: Term] = [:]

  init(_ terms: Terms) { self.terms = terms }

  func value(of type: CodeType, _ bytes: ArraySlice<Term>) throws(Untranslatable) -> SymbolicValue {
    if let members = type.members {
      var values: [SymbolicValue] = []
      for (offset, member) in members { values.append(try value(of: member, bytes.dropFirst(offset))) }
      return .aggregate(values)
    }
    let width = try type.width()
    let number = whole(of: Array(bytes.prefix(type.size)), choices: type == .pointer ? 12 : 2)
    return .scalar(terms.extract(number, from: 0, width: width))
  }

  /// Reassembles a number from its bytes.
  ///
  /// - Parameter choices: How many levels of if-then-else terms to lift from the bytes to the whole number. An address
  ///   must be recovered exactly, but for other numbers it is better to duplicate fewer conditions.
  private func whole(of bytes: [Term], choices: Int) -> Term {
    if bytes.count > 1, let known = wholes[bytes] { return known }
    if bytes.count > 1, choices > 0, let choice = bytes.first(where: { terms.node($0).operation == .choose }) {
      let condition = terms.node(choice).a
      func branch(_ isFirst: Bool) -> [Term] {
        bytes.map { byte in
          let node = terms.node(byte)
          return node.operation == .choose && node.a == condition ? (isFirst ? node.b : node.c) : byte
        }
      }
      let first = branch(true)
      let second = branch(false)
      let isKnown = wholes[first] != nil || first.allSatisfy { terms.value($0) != nil }
      if choices > 2 || isKnown {
        return terms.choose(condition, whole(of: first, choices: choices - 1), whole(of: second, choices: choices - 1))
      }
    }
    return bytes.dropFirst().reduce(bytes[0]) { terms.concatenate($0, $1) }
  }

  func bytes(of value: SymbolicValue, _ type: CodeType) -> [Term] {
    var bytes = Array(repeating: terms.constant(0, 8), count: type.size)
    fill(&bytes, from: 0, value, type)
    return bytes
  }

  private func fill(_ bytes: inout [Term], from start: Int, _ value: SymbolicValue, _ type: CodeType) {
    switch value {
    case .aggregate(let values):
      for (value, member) in zip(values, type.members ?? []) {
        fill(&bytes, from: start + member.offset, value, member.type)
      }
    case .scalar(let term):
      let whole = terms.zeroExtend(term, to: type.size * 8)
      let parts = (0..<type.size).map { terms.extract(whole, from: 8 * $0, width: 8) }
      bytes.replaceSubrange(start..<start + type.size, with: parts)
      if type.size > 1 && terms.value(whole) == nil { wholes[parts] = whole }
    }
  }
}
