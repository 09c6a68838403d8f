/// Whether some terms can be true together.
enum SolverAnswer {
  /// By number of a variable, its value.
  case possible([UInt64])
  case impossible
  case unknown

  var isImpossible: Bool { if case .impossible = self { true } else { false } }

  /// As SMT-LIB calls it.
  var status: String {
    switch self {
    case .possible: "sat"
    case .impossible: "unsat"
    case .unknown: "unknown"
    }
  }
}

extension Z3 {
  /// - Parameter commands: End with one check.
  func answer(to commands: String, _ text: SMTText) -> SolverAnswer {
    switch evaluate(commands) {
    case "unsat\n": .impossible
    case "sat\n": model(text).map { .possible($0) } ?? .unknown
    default: .unknown
    }
  }

  private func model(_ text: SMTText) -> [UInt64]? {
    let terms = text.terms
    // A variable that no query has mentioned can have any value.
    var values = terms.variables.map { terms.facts(of: $0.term).low }
    let known = terms.variables.indices.filter { text.declares(terms.variables[$0].term) }
    if known.isEmpty { return values }
    let names = known.map { text.name(terms.variables[$0].term) }.joined(separator: " ")
    let words = evaluate("(get-value (\(names)))\n").utf8.split { $0 <= 32 || $0 == 40 || $0 == 41 }
    guard words.count == 2 * known.count else { return nil }
    for (index, number) in known.enumerated() {
      let word = Substring(words[2 * index + 1])
      let value =
        word.hasPrefix("#") ? UInt64(word.dropFirst(2), radix: word.hasPrefix("#x") ? 16 : 2) : word == "true" ? 1 : 0
      guard let value else { return nil }
      values[number] = value
    }
    return values
  }
}
